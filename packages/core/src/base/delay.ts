// SPDX-License-Identifier: Apache-2.0
import { onAbort, type Scheduler } from '@aeron/base/internal';

/**
 * Waits on the event loop and keeps the process alive in the meantime.
 *
 * @returns a promise that resolves after `delayMs`, or as soon as the signal aborts. It never rejects: the caller
 * checks the signal.
 */
export function delay(scheduler: Scheduler, delayMs: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const finish = (): void => {
      scheduler.cancel(handle);
      removeListener();
      resolve();
    };
    const handle = scheduler.after(delayMs, finish, true);
    const removeListener = onAbort(signal, finish);
  });
}
