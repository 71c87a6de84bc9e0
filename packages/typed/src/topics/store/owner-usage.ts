// SPDX-License-Identifier: Apache-2.0
/** Tracks each owner's usage of topic resources. See docs/internals/typed-services.md#permissions-and-quotas. */

import { DISK_OK } from '@aeron/cluster/internal';
import { assert } from '@aeron/core/internal';
import { type CallerInfo, type EffectiveRules, type LimitInfo, snapshotBounds } from '@aeron/service-protocol/internal';
import { CallerQuotas, type Usage } from '../../machine/caller-quotas.ts';
import { ROW_LENGTH } from './message-table.ts';
import type { Consumer, Publisher, RootTopic, SharedConsumer, Topic } from './topic.ts';

/** The memory that each shared consumer may use even if its owner's quota is full. */
const GUARANTEED_MEMORY_LENGTH = 8 * 1024;
const IN_FLIGHT_MEMORY_BYTES = 80 * 1024 ** 2;
/** The fraction of the memory quota that a large consumer must leave free for its owner's other consumers. */
const HEADROOM_FRACTION = 1 / 16;
/** Leases may use memory up to this multiple of the quota, so that messages already in memory can be dispatched. */
const LEASE_QUOTA_FACTOR = 1.25;
/** The row limits for a message index. A large index lasts for several leases, which hides the latency of refills. */
const LARGE_INDEX_ROW_LIMIT = 16_384;
const NORMAL_INDEX_ROW_LIMIT = 1024;
const GUARANTEED_INDEX_ROW_COUNT = 64;
/**
 * How long deleted dead letters still count against their owner's quota, which is about how long their files stay on
 * disk (docs/internals/recovery.md#service-files). Otherwise a caller could fill the disk by repeatedly creating and
 * deleting large dead letters.
 */
const DELETED_QUOTA_CHARGE_MS = 600_000;
/** Deletions within this time share one entry of `deletedDeadLetters`. */
const DELETION_BUCKET_MS = 60_000;

/** Dead letters that were deleted, but still count against their owner's disk quota. */
export interface DeletedDeadLetters {
  readonly owner: string;
  readonly length: number;
  readonly untilMs: number;
}

type DiskInfo = Pick<LimitInfo, 'diskBytes' | 'reserveBytes'> & { readonly diskLevel: number };

export class OwnerUsage {
  readonly topicNames = new CallerQuotas();
  readonly consumerNames = new CallerQuotas();
  readonly topicBytes = new CallerQuotas();
  /** The bytes of the anonymous publisher (`null`), counted separately so they take no quota from named callers. */
  readonly anonymousBytes = new CallerQuotas();
  readonly deadLetterBytes = new CallerQuotas();
  /** The memory that consumers use beyond `GUARANTEED_MEMORY_LENGTH`. */
  readonly inFlightMemory = new CallerQuotas();
  readonly delayedMemory = new CallerQuotas();
  readonly workers = new CallerQuotas();
  /** The recently deleted dead letters that still count against a quota, oldest first. */
  readonly deletedDeadLetters = new Map<string, DeletedDeadLetters>();
  /**
   * Set when memory is freed while an owner's quota for in-flight messages is nearly full. The consumers that were
   * waiting for memory are then served again.
   */
  hasFreedMemory = false;
  /** The amounts that are currently charged to the quotas, for each topic and for each shared consumer. */
  readonly #topicLengths = new Map<Topic, number>();
  readonly #consumerCharges = new Map<Consumer, Record<'inFlightBytes' | 'indexLength' | 'workerCount', number>>();
  readonly #indexMemory = new CallerQuotas();
  readonly #diskInfo: DiskInfo;

  constructor(info: DiskInfo) {
    this.#diskInfo = info;
  }

