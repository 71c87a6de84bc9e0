// SPDX-License-Identifier: Apache-2.0
/**
 * Removes parts of recordings for clients, and adds them again. The positions in the catalog change first, then the
 * files.
 */
import { RecordingState } from '@aeron/codecs/archive';
import { toError } from '@aeron/core/internal';
import { ArchiveError } from '../../errors/archive-error.ts';
import { adoptEpochs } from '../../storage/commit-record-changes.ts';
import { frameProblem } from '../../storage/frame-cursor.ts';
import type { RecordingDescriptor } from '../../storage/recording-descriptor.ts';
import { parseSegmentFileName, segmentBasePosition } from '../../storage/segment-files.ts';
import { timeIndexFileName } from '../../storage/time-index.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';
import type { Recordings } from '../recording/recordings.ts';
import type { ActiveReplay } from '../replay/active-replay.ts';
import type { Replays } from '../replay/replays.ts';
import { knownRecording } from '../rules/known-recording.ts';
import { checkMigration, checkNewStart, checkStopped, checkTruncate } from '../rules/segment-rules.ts';
import type { DeletionClient, Deletions } from './deletions.ts';
import { findDetached } from './detached-segments.ts';
import { applyMigration, checkFiles, planMigration, undoMigration } from './migration.ts';

export interface SegmentsDependencies {
  readonly recordings: Recordings;
  readonly replays: Replays;
  readonly deletions: Deletions;
}

export class Segments {
  readonly #dependencies: ConductorDependencies;
  readonly #operations: SegmentsDependencies;

  constructor(dependencies: ConductorDependencies, operations: SegmentsDependencies) {
    this.#dependencies = dependencies;
    this.#operations = operations;
  }

