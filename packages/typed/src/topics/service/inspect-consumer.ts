// SPDX-License-Identifier: Apache-2.0
/**
 * Serves `aeron.inspect`. This code runs only on the responding member, so it may read from that member's disk. See
 * docs/internals/typed-services.md#consumers.
 */
import {
  decodeRecord,
  encode,
  type Inspection,
  type InstanceInfo,
  MAX_INSPECTED_INSTANCES,
  MAX_INSPECTED_MESSAGES,
  type WaitingMessage,
} from '@aeron/service-protocol/internal';
import { BEHIND, DEAD_LETTERING, DELAYED, ENDED, HELD, IS_REDRIVEN, RETRY } from '../store/message-table.ts';
import type { Consumer, ExclusiveConsumer, SharedConsumer, Topic } from '../store/topic.ts';
import type { TopicReader } from '../store/topic-reader.ts';
import type { Topics } from '../store/topics.ts';
import { MAX_READ_LENGTH } from './read-messages.ts';
import { isStored, storingTopicOf } from './shared-work.ts';

type ListedMessage = Omit<WaitingMessage, 'timeMs' | 'key'>;

const NOT_ATTEMPTED = { isRedriven: false, deliveryCount: 0, lastError: null, nextAttemptMs: null, instance: null };
const STATE_NAMES: Readonly<Record<number, WaitingMessage['state']>> = {
  [DELAYED]: 'delayed',
  [BEHIND]: 'behind',
  [RETRY]: 'retry',
  [HELD]: 'held',
  [DEAD_LETTERING]: 'dead-lettering',
};

export function inspectConsumer(
  topics: Topics,
  topic: Topic,
  consumer: Consumer,
  { nowMs, maxBytes }: { readonly nowMs: number; readonly maxBytes: number },
): Inspection {
  const listed =
    consumer.kind === 'exclusive'
      ? nextExclusiveMessages(topic, consumer)
      : oldestSharedMessages(consumer, nowMs, topics.scalars.timeAheadMs);
  const messageReader = topics.readerOf(topic);
  const deadLetterReader = consumer.kind === 'exclusive' ? messageReader : topics.readerOf(consumer.dead);
  const described = listed
    .slice(0, MAX_INSPECTED_MESSAGES)
    .map((each) => ({ ...each, ...infoAt(each.isRedriven ? deadLetterReader : messageReader, each.offset) }));
  const messages = rowsThatFit(described, (3 * maxBytes) / 4);
  const inFlightRank = ({ id }: InstanceInfo): number => Number(messages.some(({ instance }) => instance === id));
  const instances = instancesOf(consumer).sort((a, b) => inFlightRank(b) - inFlightRank(a));
  return {
    nowMs,
    instances: rowsThatFit(instances.slice(0, MAX_INSPECTED_INSTANCES), maxBytes / 4),
    messages: messages.sort((a, b) => Number(b.isRedriven) - Number(a.isRedriven) || a.offset - b.offset),
  };
}

function instancesOf(consumer: Consumer): InstanceInfo[] {
  if (consumer.kind === 'shared') {
    const { instances } = consumer.deliveries.workers;
    return Array.from(instances.values(), ({ id, host, pid, inFlightCount, sessionId }) => ({
      id,
      host,
      pid,
      inFlightCount,
      isConnected: sessionId !== null,
    }));
  }
  const { sessionId, origin, instance: id } = consumer;
  return sessionId === null || origin === null
    ? []
    : [{ id, host: origin.host, pid: origin.pid, inFlightCount: null, isConnected: true }];
}

function nextExclusiveMessages(topic: Topic, consumer: ExclusiveConsumer): ListedMessage[] {
  const { offset: first, sessionId, instance, origin, isReset } = consumer;
  const isLost = sessionId === null && origin !== null && !isReset;
  const lastError = consumer.lastError ?? (isLost ? 'its last instance disconnected or was evicted' : null);
  const state = consumer.lastError === null ? 'ready' : 'stopped';
  const next = sessionId === null ? ({ state, lastError } as const) : ({ state: 'held', lastError, instance } as const);
  return offsetsFrom(topic, first, topic.log.nextOffset).map((offset, index) => ({
    ...NOT_ATTEMPTED,
    offset,
    ...(index === 0 ? next : { state: 'behind' }),
  }));
}

