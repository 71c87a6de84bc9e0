// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers changes of several segment files until they are complete, in a file of its own. If the archive is killed
 * meanwhile, it finishes them when it starts again.
 */
import { type Files, replaceFile, toError } from '@aeron/core/internal';

/** Segment files to be deleted. */
export interface PendingDeletion {
  readonly type: 'delete';
  /** Names in the archive directory. */
  readonly fileNames: readonly string[];
}

/** The start and the stop position of a recording. */
export interface RecordingRange {
  readonly startPosition: number;
  readonly stopPosition: number;
}

/** Segment files to be renamed, and what that means for their recordings. */
export interface PendingMigration {
  readonly type: 'migrate';
  /** Names in the archive directory. */
  readonly renames: readonly (readonly [from: string, to: string])[];
  readonly recordings: readonly {
    readonly recordingId: number;
    readonly before: RecordingRange;
    readonly after: RecordingRange;
  }[];
}

export type PendingChange = PendingDeletion | PendingMigration;

const FILE_NAME = 'archive-pending.json';

export class PendingChanges {
  readonly #files: Files;
  readonly #directory: string;
  readonly #changes = new Set<PendingChange>();

  constructor(files: Files, archiveDirectory: string) {
    this.#files = files;
    this.#directory = archiveDirectory;
  }

  /**
   * The change is on disk when this returns. If it throws, the change is forgotten: its client is told that it has
   * failed.
   */
  add(change: PendingChange): void {
    this.#changes.add(change);
    try {
      this.#write();
    } catch (error) {
      this.#changes.delete(change);
      throw error;
    }
  }

  /** The change is complete. */
  remove(change: PendingChange): void {
    this.#changes.delete(change);
    this.#write();
  }

  /**
   * Returns the unfinished changes of an archive that was killed.
   *
   * @param onProblem told if the file can't be read. Its changes are lost then.
   */
  takeUnfinished(onProblem: (text: string) => void): readonly PendingChange[] {
    const path = `${this.#directory}/${FILE_NAME}`;
    if (this.#files.kind(path) !== 'file') {
      return [];
    }
    try {
      const content: unknown = JSON.parse(new TextDecoder().decode(this.#files.read(path)));
      if (!Array.isArray(content) || !content.every(isPendingChange)) {
        throw new Error('unknown content');
      }
      return content;
    } catch (error) {
      onProblem(`unfinished changes of segment files can't be read: path=${path}: ${toError(error).message}`);
      return [];
    }
  }

  /** Deletes the list of unfinished changes, after all of them were handled. */
  forgetUnfinished(): void {
    this.#write();
  }

  #write(): void {
    const path = `${this.#directory}/${FILE_NAME}`;
    if (this.#changes.size === 0) {
      if (this.#files.kind(path) === 'file') {
        this.#files.deleteFile(path);
      }
      return;
    }
    replaceFile(this.#files, path, new TextEncoder().encode(JSON.stringify([...this.#changes])));
  }
}

function isPendingChange(value: Partial<PendingDeletion> | Partial<PendingMigration> | null): value is PendingChange {
  if (value?.type === 'delete') {
    return isNames(value.fileNames);
  }
  return (
    value?.type === 'migrate' &&
    Array.isArray(value.renames) &&
    value.renames.every((names) => isNames(names) && names.length === 2) &&
    Array.isArray(value.recordings) &&
    value.recordings.every(
      (each) => Number.isSafeInteger(each.recordingId) && isRange(each.before) && isRange(each.after),
    )
  );
}

/** Segments and time indexes. No name may lead out of the archive directory. */
const FILE_NAMES = /^\d+(-\d+\.rec(\.del)?|\.time)$/;

function isNames(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === 'string' && FILE_NAMES.test(name));
}

function isRange(value: Partial<RecordingRange> | undefined): value is RecordingRange {
  return Number.isSafeInteger(value?.startPosition) && Number.isSafeInteger(value?.stopPosition);
}
