// SPDX-License-Identifier: Apache-2.0
/**
 * Iterates over the blocks in one member's copy of a service file, and detects corruption. It reads in large chunks.
 * See docs/internals/recovery.md#service-files.
 */
import { readAroundBadSectors } from '@aeron/archive/internal';
import { type Files, type Task, toError, withOpenFile } from '@aeron/core/internal';
import { type ByteRange, subtractRanges } from './byte-ranges.ts';
import { checksumsDiffer, FILE_BLOCK_HEADER_BYTES, type FileBlockHeader, FileWindow } from './file-blocks.ts';

/** The maximum number of bytes that an archive sends for one request. */
const MAX_READ_LENGTH = 512 * 1024;
const NO_BYTES: Uint8Array = new Uint8Array(0);
/** The step that a task yields before local disk I/O. Unlike other steps, it doesn't mean that the task is waiting. */
export const DISK_STEP = 'USE_DISK';

/** A byte range that starts and ends at block boundaries. It has the file's checksum at each end, if that is known. */
export interface BlockRange extends ByteRange {
  readonly previousChecksum?: number | undefined;
  readonly checksum?: number | undefined;
  /** Whether the range has blocks that another cluster incarnation wrote. Such blocks pass their own checksum test. */
  readonly isForeign?: boolean | undefined;
}

/** Consecutive intact blocks whose checksums form a chain. `bytes` includes the block headers. */
export interface IntactRange extends FileBlockHeader {
  readonly bytes: Uint8Array;
}

/** Reads from one copy of a file. It returns fewer than `length` bytes only at the end of the file. */
export type ReadBytes = (position: number, length: number) => Task<Uint8Array>;

export function readerOfPath(files: Files, path: string): ReadBytes {
  return function* (position, length) {
    yield DISK_STEP;
    if (files.kind(path) === 'none') {
      throw new Error('the file is missing');
    }
    const bytes = Buffer.allocUnsafeSlow(length);
    const readLength = withOpenFile(files, path, 'read', (file) => readAroundBadSectors(file, position, bytes));
    return bytes.subarray(0, readLength);
  };
}

/** Returns the parts of `blockRange` that none of `ranges` covers. */
export function blockRangesOutside(blockRange: BlockRange, ranges: readonly ByteRange[]): BlockRange[] {
  return subtractRanges(blockRange, ranges).map(({ from, to }) => ({
    ...blockRange,
    from,
    to,
    previousChecksum: from === blockRange.from ? blockRange.previousChecksum : undefined,
    checksum: to === blockRange.to ? blockRange.checksum : undefined,
  }));
}

export class FileBlockReader {
  /** The reason why the file could not be read up to `limit`, or undefined if there was no such failure. */
  problem: string | undefined;
  readonly #name: string;
  readonly #read: ReadBytes;
  readonly #limit: number;
  #readableEnd: number;
  #window: FileWindow;
  /** The read of the next chunk, which runs while the blocks in `#window` are verified. */
  #readAhead: { readonly position: number; readonly finish: () => Task<Uint8Array> } | undefined;
  /** The range that the last search for a block header skipped. */
  #skippedRange: ByteRange = { from: 0, to: 0 };

  /** @param limit the position at which reading stops. It must be the end of a block. */
  constructor(name: string, read: ReadBytes, limit: number) {
    this.#name = name;
    this.#read = read;
    this.#limit = limit;
    this.#readableEnd = limit;
    this.#window = new FileWindow(name, 0, NO_BYTES);
  }

