// SPDX-License-Identifier: Apache-2.0
/**
 * The wait queues of a log buffer, which list the threads to wake. They are at the end of the log's metadata, in a part
 * that Java Aeron does not use. Only this implementation's driver provides them.
 */
import { type AtomicBuffer, NO_WAIT_QUEUE, WAIT_QUEUE_LENGTH, WaitQueue, type WakeFile } from '@aeron/core/internal';
import {
  LOG_METADATA_CORRELATION_ID_OFFSET,
  LOG_METADATA_PUBLICATION_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET,
  LOG_METADATA_WAIT_QUEUES_OFFSET,
} from './generated/log-metadata.ts';

/**
 * The kinds of wait queues, by what they signal. `data`: there are new frames, or the stream has ended. `window`: the
 * publisher limit or the connection status has changed. `consumed`: a subscriber has consumed another
 * `consumedSignalIntervalBytes` bytes, or a publisher has reached its limit. `Publication.offer` relies on `data` being
 * the first entry.
 */
const WAIT_QUEUE_KINDS = ['data', 'window', 'consumed'] as const;

export function logWaitQueue(
  file: WakeFile | undefined,
  metadata: AtomicBuffer,
  kind: (typeof WAIT_QUEUE_KINDS)[number],
): WaitQueue {
  if (file === undefined) {
    return NO_WAIT_QUEUE;
  }
  const index = WAIT_QUEUE_KINDS.indexOf(kind);
  const offset = LOG_METADATA_WAIT_QUEUES_OFFSET + index * WAIT_QUEUE_LENGTH;
  const key = metadata.getInt32(LOG_METADATA_CORRELATION_ID_OFFSET) * WAIT_QUEUE_KINDS.length + index;
  return new WaitQueue(file, metadata.int32.subarray(offset >> 2, (offset + WAIT_QUEUE_LENGTH) >> 2), key);
}

/**
 * Returns how many bytes a subscriber consumes between two `consumed` signals. This is a power of two, and at most 1/8
 * of the flow control window. The driver would not advance the window for fewer bytes.
 */
export function consumedSignalIntervalBytes(metadata: AtomicBuffer): number {
  const windowLength =
    metadata.getInt32(LOG_METADATA_PUBLICATION_WINDOW_LENGTH_OFFSET) ||
    metadata.getInt32(LOG_METADATA_RECEIVER_WINDOW_LENGTH_OFFSET);
  return 1 << (31 - Math.clz32(Math.max(windowLength >> 3, 1)));
}
