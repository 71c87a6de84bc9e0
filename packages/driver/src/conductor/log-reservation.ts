// SPDX-License-Identifier: Apache-2.0
/**
 * The memory reserved for one log. A sparse log may be written only up to the end of its reservation, and that end
 * advances only as far as the owner's quota and the budget allow. Conductor only.
 *
 *     released   ┐         written       end
 *     ───────────┴────────────┼───────────┼────▶ position
 *                ├─── used ───┘           │
 *                └─────── reserved ───────┘
 */

import { PARTITION_COUNT } from '@aeron/codecs/internal';
import { assert } from '@aeron/core/internal';
import {
  assertWithinReserved,
  type MemoryBudget,
  type MemoryLengths,
  type ReservationPurpose,
} from './memory-budget.ts';

/** A growing reservation adds a margin of a quarter of its used bytes, but at most this many bytes. */
const MAX_GROWTH_MARGIN_BYTES = 1024 * 1024;
/** If a reservation can't grow by the requested amount, smaller increments are tried, down to this length. */
const MIN_GROWTH_STEP_BYTES = 128 * 1024;
/** How often each log is mapped, each time with separate page tables: conductor, sender or receiver, one client. */
const MAPPING_COUNT = 3;
const PAGE_TABLE_ENTRY_LENGTH = 8;
const ZERO_MEMORY_LENGTHS: MemoryLengths = { reserved: 0, used: 0, ahead: 0, requested: 0 };

export interface LogRequirements {
  readonly termLength: number;
  readonly isSparse: boolean;
  /** The minimum window that the stream needs to make progress. The memory for this window always stays reserved. */
  readonly minWindowLength: number;
}

/**
 * Why a log needs more memory. `growth`: to enlarge its window. `backlog`: for a large message, while earlier messages
 * are still unread. `message`: for a large message, when all earlier messages have been read.
 */
export type ReservationReason = 'growth' | 'backlog' | 'message';

/** The account that a log's memory is charged to: either one peer, or all local clients together. */
export interface LogOwner {
  readonly isTrusted: boolean;
  /** Whether the memory charged to this owner exceeds its quota, or the driver's memory budget is exceeded. */
  isOverQuota(): boolean;
  /** Whether the owner would still use only a small part of its quota with `length` more bytes. */
  isWellUnderQuota(length: number): boolean;
  /** Whether the owner's quota allows `length` more bytes. */
  mayReserve(length: number, reason: ReservationReason): boolean;
  /** Charges `length` bytes to the owner. A negative length releases them. */
  reserve(length: number): void;
  /** Reserves memory for page tables. A negative length releases the memory. */
  reservePageTables(length: number): void;
  /** Called when the stream starts to be throttled for lack of memory. */
  onStarved(): void;
  /** Called when a publisher has waited a long time for `length` bytes of memory for one message. */
  onLongMemoryWait(length: number): void;
  close(): void;
}

export interface LogReservationFields extends LogRequirements {
  /** The length of the log buffer file in bytes. */
  readonly logLength: number;
  readonly pageLength: number;
  /** The size of one page table, which equals the machine's page size. */
  readonly pageTableLength: number;
  readonly owner: LogOwner;
  readonly budget: MemoryBudget;
}

export class LogReservation {
  /** The page table memory for the full log. The kernel keeps it until the log is unmapped, even for released pages. */
  pageTablesLength: number;
  /** The end of the reservation: the log may be written only below this position. */
  end = Number.POSITIVE_INFINITY;
  /** Whether the stream has less memory than it needs. */
  isStarved = false;
  /** Called whenever the stream is granted less memory than it needs. */
  onStarved: () => void = () => undefined;
  /** Called when a memory-starved stream has released pages. */
  onPagesReleased: () => void = () => undefined;
  readonly owner: LogOwner;
  readonly #budget: MemoryBudget;
  readonly #pageLength: number;
  readonly #pageTableLength: number;
  readonly #totalTermsLength: number;
  /** The bytes reserved in addition to the terms: the metadata, and one page that subscribers read past `end`. */
  readonly #overheadLength: number;
  #minLength: number;
  /** The number of reserved bytes in the three terms. */
  #reservedLength: number;
  /** The number of used bytes in the three terms. */
  #usedLength: number;
  /** The end position of the last large message for which the reservation grew. `shrink` resets it. */
  #largeMessageEnd = 0;
  #chargedMemory = ZERO_MEMORY_LENGTHS;
  #firstPosition = 0;
  #releasedUpToPosition = 0;
  #canReleasePages = true;
  #isClosed = false;

