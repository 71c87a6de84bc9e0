// SPDX-License-Identifier: Apache-2.0
/** The topics of a service and their named consumers: what is replicated of them, and what retention deletes. See ADR 239. */
import { hash as digest } from 'node:crypto';
import { mix } from '@aeron/core/internal';
import {
  type ConsumerInfo,
  deadLetterTopicOf,
  EVENTS_TOPIC,
  type RetryPolicy,
  type Start,
  type TopicInfo,
  type TopicSettings,
} from '@aeron/services/internal';
import { reject, Shares } from '../../machine/budgets.ts';
import type { RowLoader, Section } from '../../machine/sections.ts';
import { Deliveries, type DeliveryRow } from './deliveries.ts';
import { BlockCache, type LogScalars, type SegmentRow, type TopicFiles, TopicLog } from './topic-log.ts';

/** Each caller has a share of these. */
export const MAX_TOPICS = 10_000;
export const MAX_CONSUMERS = 10_000;
/** A publish may have to look at each. */
export const MAX_CONSUMERS_PER_TOPIC = 1000;
/** Each deletion by age is an entry of the log, so it waits until this share of the age has passed as well. */
const AGE_SLACK = 1 / 16;

export const DEFAULT_SETTINGS: TopicSettings = {
  maxAgeMs: null,
  maxBytes: null,
  keepUnread: false,
  duplicateWindowMs: 120_000,
  access: {},
};

/** The entry of the log that is being applied. */
export interface Moment {
  readonly nowMs: number;
  readonly logPosition: number;
}

export interface TopicScalars {
  readonly memberSecret: string;
  resultHash: number;
  lastTopicId: number;
  /** The last epoch of a single consumer, or lease of a shared one. */
  lastToken: number;
  /** When the timer of the topics expires; null if it is not set. */
  topicTimerMs: number | null;
}

interface ConsumerBase {
  readonly name: string;
  readonly owner: string;
  /** The next message that nobody has got. */
  offset: number;
}

/** One instance is active. */
export interface SingleConsumer extends ConsumerBase {
  readonly kind: 'single';
  /** Where it began, or was last reset to. */
  initialOffset: number;
  /** It grows whenever another instance gets the name. Only the instance with this epoch can move the offset. */
  epoch: number;
  instance: number;
  /** That of the active instance; null while the name is free. */
  sessionId: number | null;
  /** The active instance is fenced, but has the name until it has stopped. */
  isReset: boolean;
}

/** The instances share the messages. */
export interface SharedConsumer extends ConsumerBase {
  readonly kind: 'shared';
  policy: RetryPolicy;
  deliveries: Deliveries;
  /** No deadline or wait ends earlier. */
  dueMs: number | null;
  /** The dead letters from this offset up to their `sentBackOffset` have yet to be delivered. */
  deadOffset: number;
  /** After a reset, it hands out nothing until the workers have ended what they hold. */
  isReset: boolean;
}

export type Consumer = SingleConsumer | SharedConsumer;

export interface Topic {
  readonly name: string;
  readonly owner: string;
  settings: TopicSettings;
  /** For a dead-letter topic: the end of the messages that were sent back. */
  sentBackOffset: number;
  /** For a dead-letter topic: the messages before it were sent back, and are done. */
  doneOffset: number;
  /** When retention by age looks at the topic next. */
  dueMs: number | null;
  readonly log: TopicLog;
  readonly consumers: Map<string, Consumer>;
}

type TopicRow = readonly [Omit<Topic, 'log' | 'consumers'>, LogScalars, readonly SegmentRow[]];
type ConsumerRow = SingleConsumer | (Omit<SharedConsumer, 'deliveries'> & { readonly deliveries: DeliveryRow[] });

/** The name of the topic whose dead letters a topic has, or its own. */
export function rootNameOf(name: string): string {
  return name.split('/', 1)[0] as string;
}

