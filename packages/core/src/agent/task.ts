// SPDX-License-Identifier: Apache-2.0

import { AeronError, formatDurationNs, isAeronError } from '@aeron/base/internal';
import type { Clock } from '../platform/platform.ts';

/**
 * Work of many steps that is polled and never waits. It is written as a generator, which yields the name of its step
 * whenever it has nothing to do at the moment. So the code reads like the sequence that it is, and runs in any duty
 * cycle.
 */
export type Task<Result, Step extends string = string> = Generator<Step, Result, void>;

/** Yields until `probe` returns something. */
export function* until<Result, Step extends string>(
  step: Step,
  probe: () => Result | undefined | null,
): Task<Result, Step> {
  for (;;) {
    const result = probe();
    if (result !== undefined && result !== null) {
      return result;
    }
    yield step;
  }
}

/** Runs a task, and between its steps polls what it waits for. */
export function* polling<Result>(source: { poll(): unknown }, task: Task<Result>): Task<Result> {
  try {
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) {
        return step.value;
      }
      yield step.value;
      source.poll();
    }
  } finally {
    task.return(undefined as never);
  }
}

/** Runs a task with a time limit. @param problem what it means if the time is up. @throws AeronError TIMEOUT. */
export function* within<Result>(clock: Clock, timeoutNs: number, problem: string, task: Task<Result>): Task<Result> {
  const deadlineNs = clock.nanoTime() + timeoutNs;
  try {
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) {
        return step.value;
      }
      if (clock.nanoTime() > deadlineNs) {
        throw new AeronError('TIMEOUT', `${problem} step=${step.value} timeout=${formatDurationNs(timeoutNs)}`);
      }
      yield step.value;
    }
  } finally {
    task.return(undefined as never);
  }
}

/**
 * @returns a function to call with a position again and again. It throws AeronError TIMEOUT if the position stays the
 * same for too long.
 */
export function watchProgress(clock: Clock, timeoutNs: number, problem: string): (position: number) => void {
  let lastPosition: number | undefined;
  let deadlineNs = 0;
  return (position) => {
    if (position !== lastPosition) {
      lastPosition = position;
      deadlineNs = clock.nanoTime() + timeoutNs;
    } else if (clock.nanoTime() > deadlineNs) {
      throw new AeronError('TIMEOUT', `${problem} position=${position} timeout=${formatDurationNs(timeoutNs)}`);
    }
  };
}

/** Runs a task whose errors with this code do not matter. */
export function* ignoring<Result>(code: AeronError['code'], task: Task<Result>): Task<Result | undefined> {
  try {
    return yield* task;
  } catch (error) {
    if (isAeronError(error, code)) {
      return undefined;
    }
    throw error;
  }
}

/** Waits for a promise. @throws what it rejects with. */
export function* settledPromise<T>(step: string, promise: PromiseLike<T>): Task<T> {
  let outcome: { readonly value: T } | { readonly error: unknown } | undefined;
  promise.then(
    (value) => {
      outcome = { value };
    },
    (error: unknown) => {
      outcome = { error };
    },
  );
  const settled = yield* until(step, () => outcome);
  if ('error' in settled) {
    throw settled.error;
  }
  return settled.value;
}