  /** Reads the range of intact blocks at `position`. @returns undefined if no intact block begins there. */
  *intactRangeAt(position: number): Task<IntactRange | undefined> {
    if (this.#isInSkippedRange(position)) {
      return undefined;
    }
    yield* this.#load(position, position + FILE_BLOCK_HEADER_BYTES);
    yield* this.#load(position, this.#window.headerAt(position, this.#limit)?.end ?? position);
    return intactRangeIn(this.#window, position, this.#limit);
  }

  /** Whether the last `intactRangeAt` found bytes at this position, but no intact header. */
  isHeaderMissingAt(position: number): boolean {
    const window = this.#window;
    return window.from <= position && position < window.to && window.headerAt(position, this.#limit) === undefined;
  }

  /** Skips a corrupt block. @returns where the next block may begin, or the limit if no block follows. */
  *skip(position: number): Task<number> {
    if (this.#isInSkippedRange(position)) {
      return this.#skippedRange.to;
    }
    yield* this.#load(position, position + MAX_READ_LENGTH);
    let end = this.#window.findEndOfCorruptBlock(position, this.#limit);
    for (let from = position + 1; end === undefined && from + FILE_BLOCK_HEADER_BYTES <= this.#readableEnd;) {
      yield* this.#load(from, from + FILE_BLOCK_HEADER_BYTES);
      end = this.#window.findHeader(from, this.#limit);
      from = this.#window.to - FILE_BLOCK_HEADER_BYTES + 1;
    }
    this.#skippedRange = { from: position, to: end ?? this.#limit };
    return this.#skippedRange.to;
  }

  /** Whether the position is inside an intact block, not at a boundary. Reads the file from its start. */
  *isWithinBlock(position: number): Task<boolean> {
    for (let start = 0; start < position;) {
      const range = yield* this.intactRangeAt(start);
      if (range !== undefined && range.end > position) {
        return !this.#window.split(start, range.end).some(({ end }) => end === position);
      }
      start = range?.end ?? (yield* this.skip(start));
    }
    return false;
  }

  #isInSkippedRange(position: number): boolean {
    return this.#skippedRange.from <= position && position < this.#skippedRange.to;
  }

  /** Loads the bytes from `from` to `to` into `#window`. Stops early at the end of the file. */
  *#load(from: number, to: number): Task<void> {
    const window = this.#window;
    const startsInWindow = window.from <= from && from <= window.to;
    if (startsInWindow && Math.min(to, this.#readableEnd) <= window.to) {
      return;
    }
    const parts = startsInWindow && from < window.to ? [window.bytesOf(from, window.to)] : [];
    const start = startsInWindow ? window.to : from;
    for (let position = start; position < Math.min(to, this.#readableEnd); position += MAX_READ_LENGTH) {
      const current = this.#readAhead?.position === position ? this.#readAhead : this.#startRead(position);
      this.#readAhead =
        position + MAX_READ_LENGTH < this.#readableEnd ? this.#startRead(position + MAX_READ_LENGTH) : undefined;
      parts.push(yield* current.finish());
    }
    this.#window = new FileWindow(this.#name, from, parts.length > 1 ? Buffer.concat(parts) : (parts[0] ?? NO_BYTES));
  }

  /** Starts a read. It runs the first step of the read's task immediately, because that step sends the request. */
  #startRead(position: number) {
    const task = this.#readAndDetectEnd(position, Math.min(MAX_READ_LENGTH, this.#limit - position));
    const first = task.next();
    function* finish(): Task<Uint8Array> {
      if (first.done === true) {
        return first.value;
      }
      yield first.value;
      return yield* task;
    }
    return { position, finish };
  }

  *#readAndDetectEnd(position: number, length: number): Task<Uint8Array> {
    let bytes = NO_BYTES;
    try {
      bytes = yield* this.#read(position, length);
    } catch (error) {
      this.problem = toError(error).message;
    }
    if (bytes.length < length) {
      this.problem ??= bytes.length === 0 ? 'the file is missing or too short' : 'the file is too short';
      this.#readableEnd = Math.min(this.#readableEnd, position + bytes.length);
    }
    return bytes;
  }
}

function intactRangeIn(window: FileWindow, position: number, limit: number): IntactRange | undefined {
  const first = window.blockAt(position, limit);
  if (first === undefined) {
    return undefined;
  }
  for (let last = first; ;) {
    const next = window.blockAt(last.end, limit);
    if (next?.previousChecksum !== last.checksum) {
      return { ...last, previousChecksum: first.previousChecksum, bytes: window.bytesOf(position, last.end) };
    }
    last = next;
  }
}

export interface FoundCorruption {
  readonly corrupt: readonly BlockRange[];
  readonly problem: string;
}

/** Finds the corrupt blocks in the given ranges of a file, by the same rules as `FileWindow.split`. */
export function* findCorruption(
  name: string,
  read: ReadBytes,
  blockRanges: readonly BlockRange[],
): Task<FoundCorruption> {
  const corrupt: BlockRange[] = [];
  let problem: string | undefined;
  for (const blockRange of blockRanges) {
    const reader = new FileBlockReader(name, read, blockRange.to);
    yield* addCorruptionOf(reader, blockRange, corrupt);
    problem ??= reader.problem;
  }
  problem ??= corrupt.some(({ isForeign }) => isForeign)
    ? 'it contains data from another incarnation of the cluster (a different history, such as before a restore)'
    : 'blocks are corrupt';
  return { corrupt, problem };
}

function* addCorruptionOf(reader: FileBlockReader, blockRange: BlockRange, corrupt: BlockRange[]): Task<void> {
  const addCorruptRange = (added: BlockRange): void => {
    const adjacentRange = corrupt.at(-1)?.to === added.from ? corrupt.pop() : undefined;
    const { from, previousChecksum, isForeign } = adjacentRange ?? added;
    corrupt.push({ ...added, from, previousChecksum, isForeign: isForeign || added.isForeign });
  };
  let checksum = blockRange.previousChecksum;
  let rangeStart = blockRange.from;
  /** Marks the blocks before `to` as another incarnation's, unless they have the checksum that the next one expects. */
  const checkChecksumChain = (to: number, expected: number | undefined): void => {
    if (rangeStart < to && checksumsDiffer(checksum, expected)) {
      addCorruptRange({ from: rangeStart, to, checksum: expected, isForeign: true });
      rangeStart = to;
    } else if (corrupt.at(-1)?.to === to) {
      addCorruptRange({ from: to, to, checksum: expected });
    }
  };
  for (let position = blockRange.from; position < blockRange.to;) {
    const range = yield* reader.intactRangeAt(position);
    const end = range?.end ?? (yield* reader.skip(position));
    if (range === undefined || (position === blockRange.from && checksumsDiffer(checksum, range.previousChecksum))) {
      addCorruptRange({ from: position, to: end, previousChecksum: checksum, isForeign: range !== undefined });
      rangeStart = end;
    } else {
      checkChecksumChain(position, range.previousChecksum);
    }
    checksum = range?.checksum;
    position = end;
  }
  checkChecksumChain(blockRange.to, blockRange.checksum);
}
