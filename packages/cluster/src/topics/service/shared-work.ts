// SPDX-License-Identifier: Apache-2.0
/**
 * Hands out the messages of shared consumers, and stores their dead letters. It runs on all members, and reads no file.
 * See ADR 240 and ADR 262.
 */

import { mix } from '@aeron/core/internal';
import {
  type CallInput,
  type Lease,
  MAX_VALUE_LENGTH,
  TAKEN_LENGTH,
  type TakeResult,
  withOwnHeaders,
} from '@aeron/services/internal';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { type Work, workOfBytes } from '../../machine/budgets.ts';
import type { Moment } from '../../machine/cluster-time.ts';
import type { Delivery, FailureRules } from '../store/deliveries.ts';
import type { NoteSubject } from '../store/note-queue.ts';
import { OUTLINED_LENGTH, type Outline } from '../store/outline.ts';
import { isTopicFull, keptOffsetOf } from '../store/retention.ts';
import { BLOCK_LENGTH } from '../store/segment-format.ts';
import { type DeadLetters, type RootTopic, rejectGone, type SharedConsumer, type Topic } from '../store/topic.ts';
import type { Topics } from '../store/topics.ts';
import type { CommandCall } from './command-handler.ts';

/** The work of looking at one message, and of reading its block. One call or one timer stops at the limit. */
const MESSAGE_WORK = 16;
const BLOCK_WORK = 4096;
const WORK_LIMIT = 64 * BLOCK_WORK;
/** Letters that fail again may exceed a full share by this factor, or one of them would keep all from being freed. */
const SENT_BACK_ALLOWANCE = 1.2;
/** The leader reads about this far ahead of the workers, so its cache still has the messages when they take them. */
export const AHEAD_LENGTH = 2 * 1024 ** 2;

/** Where the next messages of a consumer come from. Dead letters that were sent back come first. */
export interface Supply {
  readonly topic: Topic;
  readonly outline: Outline;
  readonly endOffset: number;
}

/** What the leader has read for a shared consumer. */
export interface WorkNote {
  readonly outline: { readonly topicId: number; readonly offset: number; readonly rows: Uint8Array } | null;
  readonly letters: readonly LetterPart[];
}

/** A part of the record of a dying message. */
export interface LetterPart {
  readonly topicId: number;
  readonly offset: number;
  readonly start: number;
  /** Null if the leader can't read the message. */
  readonly found: { readonly originOffset: number; readonly timeMs: number; readonly bytes: Uint8Array } | null;
}

export function supplyOf({ dead, deadOffset, outline, deadOutline }: SharedConsumer): Supply {
  return deadOffset < dead.sentBackOffset
    ? { topic: dead, outline: deadOutline, endOffset: dead.sentBackOffset }
    : { topic: dead.root, outline, endOffset: dead.root.log.nextOffset };
}

/** The topic that has the message of a delivery. */
export function homeOf({ dead }: SharedConsumer, { isSentBack }: Pick<Delivery, 'isSentBack'>): Topic {
  return isSentBack ? dead : dead.root;
}

/** Whether neither retention nor an operator has taken the message away. */
export function isStored({ log }: Topic, offset: number): boolean {
  return offset >= log.firstOffset && log.lossAt(offset) === undefined;
}

/** Whether a take would get a message or an error, or would ask for a note. */
export function hasWork({ holdings, notes }: Topics, consumer: SharedConsumer): boolean {
  const { outline, endOffset } = supplyOf(consumer);
  const hasUnseen = outline.offset < endOffset && (outline.count > 0 || !notes.has(subjectOf(consumer)));
  return !consumer.isReset && (consumer.deliveries.ready.size > 0 || (hasUnseen && holdings.mayHoldMore(consumer)));
}

/** The number of messages that the next note should describe. */
export function wantedCountOf({ holdings }: Topics, consumer: SharedConsumer): number {
  const { topic, outline, endOffset } = supplyOf(consumer);
  const limit = holdings.outlineLimitOf(consumer);
  const isLow = outline.count <= limit / 2 && outline.recordsLength < AHEAD_LENGTH / 2;
  return isLow && isStored(topic, outline.nextOffset)
    ? Math.max(0, Math.min(limit - outline.count, endOffset - outline.nextOffset))
    : 0;
}

export function letterStartOf({ letterParts }: SharedConsumer): number {
  return letterParts.reduce((sum, { length }) => sum + length, 0);
}

