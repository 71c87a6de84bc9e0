// SPDX-License-Identifier: Apache-2.0
/**
 * Turns something that is polled into an async iteration. It pulls: nothing is read before it is asked for, so a slow application slows
 * down the replay and nothing else. Other work of the event loop gets its turn about once a millisecond.
 */
import type { Message } from '@aeron/client';
import { DeadlineTimer, EventLoopPace, onAbort } from '@aeron/client/internal';
import type { ArchiveAccess } from '../archive-access.ts';
import { hasInvokedAgents } from '../polling.ts';

/** A source has timers and promises that nobody signals. They are rare while messages arrive. */
const FIRST_PAUSE_NS = 1_000_000;
const LONGEST_PAUSE_NS = 20_000_000;

export interface MessageSource {
  /** The next message, if there is one. The one before has been dealt with then. */
  read(): Message | undefined;
  /** Does what else there is to do, without waiting. @returns false when there will be no further message. */
  work(): boolean;
  /** Called once, however the iteration ends. */
  close(): void | Promise<void>;
}

export async function* pullMessages(
  client: ArchiveAccess,
  source: MessageSource,
  signal: AbortSignal | undefined,
): AsyncGenerator<Message, undefined> {
  const pace = new EventLoopPace(client.aeron.poller.anything);
  const { platform } = client.config;
  let pauseNs = FIRST_PAUSE_NS;
  const timer = new DeadlineTimer(platform, () => {
    pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
    pace.wake();
  });
  const removeListener = onAbort(signal, () => pace.wake());
  try {
    for (;;) {
      signal?.throwIfAborted();
      const message = source.read();
      if (message !== undefined) {
        yield message;
        pace.worked(1);
      }
      if (message === undefined || pace.isTurnOver) {
        client.poll();
        if (!source.work()) {
          return undefined;
        }
        pace.interest = client.aeron.poller.anything;
        timer.cover(platform.clock.nanoTime() + pauseNs);
        await nextTurn(
          pace,
          message === undefined,
          !client.isConnected || client.session?.isAwaited === true || hasInvokedAgents(client.aeron, client.config),
        );
      }
    }
  } finally {
    pace.cancel();
    timer.clear();
    removeListener();
    await source.close();
  }
}

function nextTurn(pace: EventLoopPace, wasIdle: boolean, mustPoll: boolean): Promise<void> {
  return new Promise((resolve) => {
    if (!wasIdle) {
      pace.yieldTurn(resolve);
    } else if (pace.idled(resolve, mustPoll)) {
      resolve();
    }
  });
}
