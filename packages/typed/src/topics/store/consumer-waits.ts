// SPDX-License-Identifier: Apache-2.0
/**
 * Determines which of a consumer's messages are overdue, and which only wait for a delay or a retry. This code changes
 * no state. See docs/internals/typed-services.md#consumers.
 */
import type { ConsumerInfo } from '@aeron/service-protocol/internal';
import { DELAYED, HELD, IS_REDRIVEN, NONE, POSSIBLE_POISON, READY, RETRY, WAS_DELAYED } from './message-table.ts';
import { type Consumer, consumerInfo, type SharedConsumer, type Topic } from './topic.ts';
import type { Topics } from './topics.ts';

/** Returns a complete `ConsumerInfo`, including the fields that need the current time or a read of the topic files. */
export function fullConsumerInfoOf(topics: Topics, topic: Topic, consumer: Consumer, nowMs: number): ConsumerInfo {
  const lagMs = topics.readerOf(topic).lagMsOf(consumer, nowMs);
  const info = { ...consumerInfo(topic, consumer), lagMs };
  if (consumer.kind === 'exclusive') {
    return { ...info, overdueMs: lagMs, retryingCount: 0, delayedCount: 0 };
  }
  const { dueMs, ...counts } = waitStatsOf(topics, consumer, nowMs);
  return {
    ...info,
    ...counts,
    overdueMs: Math.max(0, nowMs - Math.min(dueMs, earliestUnloadedDueMsOf(topics, consumer, nowMs))),
  };
}

function waitStatsOf(topics: Topics, { dead, deliveries: { table } }: SharedConsumer, nowMs: number) {
  const { state, mark, flags, next, offset, failureCount } = table.columns;
  let dueMs = Number.POSITIVE_INFINITY;
  let oldestRow = NONE;
  let retryingCount = 0;
  let delayedCount = 0;
  for (let row = 0; row < table.end; row++) {
    const isQueued = state[row] === READY || state[row] === RETRY || state[row] === POSSIBLE_POISON;
    if (state[row] === DELAYED) {
      delayedCount += mark[row] > nowMs ? 1 : 0;
    } else if (state[row] === RETRY || (isQueued && mark[row] > nowMs)) {
      retryingCount++;
    }
    if ((isQueued || state[row] === DELAYED) && mark[row] > 0) {
      dueMs = Math.min(dueMs, mark[row]);
    }
    if (oldestRow === NONE && failureCount[row] === 0) {
      // Also track the oldest waiting message. Due times alone can hide a backlog, because a key's next message becomes
      // due only when the previous one is done.
      const waitingRow = state[row] === HELD ? next[row] : isQueued && mark[row] <= nowMs ? row : NONE;
      oldestRow = waitingRow !== NONE && (flags[waitingRow] & (IS_REDRIVEN | WAS_DELAYED)) === 0 ? waitingRow : NONE;
    }
  }
  const oldestMs = oldestRow === NONE ? dueMs : topics.readerOf(dead.root).firstTimestampFrom(offset[oldestRow], table);
  return { retryingCount, delayedCount, dueMs: Math.min(dueMs, oldestMs) };
}

/** The earliest due time among the messages that the consumer has not loaded yet, because no worker has capacity. */
function earliestUnloadedDueMsOf(topics: Topics, consumer: SharedConsumer, nowMs: number): number {
  const { dead, deadOffset, messageIndex, deadLetterIndex } = consumer;
  const { offset, dueMs } = messageIndex.firstDue(nowMs, topics.scalars.timeAheadMs);
  const deadLetterMs =
    deadOffset < dead.redriveOffset
      ? topics.readerOf(dead).firstTimestampFrom(deadOffset, deadLetterIndex)
      : Number.POSITIVE_INFINITY;
  return Math.min(deadLetterMs, Math.max(dueMs, topics.readerOf(dead.root).firstTimestampFrom(offset, messageIndex)));
}
