// SPDX-License-Identifier: Apache-2.0
/** The commands that create, configure, delete and publish to a topic. See docs/internals/typed-services.md#topics. */

import { hashOfKey } from '@aeron/base/internal';
import { updateCrc32 } from '@aeron/cluster/internal';
import { assert } from '@aeron/core/internal';
import {
  asDue,
  bufferOf,
  countRecords,
  type Duplicate,
  decode,
  decodeRecord,
  type EffectiveRules,
  EVENTS_TOPIC,
  encode,
  hasDueTimeAt,
  inputHashOf,
  keyAndValueOf,
  MAX_DURATION_MS,
  RESERVED_HEADER_PREFIX,
  RESOURCES,
  rawIdOf,
  recordEndOf,
  type TopicInfo,
  type TopicSettings,
  waitMsOf,
} from '@aeron/service-protocol/internal';
import { reject, workOfBytes } from '../../machine/budgets.ts';
import { requireCapacity } from '../../machine/caller-quotas.ts';
import type { Delayed } from '../store/delayed-messages.ts';
import { exceedsMaxBytes, isTopicFull } from '../store/retention.ts';
import { DEFAULT_SETTINGS, type Publisher, type Topic, topicInfo } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import type { TopicDependencies } from './topic-host.ts';
import {
  declaredChangesOf,
  declaredEncodingOf,
  mergeSettings,
  requireEncoding,
  setEncoding,
  toOpenedTopic,
  withOrigin,
} from './topic-settings.ts';

/** The maximum message count of a publish. The response lists each duplicate, and must still fit into one message. */
const MAX_PUBLISH_COUNT = 10_000;

/** From this feature level on, a message id is stored with a hash of its message. */
const CONTENT_HASH_LEVEL = 3;
/** From this feature level on, `INPUT_HEADER` counts: it judges duplicates, and lets a delayed message wait outside. */
const INPUT_HEADER_LEVEL = 4;

export const TOPIC_COMMANDS: CommandHandlers<`aeron.${'create' | 'configure' | 'declare' | 'delete' | 'publish'}`> = {
  'aeron.create'(call, { topic: name, settings: supplied }) {
    const { guard, topics, entryContext } = call;
    const existing = topics.all.get(name);
    if (existing !== undefined) {
      guard.requirePermission('aeron.topic', { topic: name });
      return () => toOpenedTopic(guard, existing);
    }
    const { caller: owner, isMember: isOwnerMember } = guard;
    const settings = mergeSettings(DEFAULT_SETTINGS, supplied);
    call.requireCapacity('topicNames', topics.ownerUsage.topicNames.usageOf(owner, RESOURCES.topicNames.limit));
    return () => {
      const topic = topics.create({ kind: 'messages', name, owner, isOwnerMember, settings }, entryContext);
      topic.setBy = withOrigin({}, supplied, 'application');
      return { info: topicInfo(topic), ownership: guard.ownershipOf(topic) };
    };
  },

  'aeron.configure'(call, { topic, settings }) {
    return changeSettings(call, call.topics.get(topic), settings, 'operator');
  },

  'aeron.declare'(call, { topic: name, settings }) {
    const topic = call.topics.get(name);
    return changeSettings(call, topic, declaredChangesOf(topic, settings, call.entryContext.nowMs), 'application');
  },

  'aeron.delete'({ topics, entryContext: { nowMs, logPosition } }, { topic: name }) {
    const topic = topics.get(name);
    const isInUse = topic.kind === 'deadLetters' && topic.root.consumers.get(topic.consumerName)?.kind === 'shared';
    return () => {
      if (isInUse) {
        topics.deleteBefore(topic, topic.log.nextOffset, nowMs);
      } else {
        topics.delete(topic, nowMs);
      }
      // Report the last time and position at which the data existed, for a restore. This entry ends at `logPosition`.
      return { existedAtMs: nowMs - 1, logPosition: logPosition - 1 };
    };
  },

  'aeron.publish'(call, { topic: name, records: bytes }) {
    const { guard, topics, rules, entryContext } = call;
    const topic = topics.get(name);
    assert(topic.kind === 'messages', 'the permission check allowed a publish to an events or dead-letter topic');
    const supplied = bufferOf(bytes);
    const count = countRecords(supplied);
    if (count === undefined || count === 0 || count > MAX_PUBLISH_COUNT) {
      const expected = `1 to ${MAX_PUBLISH_COUNT} valid records, without headers that start with ${RESERVED_HEADER_PREFIX}`;
      reject('INVALID_INPUT', `expected ${expected}: length=${bytes.length} count=${count}`);
    }
    const encoding = requireEncoding(topic, supplied);
    const publisher = guard.isMember && guard.caller === '' ? null : guard.caller;
    requireTopicCapacity(topics, topic, publisher, rules);
    const delayed = delayedRecordsOf(call, supplied, publisher);
    if (delayed.size > 0) {
      const usage = topics.ownerUsage.delayedMemory.usageOf(publisher ?? '', rules.limits.keyMemoryBytes);
      call.requireCapacity('delayedMemoryBytes', usage);
    }
    return () => {
      const offset = topic.log.nextOffset;
      const { records, duplicates } = admit(call, topic, supplied, delayed);
      call.state.work.total += workOfBytes(bytes.length);
      topic.hasOtherPublishers ||= guard.caller !== topic.owner && !(guard.isMember && topic.isOwnerMember);
      if (records.length > 0 || delayed.size > 0) {
        setEncoding(topic, encoding);
        topics.schedule(topic, entryContext.nowMs);
      }
      if (records.length > 0) {
        topics.append(topic, records, count - duplicates.length, entryContext, publisher);
      }
      return { offset, duplicates };
    };
  },
};

