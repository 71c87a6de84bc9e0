// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a publisher may write: a message must start below the publisher limit, and end within the memory that
 * the driver has reserved. A publisher that is back pressured wakes the driver's conductor, which may have to reserve
 * more. Without that wake-up, the conductor would not learn how far an IPC publisher has advanced.
 *
 * @hot
 */
import type { WaitQueue } from '@aeron/core/internal';
import { framedLength, type PublicationLog } from './publication-log.ts';
import { SharedReservation } from './shared-reservation.ts';

export class PublisherLimit {
  /**
   * The caller stores the publisher limit in `value[0]`, and the publisher's position in `position[0]`. Typed arrays
   * avoid the heap allocation of passing a large number to a call.
   */
  readonly value = new Float64Array(1);
  readonly position = new Float64Array(1);
  readonly reservation: SharedReservation;
  readonly #log: PublicationLog;
  readonly #conductorWaitQueue: WaitQueue;
  readonly #signalledLimit = new Float64Array(1);

  constructor(log: PublicationLog, conductor: WaitQueue) {
    this.reservation = new SharedReservation(log.metadata);
    this.#log = log;
    this.#conductorWaitQueue = conductor;
  }

  /**
   * Whether a message may be appended now. One frame always fits, because the driver reserves one frame's worth of
   * memory beyond the limit.
   *
   * @param maxLength the maximum message length. For a larger message the result is true, because the append rejects it
   *   anyway.
   */
  admits(length: number, maxLength: number): boolean {
    if ((this.position[0] as number) >= (this.value[0] as number)) {
      this.#onLimitReached();
      return false;
    }
    const log = this.#log;
    const needsSeveralFrames = length > log.maxPayloadLength && length <= maxLength;
    return !needsSeveralFrames || this.#isReserved(Math.min(framedLength(log, length), log.termLength) | 0);
  }

  #isReserved(length: number): boolean {
    const availableBytes = this.reservation.availableBytes(this.position);
    if (length <= availableBytes) {
      if (availableBytes < 2 * length) {
        // ask the conductor for more memory: the next message of this size would not fit
        this.#conductorWaitQueue.signal();
      }
      return true;
    }
    if (this.reservation.request(length)) {
      this.#conductorWaitQueue.signal();
    }
    return false;
  }

  /** Wakes the conductor, but only once per limit value, because a publisher may retry in a tight loop. */
  #onLimitReached(): void {
    if (this.#signalledLimit[0] !== this.value[0]) {
      this.#signalledLimit[0] = this.value[0] as number;
      this.#conductorWaitQueue.signal();
    }
  }
}
