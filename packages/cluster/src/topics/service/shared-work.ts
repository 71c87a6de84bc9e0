// SPDX-License-Identifier: Apache-2.0
/** Hands out the messages of shared consumers, and stores their dead letters. It runs on all members. See ADR 240. */

import {
  type CallInput,
  decodeRecord,
  keyHashOf,
  MAX_VALUE_LENGTH,
  TAKEN_LENGTH,
  type Taken,
  type TakeResult,
  withOwnHeaders,
} from '@aeron/services/internal';
import { type Work, workOfBytes } from '../../machine/budgets.ts';
import type { Moment } from '../../machine/cluster-time.ts';
import type { Delivery, FailureRules, MessagePlace } from '../store/deliveries.ts';
import { isTopicFull, keptOffsetOf } from '../store/retention.ts';
import { type DeadLetters, type RootTopic, rejectGone, type SharedConsumer } from '../store/topic.ts';
import type { Batch, TopicLog } from '../store/topic-log.ts';
import type { Topics } from '../store/topics.ts';
import type { CommandCall } from './command-handler.ts';
import type { RecordFilter } from './guard.ts';

/** The work of looking at one message, and of reading its block. One call or one timer stops at the limit. */
const MESSAGE_WORK = 16;
const BLOCK_WORK = 4096;
const WORK_LIMIT = 64 * BLOCK_WORK;
/** Letters that fail again may exceed a full share by this factor, or one of them would keep all from being freed. */
const SENT_BACK_ALLOWANCE = 1.2;

export function hasWork({ holdings }: Topics, consumer: SharedConsumer): boolean {
  const { dead, deliveries } = consumer;
  const hasUnseen = consumer.offset < dead.root.log.nextOffset || consumer.deadOffset < dead.sentBackOffset;
  return !consumer.isReset && (deliveries.ready.size > 0 || (hasUnseen && holdings.mayHoldMore(consumer)));
}

/** A message with its bytes. For a dead letter that was sent back, offset and time are those of its first copy. */
type StoredMessage = Pick<Taken, 'offset' | 'timeMs'> & { readonly record: Buffer };

/** Reads one topic for one entry of the log, and charges each block once. */
class CountedReader {
  readonly #log: TopicLog;
  readonly #work: Work;
  /** The cache must not change the work, because that differs between the members. */
  readonly #blockOffsets = new Set<number>();
  #last: Batch | undefined;

  constructor(log: TopicLog, work: Work) {
    this.#log = log;
    this.#work = work;
  }

  /** @returns undefined if the message was deleted. */
  batchAt(offset: number): Batch | undefined {
    if (offset < this.#log.firstOffset) {
      return undefined;
    }
    if (this.#last === undefined || offset < this.#last.firstOffset || offset >= this.#last.nextOffset) {
      this.#last = this.#log.batchAt(offset);
      this.#work.total += this.#blockOffsets.has(this.#last.blockOffset) ? 0 : BLOCK_WORK;
      this.#blockOffsets.add(this.#last.blockOffset);
    }
    return this.#last;
  }
}

/** What one entry of the log does with one shared consumer. */
export class SharedWork {
  readonly #topics: Topics;
  readonly #topic: RootTopic;
  readonly #dead: DeadLetters;
  readonly #consumer: SharedConsumer;
  readonly #moment: Moment;
  readonly #work: Work;
  readonly #workEnd: number;
  readonly #rules: FailureRules;
  readonly #deadLetterDiskLength: number;
  readonly #messages: CountedReader;
  readonly #letters: CountedReader;

