// SPDX-License-Identifier: Apache-2.0
/**
 * The clock of the consensus rules, which leaves out the member's own stalls. A member that waits for its disk or a
 * processor can't receive, so it must not conclude that the others were silent. No rule depends on time for its safety.
 */
export class AwakeClock {
  readonly #longestStepNs: number;
  #lastNs: number;
  #stalledNs = 0;

  /** @param longestStepNs the most that the clock advances between two readings. */
  constructor(nowNs: number, longestStepNs: number) {
    this.#lastNs = nowNs;
    this.#longestStepNs = longestStepNs;
  }

  /** @param nowNs the time of the monotonic clock. */
  read(nowNs: number): number {
    this.#stalledNs += Math.max(0, nowNs - this.#lastNs - this.#longestStepNs);
    this.#lastNs = nowNs;
    return nowNs - this.#stalledNs;
  }
}
