// SPDX-License-Identifier: Apache-2.0
/** All topics of a service. Every change is made here, so that quotas, timers and waiting readers are updated. */
import { hash as digest } from 'node:crypto';
import { DISK_OK, type EntryTime } from '@aeron/cluster/internal';
import { assert, DELETION_DELAY_MS, mixHashString, mixHashWord } from '@aeron/core/internal';
import { deadLetterTopicOf, type TopicSettings } from '@aeron/service-protocol/internal';
import { reject } from '../../machine/budgets.ts';
import { CallerQuotas } from '../../machine/caller-quotas.ts';
import type { IdempotencyKeys } from '../../machine/idempotency-keys.ts';
import { ConsumerSessions, type DisconnectedInstance } from './consumer-sessions.ts';
import { DELAYED_OVERHEAD_LENGTH, DelayedMessages } from './delayed-messages.ts';
import { Grants } from './grants.ts';
import { LeaderEntryQueue } from './leader-entry-queue.ts';
import { INDEX_ROW_LENGTH, indexRowsOf } from './message-index.ts';
import { OwnerUsage } from './owner-usage.ts';
import { checkAge, deleteByAge, deleteBySize, mayTrim, nextExpiryOf } from './retention.ts';
import {
  type Consumer,
  DEFAULT_SETTINGS,
  type DeadLetters,
  effectiveSettings,
  type Publisher,
  type RootTopic,
  type SharedConsumer,
  type Topic,
} from './topic.ts';
import { type LogScalars, type SegmentRow, TopicLog, type TopicWriteFileOps, type Trim } from './topic-log.ts';
import { SpanCache, TopicReader, type TopicReadFileOps } from './topic-reader.ts';
import { recordTimeAhead, type WallTimeScalars } from './wall-time.ts';

/** The `maxBytes` for dead letters if their topic has no `maxBytes`. */
const DEFAULT_DEAD_LETTER_BYTES = 1024 ** 3;
/** Caps the `maxBytes` used to size dead-letter segments. They stay small, as only complete segments are freed. */
const DEAD_LETTER_SIZING_BYTES = 4 * 1024 ** 2;
/** How often delayed messages that are due check whether a full disk has space again. */
const DISK_RECHECK_MS = 5000;

export type TopicFiles = TopicWriteFileOps & TopicReadFileOps;

export interface TopicScalars extends WallTimeScalars {
  /** The cluster's feature level. Any replicated behaviour that has changed since the first release must check it. */
  readonly featureLevel: number;
  isFeatureLevelHeld: boolean;
  readonly memberSecret: string;
  readonly diskBytes: number;
  readonly reserveBytes: number;
  resultHash: number;
  lastTopicId: number;
  /** The last number that was issued as the epoch of an exclusive consumer, or as the lease of a shared consumer. */
  lastToken: number;
  /** The deadline of the timer that all topics share; null if the timer is not set. */
  topicTimerMs: number | null;
  readonly diskLevel: number;
}

export class Topics {
  readonly all = new Map<string, Topic>();
  readonly grants = new Grants();
  readonly sessions = new ConsumerSessions();
  readonly leaderEntries = new LeaderEntryQueue();
  readonly ownerUsage: OwnerUsage;
  readonly scalars: TopicScalars;
  /** The topics that the current log entry has changed. */
  readonly changed = new Set<Topic>();
  /** The shared consumers whose messages must be dispatched at the end of the current log entry. */
  readonly consumersToDispatch = new Set<SharedConsumer>();
  /** Counts grant and ownership changes in this process. Each change rechecks the waiting readers' permissions. */
  permissionChangeCount = 0;
  /** The earliest timer deadline that was requested while applying the current log entry. */
  wakeAtMs = Number.POSITIVE_INFINITY;
  readonly #files: TopicFiles;
  readonly #idempotencyKeys: IdempotencyKeys;
  readonly #cache = new SpanCache();

  constructor(files: TopicFiles, keys: IdempotencyKeys, scalars: TopicScalars) {
    this.#files = files;
    this.#idempotencyKeys = keys;
    this.scalars = scalars;
    this.ownerUsage = new OwnerUsage(scalars);
  }

  /** The seed for the hash tables of message keys. No client can learn it. */
  get keySeed(): number {
    return mixHashString(0, this.scalars.memberSecret);
  }

