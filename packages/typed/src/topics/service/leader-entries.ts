// SPDX-License-Identifier: Apache-2.0
/**
 * Applying a log entry never reads the files of a topic. Instead, the leader reads what is needed, and writes it to the
 * log in a leader entry. So every member, replay and restore gets the same results, even if its own files are
 * unreadable. See docs/internals/typed-services.md#topics.
 */

import { storedCodec } from '@aeron/core/internal';
import { encode } from '@aeron/service-protocol/internal';
import type { LeaderEntrySubject } from '../store/leader-entry-queue.ts';
import { INDEX_ROW_LENGTH, indexRowsOf } from '../store/message-index.ts';
import { reachedAgeLimitsOf } from '../store/retention.ts';
import type { SharedConsumer, Topic } from '../store/topic.ts';
import type { Trim } from '../store/topic-log.ts';
import type { Topics } from '../store/topics.ts';
import { verifiedTimeMsOf } from '../store/wall-time.ts';
import { originOf } from './read-messages.ts';
import {
  AHEAD_LENGTH,
  type DeadLetterPart,
  deadLetterBytesReadOf,
  isStored,
  messagesToIndexOf,
  SharedWork,
  sourceOf,
  storingTopicOf,
  type WorkReads,
} from './shared-work.ts';
import type { TopicDependencies } from './topic-host.ts';

const LEADER_ENTRY = 'leader';
const MAX_LEADER_ENTRY_LENGTH = 128 * 1024;
/** Upper bounds for the encoded overhead of a leader entry, and of one dead-letter part. */
const LEADER_ENTRY_FIELDS_LENGTH = 1500;
const DEAD_LETTER_FIELDS_LENGTH = 128;
const MAX_DEAD_LETTER_COUNT = 128;
/** The approximate number of messages that one leader entry describes. A larger backlog takes several entries. */
const ROWS_PER_LEADER_ENTRY = 700;
const MAX_NON_FINAL_PARTS = 7;

interface LeaderReads extends Partial<WorkReads> {
  readonly retention?: { readonly topicId: number; readonly verifiedTimeMs: number; readonly trim: Trim | null };
}

/**
 * A leader entry. The third element holds what the leader read from its files. A follower offers a copy with null in
 * that element, which is logged only if that follower becomes leader. The last element is true if another part of the
 * same entry follows.
 */
type LeaderEntry = readonly [type: typeof LEADER_ENTRY, subject: object, findings: object | null, isLeading: boolean];

const SUBJECT_CODEC = storedCodec<LeaderEntrySubject>({ owner: 'owner', topic: 'topic', consumer: 'consumer' });

const LEADER_READS_CODEC = storedCodec<LeaderReads>({
  retention: [
    'retention',
    {
      topicId: 'topicId',
      verifiedTimeMs: 'verifiedTimeMs',
      trim: [
        'trim',
        {
          firstOffset: 'firstOffset',
          firstFingerprint: 'firstFingerprint',
          firstTimeMs: 'firstTimeMs',
          deletedTimeMs: 'deletedTimeMs',
        },
      ],
    },
  ],
  messageIndex: ['messageIndex', { topicId: 'topicId', offset: 'offset', rows: 'rows' }],
  deadLetters: [
    'deadLetters',
    {
      topicId: 'topicId',
      offset: 'offset',
      start: 'start',
      found: ['found', { originOffset: 'originOffset', timeMs: 'timeMs', bytes: 'bytes' }],
    },
  ],
});

/** Whether a message is a leader entry. Pass only messages from a service, so that clients can't forge one. */
export function isLeaderEntry(message: unknown): message is LeaderEntry {
  return Array.isArray(message) && message[0] === LEADER_ENTRY;
}

