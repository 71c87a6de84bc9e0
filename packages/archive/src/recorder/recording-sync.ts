// SPDX-License-Identifier: Apache-2.0
/**
 * Group commit: forces one recording to disk in the background, while the recorder goes on writing. One sync covers
 * all that was written to a segment before it. At sync level 1 or 2 the next sync follows at once. At level 0 it waits
 * for the interval, a request or the end of the recording. A protected recording then syncs its confirmation, while
 * the next data is synced already. A short group is confirmed with a copy of it, and both syncs run at the same time.
 *
 * ```
 *   durablePosition        syncedPosition          syncEnd              writtenPosition
 *   |--- being confirmed --->|---- being synced ---->|---- next time ---->|
 * ```
 */
import type { FileSync, OpenFile } from '@aeron/core/internal';
import type { ArchiveConfig } from '../server/config/archive-config.ts';
import { commitFilePath } from '../storage/commit-file.ts';
import { segmentBasePosition } from '../storage/segment-files.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import { ConfirmationWriter } from './confirmation-writer.ts';
import type { SyncedRecording, SyncPolicy } from './recorder-commands.ts';

/** The shortest interval between two updates of the catalog while commits follow each other. */
const CHECKPOINT_INTERVAL_NS = 50_000_000;

export interface SyncDependencies {
  readonly store: SegmentStore;
  readonly config: Pick<ArchiveConfig, 'fileSyncIntervalNs' | 'fileSyncLength'>;
}

export class RecordingSync {
  /** Recorded up to here. */
  writtenPosition: number;
  /** Everything before it is on the disk. */
  durablePosition: number;
  /** The durable position to report to the conductor. */
  checkpointPosition: number;
  recording: SyncedRecording;
  /** Whether nothing more will be written. */
  isStopped = true;
  readonly #dependencies: SyncDependencies;
  #syncLevel = 0;
  #confirmation: ConfirmationWriter | undefined;
  #confirmationSync: FileSync | undefined;
  #confirmationEnd = 0;
  #syncedPosition: number;
  /** Syncs go on without delay up to here. */
  #target = 0;
  #nextStartNs = Number.POSITIVE_INFINITY;
  #nextCheckpointNs = Number.NEGATIVE_INFINITY;
  #syncs: readonly FileSync[] | undefined;
  #syncEnd = 0;
  /** Whether `#syncs` includes that of the confirmation. */
  #isConfirming = false;
  /** The directory entries of all segments before this position are on the disk. */
  #namedEnd = 0;

  constructor(dependencies: SyncDependencies, recording: SyncedRecording) {
    this.#dependencies = dependencies;
    this.recording = recording;
    this.durablePosition = recording.durablePosition;
    this.#syncedPosition = recording.durablePosition;
    this.writtenPosition = recording.durablePosition;
    this.checkpointPosition = recording.durablePosition;
  }

