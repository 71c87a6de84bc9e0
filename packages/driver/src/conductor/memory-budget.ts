// SPDX-License-Identifier: Apache-2.0
/**
 * The shared memory that the logs may take under a memory limit. Each log books its pages here before they are written.
 * See docs/internals/transport.md#memory-of-logs. Conductor only.
 */
import {
  AeronError,
  type Clock,
  formatSize,
  type MemoryLimit,
  NS_PER_MS,
  overdraftBytesOf,
} from '@aeron/core/internal';
import { cncFileLength } from '../config/driver-config.ts';
import type { DriverResources } from '../shared/driver-resources.ts';

/**
 * The fraction of the budget that may be in use after a booking, by its purpose. So a shortage first slows down the
 * streams that hold most, and refuses new streams last. The rest is a reserve for messages that pass a publisher limit.
 */
const LEVELS = {
  growthOfPeer: 16 / 32,
  growth: 22 / 32,
  growthWithinShare: 23 / 32,
  streamOfPeer: 27 / 32,
  /** A server can still tell a client why it is refused, on a stream with the shortest terms. */
  shortReply: 28 / 32,
  stream: 29 / 32,
} as const;
/** The fraction of the budget that is divided evenly among the logs, so that a burst finds its window open. */
const EVEN_FRACTION = 1 / 8;
const MEASUREMENT_LIFETIME_NS = 100 * NS_PER_MS;

export type Purpose = keyof typeof LEVELS;

type Resources = Pick<DriverResources, 'config' | 'platform' | 'onError'>;

export class MemoryBudget {
  /** The logs that have a booking. Each is told when `isOverdrawn` changes. */
  readonly logs = new Set<{ onRoomChange(): void }>();
  /** The booked bytes that have been written. */
  heldLength = 0;
  /** Whether the reserve is spent. Publishers that can send long messages must then wait. */
  isOverdrawn = false;
  readonly #resources: Resources;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #limit: MemoryLimit;
  #length = 0;
  #overdraftLength = 0;
  #bookedLength = 0;
  /** The shared memory outside the logs: the CnC file, closed logs that are still mapped, and other programs' files. */
  #otherLength = 0;
  #isFileSystemFuller = false;
  #measuredAtNs = 0;

  constructor(limit: MemoryLimit, resources: Resources, clock: Pick<Clock, 'nanoTime'>) {
    this.#limit = limit;
    this.#resources = resources;
    this.#clock = clock;
  }

  /** The bytes that a log may book without having shown that it needs them. */
  get shareLength(): number {
    return Math.floor((this.#length * EVEN_FRACTION) / this.logs.size);
  }

  /** Whether the logs that hold more than their share must give pages back. */
  get isTight(): boolean {
    return this.#usedLength > this.#length * LEVELS.growth;
  }

  get #usedLength(): number {
    return this.#bookedLength + this.#otherLength;
  }

  fits(length: number, purpose: Purpose): boolean {
    if (this.#clock.nanoTime() - this.#measuredAtNs >= MEASUREMENT_LIFETIME_NS) {
      this.measure();
    }
    return this.#usedLength + length <= this.#length * LEVELS[purpose];
  }

  /** @returns why a new log that needs `length` bytes is refused, or undefined if it fits. */
  refusal(length: number, purpose: Purpose): string | undefined {
    this.measure();
    return this.fits(length, purpose)
      ? undefined
      : `insufficient usable storage for new log of length=${length}, because ${this.#shortage}`;
  }

  /** A negative length releases memory. */
  book(length: number): void {
    this.#bookedLength += length;
    this.#checkOverdraft();
  }

  /** Reads the limit and its use from the operating system. */
  measure(): void {
    const { config, platform } = this.#resources;
    this.#limit = platform.files.memoryLimit(config.aeronDirectoryName) ?? this.#limit;
    this.#measuredAtNs = this.#clock.nanoTime();
    const { limitBytes, allowedBytes, sharedBytes, processBytes, fileSystemFreeBytes } = this.#limit;
    // The logs can hold more than `sharedBytes`, because a page counts for the cgroup that has touched it first.
    this.#otherLength = Math.max(sharedBytes - this.heldLength, cncFileLength(config));
    const fileSystemLength = this.#otherLength + this.heldLength + fileSystemFreeBytes;
    this.#length = Math.min(allowedBytes, limitBytes - processBytes, fileSystemLength);
    this.#isFileSystemFuller = this.#length === fileSystemLength;
    this.#overdraftLength = overdraftBytesOf(this.#limit, this.#otherLength + this.heldLength);
    this.#checkOverdraft();
  }

  #checkOverdraft(): void {
    const isOverdrawn = this.#usedLength > this.#overdraftLength;
    if (isOverdrawn === this.isOverdrawn) {
      return;
    }
    this.isOverdrawn = isOverdrawn;
    for (const log of this.logs) {
      log.onRoomChange();
    }
    if (isOverdrawn) {
      const message = `publishers wait until subscribers have read their messages, because ${this.#shortage}`;
      this.#resources.onError(new AeronError('STORAGE_SPACE', message, { category: 'WARN' }));
    }
  }

  /** The text has no values that keep changing, because the error log stores each distinct text. */
  get #shortage(): string {
    const { config, platform } = this.#resources;
    const directory = config.aeronDirectoryName;
    const advice = 'close unused publications and subscriptions';
    return this.#isFileSystemFuller
      ? `the file system is full: size=${formatSize(platform.files.totalSpace(directory))} directory=${directory}: ${advice}, or increase the file system`
      : `the memory limit of the media driver's container (cgroup) allows no more shared memory: memoryLimit=${formatSize(this.#limit.limitBytes)}: ${advice}, or raise that limit`;
  }
}
