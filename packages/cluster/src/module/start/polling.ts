// SPDX-License-Identifier: Apache-2.0
import type { Task } from '@aeron/archive/internal';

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
