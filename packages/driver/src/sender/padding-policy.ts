// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whether a stream pads its datagrams. Padding spends bandwidth to save CPU time, so it stops if the link is
 * the bottleneck. The stream is measured in periods. Runs in the sender.
 *
 * - After a loss or a full socket, the stream does not pad until a period has passed without one.
 * - A link with a long queue shows neither. So a stream with a constant backlog compares its throughput
 *   with and without padding, and keeps the faster for a number of periods.
 *
 * @hot
 */
import type { CycleTime } from '@aeron/core/internal';

/** A period spans at least one receiver window, because the sender proceeds in steps of it. */
const MIN_PERIOD_BYTES = 4 * 1024 * 1024;
const MIN_PERIOD_NS = 10_000_000;
const PERIODS_PER_COMPARISON = 16;

export class PaddingPolicy {
  shouldPad = true;
  #periodStartNs = Number.NaN;
  #periodBytes = 0;
  #isCongested = false;
  #hasDrained = false;
  /** How many periods in a row had a backlog throughout, since the last comparison began. */
  #backlogPeriodCount = 0;
  #paddedBytesPerNs = 0;

  onCongestion(): void {
    this.#isCongested = true;
    this.shouldPad = false;
  }

  /** Called after each pass of the sender. @param isDrained whether all published data has been sent. */
  onSent(length: number, isDrained: boolean, now: CycleTime): void {
    this.#periodBytes += length;
    this.#hasDrained ||= isDrained;
    if (this.#periodBytes >= MIN_PERIOD_BYTES && !(now.ns - this.#periodStartNs < MIN_PERIOD_NS)) {
      this.#endPeriod(now);
    }
  }

  #endPeriod(now: CycleTime): void {
    const bytesPerNs = this.#periodBytes / (now.ns - this.#periodStartNs);
    const count = this.#backlogPeriodCount + 1;
    if (this.#isCongested || this.#hasDrained || count === PERIODS_PER_COMPARISON || Number.isNaN(bytesPerNs)) {
      this.shouldPad = !this.#isCongested;
      this.#backlogPeriodCount = 0;
    } else {
      if (count === 1) {
        this.#paddedBytesPerNs = bytesPerNs;
        this.shouldPad = false;
      } else if (count === 2) {
        this.shouldPad = this.#paddedBytesPerNs > bytesPerNs;
      }
      this.#backlogPeriodCount = count;
    }
    this.#periodStartNs = now.ns;
    this.#periodBytes = 0;
    this.#isCongested = false;
    this.#hasDrained = false;
  }
}
