// SPDX-License-Identifier: Apache-2.0
/**
 * The parts of a backup. The name of a part is the hash of its bytes. So parts of different incarnations can't be
 * mistaken for each other, and a part that is copied again repairs every restore point that references it.
 *
 *     NAME.part           finished and synced
 *     NAME.part.new       still being written
 *     NAME.part.corrupt   an empty marker left by verify-backup
 */
import { createHash } from 'node:crypto';
import { readAroundBadSectors } from '@aeron/archive/internal';
import {
  AeronError,
  earlierNameOf,
  type FileSync,
  type Files,
  parentDirectory,
  type Task,
  toError,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import { DISK_STEP } from '../files/file-block-reader.ts';
import { deleteIfPresent } from '../files/service-file-list.ts';
import { type BackupPart, PART_PATH_PATTERN, RECORDINGS_DIRECTORY } from './manifest.ts';

/** The target length of a part. Each part is held entirely in memory while it is written or read. */
export const PART_LENGTH = 4 * 1024 * 1024;
/** The maximum number of parts that may be waiting for their sync while the next part is copied. */
const MAX_PENDING_SYNCS = 16;
const MARKER_SUFFIX = 'corrupt';
const MARKER_SUFFIXES = [MARKER_SUFFIX, earlierNameOf(MARKER_SUFFIX)];
const SUFFIX_PATTERN = new RegExp(`\\.(new|${MARKER_SUFFIXES.join('|')})$`);

/** Thrown if the backup's disk fails. A retry or another source member would not help. */
export class BackupDiskError extends AeronError {
  constructor(directory: string, cause: unknown) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes((cause as { readonly code?: string }).code ?? '');
    const advice = isFull ? 'Free disk space, for example with prune-points' : 'Check that disk';
    const text = withFields`failed to write the backup: directory=${directory}: ${toError(cause).message}`;
    super(isFull ? 'STORAGE_SPACE' : 'FILE_ACCESS', withFields`${text}. ${advice}, and run the command again`, {
      cause,
    });
  }
}

export class CorruptPartError extends AeronError {}

export class PartStore {
  /** The total size of the newly added parts. */
  addedBytes = 0;
  /** If true, service file parts are checked with `quickCheck` instead of being read. */
  isQuick = false;
  onCorruption: (problem: string) => void = () => undefined;
  readonly #files: Files;
  readonly #directory: string;
  /** Whether each part that this process has read or written is intact, by name. */
  readonly #intactByName = new Map<string, boolean>();
  readonly #pendingSyncs = new Map<string, FileSync>();
  readonly #createdDirectories = new Set<string>();
  #scratch = new Uint8Array(0);

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  /** Adds a part. It is durable and readable only after `flush`. @throws BackupDiskError. */
  add(directory: string, bytes: Uint8Array, position: number, endPosition = position + bytes.length): BackupPart {
    const part = { name: `${directory}/${fileNameOf(bytes)}`, length: bytes.length, position, endPosition };
    const path = this.#pathOf(part.name);
    this.wrapDiskErrors(() => {
      if (!this.#createdDirectories.has(directory)) {
        this.#files.createDirectories(parentDirectory(path));
        this.#createdDirectories.add(directory);
      }
      if (!this.#pendingSyncs.has(part.name) && (this.#files.kind(path) === 'none' || !this.isIntact(part))) {
        deleteIfPresent(this.#files, `${path}.new`);
        withOpenFile(this.#files, `${path}.new`, 'create', (file) => {
          file.write(0, bytes, 0, bytes.length);
          this.#pendingSyncs.set(part.name, file.startSync());
        });
        this.addedBytes += bytes.length;
      }
    });
    return part;
  }