export function hasEvents({ name }: Topic): boolean {
  return rootNameOf(name) === EVENTS_TOPIC;
}

/** The oldest message that the consumer may still need. */
function neededOffsetOf(consumer: Consumer): number {
  return consumer.kind === 'single' || consumer.isReset
    ? consumer.offset
    : Math.min(consumer.offset, consumer.deliveries.lowestOffset);
}

export class Topics {
  readonly all = new Map<string, Topic>();
  readonly topicShares = new Shares();
  readonly consumerShares = new Shares();
  /** The topics that the present entry has changed. */
  readonly changed = new Set<Topic>();
  /** The earliest time for which the present entry needs the timer. */
  wakeAtMs = Number.POSITIVE_INFINITY;
  /** The `memoryLength` of the deliveries of all consumers. */
  deliveryMemoryLength = 0;
  readonly #files: TopicFiles;
  readonly #scalars: TopicScalars;
  readonly #cache = new BlockCache();

  constructor(files: TopicFiles, scalars: TopicScalars) {
    this.#files = files;
    this.#scalars = scalars;
  }

  sections(): Section[] {
    const topics: [string, TopicRow][] = [];
    const consumers: [string, ConsumerRow][] = [];
    for (const { log, consumers: named, ...fields } of this.all.values()) {
      topics.push([fields.name, [fields, { ...log.scalars }, log.segmentRows()]]);
      for (const each of named.values()) {
        const row = each.kind === 'single' ? { ...each } : { ...each, deliveries: each.deliveries.rows() };
        consumers.push([fields.name, row]);
      }
    }
    return [
      [['topics'], topics],
      [['consumers'], consumers],
    ];
  }

  readonly loadTopic: RowLoader<string, TopicRow> = (_, [fields, scalars, segments]) => {
    const log = new TopicLog(this.#files, this.#cache, { ...scalars, index: Uint8Array.from(scalars.index) }, segments);
    this.#add({ ...fields, log, consumers: new Map() });
  };

  readonly loadConsumer: RowLoader<string, ConsumerRow> = (name, row) => {
    const consumer = row.kind === 'single' ? row : { ...row, deliveries: new Deliveries(row.deliveries) };
    this.addConsumer(this.get(name), consumer);
  };

  /** @throws Rejection UNKNOWN_TOPIC. */
  get(name: string): Topic {
    return this.all.get(name) ?? reject('UNKNOWN_TOPIC', `there is no such topic: topic=${name}`);
  }

  deadLettersOf(topic: Topic, consumer: string): Topic | undefined {
    return this.all.get(deadLetterTopicOf(topic.name, consumer));
  }

  create(name: string, owner: string, settings: TopicSettings, { nowMs, logPosition }: Moment): Topic {
    const topicId = ++this.#scalars.lastTopicId;
    const text = `${this.#scalars.memberSecret} ${topicId} ${nowMs} ${logPosition}`;
    const scalars = TopicLog.emptyScalars(topicId, Number.parseInt(digest('sha256', text).slice(0, 8), 16));
    const log = new TopicLog(this.#files, this.#cache, scalars);
    return this.#add({
      name,
      owner,
      settings,
      sentBackOffset: 0,
      doneOffset: 0,
      dueMs: null,
      log,
      consumers: new Map(),
    });
  }

  configure(topic: Topic, settings: TopicSettings, nowMs: number): void {
    topic.settings = settings;
    for (const each of this.#withDeadLetters(topic)) {
      this.changed.add(each); // their readers may have lost their access
    }
    this.trim(topic);
    this.expire(topic, nowMs);
  }

  /** Deletes a topic with its consumers and its dead letters. */
  delete(topic: Topic): void {
    for (const each of this.#withDeadLetters(topic)) {
      for (const consumer of each.consumers.values()) {
        this.dropConsumer(each, consumer);
      }
      each.log.deleteBefore(each.log.nextOffset);
      this.all.delete(each.name);
      this.topicShares.add(each.owner, -1);
      this.changed.add(each);
    }
  }

