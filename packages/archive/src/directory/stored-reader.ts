// SPDX-License-Identifier: Apache-2.0
/** Reads the messages of one recording from its files, with their times. */
import type { Message } from '@aeron/client';
import { copyMessage, Header } from '@aeron/client/internal';
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_SESSION_ID_OFFSET,
  missingBytesOf,
} from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { isMark } from '../common/clock-steps.ts';
import type { TimedOrigin } from '../common/pace.ts';
import { type TimeEntry, UNKNOWN_TIME } from '../common/time-entries.ts';
import type { MergedRecording, MergeInput } from '../common/time-merge.ts';
import type { SegmentStore } from '../storage/segment-store.ts';
import { TimeIndex } from '../storage/time-index.ts';
import type { RecordingExtent } from './directory-catalog.ts';
import { type Loss, StoredFrames } from './stored-frames.ts';

export interface StoredReaderOptions {
  /** A position, or a time. By default reading begins with the oldest data that still exists. */
  readonly from?: number | Date | undefined;
  /** Reading ends with the message that contains this position. */
  readonly end?: number | undefined;
  /** Called for data that is corrupt or was deleted. If it returns, reading continues after that data. */
  readonly onLoss: (loss: Loss) => void;
  /** The bytes of the deleted recordings before this one. */
  readonly deletedBytes?: number | undefined;
  /** The time of messages that have none. */
  readonly defaultTimeMs?: number | undefined;
}

export class StoredReader implements MergeInput {
  readonly recordingId: number;
  readonly descriptor: MergedRecording;
  readonly startPosition: number;
  readonly isFromStart: boolean;
  readonly deletedBytes: number;
  readonly startsBehind: boolean;
  readonly firstTimeMs: number;
  readonly hasTimes: boolean;
  isEnded = false;
  readonly #store: SegmentStore;
  readonly #extent: RecordingExtent;
  readonly #options: StoredReaderOptions;
  readonly #index: TimeIndex;
  readonly #header: Header;
  #frames: StoredFrames | undefined;
  #entries: readonly TimeEntry[];
  #entryIndex = 0;
  #origin: TimedOrigin | undefined;
  #fragments = AtomicBuffer.allocate(0);
  /** The length of the fragments so far; -1 while no message has begun. */
  #fragmentsLength = -1;
  #skippedBytes: number;
  #isStartFixed: boolean;

  constructor(store: SegmentStore, extent: RecordingExtent, options: StoredReaderOptions) {
    const { descriptor, endPosition } = extent;
    const { from = descriptor.startPosition } = options;
    this.recordingId = descriptor.recordingId;
    this.#store = store;
    this.#extent = { ...extent, endPosition: Math.min(endPosition, options.end ?? endPosition) };
    this.#options = options;
    this.#isStartFixed = options.from !== undefined;
    this.#index = new TimeIndex(store, descriptor, endPosition);
    this.startPosition = from instanceof Date ? this.#index.messagePositionAt(from.getTime()) : from;
    this.descriptor = descriptor;
    this.isFromStart = this.startPosition === descriptor.startPosition;
    this.startsBehind = this.#index.startsBehind;
    this.deletedBytes = options.deletedBytes ?? 0;
    this.#skippedBytes = this.deletedBytes + (this.isFromStart ? missingBytesOf(descriptor, from instanceof Date) : 0);
    this.#entries = this.#index.entriesAfter(this.startPosition).slice(0, 1);
    const firstTimeMs = this.#entries[0]?.timeMs ?? Number.MIN_SAFE_INTEGER;
    this.hasTimes = firstTimeMs !== UNKNOWN_TIME;
    this.firstTimeMs = this.hasTimes ? firstTimeMs : (options.defaultTimeMs ?? Number.MIN_SAFE_INTEGER);
    this.#header = new Header(descriptor.initialTermId, Math.log2(descriptor.termBufferLength));
    this.#header.buffer = AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH);
  }

  open(): boolean {
    if (this.#frames === undefined && !this.isEnded) {
      this.#frames = new StoredFrames(this.#store, this.#extent, this.startPosition, (loss) => this.#onLoss(loss));
    }
    return true;
  }

  fixStart(): void {
    this.#isStartFixed = true;
  }

