// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the queries of all shared reads through the gateway's own cluster session. The leader treats that session as
 * one caller and handles its queries in order, so only a few may be in flight. The others wait here in a fair queue.
 */
import type { CallInput, Outcome } from '@aeron/service-protocol/internal';
import { FairQueue } from './fair-queue.ts';
import type { Sessions } from './sessions.ts';
import type { Task } from './time-slices.ts';

/** The maximum number of unacknowledged queries. Any response acknowledges its query and all earlier ones. */
const MAX_UNACKED_QUERIES = 64;
/** Every this many unacknowledged queries, send a no-op to get a response. A long-poll read may not get one soon. */
const ACK_REQUEST_INTERVAL = 16;
/** An unused reader id, which makes `aeron.stop` a no-op. */
const NO_READER = 0;

export class GatewayQueries {
  readonly #sessions: Sessions;
  /** Tasks that wait for `hasCapacity`: at most one per client read loop, plus one stop request per started reader. */
  readonly #queuedTasks = new FairQueue<Task>();
  #sentCount = 0;
  #ackedCount = 0;

  constructor(sessions: Sessions) {
    this.#sessions = sessions;
  }

  get hasCapacity(): boolean {
    return this.#sentCount - this.#ackedCount < MAX_UNACKED_QUERIES;
  }

  /** Queues a task. One step of it runs once another query may be sent and it is its caller's turn. */
  wait(task: Task): void {
    this.#queuedTasks.add(task.caller, task);
  }

  cancel(task: Task): void {
    this.#queuedTasks.delete(task.caller, task);
  }

  /** Sends a read. Requires `hasCapacity`. @returns a function that cancels the read. */
  read(input: CallInput<'aeron.read'>, onOutcome: (outcome: Outcome) => void): () => void {
    const count = this.#sentCount + 1;
    const cancel = this.#sessions.sendQuery(this.#sessions.ownSession, 'aeron.read', input, (outcome) => {
      onOutcome(outcome);
      this.#onAcked(count);
    });
    this.#onSent();
    return cancel;
  }

  /**
   * Stops a reader. If the request must wait, it uses the turn of the `caller` that started the reader, so that stop
   * requests can't pile up.
   */
  stop(caller: string, reader: number): void {
    const step = (): boolean => {
      this.#sessions.sendQuery(this.#sessions.ownSession, 'aeron.stop', { reader });
      this.#onSent();
      return false;
    };
    if (this.hasCapacity) {
      step();
    } else {
      this.wait({ caller, step });
    }
  }

  /** Discards all waiting and pending queries. Call it when the leader is lost. */
  reset(): void {
    this.#queuedTasks.clear();
    this.#ackedCount = this.#sentCount;
  }

  #onSent(): void {
    const count = ++this.#sentCount;
    if (count % ACK_REQUEST_INTERVAL === 0 && count - this.#ackedCount >= ACK_REQUEST_INTERVAL) {
      this.#sessions.sendQuery(this.#sessions.ownSession, 'aeron.stop', { reader: NO_READER }, () =>
        this.#onAcked(count),
      );
    }
  }

  #onAcked(count: number): void {
    this.#ackedCount = Math.max(this.#ackedCount, count);
    while (this.hasCapacity && !this.#queuedTasks.isEmpty) {
      const [caller, [task]] = this.#queuedTasks.nextCaller();
      this.#queuedTasks.delete(caller, task as Task);
      task?.step();
    }
  }
}
