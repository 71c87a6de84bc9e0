// SPDX-License-Identifier: Apache-2.0
/**
 * The memory that is booked for one log. A sparse log may be written only up to the end of its booking, and that end
 * moves only as far as the owner's quota and the budget allow. Conductor only.
 *
 *     given back ┐         written       end
 *     ───────────┴────────────┼───────────┼────▶ position
 *                ├─── used ───┘           │
 *                └──────── booked ────────┘
 */

import { PARTITION_COUNT } from '@aeron/codecs/internal';
import { assert } from '@aeron/core/internal';
import { assertPartsFit, type MemoryBudget, type MemoryLengths, type ReservationPurpose } from './memory-budget.ts';

/**
 * A booking is extended by more than is needed, so that it is extended less often. The extra is a quarter of the used
 * length, up to this maximum.
 */
const MAX_EXTRA_LENGTH = 1024 * 1024;
/** A booking that does not fit is tried again with less, down to this length. */
const MIN_STEP_LENGTH = 128 * 1024;
/** The conductor, the sender or the receiver, and a client each map a log, with page tables of their own. */
const MAPPING_COUNT = 3;
const PAGE_TABLE_ENTRY_LENGTH = 8;
const NO_MEMORY: MemoryLengths = { reserved: 0, used: 0, ahead: 0, requested: 0 };

export interface LogRequirements {
  readonly termLength: number;
  readonly isSparse: boolean;
  /** What the stream needs in order to move at all. That much stays booked, so it never waits for other streams. */
  readonly minWindowLength: number;
}

/** Why a log needs more memory: to be faster, for a long message behind unread ones, or for a long message alone. */
export type ReservationReason = 'growth' | 'backlog' | 'message';

/** Whoever a log is charged to: a peer, or the clients of the driver. */
export interface LogOwner {
  readonly isTrusted: boolean;
  /** Whether more was written for this owner than it may book. */
  isOverQuota(): boolean;
  /** Whether the owner would still have only a small part of its quota with `length` more bytes. */
  isWellUnderQuota(length: number): boolean;
  /** Whether the owner's quota allows `length` more bytes. */
  mayReserve(length: number, reason: ReservationReason): boolean;
  /** A negative length frees memory. */
  reserve(length: number): void;
  /** Reserves memory for page tables. A negative length releases it. */
  reservePageTables(length: number): void;
  /** Called when the stream begins to be slowed down. */
  onStarved(): void;
  /** Called when a publisher has waited for a while for the memory of a message with this length. */
  onLongWait(length: number): void;
  close(): void;
}

export interface LogReservationFields extends LogRequirements {
  /** The length of the file. */
  readonly logLength: number;
  readonly pageLength: number;
  /** The length of one page table, which is that of the machine's pages. */
  readonly pageTableLength: number;
  readonly owner: LogOwner;
  readonly budget: MemoryBudget;
}

export class LogReservation {
  /**
   * The page tables that the mappings of the log need once it has been written all through. They are no part of the
   * file system, and the kernel keeps them until the log is unmapped, even if all pages were given back.
   */
  pageTablesLength: number;
  /** The log may be written below this position. */
  end = Number.POSITIVE_INFINITY;
  /** Whether the stream has less room than it needs. */
  isShort = false;
  /** Called each time that the stream gets less room than it needs. */
  onStarved: () => void = () => undefined;
  /** Called when a stream that is short of memory has given pages back. */
  onPagesReleased: () => void = () => undefined;
  readonly owner: LogOwner;
  readonly #budget: MemoryBudget;
  readonly #pageLength: number;
  readonly #pageTableLength: number;
  readonly #ringLength: number;
  /** The metadata, and the page at the end of the booking, which subscribers read. */
  readonly #otherLength: number;
  #minLength: number;
  /** The booked bytes of the terms. */
  #length: number;
  /** The used bytes of the terms. */
  #usedLength: number;
  /** The end of the last message for which more memory was booked, until the next call of `shrink`. */
  #messageEnd = 0;
  #charged = NO_MEMORY;
  #firstPosition = 0;
  /** The pages below this position were given back. */
  #start = 0;
  #canReleasePages = true;
  #isClosed = false;

  constructor({ logLength, pageLength, pageTableLength, owner, budget, ...wish }: LogReservationFields) {
    this.owner = owner;
    this.#budget = budget;
    this.#pageLength = pageLength;
    this.#pageTableLength = pageTableLength;
    this.#ringLength = PARTITION_COUNT * wish.termLength;
    // Add two pages, because a window can begin and end in the middle of a page.
    const windowLength = this.#alignUpToPage(wish.minWindowLength) + 2 * pageLength;
    this.#minLength = wish.isSparse ? Math.min(windowLength, this.#ringLength) : this.#ringLength;
    this.#otherLength = logLength - this.#ringLength + pageLength;
    this.#length = this.#minLength;
    this.#usedLength = wish.isSparse ? 0 : this.#ringLength;
    this.pageTablesLength = this.#pageTableBytesUpTo(Number.POSITIVE_INFINITY);
  }

