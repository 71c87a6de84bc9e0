// SPDX-License-Identifier: Apache-2.0
/**
 * The shared memory that a driver's logs may use. Each byte is either free or reserved for one log, and counts as used
 * once that log has written it. See docs/internals/transport.md#memory-of-logs. Conductor only.
 */
import { allowedSpace } from '@aeron/codecs/internal';
import {
  assert,
  type Clock,
  formatSize,
  type MessageText,
  NS_PER_MS,
  NS_PER_SECOND,
  withFields,
} from '@aeron/core/internal';
import { cncFileLength } from '../config/driver-config.ts';
import type { DriverResources } from '../shared/driver-resources.ts';

/**
 * For each purpose, how full the budget may get before requests for that purpose are denied. A shortage therefore
 * throttles the largest streams first, and rejects new streams last. Peers never get more than the fraction for
 * `errorReply`. The headroom above `stream` is for Java and C publishers, which write without reserving.
 */
const LIMIT_BY_PURPOSE = {
  peerGrowth: 21 / 32,
  growth: 23 / 32,
  fairShareGrowth: 24 / 32,
  peerMessage: 25 / 32,
  peerStream: 26 / 32,
  /** For a minimum-size stream on which a server tells a client why that client was rejected. */
  errorReply: 27 / 32,
  message: 29 / 32,
  stream: 30 / 32,
} as const;
/** The fraction of the budget that is shared evenly among logs in advance, so that a burst is not throttled. */
const FAIR_SHARE_FRACTION = 1 / 8;
/**
 * The fractions of unused memory that may be reserved as lookahead, and for large messages that are not yet written.
 * Both are capped, because other drivers on the same file system see only used memory, not reservations.
 */
const MAX_LOOKAHEAD_FRACTION = 1 / 4;
const MAX_UNWRITTEN_FRACTION = 1 / 8;
/**
 * The headroom is the part of the budget that a purpose in `LIMIT_BY_PURPOSE` may not use. It does not shrink when
 * other processes use memory, because several drivers together would then leave none. It is computed from a budget of
 * at most this size, so that it does not make a large, nearly full disk unusable.
 */
const MAX_HEADROOM_BASE_BYTES = 512 * 1024 * 1024;
/** Free memory is measured again after this time, or after this fraction of the budget was reserved. */
const MEASUREMENT_LIFETIME_NS = 100 * NS_PER_MS;
const REMEASURE_AFTER_FRACTION = 1 / 64;
/** A publisher that waits for memory repeats its request within this time. */
const REQUEST_LIFETIME_NS = 2 * NS_PER_SECOND;

/**
 * The share of a container's memory limit that logs and peers' page tables may use. It is 1/2, which leaves the rest to
 * the heap. In a small container it is up to 2/3, so that 1,200 sessions fit into 2 GiB.
 */
const CONTAINER_SHARE = { fraction: 1 / 2, smallFraction: 2 / 3, smallLength: 1365 * 1024 * 1024 };

export type ReservationPurpose = keyof typeof LIMIT_BY_PURPOSE;

/** The memory in bytes of one log, or of all logs. `reserved` includes the bytes in the other three fields. */
export interface MemoryLengths {
  readonly reserved: number;
  readonly used: number;
  /** The bytes reserved beyond the minimum window, only so that a stream need not wait for the conductor. */
  readonly ahead: number;
  /** The bytes reserved for large messages that are not written yet. */
  readonly requested: number;
}

/** Asserts that the parts fit into `reserved`. `ahead` and `requested` may overlap each other, but not `used`. */
export function assertWithinReserved({ reserved, used, ahead, requested }: MemoryLengths): void {
  assert(Math.min(used, ahead, requested) >= 0, 'a part of the reserved memory is negative');
  assert(used + Math.max(ahead, requested) <= reserved, 'memory usage exceeds the reserved memory');
}

type Resources = Pick<DriverResources, 'config' | 'platform'>;

export class MemoryBudget {
  /** The budget in bytes if no other process uses shared memory. It follows the file system size and memory limit. */
  maxLength: number;
  logCount = 0;
  /** The bytes that are reserved for the page tables of peers' logs. They reduce the budget in a container. */
  pageTablesLength = 0;
  readonly #resources: Resources;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #total = { reserved: 0, used: 0, ahead: 0, requested: 0 };
  #fileSystemLimitBytes = Number.POSITIVE_INFINITY;
  /** The bytes that the container's memory limit allows for the logs and their page tables together. */
  #containerLimitBytes = Number.POSITIVE_INFINITY;
  #measuredAtNs = Number.NEGATIVE_INFINITY;
  #reservedSinceMeasurement = 0;
  #messageRejectedAtNs = Number.NEGATIVE_INFINITY;

  constructor(resources: Resources, clock: Pick<Clock, 'nanoTime'>) {
    this.#resources = resources;
    this.#clock = clock;
    this.maxLength = this.#allowedLength();
  }

  get reservedBytes(): number {
    return this.#total.reserved;
  }

  get #currentBudgetBytes(): number {
    return Math.min(this.#fileSystemLimitBytes, this.#containerLimitBytes - this.pageTablesLength);
  }

