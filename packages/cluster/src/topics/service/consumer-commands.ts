// SPDX-License-Identifier: Apache-2.0
/** The commands about named consumers. See ADR 239 and ADR 240. */

import { type KnownStart, POOLS } from '@aeron/services/internal';
import { reject } from '../../machine/budgets.ts';
import { Deliveries } from '../store/deliveries.ts';
import { Outline } from '../store/outline.ts';
import {
  activeConsumerOf,
  type Consumer,
  consumerInfo,
  consumerOf,
  consumerOwnerOf,
  deadLetterCountOf,
  deadLettersOf,
  offsetOf,
  type SharedConsumer,
  type SingleConsumer,
  type Topic,
} from '../store/topic.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import { withRecords } from './read-messages.ts';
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
      consumer.hasOtherUsers ||= call.guard.caller !== consumer.owner;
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
      const consumer = topics.addConsumer(topic, {
        kind: 'shared',
        ...facts,
        dead,
        policy,
        deliveries,
        dueMs: null,
        isReset: false,
        deadOffset: dead.sentBackOffset,
        outline: new Outline(facts.offset),
        deadOutline: new Outline(dead.sentBackOffset),
        letterParts: [],
      });
      new SharedWork(call, consumer).onMove();
    };
  },

  'aeron.take'(call, input) {
    const topic = call.topics.get(input.topic);
    const consumer = sharedConsumerOf(topic, input.consumer);
    const { guard } = call;
    return () => {
      consumer.hasOtherUsers ||= guard.caller !== consumer.owner;
      const result = new SharedWork(call, consumer).take(input, guard.caller);
      if (result.unread.length > 0) {
        call.answerWith((onLeader) =>
          withRecords(call.topics, consumer, result, onLeader.filterOf(topic, null, consumer.name)),
        );
      }
      return result;
    };
  },

  'aeron.reset'(call, { topic: topicName, consumer: name, from }) {
    const { topics } = call;
    const { nowMs } = call.moment;
    const topic = topics.get(topicName);
    const consumer = consumerOf(topic, name);
    const offset = offsetOf(topic, from);
    return () => {
      consumer.offset = offset;
      if (consumer.kind === 'single') {
        consumer.initialOffset = offset;
        consumer.isReset = true;
      } else {
        keepSentBack(consumer);
        consumer.isReset = true;
        new SharedWork(call, consumer).onMove();
        topics.onProgress(consumer.dead, nowMs);
      }
      topics.onProgress(topic, nowMs);
      return consumerInfo(topic, consumer);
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

  'aeron.redeliver'(call, { topic: topicName, consumer: name }) {
    const topic = call.topics.get(topicName);
    const consumer = sharedConsumerOf(topic, name);
    const { dead } = consumer;
    return () => {
      const count = deadLetterCountOf(topic, name);
      dead.sentBackOffset = dead.log.nextOffset;
      new SharedWork(call, consumer).onMove();
      return count;
    };
  },
};

type NewConsumer = Pick<Consumer, 'name' | 'owner' | 'hasOtherUsers' | 'offset'>;

/** @throws Rejection LIMIT_REACHED or UNKNOWN_CONSUMER, and what `offsetOf` throws. */
function checkNewConsumer(
  { guard, topics, requireRoom }: Omit<CommandCall<'aeron.acquire'>, 'state' | 'answerWith'>,
  topic: Topic,
  name: string,
  from: KnownStart | null,
): NewConsumer {
  if (from === null) {
    reject('UNKNOWN_CONSUMER', `the consumer is new, and needs a place to begin: topic=${topic.name} consumer=${name}`);
  }
  const owner = consumerOwnerOf(topic, name) ?? guard.caller;
  requireRoom('consumerNames', topics.holdings.consumerNames.usageOf(owner, POOLS.consumerNames.limit));
  requireRoom('topicConsumers', topic.consumerShares.usageOf(owner, POOLS.topicConsumers.limit));
  return { name, owner, hasOtherUsers: false, offset: offsetOf(topic, from) };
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
