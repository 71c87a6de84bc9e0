// SPDX-License-Identifier: Apache-2.0
/** Runs the syncs of all recordings of a recorder, also of those that have stopped, and reports their results. */
import { toError } from '@aeron/core/internal';
import type { RecordingDurableReply, SyncedRecording } from './recorder-commands.ts';
import { RecordingSync, type SyncDependencies } from './recording-sync.ts';

/** Receives the results of the syncs. */
export interface DurabilityListener {
  onDurable(reply: RecordingDurableReply): void;
  /** Data after the durable position may be lost. Another sync could succeed nevertheless, so none is tried. */
  onSyncFailed(recordingId: number, error: Error): void;
}

export class DurablePositions {
  readonly #dependencies: SyncDependencies;
  readonly #listener: DurabilityListener;
  readonly #syncs = new Map<number, RecordingSync>();

  constructor(dependencies: SyncDependencies, listener: DurabilityListener) {
    this.#dependencies = dependencies;
    this.#listener = listener;
  }

  get isIdle(): boolean {
    return this.#syncs.size === 0;
  }

  /** The earliest deadline of all recordings. */
  get nextDeadlineNs(): number {
    let nextNs = Number.POSITIVE_INFINITY;
    for (const sync of this.#syncs.values()) {
      nextNs = Math.min(nextNs, sync.nextDeadlineNs);
    }
    return nextNs;
  }

  /**
   * Returns the sync of a recording, and creates it if needed.
   *
   * @param position a lower bound of the written position.
   */
  track(recording: SyncedRecording, position: number): RecordingSync {
    const sync = this.#syncs.get(recording.recordingId) ?? new RecordingSync(this.#dependencies, recording);
    this.#syncs.set(recording.recordingId, sync);
    sync.update(recording, position);
    return sync;
  }

  doWork(nowNs: number): number {
    let workCount = 0;
    for (const sync of this.#syncs.values()) {
      try {
        const { checkpointPosition } = sync;
        workCount += sync.doWork(nowNs);
        if (sync.checkpointPosition > checkpointPosition) {
          workCount++;
          this.#report(sync);
        }
        if (sync.isDone) {
          this.#forget(sync);
        }
      } catch (error) {
        workCount++;
        this.fail(sync, error);
      }
    }
    return workCount;
  }

  /** Blocks until all of a recording is durable, or has failed. */
  finishNow(sync: RecordingSync): void {
    try {
      sync.finishNow();
      this.#report(sync);
      this.#forget(sync);
    } catch (error) {
      this.fail(sync, error);
    }
  }

  /** Gives up the data that is not durable yet. */
  fail(sync: RecordingSync, error: unknown): void {
    sync.retractConfirmation();
    if (sync.durablePosition > sync.checkpointPosition) {
      this.#report(sync);
    }
    this.#forget(sync);
    this.#listener.onSyncFailed(sync.recording.recordingId, toError(error));
  }

  #report({ recording: { recordingId, revision }, durablePosition: position }: RecordingSync): void {
    this.#listener.onDurable({ type: 'recordingDurable', recordingId, position, revision });
  }

  #forget(sync: RecordingSync): void {
    this.#syncs.delete(sync.recording.recordingId);
  }
}
