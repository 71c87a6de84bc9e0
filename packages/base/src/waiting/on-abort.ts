// SPDX-License-Identifier: Apache-2.0
import { realTime } from './real-time.ts';

/** The calls that wait for one signal. They share one listener, because Node searches all listeners to add one. */
class AbortListeners {
  readonly entries = new Set<{ readonly listener: () => void }>();

  handleEvent(): void {
    for (const entry of this.entries) {
      this.entries.delete(entry);
      try {
        entry.listener();
      } catch (error) {
        // As in an `EventTarget`, the error is uncaught, and the other listeners still run.
        realTime.queueMicrotask(() => {
          throw error;
        });
      }
    }
  }
}

const listenersBySignal = new WeakMap<AbortSignal, AbortListeners>();

/**
 * Calls `listener` when the signal fires. Does nothing for a signal that has already fired. It takes constant time,
 * however many pending calls share the signal.
 *
 * @returns a function that removes the listener.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined || signal.aborted) {
    return doNothing;
  }
  const listeners = listenersBySignal.get(signal) ?? new AbortListeners();
  const entry = { listener };
  if (listeners.entries.add(entry).size === 1) {
    listenersBySignal.set(signal, listeners);
    signal.addEventListener('abort', listeners, { once: true });
  }
  return () => {
    if (listeners.entries.delete(entry) && listeners.entries.size === 0) {
      signal.removeEventListener('abort', listeners);
    }
  };
}

function doNothing(): void {}
