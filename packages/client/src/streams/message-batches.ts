// SPDX-License-Identifier: Apache-2.0
/**
 * `for await` over arrays of messages. The wait for a promise takes longer than reading a short message, so one wait for many messages is
 * much faster than one for each.
 */

import { onAbort } from '../conductor/on-abort.ts';
import type { ClientPort } from '../conductor/ports.ts';
import { Waiter } from '../waiting/waiter.ts';
import type { Message } from './message.ts';
import type { IteratedSubscription, MessageReader } from './message-reader.ts';

const DEFAULT_MAX_MESSAGES = 256;

/** Options of an iteration over batches. */
export interface BatchesOptions {
  /** Maximum number of messages in a batch. Default 256. */
  readonly maxMessages?: number;
  /** Ends the iteration, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** @internal For `Subscription.batches`. */
export async function* messageBatches(
  subscription: IteratedSubscription,
  conductor: ClientPort,
  reader: MessageReader,
  { maxMessages = DEFAULT_MAX_MESSAGES, signal }: BatchesOptions,
): AsyncGenerator<Message[], undefined> {
  const owner = {};
  const waiter = new Waiter(subscription.wakeSource);
  reader.acquire(owner);
  const removeListener = onAbort(signal, () => waiter.wake());
  try {
    await conductor.waits.turns.due();
    while (!subscription.isClosed && !conductor.isClosed) {
      signal?.throwIfAborted();
      const batch = reader.readBatch(maxMessages);
      const { fragmentsRead } = reader;
      if (batch.length > 0) {
        yield batch;
      }
      await waiter.untilNextPoll(fragmentsRead);
    }
    if (conductor.closeReason !== undefined) {
      throw conductor.closeReason;
    }
  } finally {
    waiter.cancel();
    removeListener();
    reader.surrender(owner);
  }
}
