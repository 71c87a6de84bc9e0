// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a log's memory reservation ahead of its publishers. The distance, called the lookahead, depends on the
 * publishers' recent traffic, which is measured in periods between timer ticks. So a busy stream has memory for its
 * entire window, and an idle stream reserves little. A publisher must request the memory for a message that is larger
 * than the lookahead. Conductor only.
 */
import {
  computeFragmentedFrameLength,
  computeMaxMessageLength,
  DATA_HEADER_BLOCK_LENGTH,
  mtuLength,
  SharedReservation,
} from '@aeron/codecs/internal';
import type { MappedLog } from '../resources/mapped-log.ts';
import type { LogReservation } from './log-reservation.ts';

/** A stream's publishers may always be this far ahead of its consumers, however much memory other streams use. */
const MIN_WINDOW_LENGTH = 64 * 1024;
/** The minimum period over which traffic is measured. Timer ticks can be more frequent. */
const MIN_PERIOD_NS = 500_000_000;

/** Returns the minimum lookahead: the minimum window plus one frame. */
export function minLookaheadBytes(windowLength: number, mtuLength: number): number {
  return Math.min(windowLength, MIN_WINDOW_LENGTH) + mtuLength;
}

export interface ReservationLookaheadFields {
  readonly reservation: LogReservation;
  readonly log: Pick<MappedLog, 'metadata' | 'termLength'>;
  readonly position: number;
  readonly windowLength: number;
  /** The lookahead, as a fraction of the bytes published recently. */
  readonly lookaheadFraction: number;
}

export class ReservationLookahead {
  readonly reservation: LogReservation;
  /** How far the reservation should be ahead of the publishers. */
  length: number;
  /** The position of the publishers at the start of the previous measuring period. */
  previousPeriodStartPosition: number;
  readonly minLength: number;
  /** The publisher limit stays one MTU below the reservation's end, because a frame may start just below the limit. */
  readonly mtuLength: number;
  readonly canMessageExceedMinWindow: boolean;
  readonly #sharedReservation: SharedReservation;
  readonly #termLength: number;
  /** The maximum lookahead. It is large enough that no message within the publisher limit needs a memory request. */
  readonly #maxLength: number;
  readonly #lookaheadFraction: number;
  #periodStartPosition: number;
  #periodEndNs = Number.NEGATIVE_INFINITY;
  /** The end position of the last message for which a publisher requested memory, and got it. */
  #grantedMessageEnd = 0;
  #hasGrantedInPeriod = false;
  /** The number of consecutive measuring periods that ended with a memory request that could not be granted. */
  #rejectedPeriodCount = 0;

  constructor({ reservation, log, position, windowLength, lookaheadFraction }: ReservationLookaheadFields) {
    reservation.begin(position);
    this.reservation = reservation;
    this.previousPeriodStartPosition = position;
    this.mtuLength = mtuLength(log.metadata);
    this.minLength = minLookaheadBytes(windowLength, this.mtuLength);
    const maxMessageLength = computeMaxMessageLength(log.termLength);
    this.canMessageExceedMinWindow = maxMessageLength > MIN_WINDOW_LENGTH;
    this.#sharedReservation = new SharedReservation(log.metadata);
    this.#termLength = log.termLength;
    const maxFramedLength = computeFragmentedFrameLength(maxMessageLength, this.mtuLength - DATA_HEADER_BLOCK_LENGTH);
    this.#maxLength = windowLength + Math.max(maxFramedLength, this.mtuLength);
    this.#lookaheadFraction = lookaheadFraction;
    this.#periodStartPosition = position;
    this.length = this.#lookaheadAt(position);
    this.#publishReservation();
  }

  /** Whether a publisher has requested memory for a large message, and is still waiting. */
  get hasMemoryRequest(): boolean {
    return this.#sharedReservation.requestedLength > 0;
  }

  /** Extends the reservation ahead of the publishers. Returns whether memory was granted; if so, they must be woken. */
  extend(publisherPosition: number, consumerPosition: number): boolean {
    const { reservation } = this;
    this.length = this.#lookaheadAt(publisherPosition);
    reservation.onWritten(publisherPosition);
    reservation.extend(publisherPosition + this.minLength, publisherPosition + this.length, Number.POSITIVE_INFINITY);
    const requestedLength = this.#sharedReservation.requestedLength;
    const messageEnd = publisherPosition + Math.min(requestedLength, this.#termLength);
    const isGranted =
      requestedLength > 0 &&
      reservation.tryReserveMessage(messageEnd, publisherPosition - consumerPosition > this.minLength);
    if (isGranted) {
      this.#grantedMessageEnd = messageEnd;
      this.#hasGrantedInPeriod = true;
      this.#rejectedPeriodCount = 0;
    }
    this.#publishReservation();
    if (isGranted) {
      this.#sharedReservation.endRequest(requestedLength);
    }
    return isGranted;
  }

  /**
   * Shrinks the reservation to match the recent traffic.
   *
   * @returns whether a memory request was dropped, so that its publisher must be woken to retry.
   */
  onTick(publisherPosition: number, consumerPosition: number, nowNs: number): boolean {
    if (nowNs < this.#periodEndNs) {
      return false;
    }
    const { reservation } = this;
    const isStuck =
      publisherPosition === this.previousPeriodStartPosition && consumerPosition >= reservation.end - this.mtuLength;
    if (reservation.isStarved && isStuck) {
      // The stream is stuck: all data was sent, but the sender keeps the pages for retransmits until the stream
      // advances.
      reservation.raiseMinWindow();
    }
    this.#periodEndNs = nowNs + MIN_PERIOD_NS;
    this.previousPeriodStartPosition = this.#periodStartPosition;
    this.#periodStartPosition = publisherPosition;
    const { mustReleasePages } = reservation;
    this.length = mustReleasePages ? this.minLength : this.#lookaheadAt(publisherPosition);
    if (mustReleasePages && !this.#hasGrantedInPeriod) {
      this.#grantedMessageEnd = 0; // the publisher has had a full period to write the message
    }
    this.#hasGrantedInPeriod = false;
    reservation.shrink(Math.max(publisherPosition + this.length, this.#grantedMessageEnd));
    const isDropped = this.#dropUngrantedRequest();
    this.#publishReservation();
    return isDropped;
  }

  #dropUngrantedRequest(): boolean {
    const requestedLength = this.#sharedReservation.requestedLength;
    const isRejected = requestedLength > 0 && this.reservation.isStarved;
    this.#rejectedPeriodCount = isRejected ? this.#rejectedPeriodCount + 1 : 0;
    if (this.#rejectedPeriodCount === 2) {
      this.reservation.owner.onLongMemoryWait(requestedLength);
    }
    if (isRejected) {
      this.#sharedReservation.endRequest(requestedLength);
    }
    return isRejected;
  }

  #publishReservation(): void {
    const { end, isStarved } = this.reservation;
    if (end !== Number.POSITIVE_INFINITY) {
      this.#sharedReservation.publish(end, isStarved || this.#rejectedPeriodCount > 0);
    }
  }

  #lookaheadAt(publisherPosition: number): number {
    const trafficLength = Math.floor((publisherPosition - this.previousPeriodStartPosition) * this.#lookaheadFraction);
    return Math.min(Math.max(this.minLength, this.reservation.fairShareBytes, trafficLength), this.#maxLength);
  }
}
