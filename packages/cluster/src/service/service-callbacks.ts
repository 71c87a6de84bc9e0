// SPDX-License-Identifier: Apache-2.0
/**
 * Knows in which callback of the service the program is. Only an entry of the log may change the replicated state, because only there all
 * members do the same.
 */
import { AeronError, AgentTerminationError } from '@aeron/core/internal';
import type { ClusteredService } from './clustered-service.ts';

/** Whether each callback handles an entry of the log. */
const HANDLES_ENTRY = {
  onStart: false,
  onSessionOpen: true,
  onSessionClose: true,
  onSessionMessage: true,
  onTimerEvent: true,
  onNewLeadershipTerm: true,
  onTakeSnapshot: false,
  onRoleChange: false,
  onTerminate: false,
  doBackgroundWork: false,
} as const satisfies Record<keyof ClusteredService, boolean>;

export type CallbackName = keyof ClusteredService;

const ALLOWED_PLACES = Object.entries(HANDLES_ENTRY)
  .filter(([, handlesEntry]) => handlesEntry)
  .map(([name]) => name)
  .join(', ');

export class ServiceCallbacks {
  readonly #serviceId: number;
  #current: CallbackName | undefined;

  constructor(serviceId: number) {
    this.#serviceId = serviceId;
  }

  /**
   * Calls the service.
   *
   * @throws AgentTerminationError with the service's own text, if it throws, or returns a promise where it must not wait.
   */
  run<T>(name: CallbackName, call: () => T): T {
    const outer = this.#current;
    this.#current = name;
    try {
      const result = call();
      if (HANDLES_ENTRY[name] && result instanceof Promise) {
        result.catch(() => undefined); // the error below ends the service
        throw new Error('it must not return a promise: the state would change at another time on each member');
      }
      return result;
    } catch (error) {
      throw this.failure(name, error);
    } finally {
      this.#current = outer;
    }
  }

  /** What is reported if the service fails in a callback. */
  failure(name: CallbackName, cause: unknown): AeronError {
    const text = cause instanceof Error ? cause.message : String(cause);
    return new AgentTerminationError(`service ${this.#serviceId} has failed in ${name}: ${text}`, { cause });
  }

  /** @throws AeronError CLUSTER unless the service handles an entry of the log. */
  requireEntry(operation: string): void {
    const name = this.#current;
    if (name !== undefined && HANDLES_ENTRY[name]) {
      return;
    }
    const place = name === undefined ? 'outside of the callbacks of the service' : `in ${name}`;
    throw new AeronError(
      'CLUSTER',
      `${operation} is not possible ${place}, because not all members would do the same. Call it in one of ${ALLOWED_PLACES}`,
    );
  }
}