/** Offers the pending leader entries to the log. Call it at the end of each log entry that requested any. */
export function offerLeaderEntries({ cluster, executor, state: { topics }, time }: TopicDependencies): void {
  for (const subject of topics.leaderEntries.due.splice(0)) {
    // All members must offer the same number of leader entries, so that number depends only on the replicated state.
    const { consumer } = findTopicAndConsumer(topics, subject);
    const wantedCount = consumer === undefined ? 0 : messagesToIndexOf(topics, consumer);
    const nonFinalPartCount = Math.min(
      Math.max(0, Math.ceil(wantedCount / ROWS_PER_LEADER_ENTRY) - 1),
      MAX_NON_FINAL_PARTS,
    );
    let leaderReads: LeaderReads[] = [];
    cluster.asQuery(() => {
      const capacity = Math.min(MAX_LEADER_ENTRY_LENGTH, cluster.maxOfferLength) - LEADER_ENTRY_FIELDS_LENGTH;
      leaderReads =
        consumer === undefined
          ? [
              readForRetention(
                topics,
                subject,
                verifiedTimeMsOf(topics.scalars, executor.entryContext.nowMs, time.ownClock),
              ),
            ]
          : readForWork(topics, consumer, nonFinalPartCount, capacity);
    });
    const encodedReads = leaderReads.map(LEADER_READS_CODEC.encode);
    for (let index = 0; index <= nonFinalPartCount; index++) {
      cluster.offerFromLeader(
        encode([
          LEADER_ENTRY,
          SUBJECT_CODEC.encode(subject),
          encodedReads[index] ?? null,
          index < nonFinalPartCount,
        ] satisfies LeaderEntry),
      );
    }
  }
}

export function onLeaderEntry(
  { executor: { entryContext, rules }, state }: TopicDependencies,
  leaderEntry: LeaderEntry,
): void {
  const [, storedSubject, leaderReads, hasMoreParts] = leaderEntry;
  const subject = SUBJECT_CODEC.decode(storedSubject);
  const { topics } = state;
  const { topic, consumer } = findTopicAndConsumer(topics, subject);
  const { retention, messageIndex = null, deadLetters = [] } = LEADER_READS_CODEC.decode(leaderReads ?? {});
  if (consumer !== undefined) {
    const work = new SharedWork({ state, entryContext, rules }, consumer);
    const mayReadMore = work.onLeaderEntry({ messageIndex, deadLetters });
    if (!hasMoreParts) {
      // A large dead letter arrives over several leader entries. Its consumer keeps its queue position until the last
      // part, so that only a few consumers hold partial dead letters in memory.
      topics.leaderEntries.onLeaderEntry(subject, consumer.deadLetter !== null && consumer.owner === subject.owner);
      work.serve(mayReadMore);
    }
  }
  if (consumer !== undefined || hasMoreParts) {
    return;
  }
  topics.leaderEntries.onLeaderEntry(subject, leaderReads === null);
  if (retention !== undefined && topic?.log.scalars.topicId === retention.topicId) {
    topics.deleteExpired(topic, retention.verifiedTimeMs, retention.trim, entryContext.nowMs);
  }
}

function findTopicAndConsumer({ all }: Topics, subject: LeaderEntrySubject) {
  const topic = all.get(subject.topic);
  const consumer = subject.consumer === null ? undefined : topic?.consumers.get(subject.consumer);
  return { topic, consumer: consumer?.kind === 'shared' ? consumer : undefined };
}

function readForRetention(topics: Topics, subject: LeaderEntrySubject, verifiedTimeMs: number): LeaderReads {
  const { topic } = findTopicAndConsumer(topics, subject);
  return topic === undefined || subject.consumer !== null
    ? {}
    : {
        retention: {
          topicId: topic.log.scalars.topicId,
          verifiedTimeMs,
          trim: findTrim(topics, topic, verifiedTimeMs),
        },
      };
}

/**
 * Reads what a shared consumer needs from the topic's files, and spreads the results over several leader entries. The
 * last entry is filled first, so it has no message index rows only if nothing could be read.
 */
