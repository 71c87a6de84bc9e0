// SPDX-License-Identifier: Apache-2.0
/**
 * The deletions of segment files that are under way, at most one for each recording. All deletions together delete only
 * one file at a time, in the background, so that thousands of files don't delay other clients.
 */

import { type FileSync, type Task, until, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isOutOfSpace } from '../../recorder/next-segment.ts';
import type { RecordingChanges } from '../../storage/catalog.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { PendingDeletion } from '../base/pending-changes.ts';
import type { ControlRequest } from '../control/control-request.ts';

/** Receives the DELETE signal, or an error. */
export type DeletionClient = Pick<ControlRequest, 'fail' | 'signal'>;

/**
 * A `DeletionClient` that also receives the answer to its request: the number of segment files that will be deleted.
 */
export type PurgeClient = DeletionClient & Pick<ControlRequest, 'ok'>;

export interface DeletionPlan {
  readonly recordingId: number;
  /** Names in the archive directory. */
  readonly fileNames: readonly string[];
  /** Whether the recording loses its end, and not its beginning. */
  readonly isAtEnd?: boolean;
  /** Changes the catalog, so that the files are not needed any more. */
  readonly apply?: () => void;
  /** Returns whether work on the files may start now. If this function is left out, the work may start at once. */
  readonly isReady?: () => boolean;
  /** Called before the first file is deleted. */
  readonly prepare?: () => void;
}

/** A deletion after which the recording has a later start, or is gone. */
export interface PurgePlan extends Pick<DeletionPlan, 'recordingId' | 'fileNames'> {
  /**
   * Checks that the purge is still possible. It is called just before the catalog changes, because other requests have
   * been served since the purge began.
   *
   * @throws ArchiveError.
   */
  readonly check: () => void;
  readonly changes: RecordingChanges;
  /** Called when the change is on the disk. */
  readonly onChanged: () => void;
}

/** The only step of a deletion that counts as work. In all other steps the deletion just waits. */
const WORKED = 'DELETE_FILE';

export class Deletions {
  readonly #dependencies: ConductorDependencies;
  /** The plan by recording id. */
  readonly #active = new Map<number, DeletionPlan>();
  #nowNs = 0;
  /** Duty cycle in which a file was deleted last. */
  #lastTurnNs = Number.NEGATIVE_INFINITY;
  /**
   * The deletion of a file that was started last. Only one runs at a time, because deletions use the same background
   * threads as the syncs of recordings.
   */
  #lastDeletion: FileSync | undefined;

  constructor(dependencies: ConductorDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Checks that no deletion is removing the end of the recording. The recording can't be extended during such a
   * deletion.
   *
   * @throws ArchiveError if there is such a deletion.
   */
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

  /**
   * Starts a deletion. It changes the catalog at once, and blocks until the catalog is synced. Then it deletes the
   * files. The client gets a DELETE signal when they are gone.
   *
   * @returns the number of files.
   */
  start(request: DeletionClient, plan: DeletionPlan): number {
    const { recordingId, fileNames, apply, isReady = () => true, prepare } = plan;
    const { pendingChanges } = this.#dependencies;
    const change = { type: 'delete', fileNames } as const;
    // Note the deletion first, so that the files are deleted even if the archive is killed right after the catalog has
    // changed.
    try {
      if (fileNames.length > 0) {
        pendingChanges.add(change);
      }
    } catch (error) {
      ignoreFullDisk(error);
    }
    try {
      apply?.();
    } catch (error) {
      pendingChanges.remove(change);
      throw error;
    }
    const tryToPrepare = (): true | undefined => {
      if (!isReady()) {
        return undefined;
      }
      prepare?.();
      return true;
    };
    const isPrepared = tryToPrepare() === true; // if possible, before the client gets its answer
    if (!isPrepared || fileNames.length > 0) {
      this.#active.set(recordingId, plan);
    }
    const preparing = until('AWAIT_REPLAYS', () => isPrepared || tryToPrepare());
    this.#run(request, plan, this.#deleteAfter(preparing, request, plan, change));
    return fileNames.length;
  }

  /**
   * Takes the same steps as `start`, but runs each sync in the background, so that retention does not delay recordings.
   */
  purge(request: DeletionClient, plan: PurgePlan): void {
    const change = { type: 'delete', fileNames: plan.fileNames } as const;
    this.#active.set(plan.recordingId, plan);
    this.#run(request, plan, this.#deleteAfter(this.#changeCatalog(request, plan, change), request, plan, change));
  }

  /** @returns false if the purge is no longer possible. */
  *#changeCatalog(request: DeletionClient, plan: PurgePlan, change: PendingDeletion): Task<boolean> {
    const { recordingId, check, changes, onChanged } = plan;
    const { catalog, pendingChanges } = this.#dependencies;
    try {
      yield* pendingChanges.addInBackground(change);
    } catch (error) {
      ignoreFullDisk(error);
    }
    const before = catalog.find(recordingId)?.startPosition;
    try {
      check();
    } catch (error) {
      yield* pendingChanges.removeInBackground(change);
      request.fail(error); // report the refusal to the client, but not to the error log
      return false;
    }
    try {
      yield* catalog.updateInBackground(recordingId, changes);
    } catch (error) {
      // Withdraw the pending deletion only if the catalog is unchanged. If just the sync has failed, the catalog
      // already has the change. The deletion then stays pending, and the next start deletes the files.
      if (catalog.find(recordingId)?.startPosition === before) {
        yield* pendingChanges.removeInBackground(change);
      }
      throw error;
    }
    onChanged();
    return true;
  }

