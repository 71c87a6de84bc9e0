// SPDX-License-Identifier: Apache-2.0
/**
 * A queue of byte records, with lookup by key and FIFO removal. The records are in pages outside the object heap, so
 * the garbage collector does not visit them. No operation gets slower as the queue grows. See
 * docs/internals/typed-services.md#state.
 *
 * The pages form one stream of bytes, and a position counts from the start of that stream. The index is a linear hash
 * table: it grows and shrinks by one bucket at a time. A bucket holds the position of its newest record, and each
 * record holds the position of the previous record in its bucket. A position before the oldest record ends such a
 * chain, so dropping a record changes no chain. The newest records are indexed lazily, at the next lookup, because most
 * records (stored responses) are dropped without one.
 */
import { copyArray, fail } from '@aeron/core/internal';

/** Pages are small, because each caller has a queue, and the first and last page of a queue are only partly used. */
const PAGE_LENGTH = 2048;
/** Masks a position to its page offset. `&` keeps the low bits of any safe integer, so this works beyond 32 bits. */
const OFFSET_MASK = PAGE_LENGTH - 1;
/** The fixed memory overhead of a queue: partly used pages, the first buckets, and its objects. */
export const QUEUE_OVERHEAD = 4096;
/** The maximum number of free pages kept for reuse, so that a steady load creates no garbage. */
const MAX_FREE_PAGES = 1024;
const BUCKETS_PER_SEGMENT = 64;
const MAX_RECORDS_PER_BUCKET = 2;
const MIN_RECORDS_PER_BUCKET = 0.5;
/** A lookup must first index the new records, so this limit bounds its work. */
const MAX_UNINDEXED_COUNT = 2048;
const NO_POSITION = -1;

// The field offsets in a record's header. The key and value follow and may span pages; the header never does.
const PREVIOUS_POSITION_OFFSET = 0;
const RANK_OFFSET = 8;
const HASH_OFFSET = 16;
const TAG_OFFSET = 20;
/** This field packs two lengths: the key's in the low `KEY_LENGTH_BITS` bits, and the value's in the remaining bits. */
const PACKED_LENGTHS_OFFSET = 24;
const HEADER_LENGTH = 28;
const KEY_LENGTH_BITS = 10;
const MAX_KEY_LENGTH = 2 ** KEY_LENGTH_BITS - 1;
/** Up to this length, copying byte by byte is faster than creating a typed array view for a bulk copy. */
const MAX_BYTEWISE_COPY_LENGTH = 64;

/** Random hash parameters, which prevent hash flooding. No replicated state depends on them. */
const [SEED = 0, VARIATION = 0] = globalThis.crypto.getRandomValues(new Int32Array(2));
const HASH_MULTIPLIER = 0x9e3779b1 ^ (VARIATION & 0xfffffe);

/** The pool of free pages. Pages are DataViews, because V8 inlines their accessors but not those of a Buffer. */
const freePages: DataView[] = [];
const keyBytes = Buffer.alloc(MAX_KEY_LENGTH);
const keyView = new DataView(keyBytes.buffer, keyBytes.byteOffset);

/** The key of a record: a string of at most 255 characters, a number, or the bytes that `frozen` returns for either. */
export type RecordKey = string | number | Uint8Array;

/** `rank` is what `dropOldest` compares, such as a timestamp. `tag` is a 32-bit integer for the caller's own use. */
export type StoredRecord = readonly [rank: number, tag: number, value: Uint8Array];

/** The pages that hold a contiguous range of the record stream. */
class Pages {
  /** The pages in stream order. Pages before the oldest record have been released, and are undefined. */
  list: (DataView | undefined)[] = [];
  /** The position of the first page of the list. */
  start = 0;

  at(position: number): DataView {
    return (
      this.list[Math.floor((position - this.start) / PAGE_LENGTH)] ??
      fail('a position is outside the allocated pages of the record queue')
    );
  }

  /** Reads the int32 at offset `field` in the header of the record at `position`. */
  int(position: number, field: number): number {
    return this.at(position).getInt32((position & OFFSET_MASK) + field, true);
  }

