// SPDX-License-Identifier: Apache-2.0
/**
 * An agent on the timeline. It sleeps increasingly long while it has no work, because idle cycles would be most of a
 * run's cost.
 */

/** The maximum park period of a dormant driver or archive. */
const MAX_SLEEP_MS = 20;
const SLEEP_FACTOR = 4;

export interface PolledAgentDependencies {
  /** One duty cycle. @returns the work count. */
  readonly work: () => number;
  /**
   * Returns a number that changes when there may be new work. A change wakes the agent. Work that does not change the
   * number is merely delayed until the sleep ends.
   */
  readonly activityCount: () => number;
}

export class PolledAgent {
  readonly #dependencies: PolledAgentDependencies;
  #seenActivityCount = 0;
  #sleepMs = 0;
  #dueMs = 0;

  constructor(dependencies: PolledAgentDependencies) {
    this.#dependencies = dependencies;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#dueMs || this.#dependencies.activityCount() !== this.#seenActivityCount;
  }

  /** @returns the work count. */
  run(nowMs: number, stepMs: number): number {
    const workCount = this.#dependencies.work();
    const activityCount = this.#dependencies.activityCount();
    const lastSleepMs = activityCount === this.#seenActivityCount ? Math.max(stepMs, this.#sleepMs) : stepMs;
    this.#seenActivityCount = activityCount;
    this.#sleepMs = workCount > 0 ? 0 : SLEEP_FACTOR * Math.min(lastSleepMs, MAX_SLEEP_MS);
    // The long sleeps of all agents end at the same times, so that an idle cluster needs few steps.
    const longestMs = MAX_SLEEP_MS * Math.min(stepMs, 2);
    this.#dueMs = Math.min(nowMs + this.#sleepMs, (Math.floor(nowMs / longestMs) + 1) * longestMs);
    return workCount;
  }
}