  /**
   * Truncates a recording. Replays of it are stopped.
   *
   * @returns the number of files that will be deleted.
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, INVALID_POSITION, GENERIC.
   */
  truncate(request: ControlRequest, recordingId: number, position: number): number {
    const { replays, deletions } = this.#operations;
    const { catalog, durability, store } = this.#dependencies;
    const recording = knownRecording(catalog, recordingId);
    checkTruncate(recording, position);
    deletions.checkIdle(recordingId);
    const { startPosition, stopPosition } = recording;
    const basePosition = segmentBasePosition(recording, position);
    const keepsSegment = position !== startPosition && position !== basePosition;
    const isAtDamage = position === catalog.commitRecords.get(recordingId)?.damage?.position;
    const cutsSegment = keepsSegment && (position !== stopPosition || isAtDamage);
    if (cutsSegment && !isAtDamage && frameProblem(store, recording, position) !== undefined) {
      throw new ArchiveError('GENERIC', `${position} position not aligned to a data header`);
    }
    const stopped = replays.of(recordingId);
    replays.stopAll(recordingId);
    return deletions.start(request, {
      recordingId,
      isAtEnd: true,
      fileNames: this.#fileNames(
        recordingId,
        (base) => position === startPosition || base > basePosition || (base === basePosition && !keepsSegment),
      ),
      apply: () => {
        catalog.update(recordingId, { stopPosition: position });
        durability.onCut(recordingId);
      },
      isReady: () => stopped.every((replay) => replay.isDone),
      prepare: () => {
        if (cutsSegment) {
          this.#clearTail(recording, position);
        }
      },
    });
  }

  /**
   * Deletes a recording.
   *
   * @returns the number of files that will be deleted.
   * @throws ArchiveError UNKNOWN_RECORDING, ACTIVE_RECORDING, GENERIC.
   */
  purge(request: DeletionClient, recordingId: number): number {
    const { replays, deletions } = this.#operations;
    const { catalog, store } = this.#dependencies;
    const recording = knownRecording(catalog, recordingId);
    if (replays.of(recordingId).length > 0) {
      throw new ArchiveError('ACTIVE_RECORDING', `cannot purge recording with active replay ${recordingId}`);
    }
    checkStopped(recording, 'purge');
    deletions.checkIdle(recordingId);
    const segments = this.#fileNames(recordingId, () => true);
    const timeIndex = [timeIndexFileName(recordingId)].filter(
      (name) => store.files.kind(`${store.directory}/${name}`) === 'file',
    );
    deletions.start(request, {
      recordingId,
      fileNames: [...segments, ...timeIndex],
      apply: () => void catalog.update(recordingId, { state: RecordingState.DELETED }),
    });
    this.#dependencies.durability.onPurged(recordingId);
    this.#compactCatalog();
    return segments.length;
  }

  /** Takes the segments before a position out of the recording. Their files stay. @throws ArchiveError. */
  detach(recordingId: number, newStartPosition: number): void {
    this.#checkNewStart(recordingId, newStartPosition);
    this.#dependencies.catalog.update(recordingId, { startPosition: newStartPosition });
  }

  /** Deletes the files of detached segments. @returns their number. @throws ArchiveError UNKNOWN_RECORDING, GENERIC. */
  deleteDetached(request: ControlRequest, recordingId: number): number {
    const recording = knownRecording(this.#dependencies.catalog, recordingId);
    this.#operations.deletions.checkIdle(recordingId);
    const firstBase = segmentBasePosition(recording, recording.startPosition);
    const fileNames = this.#fileNames(recordingId, (base) => base < firstBase);
    return this.#operations.deletions.start(request, { recordingId, fileNames });
  }

  /** Detaches the segments before a position, and deletes their files. @returns their number. @throws ArchiveError. */
  purgeSegments(request: DeletionClient, recordingId: number, newStartPosition: number): number {
    const recording = this.#checkNewStart(recordingId, newStartPosition);
    this.#operations.deletions.checkIdle(recordingId);
    const firstBase = segmentBasePosition(recording, recording.startPosition);
    return this.#operations.deletions.start(request, {
      recordingId,
      fileNames: this.#fileNames(recordingId, (base) => base >= firstBase && base < newStartPosition),
      apply: () => void this.#dependencies.catalog.update(recordingId, { startPosition: newStartPosition }),
    });
  }

  /** Adds detached segments to the start of a recording again. @returns their number. @throws ArchiveError. */
  attach(recordingId: number): number {
    const { catalog, store } = this.#dependencies;
    const recording = knownRecording(catalog, recordingId);
    this.#operations.deletions.checkIdle(recordingId);
    const { startPosition, segmentCount } = findDetached(store, recording);
    if (segmentCount > 0) {
      catalog.update(recordingId, { startPosition });
    }
    return segmentCount;
  }

  /**
   * Moves all segments of one recording to the start or the end of another one. The emptied recording stays.
   *
   * @returns the number of files that were moved.
   * @throws ArchiveError if the recordings or their files do not fit together.
   */
  migrate(request: ControlRequest, sourceId: number, destinationId: number): number {
    const { catalog, durability, pendingChanges, store } = this.#dependencies;
    const { deletions, replays } = this.#operations;
    const source = knownRecording(catalog, sourceId);
    const destination = knownRecording(catalog, destinationId);
    checkMigration(source, destination);
    for (const recordingId of [sourceId, destinationId]) {
      deletions.checkIdle(recordingId);
    }
    checkNotNeeded(replays.of(sourceId), 'invalid migrate: replay in progress');
    const migration = planMigration(source, destination);
    checkFiles(migration, store);
    durability.makeDurable(source);
    durability.onCut(sourceId);
    adoptEpochs(catalog, source, destination);
    pendingChanges.add(migration);
    try {
      applyMigration(migration, { store, catalog });
    } catch (error) {
      undoMigration(migration, { store, catalog }); // if this fails too, the change stays pending and the next start finishes it
      pendingChanges.remove(migration);
      throw error;
    }
    pendingChanges.remove(migration);
    const emptySegments = this.#fileNames(sourceId, (base) => base >= source.stopPosition);
    deletions.start(request, { recordingId: sourceId, isAtEnd: true, fileNames: emptySegments });
    return migration.renames.length;
  }

  /** Clearing syncs the file, so its failure concerns the data before the position too. */
  #clearTail(recording: RecordingDescriptor, position: number): void {
    try {
      this.#dependencies.store.clearTail(recording, position);
    } catch (error) {
      this.#dependencies.durability.onSyncFailed(recording.recordingId);
      throw error;
    }
  }

  /** An error does not fail the request, since a later purge tries again. */
  #compactCatalog(): void {
    try {
      this.#dependencies.catalog.compactIfWorthwhile();
    } catch (error) {
      this.#dependencies.onError(toError(error));
    }
  }

  /** @throws ArchiveError unless the recording may start there. */
  #checkNewStart(recordingId: number, newStartPosition: number): RecordingDescriptor {
    const recording = knownRecording(this.#dependencies.catalog, recordingId);
    const endPosition = this.#operations.recordings.find(recordingId)?.position ?? recording.stopPosition;
    checkNewStart(recording, newStartPosition, endPosition);
    const replays = this.#operations.replays.of(recordingId).filter(({ position }) => position < newStartPosition);
    checkNotNeeded(replays, `invalid detach: replay in progress - newStartPosition=${newStartPosition}`);
    return recording;
  }

  /** Files with parts of a recording, also those that an archive had renamed in order to delete them. */
  #fileNames(recordingId: number, isWanted: (basePosition: number) => boolean): readonly string[] {
    const { store } = this.#dependencies;
    const prefix = `${recordingId}-`;
    return store.files.list(store.directory).filter((name) => {
      const segment = name.startsWith(prefix) ? parseSegmentFileName(name.replace(/\.del$/, '')) : undefined;
      return segment !== undefined && isWanted(segment.basePosition);
    });
  }
}

/** @throws ArchiveError that names the replays. */
function checkNotNeeded(replays: readonly ActiveReplay[], problem: string): void {
  if (replays.length > 0) {
    throw new ArchiveError('GENERIC', `${problem}: ${replays.join('; ')}`);
  }
}