  /** The limit of the resource `inFlightMemoryBytes`. */
  get inFlightLimit(): number {
    return Math.min(IN_FLIGHT_MEMORY_BYTES, snapshotBounds(this.#diskInfo).inFlightMemoryBytes);
  }

  addTopic(topic: Topic): void {
    this.#topicLengths.set(topic, topic.log.diskBytes);
    this.#chargeTopic(topic, 1);
  }

  removeTopic(topic: Topic): void {
    assert(
      this.#topicLengths.get(topic) === topic.log.diskBytes,
      'a change in the size of a topic was not charged to a quota',
    );
    this.#topicLengths.delete(topic);
    this.#chargeTopic(topic, -1);
  }

  /** Call it after each append. Events count against no caller's quota, because `eventDiskBytes` limits them. */
  onAppend(topic: Topic, publisher: Publisher): void {
    const growth = this.#updateTopicLength(topic, topic.log.diskBytes);
    if (topic.kind === 'messages') {
      this.#addPublished(topic, publisher, growth);
    } else if (topic.kind === 'deadLetters') {
      this.deadLetterBytes.add(topic.owner, growth);
    }
  }

  /** Must be called whenever messages may have been deleted. */
  onDeletion(topic: Topic, nowMs: number): void {
    const length = -this.#updateTopicLength(topic, topic.log.diskBytes);
    if (length > 0 && topic.kind === 'messages') {
      this.#releaseQuota(topic, length);
    } else if (length > 0 && topic.kind === 'deadLetters') {
      const untilMs = Math.ceil(nowMs / DELETION_BUCKET_MS) * DELETION_BUCKET_MS + DELETED_QUOTA_CHARGE_MS;
      this.deadLetterBytes.add(topic.owner, -length);
      this.addDeleted({ owner: topic.owner, length, untilMs });
    }
  }

  /** Moves the quota charge for the bytes that the caller published to the topic from the caller to the new owner. */
  transferPublished(topic: RootTopic, caller: string, newOwner: Publisher): void {
    const length = topic.published.get(caller) ?? 0;
    this.#addPublished(topic, caller, -length);
    this.#addPublished(topic, newOwner, length);
  }

  addConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, 1);
    topic.consumerQuotas.add(consumer.owner, 1);
    this.recountConsumer(consumer);
  }

  removeConsumer(topic: Topic, consumer: Consumer): void {
    this.consumerNames.add(consumer.owner, -1);
    topic.consumerQuotas.add(consumer.owner, -1);
    if (consumer.kind === 'shared') {
      this.#updateConsumerCharge(consumer, 0, 0, 0);
      this.#consumerCharges.delete(consumer);
    }
  }

  recountConsumer(consumer: Consumer): void {
    if (consumer.kind === 'shared') {
      const { deliveries, messageIndex, deadLetterIndex } = consumer;
      const indexLength = messageIndex.memoryLength + deadLetterIndex.memoryLength;
      const inFlightBytes = Math.max(0, deliveries.memoryLength + indexLength - GUARANTEED_MEMORY_LENGTH);
      this.#updateConsumerCharge(consumer, inFlightBytes, indexLength, deliveries.workers.instances.size);
    }
  }

  addDeleted({ owner, length, untilMs }: DeletedDeadLetters): void {
    const key = `${untilMs} ${owner}`;
    this.deletedDeadLetters.set(key, {
      owner,
      length: length + (this.deletedDeadLetters.get(key)?.length ?? 0),
      untilMs,
    });
    this.deadLetterBytes.add(owner, length);
  }

  expireDeleted(hasChargeExpired: (deadLetters: DeletedDeadLetters) => boolean): void {
    for (const [key, deadLetters] of this.deletedDeadLetters) {
      if (hasChargeExpired(deadLetters)) {
        this.deletedDeadLetters.delete(key);
        this.deadLetterBytes.add(deadLetters.owner, -deadLetters.length);
      }
    }
  }

  /** When the oldest deleted dead letters stop counting against their quota; null if there are none. */
  get dueMs(): number | null {
    return this.deletedDeadLetters.size === 0 ? null : (this.deletedDeadLetters.values().next().value?.untilMs ?? null);
  }

  /** The memory that a shared consumer may use for further messages. It may be negative. */
  freeLengthOf({ deliveries: { memoryLength, workers }, owner }: SharedConsumer): number {
    const { used, limit } = this.inFlightMemory.usageOf(owner, this.inFlightLimit);
    const headroomLength = HEADROOM_FRACTION * this.inFlightLimit;
    const sharedLength = Math.min(limit - used, Math.max(limit - used - headroomLength, headroomLength - memoryLength));
    return Math.max(GUARANTEED_MEMORY_LENGTH - (memoryLength - workers.memoryLength), sharedLength);
  }

  isMemoryLow({ owner }: SharedConsumer): boolean {
    return this.inFlightMemory.isFull(owner, this.inFlightLimit);
  }

