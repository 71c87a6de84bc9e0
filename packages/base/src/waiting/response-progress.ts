// SPDX-License-Identifier: Apache-2.0
/**
 * Records when requests got responses, so that a queued request does not time out while earlier requests of its client
 * are still getting responses. Responses to later requests do not count, so a request that was lost still times out.
 * See docs/internals/consensus.md#admission.
 */

/** The time resolution: all responses within a period of this length are stored as one entry. */
const PERIOD_NS = 100_000_000;
const MAX_PERIOD_COUNT = 1024;

interface Period {
  readonly startNs: number;
  /** The time of the last response in this period. */
  readonly lastNs: number;
  /** The sequence number of the earliest request that got a response in this period. */
  readonly sequence: number;
}

export class ResponseProgress {
  /** The periods in which responses arrived, oldest first. Their `sequence` values are strictly increasing. */
  readonly #periods: Period[] = [];

  /**
   * Records that responses have arrived. Call this method soon after their arrival, if other requests are still
   * waiting.
   * @param completedSequence the sequence number of the earliest request that got a response.
   */
  recordResponse(nowNs: number, completedSequence: number): void {
    const periods = this.#periods;
    const last = periods.at(-1);
    const period = last !== undefined && nowNs < last.startNs + PERIOD_NS ? last : undefined;
    const sequence = Math.min(completedSequence, period?.sequence ?? Number.POSITIVE_INFINITY);
    while ((periods.at(-1)?.sequence ?? -1) >= sequence) {
      periods.pop();
    }
    if (periods.push({ startNs: period?.startNs ?? nowNs, lastNs: nowNs, sequence }) > MAX_PERIOD_COUNT) {
      periods.shift();
    }
  }

  /** The last time at which a request with a lower sequence number got a response. */
  lastProgressNs(sequence: number): number {
    return this.#periods.findLast((period) => period.sequence < sequence)?.lastNs ?? Number.NEGATIVE_INFINITY;
  }
}
