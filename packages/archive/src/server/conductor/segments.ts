// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the requests that remove segments from recordings, or add segments to them. The positions in the catalog are
 * updated before the files are changed. The response is sent once the catalog update is durable.
 */

import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { RecordingState } from '@aeron/codecs/internal-archive';
import {
  AtomicBuffer,
  type MessageText,
  type OpenFile,
  type Task,
  toError,
  until,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { segmentBasePosition } from '../../common/segment-files.ts';
import { copyEpochsToDestination } from '../../storage/commit-record-changes.ts';
import { frameProblem } from '../../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';
import { coarseTimeFileName } from '../../storage/time-file.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import {
  applyMigration,
  checkFilesMovable,
  type PendingMigration,
  planMigration,
  undoMigration,
} from '../base/migration.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { DeletionClient, Deletions } from '../recording/deletions.ts';
import type { Recordings } from '../recording/recordings.ts';
import type { ActiveReplay } from '../replay/active-replay.ts';
import type { Replays } from '../replay/replays.ts';
import { requireRecording } from '../rules/recording-rules.ts';
import { checkMigration, checkNewStartPosition, checkStopped, checkTruncate } from '../rules/segment-rules.ts';

export interface SegmentsCollaborators {
  readonly recordings: Recordings;
  readonly replays: Replays;
  readonly deletions: Deletions;
}

export interface PurgeOptions {
  /** Whether replays that still need the data are stopped with an error. By default they make the purge fail. */
  readonly isEviction?: boolean;
}

export class Segments {
  readonly #dependencies: ConductorDependencies;
  readonly #operations: SegmentsCollaborators;

  constructor(dependencies: ConductorDependencies, operations: SegmentsCollaborators) {
    this.#dependencies = dependencies;
    this.#operations = operations;
  }

  /**
   * Truncates a recording. Replays of it are stopped. The response is the number of files that will be deleted.
   *
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, INVALID_POSITION, GENERIC.
   */
  truncate(request: ControlRequest, recordingId: number, position: number): void {
    const { replays, deletions } = this.#operations;
    const { catalog, durability, sessions, store } = this.#dependencies;
    const recording = requireRecording(catalog, recordingId);
    checkTruncate(recording, position);
    deletions.checkNoDeletionOrMove(recordingId);
    const { startPosition, stopPosition } = recording;
    const basePosition = segmentBasePosition(recording, position);
    const keepsPartOfSegment = position !== startPosition && position !== basePosition;
    const isAtCorruption = position === catalog.commitRecords.get(recordingId)?.corruption?.position;
    const truncatesSegment = keepsPartOfSegment && (position !== stopPosition || isAtCorruption);
    if (truncatesSegment && !isAtCorruption && frameProblem(store, recording, position) !== undefined) {
      throw new ArchiveError('GENERIC', `${position} position not aligned to a data header`);
    }
    const fileNames = store.listFileNames(recordingId, position === startPosition ? 0 : position);
    const clearTail = (): void => this.#clearTail(recording, position);
    let stoppedReplays: readonly ActiveReplay[] = [];
    deletions.start(request, {
      recordingId,
      removesRecordingEnd: true,
      fileNames,
      count: fileNames.length,
      check: () => checkTruncate(requireRecording(catalog, recordingId), position),
      apply: () => {
        stoppedReplays = replays.of(recordingId);
        for (const replay of stoppedReplays) {
          replay.stop('stop all replays');
        }
        catalog.updateWithoutSync(recordingId, { stopPosition: position });
        durability.onTruncated(recordingId);
      },
      *finish() {
        yield* awaitReplays(stoppedReplays);
        if (truncatesSegment) {
          yield* sessions.acquireSyncPermit();
          clearTail();
        }
      },
    });
  }

