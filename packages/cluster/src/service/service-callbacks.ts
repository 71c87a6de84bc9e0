// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks which callback of the service is running. Only a callback for a log entry may change the replicated state,
 * because only those run alike on all members.
 */
import { AeronError, AgentTerminationError } from '@aeron/core/internal';
import { type CallbackName, HANDLES_ENTRY } from './callback-names.ts';
import type { ServiceTap } from './observe/service-tap.ts';
import type { ServiceFailures } from './service-failures.ts';

const ALLOWED_PLACES = Object.entries(HANDLES_ENTRY)
  .filter(([, handlesEntry]) => handlesEntry)
  .map(([name]) => name)
  .join(', ');

export class ServiceCallbacks {
  readonly #tap: ServiceTap;
  readonly #failures: ServiceFailures;
  readonly #holdAnswers: () => void;
  #current: CallbackName | undefined;

  constructor(tap: ServiceTap, failures: ServiceFailures, holdAnswers: () => void) {
    this.#holdAnswers = holdAnswers;
    this.#tap = tap;
    this.#failures = failures;
  }

  /** Calls a callback whose failure is fatal. @throws AgentTerminationError with the text of the failure. */
  run<T>(name: CallbackName, call: () => T): T {
    const outer = this.#current;
    this.#current = name;
    try {
      return call();
    } catch (error) {
      throw this.failure(name, error);
    } finally {
      this.#current = outer;
    }
  }

  /**
   * Calls the service, and reports its failure.
   *
   * @returns undefined after a failure.
   * @throws AgentTerminationError if the service throws that in order to end the node.
   */
  attempt<T>(name: CallbackName, call: () => T): T | undefined {
    const outer = this.#current;
    this.#current = name;
    try {
      const result = call();
      if (result instanceof Promise) {
        this.#onPromise(name, result);
      }
      return result;
    } catch (error) {
      if (error instanceof AgentTerminationError) {
        throw error;
      }
      if (this.#tap.onFailure()) {
        this.#holdAnswers();
      }
      this.#failures.report(name, error);
      return undefined;
    } finally {
      this.#current = outer;
    }
  }

  /** Like `attempt`, for an entry without a payload. @param id of its session, timer or term. */
  applyEntry(name: CallbackName, id: number | bigint, call: () => unknown): void {
    this.#tap.onEntry(name, id);
    this.attempt(name, call);
    this.#tap.onEntryEnd();
  }

  failure(name: CallbackName, cause: unknown): AeronError {
    return new AgentTerminationError(this.#failures.describe(name, cause), { cause });
  }

  #onPromise(name: CallbackName, promise: Promise<unknown>): void {
    promise.catch((error) => this.#failures.report(name, error));
    if (HANDLES_ENTRY[name]) {
      this.#failures.report(
        name,
        'it must not return a promise: the state would change at another time on each member',
      );
    }
  }

  /** @throws AeronError CLUSTER_CALL_NOT_ALLOWED unless the service handles an entry of the log. */
  requireEntry(operation: string): void {
    const name = this.#current;
    if (name !== undefined && HANDLES_ENTRY[name]) {
      return;
    }
    const place = name === undefined ? 'outside of the callbacks of the service' : `in ${name}`;
    throw new AeronError(
      'CLUSTER_CALL_NOT_ALLOWED',
      `${operation} is not possible ${place}, because the members would diverge. Call it in one of ${ALLOWED_PLACES}`,
    );
  }
}
