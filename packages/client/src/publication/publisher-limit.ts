// SPDX-License-Identifier: Apache-2.0
/**
 * The publisher limit as a publication has last read it. A publisher that meets it wakes the driver's conductor, which
 * may have to book more memory. Nothing else would tell the conductor how far the publisher of an IPC stream is.
 *
 * @hot
 */
import { type MemoryLimit, overdraftBytesOf, type WaitQueue } from '@aeron/core/internal';

/** Only a longer message is worth the system calls that read the memory limit. */
const LONG_MESSAGE_LENGTH = 128 * 1024;

export type ReadMemoryLimit = () => MemoryLimit | undefined;

export class PublisherLimit {
  /** Element 0 holds the limit. It is an array, because V8 would allocate a large number that a call returns. */
  readonly value = new Float64Array(1);
  readonly #conductor: WaitQueue;
  readonly #signalledLimit = new Float64Array(1);
  /** Undefined once it is known that no memory limit applies. */
  #readMemoryLimit: ReadMemoryLimit | undefined;

  constructor(conductor: WaitQueue, readMemoryLimit: ReadMemoryLimit | undefined) {
    this.#readMemoryLimit = readMemoryLimit;
    this.#conductor = conductor;
  }

  /** An offer was refused. This signals once for each limit, because a publisher may retry without a pause. */
  onReached(): void {
    if (this.#signalledLimit[0] !== this.value[0]) {
      this.#signalledLimit[0] = this.value[0] as number;
      this.#conductor.signal();
    }
  }

  /** A message begins below the limit, and would end beyond it. @returns whether it may be written. */
  tryPass(length: number): boolean {
    this.#conductor.signal();
    return length <= LONG_MESSAGE_LENGTH || this.#hasMemory();
  }

  /** @cold Nothing is booked beyond the limit, and a loop over many streams is faster than the driver can react. */
  #hasMemory(): boolean {
    const limit = this.#readMemoryLimit?.();
    if (limit === undefined) {
      this.#readMemoryLimit = undefined;
      return true;
    }
    return limit.sharedBytes <= overdraftBytesOf(limit);
  }
}
