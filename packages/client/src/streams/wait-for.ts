// SPDX-License-Identifier: Apache-2.0
/**
 * Waits on the event loop until a condition of a resource holds. A client that the application invokes is serviced
 * meanwhile, once per millisecond.
 */

import { AeronError } from '@aeron/core';
import { NS_PER_MS } from '@aeron/core/internal';
import { checkTimeout } from '../conductor/arguments.ts';
import { closedError } from '../conductor/client-guard.ts';
import type { ClientPort } from '../conductor/ports.ts';
import type { WakeSource } from '../waiting/wait-schedule.ts';
import { Waiter, waitUntil } from '../waiting/waiter.ts';

/** Options of a wait. */
export interface EventWaitOptions {
  /** Ends the wait; the promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Ends the wait after this time with an error of code TIMEOUT. By default it waits without limit. */
  readonly timeoutMs?: number;
}

/** The awaited event. */
export interface Awaited {
  /** Is notified when the condition may have changed. */
  readonly wakeSource: WakeSource;
  /** For error messages. */
  readonly what: string;
  readonly advice: string;
}

/**
 * Waits until `probe` returns a value.
 *
 * @param probe returns undefined while the condition does not hold. If it throws, the promise rejects with that error.
 * @returns the value. Rejects with the signal's reason, TIMEOUT, or CLOSED when the client closes.
 */
export function waitFor<T>(
  conductor: ClientPort,
  { wakeSource, what, advice }: Awaited,
  probe: () => T | undefined,
  options: EventWaitOptions = {},
): Promise<T> {
  const { clock, waits, isInvoked } = conductor;
  const { signal, timeoutMs = Number.POSITIVE_INFINITY } = options;
  let hasWaited = false;
  const probeClient = (): T | undefined => {
    if (hasWaited) {
      conductor.service();
    } else {
      checkTimeout(options);
    }
    hasWaited = true;
    const found = probe();
    if (found === undefined && conductor.isClosed) {
      throw closedError(`the client was closed while waiting for ${what}`, conductor.closeReason);
    }
    return found;
  };
  const error = () => new AeronError('TIMEOUT', `timed out waiting for ${what}: timeoutMs=${timeoutMs}: ${advice}`);
  const timeout = { clock, deadlineNs: clock.nanoTime() + timeoutMs * NS_PER_MS, error };
  const waiter = new Waiter(wakeSource, { eagerTurns: 0, mustPoll: isInvoked });
  return waits.turns.pass(waitUntil(waiter, probeClient, { signal, timeout }));
}