  *#deleteAfter(
    before: Task<boolean>,
    request: DeletionClient,
    plan: DeletionPlan,
    change: PendingDeletion,
  ): Task<void> {
    if (!(yield* before)) {
      return;
    }
    for (const fileName of plan.fileNames) {
      const hasTurn = (): boolean => this.#nowNs !== this.#lastTurnNs && this.#lastDeletion?.state !== 'pending';
      yield* until('AWAIT_TURN', () => hasTurn() || undefined);
      this.#lastTurnNs = this.#nowNs;
      yield* this.#delete(request, fileName);
      if (fileName !== plan.fileNames.at(-1)) {
        yield WORKED;
      }
    }
    this.#release(plan);
    request.signal('DELETE', plan.recordingId);
    yield* this.#dependencies.pendingChanges.removeInBackground(change);
  }

  #run(request: DeletionClient, plan: DeletionPlan, task: Task<void>): void {
    const session = {
      isDone: false,
      doWork: (nowNs: number): number => {
        this.#nowNs = nowNs;
        const { done = false, value } = task.next();
        session.isDone = done;
        return done || value === WORKED ? 1 : 0;
      },
      fail: (error: Error) => request.fail(error),
      close: () => this.#release(plan),
    };
    this.#dependencies.sessions.add(session);
  }

  #release(plan: DeletionPlan): void {
    if (this.#active.get(plan.recordingId) === plan) {
      this.#active.delete(plan.recordingId);
    }
  }

  /** Reports a file that can't be deleted. The deletion goes on with the others. */
  *#delete(request: DeletionClient, fileName: string): Task<void> {
    const { store, onError } = this.#dependencies;
    const path = `${store.directory}/${fileName}`;
    const deletion = store.files.startDelete(path);
    this.#lastDeletion = deletion;
    yield* until('AWAIT_DELETION', () => deletion.state !== 'pending' || undefined);
    const { error } = deletion;
    if (error !== undefined && (error as { readonly code?: unknown }).code !== 'ENOENT') {
      const text = withFields`unable to delete segment file: path=${path}: ${error.message}`;
      const failure = new ArchiveError('GENERIC', text, { cause: error });
      request.fail(failure);
      onError(failure);
    }
  }
}

/**
 * Ignores the error of a full disk, and throws any other error. On a full disk, the list of pending deletions can't be
 * written. The deletion continues nevertheless, because it makes room.
 */
function ignoreFullDisk(error: unknown): void {
  if (!isOutOfSpace(error)) {
    throw error;
  }
}
