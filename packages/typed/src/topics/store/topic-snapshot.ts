// SPDX-License-Identifier: Apache-2.0
/**
 * Saves and loads the snapshot sections for topics. The stored name of each field is listed here, so that renaming a
 * field in the code does not change the file format.
 */

import { AeronError, currentNameOf, type StoredNames, storedCodec, withFields } from '@aeron/core/internal';
import { deadLetterTopicOf, type Grant } from '@aeron/service-protocol/internal';
import { CallerQuotas } from '../../machine/caller-quotas.ts';
import type { RowLoader, Section } from '../../machine/sections.ts';
import { type Delayed, DelayedMessages } from './delayed-messages.ts';
import { Deliveries, type StoredDeliveries } from './deliveries.ts';
import type { LeaderEntrySubject } from './leader-entry-queue.ts';
import { MessageIndex } from './message-index.ts';
import type { StoredRow } from './message-table.ts';
import type { DeletedDeadLetters } from './owner-usage.ts';
import { type Consumer, deadLettersOf, rootOf, sharedConsumerOf, type Topic } from './topic.ts';
import type { Topics } from './topics.ts';

const MESSAGES_PER_ROW = 64;

type MessagesRow = { readonly consumer: string; readonly rows: readonly StoredRow[] };
type TopicRow = ReturnType<typeof topicRowOf>;
type ConsumerRow = ReturnType<typeof consumerRowOf>;

const TOPIC_CODEC = storedCodec<TopicRow>({
  kind: 'kind',
  owner: 'owner',
  settings: [
    'settings',
    {
      maxAgeMs: 'maxAgeMs',
      maxBytes: 'maxBytes',
      keepUnread: 'keepUnread',
      duplicateWindowMs: 'duplicateWindowMs',
      encoding: 'encoding',
      access: ['access', 'keys are data'],
    },
  ],
  setBy: ['setBy', 'keys are data'],
  dueMs: 'dueMs',
  isRetentionBlocked: 'isRetentionBlocked',
  log: [
    'log',
    {
      topicId: 'topicId',
      firstOffset: 'firstOffset',
      firstFingerprint: 'firstFingerprint',
      firstTimeMs: 'firstTimeMs',
      deletedTimeMs: 'deletedTimeMs',
      nextOffset: 'nextOffset',
      nextFingerprint: 'nextFingerprint',
      index: 'index',
      losses: [
        'losses',
        {
          segmentOffset: 'segmentOffset',
          segmentFingerprint: 'segmentFingerprint',
          position: 'position',
          end: 'end',
          firstOffset: 'firstOffset',
          nextOffset: 'nextOffset',
          fingerprint: 'fingerprint',
        },
      ],
    },
  ],
  segments: 'segments',
  root: 'root',
  consumerName: 'consumerName',
  redriveOffset: 'redriveOffset',
  doneOffset: 'doneOffset',
  isOwnerMember: 'isOwnerMember',
  hasOtherPublishers: 'hasOtherPublishers',
  published: 'published',
});

const WORKER_FIELD_NAMES: StoredNames<StoredDeliveries['workers'][number]> = {
  id: 'id',
  caller: 'caller',
  host: 'host',
  pid: 'pid',
  sessionId: 'sessionId',
  takenMs: 'takenMs',
  untilMs: 'untilMs',
  isStopping: 'isStopping',
  prefersNew: 'prefersNew',
  credit: [
    'credit',
    {
      concurrency: 'concurrency',
      prefetchCount: 'prefetchCount',
      keyBatchLength: 'keyBatchLength',
      maxBytes: 'maxBytes',
      leaseMs: 'leaseMs',
      clockMs: 'clockMs',
    },
  ],
  retryCount: 'retryCount',
  possiblePoisonCount: 'possiblePoisonCount',
  unreceived: 'unreceived',
  openAt: 'openAt',
  leases: [
    'leases',
    { number: 'number', startMs: 'startMs', untilMs: 'untilMs', ids: 'ids', extensions: 'extensions' },
  ],
};

const DELIVERIES_FIELD_NAMES: StoredNames<StoredDeliveries> = {
  scalars: [
    'scalars',
    {
      firstLease: 'firstLease',
      nextId: 'nextId',
      seenOffset: 'seenOffset',
      sweptId: 'sweptId',
      sweptOffset: 'sweptOffset',
      redrivenCount: 'redrivenCount',
      expiredCount: 'expiredCount',
      unreported: ['unreported', { count: 'count', firstOffset: 'firstOffset' }],
      isReset: 'isReset',
    },
  ],
  count: 'count',
  workers: ['workers', WORKER_FIELD_NAMES],
  errors: 'errors',
  pendingDeadLetters: [
    'dead-lettering',
    {
      id: 'id',
      isRedriven: 'isRedriven',
      offset: 'offset',
      length: 'length',
      deliveryCount: 'deliveryCount',
      reason: 'reason',
      error: 'error',
    },
  ],
};

