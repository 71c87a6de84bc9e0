// SPDX-License-Identifier: Apache-2.0
/**
 * Group commit: forces one recording to disk in the background, while the recorder keeps writing. One sync covers all
 * that was written to a segment before it. At sync level 1 or 2 the next sync follows immediately. At level 0 the next
 * sync waits for the interval, a request or the end of the recording.
 *
 * A recording writes each synced position to its commit file before any client learns that position. This
 * entry is called a sync marker. The marker itself is synced a little later, so a commit waits for only one sync
 * instead of two (ADR 133).
 *
 * ```
 *   storedPosition   ≤   durablePosition   ≤   syncedPosition   ≤   writtenPosition
 *   sync marker          sync marker           frames               frames
 *   on the disk          written               on the disk          written
 * ```
 */
import { assert, type FileSync, type OpenFile, startFileSync } from '@aeron/core/internal';
import type { FileIoCounters } from '../common/archive-counters.ts';
import { segmentBasePosition } from '../common/segment-files.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { SECTOR_LENGTH } from '../storage/bad-sectors.ts';
import { commitFilePath, putSyncMarker } from '../storage/commit-file.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import type { SyncedRecording, SyncPolicy } from './recorder-commands.ts';

/** The minimum interval between catalog updates during continuous commits. */
const CHECKPOINT_INTERVAL_NS = 50_000_000;
/** The delay between writing a sync marker and syncing it, so that one sync covers several commits. */
const SYNC_MARKER_DELAY_NS = 100_000_000;

/** How long to delay a sync while the only unsynced data is the start of an incomplete message. */
const PARTIAL_MESSAGE_DELAY_NS = 5_000_000;

const markerSectorBuffer = new Uint8Array(SECTOR_LENGTH);

export interface SyncDependencies {
  readonly store: SegmentStore;
  readonly fileIo?: FileIoCounters;
  readonly config: Pick<ArchiveConfig, 'fileSyncIntervalNs' | 'fileSyncBytes'>;
}

/** The segment that is being written. */
export interface OpenSegment {
  readonly file: OpenFile;
  readonly basePosition: number;
}

export class RecordingSync {
  writtenPosition: number;
  /** Everything before this position is durable. */
  durablePosition: number;
  /** The durable position to report to the conductor. Updates are rate-limited, as each one changes the catalog. */
  checkpointPosition: number;
  recording: SyncedRecording;
  /** Whether nothing more will be written. */
  isStopped = true;
  /** The recording session's open segment, if any. A sync uses this handle instead of reopening the file. */
  segment: OpenSegment | undefined;
  /** The start of the incomplete message at the end of the recording, if any. No client waits for its sync. */
  partialMessagePosition = Number.POSITIVE_INFINITY;
  readonly #dependencies: SyncDependencies;
  /** The commit file. It stays open from the write of a sync marker until the sync of that marker. */
  #commitFile: OpenFile | undefined;
  #syncLevel = 0;
  #protection: SyncPolicy['protection'];
  /** The highest position that may have been written to the commit file. */
  #highestMarkerPosition = 0;
  #storedPosition: number;
  #markerSync: FileSync | undefined;
  #markerSyncPosition = 0;
  #markerSyncDeadlineNs = Number.POSITIVE_INFINITY;
  /** Positions up to this one count as durable only after their sync marker has been synced. */
  #requiredMarkerPosition = 0;
  #syncedPosition: number;
  /** Data up to this position is synced immediately, without waiting for the sync interval. */
  #syncTargetPosition = 0;
  #nextSyncStartNs = Number.POSITIVE_INFINITY;
  #nextCheckpointNs = Number.NEGATIVE_INFINITY;
  #runningSyncs: readonly FileSync[] | undefined;
  #syncEndPosition = 0;
  #syncStartNs = 0;
  /** The directory entries of all segments before this position are durable. */
  #directorySyncedPosition = 0;

  constructor(dependencies: SyncDependencies, recording: SyncedRecording) {
    this.#dependencies = dependencies;
    this.recording = recording;
    this.durablePosition = recording.durablePosition;
    this.#storedPosition = recording.durablePosition;
    this.#syncedPosition = recording.durablePosition;
    this.writtenPosition = recording.durablePosition;
    this.checkpointPosition = recording.durablePosition;
  }

