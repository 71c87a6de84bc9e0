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
import type { MemoryBudget, MemoryLengths, Purpose } from './memory-budget.ts';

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
const NO_MEMORY: MemoryLengths = { booked: 0, used: 0, ahead: 0, requested: 0 };

export interface LogWish {
  readonly termLength: number;
  readonly isSparse: boolean;
  /** What the stream needs in order to move at all. That much stays booked, so it never waits for other streams. */
  readonly minWindowLength: number;
}

/** Why a log needs more memory: to be faster, for a long message behind unread ones, or for a long message alone. */
export type Need = 'growth' | 'backlog' | 'message';

/** Whoever a log is charged to: a peer, or the clients of the driver. */
export interface LogOwner {
  readonly isTrusted: boolean;
  /** Whether more was written for this owner than it may book. */
  isInDebt(): boolean;
  /** Whether the owner would still have only a small part of its quota with `length` more bytes. */
  isModest(length: number): boolean;
  /** Whether the owner's quota allows `length` more bytes. */
  mayBook(length: number, need: Need): boolean;
  /** A negative length frees memory. */
  book(length: number): void;
  /** Reserves memory for page tables. A negative length releases it. */
  reservePageTables(length: number): void;
  /** Called when the stream begins to be slowed down. */
  onShort(): void;
  /** Called when a publisher has waited for a while for the memory of a message with this length. */
  onLongWait(length: number): void;
  close(): void;
}

export interface LogBookingFields extends LogWish {
  /** The length of the file. */
  readonly logLength: number;
  readonly pageLength: number;
  /** The length of one page table, which is that of the machine's pages. */
  readonly pageTableLength: number;
  readonly owner: LogOwner;
  readonly budget: MemoryBudget;
}

export class LogBooking {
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
  onShort: () => void = () => undefined;
  /** Called when a stream that is short of memory has given pages back. */
  onRoomChange: () => void = () => undefined;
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
  /** The end of the last message for which more memory was booked, until the next call of `shorten`. */
  #messageEnd = 0;
  #charged = NO_MEMORY;
  #firstPosition = 0;
  /** The pages below this position were given back. */
  #start = 0;
  #canGiveBack = true;
  #isClosed = false;

  constructor({ logLength, pageLength, pageTableLength, owner, budget, ...wish }: LogBookingFields) {
    this.owner = owner;
    this.#budget = budget;
    this.#pageLength = pageLength;
    this.#pageTableLength = pageTableLength;
    this.#ringLength = PARTITION_COUNT * wish.termLength;
    // Add two pages, because a window can begin and end in the middle of a page.
    const windowLength = this.#pageUp(wish.minWindowLength) + 2 * pageLength;
    this.#minLength = wish.isSparse ? Math.min(windowLength, this.#ringLength) : this.#ringLength;
    this.#otherLength = logLength - this.#ringLength + pageLength;
    this.#length = this.#minLength;
    this.#usedLength = wish.isSparse ? 0 : this.#ringLength;
    this.pageTablesLength = this.#pageTablesTo(Number.POSITIVE_INFINITY);
  }

  get bookedLength(): number {
    return this.#length + this.#otherLength;
  }

  get usedLength(): number {
    return this.#usedLength;
  }