  get reservedBytes(): number {
    return this.#length + this.#otherLength;
  }

  get usedLength(): number {
    return this.#usedLength;
  }

  /** The bytes that the log may book without having shown that it needs them. */
  get fairShareBytes(): number {
    const { fairShareBytes, spareFairShareBytes } = this.#budget;
    return this.owner.isTrusted ? Math.min(fairShareBytes, this.#charged.ahead + spareFairShareBytes) : 0;
  }

  /** Whether the log must give back pages even if its stream is fast, because it or another log needs the memory. */
  get mustReleasePages(): boolean {
    return this.isShort || (this.#budget.isShort && this.#length > this.#budget.fairShareBytes);
  }

  /** Whether a message that is written beyond the end of the booking would add to a debt of the owner. */
  get isOverQuota(): boolean {
    return this.#minLength < this.#ringLength && this.owner.isOverQuota();
  }

  get #requestedLength(): number {
    const unusedLength = this.#length - this.#usedLength;
    return Math.max(Math.min(this.#messageEnd - this.#start - this.#usedLength, unusedLength), 0);
  }

  /** Books the least window, or the whole log if it is not sparse. The caller has checked that it fits. */
  open(): void {
    this.#budget.logCount++;
    this.owner.reservePageTables(this.pageTablesLength);
    this.#charge();
  }

  /** Starts the booking at `position`. From now on, the log is written only up to the end of the booking. */
  begin(position: number): void {
    if (this.#minLength < this.#ringLength) {
      this.#start = position - (position % this.#pageLength);
      this.#firstPosition = this.#start;
      this.end = this.#start + this.#minLength;
    }
  }

  /**
   * Moves the end of the booking forward, as far as the limits allow.
   *
   * @param neededEnd the position that the booking must reach, or else the stream is slowed down.
   * @param targetEnd the position that the booking should reach if there is enough memory.
   * @param maxLength the most bytes by which the log may grow beyond its least window.
   */
  extend(neededEnd: number, targetEnd: number, maxLength: number): void {
    const extraLength = Math.min(this.#usedLength / 4, MAX_EXTRA_LENGTH);
    const isUnbounded = !this.#canReleasePages || this.#minLength + maxLength >= this.#ringLength;
    const maxEnd = isUnbounded ? Number.POSITIVE_INFINITY : this.#start + this.#minLength + maxLength;
    const bestEnd = Math.min(Math.max(neededEnd, targetEnd) + extraLength, maxEnd);
    if (!this.#tryMoveEndBetween(Math.min(neededEnd, maxEnd), bestEnd)) {
      // The booked length would be too much. It covers a message that has passed the end, and would admit the next.
      this.#tryMoveEnd(this.#start + this.#minLength, 'growth');
    }
    this.#setStarved(this.end < neededEnd);
  }

  /**
   * Books all of a message that ends at `position`, or nothing.
   *
   * @param hasBacklog whether earlier messages are unread. They will free memory, so this one gets no precedence.
   * @returns whether the message may be written.
   */
  tryReserveMessage(position: number, hasBacklog: boolean): boolean {
    const length = this.#length;
    if (position > this.end && !this.#tryMoveEnd(position, hasBacklog ? 'backlog' : 'message')) {
      this.#setStarved(true);
      return false;
    }
    if (this.#length > length) {
      this.#messageEnd = position;
      this.#charge();
    }
    return true;
  }

  /** Moves the end back to `position`. The caller must lower the publisher limit, and `reconcile` frees the memory. */
  shrink(position: number): void {
    // Its publisher may have given the message up, and then it must not hold up the requests of others.
    this.#messageEnd = 0;
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.end = Math.min(this.end, this.#alignUpToPage(position));
    }
  }

  /** Raises the least window of a stream that can't move on with what it has. It ranks with a new stream. */
  raiseMinimum(): void {
    for (let more = Math.max(this.#length, MAX_EXTRA_LENGTH); more >= MIN_STEP_LENGTH; more /= 2) {
      if (this.owner.isTrusted && this.#budget.fits(more, 'stream')) {
        this.#minLength = Math.min(this.#alignUpToPage(this.#length + more), this.#ringLength);
        this.#length = this.#minLength;
        this.#charge();
        return;
      }
    }
  }

  /**
   * Counts the pages below `position` as used. A Java or C publisher may have written beyond the end of the booking.
   */
  onWritten(position: number): void {
    const length = Math.min(this.#alignUpToPage(position) - this.#start, this.#ringLength);
    this.#usedLength = Math.max(this.#usedLength, length);
    this.#length = Math.max(this.#length, length);
    this.#charge();
  }

  /**
   * Adjusts the booking to the memory that the log uses now.
   *
   * @param start the position below which the pages were given back.
   * @param usedEnd the end of the used pages, which may lie beyond the end of the booking.
   */
  reconcile(start: number, usedEnd: number, canReleasePages: boolean): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      if (this.isShort && start > this.#start) {
        this.onPagesReleased();
      }
      const end = Math.max(this.end, usedEnd);
      this.#start = start;
      this.#canReleasePages = canReleasePages;
      // Padding can move the start of an image beyond its used pages.
      this.#usedLength = Math.min(Math.max(usedEnd - start, 0), this.#ringLength);
      this.#length = this.#bytesUpTo(end);
      this.#charge();
    }
  }

  /** Releases what was reserved beyond `position`. Nothing may be written to the log any more. */
  finish(position: number): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.shrink(position);
      this.#minLength = 0;
      this.#length = Math.max(this.#usedLength, this.#bytesUpTo(this.end));
      const pageTablesLength = this.#pageTableBytesUpTo(position);
      this.owner.reservePageTables(pageTablesLength - this.pageTablesLength);
      this.pageTablesLength = pageTablesLength;
      this.#charge();
    }
  }

  close(): void {
    if (!this.#isClosed) {
      const charged = this.#charged;
      this.#isClosed = true;
      this.#budget.logCount--;
      this.#charge();
      this.owner.reservePageTables(-this.pageTablesLength);
      this.owner.close();
      assertPartsFit(charged);
      assert(charged.reserved === this.reservedBytes, 'a log changed its reservation without charging it');
    }
  }

  #setStarved(isShort: boolean): void {
    const wasStarved = this.isShort;
    this.isShort = isShort;
    if (isShort) {
      this.onStarved();
      if (!wasStarved) {
        this.owner.onStarved();
      }
    }
  }

  #tryMoveEndBetween(minEnd: number, bestEnd: number): boolean {
    let length = bestEnd - minEnd;
    while (!this.#tryMoveEnd(minEnd + length, 'growth')) {
      if (length === 0) {
        return false;
      }
      length = length > MIN_STEP_LENGTH ? Math.floor(length / 4) : 0;
    }
    return true;
  }

