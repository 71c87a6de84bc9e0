// SPDX-License-Identifier: Apache-2.0
/** Builds the response to a waiting worker. This code runs only on the leader, so it may read from disk. */

import type { ClientSession } from '@aeron/cluster';
import {
  LEASED_LENGTH,
  type Leased,
  REDELIVERY_LENGTH,
  type Received,
  type Redelivery,
} from '@aeron/service-protocol/internal';
import { hasDueMessage } from '../store/dispatch.ts';
import { IS_POSSIBLE_POISON, IS_REDRIVEN, NONE, ROW_LENGTH } from '../store/message-table.ts';
import { maxDeliveriesOf } from '../store/retry-policy.ts';
import type { Batch } from '../store/segment-format.ts';
import { rejectDeleted, type SharedConsumer } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { Instance, Lease } from '../store/workers.ts';
import type { RecordFilter } from './guard.ts';
import { MAX_READ_LENGTH, maxResponseBytesOf, originOf } from './read-messages.ts';
import { isStored, sourceOf, subjectOf } from './shared-work.ts';

/** The fields of a worker's long-poll query for messages. */
export interface WorkerWait {
  readonly caller: string;
  readonly instance: number;
  readonly received: number;
  readonly isLimitKnown: boolean;
}

/** A cheap precheck without file reads. It is true whenever `workerResponseOf` would return a response. */
export function mayHaveResponse(topics: Topics, consumer: SharedConsumer, wait: WorkerWait, nowMs: number): boolean {
  const { deliveries } = consumer;
  const instance = deliveries.workers.find(wait.instance, wait.caller);
  return (
    instance === undefined ||
    (instance.unreceived !== undefined && instance.unreceived.number !== wait.received) ||
    needsTake(topics, consumer, instance, wait, nowMs) ||
    isNextMessageUnavailable(topics, consumer, instance)
  );
}

/** Builds a worker's response, or undefined if it must keep waiting. @throws Rejection, such as MESSAGES_DELETED. */
export function workerResponseOf(
  topics: Topics,
  consumer: SharedConsumer,
  wait: WorkerWait,
  { nowMs, session, filter }: { nowMs: number; session: ClientSession; filter: RecordFilter | undefined },
): Received | undefined {
  const { workers } = consumer.deliveries;
  const instance = workers.find(wait.instance, wait.caller);
  const received = { leased: null, isUnknown: instance === undefined, isAtLimit: consumer.isAtLimit };
  if (instance?.unreceived !== undefined && instance.unreceived.number !== wait.received) {
    return { ...received, leased: withRecords(topics, consumer, instance.unreceived, session, filter) };
  }
  if (instance === undefined || needsTake(topics, consumer, instance, wait, nowMs)) {
    return received;
  }
  if (!isNextMessageUnavailable(topics, consumer, instance)) {
    return undefined;
  }
  const { topic, messageIndex } = sourceOf(consumer);
  if (topic === consumer.dead.root && messageIndex.offset < topic.log.firstOffset) {
    rejectDeleted(topic, `offset=${messageIndex.offset}`, consumer.name);
  }
  if (!isStored(topic, messageIndex.offset)) {
    return received;
  }
  // The next message is not in the message index yet. If it is readable, wake the worker, whose next `aeron.take` makes
  // the leader index it. If it is corrupt, fail, but only once all earlier messages are done.
  const reader = topics.readerOf(topic);
  return (
    (workers.inFlightCount > 0 ? reader.batchAt(messageIndex.offset) : reader.requireBatchAt(messageIndex.offset)) &&
    received
  );
}

/** Whether the worker should call `aeron.take` now, to renew its credit, get a status update or trigger a dispatch. */
function needsTake(
  { ownerUsage }: Topics,
  consumer: SharedConsumer,
  instance: Instance,
  { isLimitKnown }: WorkerWait,
  nowMs: number,
): boolean {
  const { deliveries } = consumer;
  if (instance.takenMs === null || deliveries.scalars.unreported !== null || (consumer.isAtLimit && !isLimitKnown)) {
    return true;
  }
  if (!deliveries.workers.available.has(instance) || deliveries.scalars.isReset || !ownerUsage.mayLease(consumer)) {
    return false;
  }
  const { topic, messageIndex } = sourceOf(consumer);
  const hasUnloadedMessages = messageIndex.count > 0 && messageIndex.offset >= topic.log.firstOffset;
  return (
    hasDueMessage(deliveries, instance, nowMs) ||
    (hasUnloadedMessages && ownerUsage.freeLengthOf(consumer) >= ROW_LENGTH)
  );
}

/**
 * Whether the worker has capacity but can't get its next message. That message is either deleted, or missing from the
 * message index although the leader has no pending request to index it.
 */
function isNextMessageUnavailable({ leaderEntries }: Topics, consumer: SharedConsumer, instance: Instance): boolean {
  const { workers, scalars } = consumer.deliveries;
  const { topic, messageIndex, endOffset } = sourceOf(consumer);
  const needsLeaderEntry = (): boolean =>
    messageIndex.count === 0 && messageIndex.offset < endOffset && !leaderEntries.has(subjectOf(consumer));
  return (
    workers.available.has(instance) &&
    !scalars.isReset &&
    (messageIndex.offset < topic.log.firstOffset || needsLeaderEntry())
  );
}