function readForWork(
  topics: Topics,
  consumer: SharedConsumer,
  nonFinalPartCount: number,
  capacity: number,
): LeaderReads[] {
  const { topic, messageIndex } = sourceOf(consumer);
  const rowsPerPart = Math.min(ROWS_PER_LEADER_ENTRY, Math.floor(capacity / INDEX_ROW_LENGTH));
  const rowsInLastPart = consumer.deliveries.pendingDeadLetters.size > 0 ? Math.ceil(rowsPerPart / 4) : rowsPerPart;
  const count = Math.min(messagesToIndexOf(topics, consumer), nonFinalPartCount * rowsPerPart + rowsInLastPart);
  const rows = readIndexRows(topics, consumer, count);
  const parts: WorkReads['messageIndex'][] = [];
  for (let end = rows.length / INDEX_ROW_LENGTH; parts.length <= nonFinalPartCount;) {
    const start = Math.max(0, end - (parts.length === 0 ? rowsInLastPart : rowsPerPart));
    const part = rows.subarray(start * INDEX_ROW_LENGTH, end * INDEX_ROW_LENGTH);
    parts.unshift({ topicId: topic.log.scalars.topicId, offset: messageIndex.nextOffset + start, rows: part });
    end = start;
  }
  const last = parts.pop() ?? null;
  const deadLetters = readDeadLetters(topics, consumer, capacity - (last?.rows.length ?? 0));
  return [...parts.map((part) => ({ messageIndex: part })), { messageIndex: count === 0 ? null : last, deadLetters }];
}

function findTrim(topics: Topics, topic: Topic, nowMs: number): Trim | null {
  const reader = topics.readerOf(topic);
  const trims = reachedAgeLimitsOf(topic, nowMs).flatMap(
    (each) => reader.findTrimPoint(each.timeMs, each.retainedOffset) ?? [],
  );
  return trims.sort((a, b) => b.firstOffset - a.firstOffset)[0] ?? null;
}

/** Reads the next rows for the consumer's message index from the files. It stops before a corrupt message. */
function readIndexRows(topics: Topics, consumer: SharedConsumer, count: number): Uint8Array {
  const { topic, messageIndex } = sourceOf(consumer);
  const endOffset = messageIndex.nextOffset + count;
  const reader = topics.readerOf(topic);
  const parts: Uint8Array[] = [];
  for (let offset = messageIndex.nextOffset, length = 0; offset < endOffset && length < AHEAD_LENGTH;) {
    const batch = isStored(topic, offset) ? reader.batchAt(offset) : undefined;
    if (batch === undefined) {
      break;
    }
    const records = batch.records.subarray(batch.startOf(offset));
    parts.push(indexRowsOf(records, Math.min(endOffset, batch.nextOffset) - offset, batch.timeMs));
    length += records.length;
    offset = batch.nextOffset;
  }
  return Buffer.concat(parts);
}

function readDeadLetters(topics: Topics, consumer: SharedConsumer, maxLength: number): DeadLetterPart[] {
  const parts: DeadLetterPart[] = [];
  let capacity = maxLength;
  for (const delivery of consumer.deliveries.pendingDeadLetters.values()) {
    const isFirst = parts.length === 0;
    capacity -= DEAD_LETTER_FIELDS_LENGTH;
    if (parts.length === MAX_DEAD_LETTER_COUNT || (!isFirst && delivery.length > capacity)) {
      break;
    }
    const { offset } = delivery;
    const storingTopic = storingTopicOf(consumer, delivery);
    const start = isFirst ? deadLetterBytesReadOf(consumer, delivery) : 0;
    const batch = isStored(storingTopic, offset) ? topics.readerOf(storingTopic).batchAt(offset) : undefined;
    const origin = batch && originOf(batch, delivery);
    const found = origin && {
      originOffset: origin.offset,
      timeMs: origin.timeMs,
      bytes: origin.record.subarray(start, start + capacity),
    };
    parts.push({ topicId: storingTopic.log.scalars.topicId, offset, start, found: found ?? null });
    capacity -= found?.bytes.length ?? 0;
  }
  return parts;
}
