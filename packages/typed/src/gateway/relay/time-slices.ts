// SPDX-License-Identifier: Apache-2.0
/**
 * Shares the time of the gateway's thread among the callers. Work is measured in time, because the size of a request
 * says little about its cost. See docs/internals/typed-services.md#the-gateway.
 */
import { portableHost } from '@aeron/thin-client/internal';
import { FairQueue } from './fair-queue.ts';
import type { RelayHost } from './relay-dependencies.ts';

/** The time budget for queued work per event loop iteration. */
export const ITERATION_BUDGET_MS = 1;
/** The length of one caller's time slice. */
const SLICE_MS = 0.25;
/** In each period of this length, a caller's tasks may run for `ITERATION_BUDGET_MS` before they are queued. */
const PERIOD_MS = 4;
const RANDOM_BATCH_SIZE = 1024;

export interface Task {
  readonly caller: string;
  /**
   * The topic whose messages the task delivers. Every second slice is scheduled by topic instead of by caller, so that
   * one topic with thousands of readers can't starve the other callers.
   */
  readonly topic?: string;
  /** Does a short part of the work. @returns whether work is left. */
  step(): boolean;
}

/** The `RelayHost` for a real thread. A delay of 0 uses `setImmediate`, because a timer would sleep. */
export function threadHost(report: (error: Error) => void): RelayHost {
  const host = portableHost(report);
  const runImmediate = (run: () => void) => {
    const immediate = setImmediate(run);
    return () => clearImmediate(immediate);
  };
  // Random numbers are generated in batches, because each call of `getRandomValues` takes many microseconds.
  let randoms: number[] = [];
  const randomInt32 = (): number => {
    randoms = randoms.length > 0 ? randoms : [...crypto.getRandomValues(new Int32Array(RANDOM_BATCH_SIZE))];
    return randoms.pop() as number;
  };
  return {
    ...host,
    randomInt32,
    after: (delayMs, run) => (delayMs === 0 ? runImmediate(run) : host.after(delayMs, run)),
  };
}

export class TimeSlices {
  readonly #host: RelayHost;
  readonly #queue = new FairQueue<Task>();
  readonly #byTopic = new FairQueue<Task>();
  #isSliceByTopic = false;
  /** The time that each caller's tasks have run immediately, without being queued, in the current period. */
  readonly #spentMs = new Map<string, number>();
  #periodEndMs = 0;
  #isScheduled = false;

  constructor(host: RelayHost) {
    this.#host = host;
  }

  /** Runs a task immediately while its caller's time budget lasts, and queues the task if work is left. */
  run(task: Task): void {
    const { caller } = task;
    let hasMoreWork = true;
    if (!this.#queue.has(caller)) {
      const startMs = this.#host.nowMs();
      if (startMs >= this.#periodEndMs) {
        this.#periodEndMs = startMs + PERIOD_MS;
        this.#spentMs.clear();
      }
      const previouslySpentMs = this.#spentMs.get(caller) ?? 0;
      let spentMs = previouslySpentMs;
      while (hasMoreWork && spentMs < ITERATION_BUDGET_MS) {
        hasMoreWork = task.step();
        spentMs = previouslySpentMs + this.#host.nowMs() - startMs;
      }
      this.#spentMs.set(caller, spentMs);
      if (spentMs >= ITERATION_BUDGET_MS) {
        // Extend the period, so that a step that outlasts the period does not earn its caller a fresh budget.
        this.#periodEndMs += spentMs - previouslySpentMs;
      }
    }
    if (hasMoreWork) {
      this.queue(task);
    }
  }

  /** Runs a task in a later event loop iteration. A task is queued at most once. */
  queue(task: Task): void {
    this.#queue.add(task.caller, task);
    this.#byTopic.add(task.topic ?? '', task);
    this.#scheduleIteration();
  }

  cancel(task: Task): void {
    this.#queue.delete(task.caller, task);
    this.#byTopic.delete(task.topic ?? '', task);
  }

  #scheduleIteration(): void {
    if (!(this.#isScheduled || this.#queue.isEmpty)) {
      this.#isScheduled = true;
      this.#host.after(0, () => {
        for (
          const endMs = this.#host.nowMs() + ITERATION_BUDGET_MS;
          !this.#queue.isEmpty && this.#host.nowMs() < endMs;
        ) {
          this.#runSlice();
        }
        this.#isScheduled = false;
        this.#scheduleIteration();
      });
    }
  }

  #runSlice(): void {
    const endMs = this.#host.nowMs() + SLICE_MS;
    this.#isSliceByTopic = !this.#isSliceByTopic && this.#byTopic.callerCount > 1;
    const [, tasks] = (this.#isSliceByTopic ? this.#byTopic : this.#queue).nextCaller();
    // Finish each task before starting the next, because partly done tasks hold much memory.
    for (const task of tasks) {
      while (task.step()) {
        if (this.#host.nowMs() >= endMs) {
          return;
        }
      }
      this.cancel(task);
      if (this.#host.nowMs() >= endMs) {
        return;
      }
    }
  }
}
