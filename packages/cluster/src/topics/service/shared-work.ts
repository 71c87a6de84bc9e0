// SPDX-License-Identifier: Apache-2.0
/** Hands out the messages of shared consumers, and stores their dead letters. It runs on all members. See ADR 240. */

import {
  decodeRecord,
  keyHashOf,
  MAX_VALUE_LENGTH,
  type Taken,
  type TopicInput,
  type TopicResult,
  withOwnHeaders,
} from '@aeron/services/internal';
import { type Work, workOfBytes } from '../../machine/budgets.ts';
import type { Delivery, FailureRules } from '../store/deliveries.ts';
import type { Batch } from '../store/topic-log.ts';
import { type Moment, rejectGone, type SharedConsumer, type Topic, type Topics } from '../store/topics.ts';
import type { RecordFilter } from './topic-guard.ts';

/** The heap for the messages that are not done: of one consumer, of all, and what each gets although all have used theirs. */
const CONSUMER_MEMORY_LENGTH = 4 * 1024 ** 2;
const TOTAL_MEMORY_LENGTH = 64 * 1024 ** 2;
const SURE_MEMORY_LENGTH = 8 * 1024;
/** The work of looking at one message, and of reading its block. One call or one timer stops at the limit. */
const MESSAGE_WORK = 16;
const BLOCK_WORK = 4096;
const WORK_LIMIT = 64 * BLOCK_WORK;
/** Upper bound for the fields of a message in an answer, besides its record. */
export const TAKEN_LENGTH = 36;

/** Turns the item of a dead letter into its offset, and back. */
const mirrored = (number: number): number => -1 - number;

export function hasWork(topics: Topics, topic: Topic, consumer: SharedConsumer): boolean {
  const hasUnseen =
    consumer.offset < topic.log.nextOffset ||
    consumer.deadOffset < (topics.deadLettersOf(topic, consumer.name) as Topic).sentBackOffset;
  return !consumer.isReset && (consumer.deliveries.ready.size > 0 || (hasUnseen && hasRoom(topics, consumer)));
}

function hasRoom({ deliveryMemoryLength }: Topics, { deliveries }: SharedConsumer): boolean {
  const limit = deliveryMemoryLength < TOTAL_MEMORY_LENGTH ? CONSUMER_MEMORY_LENGTH : SURE_MEMORY_LENGTH;
  return deliveries.memoryLength < limit;
}

/** What one entry of the log does with one shared consumer. */
export class SharedWork {
  readonly #topics: Topics;
  readonly #topic: Topic;
  readonly #dead: Topic;
  readonly #consumer: SharedConsumer;
  readonly #moment: Moment;
  readonly #work: Work;
  readonly #workEnd: number;
  readonly #rules: FailureRules;
  /** The blocks that it has read. The cache must not change the work, because that differs between the members. */
  readonly #blocks = new Set<number>();
  #batch: Batch | undefined;
  #isBatchDead = false;

