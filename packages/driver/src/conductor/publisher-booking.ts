// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the memory reservation of a log ahead of its publishers, by a distance that follows their recent traffic. So a
 * busy stream has its whole window, and an idle one books little. Conductor only.
 */
import { type LogReservation, MIN_WINDOW_LENGTH } from './log-reservation.ts';

/** The shortest period over which traffic is counted. Timer ticks can come earlier than that. */
const MIN_PERIOD_NS = 500_000_000;

export class PublisherBooking {
  readonly reservation: LogReservation;
  /** How far the reservation should be ahead of the publishers. */
  leadLength: number;
  /** The position of the publishers at the start of the previous period. */
  recentPosition: number;
  readonly minLength: number;
  readonly #windowLength: number;
  readonly #leadFraction: number;
  #periodPosition: number;
  #periodEndNs = Number.NEGATIVE_INFINITY;

  /** @param leadFraction the part of the recent traffic that is booked ahead. */
  constructor(reservation: LogReservation, position: number, windowLength: number, leadFraction: number) {
    reservation.begin(position);
    this.reservation = reservation;
    this.recentPosition = position;
    this.minLength = Math.min(windowLength, MIN_WINDOW_LENGTH);
    this.#windowLength = windowLength;
    this.#leadFraction = leadFraction;
    this.#periodPosition = position;
    this.leadLength = this.#leadAt(position);
  }

  /** Books memory ahead of the publishers, as far as the limits allow. */
  extend(published: number): void {
    this.leadLength = this.#leadAt(published);
    this.reservation.onWritten(published);
    this.reservation.extend(published + this.minLength, published + this.leadLength, Number.POSITIVE_INFINITY);
  }

  /** Gives up the part of the reservation that the recent traffic does not justify. */
  onTick(published: number, consumed: number, nowNs: number): void {
    if (nowNs < this.#periodEndNs) {
      return;
    }
    const { reservation } = this;
    if (reservation.isShort && published === this.recentPosition && consumed >= reservation.end) {
      // All was sent, and yet no pages come free. The sender keeps them for retransmits until the stream moves on.
      reservation.raiseMinimum();
    }
    this.#periodEndNs = nowNs + MIN_PERIOD_NS;
    this.recentPosition = this.#periodPosition;
    this.#periodPosition = published;
    this.leadLength = reservation.mustGiveBack ? this.minLength : this.#leadAt(published);
    reservation.shorten(published + this.leadLength);
  }

  #leadAt(published: number): number {
    const earnedLength = Math.floor((published - this.recentPosition) * this.#leadFraction);
    return Math.min(Math.max(this.minLength, this.reservation.shareLength, earnedLength), this.#windowLength);
  }
}
