// SPDX-License-Identifier: Apache-2.0
/** Operator commands for a stuck consumer. None needs disk space. See docs/internals/typed-services.md#consumers. */
import type { Acquired, CallInput } from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import { DELAYED, ENDED, IS_REDRIVEN, NONE } from '../store/message-table.ts';
import { consumerOf, type SharedConsumer, sharedConsumerOf } from '../store/topic.ts';
import type { CommandCall, CommandHandlers } from './command-handler.ts';
import { CONSUMER_COMMANDS } from './consumer-commands.ts';
import { SharedWork } from './shared-work.ts';

/** For `aeron.retryNow`: the most messages per log entry, the work per message, and the rows scanned per work unit. */
const MAX_RETRIES_PER_ENTRY = 10_000;
const RETRY_WORK = 16;
const ROWS_PER_WORK = 4;
/** How many evicted instances a consumer remembers. A few suffice, as each learns of its eviction in its next call. */
const MAX_EVICTED_COUNT = 16;
/** How many ranges of skipped offsets a consumer remembers. A range is needed until a checkpoint has passed it. */
const MAX_SKIPPED_RANGES = 16;

type Call = Pick<CommandCall<'aeron.skip'>, 'state'>;
type MessageRef = CallInput<'aeron.skip'>;

export const UNBLOCK_COMMANDS: CommandHandlers<`aeron.${'retryNow' | 'skip' | 'evict'}`> = {
  'aeron.retryNow'(call, { offset, fromId, ...target }) {
    const { topics, entryContext } = call;
    const consumer = sharedConsumerOf(topics.get(target.topic), target.consumer);
    const { deliveries } = consumer;
    const targetRow = offset === null ? NONE : rowOf(call, consumer, { ...target, offset });
    if (offset !== null && (targetRow === NONE || deliveries.table.queueOf(targetRow) === undefined)) {
      rejectMessageRef('this message is neither delayed nor waiting for a retry', { ...target, offset });
    }
    return () => {
      const rows = offset === null ? retriesFrom(call, consumer, fromId, entryContext.nowMs) : [targetRow];
      const nextId = rows.length === MAX_RETRIES_PER_ENTRY ? deliveries.table.columns.id[rows.at(-1) ?? 0] + 1 : null;
      for (const row of rows) {
        deliveries.retryNow(row, entryContext.nowMs);
      }
      call.state.work.total += RETRY_WORK * rows.length;
      topics.consumersToDispatch.add(consumer);
      return { count: rows.length, nextId };
    };
  },

  'aeron.skip'(call, input) {
    const { topics, entryContext } = call;
    const { offset, isRedriven } = input;
    const topic = topics.get(input.topic);
    const consumer = consumerOf(topic, input.consumer);
    const isAtConsumerOffset =
      !isRedriven && offset === topic.log.skipLost(consumer.offset) && offset < topic.log.nextOffset;
    const row = consumer.kind === 'exclusive' || isAtConsumerOffset ? NONE : rowOf(call, consumer, input);
    const hasNoPredecessor = consumer.kind === 'shared' && row !== NONE && consumer.deliveries.isUnblocked(row);
    if (!isAtConsumerOffset && !hasNoPredecessor) {
      const isBeyondTopicEnd = !isRedriven && offset >= topic.log.nextOffset;
      const isWaiting = row !== NONE || (!isRedriven && offset > consumer.offset);
      const waiting = isWaiting
        ? 'is waiting for an earlier message, which must be skipped first'
        : 'is already acknowledged';
      rejectMessageRef(isBeyondTopicEnd ? 'the topic has no such message yet' : `this message ${waiting}`, input);
    }
    if (consumer.kind === 'exclusive') {
      const reset = CONSUMER_COMMANDS['aeron.reset'](
        { ...call, requireCapacity: () => undefined },
        { ...input, from: { offset: offset + 1 }, isForced: true },
      );
      return () => {
        const { initialOffset, skipped } = consumer;
        reset();
        // Keep the initial offset and record the skip, because a checkpoint that the application stores itself may be
        // before the skipped message.
        if (consumer.hasOwnCheckpoint) {
          Object.assign(consumer, { initialOffset, skipped: withSkippedOffset(skipped, offset) });
        }
      };
    }
    return () => {
      if (isAtConsumerOffset) {
        consumer.offset = offset + 1;
      } else {
        consumer.deliveries.skip(row, entryContext.nowMs);
      }
      new SharedWork(call, consumer).onOffsetChanged();
    };
  },

  'aeron.evict'(call, { topic: topicName, consumer: name, instance: id }) {
    const { topics, entryContext } = call;
    const topic = topics.get(topicName);
    const consumer = consumerOf(topic, name);
    const isKnown =
      consumer.kind === 'exclusive'
        ? consumer.sessionId !== null && consumer.instance === id
        : consumer.deliveries.workers.instances.has(id);
    if (!isKnown) {
      reject('INVALID_INPUT', `consumer instance not found: topic=${topicName} consumer=${name} instance=${id}`);
    }
    return () => {
      consumer.evicted = [...consumer.evicted, id].slice(-MAX_EVICTED_COUNT);
      if (consumer.kind === 'exclusive') {
        topics.sessions.assign(consumer, null);
        consumer.epoch = topics.nextToken(entryContext.nowMs);
        topics.changed.add(topic);
      } else {
        new SharedWork(call, consumer).evictWorkers((instance) => instance.id === id);
      }
    };
  },
};

function withSkippedOffset(ranges: Acquired['skipped'], offset: number): Acquired['skipped'] {
  const last = ranges.at(-1);
  return last?.[1] === offset
    ? [...ranges.slice(0, -1), [last[0], offset + 1]]
    : [...ranges.slice(1 - MAX_SKIPPED_RANGES), [offset, offset + 1]];
}

function rowOf({ state: { work } }: Call, { deliveries: { table } }: SharedConsumer, target: MessageRef): number {
  const { state, flags, offset } = table.columns;
  const flag = target.isRedriven ? IS_REDRIVEN : 0;
  work.total += Math.ceil(table.count / ROWS_PER_WORK);
  for (let row = 0; row < table.end; row++) {
    if (offset[row] === target.offset && state[row] !== ENDED && (flags[row] & IS_REDRIVEN) === flag) {
      return row;
    }
  }
  return NONE;
}

function retriesFrom({ state: { work } }: Call, consumer: SharedConsumer, id: number, nowMs: number): number[] {
  const { table } = consumer.deliveries;
  const { state, mark } = table.columns;
  const rows: number[] = [];
  work.total += Math.ceil(table.count / ROWS_PER_WORK);
  for (let row = table.from(id); row < table.end && rows.length < MAX_RETRIES_PER_ENTRY; row++) {
    if (state[row] !== DELAYED && table.queueOf(row) !== undefined && mark[row] > nowMs) {
      rows.push(row);
    }
  }
  return rows;
}

function rejectMessageRef(problem: string, { topic, consumer, offset }: MessageRef): never {
  return reject('INVALID_INPUT', `${problem}: topic=${topic} consumer=${consumer} offset=${offset}`);
}