/** @throws Rejection LIMIT_REACHED if the topic or the quota of the publisher is full. */
export function requireTopicCapacity(topics: Topics, topic: Topic, publisher: Publisher, rules: EffectiveRules): void {
  if (isTopicFull(topic)) {
    const advice = 'Start the lagging consumer, drop it, or raise maxBytes';
    const details = `topic=${topic.name} maxBytes=${topic.settings.maxBytes}`;
    reject(
      'LIMIT_REACHED',
      `the topic is full of messages that a consumer has not yet processed: ${details}. ${advice}`,
    );
  }
  // Skip the quota check while the topic exceeds `maxBytes`, because a publish may be needed to free space: after
  // `maxBytes` is lowered, the newest segment can be deleted only once a publish starts the next one.
  if (!exceedsMaxBytes(topic)) {
    requireCapacity('topicDiskBytes', topics.ownerUsage.diskUsageOf(publisher, rules));
  }
}

/** @throws Rejection INVALID_INPUT. */
function changeSettings(
  { topics, rules, entryContext }: Pick<CommandCall<'aeron.configure'>, 'topics' | 'rules' | 'entryContext'>,
  topic: Topic,
  changes: Partial<TopicSettings>,
  origin: 'application' | 'operator',
): () => TopicInfo {
  const { access, encoding } = changes;
  const declared = declaredEncodingOf(rules, topic.name);
  if (topic.kind === 'deadLetters' && (access ?? encoding) !== undefined) {
    reject(
      'INVALID_INPUT',
      `dead letters inherit the access and encoding of their topic, so these cannot be set separately: topic=${topic.name}`,
    );
  }
  if (declared !== undefined && ![undefined, declared, 'any'].includes(encoding ?? undefined)) {
    reject(
      'INVALID_INPUT',
      `the encoding cannot be changed, because the service publishes ${declared} to the topic: topic=${topic.name} encoding=${encoding}`,
    );
  }
  const settings = mergeSettings(topic.settings, changes);
  return () => {
    topic.setBy = withOrigin(topic.setBy, changes, origin);
    topics.configure(topic, settings, entryContext.nowMs);
    return topicInfo(topic);
  };
}

/** Creates or configures the events topic from the feature level and the limits of the service version. */
export function configureEventsTopic({
  executor: { entryContext, rules },
  state: { topics },
}: TopicDependencies): void {
  const { eventDiskBytes, eventMaxAgeMs, whenEventsFull } = rules.limits;
  const settings = {
    ...DEFAULT_SETTINGS,
    maxAgeMs: eventMaxAgeMs === Number.MAX_SAFE_INTEGER ? null : eventMaxAgeMs,
    maxBytes: eventDiskBytes,
    keepUnread: rules.declaredLimits.has('whenEventsFull')
      ? whenEventsFull === 'reject'
      : topics.scalars.featureLevel >= 2,
    encoding: 'values' as const,
  };
  const events =
    topics.all.get(EVENTS_TOPIC) ??
    topics.create({ kind: 'events', name: EVENTS_TOPIC, owner: '', isOwnerMember: true, settings }, entryContext);
  topics.configure(events, settings, entryContext.nowMs);
}

