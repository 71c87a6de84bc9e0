// SPDX-License-Identifier: Apache-2.0
/** The clients of the driver. A client is added with its first command that needs it. Conductor only. */
import { ManagedResources } from '@aeron/core/internal';
import { newClientHeartbeat } from '../../status/driver-counters.ts';
import type { BaseDependencies } from '../base-dependencies.ts';
import { AeronClient } from './aeron-client.ts';

export class Clients extends ManagedResources<AeronClient> {
  readonly #dependencies: BaseDependencies;

  constructor(dependencies: BaseDependencies) {
    super(dependencies.onError);
    this.#dependencies = dependencies;
  }

  /** Looks for the threads of all clients. @returns whether one has ended since the last call. */
  checkThreads(): boolean {
    let hasEnded = false;
    for (let i = 0; i < this.items.length; i++) {
      hasEnded = this.items[i]?.checkThread() || hasEnded;
    }
    return hasEnded;
  }

  byId(clientId: number): AeronClient | undefined {
    return this.find((client) => client.clientId === clientId);
  }

  /**
   * Returns the client, or adds it with a heartbeat counter. The client is told about that counter before it gets any other event.
   *
   * @throws AeronError INSUFFICIENT_CAPACITY if all counters are in use.
   */
  getOrAdd(clientId: number): AeronClient {
    const existing = this.byId(clientId);
    if (existing !== undefined) {
      return existing;
    }
    const { counters, clock, clientProxy } = this.#dependencies;
    const heartbeat = newClientHeartbeat(counters, clientId, clock.epochMs());
    const client = new AeronClient(clientId, heartbeat, this.#dependencies);
    this.add(client);
    clientProxy.send('ON_COUNTER_READY', { correlationId: clientId, counterId: heartbeat.id });
    return client;
  }
}
