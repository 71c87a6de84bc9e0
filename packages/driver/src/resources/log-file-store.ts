// SPDX-License-Identifier: Apache-2.0
/** Creates and deletes log buffer files. That can be slow for large files, so it runs in the native-resource agent. */

import { computeLogLength, fittingTermLength, IMAGES_DIRECTORY, PUBLICATIONS_DIRECTORY } from '@aeron/codecs/internal';
import { AeronError, type ErrorHandler, type FileMapper, type Files, type Platform } from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import type { LogId, LogKind } from '../shared/agent-commands.ts';

const FOLDERS: Readonly<Record<LogKind, string>> = {
  publication: PUBLICATIONS_DIRECTORY,
  image: IMAGES_DIRECTORY,
};
const FILE_SUFFIX = '.logbuffer';

type LogFileSettings = Pick<
  DriverConfig,
  'aeronDirectoryName' | 'filePageSize' | 'performStorageChecks' | 'lowStorageWarningThreshold'
>;

export function logFilePath(aeronDirectory: string, { logKind, registrationId }: LogId): string {
  return `${aeronDirectory}/${FOLDERS[logKind]}/${registrationId}${FILE_SUFFIX}`;
}

/** @source aeron-driver/FileStoreLogFactory */
export class LogFileStore {
  readonly #files: Files;
  readonly #mapper: FileMapper;
  readonly #settings: LogFileSettings;
  readonly #onError: ErrorHandler;
  /** Full lengths of the sparse logs, by path. */
  readonly #sparseLengths = new Map<string, number>();

  constructor({ files, mapper }: Pick<Platform, 'files' | 'mapper'>, settings: LogFileSettings, onError: ErrorHandler) {
    this.#files = files;
    this.#mapper = mapper;
    this.#settings = settings;
    this.#onError = onError;
  }

  /** Creates the directories for log buffers. */
  prepare(): void {
    for (const folder of Object.values(FOLDERS)) {
      this.#files.createDirectories(`${this.#settings.aeronDirectoryName}/${folder}`);
    }
  }

  /**
   * Creates a zeroed file with three terms and the metadata.
   *
   * @param isSparse if false, the file's disk space is reserved now.
   * @param promisedLength the bytes of free space that must be left for other logs.
   * @param isBooked whether the log will use only space that `promisedLength` already includes.
   * @throws AeronError STORAGE_SPACE, FILE_ACCESS.
   */
  create(log: LogId, termLength: number, isSparse: boolean, promisedLength = 0, isBooked = false): void {
    const logLength = computeLogLength(termLength, this.#settings.filePageSize);
    this.#checkStorage(isBooked ? 0 : logLength, promisedLength);
    const path = logFilePath(this.#settings.aeronDirectoryName, log);
    if (isSparse) {
      this.#createSparse(path, logLength);
      this.#sparseLengths.set(path, isBooked ? 0 : logLength);
    } else {
      // Creating the file through the mapper reserves its space. The mapping is dropped at once, because the conductor
      // maps the file itself.
      this.#mapper.create(path, logLength, { sparse: false }).unmap();
    }
  }

  /** @returns false if the file still exists. */
  delete(log: LogId): boolean {
    const path = logFilePath(this.#settings.aeronDirectoryName, log);
    this.#sparseLengths.delete(path);
    try {
      this.#files.deleteFile(path);
      return true;
    } catch {
      return this.#files.kind(path) === 'none';
    }
  }

  #createSparse(path: string, logLength: number): void {
    if (this.#files.kind(path) !== 'none') {
      throw new AeronError('FILE_ACCESS', `log buffer file already exists: path=${path}`);
    }
    const file = this.#files.open(path, 'create');
    try {
      file.truncate(logLength);
    } catch (error) {
      this.#files.deleteFile(path);
      throw error;
    } finally {
      file.close();
    }
  }

  /**
   * The space to keep free for the existing sparse logs. On a small file system this is their full length, because they
   * would soon fill it. On a larger one it is 0, so the space is overcommitted.
   */
  #promisedSpace(): number {
    const isSmall = fittingTermLength(this.#files.totalSpace(this.#settings.aeronDirectoryName)) !== undefined;
    return isSmall ? [...this.#sparseLengths.values()].reduce((sum, length) => sum + length, 0) : 0;
  }

  #checkStorage(logLength: number, promisedLength: number): void {
    const {
      performStorageChecks,
      aeronDirectoryName: aeronDirectory,
      lowStorageWarningThreshold: threshold,
    } = this.#settings;
    if (!performStorageChecks) {
      return;
    }
    const usable = Math.max(
      0,
      this.#files.usableSpace(aeronDirectory) - Math.max(this.#promisedSpace(), promisedLength),
    );
    if (usable < logLength) {
      throw new AeronError(
        'STORAGE_SPACE',
        `insufficient usable storage for new log of length=${logLength} usable=${usable} in ${aeronDirectory}: ` +
          'use a smaller term-length, close unused publications and subscriptions, or increase the file system',
      );
    }
    if (usable <= threshold) {
      const message = `space is running low: threshold=${threshold} usable=${usable} in ${aeronDirectory}`;
      this.#onError(new AeronError('STORAGE_SPACE', message, { category: 'WARN' }));
    }
  }
}
