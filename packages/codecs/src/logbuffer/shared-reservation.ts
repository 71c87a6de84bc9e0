// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the publishers of a log how far the driver has reserved memory, and lets them request more. The fields for this
 * are in a part of the log's metadata that Java Aeron does not use. See docs/internals/transport.md#memory-of-logs.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  LOG_METADATA_IS_MEMORY_STARVED_OFFSET,
  LOG_METADATA_REQUESTED_LENGTH_OFFSET,
  LOG_METADATA_RESERVED_POSITION_OFFSET,
} from './generated/log-metadata.ts';

const MAX_AVAILABLE_BYTES = 2 ** 30;

export class SharedReservation {
  readonly #metadata: AtomicBuffer;
  /** Holds the stream position at which the reserved memory ends. A typed array avoids allocating a large number. */
  readonly #reservedEnd = new Float64Array(1);

  constructor(metadata: AtomicBuffer) {
    this.#metadata = metadata;
  }

  /** Whether writes must stay within the reserved memory. False for a Java or C driver, or a non-sparse log. */
  get isLimiting(): boolean {
    return this.#metadata.getRoundedInt64Volatile(LOG_METADATA_RESERVED_POSITION_OFFSET) > 0;
  }

  /** Whether the stream has less memory than its publishers need. */
  get isStarved(): boolean {
    return this.#metadata.getInt32Volatile(LOG_METADATA_IS_MEMORY_STARVED_OFFSET) === 1;
  }

  /** The bytes that a publisher is waiting to write, or 0. */
  get requestedLength(): number {
    return this.#metadata.getInt32Volatile(LOG_METADATA_REQUESTED_LENGTH_OFFSET);
  }

  /** Returns how many reserved bytes may be written from `position[0]`, capped at 1 GiB. */
  availableBytes(position: Float64Array): number {
    this.#metadata.getRoundedInt64Into(LOG_METADATA_RESERVED_POSITION_OFFSET, this.#reservedEnd);
    const end = this.#reservedEnd[0] as number;
    return end === 0
      ? MAX_AVAILABLE_BYTES
      : Math.min(Math.max(end - (position[0] as number), 0), MAX_AVAILABLE_BYTES) | 0;
  }

  /**
   * Requests `length` bytes of memory, unless another request is pending. The driver signals the log's `window` wait
   * queue after completing a request.
   *
   * @returns whether the caller must signal the log's `consumed` wait queue, which wakes the driver.
   */
  request(length: number): boolean {
    return this.#metadata.compareAndSetInt32(LOG_METADATA_REQUESTED_LENGTH_OFFSET, 0, length);
  }

  /** @cold Clears the pending request for this length. The driver calls it after granting or dropping the request. */
  endRequest(length: number): void {
    this.#metadata.compareAndSetInt32(LOG_METADATA_REQUESTED_LENGTH_OFFSET, length, 0);
  }

  /** @cold Publishes the end of the reserved memory. The driver calls it whenever the reservation changes. */
  publish(end: number, isStarved: boolean): void {
    this.#metadata.putInt64Release(LOG_METADATA_RESERVED_POSITION_OFFSET, end);
    this.#metadata.putInt32Release(LOG_METADATA_IS_MEMORY_STARVED_OFFSET, isStarved ? 1 : 0);
  }
}
