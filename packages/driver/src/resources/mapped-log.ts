// SPDX-License-Identifier: Apache-2.0
/** A mapped log buffer: three terms and the metadata. Each thread has its own mapping. */

import { computeLogLength, wrapMetadata, wrapTerms } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, type FileMapper, type MappedFile, withFields } from '@aeron/core/internal';

/** @source aeron-driver/MappedRawLog */
export class MappedLog {
  readonly path: string;
  readonly termLength: number;
  /** The length of the file in bytes. */
  readonly length: number;
  readonly terms: readonly AtomicBuffer[];
  readonly metadata: AtomicBuffer;
  readonly #file: MappedFile;

  /** Wraps a mapped log file without reading its contents, because a new file holds only zeros. */
  constructor(file: MappedFile, termLength: number) {
    this.#file = file;
    this.path = file.path;
    this.termLength = termLength;
    this.length = file.length;
    this.terms = wrapTerms(file, termLength);
    this.metadata = wrapMetadata(file);
  }

  /** Maps a log file. @throws AeronError LOG_BUFFER_CORRUPT if it does not have the expected length. */
  static map(mapper: FileMapper, path: string, termLength: number, pageSize: number): MappedLog {
    const file = mapper.map(path, { access: 'read-write' });
    const expected = computeLogLength(termLength, pageSize);
    if (file.length !== expected) {
      file.unmap();
      throw new AeronError(
        'LOG_BUFFER_CORRUPT',
        withFields`unexpected length of log buffer file: path=${path} length=${file.length} expected=${expected}`,
      );
    }
    return new MappedLog(file, termLength);
  }

  /**
   * Releases the pages between two positions of one term to the file system. See `MappedFile.discard`.
   *
   * @returns false if the file system does not support holes in files.
   */
  discard(start: number, end: number): boolean {
    return this.#file.discard(start % (this.terms.length * this.termLength), end - start);
  }

  /** Unmaps the file. `terms` and `metadata` must not be used afterwards. */
  unmap(): void {
    this.#file.unmap();
  }
}
