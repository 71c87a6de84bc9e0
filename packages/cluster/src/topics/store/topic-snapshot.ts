// SPDX-License-Identifier: Apache-2.0
/**
 * The sections that topics have in a snapshot. Each field is named here, so that a rename elsewhere changes no file.
 */

import { AeronError } from '@aeron/core/internal';
import { deadLetterTopicOf, type Grant } from '@aeron/services/internal';
import type { RowLoader, Section } from '../../machine/sections.ts';
import { Shares } from '../../machine/shares.ts';
import { Deliveries } from './deliveries.ts';
import type { DeletedLetters } from './holdings.ts';
import type { StoredRow } from './message-table.ts';
import type { NoteSubject } from './note-queue.ts';
import { Outline } from './outline.ts';
import { type Consumer, deadLettersOf, rootOf, sharedConsumerOf, type Topic } from './topic.ts';
import type { Topics } from './topics.ts';

const MESSAGES_PER_ROW = 64;

type MessagesRow = { readonly consumer: string; readonly rows: readonly StoredRow[] };
type TopicRow = ReturnType<typeof topicRowOf>;
type ConsumerRow = ReturnType<typeof consumerRowOf>;

/** A topic comes before its dead letters, because it is older. */
export function topicSections({ all, grants, holdings, notes }: Topics): Section[] {
  const topics = [...all.values()];
  const consumersOf = ({ name, consumers }: Topic) =>
    Array.from(consumers.values(), (each) => [name, consumerRowOf(each)] as const);
  return [
    [['topics'], topics.map((topic) => [topic.name, topicRowOf(topic)])],
    [['consumers'], topics.flatMap(consumersOf)],
    [['messages'], messageRowsOf(topics)],
    [['grants'], grants.all().map(({ caller, topics, rights }) => [caller, { topics, rights }])],
    [['notes'], notes.all().map(({ owner, topic, consumer }) => [owner, { topic, consumer }])],
    [
      ['deletedLetters'],
      Array.from(holdings.deletedLetters.values(), ({ owner, length, untilMs }) => [owner, { length, untilMs }]),
    ],
  ];
}

/** @returns undefined if the section is not about topics. */
export function topicLoaderOf(topics: Topics, section: string): RowLoader<string, never> | undefined {
  switch (section) {
    case 'topics':
      return (name, row: TopicRow) => loadTopic(topics, name, row);
    case 'consumers':
      return (name, row: ConsumerRow) => loadConsumer(topics, loaded(topics, name), row);
    case 'messages':
      return (name, row: MessagesRow) => loadMessages(topics, loaded(topics, name), row);
    case 'grants':
      return (caller, row: Omit<Grant, 'caller'>) => topics.grants.set({ caller, ...row });
    case 'notes':
      return (owner, row: Omit<NoteSubject, 'owner'>) => void topics.notes.add({ owner, ...row });
    case 'deletedLetters':
      return (owner, row: Omit<DeletedLetters, 'owner'>) => topics.holdings.addDeleted({ owner, ...row });
    default:
      return undefined;
  }
}

function topicRowOf(topic: Topic) {
  const { owner, setBy, dueMs, isHeldBack, log } = topic;
  const { maxAgeMs, maxBytes, keepUnread, duplicateWindowMs, encoding, access } = topic.settings;
  const {
    topicId,
    firstOffset,
    firstFingerprint,
    firstTimeMs,
    deletedTimeMs,
    nextOffset,
    nextFingerprint,
    index,
    losses,
  } = log.scalars;
  const common = {
    owner,
    settings: { maxAgeMs, maxBytes, keepUnread, duplicateWindowMs, encoding, access },
    setBy,
    dueMs,
    isHeldBack,
    log: {
      topicId,
      firstOffset,
      firstFingerprint,
      firstTimeMs,
      deletedTimeMs,
      nextOffset,
      nextFingerprint,
      index,
      losses,
    },
    segments: log.segmentRows(),
  };
  if (topic.kind === 'deadLetters') {
    const { kind, root, consumerName, sentBackOffset, doneOffset } = topic;
    return { kind, ...common, root: root.name, consumerName, sentBackOffset, doneOffset };
  }
  const { kind, isOwnerMember, hasOtherPublishers } = topic;
  return { kind, ...common, isOwnerMember, hasOtherPublishers, published: [...topic.published] };
}