  /** Whether the recording has stopped, and no sync is left to do. */
  get isDone(): boolean {
    return (
      this.isStopped &&
      this.#runningSyncs === undefined &&
      this.#storedPosition >= this.#syncedPosition &&
      this.checkpointPosition >= Math.max(this.#syncTargetPosition, this.#syncedPosition)
    );
  }

  get isSyncing(): boolean {
    return this.#runningSyncs !== undefined || this.#markerSync !== undefined;
  }

  /** The time by which `doWork` must be called even if nothing wakes the thread. */
  get nextDeadlineNs(): number {
    const hasUnsynced = this.writtenPosition > Math.max(this.#syncedPosition, this.#syncTargetPosition);
    return Math.min(
      hasUnsynced ? this.#nextSyncStartNs : Number.POSITIVE_INFINITY,
      this.checkpointPosition < this.durablePosition ? this.#nextCheckpointNs : Number.POSITIVE_INFINITY,
      this.#markerSync === undefined ? this.#markerSyncDeadlineNs : Number.POSITIVE_INFINITY,
    );
  }

  /**
   * Takes over the recording state that the conductor sent. If the recording was truncated during a sync, that sync's
   * success is ignored, but its failure still counts.
   */
  update(recording: SyncedRecording, position: number): void {
    if (recording.revision !== this.recording.revision) {
      const { durablePosition } = recording;
      this.durablePosition = this.checkpointPosition = this.#syncedPosition = this.writtenPosition = durablePosition;
      this.#storedPosition = durablePosition;
      this.#markerSyncDeadlineNs = Number.POSITIVE_INFINITY;
      this.#highestMarkerPosition = this.#markerSyncPosition = this.#requiredMarkerPosition = 0;
      this.#syncEndPosition = this.#syncTargetPosition = this.#directorySyncedPosition = 0;
      this.close();
    }
    this.recording = recording;
    this.partialMessagePosition = Number.POSITIVE_INFINITY;
    this.writtenPosition = Math.max(this.writtenPosition, position);
  }

  onStarted({ syncLevel, protection }: SyncPolicy, nowNs: number): void {
    this.#protection = protection;
    this.#syncLevel = syncLevel;
    this.#directorySyncedPosition = 0;
    this.isStopped = false;
    this.#scheduleNextSync(nowNs);
  }

  onStopped(): void {
    this.isStopped = true;
    if (this.#syncLevel === 0) {
      // write no more sync markers, because the recording may be purged before its last sync ends
      this.#protection = undefined;
    }
    if (this.#syncLevel > 0 || this.#dependencies.config.fileSyncIntervalNs > 0) {
      this.request();
    }
  }

  /** Syncs what has been written, without delay. */
  request(): void {
    this.#syncTargetPosition = this.writtenPosition;
  }

  /** Advances the syncs, and returns the work count. If it throws, data after the durable position may be lost. */
  doWork(nowNs: number): number {
    let workCount = 0;
    if (this.#runningSyncs?.every(isDone)) {
      this.#dependencies.fileIo?.syncLatency?.record(nowNs - this.#syncStartNs);
      this.#finishSync();
      workCount++;
    }
    workCount += this.#pollMarker(nowNs);
    if (this.#runningSyncs === undefined && this.#shouldStartSync(nowNs)) {
      this.#syncStartNs = nowNs;
      workCount += this.#startSync();
    }
    this.#checkpoint(nowNs);
    return workCount;
  }

  /**
   * Blocks until all data is durable. Rewrites the unsynced data first, in case a running sync fails and the operating
   * system drops that data.
   */
  finishNow(): void {
    this.#dependencies.store.rewrite(this.recording, this.durablePosition, this.writtenPosition);
    this.#writeSyncMarker(this.writtenPosition, (file) => file.syncData());
    this.#storedPosition = this.writtenPosition;
    this.durablePosition = this.checkpointPosition = this.#syncedPosition = this.writtenPosition;
  }

  /** Lowers the marker to the durable position, so that truncating after a failure does not look like corruption. */
  resetSyncMarker(): void {
    try {
      if (this.#highestMarkerPosition > this.durablePosition) {
        this.#writeSyncMarker(this.durablePosition, (file) => file.syncData());
      }
    } catch {
      // Ignored: the caller reports the first failure, and the stop position supersedes the sync marker.
    }
  }

  /** Closes the commit file. It is reopened when the next sync marker is written. */
  close(): void {
    const file = this.#commitFile;
    this.#commitFile = undefined;
    file?.close();
  }

  #scheduleNextSync(nowNs: number): void {
    this.#nextSyncStartNs = nowNs + (this.#dependencies.config.fileSyncIntervalNs || Number.POSITIVE_INFINITY);
  }

  #shouldStartSync(nowNs: number): boolean {
    const position = Math.max(this.#syncedPosition, this.#syncTargetPosition);
    const length = this.writtenPosition - position;
    const { fileSyncBytes = Number.MAX_VALUE } = this.#dependencies.config;
    const isAwaited = this.#syncLevel > 0 && this.partialMessagePosition > position;
    if (length > 0 && (isAwaited || nowNs >= this.#nextSyncStartNs || length >= fileSyncBytes)) {
      this.#syncTargetPosition = this.writtenPosition;
      this.#scheduleNextSync(nowNs);
    } else if (length > 0 && this.#syncLevel > 0) {
      this.#nextSyncStartNs = Math.min(this.#nextSyncStartNs, nowNs + PARTIAL_MESSAGE_DELAY_NS);
    }
    return this.#syncedPosition < this.#syncTargetPosition;
  }

  #startSync(): number {
    const { store } = this.#dependencies;
    const { recordingId, segmentFileLength } = this.recording;
    const basePosition = segmentBasePosition(this.recording, this.#syncedPosition);
    this.#syncEndPosition = Math.min(basePosition + segmentFileLength, this.writtenPosition);
    let sync: FileSync;
    try {
      sync =
        this.segment?.basePosition === basePosition
          ? this.segment.file.startSync(this.#syncLevel > 1)
          : startFileSync(store.files, store.pathOf(recordingId, basePosition), this.#syncLevel > 1);
    } catch (error) {
      return this.#skipMissingSegment(error);
    }
    this.#runningSyncs =
      this.#syncEndPosition <= this.#directorySyncedPosition
        ? [sync]
        : [sync, store.files.startDirectorySync(store.directory)];
    return 1;
  }

  #skipMissingSegment(error: unknown): number {
    if ((error as { readonly code?: unknown }).code !== 'ENOENT' || this.#syncLevel > 0) {
      throw error;
    }
    this.#syncedPosition = this.#syncEndPosition; // The segment was purged before it was synced, so skip it.
    return 1;
  }

  #finishSync(): void {
    const position = this.#syncEndPosition;
    this.#runningSyncs = undefined;
    if (position > this.#syncedPosition) {
      this.#syncedPosition = position;
      // The first sync marker of each segment must be synced before its position counts as durable. Otherwise the loss
      // of the whole segment file would look like an unfinished write.
      if (position > this.#directorySyncedPosition || this.#syncLevel === 0) {
        this.#requiredMarkerPosition = position;
      }
      this.#directorySyncedPosition =
        segmentBasePosition(this.recording, position - 1) + this.recording.segmentFileLength;
    }
  }

  /** Writes and syncs the sync marker, and advances the durable position. @returns the work count. */
  #pollMarker(nowNs: number): number {
    const { durablePosition } = this;
    const storedPosition = this.#storedPosition;
    const position = this.#syncedPosition;
    if (this.#markerSync !== undefined && isDone(this.#markerSync)) {
      this.#markerSync = undefined;
      this.#storedPosition = Math.max(this.#storedPosition, this.#markerSyncPosition);
    }
    if (this.#protection === undefined) {
      this.#storedPosition = position;
    }
    this.durablePosition = Math.max(this.durablePosition, this.#storedPosition);
    const isAwaited = this.#storedPosition < this.#requiredMarkerPosition;
    if (this.durablePosition < position && !isAwaited) {
      this.#writeSyncMarker(position);
      this.durablePosition = position;
      this.#markerSyncDeadlineNs = Math.min(this.#markerSyncDeadlineNs, nowNs + SYNC_MARKER_DELAY_NS);
    }
    const isDue = isAwaited || this.isStopped || nowNs >= this.#markerSyncDeadlineNs;
    if (this.#storedPosition < position && this.#markerSync === undefined && isDue) {
      this.#markerSyncDeadlineNs = Number.POSITIVE_INFINITY;
      this.#markerSyncPosition = position;
      this.#markerSync = this.#writeSyncMarker(position, (file) => file.startSync());
    }
    assert(
      this.durablePosition <= position && position <= this.writtenPosition,
      'the position to sync must be between the durable position and the written position',
    );
    return this.durablePosition > durablePosition || this.#storedPosition > storedPosition ? 1 : 0;
  }

  /** Writes the sync marker of a protected recording. Before a sync, the file is reopened, in case it was replaced. */
  #writeSyncMarker<Result>(position: number, sync?: (file: OpenFile) => Result): Result | undefined {
    const protection = this.#protection;
    if (protection === undefined) {
      return undefined;
    }
    const { files, directory } = this.#dependencies.store;
    if (sync !== undefined) {
      this.close();
    }
    this.#commitFile ??= files.open(commitFilePath(directory, this.recording.recordingId), 'open-or-create');
    try {
      // Record the position before the write, because a write that fails halfway may still have stored it.
      this.#highestMarkerPosition = Math.max(this.#highestMarkerPosition, position);
      const { epoch, boot, version } = protection;
      const marker = putSyncMarker(markerSectorBuffer, { position, epoch, boot }, version);
      this.#commitFile.write(0, marker, 0, SECTOR_LENGTH);
      return sync?.(this.#commitFile);
    } finally {
      if (sync !== undefined) {
        this.close();
      }
    }
  }

  #checkpoint(nowNs: number): void {
    const isDue = nowNs >= this.#nextCheckpointNs || this.isStopped || this.#syncLevel === 0;
    if (this.checkpointPosition < this.durablePosition && isDue) {
      this.checkpointPosition = this.durablePosition;
      this.#nextCheckpointNs = nowNs + CHECKPOINT_INTERVAL_NS;
    }
  }
}

/** Whether a sync has completed. Throws its error if it failed. */
function isDone(sync: FileSync): boolean {
  if (sync.state === 'failed') {
    throw sync.error;
  }
  return sync.state === 'done';
}
