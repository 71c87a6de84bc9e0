// SPDX-License-Identifier: Apache-2.0

import { AeronError, formatDurationNs, isAeronError, type MessageText, withFields } from '@aeron/base/internal';
import type { Clock } from '../platform/platform.ts';

/**
 * A task is a coroutine: a multi-step operation that is polled and never blocks. It is written as a generator, which
 * yields the name of its current step whenever the task has to wait. This lets sequential code run inside the duty
 * cycles of any agent.
 */
export type Task<Result, Step extends string = string> = Generator<Step, Result, void>;

/** Yields until `probe` returns a value other than undefined or null, and returns that value. */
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

/** Runs a task, and polls `source` each time that the task yields. */
export function* withPolling<Result>(source: { poll(): unknown }, task: Task<Result>): Task<Result> {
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

/**
 * Runs a task with a timeout.
 *
 * @param messagePrefix the start of the error message if the timeout expires.
 * @throws AeronError TIMEOUT.
 */
export function* withTimeout<Result>(
  clock: Clock,
  timeoutNs: number,
  messagePrefix: MessageText,
  task: Task<Result>,
): Task<Result> {
  const deadlineNs = clock.nanoTime() + timeoutNs;
  try {
    for (let step = task.next(); ; step = task.next()) {
      if (step.done === true) {
        return step.value;
      }
      if (clock.nanoTime() > deadlineNs) {
        throw new AeronError(
          'TIMEOUT',
          withFields`${messagePrefix} step=${step.value} timeout=${formatDurationNs(timeoutNs)}`,
        );
      }
      yield step.value;
    }
  } finally {
    task.return(undefined as never);
  }
}

/**
 * Detects that a position has stopped advancing.
 *
 * @returns a function to call repeatedly with the current position. That function throws AeronError TIMEOUT if the
 * position stays the same for longer than `timeoutNs`.
 */
export function watchProgress(clock: Clock, timeoutNs: number, messagePrefix: MessageText): (position: number) => void {
  let lastPosition: number | undefined;
  let deadlineNs = 0;
  return (position) => {
    if (position !== lastPosition) {
      lastPosition = position;
      deadlineNs = clock.nanoTime() + timeoutNs;
    } else if (clock.nanoTime() > deadlineNs) {
      throw new AeronError(
        'TIMEOUT',
        withFields`${messagePrefix} position=${position} timeout=${formatDurationNs(timeoutNs)}`,
      );
    }
  };
}

/** Runs a task, and returns undefined if the task throws an AeronError with this code. */
export function* ignoreErrorCode<Result>(code: AeronError['code'], task: Task<Result>): Task<Result | undefined> {
  try {
    return yield* task;
  } catch (error) {
    if (isAeronError(error, code)) {
      return undefined;
    }
    throw error;
  }
}

/** Waits for a promise. @throws the rejection reason. */
export function* awaitPromise<T>(step: string, promise: PromiseLike<T>): Task<T> {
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
