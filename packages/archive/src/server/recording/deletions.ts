// SPDX-License-Identifier: Apache-2.0
/**
 * The deletions of segment files that are in progress, at most one for each recording. Across all recordings, only one
 * file is deleted at a time, in the background, so that thousands of files don't delay other clients.
 */

import { type FileSync, type Task, until, withFields } from '@aeron/core/internal';
import { ArchiveError } from '../../common/archive-error.ts';
import { isOutOfSpace } from '../../recorder/next-segment.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { PendingDeletion } from '../base/pending-changes.ts';
import type { ControlRequest } from '../control/control-request.ts';

/** Receives the outcome of a deletion: a response followed by the DELETE signal, or an error. */
export type DeletionClient = Pick<ControlRequest, 'fail' | 'ok' | 'signal'>;

export interface DeletionPlan {
  readonly recordingId: number;
  /** The files to delete, relative to the archive directory. */
  readonly fileNames: readonly string[];
  /** The file count to send in the response. */
  readonly count: number;
  /**
   * Whether the deletion removes the end of the recording instead of its start. Its response then waits until the files
   * are gone, because the client may extend the recording next.
   */
  readonly removesRecordingEnd?: boolean;
  /** Rechecks the plan just before `apply`, as other requests may have run. @throws ArchiveError if it is invalid. */
  readonly check?: () => void;
  /** Updates the catalog entry, without a sync, so that it no longer refers to the files. */
  readonly apply?: () => void;
  /** Runs after the catalog entry is synced and before the response is sent. */
  readonly finish?: () => Task<void>;
}

/** The only step of a deletion task that counts as work in a duty cycle. All other steps just wait. */
const DELETED_FILE = 'DELETE_FILE';
/** A response waits no longer for the files, because the client would time out. It then has the DELETE signal. */
const MAX_RESPONSE_DELAY_NS = 2_000_000_000;

export class Deletions {
  readonly #dependencies: ConductorDependencies;
  /** The deletions in progress, by recording id. */
  readonly #activePlans = new Map<number, DeletionPlan>();
  /** The ids of the recordings that a pending truncation or migration has locked. */
  readonly #lockedRecordingIds = new Set<number>();
  #nowNs = 0;
  /** The start time of the duty cycle that last began a file deletion. Each cycle may begin only one. */
  #lastDeletionCycleNs = Number.NEGATIVE_INFINITY;
  /** The latest file deletion. Only one runs at a time, because deletions share a thread pool with recording syncs. */
  #lastDeletion: FileSync | undefined;

  constructor(dependencies: ConductorDependencies) {
    this.#dependencies = dependencies;
  }

  /** @throws ArchiveError while the end of the recording is being deleted or moved, which rules out extending it. */
  checkEndIdle(recordingId: number): void {
    if (this.#activePlans.get(recordingId)?.removesRecordingEnd || this.#lockedRecordingIds.has(recordingId)) {
      const text = `cannot extend recording ${recordingId} due to an outstanding delete operation`;
      throw new ArchiveError('GENERIC', text);
    }
  }

  /** @throws ArchiveError while segment files of the recording are being deleted or moved. */
  checkNoDeletionOrMove(recordingId: number): void {
    if (this.#activePlans.has(recordingId) || this.#lockedRecordingIds.has(recordingId)) {
      throw busyError(recordingId);
    }
  }

  /** @throws ArchiveError while a truncation or migration of the recording is pending. */
  checkNoPendingChange(recordingId: number): void {
    if (this.#lockedRecordingIds.has(recordingId)) {
      throw busyError(recordingId);
    }
  }

  /** Locks the recording against other changes. @returns the unlock function. */
  reserve(recordingId: number): () => void {
    let isHeld = true;
    this.#lockedRecordingIds.add(recordingId);
    return () => {
      if (isHeld) {
        isHeld = false;
        this.#lockedRecordingIds.delete(recordingId);
      }
    };
  }