  constructor({ logLength, pageLength, pageTableLength, owner, budget, ...requirements }: LogReservationFields) {
    this.owner = owner;
    this.#budget = budget;
    this.#pageLength = pageLength;
    this.#pageTableLength = pageTableLength;
    this.#totalTermsLength = PARTITION_COUNT * requirements.termLength;
    // Add two pages, because a window can begin and end in the middle of a page.
    const windowLength = this.#alignUpToPage(requirements.minWindowLength) + 2 * pageLength;
    this.#minLength = requirements.isSparse ? Math.min(windowLength, this.#totalTermsLength) : this.#totalTermsLength;
    this.#overheadLength = logLength - this.#totalTermsLength + pageLength;
    this.#reservedLength = this.#minLength;
    this.#usedLength = requirements.isSparse ? 0 : this.#totalTermsLength;
    this.pageTablesLength = this.#pageTableBytesUpTo(Number.POSITIVE_INFINITY);
  }

  get reservedBytes(): number {
    return this.#reservedLength + this.#overheadLength;
  }

  get usedLength(): number {
    return this.#usedLength;
  }

  /** The bytes that the log may reserve in advance, regardless of its traffic. */
  get fairShareBytes(): number {
    const { fairShareBytes, spareFairShareBytes } = this.#budget;
    return this.owner.isTrusted ? Math.min(fairShareBytes, this.#chargedMemory.ahead + spareFairShareBytes) : 0;
  }

  /** Whether the log must release pages even if its stream is fast, because memory is low. */
  get mustReleasePages(): boolean {
    return this.isStarved || (this.#budget.isStarved && this.#reservedLength > this.#budget.fairShareBytes);
  }

  /** Whether the log may keep pages between bursts, which must leave room for other fast streams of its owner. */
  get mayKeepUnusedPages(): boolean {
    return (
      !this.mustReleasePages && this.#budget.hasAmpleRoom && this.owner.mayReserve(this.#totalTermsLength, 'growth')
    );
  }

  /** Whether the owner is over its quota and this log can still grow, through writes beyond its reservation. */
  get isOverQuota(): boolean {
    return this.#minLength < this.#totalTermsLength && this.owner.isOverQuota();
  }

  get #unwrittenMessageLength(): number {
    const unusedLength = this.#reservedLength - this.#usedLength;
    return Math.max(Math.min(this.#largeMessageEnd - this.#releasedUpToPosition - this.#usedLength, unusedLength), 0);
  }

  /** Reserves the minimum window, or the whole log if it is not sparse. The caller has checked the budget. */
  open(): void {
    this.#budget.logCount++;
    this.owner.reservePageTables(this.pageTablesLength);
    this.#charge();
  }

  /** Starts the reservation at `position`. From now on, the log is written only up to the end of the reservation. */
  begin(position: number): void {
    if (this.#minLength < this.#totalTermsLength) {
      this.#releasedUpToPosition = position - (position % this.#pageLength);
      this.#firstPosition = this.#releasedUpToPosition;
      this.end = this.#releasedUpToPosition + this.#minLength;
    }
  }

  /**
   * Moves the end of the reservation forward, as far as the limits allow.
   *
   * @param neededEnd the position that the reservation must reach, or else the stream is throttled.
   * @param targetEnd the position that the reservation should reach if there is enough memory.
   * @param maxLength the maximum number of bytes by which the log may grow beyond its minimum window.
   */
  extend(neededEnd: number, targetEnd: number, maxLength: number): void {
    const marginLength = Math.min(this.#usedLength / 4, MAX_GROWTH_MARGIN_BYTES);
    const isUnbounded = !this.#canReleasePages || this.#minLength + maxLength >= this.#totalTermsLength;
    const maxEnd = isUnbounded ? Number.POSITIVE_INFINITY : this.#releasedUpToPosition + this.#minLength + maxLength;
    const preferredEnd = Math.min(Math.max(neededEnd, targetEnd) + marginLength, maxEnd);
    if (!this.#tryMoveEndBetween(Math.min(neededEnd, maxEnd), preferredEnd)) {
      // Fall back to the minimum window, not to the current reserved length. That length may be inflated by a message
      // that overran the reservation, and reserving it again would let another such message through.
      this.#tryMoveEnd(this.#releasedUpToPosition + this.#minLength, 'growth');
    }
    this.#setStarved(this.end < neededEnd);
  }

  /**
   * Reserves memory for the whole message that ends at `position`, and returns whether that succeeded.
   *
   * @param hasBacklog whether earlier messages are unread. Reading those messages will free memory, so this message
   * gets no priority.
   */
  tryReserveMessage(position: number, hasBacklog: boolean): boolean {
    const length = this.#reservedLength;
    if (position > this.end && !this.#tryMoveEnd(position, hasBacklog ? 'backlog' : 'message')) {
      this.#setStarved(true);
      return false;
    }
    if (this.#reservedLength > length) {
      this.#largeMessageEnd = position;
      this.#charge();
    }
    return true;
  }

  /** Moves `end` back to `position`. The caller must lower the publisher limit. `reconcile` later frees the memory. */
  shrink(position: number): void {
    // The publisher may have abandoned the message. An abandoned message must not block other memory requests.
    this.#largeMessageEnd = 0;
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.end = Math.min(this.end, this.#alignUpToPage(position));
    }
  }

  /** Raises the minimum window of a stream that is otherwise stuck. The budget treats this like a new stream. */
  raiseMinWindow(): void {
    for (
      let growthLength = Math.max(this.#reservedLength, MAX_GROWTH_MARGIN_BYTES);
      growthLength >= MIN_GROWTH_STEP_BYTES;
      growthLength /= 2
    ) {
      if (this.owner.isTrusted && this.#budget.fits(growthLength, 'stream')) {
        this.#minLength = Math.min(this.#alignUpToPage(this.#reservedLength + growthLength), this.#totalTermsLength);
        this.#reservedLength = this.#minLength;
        this.#charge();
        return;
      }
    }
  }

  /** Counts the pages below `position` as used. A Java or C publisher may have written beyond the reservation. */
  onWritten(position: number): void {
    const length = Math.min(this.#alignUpToPage(position) - this.#releasedUpToPosition, this.#totalTermsLength);
    this.#usedLength = Math.max(this.#usedLength, length);
    this.#reservedLength = Math.max(this.#reservedLength, length);
    this.#charge();
  }

  /**
   * Adjusts the reservation to the memory that the log uses now.
   *
   * @param start the position below which the pages were released.
   * @param usedEnd the end of the used pages, which may be beyond the end of the reservation.
   */
  reconcile(start: number, usedEnd: number, canReleasePages: boolean): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      if (this.isStarved && start > this.#releasedUpToPosition) {
        this.onPagesReleased();
      }
      const end = Math.max(this.end, usedEnd);
      this.#releasedUpToPosition = start;
      this.#canReleasePages = canReleasePages;
      // Clamp to 0, because padding frames can move an image's `start` beyond `usedEnd`.
      this.#usedLength = Math.min(Math.max(usedEnd - start, 0), this.#totalTermsLength);
      this.#reservedLength = this.#bytesToReserveUpTo(end);
      this.#charge();
    }
  }

  /** Releases the memory reserved beyond `position`. After this call, nothing may be written to the log. */
  finish(position: number): void {
    if (this.end !== Number.POSITIVE_INFINITY) {
      this.shrink(position);
      this.#minLength = 0;
      this.#reservedLength = Math.max(this.#usedLength, this.#bytesToReserveUpTo(this.end));
      const pageTablesLength = this.#pageTableBytesUpTo(position);
      this.owner.reservePageTables(pageTablesLength - this.pageTablesLength);
      this.pageTablesLength = pageTablesLength;
      this.#charge();
    }
  }

  close(): void {
    if (!this.#isClosed) {
      const charged = this.#chargedMemory;
      this.#isClosed = true;
      this.#budget.logCount--;
      this.#charge();
      this.owner.reservePageTables(-this.pageTablesLength);
      this.owner.close();
      assertWithinReserved(charged);
      assert(
        charged.reserved === this.reservedBytes,
        'the memory reserved for a log buffer differs from the amount counted in the memory budget',
      );
    }
  }

  #setStarved(isStarved: boolean): void {
    const wasStarved = this.isStarved;
    this.isStarved = isStarved;
    if (isStarved) {
      this.onStarved();
      if (!wasStarved) {
        this.owner.onStarved();
      }
    }
  }

  #tryMoveEndBetween(minEnd: number, preferredEnd: number): boolean {
    let length = preferredEnd - minEnd;
    while (!this.#tryMoveEnd(minEnd + length, 'growth')) {
      if (length === 0) {
        return false;
      }
      length = length > MIN_GROWTH_STEP_BYTES ? Math.floor(length / 4) : 0;
    }
    return true;
  }

  #tryMoveEnd(position: number, reason: ReservationReason): boolean {
    const end = this.#alignUpToPage(position);
    const length = Math.max(this.#reservedLength, this.#bytesToReserveUpTo(end));
    if (length > this.#reservedLength) {
      if (!this.#mayGrow(length, length - this.#reservedLength, reason)) {
        return false;
      }
      this.#reservedLength = length;
      this.#charge();
    }
    this.end = Math.max(this.end, end);
    return true;
  }

  #mayGrow(length: number, growthLength: number, reason: ReservationReason): boolean {
    if (!this.#canReleasePages) {
      // Check only the driver's budget, not the owner's quota. A log that cannot release pages would stall permanently
      // if the request were denied.
      return this.#budget.fits(growthLength, this.owner.isTrusted ? 'message' : 'peerStream');
    }
    if (reason !== 'growth' && !this.#budget.mayReserveLargeMessage(growthLength)) {
      return false;
    }
    const aheadLength =
      reason === 'growth' ? this.#lookaheadLengthOf(length) - this.#lookaheadLengthOf(this.#reservedLength) : 0;
    return (
      this.owner.mayReserve(growthLength, reason) &&
      this.#budget.fits(growthLength, this.#reservationPurposeOf(length, reason), aheadLength)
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

  /** Charges the change in the reserved lengths to the owner and the budget. */
  #charge(): void {
    const lengths = this.#isClosed
      ? ZERO_MEMORY_LENGTHS
      : {
          reserved: this.reservedBytes,
          used: this.#usedLength + this.#overheadLength,
          ahead: this.#lookaheadLengthOf(this.#reservedLength),
          requested: this.#unwrittenMessageLength,
        };
    this.owner.reserve(lengths.reserved - this.#chargedMemory.reserved);
    this.#budget.change(this.#chargedMemory, lengths);
    this.#chargedMemory = lengths;
  }

  #lookaheadLengthOf(length: number): number {
    return Math.max(length - this.#usedLength - this.#minLength, 0);
  }

  #bytesToReserveUpTo(end: number): number {
    return Math.max(this.#minLength, Math.min(end - this.#releasedUpToPosition, this.#totalTermsLength));
  }

  /** Returns the bytes of page tables needed to map the metadata, and the terms up to position `end`. */
  #pageTableBytesUpTo(end: number): number {
    const tableLength = this.#pageTableLength;
    const bytesMappedPerTable = (tableLength / PAGE_TABLE_ENTRY_LENGTH) * tableLength;
    const tableCount = Math.ceil(Math.min(end - this.#firstPosition, this.#totalTermsLength) / bytesMappedPerTable) + 1;
    return tableCount * tableLength * MAPPING_COUNT;
  }

  #alignUpToPage(position: number): number {
    return Math.ceil(position / this.#pageLength) * this.#pageLength;
  }
}
