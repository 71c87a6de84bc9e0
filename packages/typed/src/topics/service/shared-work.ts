// SPDX-License-Identifier: Apache-2.0
/**
 * Connects the pure logic of a shared consumer (`Deliveries`) with its topic. It handles the source of the next
 * messages, the dead letters, the memory quota and the timer. It runs on all members, and reads no file. See
 * docs/internals/typed-services.md#workers and docs/internals/typed-services.md#topics.
 */

import { DISK_OK, type EntryTime } from '@aeron/cluster/internal';
import { mixHashWord } from '@aeron/core/internal';
import { type CallInput, type TakeResult, withReservedHeaders } from '@aeron/service-protocol/internal';
import type { WorkMeter } from '../../machine/budgets.ts';
import type { DeliveryContext, MessageLocation, PendingDeadLetter } from '../store/deliveries.ts';
import { dispatch, type MessageSource } from '../store/dispatch.ts';
import type { LeaderEntrySubject } from '../store/leader-entry-queue.ts';
import { INDEX_ROW_LENGTH, type MessageIndex } from '../store/message-index.ts';
import { HAS_WALL_TIME, IS_REDRIVEN, NONE, ROW_LENGTH } from '../store/message-table.ts';
import { isTopicFull, retainedOffsetOf } from '../store/retention.ts';
import { SPAN_LENGTH } from '../store/segment-format.ts';
import {
  type DeadLetters,
  inheritedMaxAgeMsOf,
  type RootTopic,
  type SharedConsumer,
  type Topic,
} from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { Instance, Lease } from '../store/workers.ts';
import type { CommandCall } from './command-handler.ts';
import type { TopicDependencies } from './topic-host.ts';

/**
 * In work units: the cost of checking one message, the cost of reading one span (a topic file's read unit), and the
 * budget of one log entry.
 */
const MESSAGE_WORK = 16;
const SPAN_WORK = 4096;
const MAX_WORK_PER_ENTRY = 128 * SPAN_WORK;
/**
 * A redriven dead letter that fails again may be stored up to this multiple of the quota. The old copies are freed only
 * when all redriven dead letters are done. So without this allowance, one dead letter that does not fit would keep the
 * old copies from ever being freed.
 */
const REDRIVE_QUOTA_FACTOR = 1.2;
/** How many bytes the leader reads ahead. They must still be in the leader's cache when workers take the messages. */
export const AHEAD_LENGTH = 4 * 1024 ** 2;

/** Where the next messages of a consumer come from. Redriven dead letters come first. */
export interface DeliverySource {
  readonly topic: Topic;
  readonly messageIndex: MessageIndex;
  readonly endOffset: number;
}

/** The data that the leader read from the topic files for a shared consumer. */
export interface WorkReads {
  readonly messageIndex: { readonly topicId: number; readonly offset: number; readonly rows: Uint8Array } | null;
  readonly deadLetters: readonly DeadLetterPart[];
}

/** One chunk of a message that is about to become a dead letter, as the leader read it. */
export interface DeadLetterPart {
  readonly topicId: number;
  readonly offset: number;
  readonly start: number;
  /** Null if the leader can't read the message. */
  readonly found: { readonly originOffset: number; readonly timeMs: number; readonly bytes: Uint8Array } | null;
}

export function sourceOf({ dead, deadOffset, messageIndex, deadLetterIndex }: SharedConsumer): DeliverySource {
  return deadOffset < dead.redriveOffset
    ? { topic: dead, messageIndex: deadLetterIndex, endOffset: dead.redriveOffset }
    : { topic: dead.root, messageIndex, endOffset: dead.root.log.nextOffset };
}

/** The topic that stores a message: the dead-letter topic if it was redriven, or else the consumed topic. */
export function storingTopicOf({ dead }: SharedConsumer, { isRedriven }: Pick<MessageLocation, 'isRedriven'>): Topic {
  return isRedriven ? dead : dead.root;
}

/** Whether neither retention nor an operator has removed the message. */
export function isStored({ log }: Topic, offset: number): boolean {
  const { firstOffset, losses } = log.scalars;
  return offset >= firstOffset && (losses.length === 0 || log.lossAt(offset) === undefined);
}