  /** @throws Rejection UNKNOWN_TOPIC. */
  get(name: string): Topic {
    return this.all.get(name) ?? reject('UNKNOWN_TOPIC', `topic not found: topic=${name}`);
  }

  create(
    fields: Pick<RootTopic, 'kind' | 'name' | 'owner' | 'isOwnerMember' | 'settings'>,
    entryContext: EntryTime,
  ): RootTopic {
    return this.add({
      ...fields,
      ...this.#emptyState(entryContext),
      hasOtherPublishers: false,
      published: new Map(),
      deadLetters: new Map(),
    });
  }

  createDeadLetters(root: RootTopic, consumerName: string, owner: string, entryContext: EntryTime): DeadLetters {
    return this.add({
      kind: 'deadLetters',
      name: deadLetterTopicOf(root.name, consumerName),
      owner,
      settings: {
        ...DEFAULT_SETTINGS,
        maxBytes: root.settings.maxBytes ?? DEFAULT_DEAD_LETTER_BYTES,
        keepUnread: true,
      },
      ...this.#emptyState(entryContext),
      root,
      consumerName,
      redriveOffset: 0,
      doneOffset: 0,
    });
  }

  /** Adds a topic that is new, or comes from a snapshot. */
  add<Kind extends Topic>(topic: Kind): Kind {
    assert(!this.all.has(topic.name), `a topic was added twice: topic=${topic.name}`);
    this.all.set(topic.name, topic);
    this.ownerUsage.addTopic(topic);
    if (topic.kind === 'deadLetters') {
      topic.root.deadLetters.set(topic.consumerName, topic);
    }
    return topic;
  }