const CONSUMER_CODEC = storedCodec<ConsumerRow>({
  kind: 'kind',
  name: 'name',
  owner: 'owner',
  hasOtherUsers: 'hasOtherUsers',
  evicted: 'evicted',
  offset: 'offset',
  isReset: 'isReset',
  initialOffset: 'initialOffset',
  epoch: 'epoch',
  firstEpoch: 'firstEpoch',
  lateOffset: 'lateOffset',
  instance: 'instance',
  origin: ['origin', { host: 'host', pid: 'pid' }],
  sessionId: 'sessionId',
  hasOwnCheckpoint: 'hasOwnCheckpoint',
  skipped: 'skipped',
  lastError: 'lastError',
  policy: ['policy', { maxDeliveries: 'maxDeliveries', backoffMs: 'backoffMs', maxBackoffMs: 'maxBackoffMs' }],
  dueMs: 'dueMs',
  deadOffset: 'deadOffset',
  isAtLimit: 'isAtLimit',
  deliveries: ['deliveries', DELIVERIES_FIELD_NAMES],
  messageIndex: 'messageIndex',
  deadLetterIndex: 'deadLetterIndex',
  deadLetter: ['deadLetter', { id: 'id', parts: 'parts' }],
});

const MESSAGES_CODEC = storedCodec<MessagesRow>({ consumer: 'consumer', rows: 'rows' });
const DELAYED_CODEC = storedCodec<Delayed>({
  dueMs: 'dueMs',
  isWallTime: 'isWallTime',
  order: 'order',
  publisher: 'publisher',
  record: 'record',
});
const GRANT_CODEC = storedCodec<Omit<Grant, 'caller'>>({ topics: 'topics', permissions: 'permissions' });
const LEADER_ENTRY_SUBJECT_CODEC = storedCodec<Omit<LeaderEntrySubject, 'owner'>>({
  topic: 'topic',
  consumer: 'consumer',
});
const DELETED_DEAD_LETTERS_CODEC = storedCodec<Omit<DeletedDeadLetters, 'owner'>>({
  length: 'length',
  untilMs: 'untilMs',
});

/** Returns the snapshot sections of all topics, in creation order, so that a topic precedes its dead letters. */
export function topicSections({ all, grants, ownerUsage, leaderEntries }: Topics): Section[] {
  const topics = [...all.values()];
  const consumersOf = ({ name, consumers }: Topic) =>
    Array.from(consumers.values(), (each) => [name, CONSUMER_CODEC.encode(consumerRowOf(each))] as const);
  const delayed = topics.flatMap(({ name, delayed }) => delayed.heap.toArray().map((each) => [name, each] as const));
  return [
    [['topics'], topics.map((topic) => [topic.name, TOPIC_CODEC.encode(topicRowOf(topic))])],
    [['consumers'], topics.flatMap(consumersOf)],
    [['messages'], messageRowsOf(topics)],
    [['delayed'], delayed.values().map(([name, each]) => [name, DELAYED_CODEC.encode(each)])],
    [['grants'], grants.all().map((grant) => [grant.caller, GRANT_CODEC.encode(grant)])],
    [
      ['leaderEntries'],
      leaderEntries.all().map((subject) => [subject.owner, LEADER_ENTRY_SUBJECT_CODEC.encode(subject)]),
    ],
    [
      ['deletedDeadLetters'],
      Array.from(ownerUsage.deletedDeadLetters.values(), (each) => [
        each.owner,
        DELETED_DEAD_LETTERS_CODEC.encode(each),
      ]),
    ],
  ];
}

/** Returns the row loader for a snapshot section; undefined if the section is not about topics. */
export function topicLoaderOf(topics: Topics, section: string): RowLoader<string, never> | undefined {
  switch (section) {
    case 'topics':
      return (name, row) => loadTopic(topics, name, TOPIC_CODEC.decode(row));
    case 'consumers':
      return (name, row) => loadConsumer(topics, requireLoaded(topics, name), decodeConsumer(row));
    case 'messages':
      return (name, row) => loadMessages(topics, requireLoaded(topics, name), MESSAGES_CODEC.decode(row));
    case 'delayed':
      return (name, row) => {
        const message = DELAYED_CODEC.decode(row);
        requireLoaded(topics, name).delayed.add({ ...message, record: new Uint8Array(message.record) });
      };
    case 'grants':
      return (caller, row) => topics.grants.set({ caller, ...GRANT_CODEC.decode(row) });
    case 'leaderEntries':
      return (owner, row) => void topics.leaderEntries.add({ owner, ...LEADER_ENTRY_SUBJECT_CODEC.decode(row) });
    case 'deletedDeadLetters':
      return (owner, row) => topics.ownerUsage.addDeleted({ owner, ...DELETED_DEAD_LETTERS_CODEC.decode(row) });
    default:
      return undefined;
  }
}

