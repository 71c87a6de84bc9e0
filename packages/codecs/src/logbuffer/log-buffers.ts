// SPDX-License-Identifier: Apache-2.0
/**
 * A mapped log buffer file: three terms and the metadata. The metadata is validated before anything else in the file is
 * used.
 *
 * Only one thread may use an instance. After `close`, the getters return empty buffers, and the memory may be unmapped.
 * Buffers obtained earlier must not be used after that. The linger timeouts of the client and the driver ensure this.
 */

import {
  AeronError,
  AtomicBuffer,
  type FileMapper,
  type MappedFile,
  type MessageText,
  withFields,
} from '@aeron/core/internal';
import { MAX_UDP_PAYLOAD_LENGTH } from '../protocol/frame-type.ts';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';
import { FRAME_ALIGNMENT } from './frame-descriptor.ts';
import {
  LOG_METADATA_DEFAULT_FRAME_HEADER_LENGTH_OFFSET,
  LOG_METADATA_SPARSE_OFFSET,
  LOG_METADATA_TYPE_OFFSET,
} from './generated/log-metadata.ts';
import {
  computeLogLength,
  isPageSize,
  isTermLength,
  LOG_META_DATA_LENGTH,
  LogBufferType,
  PARTITION_COUNT,
  TERM_MIN_LENGTH,
} from './log-buffer-descriptor.ts';
import { activeTermCount, initialTermId, mtuLength, pageSize, termLength } from './metadata.ts';
import { indexByTermCount } from './position.ts';
import { isImageLog, tailTermId } from './tail.ts';

const EMPTY_BUFFER = AtomicBuffer.allocate(0);
const EMPTY_TERMS: readonly AtomicBuffer[] = [EMPTY_BUFFER, EMPTY_BUFFER, EMPTY_BUFFER];

/** A mapped log buffer file. @source aeron-client/LogBuffers */
export class LogBuffers {
  readonly path: string;
  /** Length of the file in bytes. */
  readonly length: number;
  readonly termLength: number;
  readonly pageSize: number;
  readonly mtuLength: number;
  readonly initialTermId: number;
  /** The number of objects that use this log. The owner of this object maintains the count. @internal */
  referenceCount = 0;
  /** The time at which the log may be unmapped, in ns of the monotonic clock. The log's owner sets it. @internal */
  lingerDeadlineNs: number = Number.MAX_SAFE_INTEGER;

  readonly #file: MappedFile;
  readonly #isReadOnly: boolean;
  #terms: readonly AtomicBuffer[];
  #metadata: AtomicBuffer;
  #isClosed = false;

  /**
   * Takes ownership of a mapped file with initialised metadata.
   *
   * @throws AeronError LOG_BUFFER_CORRUPT with the path and the invalid value. The caller then still owns the file.
   * @internal
   */
  constructor(file: MappedFile, isReadOnly = false) {
    const { path, length } = file;
    if (!(length >= LOG_META_DATA_LENGTH + PARTITION_COUNT * TERM_MIN_LENGTH)) {
      throw corruptLogError(path, withFields`file too short: length=${length}`);
    }
    const metadata = wrapMetadata(file);
    checkMetadata(path, length, metadata);
    this.path = path;
    this.length = length;
    this.termLength = termLength(metadata);
    this.pageSize = pageSize(metadata);
    this.mtuLength = mtuLength(metadata);
    this.initialTermId = initialTermId(metadata);
    this.#file = file;
    this.#isReadOnly = isReadOnly;
    this.#terms = wrapTerms(file, this.termLength);
    this.#metadata = metadata;
  }

  /** Maps a log file that the driver created. @throws AeronError LOG_BUFFER_CORRUPT, or a mapper error. @internal */
  static map(mapper: FileMapper, path: string, access: 'read-write' | 'read-only' = 'read-write'): LogBuffers {
    const file = mapper.map(path, { access });
    try {
      return new LogBuffers(file, access === 'read-only');
    } catch (error) {
      file.unmap();
      throw error;
    }
  }

  /** The three terms; empty buffers once closed. */
  get terms(): readonly AtomicBuffer[] {
    return this.#terms;
  }

  /** The metadata; an empty buffer once closed. */
  get metadata(): AtomicBuffer {
    return this.#metadata;
  }

  /** Whether the file is unmapped. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** @internal Whether the log file is sparse. */
  get isSparse(): boolean {
    return this.#metadata.getUint8(LOG_METADATA_SPARSE_OFFSET) !== 0;
  }

