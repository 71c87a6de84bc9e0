// SPDX-License-Identifier: Apache-2.0
/** Runs polled, non-blocking code from the event loop. */
import type { Aeron } from '@aeron/client';
import { DeadlineTimer, EventLoopPace, onAbort } from '@aeron/client/internal';
import type { Task } from '@aeron/core/internal';
import type { ArchiveSession } from './control/archive-session.ts';
import { hasInvokedAgents, invokeAgents, type PollingConfig, pollTimeNs } from './polling.ts';

/**
 * Calls `step` until it returns something: after each event of the driver, and once per millisecond.
 *
 * @returns what it returned. Rejects with what it threw, or with the reason of the signal.
 */
export async function pollUntil<T>(
  aeron: Aeron,
  config: PollingConfig,
  step: () => T | undefined,
  signal?: AbortSignal,
): Promise<T> {
  const pace = new EventLoopPace(aeron.poller.anything, { eagerTurns: 0 });
  for (;;) {
    signal?.throwIfAborted();
    invokeAgents(aeron, config);
    const result = step();
    if (result !== undefined) {
      return result;
    }
    await pace.untilNextPoll(0, true);
  }
}

/** Opens a session in steps. */
interface Connecting<Session> {
  readonly step: string;
  /** See `Polled`. */
  readonly nextPollNs: number;
  poll(): Session | undefined;
}

/**
 * Polls after each step, each signal and at each deadline. Rejects as `poll` throws, or with the reason of the signal.
 */
export async function untilConnected<Session>(
  aeron: Aeron,
  config: PollingConfig,
  connecting: Connecting<Session>,
  signal?: AbortSignal,
): Promise<Session> {
  const pace = new EventLoopPace(aeron.poller.anything, { eagerTurns: 0 });
  const timer = new DeadlineTimer(config.platform, () => pace.wake());
  const removeListener = onAbort(signal, () => pace.wake());
  try {
    for (;;) {
      signal?.throwIfAborted();
      invokeAgents(aeron, config);
      const { step } = connecting;
      const session = connecting.poll();
      if (session !== undefined) {
        return session;
      }
      timer.cover(pollTimeNs(config.platform.clock.nanoTime(), connecting.nextPollNs));
      await pace.untilNextPoll(step === connecting.step ? 0 : 1, hasInvokedAgents(aeron, config));
    }
  } finally {
    timer.clear();
    removeListener();
  }
}

/**
 * Runs a task of a session to its end.
 *
 * @returns its result. If the promise rejects, the task has released what it held.
 */
export async function runTask<T>(session: ArchiveSession, task: Task<T>, signal?: AbortSignal): Promise<T> {
  const step = (): { readonly value: T } | undefined => {
    session.poll();
    const { done, value } = task.next();
    return done ? { value } : undefined;
  };
  try {
    return (await pollUntil(session.aeron, session.config, step, signal)).value;
  } finally {
    task.return(undefined as T);
  }
}
