// SPDX-License-Identifier: Apache-2.0
/** The subscriber's side of a feed: a snapshot first, then every update that follows. */
import type { AtomicBuffer } from '@aeron/core';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import { onAbort } from '../conductor/on-abort.ts';
import type { WaitOptions } from '../conductor/ports.ts';
import type { StreamOpener } from '../stream-opener.ts';
import type { Message } from '../streams/message.ts';
import { copyMessage } from '../streams/message-copy.ts';
import { FragmentAssembler } from '../subscription/fragment-assembler.ts';
import type { Header } from '../subscription/header.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { Waiter } from '../waiting/waiter.ts';
import type { FeedStreams } from './feed-publisher.ts';
import { type FeedMessage, FeedSessions } from './feed-sessions.ts';

const FRAGMENT_LIMIT = 64;

/**
 * Reads a feed. Messages are copies. Whatever the loop has not asked for stays in the log, apart from a few.
 *
 * @internal For `Aeron.readFeed`.
 */
export async function* readFeed(
  aeron: StreamOpener,
  conductor: ClientConductor,
  { channel, updateStreamId, snapshotStreamId }: FeedStreams,
  options: WaitOptions,
): AsyncGenerator<FeedMessage, undefined> {
  const { signal } = options;
  const ready: FeedMessage[] = [];
  const sessions = new FeedSessions((message) => ready.push(message));
  const waiter = new Waiter(conductor.waits.anything);
  const updates = await aeron.addSubscription(channel, updateStreamId, {
    ...options,
    unavailableImageHandler: (image) => sessions.remove(image),
  });
  let snapshots: Subscription | undefined;
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    snapshots = await aeron.addSubscription(channel, snapshotStreamId, options);
    const pollSnapshots = pollOf(snapshots, (message) => {
      const image = updates.imageBySessionId(message.sessionId);
      if (image !== undefined) {
        sessions.onSnapshot(image, message, Number(message.reservedValue));
      }
    });
    const pollUpdates = pollOf(updates, (message) => sessions.onUpdate(message.image, message));
    while (!updates.isClosed) {
      signal?.throwIfAborted();
      const workCount = pollSnapshots() + pollUpdates();
      yield* ready.splice(0);
      await waiter.untilNextPoll(workCount);
    }
    if (conductor.closeReason !== undefined) {
      throw conductor.closeReason;
    }
  } finally {
    waiter.cancel();
    removeListener();
    snapshots?.close();
    updates.close();
  }
}

/** Polls complete messages as copies. */
function pollOf(subscription: Subscription, onMessage: (message: Message) => void): () => number {
  const assembler = new FragmentAssembler((buffer: AtomicBuffer, offset: number, length: number, header: Header) =>
    onMessage(copyMessage(buffer, offset, length, header)),
  );
  return () => subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
}
