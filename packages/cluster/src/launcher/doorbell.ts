// SPDX-License-Identifier: Apache-2.0
/** Lets the thread of a node wake up the threads of its services, so that they need not poll. Each thread has its own instance. */
import { NS_PER_MS } from '@aeron/core/internal';

export class Doorbell {
  readonly memory: SharedArrayBuffer;
  readonly #rings: Int32Array;
  #heardRings = 0;

  constructor(memory = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT)) {
    this.memory = memory;
    this.#rings = new Int32Array(memory);
  }

  ring(): void {
    Atomics.add(this.#rings, 0, 1);
    Atomics.notify(this.#rings, 0);
  }

  /** Blocks until the bell rings or the time is over. Returns at once if it has rung since the last call. */
  wait(durationNs: number): void {
    Atomics.wait(this.#rings, 0, this.#heardRings, durationNs / NS_PER_MS);
    this.#heardRings = Atomics.load(this.#rings, 0);
  }
}
