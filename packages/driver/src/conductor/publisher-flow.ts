// SPDX-License-Identifier: Apache-2.0
/**
 * The publisher's side of flow control, for IPC and network publications: reads the publisher's position from the log,
 * sets its limit, and zeroes consumed parts of the log before they are written again. Runs in every duty cycle of the
 * conductor.
 *
 * @hot
 */

import {
  FRAME_ALIGNMENT,
  hasEndOfStream,
  indexByPosition,
  ProducerPosition,
  scanTermBlock,
  TermCleaner,
} from '@aeron/codecs/internal';
import {
  AeronError,
  type AtomicBuffer,
  type AtomicCounter,
  fullFence,
  Int64Cell,
  withFields,
} from '@aeron/core/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { LogUsage } from './log-memory.ts';
import type { LogReservation } from './log-reservation.ts';
import { ReservationLookahead } from './reservation-lookahead.ts';
import { SubscribedFlow } from './subscribed-flow.ts';

/** The maximum bytes zeroed per update (about 1 ms of work). A consumer can advance by half a term at once. */
const CLEAN_STEP_LENGTH = 4 * 1024 * 1024;

export interface PublisherFlowFields {
  readonly log: Pick<MappedLog, 'terms' | 'metadata' | 'termLength'>;
  readonly initialTermId: number;
  /** How far the publisher may be ahead of the slowest consumer. */
  readonly windowLength: number;
  readonly publisherPosition: AtomicCounter;
  readonly publisherLimit: AtomicCounter;
  /** The log's memory reservation, if any. The publisher limit stays within the reservation. */
  readonly reservation?: LogReservation | undefined;
}

/** @source aeron-driver/NetworkPublication, aeron-driver/IpcPublication (updatePublisherPositionAndLimit) */
export abstract class PublisherFlow extends SubscribedFlow implements LogUsage {
  override readonly windowLength: number;
  /** Whether a Java or C client is publishing. Such clients write large messages without requesting memory first. */
  hasJavaOrCPublishers = false;
  /** Set when a publisher's memory request completes. The caller must wake the publishers, and clear this flag. */
  isMemoryRequestDone = false;
  protected readonly termLength: number;
  protected readonly producers: ProducerPosition;
  protected readonly limit = new Int64Cell();
  protected readonly cleaner: TermCleaner;
  private readonly scratchCell = new Int64Cell();
  private readonly terms: readonly AtomicBuffer[];
  private readonly metadata: AtomicBuffer;
  private readonly publisherPosition: AtomicCounter;
  private readonly publisherLimit: AtomicCounter;
  private readonly lookahead: ReservationLookahead | undefined;
  private isPaused = false;
  /** Whether at least `CLEAN_STEP_LENGTH` bytes remained to be zeroed after the last `cleanBehind`. */
  protected hasCleaningBacklog = false;

  /** @param lookaheadFraction how much memory to reserve ahead of the publisher, as a fraction of recent traffic. */
  constructor(fields: PublisherFlowFields, lookaheadFraction: number) {
    super();
    const { log, initialTermId, windowLength, publisherPosition, publisherLimit, reservation } = fields;
    this.windowLength = windowLength;
    this.termLength = log.termLength;
    this.terms = log.terms;
    this.metadata = log.metadata;
    this.producers = new ProducerPosition(log.metadata, log.termLength, initialTermId);
    this.publisherPosition = publisherPosition;
    this.publisherLimit = publisherLimit;
    const start = this.producers.value;
    this.limit.value = start;
    this.cleaner = new TermCleaner('publication', log.terms, start);
    publisherPosition.set(start);
    publisherLimit.set(start);
    this.lookahead =
      reservation && new ReservationLookahead({ reservation, log, position: start, windowLength, lookaheadFraction });
  }

  /** Whether the flow must be polled, because the log is being zeroed or an active stream is waiting for memory. */
  get needsPolling(): boolean {
    const { lookahead } = this;
    return (
      this.hasCleaningBacklog ||
      (lookahead?.reservation.isStarved === true && this.producers.value > lookahead.previousPeriodStartPosition)
    );
  }

  override get usableWindowLength(): number {
    const { lookahead } = this;
    return lookahead?.reservation.isStarved
      ? Math.max(this.limit.value - this.slowest, lookahead.minLength - lookahead.mtuLength)
      : this.windowLength;
  }

  protected override get readableEnd(): number {
    return this.producers.value;
  }

  protected override get maxKeptLength(): number {
    return (this.lookahead?.reservation.isStarved ? this.usableWindowLength : this.termLength) / 2;
  }

  /** @cold Adjusts the reservation to the recent traffic. Called at each timer tick, before `update`. */
  updateReservation(nowNs: number): void {
    if (this.lookahead?.onTick(this.samplePublisherPosition(), this.slowest, nowNs) === true) {
      this.isMemoryRequestDone = true;
    }
  }

  /** Advances the publisher limit, or closes the window if there are no consumers. Returns 1 if it did any work. */
  abstract update(hasConsumers: boolean): number;

  abstract neededPosition(): number;

  writtenPosition(): number {
    return this.samplePublisherPosition();
  }

  /**
   * Returns the end of the term that holds the limit or the publishers' position, whichever is further. Any number of
   * publishers can overshoot the limit concurrently, but none of them writes beyond its term.
   */
  maxWritablePosition(): number {
    return (Math.floor(Math.max(this.limit.value, this.producers.value) / this.termLength) + 1) * this.termLength;
  }

