// SPDX-License-Identifier: Apache-2.0
/**
 * Gives a directory the files that a set of snapshots names. Repairs, standby snapshots, backups and restores all use
 * it. See ADR 238. For each file, the first step that gives the right checksum counts:
 *
 *     the local bytes ─▶ the local bytes and the rest from a source ─▶ all bytes from a source ─▶ the next source
 */
import {
  AeronError,
  directoryOf,
  type FileSync,
  type OpenFile,
  type Platform,
  startFileSync,
  type Task,
  toError,
  until,
  withOpenFile,
} from '@aeron/core/internal';
import {
  checksumOfRange,
  deleteIfPresent,
  extendChecksum,
  type FileLists,
  filePath,
  type ListedFile,
  markSuspect,
  serviceFilesDirectory,
} from '../files/service-file-list.ts';
import type { FileSource } from './file-sources.ts';

const READ_LENGTH = 512 * 1024;
/** The next source is asked too if one has not answered in this time. */
const PATIENCE_NS = 1e9;

export interface CopiedFiles {
  readonly fileCount: number;
  /** The bytes that have come from the sources. */
  readonly length: number;
}

/** The start of a file, or all of it. */
type Prefix = Pick<ListedFile, 'length' | 'checksum'>;

const NOTHING: Prefix = { length: 0, checksum: 0 };

interface Target {
  readonly serviceId: number;
  readonly directory: string;
  readonly file: ListedFile;
}

/** A source has not delivered. Other errors are those of the local disk, and end the copy. */
class SourceFailure extends Error {}

export class FileCopier {
  readonly #platform: Pick<Platform, 'clock' | 'files'>;
  readonly #clusterDirectory: string;
  /** By path, what the disk is known to have durably. So an attempt that has failed is not lost. */
  readonly #known = new Map<string, Prefix>();
  #sources: readonly FileSource[] = [];
  /** This many of the sources were asked to connect. */
  #askedCount = 0;
  #askedNs = 0;
  #copied = { fileCount: 0, length: 0 };

  /**
   * @param known the lists of snapshots that count in this directory. Their bytes are not read again, unless they are
   * suspect.
   */
  constructor(platform: Pick<Platform, 'clock' | 'files'>, clusterDirectory: string, known: FileLists = []) {
    this.#platform = platform;
    this.#clusterDirectory = clusterDirectory;
    for (const { directory, file } of this.#targetsOf(known)) {
      this.#known.set(filePath(directory, file.name), file);
    }
  }

