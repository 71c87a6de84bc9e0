// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated state of one topic's messages. This class writes the topic's files but never reads them, because disk
 * corruption must not change a replicated result. See docs/internals/typed-services.md#topics.
 */

import type { ServiceFiles } from '@aeron/cluster';
import { type EntryTime, FILE_BLOCK_HEADER_BYTES } from '@aeron/cluster/internal';
import { assert, fail, mixHashWord } from '@aeron/core/internal';
import { type Loss, mergeLosses, type TopicCursor } from '@aeron/service-protocol/internal';
import { BATCH_HEADER_LENGTH, batchHeaderOf, countWhile, indexWithBatch, itemAt } from './segment-format.ts';

const FILE_PAGE_LENGTH = 4096;
const MAX_SEGMENT_LENGTH = 32 * 1024 ** 2;
/** Retention deletes only complete segments, so `maxBytes` or `maxAgeMs` should span about this many segments. */
const SEGMENTS_PER_LIMIT = 8;
const EMPTY_INDEX: Uint8Array = new Uint8Array(0);

export type TopicWriteFileOps = Pick<ServiceFiles, 'append' | 'delete' | 'abandon'>;

export interface FingerprintedCursor extends TopicCursor {
  readonly fingerprint: number;
}

interface Segment {
  readonly firstOffset: number;
  readonly firstTimeMs: number;
  /** The fingerprint of the cursor just before the segment's first message. */
  readonly fingerprint: number;
  lastTimeMs: number;
  /** The total size of the segment's batches in bytes, excluding the segment's index. */
  length: number;
  /** The length of the segment's index; 0 for the active segment. */
  indexLength: number;
}

/** The state of a topic's log in a snapshot, except for its segments. */
export interface LogScalars {
  readonly topicId: number;
  firstOffset: number;
  firstFingerprint: number;
  firstTimeMs: number;
  /** The time of the newest message that retention has deleted, or a later time; -1 if none was deleted. */
  deletedTimeMs: number;
  nextOffset: number;
  nextFingerprint: number;
  /** The offset index of the active segment. The array is replaced, never changed in place. */
  index: Uint8Array;
  /** The ranges that an operator accepted as lost, in file order. The array is replaced, never changed in place. */
  losses: readonly Loss[];
}

/** The new first message of a topic, after retention has deleted part of the oldest segment. */
export type Trim = Readonly<Pick<LogScalars, 'firstOffset' | 'firstFingerprint' | 'firstTimeMs' | 'deletedTimeMs'>>;

export type SegmentRow = readonly [
  firstOffset: number,
  firstTimeMs: number,
  fingerprint: number,
  lastTimeMs: number,
  length: number,
  indexLength: number,
];

export class TopicLog {
  readonly scalars: LogScalars;
  /** The total size of all segments, in bytes. */
  length = 0;
  readonly #files: TopicWriteFileOps;
  readonly #segments: Segment[] = [];

  constructor(files: TopicWriteFileOps, scalars: LogScalars, rows: readonly SegmentRow[] = []) {
    this.#files = files;
    this.scalars = scalars;
    for (const [firstOffset, firstTimeMs, fingerprint, lastTimeMs, length, indexLength] of rows) {
      this.#segments.push({ firstOffset, firstTimeMs, fingerprint, lastTimeMs, length, indexLength });
      this.length += length + indexLength;
    }
  }

  /** Returns the scalars of an empty topic. `fingerprint` distinguishes it from an earlier topic with the same name. */
  static emptyScalars(topicId: number, fingerprint: number): LogScalars {
    return {
      topicId,
      firstOffset: 0,
      firstFingerprint: fingerprint,
      firstTimeMs: 0,
      deletedTimeMs: -1,
      nextOffset: 0,
      nextFingerprint: fingerprint,
      index: EMPTY_INDEX,
      losses: [],
    };
  }

  get firstOffset(): number {
    return this.scalars.firstOffset;
  }

  get nextOffset(): number {
    return this.scalars.nextOffset;
  }

  /** The cursor after the newest message. */
  get end(): FingerprintedCursor {
    return { offset: this.scalars.nextOffset, fingerprint: this.scalars.nextFingerprint };
  }

  get segments(): readonly Readonly<Segment>[] {
    return this.#segments;
  }

  get isEmpty(): boolean {
    return this.firstOffset === this.nextOffset;
  }

  /** The approximate disk space of the topic's files, including one page of overhead per file. */
  get diskBytes(): number {
    return this.length + FILE_PAGE_LENGTH * this.#segments.length;
  }

  /** The offset after the last message of the oldest segment. */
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

  /** Appends the records as one batch. @returns the checksum of the batch. */
  append(
    records: Uint8Array,
    count: number,
    { nowMs, logPosition }: EntryTime,
    limits: { readonly maxAgeMs: number | null; readonly maxBytes: number | null },
  ): number {
    const { scalars } = this;
    const segment = this.#segmentFor(nowMs, limits);
    const start = {
      offset: scalars.nextOffset,
      timeMs: nowMs,
      position: segment.length,
      fingerprint: scalars.nextFingerprint,
    };
    scalars.index = indexWithBatch(scalars.index, start);
    // Don't hash the records: any caller can read fingerprints, and could use them to guess hidden events.
    const fingerprint = mixHashWord(mixHashWord(mixHashWord(scalars.nextFingerprint, nowMs), logPosition), count) >>> 0;
    const checksum = this.#files.append(this.fileNameOf(segment), batchHeaderOf(start, count, fingerprint), records);
    const length = FILE_BLOCK_HEADER_BYTES + BATCH_HEADER_LENGTH + records.length;
    segment.length += length;
    segment.lastTimeMs = nowMs;
    this.length += length;
    scalars.firstTimeMs = this.isEmpty ? nowMs : scalars.firstTimeMs;
    scalars.nextOffset += count;
    scalars.nextFingerprint = fingerprint;
    return checksum;
  }

