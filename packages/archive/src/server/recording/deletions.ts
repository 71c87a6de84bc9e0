// SPDX-License-Identifier: Apache-2.0
/**
 * Deletions of segment files that are under way: at most one for each recording. One file is deleted per duty cycle over
 * all of them, so that thousands of files don't delay other clients.
 */

import { toError } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isOutOfSpace } from '../../recorder/next-segment.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { PendingDeletion } from '../base/pending-changes.ts';
import type { Session } from '../base/sessions.ts';
import type { ControlRequest } from '../control/control-request.ts';

/** Receives the DELETE signal, or an error. */
export type DeletionClient = Pick<ControlRequest, 'fail' | 'signal'>;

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
    const { recordingId, fileNames, apply, isReady = () => true, prepare } = plan;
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
    let isPrepared = false;
    let deletedCount = 0;
    const tryToPrepare = (): boolean => {
      if (!isPrepared && isReady()) {
        prepare?.();
        isPrepared = true;
      }
      return isPrepared;
    };
    const blocksOthers = !tryToPrepare() || fileNames.length > 0; // if possible, before the client gets its answer
    if (blocksOthers) {
      this.#active.set(recordingId, plan);
    }
    const session: Session = {
      get isDone() {
        return isPrepared && deletedCount === fileNames.length;
      },
      doWork: (nowNs) => {
        if (tryToPrepare() && deletedCount < fileNames.length && nowNs !== this.#lastTurnNs) {
          this.#lastTurnNs = nowNs;
          this.#delete(request, fileNames[deletedCount++] as string);
        }
        return isPrepared ? 1 : 0;
      },
      fail: (error) => request.fail(error),
      close: () => {
        if (blocksOthers) {
          this.#active.delete(recordingId);
        }
        if (session.isDone) {
          request.signal('DELETE', recordingId);
          pendingChanges.remove(change);
        }
      },
    };
    sessions.add(session);
    return fileNames.length;
  }

  /** Reports a file that can't be deleted. The deletion goes on with the others. */
  #delete(request: DeletionClient, fileName: string): void {
    const { store, onError } = this.#dependencies;
    const path = `${store.directory}/${fileName}`;
    try {
      if (store.files.kind(path) !== 'none') {
        store.files.deleteFile(path);
      }
    } catch (error) {
      const text = `unable to delete segment file: path=${path}: ${toError(error).message}`;
      const failure = new ArchiveError('GENERIC', text, { cause: error });
      request.fail(failure);
      onError(failure);
    }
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