  #tryMoveEnd(position: number, reason: ReservationReason): boolean {
    const end = this.#alignUpToPage(position);
    const length = Math.max(this.#length, this.#bytesUpTo(end));
    if (length > this.#length) {
      if (!this.#mayGrow(length, length - this.#length, reason)) {
        return false;
      }
      this.#length = length;
      this.#charge();
    }
    this.end = Math.max(this.end, end);
    return true;
  }

  #mayGrow(length: number, more: number, reason: ReservationReason): boolean {
    if (!this.#canReleasePages) {
      // A refusal stops the stream for good, so only the budget is asked.
      return this.#budget.fits(more, this.owner.isTrusted ? 'message' : 'peerStream');
    }
    if (reason !== 'growth' && !this.#budget.acceptsRequest(more)) {
      return false;
    }
    const aheadLength = reason === 'growth' ? this.#aheadLengthOf(length) - this.#aheadLengthOf(this.#length) : 0;
    return (
      this.owner.mayReserve(more, reason) &&
      this.#budget.fits(more, this.#reservationPurposeOf(length, reason), aheadLength)
    );
  }

  #reservationPurposeOf(length: number, reason: ReservationReason): ReservationPurpose {
    const { isTrusted } = this.owner;
    if (reason === 'message') {
      return isTrusted ? 'message' : 'peerMessage';
    }
    if (length <= this.#minLength + this.#budget.fairShareBytes) {
      return 'fairShareGrowth';
    }
    return isTrusted ? 'growth' : 'peerGrowth';
  }

  /** Passes the present lengths on to the owner and the budget. */
  #charge(): void {
    const lengths = this.#isClosed
      ? NO_MEMORY
      : {
          reserved: this.reservedBytes,
          used: this.#usedLength + this.#otherLength,
          ahead: this.#aheadLengthOf(this.#length),
          requested: this.#requestedLength,
        };
    this.owner.reserve(lengths.reserved - this.#charged.reserved);
    this.#budget.change(this.#charged, lengths);
    this.#charged = lengths;
  }

  #aheadLengthOf(length: number): number {
    return Math.max(length - this.#usedLength - this.#minLength, 0);
  }

  #bytesUpTo(end: number): number {
    return Math.max(this.#minLength, Math.min(end - this.#start, this.#ringLength));
  }

  /** The page tables for the metadata, and for the terms up to `end`. */
  #pageTableBytesUpTo(end: number): number {
    const tableLength = this.#pageTableLength;
    const coveredLength = (tableLength / PAGE_TABLE_ENTRY_LENGTH) * tableLength;
    const tableCount = Math.ceil(Math.min(end - this.#firstPosition, this.#ringLength) / coveredLength) + 1;
    return tableCount * tableLength * MAPPING_COUNT;
  }

  #alignUpToPage(position: number): number {
    return Math.ceil(position / this.#pageLength) * this.#pageLength;
  }
}
