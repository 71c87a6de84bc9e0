// SPDX-License-Identifier: Apache-2.0
/** The commands that create, change, delete and fill a topic. See ADR 239. */

import { assert } from '@aeron/core/internal';
import {
  bufferOf,
  countRecords,
  decode,
  EVENTS_TOPIC,
  encode,
  type OpenedTopic,
  OWN_HEADER_PREFIX,
  POOLS,
  rawIdOf,
  recordEndOf,
  type TopicSettings,
} from '@aeron/services/internal';
import { reject, workOfBytes } from '../../machine/budgets.ts';
import { isTopicFull } from '../store/retention.ts';
import { DEFAULT_SETTINGS, idScopeOf, type Topic, topicInfo } from '../store/topic.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import type { TopicDependencies } from './topic-host.ts';

/** The answer has an entry for each duplicate, and must fit a message. */
const MAX_PUBLISH_COUNT = 10_000;
const MAX_ACCESS_LENGTH = 4096;

export const TOPIC_COMMANDS: CommandHandlers<`aeron.${'create' | 'configure' | 'delete' | 'publish'}`> = {
  'aeron.create'({ guard, topics, moment, requireRoom }, { topic: name, settings: given }) {
    const opened = (topic: Topic): OpenedTopic => ({ info: topicInfo(topic), ownership: guard.ownershipOf(topic) });
    const existing = topics.all.get(name);
    if (existing !== undefined) {
      guard.requireRight('aeron.topic', { topic: name });
      return () => opened(existing);
    }
    const { caller: owner, isMember: isOwnerMember } = guard;
    const settings = merged(DEFAULT_SETTINGS, given);
    requireRoom('topicNames', topics.holdings.topicNames.usageOf(owner, POOLS.topicNames.limit));
    return () => opened(topics.create({ kind: 'messages', name, owner, isOwnerMember, settings }, moment));
  },

  'aeron.configure'({ topics, moment }, { topic: name, settings: given }) {
    const topic = topics.get(name);
    if (topic.kind === 'deadLetters' && given.access !== undefined) {
      reject('INVALID_INPUT', `dead letters have the access of their topic: topic=${name}`);
    }
    const settings = merged(topic.settings, given);
    return () => {
      topics.configure(topic, settings, moment.nowMs);
      return topicInfo(topic);
    };
  },

  'aeron.delete'({ topics, moment: { nowMs } }, { topic: name }) {
    const topic = topics.get(name);
    const isInUse = topic.kind === 'deadLetters' && topic.root.consumers.get(topic.consumerName)?.kind === 'shared';
    return () => (isInUse ? topics.deleteBefore(topic, topic.log.nextOffset, nowMs) : topics.delete(topic, nowMs));
  },

  'aeron.publish'(call, { topic: name, records: bytes }) {
    const { guard, topics, rules, moment } = call;
    const topic = topics.get(name);
    assert(topic.kind === 'messages', 'the guard has admitted a publish of events or dead letters');
    const given = bufferOf(bytes);
    const count = countRecords(given);
    if (count === undefined || count === 0 || count > MAX_PUBLISH_COUNT) {
      const expected = `1 to ${MAX_PUBLISH_COUNT} valid records, without headers that begin with ${OWN_HEADER_PREFIX}`;
      reject('INVALID_INPUT', `expected ${expected}: length=${bytes.length} count=${count}`);
    }
    if (isTopicFull(topic)) {
      const advice = 'Start the consumer that is behind, drop it, or raise maxBytes';
      const facts = `topic=${name} maxBytes=${topic.settings.maxBytes}`;
      reject('LIMIT_REACHED', `the topic is full of messages that a consumer lacks: ${facts}. ${advice}`);
    }
    const isOther = !guard.isMember && guard.caller !== topic.owner;
    call.requireRoom('topicDiskLength', topics.holdings.diskUsageOf(topic, rules, isOther));
    return () => {
      const offset = topic.log.nextOffset;
      const { records, duplicates } = withoutDuplicates(call, topic, given, isOther);
      call.state.work.total += workOfBytes(bytes.length);
      topic.hasOtherPublishers ||= guard.caller !== topic.owner && !(guard.isMember && topic.isOwnerMember);
      if (records.length > 0) {
        topics.append(topic, records, count - duplicates.length, moment);
      }
      return { offset, duplicates };
    };
  },
};

/** A version of the service begins. Its limits are the settings of the events. */
export function configureEvents({ executor: { moment, rules }, state: { topics } }: TopicDependencies): void {
  const { eventDiskLength, eventMaxAgeMs, whenEventsFull } = rules.limits;
  const settings = {
    ...DEFAULT_SETTINGS,
    maxAgeMs: eventMaxAgeMs === Number.MAX_SAFE_INTEGER ? null : eventMaxAgeMs,
    maxBytes: eventDiskLength,
    keepUnread: whenEventsFull === 'refuse',
  };
  const events =
    topics.all.get(EVENTS_TOPIC) ??
    topics.create({ kind: 'events', name: EVENTS_TOPIC, owner: '', isOwnerMember: true, settings }, moment);
  topics.configure(events, settings, moment.nowMs);
}

/** Remembers the new ids, as idempotency keys. @throws Rejection LIMIT_REACHED, before it has remembered any. */
function withoutDuplicates(call: CommandCall<'aeron.publish'>, topic: Topic, given: Buffer, isOther: boolean) {
  const { state, topics, rules, moment } = call;
  const scope = idScopeOf(topic);
  // A key is sure to hold for keyTtlMs from its time on.
  const expiredMs = moment.nowMs - rules.limits.keyTtlMs;
  const timeMs = expiredMs + topic.settings.duplicateWindowMs;
  const duplicates: { index: number; offset: number }[] = [];
  const parts: Buffer[] = [];
  let partStart = 0;
  let hasRoom = false;
  for (let start = 0, index = 0; start < given.length; start = recordEndOf(given, start), index++) {
    const id = rawIdOf(given, start);
    if (id === undefined) {
      continue;
    }
    if (!hasRoom) {
      call.requireRoom(
        'keyMemoryLength',
        state.keys.makeRoom(scope, expiredMs, () => topics.idUsageOf(topic, rules, isOther)),
      );
      hasRoom = true;
    }
    const first = state.keys.get(scope, id)?.outcome;
    if (first !== undefined) {
      duplicates.push({ index, offset: Number(decode(first)) });
      parts.push(given.subarray(partStart, start));
      partStart = recordEndOf(given, start);
    } else {
      const offset = topic.log.nextOffset + index - duplicates.length;
      state.keys.add(scope, id, { outcome: encode(offset), callHash: 0, timeMs });
    }
  }
  return { records: partStart === 0 ? given : Buffer.concat([...parts, given.subarray(partStart)]), duplicates };
}

/** @throws Rejection INVALID_INPUT. */
function merged(settings: TopicSettings, changes: Partial<TopicSettings>): TopicSettings {
  const lists = Object.entries({ ...settings.access, ...changes.access }).filter(([, callers]) => callers !== null);
  const { length } = encode(lists);
  if (length > MAX_ACCESS_LENGTH) {
    reject(
      'INVALID_INPUT',
      `the access lists of a topic are too long: length=${length} maxLength=${MAX_ACCESS_LENGTH}`,
    );
  }
  return { ...settings, ...changes, access: Object.fromEntries(lists) };
}
