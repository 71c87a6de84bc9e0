// SPDX-License-Identifier: Apache-2.0
/**
 * What the driver and the subscribers with `latest=true` share. Flow control ignores such a subscriber, so the driver
 * may clear what it is reading. See docs/internals/transport.md#subscribers-that-nobody-waits-for.
 */
import { type AtomicBuffer, fenceBeforeAcquire, fullFence } from '@aeron/core/internal';
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_FLAGS_OFFSET,
  DATA_HEADER_TERM_ID_OFFSET,
} from '../protocol/generated/data-header.ts';
import { alignFrame, isPaddingFrame } from './frame-descriptor.ts';
import {
  LOG_METADATA_HAS_KEPT_POSITION_OFFSET,
  LOG_METADATA_INITIAL_TERM_ID_OFFSET,
  LOG_METADATA_KEPT_POSITION_OFFSET,
  LOG_METADATA_NEWEST_POSITION_OFFSET,
} from './generated/log-metadata.ts';
import { computeTermIdFromPosition, indexByPosition } from './position.ts';

/** The kept position of a log that keeps nothing. */
export const NOTHING_KEPT = 2 ** 62;

export interface ScannedLog {
  readonly terms: readonly AtomicBuffer[];
  readonly metadata: AtomicBuffer;
  readonly termLength: number;
}

/** The part of a log that is intact for those subscribers. Its fields are in metadata that Java Aeron does not use. */
export class KeptRange {
  readonly #metadata: AtomicBuffer;

  constructor(metadata: AtomicBuffer) {
    this.#metadata = metadata;
  }

  /** False if the driver does not know `latest=true`. */
  get isSupported(): boolean {
    return this.#metadata.getInt32Volatile(LOG_METADATA_HAS_KEPT_POSITION_OFFSET) === 1;
  }

  /** The start of a recent message, from which a reader can scan for the newest one. */
  get newestPosition(): number {
    return this.#metadata.getRoundedInt64Volatile(LOG_METADATA_NEWEST_POSITION_OFFSET);
  }

  /** Whether all that the caller has read so far, from `position` on, was intact. */
  includes(position: number): boolean {
    fenceBeforeAcquire();
    return this.#metadata.getRoundedInt64Volatile(LOG_METADATA_KEPT_POSITION_OFFSET) <= position;
  }

  /** The driver calls it before it clears anything below `keptPosition`. */
  publish(keptPosition: number, newestPosition: number): void {
    this.#metadata.putInt64Release(LOG_METADATA_NEWEST_POSITION_OFFSET, newestPosition);
    this.#metadata.putInt64Release(LOG_METADATA_KEPT_POSITION_OFFSET, keptPosition);
    this.#metadata.putInt32Release(LOG_METADATA_HAS_KEPT_POSITION_OFFSET, 1);
    fullFence();
  }
}

/** Follows the frame headers of a log to its newest complete message. Invalid data only ends a scan. */
export class NewestMessageScanner {
  /** The end of the frames that were scanned. */
  position = 0;
  /** The start of the message that the last frame left incomplete. Equal to `position` if there is none. */
  boundary = 0;
  /** The range of the newest complete message. It is empty if there is none. */
  newestStart = 0;
  newestEnd = 0;
  /** The bytes of padding that were scanned, in all and before the newest message. */
  paddingLength = 0;
  paddingLengthBeforeNewest = 0;
  readonly #log: ScannedLog;
  readonly #initialTermId: number;

  constructor(log: ScannedLog, position: number) {
    this.#log = log;
    this.#initialTermId = log.metadata.getInt32(LOG_METADATA_INITIAL_TERM_ID_OFFSET);
    this.restartAt(position);
  }

  restartAt(position: number): void {
    this.position = this.boundary = this.newestStart = this.newestEnd = position;
  }

  /** Scans the committed frames that start before `limit`. */
  scan(limit: number): void {
    const { terms, termLength } = this.#log;
    while (this.position < limit) {
      const term = terms[indexByPosition(this.position, termLength)] as AtomicBuffer;
      const termId = computeTermIdFromPosition(this.position, termLength, this.#initialTermId);
      const termBegin = this.position - (this.position % termLength);
      const endOffset = Math.min(limit - termBegin, termLength);
      for (let offset = (this.position - termBegin) | 0; offset < endOffset;) {
        const frameLength = term.getInt32Volatile(offset);
        if (
          frameLength < DATA_HEADER_BLOCK_LENGTH ||
          frameLength > termLength - offset ||
          term.getInt32(offset + DATA_HEADER_TERM_ID_OFFSET) !== termId
        ) {
          return;
        }
        this.#onFrame(term, offset, alignFrame(frameLength));
        offset += alignFrame(frameLength);
      }
    }
  }

  #onFrame(term: AtomicBuffer, offset: number, length: number): void {
    const start = this.position;
    const flags = term.getUint8(offset + DATA_HEADER_FLAGS_OFFSET);
    this.position = start + length;
    if (isPaddingFrame(term, offset)) {
      this.paddingLength += length;
      this.boundary = this.position;
    } else if ((flags & DATA_HEADER_BEGIN_FLAG) === 0 && this.boundary === start) {
      this.boundary = this.position; // the rest of a message whose start was not scanned
    } else {
      const messageStart = (flags & DATA_HEADER_BEGIN_FLAG) === 0 ? this.boundary : start;
      const isComplete = (flags & DATA_HEADER_END_FLAG) !== 0;
      this.boundary = isComplete ? this.position : messageStart;
      if (isComplete) {
        this.newestStart = messageStart;
        this.newestEnd = this.position;
        this.paddingLengthBeforeNewest = this.paddingLength;
      }
    }
  }
}
