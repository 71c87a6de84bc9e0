// SPDX-License-Identifier: Apache-2.0
/** Tracks the durable position of each recording for the conductor. The recorder performs the syncs. */

import { type AgentOutbox, assert, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { segmentBasePosition } from '../../common/segment-files.ts';
import type { RecorderCommand, RecordingDurableReply, SyncedRecording } from '../../recorder/recorder-commands.ts';
import type { Catalog } from '../../storage/catalog.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { findIntactEnd } from '../../storage/recording-end.ts';
import { FAILED_SYNC_BOOT } from '../../storage/recovery-mark.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';
import { verifyFrames } from '../../storage/verify-frames.ts';
import type { Sessions } from './sessions.ts';

interface DurabilityDependencies {
  readonly catalog: Catalog;
  readonly recorder: AgentOutbox<RecorderCommand>;
  readonly store: SegmentStore;
  readonly sessions: Pick<Sessions, 'tryAcquireSyncPermit'>;
}

export class Durability {
  readonly #dependencies: DurabilityDependencies;
  /** The revision of each recording, which counts its truncations. See `SyncedRecording`. */
  readonly #revisions = new Map<number, number>();
  /** Recordings with a failed sync. A plain retry could succeed although the OS has dropped the data. */
  readonly #syncFailedIds = new Set<number>();
  /**
   * The last result of `poll` per recording. `poll` repeats this position until a newer one is synced to the catalog.
   */
  readonly #ackedPositions = new Map<number, number>();
  /** Recordings whose truncated frames may still be on disk. Initially all, in case a crash interrupted truncating. */
  readonly #truncatedIds: Set<number>;

  constructor(dependencies: DurabilityDependencies) {
    this.#dependencies = dependencies;
    this.#truncatedIds = new Set(dependencies.catalog.entries.map(({ recordingId }) => recordingId));
  }

  /** Returns the state that the recorder needs to sync this recording. */
  describe({ recordingId, startPosition, segmentFileLength, termBufferLength }: RecordingDescriptor): SyncedRecording {
    const durablePosition = this.#dependencies.catalog.durablePosition(recordingId);
    const revision = this.revisionOf(recordingId);
    return { recordingId, startPosition, segmentFileLength, termBufferLength, durablePosition, revision };
  }

  revisionOf(recordingId: number): number {
    return this.#revisions.get(recordingId) ?? 0;
  }

  /** Asks the recorder to sync the recording up to `position`, unless it is already durable or a sync has failed. */
  request(recording: RecordingDescriptor, position: number): void {
    const syncState = this.describe(recording);
    if (syncState.durablePosition < position && !this.#syncFailedIds.has(recording.recordingId)) {
      this.#dependencies.recorder.send({ type: 'syncRecording', ...syncState, position });
    }
  }

  /**
   * Returns the position up to which both the data and the catalog entry are durable. It starts a sync of the catalog
   * entry if one is needed.
   *
   * @throws ArchiveError if the requested position can't become durable.
   */
  poll(recording: RecordingDescriptor, targetPosition: number): number {
    const { catalog } = this.#dependencies;
    const { recordingId } = recording;
    const position = catalog.durablePosition(recordingId);
    if (position < targetPosition && this.#syncFailedIds.has(recordingId)) {
      const details = withFields`recordingId=${recordingId} durablePosition=${position}`;
      throw new ArchiveError(
        'GENERIC',
        withFields`disk sync failed, so the rest of the recording is not durable: ${details}`,
      );
    }
    if (catalog.pollDurable(recordingId)) {
      assert(position >= this.lastAckedPosition(recording), 'only a truncation may lower an acknowledged position');
      this.#ackedPositions.set(recordingId, position);
    }
    return this.lastAckedPosition(recording);
  }

  /** The position that `poll` last returned. */
  lastAckedPosition({ recordingId, startPosition }: RecordingDescriptor): number {
    return Math.max(startPosition, this.#ackedPositions.get(recordingId) ?? 0);
  }

  onDurable({ recordingId, position, revision }: RecordingDurableReply): void {
    const { catalog } = this.#dependencies;
    if (revision === this.revisionOf(recordingId) && !this.#syncFailedIds.has(recordingId)) {
      catalog.setDurablePosition(recordingId, Math.max(position, catalog.durablePosition(recordingId)));
      catalog.pollDurable(recordingId);
    }
  }

  /** Records a failed sync, in memory and in the catalog, so that it is still known after a restart. */
  onSyncFailed(recordingId: number): void {
    const { catalog } = this.#dependencies;
    this.#syncFailedIds.add(recordingId);
    this.#truncatedIds.add(recordingId); // The recorder discards the unsynced frames, and that may fail too.
    catalog.setDurablePosition(recordingId, catalog.durablePosition(recordingId), FAILED_SYNC_BOOT);
  }

  /** Called after a truncation. Starts a new revision, because new data may be written at the removed positions. */
  onTruncated(recordingId: number): void {
    this.#revisions.set(recordingId, this.revisionOf(recordingId) + 1);
    this.#truncatedIds.add(recordingId);
    this.#ackedPositions.delete(recordingId);
  }

  onPurged(recordingId: number): void {
    this.#revisions.delete(recordingId);
    this.#truncatedIds.delete(recordingId);
    this.#ackedPositions.delete(recordingId);
    this.#syncFailedIds.delete(recordingId);
  }

  /**
   * Prepares a recording to be extended. If one of its syncs has failed, this method first makes it durable, so that
   * new data never follows data that may not reach the disk. It also makes any truncation durable in the segment files,
   * because recovery accepts all frames that it finds in an active recording.
   *
   * @returns whether the recording may be extended now. If not, call this method again in a later duty cycle.
   * @throws the errors of `pollRewritten`.
   */
  pollExtendable(recording: RecordingDescriptor): boolean {
    const { catalog, sessions, store } = this.#dependencies;
    const { recordingId, stopPosition } = recording;
    if (this.#syncFailedIds.has(recordingId)) {
      this.pollRewritten(recording);
      return false;
    }
    if (!this.#truncatedIds.has(recordingId)) {
      return true;
    }
    // Recovery has already handled truncations from before startup. For a later truncation, sync the catalog first, and
    // then delete the files.
    const wasTruncated = this.revisionOf(recordingId) > 0;
    if ((wasTruncated && !catalog.pollDurable(recordingId)) || !sessions.tryAcquireSyncPermit()) {
      return false;
    }
    if (wasTruncated) {
      store.removeTruncated(recording, stopPosition);
    }
    try {
      store.finishTruncation(recording, stopPosition);
    } catch (error) {
      this.onSyncFailed(recordingId); // The failed sync may have covered data before the stop position.
      throw error;
    }
    this.#truncatedIds.delete(recordingId);
    return true;
  }

  /**
   * Verifies and rewrites the unsynced tail of a stopped recording, one segment per call.
   *
   * @returns whether the recording is durable.
   * @throws ArchiveError if some of the unsynced data was lost; file system errors.
   */
  pollRewritten(recording: RecordingDescriptor): boolean {
    const { catalog, sessions, store } = this.#dependencies;
    const { recordingId, stopPosition } = recording;
    const hasSyncFailed = this.#syncFailedIds.has(recordingId);
    const isDurable = catalog.durablePosition(recordingId) >= stopPosition;
    if ((isDurable && !hasSyncFailed) || !sessions.tryAcquireSyncPermit()) {
      return isDurable && !hasSyncFailed;
    }
    if (isDurable) {
      store.removeSegmentsAfter(recording, stopPosition);
      catalog.setDurablePosition(recordingId, stopPosition);
      this.#syncFailedIds.delete(recordingId);
    } else {
      this.#rewriteSegment(recording, hasSyncFailed);
    }
    return false;
  }

  #rewriteSegment(recording: RecordingDescriptor, hasSyncFailed: boolean): void {
    const { catalog, store } = this.#dependencies;
    const { recordingId, segmentFileLength, stopPosition } = recording;
    const from = catalog.durablePosition(recordingId);
    const position = this.#intactEnd(recording, from);
    if (position < stopPosition) {
      throw new ArchiveError(
        'GENERIC',
        withFields`unsynced data was lost, so the recording must be truncated: recordingId=${recordingId} position=${position}`,
      );
    }
    const to = Math.min(segmentBasePosition(recording, from) + segmentFileLength, stopPosition);
    this.#syncFailedIds.add(recordingId); // so that the recording counts as failed if the rewrite throws
    store.rewrite(recording, from, to);
    catalog.setDurablePosition(recordingId, to, hasSyncFailed ? FAILED_SYNC_BOOT : undefined);
    if (!hasSyncFailed) {
      this.#syncFailedIds.delete(recordingId);
    }
  }

  #intactEnd(recording: RecordingDescriptor, from: number): number {
    const { catalog, store } = this.#dependencies;
    const commitRecord = catalog.commitRecords.get(recording.recordingId);
    return commitRecord === undefined
      ? findIntactEnd(store, recording, from, true).position
      : verifyFrames(store, recording, commitRecord.spans, from, recording.stopPosition).position;
  }
}
