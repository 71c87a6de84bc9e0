// SPDX-License-Identifier: Apache-2.0
import { nodeModule } from '../values/node-module.ts';

const events = nodeModule<typeof import('node:events')>('node:events');

/**
 * Calls `listener` when the signal fires. Does nothing for a signal that has already fired.
 *
 * An application may use one signal for any number of pending calls. Node would warn of a leak at the eleventh
 * listener, so this function removes the signal's listener limit.
 *
 * @returns a function that removes the listener.
 */
export function onAbort(signal: AbortSignal | undefined, listener: () => void): () => void {
  if (signal === undefined) {
    return () => undefined;
  }
  events?.setMaxListeners(0, signal);
  signal.addEventListener('abort', listener, { once: true });
  return () => signal.removeEventListener('abort', listener);
}