/** Returns the records that must wait outside the topic, by their position in `records`. */
function delayedRecordsOf({ topics, entryContext }: CommandCall<'aeron.publish'>, records: Buffer, by: Publisher) {
  const { featureLevel, timeAheadMs: aheadMs } = topics.scalars;
  const { nowMs } = entryContext;
  const delayed = new Map<number, Delayed>();
  for (let start = 0; start < records.length; start = recordEndOf(records, start)) {
    const record = featureLevel >= INPUT_HEADER_LEVEL && hasDueTimeAt(records, start) && decodeRecord(records, start);
    const dueMs = nowMs + (record ? Math.min(waitMsOf(record, nowMs, { nowMs, aheadMs }), MAX_DURATION_MS) : 0);
    if (record && dueMs > nowMs && inputHashOf(records, start) !== undefined) {
      const copy = asDue(records.subarray(start, recordEndOf(records, start)), record.atMs ?? dueMs);
      delayed.set(start, { dueMs, isWallTime: record.atMs !== undefined, order: 0, publisher: by, record: copy });
    }
  }
  return delayed;
}

/** Drops duplicates, stores the new ids, and sets delayed records aside. @throws Rejection LIMIT_REACHED. */
function admit(call: CommandCall<'aeron.publish'>, topic: Topic, supplied: Buffer, delayed: Map<number, Delayed>) {
  const { guard, state, topics, rules, entryContext } = call;
  const scope = { owner: guard.caller, topicId: topic.log.scalars.topicId };
  // Message ids are stored as idempotency keys, which expire `keyTtlMs` after their timestamp. Shift the timestamp, so
  // that they expire after `duplicateWindowMs` instead.
  const timeMs = entryContext.nowMs - rules.limits.keyTtlMs + topic.settings.duplicateWindowMs;
  if (hasIds(supplied)) {
    call.requireCapacity('keyMemoryBytes', state.keys.evictForCapacity(scope, entryContext.nowMs, rules.limits));
  }
  const duplicates: Duplicate[] = [];
  const parts: Buffer[] = [];
  let partStart = 0;
  for (let start = 0, index = 0; start < supplied.length; start = recordEndOf(supplied, start), index++) {
    const id = rawIdOf(supplied, start);
    const waiting = delayed.size === 0 ? undefined : delayed.get(start);
    const firstOutcome = id && state.keys.get(scope, id)?.outcome;
    const hashes = id === undefined ? [] : hashesOf(supplied, start, topics.scalars.featureLevel);
    if (id !== undefined && firstOutcome === undefined) {
      const offset = waiting === undefined ? topic.log.nextOffset + index - duplicates.length : -1;
      const outcome = encode(hashes.length === 0 ? offset : [offset, ...hashes]);
      state.keys.add(scope, id, { outcome, callHash: 0, timeMs });
    }
    if (firstOutcome !== undefined) {
      const [offset, ...firstHashes] = [decode(firstOutcome)].flat();
      const differs = isProvedDifferent(firstHashes, hashes, supplied, start);
      duplicates.push({ index, offset: Number(offset), ...(differs && { differs }) });
    } else if (waiting !== undefined) {
      topic.delayed.add({ ...waiting, order: topics.nextToken(entryContext.nowMs) });
      duplicates.push({ index, offset: -1, differs: false });
    } else {
      continue;
    }
    parts.push(supplied.subarray(partStart, start));
    partStart = recordEndOf(supplied, start);
  }
  return { records: partStart === 0 ? supplied : Buffer.concat([...parts, supplied.subarray(partStart)]), duplicates };
}

export function hasIds(records: Uint8Array): boolean {
  let start = 0;
  while (start < records.length && rawIdOf(records, start) === undefined) {
    start = recordEndOf(records, start);
  }
  return start < records.length;
}

/** Headers and delays do not count, because a retry has another trace context, and may compute another due time. */
function hashesOf(records: Buffer, start: number, featureLevel: number): number[] {
  const [key, value] = keyAndValueOf(records, start);
  const input = featureLevel >= INPUT_HEADER_LEVEL && inputHashOf(records, start);
  const parts = featureLevel < CONTENT_HASH_LEVEL ? [] : input ? [value, Buffer.from(input)] : [value];
  return parts.map((part) => updateCrc32(updateCrc32(key.length, key), part) >>> 0);
}

function isProvedDifferent(first: unknown[], [content, input]: number[], records: Buffer, start: number): boolean {
  const [, value] = keyAndValueOf(records, start);
  // An id from before an upgrade lacks hashes. Its value then proves nothing against one that a schema has changed.
  const isChanged =
    input !== undefined && inputHashOf(records, start) !== hashOfKey(value, 0, value.length).toString(36);
  return (first[0] ?? content) !== content && (first[1] === undefined ? !isChanged : first[1] !== input);
}
