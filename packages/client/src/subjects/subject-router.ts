// SPDX-License-Identifier: Apache-2.0
/** Puts each published message into the outboxes of the matching subscriptions, and enforces the limits. No I/O. */
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { keepMessage } from '../publication/keep-message.ts';
import { MessageEncoder } from '../publication/message-encoder.ts';
import type { MessageBytes } from '../publication/message-parts.ts';
import { ByteQueue } from './byte-queue.ts';
import { Chunk, type MemoryAccount } from './chunk.ts';
import { check, Flag, type Frame, Kind, MAX_SUBSCRIPTIONS, writeRecordHeader } from './frames.ts';
import { LastValues } from './last-values.ts';
import { LatestOutbox, OrderedOutbox } from './outbox.ts';
import { checkPattern, checkSubject } from './subject-names.ts';
import { SubjectTree } from './subject-tree.ts';
import type { Route, SubscriberState } from './subscriber-state.ts';

/** The queues of all subscribers together take at most as much memory as this many full ones. */
const FULL_QUEUE_COUNT = 4;

export interface RouterOptions {
  readonly keepLast: boolean;
  readonly maxMessageLength: number;
  readonly maxQueuedBytes: number;
  readonly maxKeptBytes: number;
  readonly initialEpoch: number;
}

/** The state of a subject publisher. Its counters have the same values. */
export interface SubjectStats {
  /** The connected subscribers. */
  readonly subscribers: number;
  /** The subscriptions of all subscribers. */
  readonly subscriptions: number;
  /** The memory of the messages that wait for ordered subscriptions, which share one copy. */
  readonly queuedBytes: number;
  /** The subjects whose last value is kept. */
  readonly keptSubjects: number;
  /** The values that were replaced by a newer one before they were sent, counted for each `latest` subscription. */
  readonly skippedMessages: number;
  /** The messages that were discarded because a queue was full, counted for each subscription. */
  readonly droppedMessages: number;
}

export class SubjectRouter {
  readonly subscribers = new Set<SubscriberState>();
  readonly #options: RouterOptions;
  readonly #routes = new SubjectTree<Route>();
  readonly #values: LastValues;
  readonly #queued: MemoryAccount = { bytes: 0 };
  readonly #subjectEncoder = new MessageEncoder();
  readonly #textEncoder = new MessageEncoder();
  readonly #record = new ByteQueue();
  #removalCount = 0;
  #hasPublished = false;
  #skippedMessages = 0;
  #droppedMessages = 0;

  constructor(options: RouterOptions) {
    this.#options = options;
    this.#values = new LastValues(options.maxKeptBytes);
  }

  get stats(): SubjectStats {
    const subscribers = [...this.subscribers];
    return {
      subscribers: subscribers.length,
      subscriptions: subscribers.reduce((sum, { routes }) => sum + routes.size, 0),
      queuedBytes: this.#queued.bytes,
      keptSubjects: this.#values.count,
      skippedMessages: this.#skippedMessages,
      droppedMessages: this.#droppedMessages,
    };
  }

  /** An error leaves everything as it was. */
  publish(subject: string, message: MessageBytes, isRemoved: boolean): void {
    checkSubject(subject);
    const record = this.#encode(subject, message, isRemoved);
    const values = this.#values;
    let value: Chunk | undefined;
    if (isRemoved) {
      values.delete(subject);
      this.#removalCount++;
    } else if (this.#options.keepLast) {
      value = values.set(subject, record);
    }
    this.#hasPublished = true;
    const found: Route[] = [];
    let behind: Route[] | undefined;
    this.#routes.matchPatterns(subject, found);
    for (const route of found) {
      const { outbox, subscriber } = route;
      if (outbox instanceof LatestOutbox) {
        value ??= new Chunk(record.length, values.unkept).append(record);
        this.#skippedMessages += Number(outbox.add(subject, value, isRemoved));
        subscriber.schedule(route);
      } else if (!subscriber.tryWrite(route, record)) {
        behind ??= [];
        behind.push(route);
      }
    }
    // The limits come last, because a subscription that starts again gets the kept values, which include this message.
    if (behind !== undefined) {
      this.#enqueue(record, behind);
    }
    this.#limit(values.unkept, this.#options.maxKeptBytes);
  }

  /** Handles a frame of a subscriber. @throws AeronError if it is invalid. */
  onFrame(subscriber: SubscriberState, frame: Frame): void {
    const route = subscriber.routes.get(frame.id);
    if (frame.kind === Kind.CREDIT) {
      if (route !== undefined) {
        route.credit += frame.value;
        subscriber.schedule(route);
      }
      return;
    }
    check(frame.kind === Kind.SUBSCRIBE || frame.kind === Kind.UNSUBSCRIBE, 'kind', frame.kind);
    if (route !== undefined) {
      this.#unsubscribe(route);
    }
    if (frame.kind === Kind.SUBSCRIBE) {
      this.#subscribe(subscriber, frame);
    }
  }

