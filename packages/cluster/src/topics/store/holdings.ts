// SPDX-License-Identifier: Apache-2.0
/** What each owner holds of the pools that topics use. See ADR 254. */

import { assert } from '@aeron/core/internal';
import { type CallerInfo, type LimitFacts, type RulesInForce, snapshotBounds } from '@aeron/services/internal';
import { DISK_OK } from '../../consensus/disk-levels.ts';
import { Shares, type Usage } from '../../machine/shares.ts';
import type { Consumer, Publisher, RootTopic, SharedConsumer, Topic } from './topic.ts';

/** Each shared consumer may use this much of the heap, however full the share of its owner is. */
const SURE_MEMORY_LENGTH = 8 * 1024;
const HELD_MEMORY_LENGTH = 64 * 1024 ** 2;
const CONSUMER_MEMORY_LENGTH = 4 * 1024 ** 2;
/** The messages in an outline. Two of the longest takes fit, so the next note comes before the workers need it. */
const OUTLINE_COUNT = 2048;
const SURE_OUTLINE_COUNT = 64;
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

type DiskFacts = Pick<LimitFacts, 'diskLength' | 'reserveLength'> & { readonly diskLevel: number };

export class Holdings {
  readonly topicNames = new Shares();
  readonly consumerNames = new Shares();
  readonly topicBytes = new Shares();
  /** What the `Publisher` null holds. It takes no room from the callers that have names. */
  readonly anonymousBytes = new Shares();
  readonly deadLetterBytes = new Shares();
  /** What consumers use beyond `SURE_MEMORY_LENGTH`. */
  readonly heldMemory = new Shares();
  /** Oldest first. */
  readonly deletedLetters = new Map<string, DeletedLetters>();
  /** Whether the full share of an owner has got room for held messages, since the waiting workers were last served. */
  hasFreedMemory = false;
  /** The bytes with which each topic and each consumer is counted. */
  readonly #counted = new Map<Topic | Consumer, number>();
  readonly #facts: DiskFacts;

  constructor(facts: DiskFacts) {
    this.#facts = facts;
  }

  /** The limit of the pool `heldMemoryLength`. */
  get heldLimit(): number {
    return Math.min(HELD_MEMORY_LENGTH, snapshotBounds(this.#facts).heldMemoryLength);
  }

  addTopic(topic: Topic): void {
    this.#counted.set(topic, topic.log.diskLength);
    this.#countTopic(topic, 1);
  }

  removeTopic(topic: Topic): void {
    assert(this.#counted.get(topic) === topic.log.diskLength, 'a change of a topic was not counted');
    this.#counted.delete(topic);
    this.#countTopic(topic, -1);
  }

  /** Call it after each append. Events count for nobody, because `eventDiskLength` bounds them. */
  onAppend(topic: Topic, publisher: Publisher): void {
    const growth = this.#growthOf(topic, topic.log.diskLength);
    if (topic.kind === 'messages') {
      this.#addPublished(topic, publisher, growth);
    } else if (topic.kind === 'deadLetters') {
      this.deadLetterBytes.add(topic.owner, growth);
    }
  }

  /** Call it whenever messages may have been deleted. */
  onDeletion(topic: Topic, nowMs: number): void {
    const length = -this.#growthOf(topic, topic.log.diskLength);
    if (length > 0 && topic.kind === 'messages') {
      this.#relieve(topic, length);
    } else if (length > 0 && topic.kind === 'deadLetters') {
      const untilMs = Math.ceil(nowMs / DELETION_STEP_MS) * DELETION_STEP_MS + DELETED_LETTERS_MS;
      this.deadLetterBytes.add(topic.owner, -length);
      this.addDeleted({ owner: topic.owner, length, untilMs });
    }
  }

  /** What the caller has published to the topic counts for the heir from now on. */
  passOnPublished(topic: RootTopic, caller: string, heir: Publisher): void {
    const length = topic.published.get(caller) ?? 0;
    this.#addPublished(topic, caller, -length);
    this.#addPublished(topic, heir, length);
  }

  addConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, 1);
    topic.consumerShares.add(consumer.owner, 1);
    this.recountConsumer(consumer);
  }

  removeConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, -1);
    topic.consumerShares.add(consumer.owner, -1);
    this.#countHeld(consumer, 0);
    this.#counted.delete(consumer);
  }

  recountConsumer(consumer: Consumer): void {
    const length =
      consumer.kind === 'shared'
        ? consumer.deliveries.memoryLength + consumer.outline.memoryLength + consumer.deadOutline.memoryLength
        : 0;
    this.#countHeld(consumer, Math.max(0, length - SURE_MEMORY_LENGTH));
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
    const { memoryLength } = deliveries;
    return (
      memoryLength < SURE_MEMORY_LENGTH ||
      (memoryLength < CONSUMER_MEMORY_LENGTH && !this.heldMemory.isFull(owner, this.heldLimit))
    );
  }

  /**
   * How many messages an outline may have. Outlines leave half of a share to the messages that workers need. At a low
   * disk they are short, or a short reset would put long notes into the reserve.
   */
  outlineLimitOf({ owner }: SharedConsumer): number {
    const isScarce = this.#facts.diskLevel !== DISK_OK || this.heldMemory.isFull(owner, this.heldLimit / 2);
    return isScarce ? SURE_OUTLINE_COUNT : OUTLINE_COUNT;
  }

  diskUsageOf(publisher: Publisher, { limits, anonymousDiskLength }: RulesInForce): Usage {
    return publisher === null
      ? this.anonymousBytes.usageOf('', anonymousDiskLength)
      : this.topicBytes.usageOf(publisher, limits.topicDiskLength);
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

  /** @param factor 1 adds the topic to the shares, and -1 takes it out. */
  #countTopic(topic: Topic, factor: 1 | -1): void {
    this.topicNames.add(topic.owner, topic.kind === 'events' ? 0 : factor);
    if (topic.kind === 'deadLetters') {
      this.deadLetterBytes.add(topic.owner, factor * topic.log.diskLength);
    } else {
      topic.published.forEach((length, publisher) => void this.#addToShare(publisher, factor * length));
    }
  }

  /** A segment does not know its publishers, so a deletion relieves all of them in proportion. */
  #relieve(topic: RootTopic, deletedLength: number): void {
    let leftLength = deletedLength;
    let wholeLength = topic.log.diskLength + deletedLength;
    for (const [publisher, length] of topic.published) {
      const part = Math.round(leftLength * (length / wholeLength));
      this.#addPublished(topic, publisher, -part);
      leftLength -= part;
      wholeLength -= length;
    }
  }

  #addPublished({ published }: RootTopic, publisher: Publisher, length: number): void {
    const sum = (published.get(publisher) ?? 0) + length;
    if (sum === 0) {
      published.delete(publisher);
    } else {
      published.set(publisher, sum);
    }
    this.#addToShare(publisher, length);
  }

  #addToShare(publisher: Publisher, length: number): void {
    (publisher === null ? this.anonymousBytes : this.topicBytes).add(publisher ?? '', length);
  }

  #countHeld(consumer: Consumer, length: number): void {
    const limit = this.heldLimit;
    const wasFull = this.heldMemory.isFull(consumer.owner, limit);
    this.heldMemory.add(consumer.owner, this.#growthOf(consumer, length));
    this.hasFreedMemory ||= wasFull && !this.heldMemory.isFull(consumer.owner, limit);
  }

  /** Notes the new length. @returns by how much it has grown. */
  #growthOf(holder: Topic | Consumer, length: number): number {
    const growth = length - (this.#counted.get(holder) ?? 0);
    this.#counted.set(holder, length);
    return growth;
  }
}