  append(topic: Topic, records: Uint8Array, count: number, moment: Moment): void {
    const checksum = topic.log.append(records, count, moment, topic.settings);
    this.#scalars.resultHash = mix(this.#scalars.resultHash, checksum);
    this.changed.add(topic);
    this.trim(topic);
    if (topic.dueMs === null) {
      this.#planExpiry(topic, moment.nowMs);
    }
  }

  /** Whether the topic is beyond its size, and a consumer lacks its oldest segment. */
  isFull(topic: Topic): boolean {
    const { log, settings } = topic;
    return log.length > (settings.maxBytes ?? log.length) && this.#keptOffset(topic) < log.oldestSegmentEnd;
  }

  /** Retention by size. It never deletes the newest segment. */
  trim(topic: Topic): void {
    const { log, settings } = topic;
    while (
      log.length > (settings.maxBytes ?? log.length) &&
      log.oldestSegmentEnd < log.nextOffset &&
      !this.isFull(topic)
    ) {
      log.deleteBefore(log.oldestSegmentEnd);
    }
  }

  /** Retention by age. */
  expire(topic: Topic, nowMs: number): void {
    const { log, settings } = topic;
    if (settings.maxAgeMs !== null && !log.isEmpty) {
      log.deleteBefore(Math.min(log.offsetAt(nowMs - settings.maxAgeMs), this.#keptOffset(topic)));
      this.changed.add(topic);
    }
    this.#planExpiry(topic, nowMs);
  }

  addConsumer(topic: Topic, consumer: Consumer): void {
    topic.consumers.set(consumer.name, consumer);
    this.consumerShares.add(consumer.owner, 1);
    this.deliveryMemoryLength += consumer.kind === 'shared' ? consumer.deliveries.memoryLength : 0;
  }

  dropConsumer(topic: Topic, consumer: Consumer): void {
    topic.consumers.delete(consumer.name);
    this.consumerShares.add(consumer.owner, -1);
    this.deliveryMemoryLength -= consumer.kind === 'shared' ? consumer.deliveries.memoryLength : 0;
    this.changed.add(topic);
  }

  /** An epoch or a lease. It begins at the time, so that it also grows across a restore. */
  nextToken(nowMs: number): number {
    this.#scalars.lastToken = Math.max(this.#scalars.lastToken + 1, 1000 * nowMs);
    return this.#scalars.lastToken;
  }

  /** Frees the names of the instances that were connected through this session. */
  onSessionClose(sessionId: number): void {
    for (const topic of this.all.values()) {
      for (const consumer of topic.consumers.values()) {
        if (consumer.kind === 'single' && consumer.sessionId === sessionId) {
          consumer.sessionId = null;
          this.changed.add(topic);
        }
      }
    }
  }

  /** @param nowMs for the lag. Only one member may use its own clock for it. */
  consumerInfo(topic: Topic, consumer: Consumer, nowMs: number): ConsumerInfo {
    const { log } = topic;
    const { name, kind } = consumer;
    const offset = neededOffsetOf(consumer);
    const dead = this.deadLettersOf(topic, name);
    const oldestOffset = Math.max(offset, log.firstOffset);
    const sentBackCount = kind === 'shared' ? (dead?.sentBackOffset ?? 0) - consumer.deadOffset : 0;
    return {
      topic: topic.name,
      name,
      kind,
      offset,
      lagMessages:
        log.nextOffset - consumer.offset + sentBackCount + (kind === 'shared' ? consumer.deliveries.count : 0),
      lagMs: oldestOffset < log.nextOffset ? Math.max(0, nowMs - log.batchAt(oldestOffset).timeMs) : 0,
      isActive: kind === 'single' ? consumer.sessionId !== null : consumer.deliveries.isHeld,
      hasLostMessages: offset < log.firstOffset,
      deadLetterCount: dead === undefined ? 0 : deadLetterCountOf(dead),
    };
  }

  #add(topic: Topic): Topic {
    this.all.set(topic.name, topic);
    this.topicShares.add(topic.owner, 1);
    return topic;
  }

  #planExpiry(topic: Topic, nowMs: number): void {
    const { log, settings } = topic;
    const ageMs = settings.maxAgeMs;
    topic.dueMs =
      ageMs === null || log.isEmpty
        ? null
        : Math.max(log.scalars.firstTimeMs + ageMs, nowMs) + Math.ceil(AGE_SLACK * ageMs);
    this.wakeAtMs = Math.min(this.wakeAtMs, topic.dueMs ?? this.wakeAtMs);
  }

