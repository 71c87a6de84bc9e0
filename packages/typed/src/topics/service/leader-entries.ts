// SPDX-License-Identifier: Apache-2.0
/**
 * Applying a log entry never reads the files of a topic. Instead, the leader reads what is needed, and writes it to the
 * log in a leader entry. So each member, each replay and each restore has the same results, whatever its own disk can
 * read. See docs/internals/typed-services.md#topics.
 */

import { storedForm } from '@aeron/core/internal';
import { encode } from '@aeron/thin-client/internal';
import type { LeaderEntrySubject } from '../store/leader-entry-queue.ts';
import { INDEX_ROW_LENGTH, indexRowsOf } from '../store/message-index.ts';
import { reachedAgeLimitsOf } from '../store/retention.ts';
import type { SharedConsumer, Topic } from '../store/topic.ts';
import type { Cut } from '../store/topic-log.ts';
import type { Topics } from '../store/topics.ts';
import { witnessedMsOf } from '../store/wall-time.ts';
import { originOf } from './read-messages.ts';
import {
  AHEAD_LENGTH,
  homeOf,
  isStored,
  type LetterPart,
  letterStartOf,
  SharedWork,
  sourceOf,
  type WorkFindings,
  wantedCountOf,
} from './shared-work.ts';
import type { TopicDependencies } from './topic-host.ts';

const LEADER_ENTRY = 'leader';
const MAX_LEADER_ENTRY_LENGTH = 128 * 1024;
/**
 * Upper bounds for the encoded fields of a leader entry, and of one part of a dead letter, without the bytes that they
 * carry.
 */
const LEADER_ENTRY_FIELDS_LENGTH = 1500;
const LETTER_FIELDS_LENGTH = 128;
const MAX_LETTER_COUNT = 128;
/**
 * With the default settings, one leader entry describes about this many messages. If a consumer has a larger backlog,
 * the leader offers several leader entries at once.
 */
const LEADER_ENTRY_ROW_COUNT = 700;
const MAX_LEADING_COUNT = 7;

interface Findings extends Partial<WorkFindings> {
  readonly retention?: { readonly topicId: number; readonly witnessedMs: number; readonly cut: Cut | null };
}

/**
 * The message of a leader entry. `findings` is what the leader has read. It is null in the copy that a follower offers,
 * which reaches the log if that follower becomes the leader. If `isLeading` is true, the entry has only a part of a
 * message index, and another leader entry follows it.
 */
type LeaderEntry = readonly [type: typeof LEADER_ENTRY, subject: object, findings: object | null, isLeading: boolean];

const SUBJECT = storedForm<LeaderEntrySubject>({ owner: 'owner', topic: 'topic', consumer: 'consumer' });

