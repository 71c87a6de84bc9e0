// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the consumers of a session, so that the cost of closing a session is proportional to the number of its
 * consumers.
 *
 * This index is not in the snapshot. A member that has loaded a snapshot has the same entries in another order, so no
 * replicated state may depend on that order.
 */
import { Multimap } from '../../machine/multimap.ts';
import type { Consumer, ExclusiveConsumer } from './topic.ts';

/** A consumer instance whose session closed. */
export interface DisconnectedInstance {
  readonly consumer: Consumer;
  /** The id of the worker; null for the active instance of an exclusive consumer. */
  readonly instance: number | null;
}

export class ConsumerSessions {
  readonly #consumers = new Multimap<number, Consumer>();

  add(consumer: Consumer): void {
    this.#updateIndex('add', consumer);
    if (consumer.kind === 'shared') {
      const { workers } = consumer.deliveries;
      workers.onSessionChange = (id) => this.#consumers[workers.bySession.has(id) ? 'add' : 'delete'](id, consumer);
    }
  }

  remove(consumer: Consumer): void {
    this.#updateIndex('delete', consumer);
  }

  /** Makes a session the consumer's active session, or releases the consumer if `sessionId` is null. */
  assign(consumer: ExclusiveConsumer, sessionId: number | null): void {
    if (consumer.sessionId !== sessionId) {
      this.#updateIndex('delete', consumer);
      Object.assign(consumer, { sessionId });
      this.#updateIndex('add', consumer);
    }
  }

  close(sessionId: number): DisconnectedInstance[] {
    return [...this.#consumers.get(sessionId)].flatMap((consumer): DisconnectedInstance[] => {
      if (consumer.kind === 'shared') {
        return consumer.deliveries.workers.onSessionClose(sessionId).map(({ id }) => ({ consumer, instance: id }));
      }
      this.assign(consumer, null);
      return [{ consumer, instance: null }];
    });
  }

  #updateIndex(change: 'add' | 'delete', consumer: Consumer): void {
    for (const id of consumer.kind === 'shared' ? consumer.deliveries.workers.bySession.keys() : [consumer.sessionId]) {
      if (id !== null) {
        this.#consumers[change](id, consumer);
      }
    }
  }
}
