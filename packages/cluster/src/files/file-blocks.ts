// SPDX-License-Identifier: Apache-2.0
/**
 * A file of a service is a sequence of blocks, one for each append. See docs/internals/recovery.md#service-files.
 *
 * u32 length with the header | u32 checksum of the previous block | u32 checksum | u32 check of the header | bytes
 *
 * The checksum is a CRC-32 of the bytes, seeded with the file's name, the block's position and the previous checksum.
 * So each block can be verified on its own, and its checksum also covers all earlier blocks of the file.
 */
import { updateCrc32 } from '@aeron/archive/internal';
import { mixHashString, mixHashWord } from '@aeron/core/internal';

/** The overhead in bytes of each block in a service file. */
export const FILE_BLOCK_HEADER_BYTES = 16;
export const MAX_FILE_BLOCK_LENGTH = 1024 ** 3;
const PREVIOUS_CHECKSUM_OFFSET = 4;
const CHECKSUM_OFFSET = 8;
const HEADER_CHECKSUM_OFFSET = 12;

/** The data of one append to a file, or a range of the file that this member can't read. */
export interface FileBlock {
  /** The block's start position in the file. */
  readonly position: number;
  /** The start position of the next block. */
  readonly end: number;
  /** The appended bytes. It is undefined if the range is corrupt or abandoned. */
  readonly bytes: Uint8Array | undefined;
}

/** Identifies a prefix of a file, which may be the whole file. */
export interface FilePrefix {
  readonly length: number;
  /** The checksum of the last block in the prefix, or 0 if the prefix is empty. */
  readonly checksum: number;
}

export const EMPTY_FILE_PREFIX: FilePrefix = { length: 0, checksum: 0 };

export interface FileBlockHeader {
  readonly end: number;
  readonly previousChecksum: number;
  readonly checksum: number;
}

/**
 * Removes the suffix `+POSITION` from a name. The suffix keeps a file apart from a deleted one of the same name that is
 * still on disk. It depends on that disk, so no checksum or digest may include it.
 */
export function withoutSuffix(text: string): string {
  return text.replace(/\+\d+/g, '');
}

export function hashOfName(name: string): number {
  return mixHashString(0, withoutSuffix(name));
}

function checksumSeed(nameHash: number, position: number, previousChecksum: number): number {
  return mixHashWord(mixHashWord(mixHashWord(nameHash, position), position / 2 ** 32), previousChecksum) >>> 0;
}

function headerChecksum(seed: number, length: number, checksum: number): number {
  return mixHashWord(mixHashWord(seed, length), checksum) >>> 0;
}

/** Writes the header of a new block. `after` is the file's state before the append. @returns the block's checksum. */
export function writeHeader(
  header: DataView,
  nameHash: number,
  after: FilePrefix,
  parts: readonly Uint8Array[],
): number {
  const seed = checksumSeed(nameHash, after.length, after.checksum);
  let checksum = seed;
  let length = FILE_BLOCK_HEADER_BYTES;
  for (const part of parts) {
    checksum = updateCrc32(checksum, part);
    length += part.length;
  }
  header.setUint32(0, length, true);
  header.setUint32(PREVIOUS_CHECKSUM_OFFSET, after.checksum, true);
  header.setUint32(CHECKSUM_OFFSET, checksum, true);
  header.setUint32(HEADER_CHECKSUM_OFFSET, headerChecksum(seed, length, checksum), true);
  return checksum;
}

/** An in-memory range of a file, whose blocks are not verified yet. All positions are file offsets. */
export class FileWindow {
  readonly from: number;
  readonly to: number;
  readonly #nameHash: number;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(name: string, from: number, bytes: Uint8Array) {
    this.from = from;
    this.to = from + bytes.length;
    this.#nameHash = hashOfName(name);
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  bytesOf(from: number, to: number): Uint8Array {
    return this.#bytes.subarray(from - this.from, to - this.from);
  }