  /** The bytes that each log may reserve in advance, regardless of its traffic. */
  get fairShareBytes(): number {
    return Math.floor((this.#currentBudgetBytes * FAIR_SHARE_FRACTION) / this.logCount);
  }

  /**
   * The unreserved bytes in the part of the budget that is shared evenly (`FAIR_SHARE_FRACTION`). Older logs shrink to
   * their new share only at a timer tick.
   */
  get spareFairShareBytes(): number {
    return Math.max(Math.floor(this.#currentBudgetBytes * FAIR_SHARE_FRACTION) - this.#total.ahead, 0);
  }

  /** Whether the logs that have reserved more than `fairShareBytes` must release pages. */
  get isStarved(): boolean {
    const hasWaitingMessage = this.#clock.nanoTime() - this.#messageRejectedAtNs < REQUEST_LIFETIME_NS;
    return hasWaitingMessage || this.#total.reserved > this.#limitBytesFor('growth');
  }

  /** Whether at most half of the budget is reserved, so that logs may keep pages that they do not use now. */
  get hasAmpleRoom(): boolean {
    return this.#total.reserved <= this.#currentBudgetBytes / 2;
  }

  /** Whether reservations exceed the highest limit. The cause is another process, or a write without a reservation. */
  get isExceeded(): boolean {
    return this.#total.reserved > this.#limitBytesFor('stream');
  }

  /** Whether `length` more bytes fit the limit for `purpose`. `aheadLength` is how many of them are lookahead. */
  fits(length: number, purpose: ReservationPurpose, aheadLength = 0): boolean {
    const nowNs = this.#clock.nanoTime();
    if (
      nowNs - this.#measuredAtNs >= MEASUREMENT_LIFETIME_NS ||
      this.#reservedSinceMeasurement > this.#currentBudgetBytes * REMEASURE_AFTER_FRACTION
    ) {
      this.measure();
    }
    const { reserved, used, ahead } = this.#total;
    if (aheadLength > 0 && ahead + aheadLength > (this.#currentBudgetBytes - used) * MAX_LOOKAHEAD_FRACTION) {
      return false;
    }
    const isFitting = reserved + length <= this.#limitBytesFor(purpose);
    if (!isFitting && (purpose === 'message' || purpose === 'peerMessage')) {
      this.#messageRejectedAtNs = nowNs;
    }
    return isFitting;
  }

  /** Whether the memory for another large message may be reserved before the earlier ones are written. */
  mayReserveLargeMessage(length: number): boolean {
    const { used, requested } = this.#total;
    return requested === 0 || requested + length <= (this.#currentBudgetBytes - used) * MAX_UNWRITTEN_FRACTION;
  }

  /** Returns an error message if a new log of `length` bytes, plus its page tables, does not fit the budget. */
  rejection(length: number, purpose: ReservationPurpose, pageTablesLength = 0): MessageText | undefined {
    this.measure();
    this.pageTablesLength += pageTablesLength;
    try {
      return this.fits(length, purpose)
        ? undefined
        : withFields`insufficient usable storage for new log of length=${length}, because ${this.limitDescription}`;
    } finally {
      this.pageTablesLength -= pageTablesLength;
    }
  }

  /** Updates the totals after one log's lengths changed. */
  change(before: MemoryLengths, after: MemoryLengths): void {
    const total = this.#total;
    total.reserved += after.reserved - before.reserved;
    total.used += after.used - before.used;
    total.ahead += after.ahead - before.ahead;
    total.requested += after.requested - before.requested;
    this.#reservedSinceMeasurement += Math.max(after.reserved - before.reserved, 0);
  }

  /**
   * Queries the operating system for the free memory. External usage shrinks the budget: for example other processes,
   * the heaps in a container, and closed logs that a client has not unmapped yet.
   */
  measure(): void {
    assertWithinReserved(this.#total);
    assert(this.logCount > 0 || this.#total.reserved === 0, 'memory is still reserved after the last log closed');
    const { config, platform } = this.#resources;
    this.#measuredAtNs = this.#clock.nanoTime();
    this.#reservedSinceMeasurement = 0;
    if (config.performStorageChecks) {
      const freeLength = platform.files.usableSpace(config.aeronDirectoryName);
      this.maxLength = this.#allowedLength();
      this.#fileSystemLimitBytes = Math.min(this.maxLength, this.#total.used + freeLength);
      const limitBytes = platform.files.memoryLimit(config.aeronDirectoryName)?.limitBytes ?? Number.POSITIVE_INFINITY;
      const { fraction, smallFraction, smallLength } = CONTAINER_SHARE;
      const shareLength = Math.max(limitBytes * fraction, Math.min(limitBytes * smallFraction, smallLength));
      this.#containerLimitBytes = Math.max(shareLength - cncFileLength(config), 0);
    }
  }

  /** Describes what limits the budget. It omits changing values, as each variant would add an error log entry. */
  get limitDescription(): MessageText {
    const { config, platform } = this.#resources;
    const directory = config.aeronDirectoryName;
    const totalLength = platform.files.totalSpace(directory);
    const limit = platform.files.memoryLimit(directory);
    const advice = 'close unused publications and subscriptions';
    const isLimitedByContainer = this.#currentBudgetBytes < this.#fileSystemLimitBytes;
    return limit !== undefined && (isLimitedByContainer || limit.freeBytes <= platform.files.usableSpace(directory))
      ? withFields`the memory limit of the media driver's container (cgroup) allows no more shared memory: memoryLimit=${formatSize(limit.limitBytes)}: ${advice}, or raise that limit`
      : withFields`the file system is full: size=${formatSize(totalLength)} directory=${directory}: ${advice}, or enlarge the file system`;
  }

  #limitBytesFor(purpose: ReservationPurpose): number {
    const limitFraction = LIMIT_BY_PURPOSE[purpose];
    return Math.min(
      this.#currentBudgetBytes * limitFraction,
      this.#currentBudgetBytes - (1 - limitFraction) * Math.min(this.maxLength, MAX_HEADROOM_BASE_BYTES),
    );
  }

  #allowedLength(): number {
    const { config, platform } = this.#resources;
    return Math.max(allowedSpace(platform.files, config.aeronDirectoryName) - cncFileLength(config), 0);
  }
}
