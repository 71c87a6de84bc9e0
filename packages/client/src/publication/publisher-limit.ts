// SPDX-License-Identifier: Apache-2.0
/**
 * The publisher limit as a publication has last read it. A publisher that meets it wakes the driver's conductor, which
 * may have to book more memory. Nothing else would tell the conductor how far the publisher of an IPC stream is.
 *
 * @hot
 */
import type { WaitQueue } from '@aeron/core/internal';

export class PublisherLimit {
  /** Element 0 holds the limit. It is an array, because V8 would allocate a large number that a call returns. */
  readonly value = new Float64Array(1);
  readonly #conductor: WaitQueue;
  readonly #signalledLimit = new Float64Array(1);

  constructor(conductor: WaitQueue) {
    this.#conductor = conductor;
  }

  /** An offer was refused. This signals once for each limit, because a publisher may retry without a pause. */
  onReached(): void {
    if (this.#signalledLimit[0] !== this.value[0]) {
      this.#signalledLimit[0] = this.value[0] as number;
      this.#conductor.signal();
    }
  }

  /** A message begins below the limit, and will end beyond it. */
  onPassing(): void {
    this.#conductor.signal();
  }
}
