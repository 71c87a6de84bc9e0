// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the booking of a log ahead of its publishers, by a distance that follows their recent traffic. So a busy stream
 * has its whole window, and an idle one books little. A publisher asks for the memory of a message that is longer than
 * that distance. Conductor only.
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

/** The publishers of a stream may always be this far ahead of its consumers, whatever other streams use. */
const MIN_WINDOW_LENGTH = 64 * 1024;
/** The shortest period over which traffic is counted. Timer ticks can come earlier than that. */
const MIN_PERIOD_NS = 500_000_000;

/** The least window, and one frame that begins at its end. */
export function minLookaheadBytes(windowLength: number, mtuLength: number): number {
  return Math.min(windowLength, MIN_WINDOW_LENGTH) + mtuLength;
}

export interface ReservationLookaheadFields {
  readonly reservation: LogReservation;
  readonly log: Pick<MappedLog, 'metadata' | 'termLength'>;
  readonly position: number;
  readonly windowLength: number;
  /** The part of the recent traffic that is booked ahead. */
  readonly lookaheadFraction: number;
}

export class ReservationLookahead {
  readonly reservation: LogReservation;
  /** How far the booking should be ahead of the publishers. */
  length: number;
  /** The position of the publishers at the start of the previous period. */
  recentPosition: number;
  readonly minLength: number;
  /** The publisher limit stays this far below the end of the booking, because any frame may begin below the limit. */
  readonly mtuLength: number;
  /** Whether one message can be longer than the least window. */
  readonly hasLongMessages: boolean;
  readonly #shared: SharedReservation;
  readonly #termLength: number;
  /** With this lead, no message that the publisher limit admits has to ask. */
  readonly #maxLength: number;
  readonly #lookaheadFraction: number;
  #periodPosition: number;
  #periodEndNs = Number.NEGATIVE_INFINITY;
  /** The end of the last message that was booked on request. */
  #messageEnd = 0;
  #hasGranted = false;
  /** The number of successive periods that have ended with a request that did not fit. */
  #rejectedPeriodCount = 0;

  constructor({ reservation, log, position, windowLength, lookaheadFraction }: ReservationLookaheadFields) {
    reservation.begin(position);
    this.reservation = reservation;
    this.recentPosition = position;
    this.mtuLength = mtuLength(log.metadata);
    this.minLength = minLookaheadBytes(windowLength, this.mtuLength);
    const maxMessageLength = computeMaxMessageLength(log.termLength);
    this.hasLongMessages = maxMessageLength > MIN_WINDOW_LENGTH;
    this.#shared = new SharedReservation(log.metadata);
    this.#termLength = log.termLength;
    const maxFramedLength = computeFragmentedFrameLength(maxMessageLength, this.mtuLength - DATA_HEADER_BLOCK_LENGTH);
    this.#maxLength = windowLength + Math.max(maxFramedLength, this.mtuLength);
    this.#lookaheadFraction = lookaheadFraction;
    this.#periodPosition = position;
    this.length = this.#lengthAt(position);
    this.#show();
  }

  /** Whether a publisher waits for the memory of a message. */
  get hasRequest(): boolean {
    return this.#shared.requestedLength > 0;
  }

  /**
   * Books memory ahead of the publishers, as far as the limits allow.
   *
   * @returns whether a request was granted, so that its publisher must be woken.
   */
  extend(published: number, consumed: number): boolean {
    const { reservation } = this;
    this.length = this.#lengthAt(published);
    reservation.onWritten(published);
    reservation.extend(published + this.minLength, published + this.length, Number.POSITIVE_INFINITY);
    const requestedLength = this.#shared.requestedLength;
    const messageEnd = published + Math.min(requestedLength, this.#termLength);
    const isGranted =
      requestedLength > 0 && reservation.tryReserveMessage(messageEnd, published - consumed > this.minLength);
    if (isGranted) {
      this.#messageEnd = messageEnd;
      this.#hasGranted = true;
      this.#rejectedPeriodCount = 0;
    }
    this.#show();
    if (isGranted) {
      this.#shared.endRequest(requestedLength);
    }
    return isGranted;
  }

  /**
   * Gives up the part of the booking that the recent traffic does not justify.
   *
   * @returns whether a request was dropped, so that its publisher must be woken. One that still waits then asks again.
   */
  onTick(published: number, consumed: number, nowNs: number): boolean {
    if (nowNs < this.#periodEndNs) {
      return false;
    }
    const { reservation } = this;
    const isStuck = published === this.recentPosition && consumed >= reservation.end - this.mtuLength;
    if (reservation.isShort && isStuck) {
      // All was sent, and yet no pages come free. The sender keeps them for retransmits until the stream moves on.
      reservation.raiseMinimum();
    }
    this.#periodEndNs = nowNs + MIN_PERIOD_NS;
    this.recentPosition = this.#periodPosition;
    this.#periodPosition = published;
    const { mustReleasePages } = reservation;
    this.length = mustReleasePages ? this.minLength : this.#lengthAt(published);
    if (mustReleasePages && !this.#hasGranted) {
      this.#messageEnd = 0; // its publisher has had a whole period to write it
    }
    this.#hasGranted = false;
    reservation.shrink(Math.max(published + this.length, this.#messageEnd));
    const isDropped = this.#dropRequest();
    this.#show();
    return isDropped;
  }

  #dropRequest(): boolean {
    const requestedLength = this.#shared.requestedLength;
    const isRejected = requestedLength > 0 && this.reservation.isShort;
    this.#rejectedPeriodCount = isRejected ? this.#rejectedPeriodCount + 1 : 0;
    if (this.#rejectedPeriodCount === 2) {
      this.reservation.owner.onLongWait(requestedLength);
    }
    if (isRejected) {
      this.#shared.endRequest(requestedLength);
    }
    return isRejected;
  }

  #show(): void {
    const { end, isShort } = this.reservation;
    if (end !== Number.POSITIVE_INFINITY) {
      this.#shared.publish(end, isShort || this.#rejectedPeriodCount > 0);
    }
  }

  #lengthAt(published: number): number {
    const trafficLength = Math.floor((published - this.recentPosition) * this.#lookaheadFraction);
    return Math.min(Math.max(this.minLength, this.reservation.fairShareBytes, trafficLength), this.#maxLength);
  }
}
