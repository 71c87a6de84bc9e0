// SPDX-License-Identifier: Apache-2.0
/** Deletions of segment files that are under way: at most one for each recording. */
import { ArchiveError } from '../../errors/archive-error.ts';
import { isOutOfSpace } from '../../recorder/next-segment.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { PendingDeletion } from './pending-changes.ts';
import { type DeletionClient, SegmentDeletion } from './segment-deletion.ts';

export interface DeletionPlan {
  readonly recordingId: number;
  /** Names in the archive directory. */
  readonly fileNames: readonly string[];
  /** Whether the recording loses its end, and not its beginning. */
  readonly isAtEnd?: boolean;
  /** Changes the catalog, so that the files are not needed any more. */
  readonly apply?: () => void;
  /** Whether the files may be touched now; at once when left out. */
  readonly isReady?: () => boolean;
  /** Called before the first file is deleted. */
  readonly prepare?: () => void;
}

export class Deletions {
  readonly #dependencies: ConductorDependencies;
  /** The plan by recording id. */
  readonly #active = new Map<number, DeletionPlan>();
  /** Duty cycle in which a file was deleted last. */
  #lastTurnNs = Number.NEGATIVE_INFINITY;

  constructor(dependencies: ConductorDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws ArchiveError while the end of the recording is being removed, so that it can't be extended. */
  checkEndIdle(recordingId: number): void {
    if (this.#active.get(recordingId)?.isAtEnd) {
      const text = `cannot extend recording ${recordingId} due to an outstanding delete operation`;
      throw new ArchiveError('GENERIC', text);
    }
  }

  /** @throws ArchiveError while segment files of the recording are being deleted. */
  checkIdle(recordingId: number): void {
    if (this.#active.has(recordingId)) {
      const text = `another delete operation in progress for recording id: ${recordingId}`;
      throw new ArchiveError('GENERIC', text);
    }
  }

  /** Deletes files, and tells the client by a DELETE signal when that is done. @returns the number of files. */
  start(request: DeletionClient, plan: DeletionPlan): number {
    const { recordingId, fileNames, apply, isReady = () => true, prepare = () => undefined } = plan;
    const { pendingChanges, sessions } = this.#dependencies;
    const change = { type: 'delete', fileNames } as const;
    // First, so that the files are deleted even if the archive is killed right after the catalog has changed.
    this.#note(change);
    try {
      apply?.();
    } catch (error) {
      pendingChanges.remove(change);
      throw error;
    }
    const isPrepared = isReady();
    if (isPrepared) {
      prepare(); // before the client gets its answer
    }
    const blocksOthers = !isPrepared || fileNames.length > 0;
    const onClosed = (isComplete: boolean): void => {
      if (blocksOthers) {
        this.#active.delete(recordingId);
      }
      if (isComplete) {
        pendingChanges.remove(change);
      }
    };
    const takeTurn = (nowNs: number): boolean => {
      const isFree = nowNs !== this.#lastTurnNs;
      this.#lastTurnNs = nowNs;
      return isFree;
    };
    const facts = {
      recordingId,
      fileNames,
      isReady,
      prepare: isPrepared ? () => undefined : prepare,
      takeTurn,
      onClosed,
    };
    if (blocksOthers) {
      this.#active.set(recordingId, plan);
    }
    sessions.add(new SegmentDeletion(this.#dependencies, request, facts));
    return fileNames.length;
  }

  /**
   * Notes the files, so that the next start finishes an interrupted deletion. On a full disk this may fail. The
   * deletion continues nevertheless, because it makes room.
   */
  #note(change: PendingDeletion): void {
    try {
      this.#dependencies.pendingChanges.add(change);
    } catch (error) {
      if (!isOutOfSpace(error)) {
        throw error;
      }
    }
  }
}