  openLog(scalars: LogScalars, segments?: readonly SegmentRow[]): TopicLog {
    return new TopicLog(this.#files, scalars, segments);
  }

  /** Returns a reader for the topic's files. No replicated state may depend on what it reads. */
  readerOf(topic: Topic): TopicReader {
    return new TopicReader(this.#files, this.#cache, topic);
  }

  configure(topic: Topic, settings: TopicSettings, nowMs: number): void {
    topic.settings = settings;
    this.expire(topic, nowMs);
    // Update the dead letters too, which inherit the ACLs and the age limit. The timer deletes the expired ones later.
    for (const dead of topic.kind === 'deadLetters' ? [] : topic.deadLetters.values()) {
      this.#afterChange(dead, nowMs);
    }
  }

  /** Deletes a topic with its consumers, its stored message ids and its dead letters. */
  delete(topic: Topic, nowMs: number): void {
    for (const consumer of topic.consumers.values()) {
      this.#removeConsumer(topic, consumer);
    }
    if (topic.kind === 'deadLetters') {
      assert(
        topic.root.consumers.get(topic.consumerName)?.kind !== 'shared',
        'cannot delete a dead-letter topic while its shared consumer exists',
      );
      topic.root.deadLetters.delete(topic.consumerName);
    } else {
      topic.deadLetters.forEach((dead) => void this.delete(dead, nowMs));
    }
    topic.delayed.update(() => []);
    this.deleteBefore(topic, topic.log.nextOffset, nowMs);
    this.#idempotencyKeys.delete({ owner: topic.owner, topicId: topic.log.scalars.topicId });
    this.ownerUsage.removeTopic(topic);
    this.all.delete(topic.name);
  }

  append(topic: Topic, records: Uint8Array, count: number, entryContext: EntryTime, publisher: Publisher = null): void {
    let rows: Uint8Array | undefined;
    for (const consumer of topic.consumers.values()) {
      // If the consumer's index is up to date, add the new messages to it now, which saves a leader entry later.
      if (consumer.kind === 'shared' && consumer.messageIndex.nextOffset === topic.log.nextOffset) {
        const capacity = Math.max(0, this.ownerUsage.indexLimitOf(consumer) - consumer.messageIndex.count);
        rows ??= indexRowsOf(records, count, entryContext.nowMs);
        consumer.messageIndex.add(rows.subarray(0, INDEX_ROW_LENGTH * capacity));
        this.ownerUsage.recountConsumer(consumer);
        if (consumer.deliveries.workers.available.size > 0) {
          this.consumersToDispatch.add(consumer);
        }
      }
    }
    const checksum = topic.log.append(records, count, entryContext, segmentLimitsOf(topic));
    this.scalars.resultHash = mixHashWord(this.scalars.resultHash, checksum);
    this.ownerUsage.onAppend(topic, publisher);
    this.#afterChange(topic, entryContext.nowMs);
  }

  /** Appends about `maxLength` bytes of due messages. A full topic takes them too, as they were acknowledged. */
  appendDue(topic: Topic, entryContext: EntryTime, maxLength: number): void {
    let length = 0;
    const due = this.scalars.diskLevel === DISK_OK ? topic.delayed.take(entryContext.nowMs) : [];
    for (const { record, publisher } of due) {
      this.append(topic, record, 1, entryContext, publisher);
      length += DELAYED_OVERHEAD_LENGTH + record.length;
      if (length >= maxLength) {
        return;
      }
    }
  }

  deleteBefore(topic: Topic, offset: number, nowMs: number): void {
    topic.log.deleteBefore(offset);
    this.onProgress(topic, nowMs);
  }

  /** Requests a leader entry to delete expired messages, as the leader must confirm their age with its own clock. */
  expire(topic: Topic, nowMs: number): void {
    if (checkAge(topic, nowMs)) {
      this.leaderEntries.request({ owner: topic.owner, topic: topic.name, consumer: null });
    }
    topic.dueMs = null;
    this.#afterChange(topic, nowMs);
  }

  /**
   * Applies the leader entry that `expire` requested.
   *
   * @param verifiedTimeMs the time against which the age of messages is measured: see `verifiedTimeMsOf`.
   * @param trim the new start of the topic, if part of the oldest segment has expired.
   */
  deleteExpired(topic: Topic, verifiedTimeMs: number, trim: Trim | null, nowMs: number): void {
    const { firstOffset } = topic.log;
    deleteByAge(topic, verifiedTimeMs);
    if (trim !== null && mayTrim(topic, trim, verifiedTimeMs)) {
      topic.log.trim(trim);
    }
    checkAge(topic, verifiedTimeMs);
    topic.dueMs = null;
    this.#afterChange(topic, nowMs, firstOffset, verifiedTimeMs);
  }

  /** Records how far cluster time is ahead of the wall clock. Reschedules messages that wait for a wall-clock time. */
  setTimeAhead(aheadMs: number, nowMs: number): void {
    const aheadChangeMs = recordTimeAhead(this.scalars, aheadMs, nowMs);
    for (const topic of aheadChangeMs === 0 ? [] : this.all.values()) {
      topic.delayed.update((each) => (each.isWallTime ? { ...each, dueMs: each.dueMs + aheadChangeMs } : each));
      this.schedule(topic, nowMs);
      for (const consumer of topic.consumers.values()) {
        if (consumer.kind === 'shared') {
          consumer.deliveries.table.shiftWallClockDueTimes(aheadChangeMs);
          this.consumersToDispatch.add(consumer);
        }
      }
    }
  }

  /** Reapplies retention after a consumer of the topic has advanced or was deleted. */
  onProgress(topic: Topic, nowMs: number): void {
    topic.isRetentionBlocked = false;
    this.#afterChange(topic, nowMs);
  }

  addConsumer<Kind extends Consumer>(topic: Topic, consumer: Kind): Kind {
    assert(!topic.consumers.has(consumer.name), `a consumer was added twice: consumer=${consumer.name}`);
    topic.consumers.set(consumer.name, consumer);
    this.sessions.add(consumer);
    this.ownerUsage.addConsumer(topic, consumer);
    return consumer;
  }

  dropConsumer(topic: Topic, consumer: Consumer, nowMs: number): void {
    this.#removeConsumer(topic, consumer);
    this.onProgress(topic, nowMs);
  }

  /** Transfers the caller's ownership of the topic, and of any of its consumers, to `newOwner`. */
  transferOwnership(topic: Topic, caller: string, newOwner: string): void {
    for (const consumer of topic.consumers.values()) {
      if (consumer.owner === caller) {
        this.ownerUsage.removeConsumer(topic, consumer);
        consumer.owner = newOwner;
        this.ownerUsage.addConsumer(topic, consumer);
      }
    }
    if (topic.owner === caller) {
      this.ownerUsage.removeTopic(topic);
      topic.owner = newOwner;
      if (topic.kind === 'messages') {
        topic.isOwnerMember = false;
      }
      this.ownerUsage.addTopic(topic);
    }
  }

  /** Makes the waiting readers of all topics recheck their permissions, because any of them may have lost access. */
  onPermissionChange(): void {
    this.permissionChangeCount++;
    this.all.forEach((topic) => void this.changed.add(topic));
  }

  /** Makes the timer visit the topic for its next delayed message, or at `retentionMs` if that is earlier. */
  schedule(topic: Topic, nowMs: number, retentionMs = Number.POSITIVE_INFINITY): void {
    const earliestMs = this.scalars.diskLevel === DISK_OK ? 0 : nowMs + DISK_RECHECK_MS;
    const dueMs = Math.min(retentionMs, Math.max(earliestMs, topic.delayed.heap.first?.dueMs ?? retentionMs));
    if (dueMs < (topic.dueMs ?? Number.POSITIVE_INFINITY)) {
      topic.dueMs = dueMs;
      this.wakeAt(dueMs);
    }
  }

  wakeAt(dueMs: number | null): void {
    this.wakeAtMs = Math.min(this.wakeAtMs, dueMs ?? this.wakeAtMs);
  }

  /** Returns a new epoch or lease number. It is at least 1000 × the time in ms, so it grows even across a restore. */
  nextToken(nowMs: number): number {
    this.scalars.lastToken = Math.max(this.scalars.lastToken + 1, 1000 * nowMs);
    return this.scalars.lastToken;
  }

  /** Deactivates the consumer instances of a closed session, and resets the credits of its workers. */
  onSessionClose(sessionId: number): DisconnectedInstance[] {
    const disconnected = this.sessions.close(sessionId);
    for (const { consumer } of disconnected) {
      this.ownerUsage.recountConsumer(consumer);
    }
    return disconnected;
  }

  #emptyState({ nowMs, logPosition }: EntryTime) {
    const topicId = ++this.scalars.lastTopicId;
    const text = `${this.scalars.memberSecret} ${topicId} ${nowMs} ${logPosition}`;
    const log = this.openLog(TopicLog.emptyScalars(topicId, Number.parseInt(digest('sha256', text).slice(0, 8), 16)));
    return {
      setBy: {},
      dueMs: null,
      isRetentionBlocked: false,
      log,
      delayed: new DelayedMessages(this.ownerUsage.delayedMemory),
      consumers: new Map(),
      consumerQuotas: new CallerQuotas(),
    };
  }

  #removeConsumer(topic: Topic, consumer: Consumer): void {
    topic.consumers.delete(consumer.name);
    this.sessions.remove(consumer);
    if (consumer.kind === 'shared') {
      this.consumersToDispatch.delete(consumer);
    }
    this.ownerUsage.removeConsumer(topic, consumer);
  }

