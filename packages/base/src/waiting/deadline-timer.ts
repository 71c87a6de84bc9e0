// SPDX-License-Identifier: Apache-2.0
/**
 * One timer for the deadlines of many calls. The timer is reset only for an earlier deadline, so a call that completes
 * in time usually costs just one comparison.
 */
import { type NanoClock, NS_PER_MS, type Scheduler } from './time.ts';

/** The maximum timer delay. Node's timers overflow beyond it. */
const MAX_DELAY_MS = 0x7fffffff;

interface TimerDependencies {
  readonly clock: NanoClock;
  readonly scheduler: Pick<Scheduler, 'after' | 'cancel'>;
}

export class DeadlineTimer {
  readonly #dependencies: TimerDependencies;
  readonly #onTimerFired: () => void;
  #deadlineNs = Number.POSITIVE_INFINITY;
  #keepAlive = false;
  #timerHandle: unknown;

  /** @param expire called when the timer fires. It must fail the expired calls, and call `fireBy` for all others. */
  constructor(dependencies: TimerDependencies, expire: (nowNs: number) => void) {
    this.#dependencies = dependencies;
    this.#onTimerFired = () => {
      this.clear();
      expire(dependencies.clock.nanoTime());
    };
  }

  /** Makes the timer fire no later than `latestNs`. @param keepAlive whether the timer keeps the process alive. */
  fireBy(latestNs: number, keepAlive = false): void {
    if (latestNs < this.#deadlineNs || (keepAlive !== this.#keepAlive && this.#timerHandle !== undefined)) {
      const deadlineNs = Math.min(latestNs, this.#deadlineNs);
      const { clock, scheduler } = this.#dependencies;
      const delayMs = Math.ceil((deadlineNs - clock.nanoTime()) / NS_PER_MS);
      this.clear();
      this.#deadlineNs = deadlineNs;
      this.#keepAlive = keepAlive;
      this.#timerHandle = scheduler.after(Math.min(Math.max(delayMs, 1), MAX_DELAY_MS), this.#onTimerFired, keepAlive);
    }
  }

  clear(): void {
    this.#dependencies.scheduler.cancel(this.#timerHandle);
    this.#timerHandle = undefined;
    this.#deadlineNs = Number.POSITIVE_INFINITY;
  }
}