  /**
   * Deletes a recording. Responds with its segment count. @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING,
   * GENERIC.
   */
  purge(request: DeletionClient, recordingId: number, { isEviction = false }: PurgeOptions = {}): void {
    const { replays, deletions } = this.#operations;
    const { catalog, durability, store } = this.#dependencies;
    const { stopPosition } = requireRecording(catalog, recordingId);
    const check = (): void => {
      const recording = requireRecording(catalog, recordingId);
      if (!isEviction && replays.of(recordingId).length > 0) {
        throw new ArchiveError('ACTIVE_RECORDING', `cannot purge recording with active replay ${recordingId}`);
      }
      checkStopped(recording, 'purge');
      if (recording.stopPosition !== stopPosition) {
        const details = withFields`recordingId=${recordingId} stopPosition=${recording.stopPosition}`;
        throw new ArchiveError(
          'ACTIVE_RECORDING',
          withFields`cannot purge, because the recording was extended while it was being purged: ${details}`,
        );
      }
    };
    check();
    deletions.checkNoDeletionOrMove(recordingId);
    const segments = store.fileNamesOf(requireRecording(catalog, recordingId), 0);
    const timeIndexFileNames = [coarseTimeFileName(recordingId)].filter(
      (name) => store.files.kind(`${store.directory}/${name}`) === 'file',
    );
    let stoppedReplays: readonly ActiveReplay[] = [];
    const compactCatalog = (): Task<void> => this.#compactCatalog();
    deletions.start(request, {
      recordingId,
      fileNames: [...segments, ...timeIndexFileNames],
      count: segments.length,
      check,
      apply: () => {
        catalog.updateWithoutSync(recordingId, { state: RecordingState.DELETED });
        stoppedReplays = this.#evictReplays(recordingId, Number.POSITIVE_INFINITY);
      },
      *finish() {
        durability.onPurged(recordingId);
        yield* awaitReplays(stoppedReplays);
        yield* compactCatalog();
      },
    });
  }

  /** Detaches the segments before a position from the recording, without deleting their files. @throws ArchiveError. */
  detach(request: ControlRequest, recordingId: number, newStartPosition: number): void {
    this.#checkNewStartPosition(recordingId, newStartPosition);
    this.#operations.deletions.checkNoPendingChange(recordingId);
    this.#setStartPosition(request, recordingId, newStartPosition, 0);
  }