  /** Gives synced parts their final names. @returns false if too many are still unsynced. @throws BackupDiskError. */
  poll(): boolean {
    for (const [name, { state, error }] of this.#pendingSyncs) {
      if (error !== undefined) {
        throw new BackupDiskError(this.#directory, error);
      }
      if (state === 'done') {
        const path = this.#pathOf(name);
        this.wrapDiskErrors(() => this.#files.rename(`${path}.new`, path));
        this.wrapDiskErrors(() => this.#deleteMarkers(path));
        this.#pendingSyncs.delete(name);
        this.#intactByName.set(name, true);
      }
    }
    return this.#pendingSyncs.size < MAX_PENDING_SYNCS;
  }

  /** Waits until the parts that were added before the call are synced and renamed. */
  *flush(): Task<void> {
    for (const name of [...this.#pendingSyncs.keys()]) {
      for (this.poll(); this.#pendingSyncs.has(name); this.poll()) {
        yield 'SYNC_PARTS';
      }
    }
  }

  /** Syncs all part directories, so that the file names are durable, even those of parts left by a killed backup. */
  syncDirectories(): void {
    for (const directory of [...this.#directoriesOnDisk(), 'service-files']) {
      if (this.#files.kind(this.#pathOf(directory)) === 'directory') {
        this.#files.syncDirectory(this.#pathOf(directory));
      }
    }
    this.#files.syncDirectory(this.#directory);
  }

  /** Reads and verifies a part, into `target`. @throws AeronError FILE_ACCESS if the part is missing or corrupt. */
  read({ name, length }: BackupPart, target: Uint8Array = new Uint8Array(length)): Uint8Array {
    const path = this.#pathOf(name);
    let problem = 'its checksum does not match';
    try {
      const bytes = target.subarray(
        0,
        withOpenFile(this.#files, path, 'read', (file) => file.read(0, target, 0, length)),
      );
      if (name.endsWith(fileNameOf(bytes))) {
        return bytes;
      }
    } catch (error) {
      problem = this.#files.kind(path) === 'none' ? 'it is missing' : toError(error).message;
    }
    throw new CorruptPartError(
      'FILE_ACCESS',
      withFields`a data file of the backup is corrupt: path=${path}: ${problem}`,
    );
  }

  /** Reads a part without verifying it, for callers with their own checksums. Unreadable bytes are zeros. */
  readUnverified({ name }: BackupPart, position: number, target: Uint8Array): void {
    const path = this.#pathOf(name);
    if (this.#files.kind(path) === 'file') {
      withOpenFile(this.#files, path, 'read', (file) => readAroundBadSectors(file, position, target));
    }
  }

  /** Like `read`, but uses a shared buffer that is valid only until the next call on this store. */
  peek(part: BackupPart): Uint8Array {
    this.#scratch = this.#scratch.length < part.length ? new Uint8Array(part.length) : this.#scratch;
    return this.read(part, this.#scratch);
  }

  /** Whether the part exists, has the right length and is not marked as corrupt. It does not read the part. */
  quickCheck({ name, length }: BackupPart): boolean {
    const [files, path] = [this.#files, this.#pathOf(name)];
    const isMarked = (suffix: string): boolean => files.kind(`${path}.${suffix}`) !== 'none';
    return files.kind(path) === 'file' && files.length(path) === length && !MARKER_SUFFIXES.some(isMarked);
  }

  /** Whether a part is intact. The result is cached, unless the part's length changes or it is marked as corrupt. */
  isIntact(part: BackupPart): boolean {
    const { name } = part;
    const wasIntact = this.#intactByName.get(name);
    if (this.#pendingSyncs.has(name) || wasIntact === false) {
      return this.#pendingSyncs.has(name);
    }
    if (this.quickCheck(part) && (wasIntact === true || (this.isQuick && !name.startsWith(RECORDINGS_DIRECTORY)))) {
      return true;
    }
    try {
      this.peek(part);
      this.#intactByName.set(name, true);
    } catch (error) {
      this.#intactByName.set(name, false);
      this.onCorruption(toError(error).message);
    }
    return this.#intactByName.get(name) === true;
  }

  /** @param onChecked called with the length of each checked part. @returns the corrupt parts. */
  *findCorrupt(parts: readonly BackupPart[], onChecked?: (length: number) => void): Task<BackupPart[]> {
    const corrupt: BackupPart[] = [];
    for (const part of parts) {
      if (!this.isIntact(part)) {
        corrupt.push(part);
      }
      onChecked?.(part.length);
      yield DISK_STEP;
    }
    return corrupt;
  }

  /** Creates or deletes a part's corruption marker, which lets later runs detect corruption without a read. */
  mark({ name }: BackupPart, isCorrupt: boolean): void {
    const path = this.#pathOf(name);
    try {
      if (isCorrupt) {
        this.#files.open(`${path}.${MARKER_SUFFIX}`, 'open-or-create').close();
      } else {
        this.#deleteMarkers(path);
      }
    } catch {
      // The backup is probably read-only. No later run can add to it then, so none needs the marker.
    }
  }

  /** Deletes all parts that are not needed. @returns the number of bytes deleted. */
  *deleteAllExcept(isNeeded: (name: string) => boolean): Task<number> {
    let length = 0;
    for (const directory of this.#directoriesOnDisk()) {
      for (const fileName of this.#files.list(this.#pathOf(directory))) {
        const name = `${directory}/${fileName.replace(SUFFIX_PATTERN, '')}`;
        const path = this.#pathOf(`${directory}/${fileName}`);
        const isKept = this.#pendingSyncs.has(name) || (!fileName.endsWith('.new') && isNeeded(name));
        if (PART_PATH_PATTERN.test(name) && !isKept && this.#files.kind(path) === 'file') {
          length += this.#files.length(path);
          this.wrapDiskErrors(() => this.#files.deleteFile(path));
          this.#intactByName.delete(name);
          yield DISK_STEP;
        }
      }
    }
    return length;
  }

  /** Runs an action that changes the backup. @throws BackupDiskError. */
  wrapDiskErrors(action: () => void): void {
    try {
      action();
    } catch (error) {
      throw new BackupDiskError(this.#directory, error);
    }
  }

  #deleteMarkers(partPath: string): void {
    for (const suffix of MARKER_SUFFIXES) {
      deleteIfPresent(this.#files, `${partPath}.${suffix}`);
    }
  }

  #directoriesOnDisk(): string[] {
    const isDirectory = (name: string): boolean => this.#files.kind(this.#pathOf(name)) === 'directory';
    const ids = isDirectory('service-files') ? this.#files.list(this.#pathOf('service-files')) : [];
    return [RECORDINGS_DIRECTORY, ...ids.map((id) => `service-files/${id}`)].filter(isDirectory);
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`;
  }
}

function fileNameOf(bytes: Uint8Array): string {
  return `${createHash('sha256').update(bytes).digest('hex').slice(0, 32)}.part`;
}