/** The number of messages that the leader should read next and add to the consumer's message index. */
export function messagesToIndexOf({ ownerUsage }: Topics, consumer: SharedConsumer): number {
  const { topic, messageIndex, endOffset } = sourceOf(consumer);
  if (messageIndex.nextOffset >= endOffset || messageIndex.recordsLength >= AHEAD_LENGTH / 2) {
    return 0;
  }
  const limit = ownerUsage.indexLimitOf(consumer);
  return messageIndex.count <= limit / 2 && isStored(topic, messageIndex.nextOffset)
    ? Math.min(limit - messageIndex.count, endOffset - messageIndex.nextOffset)
    : 0;
}

export function deadLetterBytesReadOf({ deadLetter }: SharedConsumer, { id }: PendingDeadLetter): number {
  return deadLetter?.id === id ? deadLetter.parts.reduce((sum, { length }) => sum + length, 0) : 0;
}

export function subjectOf({ owner, dead, name }: SharedConsumer): LeaderEntrySubject {
  return { owner, topic: dead.root.name, consumer: name };
}

/**
 * Dispatches messages for all consumers in `consumersToDispatch`. Call it at the end of each log entry, so that the
 * entry that publishes a message also assigns it to a worker.
 */
export function serveWorkers({ executor: { entryContext, rules }, state }: TopicDependencies): void {
  const { consumersToDispatch } = state.topics;
  const fraction = 1 / consumersToDispatch.size;
  // The set can grow during this loop: a consumer's progress can trigger retention, which re-adds consumers.
  for (const consumer of consumersToDispatch) {
    consumersToDispatch.delete(consumer);
    new SharedWork({ state, entryContext, rules }, consumer, fraction).serve();
  }
}

/** Updates one shared consumer while one log entry is applied, within that entry's work budget. */
export class SharedWork implements MessageSource {
  readonly nowMs: number;
  loadableCount = 0;
  readonly #topics: Topics;
  readonly #topic: RootTopic;
  readonly #deadLetters: DeadLetters;
  readonly #consumer: SharedConsumer;
  readonly #entryContext: EntryTime;
  readonly #work: WorkMeter;
  readonly #maxTotalWork: number;
  readonly #deadLetterDiskBytes: number;
  #source: DeliverySource;
  /** The topic's average message size divided by `SPAN_LENGTH`. */
  readonly #spansPerMessage: number;

  /** @param workFraction the fraction of one log entry's work budget that this consumer gets. */
  constructor(
    { state, entryContext, rules }: Pick<CommandCall<'aeron.take'>, 'state' | 'entryContext' | 'rules'>,
    consumer: SharedConsumer,
    workFraction = 1,
  ) {
    const { dead } = consumer;
    this.nowMs = entryContext.nowMs;
    this.#topics = state.topics;
    this.#topic = dead.root;
    this.#deadLetters = dead;
    this.#consumer = consumer;
    this.#entryContext = entryContext;
    this.#work = state.work;
    this.#maxTotalWork = state.work.total + Math.floor(workFraction * MAX_WORK_PER_ENTRY);
    this.#deadLetterDiskBytes = rules.limits.deadLetterDiskBytes;
    this.#source = sourceOf(consumer);
    this.#spansPerMessage = spansPerMessageOf(dead.root);
  }

  get #deliveryContext(): DeliveryContext {
    const consumer = this.#consumer;
    return { policy: consumer.policy, nowMs: this.nowMs, isMemoryLow: this.#topics.ownerUsage.isMemoryLow(consumer) };
  }

