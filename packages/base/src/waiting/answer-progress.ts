// SPDX-License-Identifier: Apache-2.0
/**
 * Remembers when requests were answered. A request that waits behind earlier ones of its client makes progress while
 * those are answered. The answer to a later request does not count, so a request that was lost still times out. See
 * ADR 222.
 */

/** Answers within this time share a record. */
const PERIOD_NS = 100_000_000;
const MAX_PERIOD_COUNT = 1024;

interface Period {
  readonly startNs: number;
  /** The time of its last answer. */
  readonly lastNs: number;
  /** The earliest request that was answered in it. */
  readonly sequence: number;
}

export class AnswerProgress {
  /** Oldest first. Their sequences rise. */
  readonly #periods: Period[] = [];

  /** Call it soon after answers, if other requests still wait. @param answeredSequence of the earliest one. */
  note(nowNs: number, answeredSequence: number): void {
    const periods = this.#periods;
    const last = periods.at(-1);
    const period = last !== undefined && nowNs < last.startNs + PERIOD_NS ? last : undefined;
    const sequence = Math.min(answeredSequence, period?.sequence ?? Number.POSITIVE_INFINITY);
    while ((periods.at(-1)?.sequence ?? -1) >= sequence) {
      periods.pop();
    }
    if (periods.push({ startNs: period?.startNs ?? nowNs, lastNs: nowNs, sequence }) > MAX_PERIOD_COUNT) {
      periods.shift();
    }
  }

  /** The last time at which a request before this one was answered. */
  lastBefore(sequence: number): number {
    return this.#periods.findLast((period) => period.sequence < sequence)?.lastNs ?? Number.NEGATIVE_INFINITY;
  }
}
