// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a topic from this member's disk. The result can differ between members, so it is used only for queries,
 * responses and leader entries. See docs/internals/typed-services.md#topics.
 */

import type { ServiceFiles } from '@aeron/cluster';
import { FILE_BLOCK_HEADER_BYTES } from '@aeron/cluster/internal';
import { fail } from '@aeron/core/internal';
import {
  bufferOf,
  type CorruptionReport,
  corruptionText,
  MAX_ERROR_MESSAGE_LENGTH,
  type Start,
} from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import {
  BATCH_HEADER_LENGTH,
  Batch,
  type Boundary,
  countWhile,
  indexWithBatch,
  itemAt,
  spanCountOf,
  spanStartOf,
} from './segment-format.ts';
import { type Consumer, offsetOf, oldestNeededOffsetOf, rejectDeleted, type Topic } from './topic.ts';
import type { FingerprintedCursor, TopicLog, Trim } from './topic-log.ts';

const MAX_CACHE_BYTES = 16 * 1024 ** 2;
/** The heap overhead per cached batch, and per record in it. */
const BATCH_OVERHEAD_BYTES = 200;
const RECORD_OVERHEAD_BYTES = 8;
/** The maximum number of consecutive corrupt spans that one error reports as a single range. */
const MAX_MERGED_SPAN_COUNT = 32;
const FOREIGN_DATA_MESSAGE = 'the bytes belong to another topic, or to another incarnation of the cluster';

export type TopicReadFileOps = Pick<ServiceFiles, 'scan' | 'corruptionAt' | 'retryRepair'>;

/** A range of batches that this member can't read. Its offsets are known from the batches around it. */
interface Gap extends Pick<Batch, 'firstOffset' | 'nextOffset' | 'fingerprintBefore' | 'fingerprint'> {
  /** An upper bound for the timestamps of the messages in the gap. */
  readonly timeMs: number;
  readonly segmentNumber: number;
  readonly position: number;
  readonly end: number;
}

type SpanPart = Batch | Gap;

/** The batches and gaps between two consecutive entries of a segment's index, in file order. */
interface Span {
  readonly parts: readonly SpanPart[];
  readonly end: Boundary;
}

interface CacheEntry {
  readonly span?: Span;
  readonly index?: Buffer;
  readonly memoryLength: number;
}

/** An LRU cache of spans and indexes, shared by all topics. */
export class SpanCache {
  readonly #entries = new Map<string, CacheEntry>();
  #length = 0;

  get(key: string): CacheEntry | undefined {
    const cached = this.#entries.get(key);
    if (cached !== undefined) {
      this.#entries.delete(key);
      this.#entries.set(key, cached);
    }
    return cached;
  }

  set(key: string, cached: CacheEntry): void {
    this.#length += cached.memoryLength - (this.get(key)?.memoryLength ?? 0);
    this.#entries.set(key, cached);
    for (const [oldestKey, oldest] of this.#length > MAX_CACHE_BYTES ? this.#entries : []) {
      if (this.#length <= MAX_CACHE_BYTES || oldest === cached) {
        return;
      }
      this.#entries.delete(oldestKey);
      this.#length -= oldest.memoryLength;
    }
  }
}

/** Caches each requester's last `firstTimestampFrom` result, so a stalled consumer's metrics need no disk read. */
const lastTimestampByRequester = new WeakMap<object, { readonly offset: number; readonly timeMs: number }>();

/** Reads the messages of one topic. Use a reader for only one call, because its cached span would miss a repair. */
export class TopicReader {
  readonly topic: Topic;
  /** The number of bytes that this reader has read from disk. */
  readLength = 0;
  readonly #log: TopicLog;
  readonly #files: TopicReadFileOps;
  readonly #cache: SpanCache;
  #lastParts: readonly SpanPart[] = [];

  constructor(files: TopicReadFileOps, cache: SpanCache, topic: Topic) {
    this.topic = topic;
    this.#log = topic.log;
    this.#files = files;
    this.#cache = cache;
  }

  /** Returns the batch at `offset`, or undefined if it is corrupt. The offset must be retained, and not marked lost. */
  batchAt(offset: number): Batch | undefined {
    const part = this.#spanPartAt(offset);
    return part instanceof Batch ? part : undefined;
  }

