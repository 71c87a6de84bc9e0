// SPDX-License-Identifier: Apache-2.0
/**
 * The memory-mapped file in which a member stores the hash of a service's results. See docs/reference/FORMATS.md.
 *
 * The file is not replicated. If the hash were in the log, one faulty leader could stop all members at each replay.
 */
import {
  encodeFormatHeaders,
  FNV_OFFSET_BASIS,
  FORMAT_HEADER_LENGTH,
  FORMATS,
  fnv1a,
  type Platform,
  skipFormatHeaders,
} from '@aeron/core/internal';

export const TYPED_RESULTS_FILE_NAME = 'typed-results.dat';
const FILE_LENGTH = 4096;
const FORMAT_HEADER = encodeFormatHeaders(FORMATS.results);
/** Two slots are written alternately. So one slot stays intact if the process is killed during a write. */
const SLOT_LENGTH = 32;
const FIRST_SLOT_OFFSET = FORMAT_HEADER_LENGTH;
const SECOND_SLOT_OFFSET = FIRST_SLOT_OFFSET + SLOT_LENGTH;
const KEPT_SLOT_OFFSET = SECOND_SLOT_OFFSET + SLOT_LENGTH;
const POSITION_OFFSET = 0;
const KEY_OFFSET = 8;
const HASH_OFFSET = 16;
const CHECKSUM_OFFSET = 20;
const VERSION_OFFSET = 24;

export interface StoredResult {
  readonly logPosition: number;
  /** Identifies the history that was hashed. Hashes are comparable only if their keys are equal. */
  readonly key: number;
  readonly hash: number;
  /** The version of the service that produced the results; 0 if it is unknown. */
  readonly appVersion: number;
}

export class ResultsFile {
  /** The intact records that the file had when it was opened, oldest first. */
  readonly stored: readonly StoredResult[];
  readonly #view: DataView;
  readonly #bytes: Uint8Array;
  readonly #mapped: { unmap(): void };
  #lastSlotOffset = SECOND_SLOT_OFFSET;

  constructor({ files, mapper }: Pick<Platform, 'files' | 'mapper'>, path: string) {
    if (files.kind(path) === 'file' && files.length(path) !== FILE_LENGTH) {
      files.deleteFile(path);
    }
    const mapped =
      files.kind(path) === 'file'
        ? mapper.map(path, { access: 'read-write' })
        : mapper.create(path, FILE_LENGTH, { sparse: false });
    this.#mapped = mapped;
    this.#view = new DataView(mapped.memory, mapped.memoryOffset, FILE_LENGTH);
    this.#bytes = new Uint8Array(mapped.memory, mapped.memoryOffset, FILE_LENGTH);
    this.stored = readStoredResults(this.#bytes, path);
    if (this.stored.length === 0) {
      this.#bytes.fill(0).set(FORMAT_HEADER);
    }
  }

  write(logPosition: number, key: number, hash: number, appVersion: number): void {
    const view = this.#view;
    const offset = this.#lastSlotOffset === FIRST_SLOT_OFFSET ? SECOND_SLOT_OFFSET : FIRST_SLOT_OFFSET;
    this.#lastSlotOffset = offset;
    view.setFloat64(offset + POSITION_OFFSET, logPosition, true);
    view.setFloat64(offset + KEY_OFFSET, key, true);
    view.setInt32(offset + HASH_OFFSET, hash, true);
    view.setInt32(offset + VERSION_OFFSET, appVersion, true);
    view.setInt32(offset + CHECKSUM_OFFSET, checksumOf(this.#bytes, offset), true);
  }

  /** Keeps the record that was written last, until the next call. */
  keepLast(): void {
    this.#bytes.copyWithin(KEPT_SLOT_OFFSET, this.#lastSlotOffset, this.#lastSlotOffset + SLOT_LENGTH);
  }

  clear(): void {
    this.#bytes.fill(0, FIRST_SLOT_OFFSET);
  }

  close(): void {
    this.#mapped.unmap();
  }
}

/** Returns the records with a valid checksum from the contents of a results file, oldest first. */
export function readStoredResults(bytes: Uint8Array, path: string): StoredResult[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const isIntact = skipFormatHeaders(FORMAT_HEADER, bytes, path)?.length === FILE_LENGTH - FORMAT_HEADER_LENGTH;
  return (isIntact ? [FIRST_SLOT_OFFSET, SECOND_SLOT_OFFSET, KEPT_SLOT_OFFSET] : [])
    .filter((offset) => view.getInt32(offset + CHECKSUM_OFFSET, true) === checksumOf(bytes, offset))
    .map((offset) => ({
      logPosition: view.getFloat64(offset + POSITION_OFFSET, true),
      key: view.getFloat64(offset + KEY_OFFSET, true),
      hash: view.getInt32(offset + HASH_OFFSET, true),
      appVersion: view.getInt32(offset + VERSION_OFFSET, true),
    }))
    .sort((a, b) => a.logPosition - b.logPosition);
}

function checksumOf(bytes: Uint8Array, offset: number): number {
  return fnv1a(FNV_OFFSET_BASIS, bytes, offset, offset + CHECKSUM_OFFSET);
}
