// SPDX-License-Identifier: Apache-2.0
/**
 * Tells whether a thread moves so many bytes that it should poll instead of being woken (ADR 164). Where cores are
 * scarce, a woken thread takes the core from its producer, which then gets only a few messages done between two
 * wake-ups.
 */
import type { Clock } from '../platform/platform.ts';

/** A load is heavy from about 8 MB a second on. */
const SAMPLE_LENGTH = 32 * 1024;
const SAMPLE_NS = 4_000_000;

export class HeavyLoad {
  /** The owner clears it when the work has stayed away. */
  isHeavy = false;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #length = 0;
  #sampleStartNs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  onBytes(length: number): void {
    this.#length += length;
    if (this.#length >= SAMPLE_LENGTH) {
      const nowNs = this.#clock.nanoTime();
      this.isHeavy = nowNs - this.#sampleStartNs < SAMPLE_NS;
      this.#sampleStartNs = nowNs;
      this.#length = 0;
    }
  }
}
