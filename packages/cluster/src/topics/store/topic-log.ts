// SPDX-License-Identifier: Apache-2.0
/**
 * The messages of one topic, in files of the service. See ADR 239.
 *
 * ```text
 * segment: batch | batch | … | index and its CRC-32, once the segment is complete
 * batch:   u32 length of the records | u32 CRC-32 of all that follows | f64 first offset | f64 time in ms |
 *          u32 count | u32 fingerprint before the batch | u32 fingerprint after it | records
 * index:   f64 first offset | f64 time in ms | u32 position, for each block
 * ```
 *
 * A block is a row of batches that is read and checked as a whole.
 */
import { crc32 } from 'node:zlib';
import { fail, mix } from '@aeron/core/internal';
import { bufferOf, type Place, recordEndOf } from '@aeron/services/internal';
import { PIECE_HEADER_LENGTH } from '../../files/file-pieces.ts';
import type { ServiceFiles } from '../../service/service-files.ts';

const BATCH_HEADER_LENGTH = 36;
const CHECKED_START = 8;
const INDEX_ENTRY_LENGTH = 20;
const CHECKSUM_LENGTH = 4;
const FILE_PAGE_LENGTH = 4096;
const BLOCK_LENGTH = 64 * 1024;
const MAX_SEGMENT_LENGTH = 32 * 1024 ** 2;
/** Retention frees whole segments, so a topic with a limit has about this many. */
const SEGMENTS_PER_LIMIT = 8;
const CACHE_LENGTH = 16 * 1024 ** 2;
/** What a cached batch takes in the heap besides its bytes, and what each of its records adds. */
const CACHED_BATCH_LENGTH = 200;
const CACHED_RECORD_LENGTH = 8;
const NO_INDEX: Uint8Array = new Uint8Array(0);
const header = Buffer.alloc(BATCH_HEADER_LENGTH);

export type TopicFiles = Pick<ServiceFiles, 'append' | 'delete' | 'read'>;

interface Segment {
  readonly firstOffset: number;
  readonly firstTimeMs: number;
  /** That of the place before the segment. */
  readonly fingerprint: number;
  lastTimeMs: number;
  /** Of the batches, without the index. */
  length: number;
  /** 0 while the segment grows. */
  indexLength: number;
}

/** All that a snapshot has of a log, besides its segments. */
export interface LogScalars {
  readonly topicId: number;
  firstOffset: number;
  firstFingerprint: number;
  firstTimeMs: number;
  /** The time of the newest message that retention has deleted, or later; -1 if there is none. */
  deletedTimeMs: number;
  nextOffset: number;
  nextFingerprint: number;
  /** That of the growing segment. It is replaced, never changed. */
  index: Uint8Array;
}

export type SegmentRow = readonly [
  firstOffset: number,
  firstTimeMs: number,
  fingerprint: number,
  lastTimeMs: number,
  length: number,
  indexLength: number,
];

/** Messages that were appended together. */
export class Batch {
  readonly firstOffset: number;
  readonly timeMs: number;
  readonly count: number;
  readonly fingerprintBefore: number;
  readonly fingerprint: number;
  /** The first offset of its block. */
  readonly blockOffset: number;
  readonly records: Buffer;
  #starts: number[] | undefined;

  constructor(bytes: Buffer, start: number, end: number, blockOffset: number) {
    this.firstOffset = bytes.readDoubleLE(start + 8);
    this.timeMs = bytes.readDoubleLE(start + 16);
    this.count = bytes.readUInt32LE(start + 24);
    this.fingerprintBefore = bytes.readUInt32LE(start + 28);
    this.fingerprint = bytes.readUInt32LE(start + 32);
    this.blockOffset = blockOffset;
    this.records = bytes.subarray(start + BATCH_HEADER_LENGTH, end);
  }

  get nextOffset(): number {
    return this.firstOffset + this.count;
  }

  /** The position in `records` of a message of this batch, or of the end. */
  startOf(offset: number): number {
    if (offset === this.firstOffset || offset === this.nextOffset) {
      return offset === this.firstOffset ? 0 : this.records.length;
    }
    if (this.#starts === undefined) {
      this.#starts = [];
      for (let start = 0; start < this.records.length; start = recordEndOf(this.records, start)) {
        this.#starts.push(start);
      }
    }
    return itemAt(this.#starts, offset - this.firstOffset);
  }

  recordAt(offset: number): Buffer {
    return this.records.subarray(this.startOf(offset), this.startOf(offset + 1));
  }
}

interface Cached {
  readonly batches: Batch[];
  /** The bytes of the file that were read. The last block of a topic grows. */
  readLength: number;
  memoryLength: number;
  index?: Buffer;
}

/** The blocks and indexes that were read last, of all topics. It differs between the members, and decides nothing. */
export class BlockCache {
  readonly #entries = new Map<string, Cached>();
  #length = 0;