  onDiscarded(start: number, end: number): void {
    this.cleaner.skip(start, end);
  }

  /** @cold Pauses or resumes the publishers. While paused, they are back pressured regardless of their window. */
  setPaused(isPaused: boolean): void {
    this.isPaused = isPaused;
    this.publisherLimit.set(this.isHeldBack ? Math.min(this.limit.value, this.producers.value) : this.limit.value);
    // A full memory barrier, so that publishers see the new limit before their position is read again.
    fullFence();
  }

  /**
   * @cold Releases pages ahead of the publishers, which are back pressured in the meantime.
   * @returns false if the publishers have moved since the last sample. No pages are released in that case.
   * @throws AeronError LOG_BUFFER_CORRUPT if a message was written into the range despite the back pressure.
   */
  discardAhead(log: Pick<MappedLog, 'discard' | 'path'>, start: number, end: number): boolean {
    const published = this.producers.value;
    this.setPaused(true);
    try {
      if (this.samplePublisherPosition() !== published) {
        return false;
      }
      if (log.discard(start, end) && this.samplePublisherPosition() > start) {
        const details = withFields`path=${log.path} position=${this.producers.value} start=${start}`;
        throw new AeronError(
          'LOG_BUFFER_CORRUPT',
          withFields`a message was written while its log buffer pages were being released: ${details}: add the publication again, or use sparse=false`,
        );
      }
      return true;
    } finally {
      this.setPaused(false);
    }
  }

  /** Returns the position of the publisher and updates its counter. */
  samplePublisherPosition(): number {
    this.samplePublisher();
    return this.producers.value;
  }

  /** Reads the publisher's position into `producers` and its counter, and returns whether it moved. */
  protected samplePublisher(): boolean {
    const hasMoved = this.producers.sample();
    if (hasMoved) {
      this.scratchCell.value = this.producers.value;
      this.publisherPosition.setFrom(this.scratchCell);
    }
    return hasMoved;
  }

  /** @cold Returns `departedPosition` once, limited to the last sample of the publisher's position. */
  protected takeDepartedPosition(): number {
    const position = Math.min(this.departedPosition, this.producers.value);
    this.departedPosition = 0;
    return position;
  }

  /**
   * @cold Returns where the slowest subscriber is now, or without a subscriber, where the furthest one stopped. The
   * last update may be old, because reading does not wake the conductor.
   *
   * @param furthest the furthest position that the updates have seen.
   */
  protected sampleJoinPosition(furthest: number): number {
    const end = this.samplePublisherPosition();
    const position = this.hasSubscribers
      ? this.slowestPositionCappedAt(end)
      : Math.max(furthest, Math.min(this.departedPosition, end));
    return position - (position % FRAME_ALIGNMENT);
  }

  /** The end of the term's complete messages after `position`. Used if all subscribers are untethered and resting. */
  protected skipMessages(position: number): number {
    const offset = position % this.termLength;
    const term = this.terms[indexByPosition(position, this.termLength)] as AtomicBuffer;
    return position - offset + scanTermBlock(term, offset, this.termLength);
  }

  /** Stops the publisher by lowering the limit to the publisher's position. @returns that position. */
  lowerLimitToPosition(): number {
    this.limit.value = this.samplePublisherPosition();
    this.publisherLimit.setFrom(this.limit);
    return this.limit.value;
  }

  /**
   * Reserves memory ahead of the publisher, and lowers the publisher limit if it is beyond the reserved memory.
   *
   * @returns how far the publisher may be ahead of the slowest consumer.
   */
  protected reserveWindow(): number {
    const { lookahead } = this;
    if (lookahead === undefined) {
      return this.windowLength;
    }
    const { reservation } = lookahead;
    const shouldExtend =
      this.producers.value + lookahead.length > reservation.end || reservation.isStarved || lookahead.hasMemoryRequest;
    if (shouldExtend && lookahead.extend(this.producers.value, this.slowest)) {
      this.isMemoryRequestDone = true;
    }
    let end = reservation.end - lookahead.mtuLength;
    if (this.hasJavaOrCPublishers && lookahead.canMessageExceedMinWindow && reservation.isOverQuota) {
      end = Math.min(end, this.producers.value);
    }
    const window = Math.min(Math.max(end - this.slowest, 0), this.windowLength) | 0;
    if (end < this.limit.value) {
      this.setWindow(window);
    }
    return window;
  }

  /** Sets the limit `length` bytes after the slowest consumer. */
  protected setWindow(length: number): void {
    this.limit.value = this.slowest + length;
    if (!this.isHeldBack) {
      this.publisherLimit.setFrom(this.limit);
    }
  }

  /** A closing driver ends streams whose publishers are still open. Nobody would read their next messages. */
  private get isHeldBack(): boolean {
    return this.isPaused || hasEndOfStream(this.metadata);
  }

  /**
   * Zeroes the log up to the position `length` bytes behind the slowest consumer. One call zeroes at most
   * `CLEAN_STEP_LENGTH` bytes, within one term.
   */
  protected cleanBehind(length: number): void {
    this.cleaner.clean(Math.min(this.slowest - length - this.cleaner.position, CLEAN_STEP_LENGTH));
    this.hasCleaningBacklog = this.slowest - length - this.cleaner.position >= CLEAN_STEP_LENGTH;
  }
}
