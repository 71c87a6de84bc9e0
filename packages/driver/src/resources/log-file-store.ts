// SPDX-License-Identifier: Apache-2.0
/** Creates and deletes log buffer files. That can be slow for large files, so it runs in the native-resource agent. */

import { computeLogLength, IMAGES_DIRECTORY, PUBLICATIONS_DIRECTORY } from '@aeron/codecs/internal';
import {
  AeronError,
  type ErrorHandler,
  type FileSync,
  type Files,
  formatSize,
  type OpenFile,
  type Platform,
  withFields,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import type { LogId, LogKind } from '../shared/agent-commands.ts';

const DIRECTORIES: Readonly<Record<LogKind, string>> = {
  publication: PUBLICATIONS_DIRECTORY,
  image: IMAGES_DIRECTORY,
};
const FILE_SUFFIX = '.logbuffer';
/** The file space that is allocated per duty cycle. On an in-memory file system, that takes about a millisecond. */
const ALLOCATION_STEP_BYTES = 2 * 1024 * 1024;

type LogFileSettings = Pick<
  DriverConfig,
  'aeronDirectoryName' | 'filePageSize' | 'performStorageChecks' | 'lowStorageWarningThreshold'
>;

export function logFilePath(aeronDirectory: string, { logKind, registrationId }: LogId): string {
  return `${aeronDirectory}/${DIRECTORIES[logKind]}/${registrationId}${FILE_SUFFIX}`;
}

/** @source aeron-driver/FileStoreLogFactory */
export class LogFileStore {
  readonly #files: Files;
  readonly #settings: LogFileSettings;
  readonly #onError: ErrorHandler;

  constructor({ files }: Pick<Platform, 'files'>, settings: LogFileSettings, onError: ErrorHandler) {
    this.#files = files;
    this.#settings = settings;
    this.#onError = onError;
  }

  /** Creates the directories for log buffers. */
  prepare(): void {
    for (const directory of Object.values(DIRECTORIES)) {
      this.#files.createDirectories(`${this.#settings.aeronDirectoryName}/${directory}`);
    }
  }

  /**
   * Creates a zeroed file with three terms and the metadata. It yields between steps, because the same thread may also
   * send and receive data. If the creation fails or is abandoned, the file is deleted.
   *
   * @param isSparse if false, the file's disk space is reserved now.
   * @throws AeronError STORAGE_SPACE, FILE_ACCESS.
   */
  *create(log: LogId, termLength: number, isSparse: boolean): Generator<void, void> {
    const logLength = computeLogLength(termLength, this.#settings.filePageSize);
    this.#warnOfLowSpace();
    const path = logFilePath(this.#settings.aeronDirectoryName, log);
    if (this.#files.kind(path) !== 'none') {
      throw new AeronError('FILE_ACCESS', withFields`log buffer file already exists: path=${path}`);
    }
    const file = this.#files.open(path, 'create');
    let isComplete = false;
    try {
      if (isSparse) {
        file.truncate(logLength);
      } else {
        yield* allocateInSteps(file, logLength);
      }
      isComplete = true;
    } finally {
      file.close();
      if (!isComplete) {
        this.delete(log);
      }
    }
  }

  /** Deletes the file in the background, because freeing its pages is slow. */
  startDelete(log: LogId): FileSync {
    return this.#files.startDelete(logFilePath(this.#settings.aeronDirectoryName, log));
  }

  exists(log: LogId): boolean {
    return this.#files.kind(logFilePath(this.#settings.aeronDirectoryName, log)) !== 'none';
  }

  /** Deletes the file immediately, if that is possible. */
  delete(log: LogId): void {
    try {
      this.#files.deleteFile(logFilePath(this.#settings.aeronDirectoryName, log));
    } catch {
      // Ignore the error. Either the file is already gone, or the next driver to start deletes it.
    }
  }

  #warnOfLowSpace(): void {
    const { performStorageChecks, aeronDirectoryName, lowStorageWarningThreshold: threshold } = this.#settings;
    if (!performStorageChecks) {
      return;
    }
    const usable = this.#files.usableSpace(aeronDirectoryName);
    if (usable <= threshold) {
      const limit = this.#files.memoryLimit(aeronDirectoryName);
      const memoryLimitSuffix =
        limit === undefined ? '' : withFields` with memoryLimit=${formatSize(limit.limitBytes)}`;
      const message = withFields`log buffer space is running low: threshold=${threshold} usable=${usable} in ${aeronDirectoryName}${memoryLimitSuffix}`;
      this.#onError(new AeronError('STORAGE_SPACE', message, { category: 'WARN' }));
    }
  }
}

function* allocateInSteps(file: OpenFile, length: number): Generator<void, void> {
  let start = 0;
  for (; start + ALLOCATION_STEP_BYTES < length; start += ALLOCATION_STEP_BYTES) {
    file.allocate(start + ALLOCATION_STEP_BYTES, start);
    yield;
  }
  file.allocate(length, start);
}
