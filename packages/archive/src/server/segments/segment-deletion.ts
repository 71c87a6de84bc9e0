// SPDX-License-Identifier: Apache-2.0
/**
 * Deletes segment files: one file per duty cycle over all deletions, so that thousands of files don't delay other
 * clients.
 */
import { toError } from '@aeron/core/internal';
import { ArchiveError } from '../../errors/archive-error.ts';
import type { Session } from '../conductor/sessions.ts';
import type { ConductorDependencies } from '../conductor-dependencies.ts';
import type { ControlRequest } from '../control/control-request.ts';

/** Receives the DELETE signal, or an error. */
export type DeletionClient = Pick<ControlRequest, 'fail' | 'signal'>;

export interface DeletionFacts {
  readonly recordingId: number;
  /** Names in the archive directory. */
  readonly fileNames: readonly string[];
  /** Whether the files may be touched now. Asked until it is true. */
  readonly isReady: () => boolean;
  /** Called before the first file is deleted. */
  readonly prepare: () => void;
  /** Whether no other deletion has had its turn in this duty cycle. Called before each file. */
  readonly takeTurn: (nowNs: number) => boolean;
  /** @param isComplete false if the archive closes before all files are deleted. */
  readonly onClosed: (isComplete: boolean) => void;
}

export class SegmentDeletion implements Session {
  readonly #dependencies: ConductorDependencies;
  readonly #request: DeletionClient;
  readonly #facts: DeletionFacts;
  #isPrepared = false;
  #deletedCount = 0;

  constructor(dependencies: ConductorDependencies, request: DeletionClient, facts: DeletionFacts) {
    this.#dependencies = dependencies;
    this.#request = request;
    this.#facts = facts;
  }

  get isDone(): boolean {
    return this.#isPrepared && this.#deletedCount === this.#facts.fileNames.length;
  }

  doWork(nowNs: number): number {
    if (!this.#isPrepared) {
      if (!this.#facts.isReady()) {
        return 0;
      }
      this.#facts.prepare();
      this.#isPrepared = true;
    }
    const fileName = this.#facts.fileNames[this.#deletedCount];
    if (fileName !== undefined && this.#facts.takeTurn(nowNs)) {
      this.#deletedCount++;
      this.#delete(fileName);
    }
    return 1;
  }

  fail(error: Error): void {
    this.#request.fail(error);
  }

  close(): void {
    if (this.isDone) {
      this.#request.signal('DELETE', this.#facts.recordingId);
    }
    this.#facts.onClosed(this.isDone);
  }

  /** Reports a file that can't be deleted, and goes on with the others. */
  #delete(fileName: string): void {
    const { platform, config } = this.#dependencies;
    const path = `${config.archiveDirectoryName}/${fileName}`;
    try {
      if (platform.files.kind(path) !== 'none') {
        platform.files.deleteFile(path);
      }
    } catch (error) {
      const text = `unable to delete segment file: path=${path}: ${toError(error).message}`;
      const failure = new ArchiveError('GENERIC', text, { cause: error });
      this.#request.fail(failure);
      this.#dependencies.onError(failure);
    }
  }
}
