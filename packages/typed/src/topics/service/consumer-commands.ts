// SPDX-License-Identifier: Apache-2.0
/**
 * The built-in commands for named consumers. See docs/internals/typed-services.md#topics and
 * docs/internals/typed-services.md#workers.
 */

import {
  type CallInput,
  type InstanceOrigin,
  MAX_TAKE_COUNT,
  RESOURCES,
  type ResolvedStart,
  type RetryPolicy,
} from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import type { Usage } from '../../machine/caller-quotas.ts';
import { Deliveries } from '../store/deliveries.ts';
import { MessageIndex } from '../store/message-index.ts';
import { toSnapshotSafeString } from '../store/message-table.ts';
import {
  activeConsumerOf,
  type Consumer,
  consumerInfo,
  consumerOf,
  consumerOwnerOf,
  deadLetterCountOf,
  deadLettersOf,
  type ExclusiveConsumer,
  offsetOf,
  type RootTopic,
  rejectIfEvicted,
  rejectWrongConsumerKind,
  type SharedConsumer,
  sharedConsumerOf,
  type Topic,
} from '../store/topic.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import { SharedWork } from './shared-work.ts';
import { hasIds, TOPIC_COMMANDS } from './topic-commands.ts';

type ConsumerCommand =
  `aeron.${'acquire' | 'commit' | 'commitLate' | 'join' | 'take' | 'finish' | 'reset' | 'dropConsumer' | 'redrive'}`;

const EMPTY_RETRY_POLICY: RetryPolicy = { maxDeliveries: null, backoffMs: null, maxBackoffMs: null };