  /** The bytes that the log may book without having shown that it needs them. */
  get evenLength(): number {
    const { evenLength, spareEvenLength } = this.#budget;
    return this.owner.isTrusted ? Math.min(evenLength, this.#charged.ahead + spareEvenLength) : 0;
  }

  /** Whether the log must give back pages even if its stream is fast, because it or another log needs the memory. */
  get mustGiveBack(): boolean {
    return this.isShort || (this.#budget.isShort && this.#length > this.#budget.evenLength);
  }

  /** Whether a message that is written beyond the end of the booking would add to a debt of the owner. */
  get isInDebt(): boolean {
    return this.#minLength < this.#ringLength && this.owner.isInDebt();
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
   * @param wantedEnd the position that the booking should reach if there is enough memory.
   * @param maxLength the most bytes by which the log may grow beyond its least window.
   */
  extend(neededEnd: number, wantedEnd: number, maxLength: number): void {
    const extraLength = Math.min(this.#usedLength / 4, MAX_EXTRA_LENGTH);
    const isUnbounded = !this.#canGiveBack || this.#minLength + maxLength >= this.#ringLength;
    const maxEnd = isUnbounded ? Number.POSITIVE_INFINITY : this.#start + this.#minLength + maxLength;
    const bestEnd = Math.min(Math.max(neededEnd, wantedEnd) + extraLength, maxEnd);
    if (!this.#tryMoveBetween(Math.min(neededEnd, maxEnd), bestEnd)) {
      // The booked length would be too much. It covers a message that has passed the end, and would admit the next.
      this.#tryMove(this.#start + this.#minLength, 'growth');
    }
    this.#setShort(this.end < neededEnd);
  }

  /**
   * Books all of a message that ends at `position`, or nothing.
   *
   * @param hasBacklog whether earlier messages are unread. They will free memory, so this one gets no precedence.
   * @returns whether the message may be written.
   */
  tryBookMessage(position: number, hasBacklog: boolean): boolean {
    const length = this.#length;
    if (position > this.end && !this.#tryMove(position, hasBacklog ? 'backlog' : 'message')) {
      this.#setShort(true);
      return false;
    }
    if (this.#length > length) {
      this.#messageEnd = position;
      this.#charge();
    }
    return true;
  }

  /** Moves the end back to `position`. The caller must lower the publisher limit, and `settle` frees the memory. */
  shorten(position: number): void {
    // Its publisher may have given the message up, and then it must not hold up the requests of others.
    this.#messageEnd = 0;
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.end = Math.min(this.end, this.#pageUp(position));
    }
  }

  /** Raises the least window of a stream that can't move on with what it has. It ranks with a new stream. */
  raiseMinimum(): void {
    for (let more = Math.max(this.#length, MAX_EXTRA_LENGTH); more >= MIN_STEP_LENGTH; more /= 2) {
      if (this.owner.isTrusted && this.#budget.fits(more, 'stream')) {
        this.#minLength = Math.min(this.#pageUp(this.#length + more), this.#ringLength);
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
    const length = Math.min(this.#pageUp(position) - this.#start, this.#ringLength);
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
  settle(start: number, usedEnd: number, canGiveBack: boolean): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      if (this.isShort && start > this.#start) {
        this.onRoomChange();
      }
      const end = Math.max(this.end, usedEnd);
      this.#start = start;
      this.#canGiveBack = canGiveBack;
      // Padding can move the start of an image beyond its used pages.
      this.#usedLength = Math.min(Math.max(usedEnd - start, 0), this.#ringLength);
      this.#length = this.#lengthTo(end);
      this.#charge();
    }
  }

  /** Releases what was reserved beyond `position`. Nothing may be written to the log any more. */
  finish(position: number): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.shorten(position);
      this.#minLength = 0;
      this.#length = Math.max(this.#usedLength, this.#lengthTo(this.end));
      const pageTablesLength = this.#pageTablesTo(position);
      this.owner.reservePageTables(pageTablesLength - this.pageTablesLength);
      this.pageTablesLength = pageTablesLength;
      this.#charge();
    }
  }

  close(): void {
    if (!this.#isClosed) {
      this.#isClosed = true;
      this.#budget.logCount--;
      this.#charge();
      this.owner.reservePageTables(-this.pageTablesLength);
      this.owner.close();
    }
  }

  #setShort(isShort: boolean): void {
    const wasShort = this.isShort;
    this.isShort = isShort;
    if (isShort) {
      this.onShort();
      if (!wasShort) {
        this.owner.onShort();
      }
    }
  }

  #tryMoveBetween(leastEnd: number, bestEnd: number): boolean {
    let length = bestEnd - leastEnd;
    while (!this.#tryMove(leastEnd + length, 'growth')) {
      if (length === 0) {
        return false;
      }
      length = length > MIN_STEP_LENGTH ? Math.floor(length / 4) : 0;
    }
    return true;
  }

  #tryMove(position: number, need: Need): boolean {
    const end = this.#pageUp(position);
    const length = Math.max(this.#length, this.#lengthTo(end));
    if (length > this.#length) {
      if (!this.#mayGrow(length, length - this.#length, need)) {
        return false;
      }
      this.#length = length;
      this.#charge();
    }
    this.end = Math.max(this.end, end);
    return true;
  }

  #mayGrow(length: number, more: number, need: Need): boolean {
    if (!this.#canGiveBack) {
      // A refusal stops the stream for good, so only the budget is asked.
      return this.#budget.fits(more, this.owner.isTrusted ? 'message' : 'streamOfPeer');
    }
    if (need !== 'growth' && !this.#budget.takesRequest(more)) {
      return false;
    }
    const aheadLength = need === 'growth' ? this.#aheadLengthOf(length) - this.#aheadLengthOf(this.#length) : 0;
    return this.owner.mayBook(more, need) && this.#budget.fits(more, this.#purposeOf(length, need), aheadLength);
  }

  #purposeOf(length: number, need: Need): Purpose {
    const { isTrusted } = this.owner;
    if (need === 'message') {
      return isTrusted ? 'message' : 'messageOfPeer';
    }
    if (length <= this.#minLength + this.#budget.evenLength) {
      return 'evenGrowth';
    }
    return isTrusted ? 'growth' : 'growthOfPeer';
  }

  /** Passes the present lengths on to the owner and the budget. */
  #charge(): void {
    const lengths = this.#isClosed
      ? NO_MEMORY
      : {
          booked: this.bookedLength,
          used: this.#usedLength + this.#otherLength,
          ahead: this.#aheadLengthOf(this.#length),
          requested: this.#requestedLength,
        };
    this.owner.book(lengths.booked - this.#charged.booked);
    this.#budget.change(this.#charged, lengths);
    this.#charged = lengths;
  }

  #aheadLengthOf(length: number): number {
    return Math.max(length - this.#usedLength - this.#minLength, 0);
  }

  #lengthTo(end: number): number {
    return Math.max(this.#minLength, Math.min(end - this.#start, this.#ringLength));
  }

  /** The page tables for the metadata, and for the terms up to `end`. */
  #pageTablesTo(end: number): number {
    const tableLength = this.#pageTableLength;
    const coveredLength = (tableLength / PAGE_TABLE_ENTRY_LENGTH) * tableLength;
    const tableCount = Math.ceil(Math.min(end - this.#firstPosition, this.#ringLength) / coveredLength) + 1;
    return tableCount * tableLength * MAPPING_COUNT;
  }

  #pageUp(position: number): number {
    return Math.ceil(position / this.#pageLength) * this.#pageLength;
  }
}
