// SPDX-License-Identifier: Apache-2.0
import { AeronError, isAeronError, Queue, type Task, toError } from '@aeron/core/internal';

/** Receives the result of a task. */
export interface TaskResultHandler<Result> {
  resolve?(result: Result): void;
  reject(error: Error): void;
}

/** Runs tasks one after the other. */
export class TaskQueue {
  readonly #jobs = new Queue<{ readonly task: Task<unknown>; readonly outcome: TaskResultHandler<unknown> }>();
  #isClosed = false;

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get isEmpty(): boolean {
    return this.#jobs.length === 0;
  }

  add<Result>(task: Task<Result>, outcome: TaskResultHandler<Result>): void {
    this.#jobs.push({ task, outcome });
    if (this.#isClosed) {
      this.close();
    }
  }

  /** Advances the current task. An error fails only that task. @throws AgentTerminationError from a task. */
  poll(): void {
    const job = this.#jobs.at(0);
    if (job === undefined) {
      return;
    }
    let step: IteratorResult<string, unknown>;
    try {
      step = job.task.next();
    } catch (error) {
      this.#jobs.shift();
      job.outcome.reject(toError(error));
      if (isAeronError(error, 'TERMINATED')) {
        throw error;
      }
      return;
    }
    if (step.done === true) {
      this.#jobs.shift();
      job.outcome.resolve?.(step.value);
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { task, outcome } of this.#jobs.take()) {
      task.return(undefined);
      outcome.reject(new AeronError('CLOSED', 'the consensus module is closed'));
    }
  }
}