  /** @param workShare the part of one entry's work that this consumer gets. */
  constructor(
    { state, moment, rules }: Pick<CommandCall<'aeron.take'>, 'state' | 'moment' | 'rules'>,
    consumer: SharedConsumer,
    workShare = 1,
  ) {
    const { dead, policy } = consumer;
    this.#topics = state.topics;
    this.#topic = dead.root;
    this.#dead = dead;
    this.#consumer = consumer;
    this.#moment = moment;
    this.#work = state.work;
    this.#workEnd = state.work.total + Math.floor(workShare * WORK_LIMIT);
    this.#rules = { policy, nowMs: moment.nowMs, bury: (delivery, error) => this.#bury(delivery, error) };
    this.#deadLetterDiskLength = rules.limits.deadLetterDiskLength;
    this.#messages = new CountedReader(dead.root.log, state.work);
    this.#letters = new CountedReader(dead.log, state.work);
  }

  /**
   * Applies the report of a worker, and gives it further messages.
   *
   * @throws Rejection MESSAGES_GONE, after the report has been applied.
   */
  take(input: CallInput<'aeron.take'>, caller: string, filter: RecordFilter | undefined): TakeResult {
    const consumer = this.#consumer;
    const { messages, lost } = this.#changing(() => {
      const settled = consumer.deliveries.settle(input, this.#rules);
      this.#wakeAt(settled.dueMs);
      return { messages: consumer.isReset ? [] : this.#handOut(input, caller, filter), lost: settled.lost };
    });
    return { messages, hasMore: hasWork(this.#topics, consumer), lost };
  }

  takeBackFrom(caller: string): void {
    this.#changing(() => this.#consumer.deliveries.takeBackFrom(caller));
  }

  /** Ends the deadlines and the waits that are over. */
  expire(): void {
    const { deliveries } = this.#consumer;
    this.#consumer.dueMs = null;
    this.#wakeAt(this.#changing(() => deliveries.expire(this.#rules, () => this.#mayGoOn())));
  }

  #handOut(
    { count, maxLength, deadlineMs }: CallInput<'aeron.take'>,
    caller: string,
    filter: RecordFilter | undefined,
  ): Taken[] {
    const { deliveries, name } = this.#consumer;
    const { nowMs } = this.#moment;
    const messages: Taken[] = [];
    let room = Math.min(maxLength, MAX_VALUE_LENGTH);
    for (const delivery of this.#candidates(() => messages.length < count)) {
      const message = delivery && this.#messageAt(delivery);
      if (delivery === undefined || (message === undefined && !delivery.isSentBack)) {
        const offset = delivery?.offset ?? this.#consumer.offset;
        return messages.length > 0 ? messages : rejectGone(this.#topic, `offset=${offset}`, name);
      }
      if (message === undefined || filter?.(message.record) === false) {
        deliveries.finish(delivery); // it is a dead letter that was deleted, or an event that the caller may not see
        continue;
      }
      const { offset, timeMs, record } = message;
      room -= TAKEN_LENGTH + record.length;
      if (room < 0 && messages.length > 0) {
        break;
      }
      const lease = this.#topics.nextToken(nowMs);
      this.#wakeAt(nowMs + deadlineMs);
      deliveries.hold(delivery, lease, nowMs + deadlineMs, caller);
      messages.push({ lease, offset, timeMs, deliveryCount: delivery.count, record });
    }
    return messages;
  }

  #changing<Result>(change: () => Result): Result {
    const consumer = this.#consumer;
    const topics = this.#topics;
    const { nowMs } = this.#moment;
    try {
      return change();
    } finally {
      if (consumer.isReset) {
        consumer.deliveries = consumer.deliveries.held();
        consumer.isReset = consumer.deliveries.count > 0;
      }
      if (consumer.deliveries.sentBackCount === 0 && this.#dead.doneOffset !== consumer.deadOffset) {
        this.#onLettersDone();
      }
      topics.holdings.recountConsumer(consumer);
      topics.onProgress(this.#topic, nowMs);
    }
  }

  /** Letters that were sent back and are done stay readable, unless they would take the room of new ones. */
  #onLettersDone(): void {
    const dead = this.#dead;
    const { used, limit } = this.#topics.holdings.deadLetterBytes.usageOf(dead.owner, this.#deadLetterDiskLength);
    dead.doneOffset = this.#consumer.deadOffset;
    const endOffset = used > limit / 2 ? Math.min(dead.doneOffset, keptOffsetOf(dead)) : 0;
    this.#topics.deleteBefore(dead, endOffset, this.#moment.nowMs);
  }

  #mayGoOn(): boolean {
    this.#work.total += MESSAGE_WORK;
    return this.#work.total < this.#workEnd;
  }