  /** Reads the block header at `position`. @returns undefined if it is corrupt or its block exceeds `limit`. */
  headerAt(position: number, limit: number): FileBlockHeader | undefined {
    const length = position + FILE_BLOCK_HEADER_BYTES > this.to ? 0 : this.#uint32At(position);
    if (length < FILE_BLOCK_HEADER_BYTES || length > MAX_FILE_BLOCK_LENGTH || position + length > limit) {
      return undefined;
    }
    const previousChecksum = this.#uint32At(position + PREVIOUS_CHECKSUM_OFFSET);
    const checksum = this.#uint32At(position + CHECKSUM_OFFSET);
    const seed = checksumSeed(this.#nameHash, position, previousChecksum);
    return headerChecksum(seed, length, checksum) === this.#uint32At(position + HEADER_CHECKSUM_OFFSET)
      ? { end: position + length, previousChecksum, checksum }
      : undefined;
  }

  /** Like `headerAt`, but the block's data must also be inside this window and match its checksum. */
  blockAt(position: number, limit: number): FileBlockHeader | undefined {
    const header = this.headerAt(position, Math.min(limit, this.to));
    if (header === undefined) {
      return undefined;
    }
    const bytes = this.bytesOf(position + FILE_BLOCK_HEADER_BYTES, header.end);
    const seed = checksumSeed(this.#nameHash, position, header.previousChecksum);
    return updateCrc32(seed, bytes) === header.checksum ? header : undefined;
  }

  /** Finds the first intact header at or after `from`. */
  findHeader(from: number, limit: number, previousChecksum?: number): number | undefined {
    const last = Math.min(this.to, limit) - FILE_BLOCK_HEADER_BYTES;
    for (let position = from; position <= last; position++) {
      const mayMatch =
        previousChecksum === undefined || this.#uint32At(position + PREVIOUS_CHECKSUM_OFFSET) === previousChecksum;
      if (mayMatch && this.headerAt(position, limit) !== undefined) {
        return position;
      }
    }
    return undefined;
  }

  /**
   * Finds the end of a corrupt block from the intact fields of its header. Prefer this to `findHeader`, because the
   * block's data may contain bytes that look like a header.
   */
  findEndOfCorruptBlock(position: number, limit: number): number | undefined {
    const header = this.headerAt(position, limit);
    if (header !== undefined || position + FILE_BLOCK_HEADER_BYTES > this.to) {
      return header?.end;
    }
    const checksum = this.#uint32At(position + CHECKSUM_OFFSET);
    const seed = checksumSeed(this.#nameHash, position, this.#uint32At(position + PREVIOUS_CHECKSUM_OFFSET));
    if (headerChecksum(seed, limit - position, checksum) === this.#uint32At(position + HEADER_CHECKSUM_OFFSET)) {
      return limit;
    }
    const end = position + this.#uint32At(position);
    const nextHeader =
      checksum === 0 ? undefined : this.findHeader(position + FILE_BLOCK_HEADER_BYTES, limit, checksum);
    return nextHeader ?? (end === limit || this.headerAt(end, limit) !== undefined ? end : undefined);
  }

  /**
   * Splits a range into blocks that cover it without gaps. If a block's `previousChecksum` differs from the checksum of
   * the block before it, the preceding blocks are from another incarnation, and count as corrupt.
   *
   * @param lastChecksum the checksum of the file up to `to`, if it is known.
   */
  split(from: number, to: number, lastChecksum?: number): FileBlock[] {
    const blocks: FileBlock[] = [];
    let checksum: number | undefined;
    let rangeStart = from;
    for (let position = from; position < to;) {
      const header = this.blockAt(position, to);
      const end = header?.end ?? this.findEndOfCorruptBlock(position, to) ?? this.findHeader(position + 1, to) ?? to;
      if (header === undefined) {
        markTailCorrupt(blocks, position, end);
        rangeStart = end;
      } else {
        if (checksum !== undefined && header.previousChecksum !== checksum) {
          markTailCorrupt(blocks, rangeStart, position);
        }
        blocks.push({ position, end, bytes: this.bytesOf(position + FILE_BLOCK_HEADER_BYTES, end) });
      }
      checksum = header?.checksum;
      position = end;
    }
    if (checksumsDiffer(checksum, lastChecksum)) {
      markTailCorrupt(blocks, rangeStart, to);
    }
    return blocks;
  }

  #uint32At(position: number): number {
    return this.#view.getUint32(position - this.from, true);
  }
}

export function checksumsDiffer(left: number | undefined, right: number | undefined): boolean {
  return left !== undefined && right !== undefined && left !== right;
}

function markTailCorrupt(blocks: FileBlock[], from: number, end: number): void {
  let position = from;
  for (let last = blocks.at(-1); last && (last.end > from || last.bytes === undefined); last = blocks.at(-1)) {
    position = Math.min(position, last.position);
    blocks.pop();
  }
  blocks.push({ position, end, bytes: undefined });
}