  /**
   * Starts a deletion. It changes the catalog, responds to the client when that change is durable, and then deletes the
   * files. The client gets a DELETE signal when they are gone. The syncs run in the background.
   */
  start(request: DeletionClient, plan: DeletionPlan): void {
    const unlock = plan.removesRecordingEnd ? this.reserve(plan.recordingId) : () => undefined;
    const task = this.#applyDeletion(request, plan, unlock);
    const session = {
      isDone: false,
      doWork: (nowNs: number): number => {
        this.#nowNs = nowNs;
        const { done = false, value } = task.next();
        session.isDone = done;
        return done || value === DELETED_FILE ? 1 : 0;
      },
      fail: (error: Error) => request.fail(error),
      close: (): void => {
        unlock();
        this.#removeActivePlan(plan);
      },
    };
    this.#activePlans.set(plan.recordingId, plan);
    this.#dependencies.sessions.add(session);
  }

  /** Persists the pending deletion, then updates and syncs the catalog. @returns false if `plan.check` fails. */
  *#changeCatalog(request: DeletionClient, plan: DeletionPlan, change: PendingDeletion): Task<boolean> {
    const { catalog, pendingChanges } = this.#dependencies;
    // Persist the deletion first, so that the files are deleted even if a crash follows the catalog change.
    try {
      if (plan.fileNames.length > 0) {
        yield* pendingChanges.add(change);
      }
    } catch (error) {
      // A deletion frees space, so it must proceed even if a full disk keeps it from being persisted.
      if (!isOutOfSpace(error)) {
        throw error;
      }
    }
    try {
      plan.check?.();
    } catch (error) {
      yield* pendingChanges.remove(change);
      request.fail(error); // report the rejection to the client, but not to the error log
      return false;
    }
    try {
      plan.apply?.();
    } catch (error) {
      yield* pendingChanges.remove(change);
      throw error;
    }
    // If this sync fails, the deletion is still persisted as pending, so the next startup deletes the files.
    yield* catalog.awaitDurable(plan.recordingId);
    return true;
  }

  *#applyDeletion(request: DeletionClient, plan: DeletionPlan, unlock: () => void): Task<void> {
    const change = { type: 'delete', fileNames: plan.fileNames } as const;
    if (!(yield* this.#changeCatalog(request, plan, change))) {
      return;
    }
    yield* plan.finish?.() ?? [];
    unlock();
    const respondAtNs = this.#nowNs + (plan.removesRecordingEnd ? MAX_RESPONSE_DELAY_NS : 0);
    let hasResponded = false;
    const respondIf = (isDue: boolean): void => {
      if (isDue && !hasResponded) {
        hasResponded = true;
        request.ok(plan.count);
      }
    };
    const fileNames = this.#dependencies.store.withTimeFiles(plan.fileNames);
    for (const fileName of fileNames) {
      respondIf(this.#nowNs >= respondAtNs);
      const canStartDeletion = (): boolean =>
        this.#nowNs !== this.#lastDeletionCycleNs && this.#lastDeletion?.state !== 'pending';
      yield* until('AWAIT_TURN', () => canStartDeletion() || undefined);
      this.#lastDeletionCycleNs = this.#nowNs;
      yield* this.#deleteFile(request, fileName);
      if (fileName !== fileNames.at(-1)) {
        yield DELETED_FILE;
      }
    }
    this.#removeActivePlan(plan);
    respondIf(true);
    request.signal('DELETE', plan.recordingId);
    yield* this.#dependencies.pendingChanges.remove(change);
  }

  #removeActivePlan(plan: DeletionPlan): void {
    if (this.#activePlans.get(plan.recordingId) === plan) {
      this.#activePlans.delete(plan.recordingId);
    }
  }

  /** Deletes one file. A failure is reported, and does not stop the deletion of the other files. */
  *#deleteFile(request: DeletionClient, fileName: string): Task<void> {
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

function busyError(recordingId: number): ArchiveError {
  return new ArchiveError('GENERIC', `another delete operation in progress for recording id: ${recordingId}`);
}
