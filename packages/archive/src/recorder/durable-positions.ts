// SPDX-License-Identifier: Apache-2.0
/** Forces all recordings of a recorder to disk in the background, and reports the durable position of each. */
import { toError } from '@aeron/core/internal';
import type { SyncRecordingCommand } from './recorder-commands.ts';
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
  /** Recordings whose sync has failed. Another sync could succeed although the operating system has dropped the data. */
  readonly #failed = new Set<number>();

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
    const { recordingId } = recording;
    const tracked = this.#recordings.get(recordingId);
    this.#failed.delete(recordingId);
    if (this.#services.config.fileSyncIntervalNs === 0) {
      this.#recordings.delete(recordingId);
    } else if (tracked?.sync.writtenPosition === position) {
      tracked.isStopped = false; // extended before all of it was synced
    } else {
      const sync = new RecordingSync(this.#services, recording, durablePosition, nowNs);
      sync.writtenPosition = position;
      this.#recordings.set(recordingId, { recordingId, sync, isStopped: false });
    }
  }

  /** Syncs the rest of a recording that has stopped, such as one that a killed archive has left. */
  syncStopped(command: SyncRecordingCommand): void {
    const { recordingId, durablePosition, stopPosition } = command;
    if (!this.#recordings.has(recordingId) && !this.#failed.has(recordingId)) {
      const sync = new RecordingSync(this.#services, command, durablePosition, 0);
      sync.writtenPosition = stopPosition;
      this.#recordings.set(recordingId, { recordingId, sync, isStopped: true });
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
          this.#failed.add(recordingId);
          this.#listener.onSyncFailed(recordingId, toError(error));
        }
      }
    }
    return workCount;
  }
}