  float(position: number, field: number): number {
    return this.at(position).getFloat64((position & OFFSET_MASK) + field, true);
  }

  write(position: number, bytes: Uint8Array, length: number): void {
    for (let copiedLength = 0; copiedLength < length;) {
      const page = this.at(position + copiedLength);
      const offset = (position + copiedLength) & OFFSET_MASK;
      const count = Math.min(length - copiedLength, PAGE_LENGTH - offset);
      if (count > MAX_BYTEWISE_COPY_LENGTH) {
        copyArray(new Uint8Array(page.buffer), offset, bytes, copiedLength, count);
      } else {
        for (let i = 0; i < count; i++) {
          page.setUint8(offset + i, bytes[copiedLength + i] as number);
        }
      }
      copiedLength += count;
    }
  }

  /** Returns a copy of the bytes at `position`. */
  read(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let copiedLength = 0; copiedLength < length;) {
      const offset = (position + copiedLength) & OFFSET_MASK;
      const count = Math.min(length - copiedLength, PAGE_LENGTH - offset);
      bytes.set(new Uint8Array(this.at(position + copiedLength).buffer, offset, count), copiedLength);
      copiedLength += count;
    }
    return bytes;
  }

  keyAt(position: number): Buffer {
    return this.read(position + HEADER_LENGTH, this.int(position, PACKED_LENGTHS_OFFSET) & MAX_KEY_LENGTH);
  }

  recordAt(position: number): StoredRecord {
    const lengths = this.int(position, PACKED_LENGTHS_OFFSET);
    const value = this.read(position + HEADER_LENGTH + (lengths & MAX_KEY_LENGTH), lengths >>> KEY_LENGTH_BITS);
    return [this.float(position, RANK_OFFSET), this.int(position, TAG_OFFSET), value];
  }

  lengthAt(position: number): number {
    return recordLength(this.int(position, PACKED_LENGTHS_OFFSET));
  }
}

export class RecordQueue {
  size = 0;
  /** The estimated memory of the records, with page and index overhead. It is deterministic across members. */
  memoryLength = 0;
  /** The highest rank that any record has had. */
  highestRank = Number.NEGATIVE_INFINITY;
  readonly #pages = new Pages();
  /** `#head` is the position of the oldest record, and `#tail` is the position after the newest record. */
  #head = 0;
  #tail = 0;
  /** The records before this position are in the index. */
  #indexedEnd = 0;
  #indexedCount = 0;
  /** Pages that begin before this position must not be reused, because a result of `frozen` may still read them. */
  #frozenEnd = 0;
  readonly #bucketSegments = [newSegment()];
  #bucketCount = BUCKETS_PER_SEGMENT;

  /** Returns a copy of the record with this key, if any. */
  get(key: RecordKey): StoredRecord | undefined {
    const pages = this.#pages;
    while (this.#indexedEnd < this.#tail) {
      this.#indexNext();
    }
    const keyLength = putKey(key);
    const hash = localHashOf(keyLength);
    for (
      let at = this.#newestPositionIn(this.#bucketOf(hash));
      at >= this.#head;
      at = pages.float(at, PREVIOUS_POSITION_OFFSET)
    ) {
      if (pages.int(at, HASH_OFFSET) === hash && pages.keyAt(at).compare(keyBytes, 0, keyLength) === 0) {
        return pages.recordAt(at);
      }
    }
    return undefined;
  }