/** Adds the records to a committed lease, up to the first message that can't be read or sent. */
function withRecords(
  topics: Topics,
  { dead, deliveries, policy }: SharedConsumer,
  lease: Lease,
  session: ClientSession,
  filter: RecordFilter | undefined,
): Leased {
  const [messageReader, deadLetterReader] = [topics.readerOf(dead.root), topics.readerOf(dead)];
  const { table } = deliveries;
  const { offset: storedOffset, length, next, flags, reason, deliveryCount, failureCount } = table.columns;
  const maxDeliveries = maxDeliveriesOf(policy);
  const ids = lease.ids.length === lease.inFlightCount ? lease.ids : deliveries.idsOf(lease);
  const [offsets, timesMs, follows, hidden]: [number[], number[], number[], number[]] = [[], [], [], []];
  const redeliveries: Redelivery[] = [];
  const records = new RecordList();
  const predecessorIndexByRow = new Map<number, number>();
  let capacity = maxResponseBytesOf(session);
  let batch: Batch | undefined;
  let reader = messageReader;
  // After a reset the per-key order is unknown, so send no records. The worker releases all messages as unread.
  const count = deliveries.scalars.isReset ? 0 : ids.length;
  for (let index = 0; index < count; index++) {
    const row = table.find(ids[index] as number);
    const offset = storedOffset[row];
    const isRedriven = (flags[row] & IS_REDRIVEN) !== 0;
    const isInBatch = batch !== undefined && offset >= batch.firstOffset && offset < batch.nextOffset;
    const wasRedriven = reader === deadLetterReader;
    reader = isRedriven ? deadLetterReader : messageReader;
    capacity -= LEASED_LENGTH + length[row] + (reason[row] === 0 ? 0 : REDELIVERY_LENGTH);
    if (!isStored(reader.topic, offset) || (index > 0 && (capacity < 0 || reader.readLength > MAX_READ_LENGTH))) {
      break;
    }
    if (!isInBatch || isRedriven !== wasRedriven) {
      batch = index === 0 ? reader.requireBatchAt(offset) : reader.batchAt(offset);
    }
    const isVisible = batch && (filter === undefined || applyFilter(filter, batch.recordAt(offset), index === 0));
    if (batch === undefined || isVisible === undefined) {
      break;
    }
    const origin = isRedriven ? originOf(batch, { offset, isRedriven }) : undefined;
    offsets.push(isVisible ? (origin?.offset ?? offset) : 0);
    timesMs.push(isVisible ? (origin ?? batch).timeMs : 0);
    follows.push(predecessorIndexByRow.size === 0 ? NONE : (predecessorIndexByRow.get(row) ?? NONE));
    if (next[row] !== NONE) {
      predecessorIndexByRow.set(next[row], index);
    }
    if (isVisible) {
      records.add(batch, batch.startOf(offset), length[row]);
    } else {
      hidden.push(index);
    }
    const redelivered = reason[row] === 0 ? undefined : deliveries.reasonOf(row);
    if (redelivered !== undefined) {
      const info = {
        isLast: failureCount[row] + 1 >= maxDeliveries,
        isPossiblePoison: (flags[row] & IS_POSSIBLE_POISON) !== 0,
      };
      redeliveries.push({ index, reason: redelivered, deliveryCount: deliveryCount[row], ...info });
    }
  }
  return {
    lease: lease.number,
    startMs: lease.startMs,
    maxDeliveries,
    ids: ids.slice(0, offsets.length),
    offsets,
    timesMs,
    follows,
    records: records.bytes(),
    redeliveries,
    hidden,
    unread: ids.slice(offsets.length),
  };
}

/**
 * Applies the filter to a record. If the filter throws, the error is rethrown for the first record of a lease; for
 * later records the result is undefined.
 */
function applyFilter(filter: RecordFilter, record: Buffer, isFirst: boolean): boolean | undefined {
  try {
    return filter(record);
  } catch (thrown) {
    if (isFirst) {
      throw thrown;
    }
    return undefined; // the worker releases this message; the error is thrown once the message comes first in a lease
  }
}

/** Collects the records of a response. Records that are adjacent in a batch are copied in one step. */
class RecordList {
  readonly #parts: Buffer[] = [];
  #batch: Batch | undefined;
  #start = 0;
  #end = 0;

  add(batch: Batch | undefined, start: number, length: number): void {
    if (batch !== this.#batch || start !== this.#end) {
      if (this.#batch !== undefined) {
        this.#parts.push(this.#batch.records.subarray(this.#start, this.#end));
      }
      this.#batch = batch;
      this.#start = start;
    }
    this.#end = start + length;
  }

  bytes(): Buffer {
    this.add(undefined, 0, 0);
    return (this.#parts.length === 1 ? this.#parts[0] : undefined) ?? Buffer.concat(this.#parts);
  }
}
