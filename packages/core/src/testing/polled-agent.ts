// SPDX-License-Identifier: Apache-2.0
/** A simulated agent that backs off while idle, because idle cycles would dominate the cost of a run. */

/** The maximum time for which an idle driver or archive sleeps. */
const MAX_SLEEP_MS = 20;
const SLEEP_BACKOFF_FACTOR = 4;

export interface PolledAgentDependencies {
  /** One duty cycle. @returns the work count. */
  readonly work: () => number;
  /** Returns a count. The agent wakes up when the count changes, and otherwise only when its sleep ends. */
  readonly activityCount: () => number;
}

export class PolledAgent {
  readonly #dependencies: PolledAgentDependencies;
  #lastActivityCount = 0;
  #sleepMs = 0;
  #wakeTimeMs = 0;

  constructor(dependencies: PolledAgentDependencies) {
    this.#dependencies = dependencies;
  }

  isDue(nowMs: number): boolean {
    return nowMs >= this.#wakeTimeMs || this.#dependencies.activityCount() !== this.#lastActivityCount;
  }

  run(nowMs: number, stepMs: number): number {
    const workCount = this.#dependencies.work();
    const activityCount = this.#dependencies.activityCount();
    const lastSleepMs = activityCount === this.#lastActivityCount ? Math.max(stepMs, this.#sleepMs) : stepMs;
    this.#lastActivityCount = activityCount;
    this.#sleepMs = workCount > 0 ? 0 : SLEEP_BACKOFF_FACTOR * Math.min(lastSleepMs, MAX_SLEEP_MS);
    // Aligns the wake-up times of all agents, so that an idle cluster needs few steps.
    const alignmentMs = MAX_SLEEP_MS * Math.min(stepMs, 2);
    this.#wakeTimeMs = Math.min(nowMs + this.#sleepMs, (Math.floor(nowMs / alignmentMs) + 1) * alignmentMs);
    return workCount;
  }
}