export const CONSUMER_COMMANDS: CommandHandlers<ConsumerCommand> = {
  'aeron.acquire'(call, { topic: topicName, consumer: name, from, instance, hasOwnCheckpoint, host, pid }) {
    const { topics, sessionId, entryContext } = call;
    const topic = topics.get(topicName);
    rejectIfEvicted(topic, name, instance);
    const existing = topic.consumers.get(name);
    if (existing?.kind === 'shared') {
      return rejectWrongConsumerKind(topic, existing);
    }
    const consumer =
      existing ?? newExclusiveConsumer(checkNewConsumer(call, topic, name, from), topics.scalars.lastToken + 1);
    return () => {
      consumer.hasOtherUsers ||= call.guard.caller !== consumer.owner;
      if (consumer.sessionId !== null && consumer.instance !== instance) {
        return null;
      }
      if (existing === undefined) {
        topics.addConsumer(topic, consumer);
      }
      const offset = Math.max(consumer.offset, consumer.lateOffset);
      const lost = offset < topic.log.nextOffset && !consumer.isReset ? consumer.origin : null;
      const epoch = topics.nextToken(entryContext.nowMs);
      Object.assign(consumer, { offset, lateOffset: 0, epoch, instance, hasOwnCheckpoint, isReset: false });
      topics.sessions.assign(consumer, sessionId);
      consumer.origin = originOf(host, pid);
      topics.onProgress(topic, entryContext.nowMs);
      const { initialOffset, skipped } = consumer;
      return { epoch, offset, initialOffset, isNew: existing === undefined, lost, skipped };
    };
  },

  'aeron.commit'(
    { topics, sessionId, entryContext },
    { topic: topicName, consumer: name, epoch, offset, isLast, error },
  ) {
    const topic = topics.get(topicName);
    const current = consumerOf(topic, name);
    if (isLast && current.kind === 'exclusive' && current.isReset && current.epoch === epoch) {
      return () => {
        topics.sessions.assign(current, null);
        topics.changed.add(topic);
        return 0;
      };
    }
    const consumer = activeConsumerOf(topic, name, epoch);
    requireOffsetInTopic(topic, offset);
    return () => {
      const previousErrorAtOffset = offset === consumer.offset ? consumer.lastError : null;
      consumer.lastError = error === null ? previousErrorAtOffset : toSnapshotSafeString(error);
      consumer.offset = offset;
      // Bind the consumer to the current session, so that an instance that has reconnected stays the active one.
      topics.sessions.assign(consumer, isLast ? null : sessionId);
      consumer.origin = isLast ? null : consumer.origin;
      topics.onProgress(topic, entryContext.nowMs);
      return consumer.lateOffset;
    };
  },

  'aeron.commitLate'({ topics }, { topic: topicName, consumer: name, epoch, offset }) {
    const topic = topics.get(topicName);
    const consumer = consumerOf(topic, name);
    if (consumer.kind === 'shared') {
      return rejectWrongConsumerKind(topic, consumer);
    }
    requireOffsetInTopic(topic, offset);
    return () => {
      // Store the offset in `lateOffset` only. Retention ignores that field, and so keeps earlier messages that the
      // active instance may still need.
      if (epoch >= consumer.firstEpoch && epoch <= consumer.epoch) {
        consumer.lateOffset = Math.max(consumer.lateOffset, offset);
      }
    };
  },

  'aeron.join'(call, { topic: topicName, consumer: name, from, instance: id, host, pid, ...retryOptions }) {
    const { topics, guard, sessionId } = call;
    const { ownerUsage } = topics;
    const topic = topics.get(topicName);
    if (topic.kind === 'deadLetters') {
      reject(
        'INVALID_INPUT',
        `a shared consumer cannot consume dead letters; read them directly or with an exclusive consumer, or redrive them to their original consumer: topic=${topicName}`,
      );
    }
    rejectIfEvicted(topic, name, id);
    const existing = topic.consumers.has(name) ? sharedConsumerOf(topic, name) : undefined;
    const info = existing ?? checkNewConsumer(call, topic, name, from);
    const knownWorker = existing?.deliveries.workers.instances.get(id);
    if (!topic.deadLetters.has(name)) {
      call.requireCapacity('topicNames', ownerUsage.topicNames.usageOf(info.owner, RESOURCES.topicNames.limit));
    }
    if (knownWorker === undefined) {
      call.requireCapacity('workers', ownerUsage.workers.usageOf(info.owner, RESOURCES.workers.limit));
    } else if (knownWorker.caller !== guard.caller) {
      reject('INVALID_INPUT', `this instance id belongs to another caller's worker: consumer=${name} instance=${id}`);
    }
    return () => {
      const consumer = existing ?? addSharedConsumer(call, topic, info);
      const { workers } = consumer.deliveries;
      // If a joining worker omits a retry option, the value that another current worker has set stays in effect.
      const previousPolicy = workers.instances.size > 0 ? consumer.policy : EMPTY_RETRY_POLICY;
      consumer.policy = {
        maxDeliveries: retryOptions.maxDeliveries ?? previousPolicy.maxDeliveries,
        backoffMs: retryOptions.backoffMs ?? previousPolicy.backoffMs,
        maxBackoffMs: retryOptions.maxBackoffMs ?? previousPolicy.maxBackoffMs,
      };
      if (knownWorker === undefined) {
        workers.join({ id, caller: guard.caller, sessionId, ...originOf(host, pid) });
        ownerUsage.recountConsumer(consumer);
      }
      new SharedWork(call, consumer).onOffsetChanged();
    };
  },

  'aeron.take'(call, input) {
    const consumer = sharedConsumerOf(call.topics.get(input.topic), input.consumer);
    const { caller } = call.guard;
    requireIdCountWithinLimit('done', input.done);
    requireIdCountWithinLimit('released', input.released);
    return () => {
      consumer.hasOtherUsers ||= caller !== consumer.owner;
      return new SharedWork(call, consumer).take(input, caller, call.sessionId);
    };
  },

  'aeron.finish'(call, { topic, consumer: name, lease, id, outputs }) {
    const { topics, guard, entryContext } = call;
    const consumer = sharedConsumerOf(topics.get(topic), name);
    // Outputs must have distinct topics. All outputs are checked before any is stored, so the check of one output can't
    // account for another output to the same topic.
    if (new Set(outputs.map((output) => output.topic)).size < outputs.length) {
      reject(
        'INVALID_INPUT',
        `two outputs of one handler name the same topic: topic=${topic} consumer=${name} id=${id}`,
      );
    }
    const publishes = outputs.map((output) => {
      guard.requirePermission('aeron.publish', output);
      // The cast is safe: outputs have no message ids, so the publish never needs memory for idempotency keys.
      const requireCapacity = call.requireCapacity as (resource: string, usage: Usage) => void;
      const publish = TOPIC_COMMANDS['aeron.publish']({ ...call, requireCapacity }, output);
      // Storing an id can fail midway, which would break atomicity.
      if (hasIds(output.records)) {
        reject('INVALID_INPUT', `a handler's messages are stored once, and must not have an id: topic=${output.topic}`);
      }
      return publish;
    });
    return () => {
      const { deliveries } = consumer;
      if (deliveries.isOpen(lease, id)) {
        publishes.forEach((publish) => void publish());
      }
      deliveries.done(lease, id, entryContext.nowMs);
      deliveries.compactLease(lease);
      topics.consumersToDispatch.add(consumer);
    };
  },

  'aeron.reset'(call, { topic: topicName, consumer: name, from, isForced }) {
    const { topics } = call;
    const { nowMs } = call.entryContext;
    const topic = topics.get(topicName);
    const consumer = consumerOf(topic, name);
    const offset = offsetOf(topic, from);
    if (consumer.kind === 'exclusive' && consumer.hasOwnCheckpoint && !isForced) {
      const problem = 'consumer not reset, because its application resumes from its own stored checkpoint';
      const advice = 'Stop the application, delete its checkpoint, and retry with force (--force)';
      reject('INVALID_INPUT', `${problem}: topic=${topicName} consumer=${name}. ${advice}`);
    }
    return () => {
      consumer.offset = offset;
      if (consumer.kind === 'exclusive') {
        consumer.initialOffset = offset;
        consumer.firstEpoch = topics.scalars.lastToken + 1;
        consumer.lateOffset = 0;
        consumer.isReset = true;
        consumer.skipped = [];
        consumer.lastError = null;
      } else {
        revertUnfinishedRedrives(consumer);
        consumer.deliveries.reset();
        new SharedWork(call, consumer).onOffsetChanged();
        topics.onProgress(consumer.dead, nowMs);
      }
      topics.onProgress(topic, nowMs);
      return consumerInfo(topic, consumer);
    };
  },

  'aeron.dropConsumer'({ topics, entryContext: { nowMs } }, { topic: topicName, consumer: name }) {
    const topic = topics.get(topicName);
    const consumer = topic.consumers.get(name);
    const dead = deadLettersOf(topic, name);
    return () => {
      if (consumer?.kind === 'shared') {
        revertUnfinishedRedrives(consumer);
        topics.onProgress(consumer.dead, nowMs);
      }
      if (consumer !== undefined) {
        topics.dropConsumer(topic, consumer, nowMs);
      }
      if (dead?.log.isEmpty === true && dead.consumers.size === 0) {
        topics.delete(dead, nowMs);
      }
      return consumer !== undefined;
    };
  },

  'aeron.redrive'(call, { topic: topicName, consumer: name }) {
    const topic = call.topics.get(topicName);
    const consumer = sharedConsumerOf(topic, name);
    const { dead } = consumer;
    return () => {
      const count = deadLetterCountOf(topic, name);
      dead.redriveOffset = dead.log.nextOffset;
      new SharedWork(call, consumer).onOffsetChanged();
      return count;
    };
  },
};