function topicRowOf(topic: Topic) {
  const { owner, settings, setBy, dueMs, isRetentionBlocked, log } = topic;
  const common = { owner, settings, setBy, dueMs, isRetentionBlocked, log: log.scalars, segments: log.segmentRows() };
  if (topic.kind === 'deadLetters') {
    const { kind, root, consumerName, redriveOffset, doneOffset } = topic;
    return { kind, ...common, root: root.name, consumerName, redriveOffset, doneOffset };
  }
  const { kind, isOwnerMember, hasOtherPublishers } = topic;
  return { kind, ...common, isOwnerMember, hasOtherPublishers, published: [...topic.published] };
}

function loadTopic(topics: Topics, name: string, { segments, ...row }: TopicRow): void {
  // Copy the index, so that it does not keep a reference to the snapshot's buffer.
  const log = topics.openLog({ ...row.log, index: Uint8Array.from(row.log.index) }, segments);
  const origins = Object.entries(row.setBy).map(([setting, origin]) => [setting, origin && currentNameOf(origin)]);
  const common = {
    name,
    log,
    setBy: Object.fromEntries(origins),
    delayed: new DelayedMessages(topics.ownerUsage.delayedMemory),
    consumers: new Map(),
    consumerQuotas: new CallerQuotas(),
  };
  topics.add(
    row.kind === 'deadLetters'
      ? { ...row, ...common, root: rootOf(requireLoaded(topics, row.root)) }
      : { ...row, ...common, published: new Map(row.published), deadLetters: new Map() },
  );
}

function consumerRowOf(consumer: Consumer) {
  const { name, owner, hasOtherUsers, evicted, offset } = consumer;
  const common = { name, owner, hasOtherUsers, evicted, offset };
  if (consumer.kind === 'exclusive') {
    const { kind, isReset, initialOffset, epoch, firstEpoch, lateOffset, instance, origin, sessionId } = consumer;
    const { hasOwnCheckpoint, skipped, lastError } = consumer;
    const activeInstanceFields = { epoch, firstEpoch, instance, origin, sessionId, hasOwnCheckpoint };
    return { kind, ...common, ...activeInstanceFields, isReset, initialOffset, lateOffset, skipped, lastError };
  }
  const { kind, dueMs, deadOffset, isAtLimit, deliveries, messageIndex, deadLetterIndex, deadLetter } = consumer;
  return {
    kind,
    ...common,
    policy: consumer.policy,
    dueMs,
    deadOffset,
    isAtLimit,
    deliveries: deliveries.stored(),
    messageIndex: [messageIndex.offset, messageIndex.rows] as const,
    deadLetterIndex: [deadLetterIndex.offset, deadLetterIndex.rows] as const,
    deadLetter,
  };
}

function decodeConsumer(stored: unknown): ConsumerRow {
  const row = CONSUMER_CODEC.decode(stored);
  return { ...row, kind: currentNameOf(row.kind) } as ConsumerRow;
}

function loadConsumer(topics: Topics, topic: Topic, row: ConsumerRow): void {
  if (row.kind === 'exclusive') {
    topics.addConsumer(topic, row);
  } else {
    const dead = deadLettersOf(topic, row.name) ?? throwMissingTopic(deadLetterTopicOf(topic.name, row.name));
    topics.addConsumer(topic, {
      ...row,
      dead,
      deliveries: new Deliveries(topics.keySeed, row.deliveries),
      messageIndex: new MessageIndex(...row.messageIndex),
      deadLetterIndex: new MessageIndex(...row.deadLetterIndex),
      deadLetter: row.deadLetter && {
        id: row.deadLetter.id,
        parts: row.deadLetter.parts.map((part) => Uint8Array.from(part)),
      },
    });
  }
}

/** Returns the snapshot rows for the messages of all shared consumers. The data is copied now, but encoded lazily. */
function messageRowsOf(topics: readonly Topic[]): Iterable<readonly [string, unknown]> {
  const tables = topics.flatMap(({ name: topic, consumers }) =>
    [...consumers.values()].flatMap((each) =>
      each.kind === 'shared' && each.deliveries.table.count > 0
        ? [{ topic, consumer: each.name, frozen: each.deliveries.table.frozen() }]
        : [],
    ),
  );
  function* chunks(): Generator<readonly [string, unknown]> {
    for (const { topic, consumer, frozen } of tables) {
      let rows: StoredRow[] = [];
      for (const row of frozen) {
        if (rows.length === MESSAGES_PER_ROW) {
          yield [topic, MESSAGES_CODEC.encode({ consumer, rows })];
          rows = [];
        }
        rows.push(row);
      }
      yield [topic, MESSAGES_CODEC.encode({ consumer, rows })];
    }
  }
  return chunks();
}

function loadMessages(topics: Topics, topic: Topic, { consumer: name, rows }: MessagesRow): void {
  const consumer = sharedConsumerOf(topic, name);
  for (const row of rows) {
    consumer.deliveries.table.load(row);
  }
  topics.ownerUsage.recountConsumer(consumer);
}

function requireLoaded(topics: Topics, name: string): Topic {
  return topics.all.get(name) ?? throwMissingTopic(name);
}

function throwMissingTopic(name: string): never {
  throw new AeronError(
    'SNAPSHOT_UNUSABLE',
    withFields`the snapshot refers to a topic that it does not contain: topic=${name}`,
  );
}
