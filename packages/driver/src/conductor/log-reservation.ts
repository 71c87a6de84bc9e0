// SPDX-License-Identifier: Apache-2.0
/**
 * The memory that is booked for one log. A sparse log may be written only up to the end of its reservation, and memory
 * is booked before a reservation is extended. The logs of peers have one, and under a memory limit all logs do.
 * Conductor only.
 *
 *     given back ┐         written     reserved
 *     ───────────┴────────────┼─────────────┼────▶ position
 *                └───────── booked ─────────┘
 */
import type { MemoryBudget, Purpose } from './memory-budget.ts';

const TERM_COUNT = 3;
/** A message may take an eighth of a term. */
const MESSAGES_PER_TERM = 8;
/**
 * A reservation is extended by more than is needed, so that it is extended less often. The extra is a quarter of the
 * booked length, up to this maximum.
 */
const MAX_EXTRA_LENGTH = 1024 * 1024;
/**
 * Every stream is guaranteed a window of this length, whatever other streams use, so it never stalls. The window holds
 * two frames of the maximum length.
 */
export const MIN_WINDOW_LENGTH = 128 * 1024;

export interface LogWish {
  readonly termLength: number;
  readonly isSparse: boolean;
  /** How far the writer may be ahead of the reader. */
  readonly windowLength: number;
}

/** The limits of the peer that a log is charged to. */
export interface PeerAccount {
  readonly isTrusted: boolean;
  /** @param canGiveBack whether the log can give pages back to the file system. */
  mayGrow(length: number, canGiveBack: boolean): boolean;
  /** A negative length releases memory. */
  book(length: number): void;
  /** Called when the stream begins to be slowed down. */
  onShort(): void;
  close(): void;
}

export interface LogReservationFields extends LogWish {
  /** The length of the file. */
  readonly logLength: number;
  readonly pageLength: number;
  readonly peer: PeerAccount | undefined;
  readonly budget: MemoryBudget | undefined;
}

export class LogReservation {
  /** The log may be written below this position. */
  end = Number.POSITIVE_INFINITY;
  /** Whether the stream has less room than it needs. */
  isShort = false;
  /** The bytes booked for the log's terms. */
  length: number;
  /** Called each time that `extend` leaves the stream with less room than it needs. */
  onShort: () => void = () => undefined;
  /** Called when the stream may have more or less room than at its last update. */
  onRoomChange: () => void = () => undefined;
  /** Present under a memory limit. */
  readonly budget: MemoryBudget | undefined;
  readonly #peer: PeerAccount | undefined;
  readonly #pageLength: number;
  readonly #hasLongMessages: boolean;
  readonly #ringLength: number;
  #minLength: number;
  /** The booked bytes that have been written. */
  #heldLength = 0;
  /**
   * The bytes booked in addition to `length`: the metadata, and the page at the reserved position, which subscribers
   * read.
   */
  readonly #otherLength: number;
  /** The pages below this position were given back. */
  #start = 0;
  #canGiveBack = true;
  #isClosed = false;

  constructor({ logLength, pageLength, peer, budget, ...wish }: LogReservationFields) {
    this.budget = budget;
    this.#peer = peer;
    this.#pageLength = pageLength;
    this.#hasLongMessages = wish.isSparse && wish.termLength / MESSAGES_PER_TERM > MIN_WINDOW_LENGTH;
    this.#ringLength = TERM_COUNT * wish.termLength;
    // Add two pages, because a window can begin and end in the middle of a page.
    const windowLength = this.#pageUp(Math.min(wish.windowLength, MIN_WINDOW_LENGTH)) + 2 * pageLength;
    this.#minLength = wish.isSparse ? Math.min(windowLength, this.#ringLength) : this.#ringLength;
    this.#otherLength = logLength - this.#ringLength + pageLength;
    this.length = this.#minLength;
  }

  get bookedLength(): number {
    return this.length + this.#otherLength;
  }

  /** The bytes that the log may book without having shown that it needs them. */
  get shareLength(): number {
    return this.#isTrusted ? (this.budget?.shareLength ?? 0) : 0;
  }

  /** Whether the log must give back pages even if its stream is fast, because it or another log needs the memory. */
  get mustGiveBack(): boolean {
    return this.isShort || (this.budget?.isTight === true && this.length > this.budget.shareLength);
  }

  /** Whether the publishers must wait, because no memory is left for a message that passes the reservation. */
  get isSuspended(): boolean {
    return this.#hasLongMessages && this.budget?.isOverdrawn === true;
  }

