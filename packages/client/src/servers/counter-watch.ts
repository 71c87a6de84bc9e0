// SPDX-License-Identifier: Apache-2.0
/** Wakes a job whenever one counter changes. The watched counter can be replaced by another. */
import { type CountersReader, counterWaitQueue, type Job, NULL_COUNTER_ID, type Watch } from '@aeron/core/internal';
import type { WaitSchedule } from '../waiting/wait-schedule.ts';

interface Client {
  readonly waitSchedule: Pick<WaitSchedule, 'file'>;
  readonly countersReader: CountersReader;
}

export class CounterWatch {
  /** The id of the watched counter. Hot paths check it, and call `follow` only if the id has changed. */
  counterId: number | undefined = undefined;
  readonly #client: Client;
  readonly #job: Job | undefined;
  #watch: Watch | undefined;

  constructor(client: Client, job: Job | undefined) {
    this.#client = client;
    this.#job = job;
  }

  /** Watches this counter instead of the current one. Undefined or `NULL_COUNTER_ID` stops watching. Idempotent. */
  follow(counterId: number | undefined): void {
    if (counterId !== this.counterId) {
      const { waitSchedule, countersReader } = this.#client;
      this.counterId = counterId;
      this.#watch?.close();
      this.#watch =
        counterId === undefined || counterId === NULL_COUNTER_ID
          ? undefined
          : this.#job?.watch(counterWaitQueue(waitSchedule.file, countersReader, counterId));
    }
  }

  close(): void {
    this.#watch?.close();
  }
}
