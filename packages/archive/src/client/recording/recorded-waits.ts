// SPDX-License-Identifier: Apache-2.0
/**
 * The pending calls of `awaitRecorded` and `awaitDurable`. A call of `awaitRecorded` watches the position counter of
 * its recording, if there is such a counter. All other calls query the archive.
 */

import type { ArchiveAccess } from '../control/archive-access.ts';
import type { ArchiveWaitOptions } from '../control/archive-operations.ts';
import type { ArchiveSession } from '../control/archive-session.ts';
import { type DurabilityLevel, type PositionAck, PositionWaits } from './await-recorded.ts';

export class RecordedWaits {
  /** Whether any wait is watching a counter. `wait` and `poll` update it. */
  isAwaited = false;
  readonly #client: ArchiveAccess;
  readonly #pollSoon: () => void;
  /** The recordings of `#session`, keyed by durability level and recording id. */
  #recordings = new Map<string, PositionWaits>();
  /** Those that watch a counter. */
  readonly #watching = new Set<PositionWaits>();
  #session: ArchiveSession | undefined;

  constructor(client: ArchiveAccess, pollSoon: () => void) {
    this.#pollSoon = pollSoon;
    this.#client = client;
  }

  /**
   * Waits until a recording is recorded or durable up to `position`, depending on `durability`.
   * @returns the position in the recording's counter, or the archive's response if the archive had to be queried.
   */
  wait(
    durability: DurabilityLevel,
    recordingId: number,
    position: number,
    options: ArchiveWaitOptions,
  ): Promise<number | PositionAck> {
    if (options.signal?.aborted) {
      return Promise.reject(options.signal.reason);
    }
    if (this.#session !== this.#client.session) {
      this.close();
      this.#recordings = new Map();
      this.#session = this.#client.session;
    }
    const recordings = this.#recordings;
    const key = `${durability} ${recordingId}`;
    const recording = recordings.getOrInsertComputed(
      key,
      () => new PositionWaits(this.#client, this.#session, recordingId, durability, () => recordings.delete(key)),
    );
    if (recording.isWatching) {
      this.#watching.add(recording);
      this.isAwaited = true;
      this.#pollSoon();
    }
    return recording.wait(position, options);
  }

  /** Checks the position counters. @returns the number of waits that ended. */
  poll(): number {
    let workCount = 0;
    this.isAwaited = false;
    for (const recording of this.#watching) {
      workCount += recording.pollCounter();
      if (recording.isWatching) {
        this.isAwaited ||= recording.isAwaited;
      } else {
        this.#watching.delete(recording);
      }
    }
    return workCount;
  }

  close(): void {
    for (const recording of this.#watching) {
      recording.stopWatching();
    }
    this.#watching.clear();
  }
}
