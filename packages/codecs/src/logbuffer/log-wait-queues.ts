// SPDX-License-Identifier: Apache-2.0
/**
 * The wait queues of a log. They lie at the end of its metadata, which Java Aeron does not use. Only our driver has
 * them.
 */
import { type AtomicBuffer, NO_WAIT_QUEUE, WAIT_QUEUE_LENGTH, WaitQueue, type WakeFile } from '@aeron/core/internal';
import {
  LOG_METADATA_CORRELATION_ID_OFFSET,
  LOG_METADATA_PUBLICATION_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_WAIT_QUEUES_OFFSET,
} from './generated/log-metadata.ts';

/**
 * `data`: there are new frames, or the stream has ended. `window`: the publisher's limit or connection has changed.
 * `consumed`: a subscriber has moved on by a step. `Publication.offer` relies on `data` being the first.
 */
const KINDS = ['data', 'window', 'consumed'] as const;

export function logWaitQueue(
  file: WakeFile | undefined,
  metadata: AtomicBuffer,
  kind: (typeof KINDS)[number],
): WaitQueue {
  if (file === undefined) {
    return NO_WAIT_QUEUE;
  }
  const index = KINDS.indexOf(kind);
  const offset = LOG_METADATA_WAIT_QUEUES_OFFSET + index * WAIT_QUEUE_LENGTH;
  const key = metadata.getInt32(LOG_METADATA_CORRELATION_ID_OFFSET) * KINDS.length + index;
  return new WaitQueue(file, metadata.int32.subarray(offset >> 2, (offset + WAIT_QUEUE_LENGTH) >> 2), key);
}

/**
 * A subscriber signals `consumed` when it passes a multiple of this length: a power of two, and at most an eighth of
 * the window. The driver would not move the window for less.
 */
export function consumedStepLength(metadata: AtomicBuffer): number {
  const windowLength =
    metadata.getInt32(LOG_METADATA_PUBLICATION_WINDOW_LENGTH_OFFSET) ||
    metadata.getInt32(LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET);
  return 1 << (31 - Math.clz32(Math.max(windowLength >> 3, 1)));
}
