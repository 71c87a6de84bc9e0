// SPDX-License-Identifier: Apache-2.0
/**
 * The quota of each caller for the connections and the memory of a gateway. This code does no I/O. See ADR 284.
 * docs/reference/LIMITS.md compares the three kinds of quotas.
 */
import { GATEWAY_LIMITS } from '../plan/limits.ts';
import { refusal } from './refusal.ts';

/**
 * A caller may hold three times as much as remains free. So a single caller can take three quarters of the limit, and
 * the next caller three quarters of the rest.
 */
const HELD_PER_FREE = 3;

export class GatewayQuotas {
  readonly #name: string;
  readonly #limit: number;
  readonly #held = new Map<string, number>();
  #total = 0;

  constructor(name: string, limit: number) {
    this.#name = name;
    this.#limit = limit;
  }

  /**
   * Adds to the amount that a caller holds.
   *
   * @param amount negative to release.
   * @throws CallError LIMIT_REACHED, in which case nothing is added.
   */
  add(caller: string, amount: number): void {
    const held = (this.#held.get(caller) ?? 0) + amount;
    if (amount > 0 && held > HELD_PER_FREE * (this.#limit - this.#total - amount)) {
      const details = `caller=${caller} held=${held - amount} ${this.#name}=${this.#limit}`;
      throw refusal('LIMIT_REACHED', `the caller has used up its quota of this gateway: ${details}`);
    }
    this.#total += amount;
    if (held === 0) {
      this.#held.delete(caller);
    } else {
      this.#held.set(caller, held);
    }
  }
}

/** Bounds how fast each caller opens sessions and renews tokens. */
export class OpenRate {
  readonly #burstCount: number;
  readonly #counts = new Map<string, number>();

  constructor(burstCount: number) {
    this.#burstCount = burstCount;
  }

  /** @throws CallError LIMIT_REACHED. */
  count(caller: string): void {
    const count = (this.#counts.get(caller) ?? 0) + 1;
    if (count > Math.max(this.#burstCount, GATEWAY_LIMITS.opensPerSecond)) {
      const details = `caller=${caller} opensPerSecond=${GATEWAY_LIMITS.opensPerSecond}`;
      throw refusal('LIMIT_REACHED', `the caller connects too often: ${details}. Keep a client open for many calls`);
    }
    this.#counts.set(caller, count);
  }

  onSecond(): void {
    for (const [caller, count] of this.#counts) {
      if (count > GATEWAY_LIMITS.opensPerSecond) {
        this.#counts.set(caller, count - GATEWAY_LIMITS.opensPerSecond);
      } else {
        this.#counts.delete(caller);
      }
    }
  }
}

/**
 * Keeps one queue for each name, and runs the tasks of a queue one after the other. So a flood of tasks delays only the
 * tasks with the same name.
 */
export class Queues {
  readonly #last = new Map<string, Promise<unknown>>();

  run<Result>(name: string, task: () => Promise<Result>): Promise<Result> {
    const result: Promise<Result> = (this.#last.get(name) ?? Promise.resolve())
      .then(task, task)
      .finally(() => this.#last.get(name) === result && this.#last.delete(name));
    this.#last.set(name, result);
    return result;
  }
}
