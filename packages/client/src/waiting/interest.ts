// SPDX-License-Identifier: Apache-2.0
/** What the application can wait for: a subscription, the window of a publication, or anything of a client. */
import type { Topic, Watch, WatchKind, WatchSet } from '@aeron/core/internal';
import type { Poller } from './poller.ts';

export interface Waiter {
  /** Polls in the next turn, if it waits at the moment. */
  wake(): void;
}

export class Interest {
  readonly poller: Poller;
  readonly watches: WatchSet;
  readonly #waiters: Waiter[] = [];
  #version = 0;

  constructor(poller: Poller, watches: WatchSet) {
    this.poller = poller;
    this.watches = watches;
  }

  /** Whether waiters must poll, as of the last `arm`. */
  get isPolled(): boolean {
    return this.watches.isPolled || !this.poller.canBeWoken;
  }

  watch(topic: Topic, kind: WatchKind = 'standing'): Watch {
    return this.watches.add(topic, kind, () => this.notify());
  }

  /** @returns a version. A waiter may sleep if it has polled between two calls that return the same one. */
  arm(): number {
    if (this.watches.arm()) {
      this.#version = (this.#version + 1) | 0;
    }
    return this.#version;
  }

  /** Wakes `waiter` with the next `notify`. */
  add(waiter: Waiter): void {
    this.#waiters.push(waiter);
  }

  remove(waiter: Waiter): void {
    const index = this.#waiters.lastIndexOf(waiter);
    if (index >= 0) {
      this.#waiters.copyWithin(index, index + 1).pop();
    }
  }

  notify(): void {
    this.#version = (this.#version + 1) | 0;
    // Each waiter removes itself.
    for (let i = this.#waiters.length - 1; i >= 0; i--) {
      this.#waiters[i]?.wake();
    }
  }
}