  #withDeadLetters(topic: Topic): Topic[] {
    return [topic, ...[...this.all.values()].filter(({ name }) => name.startsWith(`${topic.name}/`))];
  }

  /** Retention deletes nothing from this offset on. */
  #keptOffset({ consumers, doneOffset, name, sentBackOffset, settings }: Topic): number {
    const keepsLetters = name.includes('/') && (settings.keepUnread || sentBackOffset > doneOffset);
    let offset = keepsLetters ? doneOffset : Number.POSITIVE_INFINITY;
    for (const consumer of settings.keepUnread ? consumers.values() : []) {
      offset = Math.min(offset, neededOffsetOf(consumer));
    }
    return offset;
  }
}

export function deadLetterCountOf({ log, sentBackOffset }: Topic): number {
  return log.nextOffset - Math.max(log.firstOffset, sentBackOffset);
}

export function topicInfo({ name, owner, settings, log, sentBackOffset }: Topic): TopicInfo {
  const { firstOffset, nextOffset, length: bytes } = log;
  return { name, owner, ...settings, firstOffset, nextOffset, bytes, ...(name.includes('/') && { sentBackOffset }) };
}

/**
 * The offset at which a loop or a new consumer begins. It never passes over a message without an error.
 *
 * @throws Rejection MESSAGES_GONE, HISTORY_CHANGED or INVALID_INPUT.
 */
export function locate(topic: Topic, from: Start, consumer: string | null = null): number {
  const { log, name } = topic;
  if (typeof from === 'string') {
    return from === 'start' ? log.firstOffset : log.nextOffset;
  }
  if ('timeMs' in from) {
    return from.timeMs > log.scalars.deletedTimeMs
      ? log.offsetAt(from.timeMs)
      : rejectGone(topic, `timeMs=${from.timeMs}`, consumer);
  }
  const { offset, fingerprint } = from;
  const facts = `topic=${name} offset=${offset} nextOffset=${log.nextOffset}`;
  if (offset < log.firstOffset) {
    rejectGone(topic, `offset=${offset}`, consumer);
  }
  if (fingerprint !== undefined && (offset > log.nextOffset || fingerprint !== log.placeAt(offset).fingerprint)) {
    const cause = 'The cluster was restored, the topic was made anew, or the checkpoint is of another topic';
    const advice =
      consumer === null
        ? 'To go on, read from "start", "now" or a time'
        : 'To go on, delete your checkpoint if you store one, reset the consumer to a time or the start, and run it again';
    reject('HISTORY_CHANGED', `the topic has other messages before this place: ${facts}. ${cause}. ${advice}`);
  }
  return offset <= log.nextOffset ? offset : reject('INVALID_INPUT', `the offset is beyond the end: ${facts}`);
}

export function rejectGone({ name, log }: Topic, wanted: string, consumer: string | null): never {
  const facts = `topic=${name}${consumer === null ? '' : ` consumer=${consumer}`} ${wanted} firstOffset=${log.firstOffset}`;
  const advice =
    consumer === null
      ? 'read from "start"'
      : 'delete your checkpoint if you store one, and reset the consumer to "start" with resetConsumer or aeron-topics reset';
  return reject('MESSAGES_GONE', `retention has deleted unread messages: ${facts}. To go on with a gap, ${advice}`);
}