  /** Touches every page, so that no later access causes a page fault. */
  preTouch(): void {
    for (const term of this.#terms) {
      preTouchPages(term, this.pageSize, this.#isReadOnly);
    }
    preTouchPages(this.#metadata, this.pageSize, this.#isReadOnly);
  }

  /** Unmaps the file. Idempotent. */
  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#terms = EMPTY_TERMS;
      this.#metadata = EMPTY_BUFFER;
      this.#file.unmap();
    }
  }
}

/** The three terms of a mapped log file. */
export function wrapTerms(file: MappedFile, termLength: number): readonly AtomicBuffer[] {
  const { memory, memoryOffset } = file;
  return [0, 1, 2].map((index) => new AtomicBuffer(memory, memoryOffset + index * termLength, termLength));
}

/** The metadata of a mapped log file: its last 4096 bytes. */
export function wrapMetadata(file: MappedFile): AtomicBuffer {
  const { memory, memoryOffset, length } = file;
  return new AtomicBuffer(memory, memoryOffset + length - LOG_META_DATA_LENGTH, LOG_META_DATA_LENGTH);
}

/** Touches every page of a mapped buffer without changing it. */
function preTouchPages(buffer: AtomicBuffer, filePageSize: number, isReadOnly: boolean): void {
  for (let offset = 0; offset < buffer.capacity; offset += filePageSize) {
    if (isReadOnly) {
      Atomics.load(buffer.int32, offset >> 2); // the compiler could remove a plain load whose result is not used
    } else {
      buffer.compareAndSetInt32(offset, 0, 0); // a write that changes nothing, so it is safe with concurrent writers
    }
  }
}

function checkMetadata(path: string, length: number, metadata: AtomicBuffer): void {
  const term = termLength(metadata);
  const filePageSize = pageSize(metadata);
  const mtu = mtuLength(metadata);
  const headerLength = metadata.getInt32(LOG_METADATA_DEFAULT_FRAME_HEADER_LENGTH_OFFSET);
  const type = metadata.getUint8(LOG_METADATA_TYPE_OFFSET);
  if (!isTermLength(term)) {
    throw corruptLogError(path, withFields`invalid term length: termLength=${term}`);
  }
  if (!isPageSize(filePageSize)) {
    throw corruptLogError(path, withFields`invalid page size: pageSize=${filePageSize}`);
  }
  if (length !== computeLogLength(term, filePageSize)) {
    throw corruptLogError(
      path,
      withFields`unexpected file length: length=${length} expected=${computeLogLength(term, filePageSize)} termLength=${term} pageSize=${filePageSize}`,
    );
  }
  if (!(mtu >= DATA_HEADER_LENGTH && mtu <= MAX_UDP_PAYLOAD_LENGTH && mtu % FRAME_ALIGNMENT === 0)) {
    throw corruptLogError(path, withFields`invalid MTU: mtuLength=${mtu}`);
  }
  if (headerLength !== DATA_HEADER_LENGTH) {
    throw corruptLogError(path, withFields`invalid default frame header: length=${headerLength}`);
  }
  if (type > LogBufferType.PUBLICATION_IMAGE) {
    throw corruptLogError(path, withFields`unknown log type: type=${type}`);
  }
  checkActiveTerm(path, metadata);
}

// Checks that the term id in the active partition's tail counter matches the active term count. An image's log is
// exempt: its tail counters stay 0, because no publisher appends to it.
function checkActiveTerm(path: string, metadata: AtomicBuffer): void {
  const termCount = activeTermCount(metadata);
  if (termCount < 0) {
    throw corruptLogError(path, withFields`invalid active term count: activeTermCount=${termCount}`);
  }
  if (isImageLog(metadata)) {
    return;
  }
  const termId = tailTermId(metadata, indexByTermCount(termCount));
  const expected = (initialTermId(metadata) + termCount) | 0;
  // The term id may differ from the expected one by a multiple of three, because another client may be rotating the log
  // at this moment, and a partition is reused every three terms.
  if (((termId - expected) | 0) % PARTITION_COUNT !== 0) {
    throw corruptLogError(
      path,
      withFields`the term id of the write position (tail) does not match the active term count: termId=${termId} expected=${expected}`,
    );
  }
}

function corruptLogError(path: string, problem: MessageText): AeronError {
  return new AeronError('LOG_BUFFER_CORRUPT', withFields`invalid log buffer file: path=${path} ${problem}`);
}
