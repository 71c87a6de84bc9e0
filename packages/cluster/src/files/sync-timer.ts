// SPDX-License-Identifier: Apache-2.0
import { type Clock, type FileSync, NS_PER_MS } from '@aeron/core/internal';

/** Measures the disk's sync latency, by timing one background sync at a time. */
export class SyncTimer {
  readonly #clock: Clock;
  #runningSync: FileSync | undefined;
  #startNs = 0;
  #lastLatencyNs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isRunning(): boolean {
    return this.#runningSync !== undefined;
  }

  /** The latency of the last sync, or the elapsed time of the current sync if that is longer. */
  get syncMs(): number {
    return Math.max(this.#lastLatencyNs, this.isRunning ? this.#clock.nanoTime() - this.#startNs : 0) / NS_PER_MS;
  }

  /** Times a sync that has just started, unless another one is being timed. @returns that sync. */
  time(sync: FileSync): FileSync {
    if (!this.isRunning) {
      this.#runningSync = sync;
      this.#startNs = this.#clock.nanoTime();
    }
    return sync;
  }

  poll(): void {
    if (this.#runningSync !== undefined && this.#runningSync.state !== 'pending') {
      this.#runningSync = undefined;
      this.#lastLatencyNs = this.#clock.nanoTime() - this.#startNs;
    }
  }
}
