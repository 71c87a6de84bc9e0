// SPDX-License-Identifier: Apache-2.0
/** What each owner holds of the pools that topics use. See ADR 254. */

import { type CallerInfo, POOLS, type RulesInForce } from '@aeron/services/internal';
import { partOfShare, Shares, type Usage } from '../../machine/shares.ts';
import type { Consumer, RootTopic, SharedConsumer, Topic } from './topic.ts';

/** Each shared consumer may use this much of the heap, however full the share of its owner is. */
const SURE_MEMORY_LENGTH = 8 * 1024;
const CONSUMER_MEMORY_LENGTH = 4 * 1024 ** 2;
/**
 * A deleted file stays on the disk for about this long, until no snapshot names it (ADR 237). A few bytes of log can
 * make a long dead letter, so a caller could fill the disk by deleting its letters and failing again.
 */
const DELETED_LETTERS_MS = 600_000;
/** Deletions within this time share one entry. */
const DELETION_STEP_MS = 60_000;

/** Dead letters that were deleted, and still count for their owner. */
export interface DeletedLetters {
  readonly owner: string;
  readonly length: number;
  readonly untilMs: number;
}

export class Holdings {
  readonly topicNames = new Shares();
  readonly consumerNames = new Shares();
  readonly topicBytes = new Shares();
  /** The topics that were made without keys or principals. They take no room from callers that get keys later. */
  readonly anonymousBytes = new Shares();
  readonly deadLetterBytes = new Shares();
  /** What consumers use beyond `SURE_MEMORY_LENGTH`. */
  readonly heldMemory = new Shares();
  /** Oldest first. */
  readonly deletedLetters = new Map<string, DeletedLetters>();
  /** The bytes with which each topic and each consumer is counted. */
  readonly #counted = new Map<Topic | Consumer, number>();

  addTopic(topic: Topic): void {
    this.topicNames.add(topic.owner, topic.kind === 'events' ? 0 : 1);
    this.#countBytes(topic, topic.log.diskLength);
  }

  removeTopic(topic: Topic): void {
    this.topicNames.add(topic.owner, -1);
    this.#countBytes(topic, 0);
    this.#counted.delete(topic);
  }

  /** Call it after each append, and after each deletion of messages. */
  recountTopic(topic: Topic, nowMs: number): void {
    const growth = this.#countBytes(topic, topic.log.diskLength);
    if (growth < 0 && topic.kind === 'deadLetters') {
      const untilMs = Math.ceil(nowMs / DELETION_STEP_MS) * DELETION_STEP_MS + DELETED_LETTERS_MS;
      this.addDeleted({ owner: topic.owner, length: -growth, untilMs });
    }
  }

  addConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, 1);
    topic.consumerShares.add(consumer.owner, 1);
    this.recountConsumer(consumer);
  }

  removeConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, -1);
    topic.consumerShares.add(consumer.owner, -1);
    this.#count(this.heldMemory, consumer, 0);
    this.#counted.delete(consumer);
  }

  recountConsumer(consumer: Consumer): void {
    const length = consumer.kind === 'shared' ? consumer.deliveries.memoryLength : 0;
    this.#count(this.heldMemory, consumer, Math.max(0, length - SURE_MEMORY_LENGTH));
  }

  addDeleted({ owner, length, untilMs }: DeletedLetters): void {
    const key = `${untilMs} ${owner}`;
    this.deletedLetters.set(key, { owner, length: length + (this.deletedLetters.get(key)?.length ?? 0), untilMs });
    this.deadLetterBytes.add(owner, length);
  }

  forgetDeleted(isOver: (letters: DeletedLetters) => boolean): void {
    for (const [key, letters] of this.deletedLetters) {
      if (isOver(letters)) {
        this.deletedLetters.delete(key);
        this.deadLetterBytes.add(letters.owner, -letters.length);
      }
    }
  }

  /** When the oldest deleted letters stop counting; null if there are none. */
  get dueMs(): number | null {
    return this.deletedLetters.size === 0 ? null : (this.deletedLetters.values().next().value?.untilMs ?? null);
  }

  /** Whether a shared consumer may look at a further message. */
  mayHoldMore({ deliveries, owner }: SharedConsumer): boolean {
    const isFull = this.heldMemory.isFull(owner, POOLS.heldMemoryLength.limit);
    return deliveries.memoryLength < (isFull ? SURE_MEMORY_LENGTH : CONSUMER_MEMORY_LENGTH);
  }

  /** @param isForOthers whether a client other than the owner publishes. */
  diskUsageOf(topic: RootTopic, { limits, anonymousDiskLength }: RulesInForce, isForOthers: boolean): Usage {
    const { log, name, owner, settings } = topic;
    const usage = isAnonymous(topic)
      ? this.anonymousBytes.usageOf(owner, anonymousDiskLength)
      : this.topicBytes.usageOf(owner, limits.topicDiskLength);
    // With a `maxBytes` that fits the limit, the owner has decided how much the others may fill.
    const isBounded = settings.maxBytes !== null && settings.maxBytes < limits.topicDiskLength;
    return isForOthers && !isBounded ? partOfShare(usage, log.diskLength, `topic=${name}`) : usage;
  }

  infoOf(name: string): CallerInfo {
    return {
      name,
      topicCount: this.topicNames.amountOf(name),
      consumerCount: this.consumerNames.amountOf(name),
      topicBytes: this.topicBytes.amountOf(name),
      deadLetterBytes: this.deadLetterBytes.amountOf(name),
      heldBytes: this.heldMemory.amountOf(name),
    };
  }

  #countBytes(topic: Topic, length: number): number {
    switch (topic.kind) {
      case 'events':
        return 0; // `eventDiskLength` bounds them
      case 'messages':
        return this.#count(isAnonymous(topic) ? this.anonymousBytes : this.topicBytes, topic, length);
      case 'deadLetters':
        return this.#count(this.deadLetterBytes, topic, length);
    }
  }

  /** @returns by how much the amount has grown. */
  #count(shares: Shares, holder: Topic | Consumer, length: number): number {
    const growth = length - (this.#counted.get(holder) ?? 0);
    shares.add(holder.owner, growth);
    this.#counted.set(holder, length);
    return growth;
  }
}

function isAnonymous({ owner, isOwnerMember }: RootTopic): boolean {
  return owner === '' && isOwnerMember;
}