  /** Appends a record whose key is not in the queue yet. `value` is copied, and must be smaller than 2 MiB. */
  add(key: RecordKey, rank: number, tag: number, value: Uint8Array): void {
    const pages = this.#pages;
    const keyLength = putKey(key);
    const hash = localHashOf(keyLength);
    const length = HEADER_LENGTH + keyLength + value.length;
    const position = this.#tail;
    this.#tail = positionAfter(position, length);
    while (pages.start + pages.list.length * PAGE_LENGTH < this.#tail) {
      pages.list.push(freePages.pop() ?? new DataView(new ArrayBuffer(PAGE_LENGTH)));
    }
    const page = pages.at(position);
    const offset = position & OFFSET_MASK;
    page.setFloat64(offset + RANK_OFFSET, rank, true);
    page.setInt32(offset + HASH_OFFSET, hash, true);
    page.setInt32(offset + TAG_OFFSET, tag, true);
    page.setInt32(offset + PACKED_LENGTHS_OFFSET, (value.length << KEY_LENGTH_BITS) | keyLength, true);
    pages.write(position + HEADER_LENGTH, keyBytes, keyLength);
    pages.write(position + HEADER_LENGTH + keyLength, value, value.length);
    this.memoryLength += estimatedMemoryBytes(length);
    this.highestRank = Math.max(this.highestRank, rank);
    if (++this.size - this.#indexedCount > MAX_UNINDEXED_COUNT) {
      this.#indexNext();
    }
  }

  /** The tag of the oldest record. The queue must not be empty. */
  get oldestTag(): number {
    return this.#pages.int(this.#head, TAG_OFFSET);
  }

  /** The rank of the oldest record; Infinity if there is none. */
  get oldestRank(): number {
    return this.size === 0 ? Number.POSITIVE_INFINITY : this.#pages.float(this.#head, RANK_OFFSET);
  }

  /** Drops the oldest record if its rank is below `belowRank`. @returns whether a record was dropped. */
  dropOldest(belowRank: number): boolean {
    const position = this.#head;
    const offset = position & OFFSET_MASK;
    const page = this.size === 0 ? undefined : this.#pages.at(position);
    if (page === undefined || page.getFloat64(offset + RANK_OFFSET, true) >= belowRank) {
      return false;
    }
    const length = recordLength(page.getInt32(offset + PACKED_LENGTHS_OFFSET, true));
    this.#head = positionAfter(position, length);
    this.size--;
    if (position < this.#indexedEnd) {
      this.#indexedCount--;
    } else {
      this.#indexedEnd = this.#head;
    }
    this.memoryLength -= estimatedMemoryBytes(length);
    for (let start = position - offset; start + PAGE_LENGTH <= this.#head; start += PAGE_LENGTH) {
      this.#releasePage(start);
    }
    while (this.#bucketCount > BUCKETS_PER_SEGMENT && this.#indexedCount < MIN_RECORDS_PER_BUCKET * this.#bucketCount) {
      this.#resize(-1);
    }
    return true;
  }

  /** Returns a snapshot of the records, unaffected by later changes. Copies only the page list, not the pages. */
  frozen(): Iterable<readonly [key: Uint8Array, record: StoredRecord]> {
    const pages = new Pages();
    pages.list = this.#pages.list.slice();
    pages.start = this.#pages.start;
    this.#frozenEnd = this.#tail;
    return rowsOf(pages, this.#head, this.#tail);
  }

  #releasePage(start: number): void {
    const pages = this.#pages;
    const index = (start - pages.start) / PAGE_LENGTH;
    if (start >= this.#frozenEnd && freePages.length < MAX_FREE_PAGES) {
      freePages.push(pages.at(start));
    }
    pages.list[index] = undefined;
    if (2 * index >= pages.list.length) {
      pages.list = pages.list.slice(index + 1);
      pages.start = start + PAGE_LENGTH;
    }
  }