/**
 * Lists the oldest unfinished messages of a shared consumer. The first non-delayed message of each key is listed first,
 * so that one key's backlog does not hide the other keys.
 */
function oldestSharedMessages(consumer: SharedConsumer, nowMs: number, aheadMs: number): ListedMessage[] {
  const { dead, deadOffset, messageIndex } = consumer;
  const { table } = consumer.deliveries;
  const { state } = table.columns;
  const [headRows, others]: [number[], number[]] = [[], []];
  for (let row = 0; row < table.end && headRows.length < MAX_INSPECTED_MESSAGES; row++) {
    const rows = state[row] === BEHIND || state[row] === DELAYED ? others : headRows;
    if (state[row] !== ENDED && rows.length < MAX_INSPECTED_MESSAGES) {
      rows.push(row);
    }
  }
  const listUndispatched = (isRedriven: boolean, first: number, end: number): ListedMessage[] =>
    offsetsFrom(storingTopicOf(consumer, { isRedriven }), first, end).map((offset) => {
      const dueMs = isRedriven ? 0 : messageIndex.dueMsAt(offset, aheadMs);
      const wait = dueMs > nowMs ? { state: 'delayed' as const, nextAttemptMs: dueMs } : { state: 'ready' as const };
      return { ...NOT_ATTEMPTED, isRedriven, offset, ...wait };
    });
  return [
    ...[...headRows, ...others].map((row) => toListedMessage(consumer, row, nowMs)),
    ...listUndispatched(true, deadOffset, dead.redriveOffset),
    ...listUndispatched(false, consumer.offset, dead.root.log.nextOffset),
  ];
}

function toListedMessage({ deliveries }: SharedConsumer, row: number, nowMs: number): ListedMessage {
  const { id, offset, state, mark, flags, deliveryCount } = deliveries.table.columns;
  const isWaiting = deliveries.table.queueOf(row) !== undefined && mark[row] > nowMs;
  const isLost = deliveries.reasonOf(row) === 'lost';
  return {
    offset: offset[row],
    isRedriven: (flags[row] & IS_REDRIVEN) !== 0,
    state: STATE_NAMES[state[row]] ?? (isWaiting ? 'retry' : 'ready'),
    deliveryCount: deliveryCount[row],
    lastError:
      (deliveries.pendingDeadLetters.get(id[row])?.error ?? deliveries.errorOf(row)) ||
      (isLost ? 'its worker crashed or disconnected' : null),
    nextAttemptMs: isWaiting ? mark[row] : null,
    instance: state[row] === HELD ? (deliveries.workers.leases.get(mark[row])?.instance.id ?? null) : null,
  };
}

function offsetsFrom({ log }: Topic, first: number, end: number): number[] {
  const offsets: number[] = [];
  let offset = log.skipLost(Math.max(first, log.firstOffset));
  for (; offset < end && offsets.length < MAX_INSPECTED_MESSAGES; offset = log.skipLost(offset + 1)) {
    offsets.push(offset);
  }
  return offsets;
}

function infoAt(reader: TopicReader, offset: number): Pick<WaitingMessage, 'timeMs' | 'key'> {
  const mayRead = isStored(reader.topic, offset) && reader.readLength <= MAX_READ_LENGTH;
  const batch = mayRead ? reader.batchAt(offset) : undefined;
  return { timeMs: batch?.timeMs ?? null, key: (batch && decodeRecord(batch.recordAt(offset), 0).key) ?? null };
}

/** Returns the leading rows that fit into `length` encoded bytes, but at least one row. */
function rowsThatFit<Row>(rows: readonly Row[], length: number): Row[] {
  let remainingBytes = length;
  return rows.filter((row, index) => {
    remainingBytes -= encode(row).length;
    return index === 0 || remainingBytes >= 0;
  });
}
