// SPDX-License-Identifier: Apache-2.0
/** A counter that a client has added. It is freed when the client is gone. Conductor only. */
import type { AtomicCounter, ManagedResource } from '@aeron/core/internal';
import type { ClientProxy } from '../client-proxy.ts';
import type { AeronClient } from './aeron-client.ts';

/** @source aeron-driver/CounterLink */
export class CounterLink implements ManagedResource {
  readonly registrationId: number;
  readonly counter: AtomicCounter;
  readonly #client: AeronClient;
  readonly #clientProxy: ClientProxy;

  constructor(registrationId: number, counter: AtomicCounter, client: AeronClient, clientProxy: ClientProxy) {
    this.registrationId = registrationId;
    this.counter = counter;
    this.#client = client;
    this.#clientProxy = clientProxy;
  }

  get hasReachedEndOfLife(): boolean {
    return this.#client.hasTimedOut;
  }

  onTimeEvent(): void {
    if (this.#client.hasTimedOut) {
      this.#clientProxy.send('ON_UNAVAILABLE_COUNTER', {
        correlationId: this.registrationId,
        counterId: this.counter.id,
      });
    }
  }

  close(): void {
    this.counter.close();
  }
}
