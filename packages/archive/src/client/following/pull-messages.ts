// SPDX-License-Identifier: Apache-2.0
/**
 * Turns a polled source into an async iterator. Nothing is read before it is requested, so a slow application slows
 * down only the replay. The iterator yields to the event loop about once a millisecond.
 */

import type { Image, Message, Subscription } from '@aeron/client';
import { hasInvokedAgents, MessageReader, onAbort, type ReadMode, Waiter } from '@aeron/client/internal';
import { Backoff } from '@aeron/core/internal';
import type { ArchiveAccess } from '../control/archive-access.ts';
import { hashOfMessage } from './fingerprint.ts';
import { SplicedStream } from './spliced-stream.ts';

/** The first backoff when no messages arrive. The loop polls, since the source's timers and promises don't wake it. */
const INITIAL_BACKOFF_NS = 1_000_000;
const MAX_BACKOFF_NS = 20_000_000;
/** Messages wake a loop that waits for one subscription, so it polls less. A process may have a thousand. */
const STEADY_POLL_INTERVAL_NS = 200_000_000;

export interface MessageSource {
  read(): Message | undefined;
  /** Counts all that was read as processed. Called once the loop has asked for more, even if it then ends. */
  commit?(): void;
  /** The number of fragments that the last `read` consumed. It shows progress while a large message is incomplete. */
  readonly fragmentsRead: number;
  /** Whether the messages come from the live stream. If so, reading continues even if the archive is unavailable. */
  readonly isLive: boolean;
  /** When `read` can return a message without any further event, on the monotonic clock. Infinity if unknown. */
  readonly dueNs: number;
  /** Set while the source only waits for this subscription. The loop then ignores the events of all other loops. */
  readonly subscription?: Subscription | undefined;
  /** Does the source's non-blocking background work. @returns false if there will be no more messages. */
  work(): boolean;
  /** Called once, however the iteration ends. */
  close(): void | Promise<void>;
}

/** @param open runs at the first `next`. With `yield*` in the caller, each message would pass two generators. */
export async function* pullMessages(
  client: ArchiveAccess,
  open: () => MessageSource | Promise<MessageSource>,
  signal: AbortSignal | undefined,
): AsyncGenerator<Message, undefined> {
  const source = await open();
  const waiter = new Waiter(client.aeron.waitSchedule.anyEventSource);
  const { platform } = client.config;
  const backoff = new Backoff(INITIAL_BACKOFF_NS, MAX_BACKOFF_NS);
  let backoffEndNs = platform.clock.nanoTime() + backoff.next();
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    await client.aeron.waitSchedule.yielder.yieldIfDue();
    for (;;) {
      signal?.throwIfAborted();
      const message = source.read();
      const { fragmentsRead } = source;
      if (message !== undefined) {
        yield message;
      }
      source.commit?.();
      const isIdle = fragmentsRead === 0;
      if (!isIdle) {
        waiter.recordWork(fragmentsRead);
      }
      if (isIdle || waiter.isTimeSliceExpired) {
        client.poll();
        const { isClosed, failure } = client;
        if (failure !== undefined && !isClosed && !source.isLive) {
          throw failure;
        }
        if (isClosed || !source.work()) {
          return undefined;
        }
        const nowNs = platform.clock.nanoTime();
        if (nowNs >= backoffEndNs) {
          backoffEndNs = nowNs + backoff.next();
        }
        const { dueNs, subscription } = source;
        const mayAwaitResponse = subscription === undefined && (!client.isConnected || client.session?.isAwaited);
        waiter.source = subscription?.wakeSource ?? client.aeron.waitSchedule.anyEventSource;
        waiter.wakeAt(Math.min(subscription ? nowNs + STEADY_POLL_INTERVAL_NS : backoffEndNs, dueNs));
        const mustPoll = mayAwaitResponse || hasInvokedAgents(client.aeron, client.config);
        await nextIteration(waiter, isIdle && dueNs > nowNs, mustPoll);
      }
    }
  } finally {
    waiter.cancel();
    removeListener();
    await source.close();
  }
}

function nextIteration(waiter: Waiter, wasIdle: boolean, mustPoll: boolean): Promise<void> {
  return new Promise((resolve) => {
    if (!wasIdle) {
      waiter.yieldToEventLoop(resolve);
    } else if (waiter.onIdle(resolve, mustPoll)) {
      resolve();
    }
  });
}

// Reads reassembled messages. If an image closes in the middle of a message, that message is read again from the next
// image.

export class MessageStream extends SplicedStream {
  /** The number of fragments that the last `read` consumed. */
  fragmentsRead = 0;
  #image: Image | undefined;
  #reader: MessageReader | undefined;

  /** Reads the next message, if any. Unless it is a copy, it is valid only until the next call. */
  read(mode: ReadMode): Message | undefined {
    const image = this.nextImage();
    if (image === undefined) {
      this.fragmentsRead = 0;
      return undefined;
    }
    if (image !== this.#image || this.#reader === undefined) {
      this.#image = image;
      this.#reader = new MessageReader({ images: [image] });
    }
    const message = this.#reader.read(mode);
    this.fragmentsRead = this.#reader.fragmentsRead;
    if (message !== undefined) {
      this.fingerprint.add(image, this.position, message.position, hashOfMessage(message));
      this.position = message.position;
      message.restoreStreamId(this.streamId);
    }
    return message;
  }
}
