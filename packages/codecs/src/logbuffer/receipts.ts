// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a publisher find out how much of its stream was received. The publisher requests a receipt from the driver's
 * sender, which responds with the acknowledged position. The fields for this are in a part of the log's metadata that
 * Java Aeron does not use. See docs/internals/transport.md#delivery-at-close.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  LOG_METADATA_ABANDONED_POSITION_OFFSET,
  LOG_METADATA_ACKED_POSITION_OFFSET,
  LOG_METADATA_HAS_RECEIPTS_OFFSET,
  LOG_METADATA_IS_DELIVERED_AT_CLOSE_OFFSET,
  LOG_METADATA_RECEIPT_REQUEST_COUNT_OFFSET,
} from './generated/log-metadata.ts';

/**
 * Whether the receivers have received the stream up to a position. `abandoned` means that a receiver became unreachable
 * before it acknowledged that position.
 */
export type DeliveryState = 'pending' | 'delivered' | 'abandoned';

export class Receipts {
  readonly #metadata: AtomicBuffer;

  constructor(metadata: AtomicBuffer) {
    this.#metadata = metadata;
  }

  /** Whether the driver supports receipts for this log. False for IPC, and with a Java or C driver. */
  get isSupported(): boolean {
    return this.#metadata.getInt32Volatile(LOG_METADATA_HAS_RECEIPTS_OFFSET) === 1;
  }

  /**
   * Whether closing waits until the stream is delivered. The client writes this flag. The driver's sender clears the
   * flag when the sender can no longer respond to receipt requests.
   */
  get isDeliveredAtClose(): boolean {
    return this.#metadata.getInt32Volatile(LOG_METADATA_IS_DELIVERED_AT_CLOSE_OFFSET) === 1;
  }
  set isDeliveredAtClose(value: boolean) {
    this.#metadata.putInt32Release(LOG_METADATA_IS_DELIVERED_AT_CLOSE_OFFSET, value ? 1 : 0);
  }

  get requestCount(): number {
    return this.#metadata.getInt32Volatile(LOG_METADATA_RECEIPT_REQUEST_COUNT_OFFSET);
  }

  get ackedPosition(): number {
    return this.#metadata.getRoundedInt64Volatile(LOG_METADATA_ACKED_POSITION_OFFSET);
  }

  /** A receiver became unreachable before it acknowledged the stream up to this position. 0 if none did. */
  get abandonedPosition(): number {
    return this.#metadata.getRoundedInt64Volatile(LOG_METADATA_ABANDONED_POSITION_OFFSET);
  }

  /**
   * Makes the sender ask the receivers to acknowledge everything that has been published so far. Signal the log's
   * `data` wait queue after this call.
   */
  request(): void {
    this.#metadata.getAndAddInt32(LOG_METADATA_RECEIPT_REQUEST_COUNT_OFFSET, 1);
  }

  stateAt(position: number): DeliveryState {
    if (this.ackedPosition >= position) {
      return 'delivered';
    }
    return this.abandonedPosition >= position ? 'abandoned' : 'pending';
  }

  /** Enables receipts. The driver's sender calls this method when it takes over the log. */
  open(position: number): void {
    this.acknowledge(position, true);
    this.#metadata.putInt32Release(LOG_METADATA_HAS_RECEIPTS_OFFSET, 1);
  }

  /** Reports that the stream is delivered, or abandoned, up to a position. The driver's sender calls this method. */
  acknowledge(position: number, isDelivered: boolean): void {
    const offset = isDelivered ? LOG_METADATA_ACKED_POSITION_OFFSET : LOG_METADATA_ABANDONED_POSITION_OFFSET;
    this.#metadata.putInt64Release(offset, position);
  }
}
