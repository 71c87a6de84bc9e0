// SPDX-License-Identifier: Apache-2.0
/**
 * Promises that settle when a condition of a polled object holds. The owner calls `check` after each poll, so they
 * settle without delay.
 */
import { onAbort } from '@aeron/client/internal';
import { type Clock, NS_PER_MS } from '@aeron/core/internal';

/** The limits that end a wait early. */
export interface WaitLimits {
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs: number;
}

/** Conditions that are awaited. */
export class Waiters {
  readonly #clock: Clock;
  /** The conditions with their deadlines. */
  readonly #checks = new Map<() => void, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isEmpty(): boolean {
    return this.#checks.size === 0;
  }

  /** The owner must call `check` then. */
  get nextDeadlineNs(): number {
    let nextNs = Number.POSITIVE_INFINITY;
    for (const deadlineNs of this.#checks.values()) {
      nextNs = Math.min(nextNs, deadlineNs);
    }
    return nextNs;
  }

  /**
   * @returns what `probe` returns, as soon as that is not undefined. Rejects with what it throws, the reason of the
   * signal, or `timeoutError`.
   */
  until<T>(probe: () => T | undefined, { signal, timeoutMs }: WaitLimits, timeoutError: () => Error): Promise<T> {
    const deadlineNs = this.#clock.nanoTime() + timeoutMs * NS_PER_MS;
    return new Promise((resolve, reject) => {
      const settle = (action: () => void): void => {
        this.#checks.delete(check);
        removeListener();
        action();
      };
      const check = (): void => {
        try {
          signal?.throwIfAborted();
          const found = probe();
          if (found !== undefined) {
            settle(() => resolve(found));
          } else if (this.#clock.nanoTime() >= deadlineNs) {
            throw timeoutError();
          }
        } catch (error) {
          settle(() => reject(error));
        }
      };
      const removeListener = onAbort(signal, check);
      this.#checks.set(check, deadlineNs);
      check();
    });
  }

  check(): void {
    for (const check of this.#checks.keys()) {
      check();
    }
  }
}