  /**
   * Ends when the files are verified and durable. Without sources it changes no file, so the services may run
   * meanwhile.
   *
   * @param sources in the order in which to try them. They are closed at the end.
   * @throws AeronError SNAPSHOT_UNUSABLE for the first file that no source has delivered; Error if the local disk
   * fails.
   */
  *copy(wanted: FileLists, sources: readonly FileSource[]): Task<CopiedFiles> {
    const { files } = this.#platform;
    const targets = this.#targetsOf(wanted);
    const directories = [...new Set(targets.map(({ directory }) => directory))];
    this.#sources = sources;
    this.#askedCount = 0;
    this.#copied = { fileCount: 0, length: 0 };
    let failure: string | undefined;
    try {
      for (const directory of directories) {
        files.createDirectories(directory);
      }
      for (const [index, target] of targets.entries()) {
        // The other files are still copied. Another member may need them before it can supply this one.
        const problem = yield* this.#complete(target);
        failure ??= problem;
        if (index % 200 === 199) {
          yield 'CHECK_FILES';
        }
      }
    } finally {
      for (const source of sources) {
        source.close();
      }
    }
    for (const path of [
      ...directories,
      ...directories.slice(0, 1).flatMap((each) => [directoryOf(each), this.#clusterDirectory]),
    ]) {
      yield* synced(files.startDirectorySync(path));
    }
    if (failure !== undefined) {
      throw new AeronError('SNAPSHOT_UNUSABLE', failure);
    }
    return this.#copied;
  }

  #targetsOf(lists: FileLists): Target[] {
    return lists.flatMap((list, serviceId) => {
      const directory = serviceFilesDirectory(this.#clusterDirectory, serviceId);
      return list.filter(({ length }) => length > 0).map((file) => ({ serviceId, directory, file }));
    });
  }

  /** @returns why the file is still lacking. */
  *#complete(target: Target): Task<string | undefined> {
    const { directory, file } = target;
    const path = filePath(directory, file.name);
    const trusted = this.#trustedPrefix(target);
    if (isSame(trusted, file)) {
      return undefined;
    }
    const local = yield* this.#readLocal(target, trusted);
    if (isSame(local, file)) {
      yield* synced(startFileSync(this.#platform.files, path));
    } else {
      const problem = yield* this.#fetchFromAny(target, local.length < file.length ? local : NOTHING);
      if (problem !== undefined) {
        return `no intact copy of a service's file was found: path=${path} length=${file.length}${problem}`;
      }
      this.#copied.fileCount++;
    }
    this.#known.set(path, file);
    return undefined;
  }

  #trustedPrefix({ directory, file }: Target): Prefix {
    const { files } = this.#platform;
    const path = filePath(directory, file.name);
    const known = this.#known.get(path);
    const isTrusted =
      known !== undefined &&
      known.length <= file.length &&
      files.kind(filePath(directory, file.name, 'suspect')) === 'none' &&
      files.kind(path) === 'file' &&
      files.length(path) >= known.length;
    return isTrusted ? known : NOTHING;
  }

  /** @returns as much as the local file has of the wanted length. */
  *#readLocal({ directory, file }: Target, trusted: Prefix): Task<Prefix> {
    let open: OpenFile | undefined;
    try {
      open = this.#platform.files.open(filePath(directory, file.name), 'read');
      const length = Math.min(open.length(), file.length);
      return { length, checksum: yield* checksumOfRange(open, trusted.length, length, trusted.checksum) };
    } catch {
      return NOTHING; // a file that is missing or unreadable is copied
    } finally {
      open?.close();
    }
  }

  /** @returns what each source has said, if none has delivered. */
  *#fetchFromAny(target: Target, local: Prefix): Task<string | undefined> {
    const problems = new Map<FileSource, string>();
    for (
      let source = yield* this.#nextSource(problems);
      source !== undefined;
      source = yield* this.#nextSource(problems)
    ) {
      try {
        if (
          (local.length > 0 && (yield* this.#extend(target, source, local))) ||
          (yield* this.#replace(target, source))
        ) {
          return undefined;
        }
        problems.set(source, 'its copy has a wrong checksum');
      } catch (error) {
        if (!(error instanceof SourceFailure)) {
          throw error;
        }
        problems.set(source, error.message);
      }
    }
    return [...problems].map(([{ label }, problem]) => `; ${label}: ${problem}`).join('');
  }

  /** @param problems of the sources that are out of the question. It gets those that can't be reached. */
  *#nextSource(problems: Map<FileSource, string>): Task<FileSource | undefined> {
    const { clock } = this.#platform;
    for (;;) {
      const asked = this.#sources.slice(0, this.#askedCount);
      const states = asked.map((source) => source.poll());
      for (const [index, state] of states.entries()) {
        if (typeof state === 'string' && !problems.has(asked[index] as FileSource)) {
          problems.set(asked[index] as FileSource, state);
        }
      }
      const ready = asked.find((source, index) => states[index] === true && !problems.has(source));
      if (ready !== undefined || problems.size === this.#sources.length) {
        return ready;
      }
      if (
        asked.length < this.#sources.length &&
        (problems.size === asked.length || clock.nanoTime() >= this.#askedNs + PATIENCE_NS)
      ) {
        this.#askedCount++;
        this.#askedNs = clock.nanoTime();
      }
      yield 'CONNECT_TO_SOURCE';
    }
  }

  /**
   * Appends the rest in place. The mark keeps a crash from leaving bytes of the right length that nobody has verified.
   */
  *#extend(target: Target, source: FileSource, local: Prefix): Task<boolean> {
    const { files } = this.#platform;
    const { directory, file } = target;
    const path = filePath(directory, file.name);
    markSuspect(files, directory, file.name);
    yield* synced(files.startDirectorySync(directory));
    let isIntact = false;
    try {
      try {
        isIntact = yield* this.#fetch(target, source, path, local);
      } finally {
        if (!isIntact) {
          withOpenFile(files, path, 'read-write', (open) => open.truncate(local.length));
        }
      }
    } catch (error) {
      // Bytes that a snapshot names were not read again, so their last sector can be bad. A whole copy gets new
      // sectors.
      if ((error as { readonly code?: unknown }).code !== 'EIO') {
        throw error;
      }
    }
    if (isIntact) {
      files.deleteFile(filePath(directory, file.name, 'suspect'));
    }
    return isIntact;
  }

  /** The old file stays until the new one is verified. An older snapshot or another member may need its start. */
  *#replace(target: Target, source: FileSource): Task<boolean> {
    const { files } = this.#platform;
    const { directory, file } = target;
    const path = filePath(directory, file.name, 'copy');
    try {
      deleteIfPresent(files, path);
      if (!(yield* this.#fetch(target, source, path, NOTHING))) {
        return false;
      }
      files.rename(path, filePath(directory, file.name));
    } finally {
      deleteIfPresent(files, path);
    }
    if (files.kind(filePath(directory, file.name, 'suspect')) !== 'none') {
      yield* synced(files.startDirectorySync(directory)); // a crash must not bring back the old file without its mark
      files.deleteFile(filePath(directory, file.name, 'suspect'));
    }
    return true;
  }

  /** Writes all that follows `start`. @returns whether the checksum is right. Then the bytes are durable. */
  *#fetch({ serviceId, file }: Target, source: FileSource, path: string, start: Prefix): Task<boolean> {
    const open = this.#platform.files.open(path, 'open-or-create');
    try {
      let { checksum } = start;
      for (let position = start.length; position < file.length; position += READ_LENGTH) {
        const length = Math.min(READ_LENGTH, file.length - position);
        let bytes: Uint8Array;
        try {
          bytes = yield* source.read({ serviceId, name: file.name, position, length });
        } catch (error) {
          throw new SourceFailure(toError(error).message);
        }
        open.write(position, bytes, 0, length);
        checksum = extendChecksum(checksum, bytes);
        this.#copied.length += length;
        for (const other of this.#sources.slice(0, this.#askedCount)) {
          other.poll(); // an archive closes a session that is not read
        }
      }
      if (checksum === file.checksum) {
        yield* synced(open.startSync());
      }
      return checksum === file.checksum;
    } finally {
      open.close();
    }
  }
}

export function copiedText({ fileCount, length }: CopiedFiles): string {
  return `fileCount=${fileCount} length=${length}`;
}

function isSame(prefix: Prefix, file: ListedFile): boolean {
  return prefix.length === file.length && prefix.checksum === file.checksum;
}

function* synced(sync: FileSync): Task<void> {
  yield* until('SYNC_FILES', () => sync.state !== 'pending' || undefined);
  if (sync.error !== undefined) {
    throw sync.error;
  }
}
