// SPDX-License-Identifier: Apache-2.0
/** Forces all recordings of a recorder to disk in the background, and reports the durable position of each. */
import { toError } from '@aeron/core/internal';
import { type RecordingGeometry, RecordingSync, type SyncServices } from './recording-sync.ts';

interface Tracked {
  readonly recordingId: number;
  readonly sync: RecordingSync;
  isStopped: boolean;
}

/** Receives the results of the syncs. */
export interface DurabilityListener {
  onDurable(recordingId: number, position: number): void;
  /** Data behind the durable position may be lost. */
  onSyncFailed(recordingId: number, error: Error): void;
}

export class DurablePositions {
  readonly #services: SyncServices;
  readonly #listener: DurabilityListener;
  readonly #recordings = new Map<number, Tracked>();

  constructor(services: SyncServices, listener: DurabilityListener) {
    this.#services = services;
    this.#listener = listener;
  }

  /**
   * Begins to sync a recording that starts or is extended.
   *
   * @param position of the first byte that will be written.
   * @param durablePosition everything before it is on the disk already.
   */
  onStarted(recording: RecordingGeometry, position: number, durablePosition: number, nowNs: number): void {
    const tracked = this.#recordings.get(recording.recordingId);
    if (tracked !== undefined && tracked.sync.writtenPosition === position) {
      tracked.isStopped = false; // extended before all of it was synced
    } else if (this.#services.config.fileSyncIntervalNs > 0) {
      const sync = new RecordingSync(this.#services, recording, durablePosition, nowNs);
      this.#recordings.set(recording.recordingId, { recordingId: recording.recordingId, sync, isStopped: false });
    }
  }

  onWritten(recordingId: number, position: number): void {
    const tracked = this.#recordings.get(recordingId);
    if (tracked !== undefined) {
      tracked.sync.writtenPosition = position;
    }
  }

  /** Syncs the rest of the recording without delay. */
  onStopped(recordingId: number): void {
    const tracked = this.#recordings.get(recordingId);
    if (tracked !== undefined) {
      tracked.isStopped = true;
    }
  }

  doWork(nowNs: number): number {
    let workCount = 0;
    for (const { recordingId, sync, isStopped } of this.#recordings.values()) {
      try {
        if (sync.doWork(nowNs, isStopped)) {
          workCount++;
          this.#listener.onDurable(recordingId, sync.durablePosition);
        }
        if (isStopped && sync.durablePosition >= sync.writtenPosition) {
          this.#recordings.delete(recordingId);
        }
      } catch (error) {
        this.#recordings.delete(recordingId);
        const isDeleted = isStopped && (error as { readonly code?: unknown }).code === 'ENOENT';
        if (!isDeleted) {
          this.#listener.onSyncFailed(recordingId, toError(error));
        }
      }
    }
    return workCount;
  }
}
