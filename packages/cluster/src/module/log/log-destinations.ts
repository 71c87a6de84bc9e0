// SPDX-License-Identifier: Apache-2.0
/** The sockets at which a follower receives the log: one for the leader's replay, and one for its live log. */

import type { Subscription } from '@aeron/client';
import { type Clock, settledPromise, type Task, until } from '@aeron/core/internal';

const RETRY_DELAY_NS = 20_000_000;
/** The socket of the previous log has the same port, and is closed in the background. */
const RETRY_LIMIT_NS = 1_000_000_000;

export class LogDestinations {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  #subscription: Subscription | undefined;
  #channels: string[] = [];

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  /** Ends when the driver has opened the socket. @throws RegistrationError if it can't for a second. */
  *open(subscription: Subscription, channel: string): Task<void> {
    this.#subscription = subscription;
    const limitNs = this.#clock.nanoTime() + RETRY_LIMIT_NS;
    for (;;) {
      try {
        yield* settledPromise('ADD_LOG_DESTINATION', subscription.addDestination(channel));
        this.#channels.push(channel);
        return;
      } catch (error) {
        const nowNs = this.#clock.nanoTime();
        if (nowNs >= limitNs) {
          throw error;
        }
        yield* until('ADD_LOG_DESTINATION', () => this.#clock.nanoTime() >= nowNs + RETRY_DELAY_NS || undefined);
      }
    }
  }

  close(channel: string): void {
    if (this.#channels.includes(channel)) {
      this.#channels = this.#channels.filter((each) => each !== channel);
      this.#subscription?.asyncRemoveDestination(channel);
    }
  }

  /**
   * Call it before the subscription is closed, because archive and services keep its sockets open until they notice.
   */
  closeAll(): void {
    for (const channel of this.#channels) {
      this.close(channel);
    }
  }
}