  /** Like `batchAt`. @throws Rejection BEING_REPAIRED or MESSAGES_CORRUPT. */
  requireBatchAt(offset: number): Batch {
    const part = this.#spanPartAt(offset);
    if (part instanceof Batch) {
      return part;
    }
    const gap = this.#gapAt(offset, part);
    const { firstOffset, problem } = this.#corruptionOf(gap);
    let { nextOffset } = gap;
    for (let count = 1; count < MAX_MERGED_SPAN_COUNT && nextOffset < this.#log.nextOffset; count++) {
      const next = this.#spanPartAt(nextOffset);
      if (next instanceof Batch || this.#log.lossAt(nextOffset) !== undefined) {
        break;
      }
      nextOffset = this.#gapAt(nextOffset, next).nextOffset;
    }
    const topic = this.topic.name;
    const data = { topic, firstOffset: Math.max(firstOffset, this.#log.firstOffset), nextOffset };
    return reject('MESSAGES_CORRUPT', corruptionText(data, problem), data);
  }

  /** Returns the cursor (offset and fingerprint) for an offset from `firstOffset` to `nextOffset`, inclusive. */
  cursorAt(offset: number): FingerprintedCursor {
    const { firstOffset, firstFingerprint, nextOffset, nextFingerprint } = this.#log.scalars;
    if (offset === nextOffset || offset === firstOffset) {
      return { offset, fingerprint: offset === nextOffset ? nextFingerprint : firstFingerprint };
    }
    const part = this.#spanPartAt(offset);
    return { offset, fingerprint: offset === part.firstOffset ? part.fingerprintBefore : part.fingerprint };
  }

  /**
   * Resolves the start position of a reader to a cursor. It throws an error rather than skip a message silently.
   *
   * @throws Rejection MESSAGES_DELETED, INCARNATION_CHANGED or INVALID_INPUT, and any error from `requireBatchAt`.
   */
  locate(from: Start, consumer: string | null = null): FingerprintedCursor {
    const { topic } = this;
    if (typeof from === 'object' && 'timeMs' in from) {
      if (from.timeMs <= topic.log.scalars.deletedTimeMs) {
        rejectDeleted(topic, `timeMs=${from.timeMs}`, consumer);
      }
      const offset = topic.log.skipLost(this.#offsetForTime(from.timeMs));
      if (offset < topic.log.nextOffset) {
        // throws if the offset is in a corrupt range, where the first message at that time is unknown
        this.requireBatchAt(offset);
      }
      return this.cursorAt(offset);
    }
    if (typeof from === 'object' && from.fingerprint !== undefined && from.offset >= topic.log.firstOffset) {
      const cursor = { offset: from.offset, fingerprint: from.fingerprint };
      return this.#isInIncarnation(cursor) ? cursor : rejectOtherIncarnation(topic, cursor.offset, consumer);
    }
    const offset = offsetOf(topic, from, consumer);
    this.#requireFingerprintAt(offset);
    return this.cursorAt(offset);
  }

  /**
   * Computes where the topic would start if the messages stored before `timeMs` were deleted.
   *
   * @param retainedOffset no message from this offset on may be deleted.
   * @returns undefined if no message can be deleted, or if all of them can. The segments before the new start must be
   *   deleted first.
   */
  findTrimPoint(timeMs: number, retainedOffset: number): Trim | undefined {
    const { firstOffset, nextOffset } = this.#log;
    const offset = Math.min(this.#offsetForTime(timeMs), retainedOffset);
    const first = offset > firstOffset && offset < nextOffset ? this.#spanPartAt(offset) : undefined;
    if (first === undefined) {
      return undefined;
    }
    if (first instanceof Batch) {
      const deletedTimeMs = this.#spanPartAt(offset - 1).timeMs;
      const firstFingerprint = this.cursorAt(offset).fingerprint;
      return { firstOffset: offset, firstFingerprint, firstTimeMs: first.timeMs, deletedTimeMs };
    }
    // The timestamps in a gap are unknown, so a gap is never partly deleted. The topic starts where the gap starts.
    const deletedTimeMs = this.#spanPartAt(Math.max(firstOffset, first.firstOffset - 1)).timeMs;
    return {
      firstOffset: first.firstOffset,
      firstFingerprint: first.fingerprintBefore,
      firstTimeMs: deletedTimeMs,
      deletedTimeMs,
    };
  }

  /** The timestamp of the first retained message from `wantedOffset` on, or Infinity. Cached per `requester`. */
  firstTimestampFrom(wantedOffset: number, requester: object): number {
    const log = this.#log;
    const offset = log.skipLost(Math.max(wantedOffset, log.firstOffset));
    if (offset >= log.nextOffset) {
      return Number.POSITIVE_INFINITY;
    }
    const known = lastTimestampByRequester.get(requester);
    const timeMs = known?.offset === offset ? known.timeMs : this.#spanPartAt(offset).timeMs; // estimated if corrupt
    lastTimestampByRequester.set(requester, { offset, timeMs });
    return timeMs;
  }

  /** The age of the oldest message that the consumer has not completed. */
  lagMsOf(consumer: Consumer, nowMs: number): number {
    return Math.max(0, nowMs - this.firstTimestampFrom(oldestNeededOffsetOf(consumer), consumer));
  }

  /** Requests the topic's corrupt blocks from the other members again, which marks them as being repaired. */
  retryRepairs(): void {
    for (const segment of this.#log.segments) {
      this.#files.retryRepair(this.#log.fileNameOf(segment));
    }
  }

  /**
   * Reads from the disk the span that contains this offset. If it is the last span of a segment, the segment's index is
   * read too.
   *
   * @returns the corrupt ranges that no operator has accepted as lost, and the first offset of the next span.
   * @throws Rejection BEING_REPAIRED.
   */
  verifySpanAt(offset: number): { readonly corruption: readonly CorruptionReport[]; readonly nextOffset: number } {
    const segmentNumber = this.#log.segmentNumberOf(offset);
    const { length, indexLength } = itemAt(this.#log.segments, segmentNumber);
    const { parts, end } = this.#spanOf(
      segmentNumber,
      (start) => start.offset <= offset,
      () => false,
    );
    const gaps = parts.filter((each): each is Gap => !(each instanceof Batch));
    if (end.position === length && indexLength > 0 && this.#storedIndexOf(segmentNumber) === undefined) {
      gaps.push(gapBetween(segmentNumber, end, { ...end, position: length + indexLength }));
    }
    const unacceptedGaps = gaps.flatMap((gap) => this.#withoutLosses(gap));
    return { corruption: unacceptedGaps.map((gap) => this.#corruptionOf(gap)), nextOffset: end.offset };
  }

  /** Whether a cursor belongs to this incarnation of the topic. A cursor in a lost range is accepted unchecked. */
  #isInIncarnation({ offset, fingerprint }: FingerprintedCursor): boolean {
    if (offset > this.#log.nextOffset) {
      return false;
    }
    this.#requireFingerprintAt(offset);
    const isInLostRange = this.#log.lossAt(offset) !== undefined && this.#spanPartAt(offset).firstOffset < offset;
    return isInLostRange || this.cursorAt(offset).fingerprint === fingerprint;
  }

  /** Throws if the offset is inside a gap, because only the two ends of a gap have a known fingerprint. */
  #requireFingerprintAt(offset: number): void {
    const log = this.#log;
    const isStored = offset > log.firstOffset && offset < log.nextOffset && log.lossAt(offset) === undefined;
    if (isStored && this.#spanPartAt(offset).firstOffset < offset) {
      this.requireBatchAt(offset);
    }
  }

  #gapAt(offset: number, wholeGap: Gap): Gap {
    return this.#withoutLosses(wholeGap).find(({ nextOffset }) => offset < nextOffset) ?? wholeGap;
  }

  /** Removes the ranges accepted as lost from a gap. The fingerprints at the cuts are wrong, but are never used. */
  #withoutLosses(gap: Gap): Gap[] {
    const { firstOffset } = itemAt(this.#log.segments, gap.segmentNumber);
    const parts: Gap[] = [];
    let rest = gap;
    for (const loss of this.#log.scalars.losses) {
      if (loss.segmentOffset === firstOffset && loss.position < rest.end && rest.position < loss.end) {
        parts.push({ ...rest, end: loss.position, nextOffset: loss.firstOffset });
        rest = { ...rest, position: loss.end, firstOffset: loss.nextOffset };
      }
    }
    return [...parts, rest].filter(({ position, end }) => position < end);
  }

  /** Builds the corruption report for a gap. @throws Rejection BEING_REPAIRED while a repair is in progress. */
  #corruptionOf(gap: Gap): CorruptionReport {
    const log = this.#log;
    const segment = itemAt(log.segments, gap.segmentNumber);
    const { position, end, firstOffset, nextOffset, fingerprint } = gap;
    const state = this.#files.corruptionAt(log.fileNameOf(segment), position);
    if (state?.isRepairing) {
      reject(
        'BEING_REPAIRED',
        `the member is repairing the requested messages: topic=${this.topic.name} offset=${firstOffset}`,
      );
    }
    const file = { segmentOffset: segment.firstOffset, segmentFingerprint: segment.fingerprint, position, end };
    return {
      ...file,
      firstOffset,
      nextOffset,
      fingerprint,
      mayHaveCopy: state?.mayHaveCopy ?? true,
      problem: (state?.problem ?? FOREIGN_DATA_MESSAGE).slice(0, MAX_ERROR_MESSAGE_LENGTH),
    };
  }

  /** The first retained offset that may have been stored at or after `timeMs`; `nextOffset` if there is none. */
  #offsetForTime(timeMs: number): number {
    const log = this.#log;
    const segmentOffset = log.endOfSegmentsBefore(timeMs);
    if (segmentOffset === log.nextOffset) {
      return segmentOffset;
    }
    const { parts, end } = this.#spanOf(
      log.segmentNumberOf(segmentOffset),
      (start) => start.timeMs < timeMs,
      (cached) => cached.every((each) => each instanceof Batch),
    );
    return Math.max(log.firstOffset, parts.find((each) => each.timeMs >= timeMs)?.firstOffset ?? end.offset);
  }

  #spanPartAt(offset: number): SpanPart {
    const known = findSpanPart(this.#lastParts, offset);
    if (known !== undefined) {
      return known;
    }
    // A cached gap is read again, because it may have been repaired.
    this.#lastParts = this.#spanOf(
      this.#log.segmentNumberOf(offset),
      (start) => start.offset <= offset,
      (cached) => findSpanPart(cached, offset) instanceof Batch || cached.every((each) => each instanceof Batch),
    ).parts;
    return findSpanPart(this.#lastParts, offset) ?? fail(`a topic was read past its end: offset=${offset}`);
  }

  /** Reads a segment's last span whose start satisfies `startsAtOrBeforeTarget`, or else its first span. */
  #spanOf(
    segmentNumber: number,
    startsAtOrBeforeTarget: (start: Boundary) => boolean,
    canUseCached: (cached: readonly SpanPart[]) => boolean,
  ): Span {
    const index = this.#indexOf(segmentNumber);
    const spanCount = spanCountOf(index);
    const at = Math.max(0, countWhile(spanCount, (each) => startsAtOrBeforeTarget(spanStartOf(index, each))) - 1);
    const start = spanStartOf(index, at);
    const end = at + 1 < spanCount ? spanStartOf(index, at + 1) : this.#endOf(segmentNumber);
    const key = `${this.#fileNameOf(segmentNumber)} ${start.position}`;
    const match = this.#cache.get(key)?.span;
    const cached =
      match !== undefined && match.end.position <= end.position && canUseCached(match.parts) ? match : undefined;
    if (cached?.end.position === end.position) {
      return cached;
    }
    // The last span of a topic grows with each append, so read only the part that is not cached yet.
    const parts = (cached?.parts ?? []).concat(this.#scan(segmentNumber, cached?.end ?? start, end));
    const heapBytes = BATCH_OVERHEAD_BYTES * parts.length + RECORD_OVERHEAD_BYTES * (end.offset - start.offset);
    const span = { parts, end };
    const batchBytes = parts.some((each) => each instanceof Batch) ? end.position - start.position : 0;
    this.#cache.set(key, { span, memoryLength: batchBytes + Math.min(heapBytes, MAX_CACHE_BYTES / 2) });
    return span;
  }

  /** Reads the batches between two boundaries, with gaps for unreadable ranges. Calls `onBatch` for intact ones. */
  #scan(segmentNumber: number, start: Boundary, end: Boundary, onBatch?: (start: Boundary) => void): SpanPart[] {
    const parts: SpanPart[] = [];
    let known = start;
    this.readLength += end.position - start.position;
    for (const block of this.#files.scan(this.#fileNameOf(segmentNumber), start.position, end.position)) {
      if (block.bytes === undefined || block.bytes.length < BATCH_HEADER_LENGTH) {
        continue;
      }
      const batch = new Batch(bufferOf(block.bytes));
      const { firstOffset, nextOffset, timeMs, fingerprintBefore, fingerprint } = batch;
      const before = { offset: firstOffset, timeMs, position: block.position, fingerprint: fingerprintBefore };
      const after = { offset: nextOffset, timeMs, position: block.end, fingerprint };
      if (!(mayPrecede(known, before) && mayPrecede(after, end))) {
        // The block is intact but out of sequence, so it is from another file with the same name. Treat the range as a
        // gap.
        this.#reportForeignBlock(segmentNumber, block.position);
        return [gapBetween(segmentNumber, start, end)];
      }
      if (known.position < before.position) {
        parts.push(gapBetween(segmentNumber, known, before));
      }
      parts.push(batch);
      onBatch?.(before);
      known = after;
    }
    return known.position < end.position ? [...parts, gapBetween(segmentNumber, known, end)] : parts;
  }