  /** Deletes detached segment files, and responds with the count. @throws ArchiveError UNKNOWN_RECORDING, GENERIC. */
  deleteDetached(request: ControlRequest, recordingId: number): void {
    const recording = requireRecording(this.#dependencies.catalog, recordingId);
    this.#operations.deletions.checkNoDeletionOrMove(recordingId);
    const firstBasePosition = segmentBasePosition(recording, recording.startPosition);
    const fileNames = this.#dependencies.store.fileNamesOf(recording, 0, firstBasePosition);
    this.#operations.deletions.start(request, { recordingId, fileNames, count: fileNames.length });
  }

  /** Detaches and deletes the segments before a position, and responds with the count. @throws ArchiveError. */
  purgeSegments(
    request: DeletionClient,
    recordingId: number,
    newStartPosition: number,
    { isEviction = false }: PurgeOptions = {},
  ): void {
    const recording = this.#checkNewStartPosition(recordingId, newStartPosition, isEviction);
    let stoppedReplays: readonly ActiveReplay[] = [];
    this.#operations.deletions.checkNoDeletionOrMove(recordingId);
    const firstBasePosition = segmentBasePosition(recording, recording.startPosition);
    const fileNames = this.#dependencies.store.fileNamesOf(recording, firstBasePosition, newStartPosition);
    this.#operations.deletions.start(request, {
      recordingId,
      fileNames,
      count: fileNames.length,
      check: () => void this.#checkNewStartPosition(recordingId, newStartPosition, isEviction),
      apply: () => {
        this.#dependencies.catalog.updateWithoutSync(recordingId, { startPosition: newStartPosition });
        stoppedReplays = this.#evictReplays(recordingId, newStartPosition);
      },
      finish: () => awaitReplays(stoppedReplays),
    });
  }

  /** Reattaches detached segments to the start of a recording, and responds with the count. @throws ArchiveError. */
  attach(request: ControlRequest, recordingId: number): void {
    const { catalog, store } = this.#dependencies;
    const recording = requireRecording(catalog, recordingId);
    this.#operations.deletions.checkNoDeletionOrMove(recordingId);
    const { startPosition, segmentCount } = findDetached(store, recording);
    this.#setStartPosition(request, recordingId, startPosition, segmentCount);
  }

  /**
   * Moves all segments of one recording to the start or the end of another one. The source recording remains in the
   * catalog, but is empty. The response is the number of files that were moved.
   *
   * @throws ArchiveError if the recordings or their files do not fit together.
   */
  migrate(request: ControlRequest, sourceId: number, destinationId: number): void {
    const { deletions } = this.#operations;
    const source = requireRecording(this.#dependencies.catalog, sourceId);
    const recordingIds = [sourceId, destinationId];
    recordingIds.forEach((recordingId) => void deletions.checkNoDeletionOrMove(recordingId));
    const migration = this.#checkMigration(sourceId, destinationId);
    const releaseReservations = recordingIds.map((recordingId) => deletions.reserve(recordingId));
    const release = (): void => releaseReservations.forEach((each) => void each());
    const deleteEmptySegments = (): void => {
      release();
      const fileNames = this.#dependencies.store.fileNamesOf(source, source.stopPosition);
      const count = migration.renames.length;
      deletions.start(request, { recordingId: sourceId, removesRecordingEnd: true, fileNames, count });
    };
    const task = this.#migrate(migration, sourceId, destinationId);
    this.#dependencies.sessions.run(task, deleteEmptySegments, (error) => {
      release();
      request.fail(error);
    });
  }

  #checkMigration(sourceId: number, destinationId: number): PendingMigration {
    const { catalog, store } = this.#dependencies;
    const source = requireRecording(catalog, sourceId);
    const destination = requireRecording(catalog, destinationId);
    checkMigration(source, destination);
    checkNoReplays(this.#operations.replays.of(sourceId), 'invalid migrate: replay in progress');
    const migration = planMigration(source, destination);
    checkFilesMovable(migration, store);
    return migration;
  }

  *#migrate(migration: PendingMigration, sourceId: number, destinationId: number): Task<void> {
    const { catalog, durability, pendingChanges, sessions, store } = this.#dependencies;
    const source = requireRecording(catalog, sourceId);
    yield* until('REWRITE_SOURCE', () => durability.pollRewritten(source) || undefined);
    yield* sessions.acquireSyncPermit();
    copyEpochsToDestination(catalog, source, requireRecording(catalog, destinationId));
    yield* catalog.awaitDurable(destinationId);
    yield* pendingChanges.add(migration);
    yield* sessions.acquireSyncPermit();
    try {
      this.#checkMigration(sourceId, destinationId); // A replay may have started in the meantime.
    } catch (error) {
      yield* pendingChanges.remove(migration);
      throw error;
    }
    durability.onTruncated(sourceId);
    try {
      applyMigration(migration, { store, catalog });
    } catch (error) {
      undoMigration(migration, { store, catalog });
      yield* this.#completeMigration(migration);
      throw error;
    }
    yield* this.#completeMigration(migration);
  }

  /** Makes the migration durable and clears its pending record. After a failure, the next startup completes it. */
  *#completeMigration(migration: PendingMigration): Task<void> {
    const { catalog, pendingChanges } = this.#dependencies;
    for (const { recordingId } of migration.recordings) {
      yield* catalog.awaitDurable(recordingId);
    }
    yield* pendingChanges.remove(migration);
  }

  #setStartPosition(request: ControlRequest, recordingId: number, startPosition: number, response: number): void {
    const { catalog, sessions } = this.#dependencies;
    catalog.updateWithoutSync(recordingId, { startPosition });
    sessions.run(
      catalog.awaitDurable(recordingId),
      () => request.ok(response),
      (error) => request.fail(error),
    );
  }

  /** Zeroes a segment from `position` on, and syncs it. After an error, earlier data may not be durable either. */
  #clearTail(recording: RecordingDescriptor, position: number): void {
    try {
      this.#dependencies.store.clearTail(recording, position);
    } catch (error) {
      this.#dependencies.durability.onSyncFailed(recording.recordingId);
      throw error;
    }
  }

  /** Compacts the catalog if needed. An error does not fail the request, because the next purge tries again. */
  *#compactCatalog(): Task<void> {
    const { catalog, sessions } = this.#dependencies;
    try {
      if (catalog.needsCompaction) {
        yield* sessions.acquireSyncPermit();
        catalog.compact();
      }
    } catch (error) {
      this.#dependencies.onError(toError(error));
    }
  }

  /** Stops the replays that still need data before a position. It runs with the catalog change, so none can restart. */
  #evictReplays(recordingId: number, newStartPosition: number): readonly ActiveReplay[] {
    const replays = this.#operations.replays.of(recordingId).filter(({ position }) => position < newStartPosition);
    for (const replay of replays) {
      const text = withFields`the replay was stopped, because the disk limit deleted its next data: recordingId=${recordingId} position=${replay.position}`;
      const error = new ArchiveError('INVALID_POSITION', text);
      replay.fail(error);
      replay.stop(error.message);
    }
    return replays;
  }

  /** @throws ArchiveError unless the start of the recording may be moved to `newStartPosition`. */
  #checkNewStartPosition(recordingId: number, newStartPosition: number, isEviction = false): RecordingDescriptor {
    const recording = requireRecording(this.#dependencies.catalog, recordingId);
    const endPosition = this.#operations.recordings.find(recordingId)?.position ?? recording.stopPosition;
    checkNewStartPosition(recording, newStartPosition, endPosition);
    const replays = this.#operations.replays.of(recordingId).filter(({ position }) => position < newStartPosition);
    const problem = withFields`invalid detach: replay in progress - newStartPosition=${newStartPosition}`;
    checkNoReplays(isEviction ? [] : replays, problem);
    return recording;
  }
}