function loadTopic(topics: Topics, name: string, { segments, ...row }: TopicRow): void {
  // The copy detaches the index from the piece of the snapshot.
  const log = topics.openLog({ ...row.log, index: Uint8Array.from(row.log.index) }, segments);
  const common = { name, log, consumers: new Map(), consumerShares: new Shares() };
  topics.add(
    row.kind === 'deadLetters'
      ? { ...row, ...common, root: rootOf(loaded(topics, row.root)) }
      : { ...row, ...common, published: new Map(row.published), deadLetters: new Map() },
  );
}

function consumerRowOf(consumer: Consumer) {
  const { name, owner, hasOtherUsers, evicted, offset } = consumer;
  const common = { name, owner, hasOtherUsers, evicted, offset };
  if (consumer.kind === 'single') {
    const { kind, isReset, initialOffset, epoch, firstEpoch, lateOffset, instance, origin, sessionId } = consumer;
    return { kind, ...common, isReset, initialOffset, epoch, firstEpoch, lateOffset, instance, origin, sessionId };
  }
  const { kind, dueMs, deadOffset, isAtLimit, deliveries, outline, deadOutline, letter } = consumer;
  const { maxDeliveries, backoffMs, maxBackoffMs } = consumer.policy;
  return {
    kind,
    ...common,
    policy: { maxDeliveries, backoffMs, maxBackoffMs },
    dueMs,
    deadOffset,
    isAtLimit,
    deliveries: deliveries.stored(),
    outline: [outline.offset, outline.rows] as const,
    deadOutline: [deadOutline.offset, deadOutline.rows] as const,
    letter,
  };
}

function loadConsumer(topics: Topics, topic: Topic, row: ConsumerRow): void {
  if (row.kind === 'single') {
    topics.addConsumer(topic, row);
  } else {
    const dead = deadLettersOf(topic, row.name) ?? lacks(deadLetterTopicOf(topic.name, row.name));
    topics.addConsumer(topic, {
      ...row,
      dead,
      deliveries: new Deliveries(topics.keySeed, row.deliveries),
      outline: new Outline(...row.outline),
      deadOutline: new Outline(...row.deadOutline),
      letter: row.letter && { id: row.letter.id, parts: row.letter.parts.map((part) => Uint8Array.from(part)) },
    });
  }
}

/** A consumer can have a million messages. So they are copied now, and encoded in small steps later. */
function messageRowsOf(topics: readonly Topic[]): Iterable<readonly [string, MessagesRow]> {
  const tables = topics.flatMap(({ name: topic, consumers }) =>
    [...consumers.values()].flatMap((each) =>
      each.kind === 'shared' && each.deliveries.table.count > 0
        ? [{ topic, consumer: each.name, frozen: each.deliveries.table.frozen() }]
        : [],
    ),
  );
  function* chunks(): Generator<readonly [string, MessagesRow]> {
    for (const { topic, consumer, frozen } of tables) {
      let rows: StoredRow[] = [];
      for (const row of frozen) {
        if (rows.length === MESSAGES_PER_ROW) {
          yield [topic, { consumer, rows }];
          rows = [];
        }
        rows.push(row);
      }
      yield [topic, { consumer, rows }];
    }
  }
  return chunks();
}

function loadMessages(topics: Topics, topic: Topic, { consumer: name, rows }: MessagesRow): void {
  const consumer = sharedConsumerOf(topic, name);
  for (const row of rows) {
    consumer.deliveries.table.load(row);
  }
  topics.holdings.recountConsumer(consumer);
}

function loaded(topics: Topics, name: string): Topic {
  return topics.all.get(name) ?? lacks(name);
}

function lacks(name: string): never {
  throw new AeronError('SNAPSHOT_UNUSABLE', `the snapshot refers to a topic that it lacks: topic=${name}`);
}
