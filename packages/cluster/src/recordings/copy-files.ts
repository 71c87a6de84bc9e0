// SPDX-License-Identifier: Apache-2.0
/**
 * Fills a directory with the files that a set of snapshots lists. It verifies the local bytes, and fetches the blocks
 * that are missing or corrupt. Repairs, standby snapshots, backups and restores all use it. See
 * docs/internals/recovery.md#service-files.
 */
import {
  AeronError,
  type MessageText,
  type Platform,
  parentDirectory,
  startFileSync,
  type Task,
  withFields,
  withPolling,
} from '@aeron/core/internal';
import { rangesText } from '../files/byte-ranges.ts';
import { EMPTY_FILE_PREFIX, type FilePrefix } from '../files/file-blocks.ts';
import {
  deleteIfPresent,
  type FileLists,
  filePath,
  inspectFile,
  type ListedFile,
  markFile,
  neededBlockRanges,
  serviceFilesDirectory,
} from '../files/service-file-list.ts';
import { problemsText, SourcePool } from './fetch-file.ts';
import type { FileSource } from './file-sources.ts';
import { awaitSync, type RepairResult, repairBlocks } from './repair-blocks.ts';

export interface CopiedFiles {
  readonly fileCount: number;
  /** The number of bytes that were copied from the sources. */
  readonly length: number;
  /** The files with blocks that no source could supply. These files are marked as unverified. */
  readonly incomplete: readonly (TargetFile & RepairResult)[];
}

interface TargetFile {
  readonly serviceId: number;
  readonly directory: string;
  readonly file: ListedFile;
}

export class FileCopier {
  readonly #platform: Pick<Platform, 'clock' | 'files'>;
  readonly #clusterDirectory: string;
  /** How much of each file is already copied and synced, keyed by path. A retry resumes from there. */
  readonly #durablePrefixes = new Map<string, FilePrefix>();

  /**
   * @param known the file lists of the valid snapshots in this directory. The bytes that they list are not read again,
   * unless the file is marked as unverified.
   */
  constructor(platform: Pick<Platform, 'clock' | 'files'>, clusterDirectory: string, known: FileLists = []) {
    this.#platform = platform;
    this.#clusterDirectory = clusterDirectory;
    for (const { directory, file } of this.#targetsOf(known)) {
      this.#durablePrefixes.set(filePath(directory, file.name), file);
    }
  }

  /**
   * Completes when the files are verified and durable. If `sources` is empty, no file is changed, so the services may
   * run concurrently.
   *
   * @param sources in the order in which to try them. They are closed at the end.
   * @throws AeronError SNAPSHOT_UNUSABLE for the first file that no source delivered; Error if the local disk fails.
   */
  *copy(lists: FileLists, sources: readonly FileSource[]): Task<CopiedFiles> {
    const pool = new SourcePool(this.#platform.clock, sources);
    try {
      const copied = yield* this.copyAvailable(lists, pool);
      if (copied.incomplete[0] !== undefined) {
        throw new AeronError('SNAPSHOT_UNUSABLE', incompleteText(copied.incomplete[0]));
      }
      return copied;
    } finally {
      pool.close();
    }
  }

  /** Like `copy`, but does not throw if no source has some blocks. The result lists those blocks instead. */
  *copyAvailable(lists: FileLists, pool: SourcePool, onProgress?: (length: number) => void): Task<CopiedFiles> {
    const { files } = this.#platform;
    const targets = this.#targetsOf(lists);
    const directories = [...new Set(targets.map(({ directory }) => directory))];
    const copied = { fileCount: 0, length: 0, incomplete: [] as (TargetFile & RepairResult)[] };
    for (const directory of directories) {
      files.createDirectories(directory);
    }
    for (const [index, target] of targets.entries()) {
      const repaired = yield* withPolling(pool, this.#repairFile(target, pool));
      copied.fileCount += repaired?.writtenLength ? 1 : 0;
      copied.length += repaired?.writtenLength ?? 0;
      onProgress?.(copied.length);
      if (repaired !== undefined && repaired.missing.length > 0) {
        copied.incomplete.push({ ...target, ...repaired });
      }
      if (index % 200 === 199) {
        yield 'CHECK_FILES';
      }
    }
    const parents = directories.slice(0, 1).flatMap((each) => [parentDirectory(each), this.#clusterDirectory]);
    for (const path of [...directories, ...parents]) {
      yield* awaitSync(files.startDirectorySync(path));
    }
    return copied;
  }

  #targetsOf(lists: FileLists): TargetFile[] {
    return lists.flatMap((list, serviceId) => {
      const directory = serviceFilesDirectory(this.#clusterDirectory, serviceId);
      return list.filter((file) => neededBlockRanges(file).length > 0).map((file) => ({ serviceId, directory, file }));
    });
  }

  /** Verifies and repairs one file. @returns undefined if the file is already known to be complete. */
  *#repairFile(target: TargetFile, pool: SourcePool): Task<RepairResult | undefined> {
    const { files } = this.#platform;
    const { directory, file } = target;
    const path = filePath(directory, file.name);
    const prefix = this.#verifiedPrefix(target);
    if (prefix.length === file.length) {
      return undefined;
    }
    const { corrupt } = yield* inspectFile(files, directory, file, neededBlockRanges(file, prefix));
    if (corrupt.length > 0 && pool.sources.length > 0) {
      // Marks the file as unverified first, because a crash during the repair could leave a file that has the correct
      // length but contains holes.
      markFile(files, directory, file.name, 'unverified');
      yield* awaitSync(files.startDirectorySync(directory));
    }
    const onBadSector = (): void => void this.#durablePrefixes.delete(path);
    const repaired = yield* repairBlocks(pool, { ...target, files, onBadSector }, corrupt);
    if (prefix.length > 0 && !this.#durablePrefixes.has(path)) {
      return yield* this.#repairFile(target, pool);
    }
    if (repaired.writtenLength === 0 && files.kind(path) === 'file') {
      yield* awaitSync(startFileSync(files, path));
    }
    if (repaired.missing.length === 0) {
      this.#durablePrefixes.set(path, file);
      if (pool.sources.length > 0) {
        deleteIfPresent(files, filePath(directory, file.name, 'unverified'));
      }
    }
    return repaired;
  }

  #verifiedPrefix({ directory, file }: TargetFile): FilePrefix {
    const { files } = this.#platform;
    const path = filePath(directory, file.name);
    const known = this.#durablePrefixes.get(path);
    const isPrefixStillValid =
      known !== undefined &&
      (known.length < file.length || (known.length === file.length && known.checksum === file.checksum)) &&
      files.kind(filePath(directory, file.name, 'unverified')) === 'none' &&
      files.kind(path) === 'file' &&
      files.length(path) >= known.length;
    return isPrefixStillValid ? known : EMPTY_FILE_PREFIX;
  }
}

export function copiedText({ fileCount, length }: CopiedFiles): MessageText {
  return withFields`fileCount=${fileCount} length=${length}`;
}

export function incompleteText({ directory, file, missing, problems }: TargetFile & RepairResult): MessageText {
  const details = withFields`path=${filePath(directory, file.name)} ${rangesText(missing)}`;
  const responses = problems.size > 0 ? `; ${problemsText(problems)}` : '';
  return withFields`no intact copy of a service file range was found: ${details}${responses}`;
}
