// SPDX-License-Identifier: Apache-2.0
/**
 * Waits on the event loop until a condition of a resource holds. A client that the application invokes is serviced
 * meanwhile, once per millisecond.
 */

import { AeronError } from '@aeron/core';
import { NS_PER_MS } from '@aeron/core/internal';
import { checkTimeout } from '../conductor/arguments.ts';
import { closedError } from '../conductor/client-guard.ts';
import { onAbort } from '../conductor/on-abort.ts';
import type { ClientPort } from '../conductor/ports.ts';
import { DeadlineTimer } from '../waiting/deadline-timer.ts';
import type { Interest } from '../waiting/poller.ts';
import { EventLoopPace } from './event-loop-pace.ts';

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
  readonly interest: Interest;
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
  awaited: Awaited,
  probe: () => T | undefined,
  options: EventWaitOptions = {},
): Promise<T> {
  return conductor.poller.turns.pass(probeUntilFound(conductor, awaited, probe, options));
}

async function probeUntilFound<T>(
  conductor: ClientPort,
  { interest, what, advice }: Awaited,
  probe: () => T | undefined,
  options: EventWaitOptions,
): Promise<T> {
  checkTimeout(options);
  const { signal, timeoutMs = Number.POSITIVE_INFINITY } = options;
  const { clock } = conductor;
  const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
  const pace = new EventLoopPace(interest, { eagerTurns: 0 });
  const timer = new DeadlineTimer(conductor, () => pace.wake());
  const removeListener = onAbort(signal, () => pace.runNow());
  try {
    for (;;) {
      signal?.throwIfAborted();
      const found = probe();
      if (found !== undefined) {
        return found;
      }
      if (conductor.isClosed) {
        throw closedError(`the client was closed while waiting for ${what}`, conductor.closeReason);
      }
      if (clock.nanoTime() >= deadlineNs) {
        throw new AeronError('TIMEOUT', `timed out waiting for ${what}: timeoutMs=${timeoutMs}: ${advice}`);
      }
      if (!interest.isPolled) {
        timer.cover(deadlineNs);
      }
      await pace.untilNextPoll(0, conductor.isInvoked);
      conductor.service();
    }
  } finally {
    timer.clear();
    removeListener();
  }
}
