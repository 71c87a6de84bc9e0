// SPDX-License-Identifier: Apache-2.0
/**
 * The pending calls of `awaitRecorded`. They follow the counter of their recording if there is one, and ask otherwise.
 */
import { NULL_COUNTER_ID } from '@aeron/core';
import type { ArchiveAccess } from '../archive-access.ts';
import type { ArchiveWaitOptions } from '../archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { RecordingPos } from '../recording-pos.ts';
import { queryRecorded } from './await-recorded.ts';
import { CountedRecording } from './counted-recording.ts';

export class RecordedWaits {
  /** Whether somebody waits for a counter, as of the last call. */
  isAwaited = false;
  readonly #client: ArchiveAccess;
  /** Keyed by recording id. All belong to `#session`. */
  readonly #recordings = new Map<number, CountedRecording>();
  #session: ArchiveSession | undefined;

  constructor(client: ArchiveAccess) {
    this.#client = client;
  }

  wait(recordingId: number, position: number, options: ArchiveWaitOptions): Promise<number> {
    if (this.#session !== this.#client.session) {
      this.close();
      this.#session = this.#client.session;
    }
    const recording = this.#recordings.get(recordingId) ?? this.#find(recordingId);
    // NaN has no place in the order of the waiters.
    if (recording === undefined || !(position >= 0)) {
      return queryRecorded(this.#client, recordingId, position, options, this.#session);
    }
    this.isAwaited = true;
    return recording.wait(position, options);
  }

  /** @returns how many waits have ended. */
  poll(): number {
    let workCount = 0;
    this.isAwaited = false;
    for (const [recordingId, recording] of this.#recordings) {
      const count = recording.poll();
      if (count === undefined) {
        this.#recordings.delete(recordingId);
        recording.close();
      }
      workCount += count ?? 1;
      this.isAwaited ||= recording.isAwaited;
    }
    return workCount;
  }

  close(): void {
    for (const recording of this.#recordings.values()) {
      recording.close();
    }
    this.#recordings.clear();
  }

  #find(recordingId: number): CountedRecording | undefined {
    const session = this.#session;
    if (session === undefined || session.aeron.isClosed || this.#client.isClosed) {
      return undefined;
    }
    const counterId = RecordingPos.findCounterIdByRecording(
      session.aeron.countersReader,
      recordingId,
      session.archiveId,
    );
    if (counterId !== NULL_COUNTER_ID) {
      this.#recordings.set(recordingId, new CountedRecording(this.#client, session, recordingId, counterId));
    }
    return this.#recordings.get(recordingId);
  }
}