  read(): Message | undefined {
    const frames = this.#frames;
    while (frames?.next()) {
      const message = frames.cursor.isPadding ? undefined : this.#addFrame(frames);
      const origin = message && this.#originAt(frames, message.position);
      if (message !== undefined && origin !== undefined) {
        message.origin = origin;
        message.markSkipped(this.#skippedBytes);
        this.#skippedBytes = 0;
        return message;
      }
    }
    this.close();
    return undefined;
  }

  close(): void {
    this.isEnded = true;
    this.#frames?.close();
    this.#frames = undefined;
    this.#fragments = AtomicBuffer.allocate(0);
  }

  #onLoss(loss: Loss): void {
    this.#fragmentsLength = -1;
    // Under a disk limit, the oldest data can go at any moment. Until a message was read, the start just moves.
    if (!(loss.isDeleted && this.#origin === undefined && !this.#isStartFixed)) {
      this.#options.onLoss(loss);
      this.#skippedBytes += loss.length;
    }
  }

  /** @returns the message, if the frame completes one. */
  #addFrame({ cursor: { buffer, offset, frameLength } }: StoredFrames): Message | undefined {
    const flags = buffer.getUint8(offset + DATA_HEADER_FLAGS_OFFSET);
    const [isFirst, isLast] = [(flags & DATA_HEADER_BEGIN_FLAG) !== 0, (flags & DATA_HEADER_END_FLAG) !== 0];
    const [payloadOffset, length] = [offset + DATA_HEADER_BLOCK_LENGTH, frameLength - DATA_HEADER_BLOCK_LENGTH];
    const header = this.#header;
    // A message has the reserved value of its first fragment, and the position of its last one.
    header.buffer.putBytes(0, buffer, offset, isFirst ? DATA_HEADER_BLOCK_LENGTH : DATA_HEADER_RESERVED_VALUE_OFFSET);
    header.buffer.putInt32(DATA_HEADER_SESSION_ID_OFFSET, this.#extent.descriptor.sessionId); // over the checksum
    const start = isFirst ? 0 : this.#fragmentsLength;
    this.#fragmentsLength = isLast || start < 0 ? -1 : start + length;
    if (isFirst && isLast) {
      return copyMessage(buffer, payloadOffset, length, header);
    }
    if (start < 0) {
      return undefined;
    }
    if (start + length > this.#fragments.capacity) {
      const larger = AtomicBuffer.allocate(2 * (start + length));
      larger.putBytes(0, this.#fragments, 0, start);
      this.#fragments = larger;
    }
    this.#fragments.putBytes(start, buffer, payloadOffset, length);
    return isLast ? copyMessage(this.#fragments, 0, start + length, header) : undefined;
  }

  /** @returns undefined if the archive has deleted the message and its time. */
  #originAt(frames: StoredFrames, position: number): TimedOrigin | undefined {
    let followsJump = this.#skipEntriesBefore(position);
    // The entries that follow the known ones are read first, because a mark may be among them.
    const knownEnd = this.#entries.at(-1)?.position ?? position;
    if (this.#entryIndex === this.#entries.length && knownEnd < position) {
      this.#entries = this.#index.storedEntriesAfter(knownEnd);
      this.#entryIndex = 0;
      followsJump = this.#skipEntriesBefore(position) || followsJump;
    }
    if (this.#entryIndex === this.#entries.length) {
      const entries = this.#index.storedEntriesAfter(position - 1);
      if (entries.length === 0 && frames.skipDeleted()) {
        return undefined;
      }
      this.#entries = entries.length > 0 ? entries : this.#index.entriesAfter(position - 1);
      this.#entryIndex = 0;
    }
    const { timeMs: storedMs } = this.#entries[this.#entryIndex] as TimeEntry;
    const timeMs = storedMs === UNKNOWN_TIME ? this.#options.defaultTimeMs : storedMs;
    if (this.#origin === undefined || this.#origin.timeMs !== timeMs) {
      this.#origin = { recordingId: this.recordingId, timeMs, followsJump };
    }
    return this.#origin;
  }

  /** @returns whether one of the skipped entries marks a jump of the clock. */
  #skipEntriesBefore(position: number): boolean {
    let hasJump = false;
    for (; (this.#entries[this.#entryIndex]?.position ?? position) < position; this.#entryIndex++) {
      hasJump ||= isMark(this.#entries[this.#entryIndex], 'JUMP');
    }
    return hasJump;
  }
}
