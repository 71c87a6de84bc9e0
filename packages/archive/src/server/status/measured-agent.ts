// SPDX-License-Identifier: Apache-2.0
/** Shows in counters how long the duty cycles of an agent take. */
import type { Agent } from '@aeron/core';
import type { Clock, DutyCycleTracker } from '@aeron/core/internal';

/** Wraps an agent and measures each of its duty cycles. */
export class MeasuredAgent implements Agent {
  readonly roleName: string;
  readonly #agent: Agent;
  readonly #clock: Clock;
  readonly #tracker: DutyCycleTracker;

  constructor(agent: Agent, clock: Clock, tracker: DutyCycleTracker) {
    this.roleName = agent.roleName;
    this.#agent = agent;
    this.#clock = clock;
    this.#tracker = tracker;
  }

  get isDormant(): boolean {
    return this.#agent.isDormant === true;
  }

  get longestParkNs(): number | undefined {
    return this.#agent.longestParkNs;
  }

  hasPendingWork(): boolean {
    return this.#agent.hasPendingWork?.() !== false;
  }

  onResume(): void {
    this.#tracker.update(this.#clock.nanoTime());
    this.#agent.onResume?.();
  }

  onStart(): void {
    this.#tracker.update(this.#clock.nanoTime());
    this.#agent.onStart?.();
  }

  doWork(): number {
    this.#tracker.measureAndUpdate(this.#clock.nanoTime());
    return this.#agent.doWork();
  }

  onClose(): void {
    this.#agent.onClose?.();
  }
}