  /** @param workStart the total of `work` at which the limit begins to count. */
  constructor(
    { topics, work }: { readonly topics: Topics; readonly work: Work },
    { topic, consumer }: { readonly topic: Topic; readonly consumer: SharedConsumer },
    moment: Moment,
    workStart = work.total,
  ) {
    this.#topics = topics;
    this.#topic = topic;
    this.#dead = topics.deadLettersOf(topic, consumer.name) as Topic;
    this.#consumer = consumer;
    this.#moment = moment;
    this.#work = work;
    this.#workEnd = workStart + WORK_LIMIT;
    this.#rules = {
      policy: consumer.policy,
      nowMs: moment.nowMs,
      bury: (delivery, error) => this.#bury(delivery, error),
    };
  }

  /**
   * Applies the report of a worker, and gives it further messages.
   *
   * @throws Rejection MESSAGES_GONE, after the report has been applied.
   */
  take(input: TopicInput<'aeron.take'>, filter: RecordFilter | undefined): TopicResult<'aeron.take'> {
    const { deliveries } = this.#consumer;
    const lease = this.#topics.nextToken(this.#moment.nowMs);
    const deadlineMs = this.#moment.nowMs + input.deadlineMs;
    const messages: Taken[] = [];
    const lost = this.#changing(() => {
      const settled = deliveries.settle(input, this.#rules);
      this.#wakeAt(settled.dueMs);
      let room = Math.min(input.maxLength, MAX_VALUE_LENGTH);
      for (const delivery of this.#candidates(() => messages.length < input.count && !this.#consumer.isReset)) {
        const batch = delivery === undefined ? undefined : this.#batchOf(delivery.item);
        if (delivery === undefined || (batch === undefined && delivery.item >= 0)) {
          if (messages.length === 0) {
            rejectGone(this.#topic, `offset=${delivery?.item ?? this.#consumer.offset}`, this.#consumer.name);
          }
          break;
        }
        const record = batch?.recordAt(offsetOf(delivery.item));
        if (batch === undefined || record === undefined || filter?.(record) === false) {
          deliveries.finish(delivery); // a dead letter that was deleted, or an event that the caller may not see
          continue;
        }
        room -= TAKEN_LENGTH + record.length;
        if (room < 0 && messages.length > 0) {
          break;
        }
        this.#wakeAt(deadlineMs);
        deliveries.hold(delivery, lease, deadlineMs);
        messages.push([delivery.item, delivery.count, batch.timeMs, record]);
      }
      return settled.lost;
    });
    return { lease, messages, hasMore: hasWork(this.#topics, this.#topic, this.#consumer), lost };
  }

  /** Ends the deadlines and the waits that are over. */
  expire(): void {
    const { deliveries } = this.#consumer;
    this.#consumer.dueMs = null;
    this.#wakeAt(this.#changing(() => deliveries.expire(this.#rules, () => this.#mayGoOn())));
  }

  #changing<Result>(change: () => Result): Result {
    const consumer = this.#consumer;
    const { memoryLength } = consumer.deliveries;
    try {
      return change();
    } finally {
      if (consumer.isReset) {
        consumer.deliveries = consumer.deliveries.held();
        consumer.isReset = consumer.deliveries.count > 0;
      }
      if (consumer.deliveries.sentBackCount === 0) {
        this.#dead.doneOffset = consumer.deadOffset;
      }
      this.#topics.deliveryMemoryLength += consumer.deliveries.memoryLength - memoryLength;
      this.#topics.changed.add(this.#topic);
      this.#topics.trim(this.#topic);
      this.#topics.trim(this.#dead);
    }
  }

  #mayGoOn(): boolean {
    this.#work.total += MESSAGE_WORK;
    return this.#work.total < this.#workEnd;
  }

  /** The ready messages, and then new ones whose key is free. Undefined means that retention has deleted the next one. */
  *#candidates(isWanted: () => boolean): Generator<Delivery | undefined> {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    const { log, sentBackOffset } = this.#dead;
    for (const delivery of deliveries.ready) {
      if (!(isWanted() && this.#mayGoOn())) {
        return;
      }
      yield delivery;
    }
    consumer.deadOffset = Math.max(consumer.deadOffset, Math.min(log.firstOffset, sentBackOffset));
    while (isWanted() && hasRoom(this.#topics, consumer) && this.#mayGoOn()) {
      const isDead = consumer.deadOffset < sentBackOffset;
      if (!isDead && consumer.offset === this.#topic.log.nextOffset) {
        return;
      }
      const item = isDead ? mirrored(consumer.deadOffset) : consumer.offset;
      const batch = this.#batchOf(item);
      if (batch === undefined) {
        return yield undefined;
      }
      consumer[isDead ? 'deadOffset' : 'offset']++;
      const delivery = deliveries.add(item, keyHashOf(batch.records, batch.startOf(offsetOf(item))));
      if (delivery !== undefined) {
        yield delivery;
      }
    }
  }

  /** @returns undefined if the message was deleted. */
  #batchOf(item: number): Batch | undefined {
    const isDead = item < 0;
    const { log } = isDead ? this.#dead : this.#topic;
    const offset = offsetOf(item);
    const last = this.#isBatchDead === isDead ? this.#batch : undefined;
    if (offset < log.firstOffset) {
      return undefined;
    }
    if (last !== undefined && offset >= last.firstOffset && offset < last.nextOffset) {
      return last;
    }
    const batch = log.batchAt(offset);
    const { size } = this.#blocks;
    this.#blocks.add(isDead ? mirrored(batch.blockOffset) : batch.blockOffset);
    this.#work.total += BLOCK_WORK * (this.#blocks.size - size);
    this.#batch = batch;
    this.#isBatchDead = isDead;
    return batch;
  }

  #bury({ item, count }: Delivery, error: string): ReturnType<FailureRules['bury']> {
    const batch = this.#batchOf(item);
    if (batch === undefined) {
      return 'gone';
    }
    // A letter that fails again takes the place of its first copy, which can go when all that were sent back are done.
    const hasAllowance = item < 0 && this.#dead.log.length < 2 * (this.#dead.settings.maxBytes ?? 0);
    if (!hasAllowance && this.#topics.isFull(this.#dead)) {
      return 'full';
    }
    const record = batch.recordAt(offsetOf(item));
    const earlier = item < 0 ? decodeRecord(record, 0).headers : {};
    const letter = withOwnHeaders(record, {
      'aeron-offset': earlier['aeron-offset'] ?? String(item),
      'aeron-time-ms': earlier['aeron-time-ms'] ?? String(batch.timeMs),
      'aeron-deliveries': String(count),
      'aeron-error': error,
    });
    this.#work.total += workOfBytes(letter.length);
    this.#topics.append(this.#dead, letter, 1, this.#moment);
    return 'stored';
  }

  #wakeAt(dueMs: number): void {
    if (dueMs < (this.#consumer.dueMs ?? Number.POSITIVE_INFINITY)) {
      this.#consumer.dueMs = dueMs;
      this.#topics.wakeAtMs = Math.min(this.#topics.wakeAtMs, dueMs);
    }
  }
}

function offsetOf(item: number): number {
  return item < 0 ? mirrored(item) : item;
}