  /** Whether the consumer has memory for another lease. One lease is always allowed, so that it can make progress. */
  mayLease({ deliveries, owner }: SharedConsumer): boolean {
    return (
      deliveries.workers.inFlightCount === 0 ||
      !this.inFlightMemory.isFull(owner, LEASE_QUOTA_FACTOR * this.inFlightLimit)
    );
  }

  /**
   * The maximum number of rows in the consumer's message index. An owner's indexes may take about half of its memory
   * quota. While disk space is low they stay small, because refilling them after each consumer reset would use up the
   * disk reserve.
   */
  indexLimitOf(consumer: SharedConsumer): number {
    const limit = this.inFlightLimit;
    const length = this.#indexMemory.amountOf(consumer.owner);
    if (this.#diskInfo.diskLevel !== DISK_OK || length >= limit / 2 || this.isMemoryLow(consumer)) {
      return GUARANTEED_INDEX_ROW_COUNT;
    }
    return length < HEADROOM_FRACTION * limit
      ? Math.min(LARGE_INDEX_ROW_LIMIT, Math.floor(limit / 1024))
      : NORMAL_INDEX_ROW_LIMIT;
  }

  diskUsageOf(publisher: Publisher, { limits, anonymousDiskBytes }: EffectiveRules): Usage {
    return publisher === null
      ? this.anonymousBytes.usageOf('', anonymousDiskBytes)
      : this.topicBytes.usageOf(publisher, limits.topicDiskBytes);
  }

  infoOf(name: string): CallerInfo {
    return {
      name,
      topicCount: this.topicNames.amountOf(name),
      consumerCount: this.consumerNames.amountOf(name),
      topicBytes: this.topicBytes.amountOf(name),
      deadLetterBytes: this.deadLetterBytes.amountOf(name),
      inFlightBytes: this.inFlightMemory.amountOf(name),
    };
  }

  /** @param factor 1 adds the topic to the quotas, and -1 takes it out. */
  #chargeTopic(topic: Topic, factor: 1 | -1): void {
    this.topicNames.add(topic.owner, topic.kind === 'events' ? 0 : factor);
    if (topic.kind === 'deadLetters') {
      this.deadLetterBytes.add(topic.owner, factor * topic.log.diskBytes);
    } else {
      topic.published.forEach((length, publisher) => void this.#addToQuota(publisher, factor * length));
    }
  }

  /** Subtracts deleted bytes from the publishers' usage, proportionally, because segments don't record publishers. */
  #releaseQuota(topic: RootTopic, deletedLength: number): void {
    let remainingLength = deletedLength;
    let unvisitedLength = topic.log.diskBytes + deletedLength;
    for (const [publisher, length] of topic.published) {
      const part = Math.round(remainingLength * (length / unvisitedLength));
      this.#addPublished(topic, publisher, -part);
      remainingLength -= part;
      unvisitedLength -= length;
    }
  }

  #addPublished({ published }: RootTopic, publisher: Publisher, length: number): void {
    const sum = (published.get(publisher) ?? 0) + length;
    if (sum === 0) {
      published.delete(publisher);
    } else {
      published.set(publisher, sum);
    }
    this.#addToQuota(publisher, length);
  }

  #addToQuota(publisher: Publisher, length: number): void {
    (publisher === null ? this.anonymousBytes : this.topicBytes).add(publisher ?? '', length);
  }

  #updateConsumerCharge(
    consumer: SharedConsumer,
    inFlightBytes: number,
    indexLength: number,
    workerCount: number,
  ): void {
    const { owner } = consumer;
    const before = this.#consumerCharges.get(consumer) ?? { inFlightBytes: 0, indexLength: 0, workerCount: 0 };
    this.#consumerCharges.set(consumer, { inFlightBytes, indexLength, workerCount });
    this.hasFreedMemory ||=
      inFlightBytes < before.inFlightBytes &&
      this.inFlightMemory.isFull(owner, this.inFlightLimit * (1 - HEADROOM_FRACTION) - ROW_LENGTH);
    this.inFlightMemory.add(owner, inFlightBytes - before.inFlightBytes);
    this.#indexMemory.add(owner, indexLength - before.indexLength);
    this.workers.add(owner, workerCount - before.workerCount);
  }

  /** Stores the topic's new length. @returns the increase in bytes, which is negative after a deletion. */
  #updateTopicLength(topic: Topic, length: number): number {
    const growth = length - (this.#topicLengths.get(topic) ?? 0);
    this.#topicLengths.set(topic, length);
    return growth;
  }
}
