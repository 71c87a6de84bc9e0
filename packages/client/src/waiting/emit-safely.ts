// SPDX-License-Identifier: Apache-2.0
/**
 * Emits an event so that a failing listener affects neither the other listeners nor the client. If a listener throws or
 * its promise rejects, the error goes to `onListenerError`. Unlike `emit`, an `error` event without listeners does not
 * throw.
 */
import type { EventEmitter } from 'node:events';

type AnyListener = (...args: readonly unknown[]) => unknown;

/** Calls each listener of the event, and returns whether there were any. */
export function emitSafely<Events extends Record<keyof Events, unknown[]>, E extends keyof Events & string>(
  emitter: EventEmitter<Events>,
  onListenerError: (error: unknown) => void,
  event: E,
  ...args: Events[E]
): boolean {
  // `rawListeners` returns a copy that includes the self-removing wrappers of `once` listeners.
  const listeners = (emitter as EventEmitter).rawListeners(event) as AnyListener[];
  for (const listener of listeners) {
    try {
      const result = Reflect.apply(listener, emitter, args);
      if (result instanceof Promise) {
        result.catch(onListenerError);
      }
    } catch (error) {
      onListenerError(error);
    }
  }
  return listeners.length > 0;
}