  get(key: string): Cached {
    const cached = this.#entries.get(key) ?? { batches: [], readLength: 0, memoryLength: 0 };
    this.#entries.delete(key);
    this.#entries.set(key, cached);
    return cached;
  }

  grow(cached: Cached, memoryLength: number): void {
    cached.memoryLength += memoryLength;
    this.#length += memoryLength;
    for (const [key, oldest] of this.#length > CACHE_LENGTH ? this.#entries : []) {
      if (this.#length <= CACHE_LENGTH || oldest === cached) {
        return;
      }
      this.#entries.delete(key);
      this.#length -= oldest.memoryLength;
    }
  }
}

export class TopicLog {
  readonly scalars: LogScalars;
  /** The bytes of all segments. */
  length = 0;
  readonly #files: TopicFiles;
  readonly #cache: BlockCache;
  readonly #segments: Segment[] = [];

  constructor(files: TopicFiles, cache: BlockCache, scalars: LogScalars, rows: readonly SegmentRow[] = []) {
    this.#files = files;
    this.#cache = cache;
    this.scalars = scalars;
    for (const [firstOffset, firstTimeMs, fingerprint, lastTimeMs, length, indexLength] of rows) {
      this.#segments.push({ firstOffset, firstTimeMs, fingerprint, lastTimeMs, length, indexLength });
      this.length += length + indexLength;
    }
  }

  /** @param fingerprint tells this topic from all others, also from an earlier one with the same name. */
  static emptyScalars(topicId: number, fingerprint: number): LogScalars {
    return {
      topicId,
      firstOffset: 0,
      firstFingerprint: fingerprint,
      firstTimeMs: 0,
      deletedTimeMs: -1,
      nextOffset: 0,
      nextFingerprint: fingerprint,
      index: NO_INDEX,
    };
  }

  get firstOffset(): number {
    return this.scalars.firstOffset;
  }

  get nextOffset(): number {
    return this.scalars.nextOffset;
  }

  get isEmpty(): boolean {
    return this.firstOffset === this.nextOffset;
  }

  /** About what its files take on a disk, which gives even a short file a whole page. */
  get diskLength(): number {
    return this.length + FILE_PAGE_LENGTH * this.#segments.length;
  }

  /** The offset behind the oldest segment. */
  get oldestSegmentEnd(): number {
    return this.#segments[1]?.firstOffset ?? this.nextOffset;
  }