  /**
   * Updates retention, quotas, waiting readers and the timer after a change of the topic.
   *
   * @param firstOffset the topic's first offset before the change.
   * @param verifiedTimeMs the time against which retention measures the age of messages. It is behind `nowMs` if a
   * clock is or was skewed.
   */
  #afterChange(topic: Topic, nowMs: number, firstOffset = topic.log.scalars.firstOffset, verifiedTimeMs = nowMs): void {
    deleteBySize(topic);
    if (topic.log.scalars.firstOffset !== firstOffset) {
      for (const consumer of topic.consumers.values()) {
        if (consumer.kind === 'shared' && consumer.deliveries.lowestOffset < topic.log.firstOffset) {
          this.consumersToDispatch.add(consumer);
        }
      }
    }
    this.ownerUsage.onDeletion(topic, nowMs);
    this.changed.add(topic);
    const expiryMs = nextExpiryOf(topic, verifiedTimeMs);
    // While cluster time is far ahead of the verified time, recheck every hour, as the clocks may be corrected.
    const maxDelayMs = nowMs - verifiedTimeMs > DELETION_DELAY_MS ? DELETION_DELAY_MS : Number.POSITIVE_INFINITY;
    this.schedule(
      topic,
      nowMs,
      expiryMs === null ? undefined : nowMs + Math.min(expiryMs - verifiedTimeMs, maxDelayMs),
    );
    if (topic.kind === 'deadLetters') {
      this.wakeAt(this.ownerUsage.dueMs);
    }
  }
}

function segmentLimitsOf(topic: Topic): Pick<TopicSettings, 'maxAgeMs' | 'maxBytes'> {
  if (topic.kind !== 'deadLetters') {
    return topic.settings;
  }
  const { maxAgeMs, maxBytes } = effectiveSettings(topic);
  return { maxAgeMs, maxBytes: Math.min(maxBytes ?? Number.POSITIVE_INFINITY, DEAD_LETTER_SIZING_BYTES) };
}