  /** Deletes the segments that end at or before the offset. */
  deleteBefore(offset: number): void {
    const { scalars } = this;
    const segments = this.#segments;
    while (segments.length > 0 && this.oldestSegmentEnd <= offset) {
      const oldest = segments.shift() ?? fail('the topic has no segment');
      this.#files.delete(this.fileNameOf(oldest));
      this.length -= oldest.length + oldest.indexLength;
      scalars.deletedTimeMs = oldest.lastTimeMs;
      scalars.firstOffset = segments[0]?.firstOffset ?? scalars.nextOffset;
      scalars.firstFingerprint = segments[0]?.fingerprint ?? scalars.nextFingerprint;
      scalars.firstTimeMs = segments[0]?.firstTimeMs ?? 0;
      scalars.index = segments.length === 0 ? EMPTY_INDEX : scalars.index;
      scalars.losses = scalars.losses.filter(({ segmentOffset }) => segmentOffset !== oldest.firstOffset);
    }
  }

  /** Makes the oldest messages unreadable. Their bytes stay on the disk until their segment is deleted. */
  trim(trim: Trim): void {
    const isInOldestSegment = trim.firstOffset >= this.firstOffset && trim.firstOffset <= this.oldestSegmentEnd;
    assert(
      isInOldestSegment,
      'the new first offset must be in the oldest segment, and must not be below the current one',
    );
    Object.assign(this.scalars, trim);
  }

  /** Returns the first offset after the segments whose messages were all stored before `timeMs`. */
  endOfSegmentsBefore(timeMs: number): number {
    return this.#segments.find(({ lastTimeMs }) => lastTimeMs >= timeMs)?.firstOffset ?? this.nextOffset;
  }

  /** Returns the index in `segments` of the segment that contains the offset. */
  segmentNumberOf(offset: number): number {
    const segments = this.#segments;
    return countWhile(segments.length, (at) => itemAt(segments, at).firstOffset <= offset) - 1;
  }

  /** Whether the lost range lies within an existing segment, and has that segment's fingerprint. */
  containsLostRange({ segmentOffset, segmentFingerprint, position, end, firstOffset, nextOffset }: Loss): boolean {
    const at = this.segmentNumberOf(segmentOffset);
    const segment = this.#segments[at];
    const endOffset = this.#segments[at + 1]?.firstOffset ?? this.nextOffset;
    return (
      segment?.firstOffset === segmentOffset &&
      segment.fingerprint === segmentFingerprint &&
      position < end &&
      end <= segment.length + segment.indexLength &&
      segmentOffset <= firstOffset &&
      firstOffset <= nextOffset &&
      nextOffset <= endOffset
    );
  }

  /** Marks a range as lost: it is never read again, even from an intact copy. Requires `containsLostRange(loss)`. */
  abandon(loss: Loss): void {
    this.#files.abandon(this.fileNameOf({ firstOffset: loss.segmentOffset }), loss.position, loss.end);
    this.scalars.losses = mergeLosses([...this.scalars.losses, loss]);
  }

  lossAt(offset: number): Loss | undefined {
    const { losses } = this.scalars;
    const loss = losses[countWhile(losses.length, (at) => itemAt(losses, at).nextOffset <= offset)];
    return loss !== undefined && loss.firstOffset <= offset ? loss : undefined;
  }

  /** Returns the first offset at or after `offset` that was not accepted as lost, or the end of the topic. */
  skipLost(offset: number): number {
    let next = offset;
    for (let loss = this.lossAt(next); loss !== undefined; loss = this.lossAt(next)) {
      next = loss.nextOffset;
    }
    return next;
  }

  /** The number of messages from this offset on that were accepted as lost. */
  lostCountFrom(offset: number): number {
    const countOf = (loss: Loss): number => Math.max(0, loss.nextOffset - Math.max(offset, loss.firstOffset));
    return this.scalars.losses.reduce((sum, loss) => sum + countOf(loss), 0);
  }

  fileNameOf({ firstOffset }: Pick<Segment, 'firstOffset'>): string {
    return `topic-${this.scalars.topicId}-${firstOffset}.seg`;
  }

  #segmentFor(nowMs: number, { maxAgeMs, maxBytes }: Parameters<TopicLog['append']>[3]): Segment {
    const { scalars } = this;
    const last = this.#segments.at(-1);
    if (last !== undefined) {
      const maxLength = Math.min(MAX_SEGMENT_LENGTH, (maxBytes ?? Number.POSITIVE_INFINITY) / SEGMENTS_PER_LIMIT);
      const maxSpanMs = (maxAgeMs ?? Number.POSITIVE_INFINITY) / SEGMENTS_PER_LIMIT;
      // Don't roll segments by age while a consumer blocks retention, because small segments would pile up.
      const isRetentionBlocked = nowMs - scalars.firstTimeMs > 2 * (maxAgeMs ?? 0);
      if (last.length < maxLength && (nowMs - last.firstTimeMs < maxSpanMs || isRetentionBlocked)) {
        return last;
      }
      this.#files.append(this.fileNameOf(last), scalars.index);
      last.indexLength = FILE_BLOCK_HEADER_BYTES + scalars.index.length;
      this.length += last.indexLength;
    }
    const { nextOffset: firstOffset, nextFingerprint: fingerprint } = scalars;
    const segment = { firstOffset, firstTimeMs: nowMs, fingerprint, lastTimeMs: nowMs, length: 0, indexLength: 0 };
    this.#segments.push(segment);
    scalars.index = EMPTY_INDEX;
    return segment;
  }
}