  remove(subscriber: SubscriberState): void {
    this.subscribers.delete(subscriber);
    for (const route of subscriber.routes.values()) {
      this.#unsubscribe(route);
    }
  }

  #encode(subject: string, message: MessageBytes, isRemoved: boolean): ByteQueue {
    const bytes = message instanceof Uint8Array ? message : keepMessage(message);
    const length = typeof bytes === 'string' ? Buffer.byteLength(bytes) : bytes.length;
    const { maxMessageLength } = this.#options;
    if (length > maxMessageLength) {
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`the message is too long: subject=${subject} length=${length} maxMessageLength=${maxMessageLength}. Raise term-length in the publisher's channel`,
      );
    }
    const record = this.#record;
    const subjectLength = this.#subjectEncoder.encode(subject);
    record.skip(record.length);
    writeRecordHeader(record, subjectLength, length, isRemoved);
    record.append(this.#subjectEncoder.buffer, 0, subjectLength);
    if (typeof bytes === 'string') {
      this.#textEncoder.encode(bytes);
      record.append(this.#textEncoder.buffer, 0, length);
    } else {
      record.appendArray(bytes, length);
    }
    return record;
  }

  #enqueue(record: ByteQueue, routes: readonly Route[]): void {
    const { maxQueuedBytes } = this.#options;
    OrderedOutbox.share(
      record,
      routes.map(({ outbox }) => outbox as OrderedOutbox),
    );
    for (const route of routes) {
      const { subscriber } = route;
      subscriber.schedule(route);
      if (subscriber.queuedBytes > maxQueuedBytes) {
        this.#restartLargest([subscriber], this.#queued, () => subscriber.queuedBytes / maxQueuedBytes);
      }
    }
    this.#limit(this.#queued, FULL_QUEUE_COUNT * maxQueuedBytes);
  }

  #subscribe(subscriber: SubscriberState, { id, flags, value, buffer, bodyOffset, bodyLength }: Frame): void {
    const pattern = buffer.getUtf8(bodyOffset, bodyLength);
    checkPattern(pattern);
    check(subscriber.routes.size < MAX_SUBSCRIPTIONS, 'subscriptions', subscriber.routes.size);
    const isLatest = (flags & Flag.LATEST) !== 0;
    const route: Route = {
      subscriber,
      id,
      pattern,
      outbox: isLatest ? new LatestOutbox() : new OrderedOutbox(subscriber, this.#queued),
      isLatest,
      credit: isLatest ? 1 : value,
      start: undefined,
      isScheduled: false,
    };
    this.#routes.add(pattern, route);
    subscriber.routes.set(id, route);
    this.#start(route, this.#hasPublished ? 0 : Flag.FIRST);
  }

  #start(route: Route, flags: number): void {
    const kept = this.#values.matching(route.pattern);
    route.outbox.start(kept);
    const epoch = this.#options.initialEpoch + this.#removalCount;
    route.start = { flags: flags | (this.#options.keepLast ? Flag.KEEPS_LAST : 0), keptCount: kept.length, epoch };
    route.subscriber.schedule(route);
  }

  #unsubscribe(route: Route): void {
    route.outbox.clear();
    route.start = undefined;
    route.subscriber.routes.delete(route.id);
    this.#routes.delete(route.pattern, route);
  }

  #limit(account: MemoryAccount, maxBytes: number): void {
    if (account.bytes > maxBytes) {
      this.#restartLargest([...this.subscribers], account, () => account.bytes / maxBytes);
    }
  }

  /**
   * The subscriptions that hold the most lose their messages, so that one that is not read harms no other. It frees an
   * eighth of the limit, so that the next message does not need another search.
   */
  #restartLargest(subscribers: readonly SubscriberState[], account: MemoryAccount, usedShare: () => number): void {
    const routes = subscribers.flatMap((subscriber) => [...subscriber.routes.values()]);
    const sized = routes.map((route) => ({ route, size: route.outbox.costIn(account) }));
    for (const { route } of sized.sort((a, b) => b.size - a.size)) {
      if (usedShare() > 7 / 8) {
        const count = route.outbox.clear();
        this.#droppedMessages += count;
        route.subscriber.droppedMessages += count;
        this.#start(route, Flag.GAP);
      }
    }
  }
}
