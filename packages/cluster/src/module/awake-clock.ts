// SPDX-License-Identifier: Apache-2.0
/**
 * The time of the consensus rules: it leaves out the member's own stalls. A member that has waited for its disk or for a processor could not
 * listen, so it must not conclude that the others were silent. No rule depends on time for its safety.
 */
export class AwakeClock {
  readonly #longestStepNs: number;
  #lastNs: number;
  #stalledNs = 0;

  /** @param longestStepNs of a longer time between two readings, only this much counts. */
  constructor(nowNs: number, longestStepNs: number) {
    this.#lastNs = nowNs;
    this.#longestStepNs = longestStepNs;
  }

  /** @param nowNs of the monotonic clock. */
  read(nowNs: number): number {
    this.#stalledNs += Math.max(0, nowNs - this.#lastNs - this.#longestStepNs);
    this.#lastNs = nowNs;
    return nowNs - this.#stalledNs;
  }
}