  /** Applies the message results that a worker reports in `aeron.take`, even if it was already declared lost. */
  take(input: CallInput<'aeron.take'>, caller: string, sessionId: number): TakeResult {
    const { deliveries } = this.#consumer;
    const { workers, scalars } = deliveries;
    const lost = deliveries.settle(input, this.#deliveryContext);
    const instance = workers.find(input.instance, caller);
    const expired = scalars.unreported;
    scalars.unreported = null;
    if (instance !== undefined) {
      workers.onTake(instance, input, sessionId, this.nowMs);
      if (instance.isStopping && instance.unreceived !== undefined) {
        // Use `idsOf`, which is deterministic. `lease.ids` may hold stale ids, depending on when a snapshot was loaded.
        deliveries.releaseUnread(instance.unreceived.number, deliveries.idsOf(instance.unreceived), this.nowMs);
      }
      workers.refresh(instance);
    }
    this.#topics.consumersToDispatch.add(this.#consumer);
    return { lost, expired };
  }

  /**
   * Updates the consumer after a command has changed its offset. Missing messages are skipped immediately, because the
   * command's result contains the final offset.
   */
  onOffsetChanged(): void {
    this.#skipMissing();
    this.#topics.consumersToDispatch.add(this.#consumer);
  }

  /**
   * Applies the data that the leader read for this consumer, and ignores outdated data.
   * @returns false if the next message is corrupt, so that the read is retried only at the next `aeron.take`.
   */
  onLeaderEntry({ messageIndex: indexPart, deadLetters }: WorkReads): boolean {
    const consumer = this.#consumer;
    const { ownerUsage } = this.#topics;
    const { topic, messageIndex, endOffset } = this.#source;
    const isIndexPartUpToDate =
      indexPart?.topicId === topic.log.scalars.topicId && indexPart.offset === messageIndex.nextOffset;
    if (isIndexPartUpToDate) {
      const count = Math.min(
        ownerUsage.indexLimitOf(consumer) - messageIndex.count,
        endOffset - messageIndex.nextOffset,
      );
      messageIndex.add(indexPart.rows.subarray(0, INDEX_ROW_LENGTH * Math.max(0, count)));
      ownerUsage.recountConsumer(consumer);
    }
    for (const part of deadLetters) {
      this.#onDeadLetterPart(part);
    }
    return !isIndexPartUpToDate || indexPart.rows.length > 0;
  }

  evictWorkers(isTargeted: (instance: Instance) => boolean): void {
    const { deliveries } = this.#consumer;
    for (const instance of deliveries.workers.instances.values()) {
      if (isTargeted(instance)) {
        deliveries.evict(instance, this.#deliveryContext);
        this.#topics.consumersToDispatch.add(this.#consumer);
      }
    }
  }

  /** Ends the expired leases. */
  expire(): void {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    const deliveryContext = this.#deliveryContext;
    consumer.dueMs = null;
    for (const instance of deliveries.workers.instances.values()) {
      const mayContinue = this.#work.total <= this.#maxTotalWork;
      this.#work.total +=
        1 + (mayContinue && instance.untilMs <= this.nowMs ? MESSAGE_WORK * instance.inFlightCount : 0);
      this.#wakeAt(mayContinue ? deliveries.expire(instance, deliveryContext) : this.nowMs);
    }
    this.#topics.consumersToDispatch.add(consumer);
  }

  /** Dispatches as many messages as possible, and updates everything that depends on the consumer's state. */
  serve(mayReadMore = true): void {
    const consumer = this.#consumer;
    const topics = this.#topics;
    const { deliveries } = consumer;
    const { scalars, workers } = deliveries;
    if (!deliveries.sweep(this.#topic.log.firstOffset, this.nowMs, () => this.mayContinue())) {
      this.#wakeAt(this.nowMs);
    }
    this.#nextDeadLetter();
    scalars.isReset &&= deliveries.table.count > 0;
    this.#skipMissing();
    topics.ownerUsage.recountConsumer(consumer);
    if (workers.available.size > 0 && topics.ownerUsage.mayLease(consumer) && !scalars.isReset) {
      this.#countLoadableMessages();
      dispatch(deliveries, this);
      this.#skipMissing();
    }
    // Set the timer only if a worker has capacity. Otherwise the next `aeron.take` checks the due times again.
    for (const { dueMs } of workers.available.size > 0 ? [deliveries.table.ready, deliveries.table.retries] : []) {
      this.#wakeAt(dueMs > this.nowMs ? dueMs : Number.POSITIVE_INFINITY);
    }
    if (scalars.redrivenCount === 0 && this.#deadLetters.doneOffset !== consumer.deadOffset) {
      this.#onDeadLettersDone();
    }
    deliveries.table.shrink();
    topics.ownerUsage.recountConsumer(consumer);
    const { messageIndex, endOffset } = sourceOf(consumer);
    consumer.isAtLimit = messageIndex.offset < endOffset && topics.ownerUsage.freeLengthOf(consumer) < ROW_LENGTH;
    topics.onProgress(this.#topic, this.nowMs);
    if (deliveries.pendingDeadLetters.size > 0 || (mayReadMore && messagesToIndexOf(topics, consumer) > 0)) {
      topics.leaderEntries.request(subjectOf(consumer));
    }
  }

  loadMessage(): number {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    const { topic, messageIndex } = this.#source;
    const { offset } = messageIndex;
    const isRedriven = topic === this.#deadLetters;
    const row = deliveries.add(offset, messageIndex.keyHash, messageIndex.length, isRedriven);
    const { flags, mark } = deliveries.table.columns;
    mark[row] = messageIndex.dueMsAt(offset, this.#topics.scalars.timeAheadMs);
    flags[row] |= messageIndex.hasWallTime ? HAS_WALL_TIME : 0;
    messageIndex.shift();
    if (isRedriven) {
      consumer.deadOffset = offset + 1;
    } else {
      consumer.offset = offset + 1;
    }
    if (--this.loadableCount === 0 && isRedriven) {
      this.#topics.ownerUsage.recountConsumer(consumer);
      this.#countLoadableMessages();
    }
    // Drop the message if an operator has accepted its loss since it was added to the message index.
    if (!isStored(topic, offset)) {
      deliveries.end(row, this.nowMs);
      return NONE;
    }
    return row;
  }

  isRetained(row: number): boolean {
    const { deliveries } = this.#consumer;
    const { offset, flags } = deliveries.table.columns;
    const storingTopic = flags[row] & IS_REDRIVEN ? this.#deadLetters : this.#topic;
    if (isStored(storingTopic, offset[row])) {
      return true;
    }
    // A message that retention deleted counts as expired. One that an operator deleted or declared lost does not.
    if (
      (storingTopic === this.#topic || inheritedMaxAgeMsOf(storingTopic) !== null) &&
      offset[row] < storingTopic.log.firstOffset
    ) {
      deliveries.drop(row, this.nowMs);
    } else {
      deliveries.end(row, this.nowMs);
    }
    return false;
  }

  spanOf(offset: number, isRedriven: boolean): number {
    return isRedriven
      ? -1 - Math.floor(offset * spansPerMessageOf(this.#deadLetters))
      : Math.floor(offset * this.#spansPerMessage);
  }

  mayContinue(): boolean {
    this.#work.total += MESSAGE_WORK;
    return this.#work.total < this.#maxTotalWork;
  }

  nextLease(): number {
    return this.#topics.nextToken(this.nowMs);
  }

  onLease({ number, instance, ids, untilMs }: Lease, spanCount: number): void {
    const { scalars } = this.#topics;
    // Add the lease to the result hash. Only the leader builds the response, so the members can't compare that.
    scalars.resultHash = ids.reduce(mixHashWord, mixHashWord(mixHashWord(scalars.resultHash, number), instance.id));
    this.#work.total += SPAN_WORK * spanCount;
    this.#wakeAt(untilMs);
  }

  /** Sets `loadableCount` to the number of indexed messages that are not deleted and fit into the memory quota. */
  #countLoadableMessages(): void {
    const consumer = this.#consumer;
    this.#source = sourceOf(consumer);
    const { topic, messageIndex } = this.#source;
    const freeCount = Math.max(0, Math.floor(this.#topics.ownerUsage.freeLengthOf(consumer) / ROW_LENGTH));
    this.loadableCount = messageIndex.offset < topic.log.firstOffset ? 0 : Math.min(messageIndex.count, freeCount);
  }

  /** Skips the dead letters that were deleted, and all messages whose loss an operator accepted. */
  #skipMissing(): void {
    const consumer = this.#consumer;
    const { log, redriveOffset } = this.#deadLetters;
    const deletedCount = Math.min(log.firstOffset, redriveOffset) - consumer.deadOffset;
    if (deletedCount > 0 && inheritedMaxAgeMsOf(this.#deadLetters) !== null) {
      consumer.deliveries.countExpired(consumer.deadOffset, deletedCount);
    }
    consumer.offset = this.#topic.log.skipLost(consumer.offset);
    consumer.deadOffset = Math.min(log.skipLost(Math.max(consumer.deadOffset, log.firstOffset)), redriveOffset);
    consumer.messageIndex.moveTo(consumer.offset);
    consumer.deadLetterIndex.moveTo(consumer.deadOffset);
  }

  /** Called when all redriven dead letters are done. Deletes their old copies only if their quota is over half full. */
  #onDeadLettersDone(): void {
    const dead = this.#deadLetters;
    const { used, limit } = this.#topics.ownerUsage.deadLetterBytes.usageOf(dead.owner, this.#deadLetterDiskBytes);
    dead.doneOffset = this.#consumer.deadOffset;
    const endOffset = used > limit / 2 ? Math.min(dead.doneOffset, retainedOffsetOf(dead)) : 0;
    this.#topics.deleteBefore(dead, endOffset, this.nowMs);
  }

  /** Returns the oldest pending dead letter that can be stored now. Older ones that can't are dropped or deferred. */
  #nextDeadLetter(): PendingDeadLetter | undefined {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    for (const pending of deliveries.pendingDeadLetters.values()) {
      if (!this.isRetained(deliveries.table.find(pending.id))) {
        continue;
      }
      if (this.#canStoreDeadLetter(pending)) {
        consumer.deadLetter = consumer.deadLetter?.id === pending.id ? consumer.deadLetter : null;
        return pending;
      }
      deliveries.deferDeadLetter(pending, this.#deliveryContext);
    }
    consumer.deadLetter = null;
    return undefined;
  }

  #onDeadLetterPart({ topicId, offset, start, found }: DeadLetterPart): void {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    const pending = this.#nextDeadLetter();
    const isSameMessage =
      pending?.offset === offset && storingTopicOf(consumer, pending).log.scalars.topicId === topicId;
    if (!isSameMessage || start !== deadLetterBytesReadOf(consumer, pending)) {
      return;
    }
    const parts = consumer.deadLetter?.parts ?? [];
    consumer.deadLetter = null;
    if (found === null) {
      deliveries.deferDeadLetter(pending, this.#deliveryContext);
    } else if (start + found.bytes.length < pending.length) {
      consumer.deadLetter = { id: pending.id, parts: [...parts, new Uint8Array(found.bytes)] };
    } else {
      const deadLetter = withReservedHeaders(Buffer.concat([...parts, found.bytes]), {
        'aeron-offset': String(found.originOffset),
        'aeron-time-ms': String(found.timeMs),
        'aeron-deliveries': String(pending.deliveryCount),
        'aeron-reason': pending.reason,
        'aeron-error': pending.error,
      });
      this.#topics.append(this.#deadLetters, deadLetter, 1, this.#entryContext);
      deliveries.end(deliveries.table.find(pending.id), this.nowMs);
    }
  }

  #canStoreDeadLetter({ isRedriven }: PendingDeadLetter): boolean {
    const dead = this.#deadLetters;
    // A redriven dead letter that fails again gets extra quota, because its old copy will be deleted later.
    const hasAllowance = isRedriven && dead.log.length < 2 * (dead.settings.maxBytes ?? 0);
    const limit = this.#deadLetterDiskBytes * (isRedriven ? REDRIVE_QUOTA_FACTOR : 1);
    const isQuotaFull = this.#topics.ownerUsage.deadLetterBytes.isFull(dead.owner, limit);
    return this.#topics.scalars.diskLevel === DISK_OK && !isQuotaFull && (hasAllowance || !isTopicFull(dead));
  }

  #wakeAt(dueMs: number): void {
    if (dueMs < (this.#consumer.dueMs ?? Number.POSITIVE_INFINITY)) {
      this.#consumer.dueMs = dueMs;
      this.#topics.wakeAt(dueMs);
    }
  }
}

function spansPerMessageOf({ log }: Topic): number {
  return log.length / Math.max(1, log.nextOffset - (log.segments[0]?.firstOffset ?? 0)) / SPAN_LENGTH;
}