  #indexNext(): void {
    const position = this.#indexedEnd;
    this.#indexedEnd = positionAfter(position, this.#pages.lengthAt(position));
    this.#addToBucket(position);
    if (++this.#indexedCount > MAX_RECORDS_PER_BUCKET * this.#bucketCount) {
      this.#resize(1);
    }
  }

  #bucketOf(hash: number): number {
    const mask = -1 >>> Math.clz32(this.#bucketCount - 1);
    return (hash & mask) < this.#bucketCount ? hash & mask : hash & (mask >>> 1);
  }

  #newestPositionIn(bucket: number): number {
    return this.#segmentOf(bucket)[bucket % BUCKETS_PER_SEGMENT] as number;
  }

  #segmentOf(bucket: number): Float64Array {
    return (
      this.#bucketSegments[Math.floor(bucket / BUCKETS_PER_SEGMENT)] ??
      fail('a hash bucket is outside the index of the record queue')
    );
  }

  #addToBucket(position: number): void {
    const bucket = this.#bucketOf(this.#pages.int(position, HASH_OFFSET));
    this.#pages
      .at(position)
      .setFloat64((position & OFFSET_MASK) + PREVIOUS_POSITION_OFFSET, this.#newestPositionIn(bucket), true);
    this.#segmentOf(bucket)[bucket % BUCKETS_PER_SEGMENT] = position;
  }

  /** Grows the hash table by splitting one bucket, or shrinks it by merging the last bucket (linear hashing). */
  #resize(change: 1 | -1): void {
    const last = change > 0 ? this.#bucketCount : this.#bucketCount - 1;
    const isFirstOfSegment = last % BUCKETS_PER_SEGMENT === 0;
    if (isFirstOfSegment && change > 0) {
      this.#bucketSegments.push(newSegment());
    }
    const positions: number[] = [];
    this.#drainBucket(last, positions);
    this.#drainBucket(last ^ (1 << (31 - Math.clz32(last))), positions);
    if (isFirstOfSegment && change < 0) {
      this.#bucketSegments.pop();
    }
    this.#bucketCount += change;
    for (const position of positions) {
      this.#addToBucket(position);
    }
  }

  /** Empties a bucket, and inserts the positions of its records into the sorted list `positions`. */
  #drainBucket(bucket: number, positions: number[]): void {
    for (
      let at = this.#newestPositionIn(bucket);
      at >= this.#head;
      at = this.#pages.float(at, PREVIOUS_POSITION_OFFSET)
    ) {
      let index = positions.length;
      for (; index > 0 && (positions[index - 1] as number) > at; index--) {
        positions[index] = positions[index - 1] as number;
      }
      positions[index] = at;
    }
    this.#segmentOf(bucket)[bucket % BUCKETS_PER_SEGMENT] = NO_POSITION;
  }
}

function* rowsOf(pages: Pages, head: number, tail: number): Generator<readonly [Uint8Array, StoredRecord]> {
  for (let position = head; position < tail; position = positionAfter(position, pages.lengthAt(position))) {
    yield [pages.keyAt(position), pages.recordAt(position)];
  }
}

function recordLength(lengths: number): number {
  return HEADER_LENGTH + (lengths & MAX_KEY_LENGTH) + (lengths >>> KEY_LENGTH_BITS);
}

/** Returns the position of the next record. Skips to the next page if a header would not fit into this one. */
function positionAfter(position: number, length: number): number {
  const end = position + length;
  const remainingInPage = PAGE_LENGTH - (end & OFFSET_MASK);
  return remainingInPage < HEADER_LENGTH ? end + remainingInPage : end;
}

/** Estimates a record's memory: its length, 1/8 page overhead, and one bucket. `heap.slow.test.ts` checks this. */
function estimatedMemoryBytes(length: number): number {
  return length + (length >> 3) + 16;
}

function newSegment(): Float64Array {
  return new Float64Array(BUCKETS_PER_SEGMENT).fill(NO_POSITION);
}

/** Puts the key into `keyBytes`. @returns its length. */
function putKey(key: RecordKey): number {
  if (typeof key === 'number') {
    keyView.setFloat64(0, key + 0, true); // -0 is the same key as 0
    return Float64Array.BYTES_PER_ELEMENT;
  }
  if (typeof key === 'string') {
    return keyBytes.write(key);
  }
  keyBytes.set(key);
  return key.length;
}

/** Hashes the key in `keyBytes`. The hash only selects a bucket in this process, so it may differ between members. */
function localHashOf(length: number): number {
  let hash = SEED;
  for (let i = 0; i < length; i++) {
    hash = Math.imul(hash ^ (keyBytes[i] as number), HASH_MULTIPLIER);
    hash ^= hash >>> 15;
  }
  return hash;
}