function* awaitReplays(replays: readonly ActiveReplay[]): Task<void> {
  yield* until('AWAIT_REPLAYS', () => replays.every((replay) => replay.isDone) || undefined);
}

/** @throws ArchiveError if there are any replays. The message lists them. */
function checkNoReplays(replays: readonly ActiveReplay[], problem: MessageText): void {
  if (replays.length > 0) {
    throw new ArchiveError('GENERIC', withFields`${problem}: ${replays.join('; ')}`);
  }
}

/** The number of bytes per read in the search for the first frame. It equals the minimum term length. */
const CHUNK_LENGTH = 64 * 1024;

export interface DetachedSegments {
  /** The start position that the recording will have once the detached segments are attached. */
  readonly startPosition: number;
  readonly segmentCount: number;
}

/**
 * Finds the detached segments that precede the start of the recording without a gap.
 *
 * @throws ArchiveError if one of the files does not belong to the recording.
 */
function findDetached(store: SegmentStore, recording: RecordingDescriptor): DetachedSegments {
  const { recordingId, segmentFileLength } = recording;
  let { startPosition } = recording;
  let segmentCount = 0;
  let base = segmentBasePosition(recording, startPosition) - segmentFileLength;
  while (base >= 0 && startPosition === base + segmentFileLength && store.has(recordingId, base)) {
    const path = store.pathOf(recordingId, base);
    startPosition = base + withOpenFile(store.files, path, 'read', (file) => firstFrameOffset(file, recording));
    const problem = frameProblem(store, recording, startPosition);
    if (problem !== undefined) {
      const details = withFields`recordingId=${recordingId} position=${startPosition} problem=${problem}`;
      throw new ArchiveError('GENERIC', withFields`segment file is not part of the recording: ${details}`);
    }
    segmentCount++;
    base -= segmentFileLength;
  }
  return { startPosition, segmentCount };
}

/** Finds the first frame in a segment file. A recording may begin anywhere in the first term of its first segment. */
function firstFrameOffset(file: OpenFile, { segmentFileLength, termBufferLength }: RecordingDescriptor): number {
  const length = file.length();
  if (length !== segmentFileLength) {
    const text = withFields`fileLength=${length} not equal to segmentLength=${segmentFileLength}: path=${file.path}`;
    throw new ArchiveError('GENERIC', text);
  }
  const chunk = AtomicBuffer.allocate(CHUNK_LENGTH);
  for (let offset = 0; offset < termBufferLength; offset += CHUNK_LENGTH) {
    file.read(offset, chunk.bytes, 0, CHUNK_LENGTH);
    for (let index = 0; index < CHUNK_LENGTH; index += FRAME_ALIGNMENT) {
      if (chunk.getInt32(index) !== 0) {
        return offset + index;
      }
    }
  }
  throw new ArchiveError('GENERIC', `fragment not found in first term of segment ${file.path}`);
}