  /** Whether it has stopped, and no sync is left to do. */
  get isDone(): boolean {
    return (
      this.isStopped &&
      this.#syncs === undefined &&
      this.checkpointPosition >= Math.max(this.#target, this.#syncedPosition)
    );
  }

  /** The time at which `doWork` has work that no wake-up announces. */
  get nextDeadlineNs(): number {
    const hasUnsynced = this.writtenPosition > Math.max(this.#syncedPosition, this.#target);
    return Math.min(
      hasUnsynced ? this.#nextStartNs : Number.POSITIVE_INFINITY,
      this.checkpointPosition < this.durablePosition ? this.#nextCheckpointNs : Number.POSITIVE_INFINITY,
    );
  }

  /** Adopts the conductor's state. After a truncation, a running sync counts only if it fails. */
  update(recording: SyncedRecording, position: number): void {
    if (recording.revision !== this.recording.revision) {
      const { durablePosition } = recording;
      this.durablePosition = this.checkpointPosition = this.#syncedPosition = this.writtenPosition = durablePosition;
      this.#confirmationEnd = this.#syncEnd = this.#target = this.#namedEnd = 0;
    }
    this.recording = recording;
    this.writtenPosition = Math.max(this.writtenPosition, position);
  }

  onStarted({ syncLevel, protection }: SyncPolicy, nowNs: number): void {
    const { files, directory } = this.#dependencies.store;
    this.#confirmation =
      protection && new ConfirmationWriter(files, commitFilePath(directory, this.recording.recordingId), protection);
    this.#syncLevel = syncLevel;
    this.#namedEnd = 0;
    this.isStopped = false;
    this.#scheduleNext(nowNs);
  }

  onStopped(): void {
    this.isStopped = true;
    if (this.#syncLevel === 0) {
      this.#confirmation = undefined; // the recording may be purged before its last sync ends
    }
    if (this.#syncLevel > 0 || this.#dependencies.config.fileSyncIntervalNs > 0) {
      this.request();
    }
  }

  /** Syncs what has been written, without delay. */
  request(): void {
    this.#target = this.writtenPosition;
  }

  /**
   * @returns the work count.
   * @throws Error of the file system: what was written since the durable position may be lost.
   */
  doWork(nowNs: number): number {
    let workCount = 0;
    if (this.#syncs?.every(isDone)) {
      this.#finishSync();
      workCount++;
    }
    workCount += this.#confirm();
    if (this.#syncs === undefined && this.#isDue(nowNs)) {
      workCount += this.#startSync();
    }
    this.#checkpoint(nowNs);
    return workCount;
  }

  /** Blocks until all is durable. Nobody will learn whether a running sync fails, so its data is written again. */
  finishNow(): void {
    this.#dependencies.store.rewrite(this.recording, this.durablePosition, this.writtenPosition);
    this.#confirmationEnd = this.writtenPosition;
    this.#confirmation?.store(this.writtenPosition);
    this.durablePosition = this.checkpointPosition = this.#syncedPosition = this.writtenPosition;
  }

  /**
   * After a failure the recording is cut at its durable position. A later confirmation would make that look like
   * damage.
   */
  retractConfirmation(): void {
    try {
      if (this.#confirmationEnd > this.durablePosition) {
        this.#confirmation?.store(this.durablePosition);
      }
    } catch {
      // The caller reports the first failure. The stop of the recording overrules the confirmation too.
    }
  }

  #scheduleNext(nowNs: number): void {
    this.#nextStartNs = nowNs + (this.#dependencies.config.fileSyncIntervalNs || Number.POSITIVE_INFINITY);
  }

  #isDue(nowNs: number): boolean {
    const length = this.writtenPosition - Math.max(this.#syncedPosition, this.#target);
    const { fileSyncLength = Number.MAX_VALUE } = this.#dependencies.config;
    if (length > 0 && (this.#syncLevel > 0 || nowNs >= this.#nextStartNs || length >= fileSyncLength)) {
      this.request();
      this.#scheduleNext(nowNs);
    }
    return this.#syncedPosition < this.#target;
  }

  #startSync(): number {
    const { store } = this.#dependencies;
    const { recordingId, segmentFileLength } = this.recording;
    const basePosition = segmentBasePosition(this.recording, this.#syncedPosition);
    this.#syncEnd = Math.min(basePosition + segmentFileLength, this.writtenPosition);
    let segment: OpenFile;
    try {
      segment = store.open(recordingId, basePosition, 'read-write');
    } catch (error) {
      return this.#skipMissingSegment(error);
    }
    try {
      const sync = segment.startSync(this.#syncLevel > 1);
      const isNamed = this.#syncEnd <= this.#namedEnd;
      const other = isNamed
        ? this.#confirmAhead(segment, basePosition)
        : store.files.startDirectorySync(store.directory);
      this.#isConfirming = isNamed && other !== undefined;
      this.#syncs = other === undefined ? [sync] : [sync, other];
    } finally {
      segment.close();
    }
    return 1;
  }

  /** @returns undefined if the confirmation has to follow the sync of the segment. */
  #confirmAhead(segment: OpenFile, basePosition: number): FileSync | undefined {
    const from = this.#syncedPosition;
    if (this.#syncLevel === 0 || this.#confirmationSync !== undefined || this.durablePosition < from) {
      return undefined;
    }
    this.#confirmationEnd = this.#syncEnd; // before the write, which may fail halfway
    return this.#confirmation?.startWithCopy(from, this.#syncEnd, segment, from - basePosition);
  }

  #skipMissingSegment(error: unknown): number {
    const isCurrent = !this.isStopped && this.#syncEnd === this.writtenPosition;
    if ((error as { readonly code?: unknown }).code !== 'ENOENT' || (this.#syncLevel > 0 && !isCurrent)) {
      throw error;
    }
    if (isCurrent) {
      return 0; // the recorder is about to restore it
    }
    this.#syncedPosition = this.#syncEnd; // purged before it was synced
    return 1;
  }

  #finishSync(): void {
    const position = this.#syncEnd;
    this.#syncs = undefined;
    if (position > this.#syncedPosition) {
      this.#syncedPosition = position;
      if (this.#isConfirming) {
        this.durablePosition = position;
      }
      this.#namedEnd = segmentBasePosition(this.recording, position - 1) + this.recording.segmentFileLength;
    }
  }

  /** @returns the work count. */
  #confirm(): number {
    const before = this.durablePosition;
    if (this.#confirmationSync !== undefined && isDone(this.#confirmationSync)) {
      this.#confirmationSync = undefined;
      this.durablePosition = Math.max(before, this.#confirmationEnd);
    }
    if (this.#confirmationSync === undefined && this.durablePosition < this.#syncedPosition) {
      this.#confirmationEnd = this.#syncedPosition;
      this.#confirmationSync = this.#confirmation?.start(this.#syncedPosition);
      if (this.#confirmationSync === undefined) {
        this.durablePosition = this.#syncedPosition;
      }
    }
    return this.durablePosition > before ? 1 : 0;
  }

  #checkpoint(nowNs: number): void {
    const isDue = nowNs >= this.#nextCheckpointNs || this.isStopped || this.#syncLevel === 0;
    if (this.checkpointPosition < this.durablePosition && isDue) {
      this.checkpointPosition = this.durablePosition;
      this.#nextCheckpointNs = nowNs + CHECKPOINT_INTERVAL_NS;
    }
  }
}

/** @throws Error of a sync that has failed. */
function isDone(sync: FileSync): boolean {
  if (sync.state === 'failed') {
    throw sync.error;
  }
  return sync.state === 'done';
}
