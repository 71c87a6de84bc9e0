// SPDX-License-Identifier: Apache-2.0
/** The commands about named consumers. See ADR 239 and ADR 240. */

import { POOLS, type Start } from '@aeron/services/internal';
import { reject } from '../../machine/budgets.ts';
import { Deliveries } from '../store/deliveries.ts';
import {
  activeConsumerOf,
  type Consumer,
  consumerInfo,
  consumerOf,
  consumerOwnerOf,
  deadLetterCountOf,
  deadLettersOf,
  locate,
  type SharedConsumer,
  type SingleConsumer,
  type Topic,
} from '../store/topic.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import { SharedWork } from './shared-work.ts';

type ConsumerCommand = `aeron.${'acquire' | 'commit' | 'join' | 'take' | 'reset' | 'dropConsumer' | 'redeliver'}`;

export const CONSUMER_COMMANDS: CommandHandlers<ConsumerCommand> = {
  'aeron.acquire'(call, { topic: topicName, consumer: name, from, instance }) {
    const { topics, sessionId, moment } = call;
    const topic = topics.get(topicName);
    const existing = topic.consumers.get(name);
    if (existing?.kind === 'shared') {
      return rejectKind(topic, existing);
    }
    const consumer = existing ?? newSingleConsumer(checkNewConsumer(call, topic, name, from));
    return () => {
      if (consumer.sessionId !== null && consumer.instance !== instance) {
        return null;
      }
      if (existing === undefined) {
        topics.addConsumer(topic, consumer);
      }
      Object.assign(consumer, { epoch: topics.nextToken(moment.nowMs), instance, sessionId, isReset: false });
      topics.changed.add(topic);
      const { epoch, offset, initialOffset } = consumer;
      return { epoch, offset, initialOffset, isNew: existing === undefined };
    };
  },

  'aeron.commit'({ topics, sessionId, moment }, { topic: topicName, consumer: name, epoch, offset, isLast }) {
    const topic = topics.get(topicName);
    const fenced = consumerOf(topic, name);
    if (isLast && fenced.kind === 'single' && fenced.isReset && fenced.epoch === epoch) {
      return () => {
        fenced.sessionId = null;
        topics.changed.add(topic);
      };
    }
    const consumer = activeConsumerOf(topic, name, epoch);
    if (offset > topic.log.nextOffset) {
      reject('INVALID_INPUT', `the offset is beyond the end: offset=${offset} nextOffset=${topic.log.nextOffset}`);
    }
    return () => {
      consumer.offset = offset;
      // An instance that has a new session keeps the name, if no other has taken it meanwhile.
      consumer.sessionId = isLast ? null : sessionId;
      topics.onProgress(topic, moment.nowMs);
    };
  },

  'aeron.join'(call, { topic: topicName, consumer: name, from, maxDeliveries, backoffMs, maxBackoffMs }) {
    const { topics, moment } = call;
    const topic = topics.get(topicName);
    const policy = { maxDeliveries, backoffMs, maxBackoffMs };
    if (topic.kind === 'deadLetters') {
      reject('INVALID_INPUT', `dead letters can be read, consumed or sent back, but not shared: topic=${topicName}`);
    }
    if (topic.consumers.has(name)) {
      const existing = sharedConsumerOf(topic, name);
      return () => {
        existing.policy = policy;
      };
    }
    const facts = checkNewConsumer(call, topic, name, from);
    const earlier = topic.deadLetters.get(name);
    if (earlier === undefined) {
      call.requireRoom('topicNames', topics.holdings.topicNames.usageOf(facts.owner, POOLS.topicNames.limit));
    }
    return () => {
      const dead = earlier ?? topics.createDeadLetters(topic, name, facts.owner, moment);
      const deliveries = new Deliveries();
      topics.addConsumer(topic, {
        kind: 'shared',
        ...facts,
        dead,
        policy,
        deliveries,
        dueMs: null,
        isReset: false,
        deadOffset: dead.sentBackOffset,
      });
    };
  },

  'aeron.take'(call, input) {
    const topic = call.topics.get(input.topic);
    const consumer = sharedConsumerOf(topic, input.consumer);
    return () => new SharedWork(call, consumer).take(input, call.guard.filterOf(topic, null, consumer.name));
  },

  'aeron.reset'({ topics, moment: { nowMs } }, { topic: topicName, consumer: name, from }) {
    const topic = topics.get(topicName);
    const consumer = consumerOf(topic, name);
    const offset = locate(topic, from);
    return () => {
      consumer.offset = offset;
      if (consumer.kind === 'single') {
        consumer.initialOffset = offset;
        consumer.isReset = true;
      } else {
        keepSentBack(consumer);
        consumer.deliveries = consumer.deliveries.held();
        consumer.isReset = consumer.deliveries.count > 0;
        topics.holdings.recountConsumer(consumer);
        topics.onProgress(consumer.dead, nowMs);
      }
      topics.onProgress(topic, nowMs);
      return consumerInfo(topic, consumer, nowMs);
    };
  },

  'aeron.dropConsumer'({ topics, moment: { nowMs } }, { topic: topicName, consumer: name }) {
    const topic = topics.get(topicName);
    const consumer = topic.consumers.get(name);
    const dead = deadLettersOf(topic, name);
    return () => {
      if (consumer?.kind === 'shared') {
        keepSentBack(consumer);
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

  'aeron.redeliver'({ topics }, { topic: topicName, consumer: name }) {
    const topic = topics.get(topicName);
    const { dead } = sharedConsumerOf(topic, name);
    return () => {
      const count = deadLetterCountOf(topic, name);
      dead.sentBackOffset = dead.log.nextOffset;
      topics.changed.add(topic);
      return count;
    };
  },
};

type NewConsumer = Pick<Consumer, 'name' | 'owner' | 'offset'>;

/** @throws Rejection LIMIT_REACHED, and what `locate` throws. */
function checkNewConsumer(
  { guard, topics, requireRoom }: Omit<CommandCall<'aeron.acquire'>, 'state'>,
  topic: Topic,
  name: string,
  from: Start,
): NewConsumer {
  const owner = consumerOwnerOf(topic, name) ?? guard.caller;
  requireRoom('consumerNames', topics.holdings.consumerNames.usageOf(owner, POOLS.consumerNames.limit));
  requireRoom('topicConsumers', topic.consumerShares.usageOf(owner, POOLS.topicConsumers.limit));
  return { name, owner, offset: locate(topic, from) };
}

function newSingleConsumer(facts: NewConsumer): SingleConsumer {
  return {
    kind: 'single',
    ...facts,
    initialOffset: facts.offset,
    epoch: 0,
    instance: 0,
    sessionId: null,
    isReset: false,
  };
}

function sharedConsumerOf(topic: Topic, name: string): SharedConsumer {
  const consumer = consumerOf(topic, name);
  return consumer.kind === 'shared' ? consumer : rejectKind(topic, consumer);
}

function rejectKind(topic: Topic, { kind, name }: Consumer): never {
  const origin = kind === 'single' ? 'consume(), so it has no workers or dead letters' : 'work()';
  const facts = `topic=${topic.name} consumer=${name}`;
  return reject('INVALID_INPUT', `this consumer was made by ${origin}: ${facts}. Use another name, or drop it first`);
}

/** Dead letters that were sent back, and are not done, count as dead again when their consumer forgets its messages. */
function keepSentBack(consumer: SharedConsumer): void {
  const { dead } = consumer;
  consumer.deadOffset = dead.doneOffset;
  dead.sentBackOffset = dead.doneOffset;
}