function subjectOf({ owner, dead, name }: SharedConsumer): NoteSubject {
  return { owner, topic: dead.root.name, consumer: name };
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
    this.#rules = { policy, nowMs: moment.nowMs };
    this.#deadLetterDiskLength = rules.limits.deadLetterDiskLength;
  }

  /**
   * Applies the report of a worker, and gives it the leases of further messages. The leader adds their records.
   *
   * @throws Rejection MESSAGES_GONE, after the report has been applied.
   */
  take(input: CallInput<'aeron.take'>, caller: string): TakeResult {
    const consumer = this.#consumer;
    const { unread, lost } = this.#changing(() => {
      const settled = consumer.deliveries.settle(input, this.#rules);
      this.#wakeAt(settled.dueMs);
      return { unread: consumer.isReset ? [] : this.#handOut(input, caller), lost: settled.lost };
    });
    return { messages: [], unread, hidden: [], refusal: null, hasMore: hasWork(this.#topics, consumer), lost };
  }

  /** The consumer is new, or its next message has changed. */
  onMove(): void {
    this.#changing(() => undefined);
  }

  /**
   * The consumer may have changed since the leader has read this. What no longer fits is left out.
   *
   * @returns whether the consumer needs another note.
   */
  onNote({ outline: described, letters }: WorkNote): boolean {
    const { topic, outline } = supplyOf(this.#consumer);
    const fits = described?.topicId === topic.log.scalars.topicId && described.offset === outline.nextOffset;
    if (fits) {
      outline.add(described.rows.subarray(0, OUTLINED_LENGTH * wantedCountOf(this.#topics, this.#consumer)));
    }
    for (const part of letters) {
      this.#onLetterPart(part);
    }
    this.#afterChange();
    // At a damaged message, asking again would never end. The next take asks.
    return this.#needsNote(!fits || described.rows.length > 0);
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

  #handOut({ count, maxLength, deadlineMs }: CallInput<'aeron.take'>, caller: string): Lease[] {
    const { deliveries, name } = this.#consumer;
    const { scalars } = this.#topics;
    const { nowMs } = this.#moment;
    const leases: Lease[] = [];
    const blocks = new Set<number>();
    let room = Math.min(maxLength, MAX_VALUE_LENGTH);
    for (const delivery of this.#candidates(() => leases.length < count)) {
      if (delivery === undefined || (!delivery.isSentBack && delivery.offset < this.#topic.log.firstOffset)) {
        const offset = delivery?.offset ?? this.#consumer.offset;
        return leases.length > 0 ? leases : rejectGone(this.#topic, `offset=${offset}`, name);
      }
      const { offset, isSentBack, length } = delivery;
      const home = homeOf(this.#consumer, delivery);
      if (!isStored(home, offset)) {
        deliveries.finish(delivery); // it is a dead letter that was deleted, or an operator has given it up
        continue;
      }
      room -= TAKEN_LENGTH + length;
      if (room < 0 && leases.length > 0) {
        break;
      }
      const blockCount = blocks.size;
      this.#work.total +=
        workOfBytes(length) + BLOCK_WORK * (blocks.add(likelyBlockOf(home, offset)).size - blockCount);
      const lease = this.#topics.nextToken(nowMs);
      this.#wakeAt(nowMs + deadlineMs);
      deliveries.hold(delivery, lease, nowMs + deadlineMs, caller);
      // The members can't compare the answer, because only the leader has it.
      scalars.resultHash = mix(mix(mix(scalars.resultHash, lease), offset), delivery.count);
      leases.push({ lease, offset, isSentBack, deliveryCount: delivery.count });
    }
    return leases;
  }

  #changing<Result>(change: () => Result): Result {
    try {
      return change();
    } finally {
      this.#afterChange();
      if (this.#needsNote(true)) {
        this.#topics.notes.ask(subjectOf(this.#consumer));
      }
    }
  }

  #afterChange(): void {
    const consumer = this.#consumer;
    const topics = this.#topics;
    this.#nextToBury();
    if (consumer.isReset) {
      consumer.deliveries = consumer.deliveries.held();
      consumer.isReset = consumer.deliveries.count > 0;
    }
    this.#skipMissing();
    if (consumer.deliveries.sentBackCount === 0 && this.#dead.doneOffset !== consumer.deadOffset) {
      this.#onLettersDone();
    }
    topics.holdings.recountConsumer(consumer);
    topics.onProgress(this.#topic, this.#moment.nowMs);
  }

  #needsNote(mayReadOn: boolean): boolean {
    const consumer = this.#consumer;
    return consumer.deliveries.dying.size > 0 || (mayReadOn && wantedCountOf(this.#topics, consumer) > 0);
  }

  /** Passes over dead letters that were deleted, and over all that an operator has given up. */
  #skipMissing(): void {
    const consumer = this.#consumer;
    const { log, sentBackOffset } = this.#dead;
    consumer.offset = this.#topic.log.skipLost(consumer.offset);
    consumer.deadOffset = Math.min(log.skipLost(Math.max(consumer.deadOffset, log.firstOffset)), sentBackOffset);
    consumer.outline.moveTo(consumer.offset);
    consumer.deadOutline.moveTo(consumer.deadOffset);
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
    this.#skipMissing();
    for (const delivery of deliveries.ready) {
      if (!(isWanted() && this.#mayGoOn())) {
        return;
      }
      yield delivery;
    }
    while (isWanted() && this.#topics.holdings.mayHoldMore(consumer) && this.#mayGoOn()) {
      const { topic, outline } = supplyOf(consumer);
      if (outline.offset < topic.log.firstOffset) {
        return yield undefined;
      }
      if (outline.count === 0) {
        return;
      }
      const isSentBack = topic === this.#dead;
      const { offset, length, keyHash } = outline.shift();
      consumer[isSentBack ? 'deadOffset' : 'offset'] = offset + 1;
      const delivery = deliveries.add({ isSentBack, offset, length }, keyHash);
      if (delivery !== undefined) {
        yield delivery;
      }
    }
  }

  /** @returns the oldest dying message, after those that can't become dead letters have left that state. */
  #nextToBury(): Delivery | undefined {
    const consumer = this.#consumer;
    const { deliveries } = consumer;
    for (const delivery of deliveries.dying) {
      if (!isStored(homeOf(consumer, delivery), delivery.offset)) {
        deliveries.release(delivery); // if retention has deleted the message, the next worker learns of that
      } else if (this.#hasRoomToBury(delivery)) {
        return delivery;
      } else {
        this.#wakeAt(deliveries.spare(delivery, this.#rules));
      }
      consumer.letterParts = [];
    }
    return undefined;
  }

  #onLetterPart({ topicId, offset, start, found }: LetterPart): void {
    const consumer = this.#consumer;
    const delivery = this.#nextToBury();
    const isSameMessage = delivery?.offset === offset && homeOf(consumer, delivery).log.scalars.topicId === topicId;
    if (!isSameMessage || start !== letterStartOf(consumer)) {
      return;
    }
    const { letterParts } = consumer;
    consumer.letterParts = [];
    if (found === null) {
      this.#wakeAt(consumer.deliveries.spare(delivery, this.#rules));
    } else if (start + found.bytes.length < delivery.length) {
      consumer.letterParts = [...letterParts, new Uint8Array(found.bytes)];
    } else {
      const letter = withOwnHeaders(Buffer.concat([...letterParts, found.bytes]), {
        'aeron-offset': String(found.originOffset),
        'aeron-time-ms': String(found.timeMs),
        'aeron-deliveries': String(delivery.count),
        'aeron-error': delivery.error ?? '',
      });
      this.#topics.append(this.#dead, letter, 1, this.#moment);
      consumer.deliveries.finish(delivery);
    }
  }

  #hasRoomToBury({ isSentBack }: Delivery): boolean {
    const dead = this.#dead;
    // A letter that fails again takes the place of its first copy, which can go when all that were sent back are done.
    const hasAllowance = isSentBack && dead.log.length < 2 * (dead.settings.maxBytes ?? 0);
    const limit = this.#deadLetterDiskLength * (isSentBack ? SENT_BACK_ALLOWANCE : 1);
    const isShareFull = this.#topics.holdings.deadLetterBytes.isFull(dead.owner, limit);
    return this.#topics.scalars.diskLevel === DISK_OK && !isShareFull && (hasAllowance || !isTopicFull(dead));
  }

  #wakeAt(dueMs: number): void {
    if (dueMs < (this.#consumer.dueMs ?? Number.POSITIVE_INFINITY)) {
      this.#consumer.dueMs = dueMs;
      this.#topics.wakeAt(dueMs);
    }
  }
}

/** The number of the block that a message would be in, if all messages of its topic had the same length. */
function likelyBlockOf({ log }: Topic, offset: number): number {
  const count = log.nextOffset - (log.segments[0]?.firstOffset ?? 0);
  return Math.floor((offset * (log.length / count)) / BLOCK_LENGTH);
}
