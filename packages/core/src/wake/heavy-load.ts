// SPDX-License-Identifier: Apache-2.0
/**
 * Detects that a thread transfers so many bytes that it should poll instead of being woken
 * (docs/internals/transport.md#polling-fallback). If cores are scarce, a woken thread preempts its producer. The
 * producer then sends only a few messages between two wake-ups.
 */
import type { Clock } from '../platform/platform.ts';

/**
 * The load is heavy if this many bytes are transferred within `HEAVY_SAMPLE_DURATION_NS`, which is about 32 MB/s. Below
 * that, polling between the bursts of a paced stream costs more CPU time than the wake-ups that it saves.
 */
const SAMPLE_BYTES = 128 * 1024;
const HEAVY_SAMPLE_DURATION_NS = 4_000_000;

export class HeavyLoadDetector {
  /** Whether the load is heavy. The idle strategy resets this flag when no work has arrived for a while. */
  isHeavy = false;
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #sampleBytes = 0;
  #sampleStartNs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  onBytes(length: number): void {
    this.#sampleBytes += length;
    if (this.#sampleBytes >= SAMPLE_BYTES) {
      const nowNs = this.#clock.nanoTime();
      this.isHeavy = nowNs - this.#sampleStartNs < HEAVY_SAMPLE_DURATION_NS;
      this.#sampleStartNs = nowNs;
      this.#sampleBytes = 0;
    }
  }
}