type NewConsumer = Pick<Consumer, 'name' | 'owner' | 'hasOtherUsers' | 'evicted' | 'offset'>;

/** Checks the quotas and the start position for a new consumer. @throws Rejection. */
function checkNewConsumer(
  { guard, topics, requireCapacity }: Omit<CommandCall<'aeron.acquire'>, 'state'>,
  topic: Topic,
  name: string,
  from: ResolvedStart | null,
): NewConsumer {
  if (from === null) {
    reject('UNKNOWN_CONSUMER', `a new consumer needs a start position: topic=${topic.name} consumer=${name}`);
  }
  const owner = consumerOwnerOf(topic, name) ?? guard.caller;
  requireCapacity('consumerNames', topics.ownerUsage.consumerNames.usageOf(owner, RESOURCES.consumerNames.limit));
  requireCapacity('topicConsumers', topic.consumerQuotas.usageOf(owner, RESOURCES.topicConsumers.limit));
  return { name, owner, hasOtherUsers: false, evicted: [], offset: offsetOf(topic, from) };
}

function addSharedConsumer({ topics, entryContext }: CommandCall<'aeron.join'>, topic: RootTopic, info: NewConsumer) {
  const dead = topic.deadLetters.get(info.name) ?? topics.createDeadLetters(topic, info.name, info.owner, entryContext);
  return topics.addConsumer<SharedConsumer>(topic, {
    kind: 'shared',
    ...info,
    dead,
    policy: EMPTY_RETRY_POLICY,
    deliveries: new Deliveries(topics.keySeed, topics.scalars.lastToken + 1),
    dueMs: null,
    isAtLimit: false,
    deadOffset: dead.redriveOffset,
    messageIndex: new MessageIndex(info.offset),
    deadLetterIndex: new MessageIndex(dead.redriveOffset),
    deadLetter: null,
  });
}

function originOf(host: string, pid: number): InstanceOrigin {
  return { host: toSnapshotSafeString(host), pid };
}

/** @throws Rejection INVALID_INPUT. */
function requireOffsetInTopic({ log: { nextOffset } }: Topic, offset: number): void {
  if (offset > nextOffset) {
    reject('INVALID_INPUT', `the offset is past the end of the topic: offset=${offset} nextOffset=${nextOffset}`);
  }
}

function newExclusiveConsumer(info: NewConsumer, firstEpoch: number): ExclusiveConsumer {
  return {
    kind: 'exclusive',
    ...info,
    initialOffset: info.offset,
    epoch: 0,
    firstEpoch,
    lateOffset: 0,
    instance: 0,
    origin: null,
    sessionId: null,
    isReset: false,
    hasOwnCheckpoint: false,
    skipped: [],
    lastError: null,
  };
}

/** Limits the message ids in a worker's report, since each costs a binary search. @throws Rejection INVALID_INPUT. */
function requireIdCountWithinLimit(name: string, lists: CallInput<'aeron.take'>['done']): void {
  const count = lists.reduce((sum, { ids }) => sum + ids.length, 0);
  if (count > MAX_TAKE_COUNT) {
    reject(
      'INVALID_INPUT',
      `a worker's report lists too many messages: field=${name} count=${count} maxCount=${MAX_TAKE_COUNT}`,
    );
  }
}

/** Turns unfinished redriven messages back into dead letters. Call it when a consumer is reset or dropped. */
function revertUnfinishedRedrives(consumer: SharedConsumer): void {
  const { dead } = consumer;
  consumer.deadOffset = dead.doneOffset;
  dead.redriveOffset = dead.doneOffset;
}