  segmentRows(): SegmentRow[] {
    return this.#segments.map((each) => [
      each.firstOffset,
      each.firstTimeMs,
      each.fingerprint,
      each.lastTimeMs,
      each.length,
      each.indexLength,
    ]);
  }

  /** @returns the checksum of the batch. */
  append(
    records: Uint8Array,
    count: number,
    { nowMs, logPosition }: { readonly nowMs: number; readonly logPosition: number },
    limits: { readonly maxAgeMs: number | null; readonly maxBytes: number | null },
  ): number {
    const { scalars } = this;
    const segment = this.#segmentFor(nowMs, limits);
    const { index } = scalars;
    const blockPosition = index.length === 0 ? -BLOCK_LENGTH : bufferOf(index).readUInt32LE(index.length - 4);
    if (segment.length - blockPosition >= BLOCK_LENGTH) {
      const longer = Buffer.alloc(index.length + INDEX_ENTRY_LENGTH);
      longer.set(index);
      longer.writeDoubleLE(scalars.nextOffset, index.length);
      longer.writeDoubleLE(nowMs, index.length + 8);
      longer.writeUInt32LE(segment.length, index.length + 16);
      scalars.index = longer;
    }
    // Anybody can read fingerprints. If they covered the records, they would confirm guesses of forbidden events.
    const fingerprint = mix(mix(mix(scalars.nextFingerprint, nowMs), logPosition), count) >>> 0;
    header.writeUInt32LE(records.length, 0);
    header.writeDoubleLE(scalars.nextOffset, 8);
    header.writeDoubleLE(nowMs, 16);
    header.writeUInt32LE(count, 24);
    header.writeUInt32LE(scalars.nextFingerprint, 28);
    header.writeUInt32LE(fingerprint, 32);
    const checksum = crc32(records, crc32(header.subarray(CHECKED_START)));
    header.writeUInt32LE(checksum, 4);
    const name = this.#nameOf(segment);
    this.#files.append(name, header, records);
    segment.length += PIECE_HEADER_LENGTH + BATCH_HEADER_LENGTH + records.length;
    segment.lastTimeMs = nowMs;
    this.length += PIECE_HEADER_LENGTH + BATCH_HEADER_LENGTH + records.length;
    scalars.firstTimeMs = this.isEmpty ? nowMs : scalars.firstTimeMs;
    scalars.nextOffset += count;
    scalars.nextFingerprint = fingerprint;
    return checksum;
  }

  /** Deletes the batches that end at or before the offset. */
  deleteBefore(offset: number): void {
    const { scalars } = this;
    const segments = this.#segments;
    while (segments.length > 0 && this.oldestSegmentEnd <= offset) {
      const oldest = segments.shift() ?? fail('the topic has no segment');
      this.#files.delete(this.#nameOf(oldest));
      this.length -= oldest.length + oldest.indexLength;
      scalars.deletedTimeMs = oldest.lastTimeMs;
      scalars.firstOffset = segments[0]?.firstOffset ?? scalars.nextOffset;
      scalars.firstFingerprint = segments[0]?.fingerprint ?? scalars.nextFingerprint;
      scalars.firstTimeMs = segments[0]?.firstTimeMs ?? 0;
      scalars.index = segments.length === 0 ? NO_INDEX : scalars.index;
    }
    const first = offset > scalars.firstOffset && !this.isEmpty ? this.batchAt(offset) : undefined;
    if (first !== undefined && first.firstOffset > scalars.firstOffset) {
      scalars.deletedTimeMs = this.batchAt(first.firstOffset - 1).timeMs;
      scalars.firstOffset = first.firstOffset;
      scalars.firstFingerprint = first.fingerprintBefore;
      scalars.firstTimeMs = first.timeMs;
    }
  }

  /** @param offset from `firstOffset` to `nextOffset`. */
  placeAt(offset: number): Required<Place> {
    const { firstOffset, firstFingerprint, nextOffset, nextFingerprint } = this.scalars;
    if (offset === nextOffset || offset === firstOffset) {
      return { offset, fingerprint: offset === nextOffset ? nextFingerprint : firstFingerprint };
    }
    const batch = this.batchAt(offset);
    return { offset, fingerprint: offset === batch.firstOffset ? batch.fingerprintBefore : batch.fingerprint };
  }

  /** The offset of the first retained message that is not older than the time, or `nextOffset`. */
  offsetAt(timeMs: number): number {
    const segments = this.#segments;
    const segment = segments[countWhile(segments.length, (at) => itemAt(segments, at).lastTimeMs < timeMs)];
    if (segment === undefined) {
      return this.nextOffset;
    }
    const index = this.#indexOf(segment);
    const olderCount = countWhile(
      blockCountOf(index),
      (at) => index.readDoubleLE(at * INDEX_ENTRY_LENGTH + 8) < timeMs,
    );
    const batches = this.#block(segment, index, Math.max(0, olderCount - 1));
    const found =
      batches.find((batch) => batch.timeMs >= timeMs)?.firstOffset ?? itemAt(batches, batches.length - 1).nextOffset;
    return Math.max(found, this.firstOffset);
  }

  /** @param offset of a retained message. */
  batchAt(offset: number): Batch {
    const { batches, at } = this.#find(offset);
    return itemAt(batches, at);
  }

  /** The batch with a retained message, and all later ones. */
  *batchesFrom(offset: number): Generator<Batch, void> {
    for (let next = offset; next < this.nextOffset; ) {
      const { batches, at: first } = this.#find(next);
      for (let at = first; at < batches.length; at++) {
        const batch = itemAt(batches, at);
        next = batch.nextOffset;
        yield batch;
      }
    }
  }

  #find(offset: number): { readonly batches: readonly Batch[]; readonly at: number } {
    const segments = this.#segments;
    const segmentCount = countWhile(segments.length, (at) => itemAt(segments, at).firstOffset <= offset);
    const segment = itemAt(segments, segmentCount - 1);
    const index = this.#indexOf(segment);
    const blockCount = countWhile(blockCountOf(index), (at) => index.readDoubleLE(at * INDEX_ENTRY_LENGTH) <= offset);
    const batches = this.#block(segment, index, blockCount - 1);
    return { batches, at: countWhile(batches.length, (at) => itemAt(batches, at).nextOffset <= offset) };
  }

  #block(segment: Segment, index: Buffer, at: number): readonly Batch[] {
    const name = this.#nameOf(segment);
    const entry = at * INDEX_ENTRY_LENGTH;
    const blockOffset = index.readDoubleLE(entry);
    const end = at + 1 < blockCountOf(index) ? index.readUInt32LE(entry + INDEX_ENTRY_LENGTH + 16) : segment.length;
    const cached = this.#cache.get(`${name} ${at}`);
    const position = index.readUInt32LE(entry + 16) + cached.readLength;
    if (position === end) {
      return cached.batches;
    }
    let memoryLength = end - position;
    for (let start = position; start < end; ) {
      const bytes = bufferOf(this.#files.read(name, start));
      const batch = new Batch(bytes, 0, bytes.length, blockOffset);
      cached.batches.push(batch);
      memoryLength += CACHED_BATCH_LENGTH + CACHED_RECORD_LENGTH * batch.count;
      start += PIECE_HEADER_LENGTH + bytes.length;
    }
    cached.readLength += end - position;
    this.#cache.grow(cached, memoryLength);
    return cached.batches;
  }

  #indexOf(segment: Segment): Buffer {
    if (segment.indexLength === 0) {
      return bufferOf(this.scalars.index);
    }
    const name = this.#nameOf(segment);
    const cached = this.#cache.get(name);
    if (cached.index === undefined) {
      const bytes = bufferOf(this.#files.read(name, segment.length));
      const index = bytes.subarray(0, -CHECKSUM_LENGTH);
      cached.index = index;
      this.#cache.grow(cached, CACHED_BATCH_LENGTH + bytes.length);
    }
    return cached.index;
  }

  #segmentFor(nowMs: number, { maxAgeMs, maxBytes }: Parameters<TopicLog['append']>[3]): Segment {
    const { scalars } = this;
    const last = this.#segments.at(-1);
    if (last !== undefined) {
      const maxLength = Math.min(MAX_SEGMENT_LENGTH, (maxBytes ?? Number.POSITIVE_INFINITY) / SEGMENTS_PER_LIMIT);
      const maxSpanMs = (maxAgeMs ?? Number.POSITIVE_INFINITY) / SEGMENTS_PER_LIMIT;
      // While a consumer keeps old messages, short segments would free nothing, and pile up.
      const isHeldBack = nowMs - scalars.firstTimeMs > 2 * (maxAgeMs ?? 0);
      if (last.length < maxLength && (nowMs - last.firstTimeMs < maxSpanMs || isHeldBack)) {
        return last;
      }
      const trailer = Buffer.concat([scalars.index], scalars.index.length + CHECKSUM_LENGTH);
      trailer.writeUInt32LE(crc32(scalars.index), scalars.index.length);
      this.#files.append(this.#nameOf(last), trailer);
      last.indexLength = PIECE_HEADER_LENGTH + trailer.length;
      this.length += PIECE_HEADER_LENGTH + trailer.length;
    }
    const { nextOffset: firstOffset, nextFingerprint: fingerprint } = scalars;
    const segment = { firstOffset, firstTimeMs: nowMs, fingerprint, lastTimeMs: nowMs, length: 0, indexLength: 0 };
    this.#segments.push(segment);
    scalars.index = NO_INDEX;
    return segment;
  }

  #nameOf({ firstOffset }: Segment): string {
    return `topic-${this.scalars.topicId}-${firstOffset}.seg`;
  }
}

function itemAt<Item>(items: readonly Item[], at: number): Item {
  return items[at] ?? fail(`a topic was read outside of its retained messages: at=${at} count=${items.length}`);
}

function blockCountOf(index: Uint8Array): number {
  return index.length / INDEX_ENTRY_LENGTH;
}

/** A binary search. @returns the number of items at the start of a sorted list for which the test holds. */
function countWhile(count: number, holds: (at: number) => boolean): number {
  let [low, high] = [0, count];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}