  /**
   * The ready messages, and then new ones whose key is free. Undefined means that retention has deleted the next one.
   */
  *#candidates(isWanted: () => boolean): Generator<Delivery | undefined> {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    const { log, sentBackOffset } = this.#dead;
    consumer.deadOffset = Math.max(consumer.deadOffset, Math.min(log.firstOffset, sentBackOffset));
    for (const delivery of deliveries.ready) {
      if (!(isWanted() && this.#mayGoOn())) {
        return;
      }
      yield delivery;
    }
    while (isWanted() && this.#topics.holdings.mayHoldMore(consumer) && this.#mayGoOn()) {
      const isSentBack = consumer.deadOffset < sentBackOffset;
      if (!isSentBack && consumer.offset === this.#topic.log.nextOffset) {
        return;
      }
      const place = { isSentBack, offset: isSentBack ? consumer.deadOffset : consumer.offset };
      const batch = this.#batchAt(place);
      if (batch === undefined) {
        return yield undefined;
      }
      consumer[isSentBack ? 'deadOffset' : 'offset']++;
      const delivery = deliveries.add(place, keyHashOf(batch.records, batch.startOf(place.offset)));
      if (delivery !== undefined) {
        yield delivery;
      }
    }
  }

  #batchAt({ isSentBack, offset }: MessagePlace): Batch | undefined {
    return (isSentBack ? this.#letters : this.#messages).batchAt(offset);
  }

  /** @returns undefined if the message was deleted. */
  #messageAt(place: MessagePlace): StoredMessage | undefined {
    const batch = this.#batchAt(place);
    if (batch === undefined) {
      return undefined;
    }
    const record = batch.recordAt(place.offset);
    if (!place.isSentBack) {
      return { offset: place.offset, timeMs: batch.timeMs, record };
    }
    const { headers } = decodeRecord(record, 0);
    return { offset: Number(headers['aeron-offset']), timeMs: Number(headers['aeron-time-ms']), record };
  }

  #bury(delivery: Delivery, error: string): ReturnType<FailureRules['bury']> {
    const message = this.#messageAt(delivery);
    if (message === undefined) {
      return 'gone';
    }
    if (!this.#hasRoomToBury(delivery)) {
      return 'full';
    }
    const letter = withOwnHeaders(message.record, {
      'aeron-offset': String(message.offset),
      'aeron-time-ms': String(message.timeMs),
      'aeron-deliveries': String(delivery.count),
      'aeron-error': error,
    });
    this.#work.total += workOfBytes(letter.length);
    this.#topics.append(this.#dead, letter, 1, this.#moment);
    return 'stored';
  }

  #hasRoomToBury({ isSentBack }: Delivery): boolean {
    const dead = this.#dead;
    // A letter that fails again takes the place of its first copy, which can go when all that were sent back are done.
    const hasAllowance = isSentBack && dead.log.length < 2 * (dead.settings.maxBytes ?? 0);
    const limit = this.#deadLetterDiskLength * (isSentBack ? SENT_BACK_ALLOWANCE : 1);
    const isShareFull = this.#topics.holdings.deadLetterBytes.isFull(dead.owner, limit);
    return !isShareFull && (hasAllowance || !isTopicFull(dead));
  }

  #wakeAt(dueMs: number): void {
    if (dueMs < (this.#consumer.dueMs ?? Number.POSITIVE_INFINITY)) {
      this.#consumer.dueMs = dueMs;
      this.#topics.wakeAt(dueMs);
    }
  }
}