const FINDINGS = storedForm<Findings>({
  retention: [
    'retention',
    {
      topicId: 'topicId',
      witnessedMs: 'witnessedMs',
      cut: [
        'cut',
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
  letters: [
    'letters',
    {
      topicId: 'topicId',
      offset: 'offset',
      start: 'start',
      found: ['found', { originOffset: 'originOffset', timeMs: 'timeMs', bytes: 'bytes' }],
    },
  ],
});

/**
 * Whether a message is a leader entry.
 *
 * @param message must come from a service, so that no client can forge a leader entry.
 */
export function isLeaderEntry(message: unknown): message is LeaderEntry {
  return Array.isArray(message) && message[0] === LEADER_ENTRY;
}

/** Offers the leader entries that are due. Call it at the end of each log entry during which any have become due. */
export function offerLeaderEntries({ cluster, executor, state: { topics }, time }: TopicDependencies): void {
  for (const subject of topics.leaderEntries.due.splice(0)) {
    // All members must offer the same number of leader entries, so that number depends only on the replicated state.
    const { consumer } = find(topics, subject);
    const wantedCount = consumer === undefined ? 0 : wantedCountOf(topics, consumer);
    const leadingCount = Math.min(Math.max(0, Math.ceil(wantedCount / LEADER_ENTRY_ROW_COUNT) - 1), MAX_LEADING_COUNT);
    let findings: Findings[] = [];
    cluster.asQuery(() => {
      const room = Math.min(MAX_LEADER_ENTRY_LENGTH, cluster.maxOfferLength) - LEADER_ENTRY_FIELDS_LENGTH;
      findings =
        consumer === undefined
          ? [retentionOf(topics, subject, witnessedMsOf(topics.scalars, executor.moment.nowMs, time.ownClock))]
          : workFindingsOf(topics, consumer, leadingCount, room);
    });
    const stored = findings.map(FINDINGS.encode);
    for (let index = 0; index <= leadingCount; index++) {
      cluster.offerOwn(
        encode([
          LEADER_ENTRY,
          SUBJECT.encode(subject),
          stored[index] ?? null,
          index < leadingCount,
        ] satisfies LeaderEntry),
      );
    }
  }
}

export function onLeaderEntry(
  { executor: { moment, rules }, state }: TopicDependencies,
  leaderEntry: LeaderEntry,
): void {
  const [, storedSubject, findings, isLeading] = leaderEntry;
  const subject = SUBJECT.decode(storedSubject);
  const { topics } = state;
  const { topic, consumer } = find(topics, subject);
  const { retention, messageIndex = null, letters = [] } = FINDINGS.decode(findings ?? {});
  if (consumer !== undefined) {
    const work = new SharedWork({ state, moment, rules }, consumer);
    const mayReadOn = work.onLeaderEntry({ messageIndex, letters });
    if (!isLeading) {
      // A long dead letter arrives in parts, over several leader entries. Until it is complete, its consumer keeps its
      // turn for leader entries. So only a few consumers hold partial letters in memory.
      topics.leaderEntries.onLeaderEntry(subject, consumer.letter !== null && consumer.owner === subject.owner);
      work.serve(mayReadOn);
    }
  }
  if (consumer !== undefined || isLeading) {
    return;
  }
  topics.leaderEntries.onLeaderEntry(subject, findings === null);
  if (retention !== undefined && topic?.log.scalars.topicId === retention.topicId) {
    topics.deleteOld(topic, retention.witnessedMs, retention.cut, moment.nowMs);
  }
}

function find({ all }: Topics, subject: LeaderEntrySubject) {
  const topic = all.get(subject.topic);
  const consumer = subject.consumer === null ? undefined : topic?.consumers.get(subject.consumer);
  return { topic, consumer: consumer?.kind === 'shared' ? consumer : undefined };
}

function retentionOf(topics: Topics, subject: LeaderEntrySubject, witnessedMs: number): Findings {
  const { topic } = find(topics, subject);
  return topic === undefined || subject.consumer !== null
    ? {}
    : { retention: { topicId: topic.log.scalars.topicId, witnessedMs, cut: findCut(topics, topic, witnessedMs) } };
}

/**
 * Reads what a shared consumer needs from the topic's files, and spreads these findings over several leader entries.
 * The last entry is filled first, so its part of the message index is empty only if nothing could be read.
 */
function workFindingsOf(topics: Topics, consumer: SharedConsumer, leadingCount: number, room: number): Findings[] {
  const { topic, messageIndex } = sourceOf(consumer);
  const partCount = Math.min(LEADER_ENTRY_ROW_COUNT, Math.floor(room / INDEX_ROW_LENGTH));
  const lastCount = consumer.deliveries.dying.size > 0 ? Math.ceil(partCount / 4) : partCount;
  const count = Math.min(wantedCountOf(topics, consumer), leadingCount * partCount + lastCount);
  const rows = readIndexRows(topics, consumer, count);
  const parts: WorkFindings['messageIndex'][] = [];
  for (let end = rows.length / INDEX_ROW_LENGTH; parts.length <= leadingCount; ) {
    const start = Math.max(0, end - (parts.length === 0 ? lastCount : partCount));
    const part = rows.subarray(start * INDEX_ROW_LENGTH, end * INDEX_ROW_LENGTH);
    parts.unshift({ topicId: topic.log.scalars.topicId, offset: messageIndex.nextOffset + start, rows: part });
    end = start;
  }
  const last = parts.pop() ?? null;
  const letters = readLetters(topics, consumer, room - (last?.rows.length ?? 0));
  return [...parts.map((part) => ({ messageIndex: part })), { messageIndex: count === 0 ? null : last, letters }];
}

function findCut(topics: Topics, topic: Topic, nowMs: number): Cut | null {
  const reader = topics.readerOf(topic);
  const cuts = reachedAgeLimitsOf(topic, nowMs).flatMap((each) => reader.cutBefore(each.timeMs, each.keptOffset) ?? []);
  return cuts.sort((a, b) => b.firstOffset - a.firstOffset)[0] ?? null;
}

/** Reads the next rows for the consumer's message index from the files. It stops before a damaged message. */
function readIndexRows(topics: Topics, consumer: SharedConsumer, count: number): Uint8Array {
  const { topic, messageIndex } = sourceOf(consumer);
  const endOffset = messageIndex.nextOffset + count;
  const reader = topics.readerOf(topic);
  const parts: Uint8Array[] = [];
  for (let offset = messageIndex.nextOffset, length = 0; offset < endOffset && length < AHEAD_LENGTH; ) {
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

function readLetters(topics: Topics, consumer: SharedConsumer, maxLength: number): LetterPart[] {
  const parts: LetterPart[] = [];
  let room = maxLength;
  for (const delivery of consumer.deliveries.dying.values()) {
    const isFirst = parts.length === 0;
    room -= LETTER_FIELDS_LENGTH;
    if (parts.length === MAX_LETTER_COUNT || (!isFirst && delivery.length > room)) {
      break;
    }
    const { offset } = delivery;
    const home = homeOf(consumer, delivery);
    const start = isFirst ? letterStartOf(consumer, delivery) : 0;
    const batch = isStored(home, offset) ? topics.readerOf(home).batchAt(offset) : undefined;
    const origin = batch && originOf(batch, delivery);
    const found = origin && {
      originOffset: origin.offset,
      timeMs: origin.timeMs,
      bytes: origin.record.subarray(start, start + room),
    };
    parts.push({ topicId: home.log.scalars.topicId, offset, start, found: found ?? null });
    room -= found?.bytes.length ?? 0;
  }
  return parts;
}
