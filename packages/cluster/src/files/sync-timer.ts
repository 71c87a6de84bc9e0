// SPDX-License-Identifier: Apache-2.0
import { type Clock, type FileSync, NS_PER_MS } from '@aeron/core/internal';

/** Measures the disk's sync latency, by timing one background sync at a time. */
export class SyncTimer {
  readonly #clock: Clock;
  #running: FileSync | undefined;
  #startNs = 0;
  #lastNs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isRunning(): boolean {
    return this.#running !== undefined;
  }

  /** The latency of the last sync, or the elapsed time of a running sync that takes longer. */
  get syncMs(): number {
    return Math.max(this.#lastNs, this.isRunning ? this.#clock.nanoTime() - this.#startNs : 0) / NS_PER_MS;
  }

  /** Times a sync that has just started, unless another one is being timed. @returns that sync. */
  time(sync: FileSync): FileSync {
    if (!this.isRunning) {
      this.#running = sync;
      this.#startNs = this.#clock.nanoTime();
    }
    return sync;
  }

  poll(): void {
    if (this.#running !== undefined && this.#running.state !== 'pending') {
      this.#running = undefined;
      this.#lastNs = this.#clock.nanoTime() - this.#startNs;
    }
  }
}