  /**
   * Starts the repair of a block from another incarnation. Its checksum is valid, so the whole file must be scanned to
   * find where the foreign blocks end and the file's own blocks begin.
   */
  #reportForeignBlock(segmentNumber: number, position: number): void {
    const { length, indexLength } = itemAt(this.#log.segments, segmentNumber);
    const name = this.#fileNameOf(segmentNumber);
    if (this.#files.corruptionAt(name, position) === undefined) {
      this.readLength += length;
      this.#files.scan(name, 0, length + indexLength);
    }
  }

  #indexOf(segmentNumber: number): Buffer {
    if (itemAt(this.#log.segments, segmentNumber).indexLength === 0) {
      return bufferOf(this.#log.scalars.index);
    }
    const name = this.#fileNameOf(segmentNumber);
    const cached = this.#cache.get(name)?.index;
    if (cached !== undefined) {
      return cached;
    }
    const stored = this.#storedIndexOf(segmentNumber);
    const key = stored === undefined ? `${name} rebuilt` : name;
    const index = stored ?? this.#cache.get(key)?.index ?? this.#rebuiltIndexOf(segmentNumber);
    this.#cache.set(key, { index, memoryLength: BATCH_OVERHEAD_BYTES + index.length });
    return index;
  }

  /** Reads the index of a complete segment from its file. @returns undefined if the index is corrupt. */
  #storedIndexOf(segmentNumber: number): Buffer | undefined {
    const { length, indexLength, fingerprint } = itemAt(this.#log.segments, segmentNumber);
    const bytes = this.#files.scan(this.#fileNameOf(segmentNumber), length, length + indexLength)[0]?.bytes;
    const index =
      bytes !== undefined && FILE_BLOCK_HEADER_BYTES + bytes.length === indexLength ? bufferOf(bytes) : undefined;
    return index !== undefined && spanStartOf(index, 0).fingerprint === fingerprint ? index : undefined;
  }

  /** Rebuilds a corrupt index by scanning the segment's batches. */
  #rebuiltIndexOf(segmentNumber: number): Buffer {
    const { firstOffset: offset, firstTimeMs: timeMs, fingerprint } = itemAt(this.#log.segments, segmentNumber);
    const start = { offset, timeMs, position: 0, fingerprint };
    const starts: Boundary[] = [start];
    const parts = this.#scan(segmentNumber, start, this.#endOf(segmentNumber), (each) => starts.push(each));
    return bufferOf((parts.length > 1 ? starts : [start]).reduce<Uint8Array>(indexWithBatch, new Uint8Array(0)));
  }

  #endOf(segmentNumber: number): Boundary {
    const { segments, end } = this.#log;
    const { lastTimeMs: timeMs, length: position } = itemAt(segments, segmentNumber);
    const next = segments[segmentNumber + 1];
    return { offset: next?.firstOffset ?? end.offset, timeMs, position, fingerprint: (next ?? end).fingerprint };
  }

