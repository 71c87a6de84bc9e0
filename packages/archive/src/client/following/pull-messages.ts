// SPDX-License-Identifier: Apache-2.0
/**
 * Turns something that is polled into an async iteration. It pulls: nothing is read before it is asked for, so a slow application slows
 * down the replay and nothing else. Other work of the event loop gets its turn about once a millisecond.
 */
import type { Message } from '@aeron/client';
import { EventLoopPace } from '@aeron/client/internal';
import type { ArchiveClient } from '../archive-client.ts';

export interface MessageSource {
  /** The next message, if there is one. The one before has been dealt with then. */
  read(): Message | undefined;
  /** Does what else there is to do, without waiting. @returns false when there will be no further message. */
  work(): boolean;
  /** Called once, however the iteration ends. */
  close(): void | Promise<void>;
}

export async function* pullMessages(
  client: ArchiveClient,
  source: MessageSource,
  signal: AbortSignal | undefined,
): AsyncGenerator<Message, undefined> {
  const pace = new EventLoopPace(client.aeron.poller.anything);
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
        await nextTurn(pace, message === undefined);
      }
    }
  } finally {
    pace.cancel();
    await source.close();
  }
}

function nextTurn(pace: EventLoopPace, wasIdle: boolean): Promise<void> {
  return new Promise((resolve) => {
    if (!wasIdle) {
      pace.yieldTurn(resolve);
    } else if (pace.idled(resolve)) {
      resolve();
    }
  });
}
