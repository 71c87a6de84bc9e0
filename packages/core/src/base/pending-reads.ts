// SPDX-License-Identifier: Apache-2.0
import { Queue } from '@aeron/base/internal';

type Result<Item> = IteratorResult<Item, undefined>;

/** The `next` calls of an async iterator, which it settles in order. */
export class PendingReads<Item> {
  readonly #take: () => Result<Item> | undefined;
  readonly #calls = new Queue<PromiseWithResolvers<Result<Item>>>();

  /** @param take returns the next result, or undefined if there is none yet. If it throws, one call rejects. */
  constructor(take: () => Result<Item> | undefined) {
    this.#take = take;
  }

  get length(): number {
    return this.#calls.length;
  }

  /** Takes a result at once, unless there is none or an earlier call waits. */
  next(): Promise<Result<Item>> {
    try {
      const result = this.#calls.length === 0 ? this.#take() : undefined;
      return result === undefined ? this.wait() : Promise.resolve(result);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  /** Adds a call that only a later `settle` can complete. */
  wait(): Promise<Result<Item>> {
    const call = Promise.withResolvers<Result<Item>>();
    this.#calls.push(call);
    return call.promise;
  }

  /** Settles calls for as long as there are results. */
  settle(): void {
    while (this.#calls.length > 0) {
      try {
        const result = this.#take();
        if (result === undefined) {
          return;
        }
        this.#calls.shift()?.resolve(result);
      } catch (error) {
        this.#calls.shift()?.reject(error);
      }
    }
  }
}