  get #isTrusted(): boolean {
    return this.#peer?.isTrusted !== false;
  }

  /** Books the first window, or the whole log if it is not sparse. The caller has checked that it fits. */
  open(): void {
    this.budget?.logs.add(this);
    this.#charge(this.bookedLength);
    this.#hold(this.#otherLength + (this.length === this.#ringLength ? this.length : 0));
  }

  /** Starts the reservation at `position`. From now on, the log is written only up to the end of the reservation. */
  begin(position: number): void {
    if (this.#minLength < this.#ringLength) {
      this.#start = position - (position % this.#pageLength);
      this.end = this.#start + this.#minLength;
    }
  }

  /**
   * Moves the end of the reservation forward, as far as the limits allow.
   *
   * @param neededEnd the position that the reservation must reach, or else the stream is slowed down.
   * @param wantedEnd the position that the reservation should reach if there is enough memory.
   * @param maxLength the most bytes by which the log may grow beyond its first window.
   */
  extend(neededEnd: number, wantedEnd: number, maxLength: number): void {
    const extraLength = Math.min(this.length / 4, MAX_EXTRA_LENGTH);
    const hasEarnedAll = !this.#canGiveBack || this.#minLength + maxLength >= this.#ringLength;
    const earnedEnd = hasEarnedAll ? Number.POSITIVE_INFINITY : this.#start + this.#minLength + maxLength;
    const bestEnd = Math.min(Math.max(neededEnd, wantedEnd) + extraLength, earnedEnd);
    if (!this.#tryMoveBetween(Math.min(neededEnd, earnedEnd), bestEnd)) {
      // The booked length would be too much. It covers a message that has passed the end, and would admit the next.
      this.end = Math.max(this.end, this.#start + this.#minLength);
    }
    const wasShort = this.isShort;
    this.isShort = this.end < neededEnd;
    if (this.isShort) {
      this.onShort();
      if (!wasShort) {
        this.#peer?.onShort();
      }
    }
  }

  /** Moves the end back to `position`. The caller must lower the publisher limit, and `settle` releases the memory. */
  shorten(position: number): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.end = Math.min(this.end, this.#pageUp(position));
    }
  }

  /** Guarantees more memory to a stream that can't move on with what it has. It ranks with a new stream. */
  raiseMinimum(): void {
    for (let more = Math.max(this.length, MAX_EXTRA_LENGTH); more >= MIN_WINDOW_LENGTH; more /= 2) {
      if (this.#isTrusted && this.budget?.fits(more, 'stream') === true) {
        this.#minLength = Math.min(this.#pageUp(this.length + more), this.#ringLength);
        this.#book(this.#minLength);
        return;
      }
    }
  }

  /** Counts the pages below `position` as written. A message may have taken them beyond the end of the reservation. */
  onWritten(position: number): void {
    const length = Math.min(this.#pageUp(position) - this.#start, this.#ringLength);
    this.#hold(Math.max(this.#heldLength, length + this.#otherLength));
    this.#book(Math.max(this.length, length));
  }

  /**
   * Adjusts the booking to the memory that the log holds now.
   *
   * @param start the position below which the pages were given back.
   * @param usedEnd the end of the pages in use, which may lie beyond the end of the reservation.
   */
  settle(start: number, usedEnd: number, canGiveBack: boolean): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      if (this.isShort && start > this.#start) {
        this.onRoomChange();
      }
      this.#start = start;
      this.#hold(Math.min(usedEnd - start, this.#ringLength) + this.#otherLength);
      this.#canGiveBack = canGiveBack;
      this.#book(this.#lengthTo(Math.max(this.end, usedEnd)));
    }
  }

  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.budget?.logs.delete(this);
      this.#hold(0);
      this.#charge(-this.bookedLength);
      this.#peer?.close();
    }
  }

  #tryMoveBetween(leastEnd: number, bestEnd: number): boolean {
    let length = bestEnd - leastEnd;
    while (!this.#tryMove(leastEnd + length)) {
      if (length === 0) {
        return false;
      }
      length = length > MIN_WINDOW_LENGTH ? Math.floor(length / 4) : 0;
    }
    return true;
  }

  #tryMove(position: number): boolean {
    const end = this.#pageUp(position);
    const length = this.#lengthTo(end);
    if (length > this.length) {
      const more = length - this.length;
      if (
        this.#peer?.mayGrow(more, this.#canGiveBack) === false ||
        this.budget?.fits(more, this.#purposeOf(length)) === false
      ) {
        return false;
      }
      this.#book(length);
    }
    this.end = Math.max(this.end, end);
    return true;
  }

  #purposeOf(length: number): Purpose {
    if (!this.#canGiveBack) {
      return 'streamOfPeer'; // a refusal would stop the stream for good
    }
    if (length <= this.#minLength + (this.budget?.shareLength ?? 0)) {
      return 'growthWithinShare';
    }
    return this.#isTrusted ? 'growth' : 'growthOfPeer';
  }

  #book(length: number): void {
    this.#charge(length - this.length);
    this.length = length;
  }

  #charge(length: number): void {
    this.#peer?.book(length);
    this.budget?.book(length);
  }

  #hold(length: number): void {
    if (this.budget !== undefined) {
      this.budget.heldLength += length - this.#heldLength;
    }
    this.#heldLength = length;
  }

  #lengthTo(end: number): number {
    return Math.max(this.#minLength, Math.min(end - this.#start, this.#ringLength));
  }

  #pageUp(position: number): number {
    return Math.ceil(position / this.#pageLength) * this.#pageLength;
  }
}
