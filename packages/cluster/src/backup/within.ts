// SPDX-License-Identifier: Apache-2.0
import type { Task } from '@aeron/archive/internal';
import { AeronError, type Clock, formatDurationNs } from '@aeron/core/internal';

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

/** @returns a function to call with a position again and again. It throws AeronError TIMEOUT if the position stays the same for too long. */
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
