// SPDX-License-Identifier: Apache-2.0
/**
 * Resources that their agent checks at each timer tick, and removes once `hasReachedEndOfLife` is true. An error in one
 * resource is reported and does not affect the others.
 */

import { isAeronError, toError } from '@aeron/base/internal';
import type { ErrorHandler } from './agent.ts';

/** @source aeron-driver/DriverManagedResource */
export interface ManagedResource {
  /** Called once per timer tick. */
  onTimeEvent?(nowNs: number, nowMs: number): void;
  readonly hasReachedEndOfLife: boolean;
  /** Frees the resource. Called once, after the resource was removed from its list. */
  close(): void;
}

/** A list of resources. It does not keep their order: a removed item is replaced by the last one. */
export class ManagedResources<T extends ManagedResource> {
  readonly #items: T[] = [];
  readonly #onError: ErrorHandler;

  constructor(onError: ErrorHandler) {
    this.#onError = onError;
  }

  get items(): readonly T[] {
    return this.#items;
  }

  add(resource: T): void {
    this.#items.push(resource);
  }

  /** Removes the first match without closing it. @returns undefined if nothing matches. */
  take(matches: (resource: T) => boolean): T | undefined {
    const index = this.#items.findIndex(matches);
    return index < 0 ? undefined : this.#removeAt(index);
  }

  find(matches: (resource: T) => boolean): T | undefined {
    return this.#items.find(matches);
  }

  /**
   * Passes the timer tick to each resource, and removes and closes those that have reached their end of life.
   *
   * @throws AgentTerminationError if a resource throws one. Every other error goes to the error handler.
   */
  onTimeEvent(nowNs: number, nowMs: number): void {
    for (let i = this.#items.length - 1; i >= 0; i--) {
      const resource = this.#items[i];
      if (resource === undefined) {
        continue;
      }
      try {
        resource.onTimeEvent?.(nowNs, nowMs);
      } catch (error) {
        this.#report(error);
      }
      if (resource.hasReachedEndOfLife) {
        this.#removeAt(i);
        this.#close(resource);
      }
    }
  }

  closeAll(): void {
    for (const resource of this.#items.splice(0)) {
      this.#close(resource);
    }
  }

  #removeAt(index: number): T | undefined {
    const removed = this.#items[index];
    const last = this.#items.pop();
    if (index < this.#items.length && last !== undefined) {
      this.#items[index] = last;
    }
    return removed;
  }

  #close(resource: T): void {
    try {
      resource.close();
    } catch (error) {
      this.#report(error);
    }
  }

  #report(error: unknown): void {
    if (isAeronError(error, 'TERMINATED')) {
      throw error;
    }
    this.#onError(toError(error));
  }
}