  #fileNameOf(segmentNumber: number): string {
    return this.#log.fileNameOf(itemAt(this.#log.segments, segmentNumber));
  }
}

function findSpanPart(parts: readonly SpanPart[], offset: number): SpanPart | undefined {
  const match = parts[countWhile(parts.length, (at) => itemAt(parts, at).nextOffset <= offset)];
  return match !== undefined && match.firstOffset <= offset ? match : undefined;
}

/** Whether `first` can precede `second`: their offsets ascend, or they are identical if at the same file position. */
function mayPrecede(first: Boundary, second: Boundary): boolean {
  return first.position === second.position
    ? first.offset === second.offset && first.fingerprint === second.fingerprint
    : first.offset < second.offset;
}

function gapBetween(segmentNumber: number, start: Boundary, end: Boundary): Gap {
  return {
    firstOffset: start.offset,
    nextOffset: end.offset,
    timeMs: end.timeMs,
    fingerprintBefore: start.fingerprint,
    fingerprint: end.fingerprint,
    segmentNumber,
    position: start.position,
    end: end.position,
  };
}

function rejectOtherIncarnation({ name, log }: Topic, offset: number, consumer: string | null): never {
  const details = `topic=${name} offset=${offset} nextOffset=${log.nextOffset}`;
  const cause = 'The cluster was restored, the topic was recreated, or the checkpoint belongs to another topic';
  const advice =
    consumer === null
      ? 'To continue, read from "start", "now" or a time'
      : 'To continue, delete your checkpoint if you store one, reset the consumer to a point in time or to "start", and run it again';
  return reject(
    'INCARNATION_CHANGED',
    `the checkpoint does not match the topic's history: ${details}. ${cause}. ${advice}`,
  );
}
