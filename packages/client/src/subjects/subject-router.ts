// SPDX-License-Identifier: Apache-2.0
/** Puts each published message into the outboxes of the matching subscriptions, and enforces the limits. No I/O. */
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import { keepMessage } from '../publication/keep-message.ts';
import { MessageEncoder } from '../publication/message-encoder.ts';
import type { MessageBytes } from '../publication/message-parts.ts';
import { ByteQueue } from './byte-queue.ts';
import { check, Flag, type Frame, Kind, MAX_SUBSCRIPTIONS, writeRecordHeader } from './frames.ts';
import { type LastValue, LastValues, VALUE_OVERHEAD } from './last-values.ts';
import { LatestOutbox, OrderedOutbox } from './outbox.ts';
import { checkPattern, checkSubject } from './subject-names.ts';
import { SubjectTree } from './subject-tree.ts';
import { queuedBytesOf, type Route, type SubscriberState } from './subscriber-state.ts';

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
  /** The bytes that wait for ordered subscriptions. */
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
  readonly #values = new LastValues();
  readonly #subjectEncoder = new MessageEncoder();
  readonly #textEncoder = new MessageEncoder();
  readonly #record = new ByteQueue();
  #removalCount = 0;
  #hasPublished = false;
  #skippedMessages = 0;
  #droppedMessages = 0;

  constructor(options: RouterOptions) {
    this.#options = options;
  }

  get stats(): SubjectStats {
    const subscribers = [...this.subscribers];
    return {
      subscribers: subscribers.length,
      subscriptions: subscribers.reduce((sum, { routes }) => sum + routes.size, 0),
      queuedBytes: subscribers.reduce((sum, { queuedBytes }) => sum + queuedBytes, 0),
      keptSubjects: this.#values.keptCount,
      skippedMessages: this.#skippedMessages,
      droppedMessages: this.#droppedMessages,
    };
  }

  /** An error leaves everything as it was. */
  publish(subject: string, message: MessageBytes, isRemoved: boolean): void {
    checkSubject(subject);
    const record = this.#encode(subject, message, isRemoved);
    const values = this.#values;
    const { keepLast } = this.#options;
    let value = keepLast ? this.#keep(subject, isRemoved) : undefined;
    this.#removalCount += Number(isRemoved);
    this.#hasPublished = true;
    const found: Route[] = [];
    let full: Set<SubscriberState> | undefined;
    this.#routes.matchPatterns(subject, found);
    for (const route of found) {
      const { outbox, subscriber } = route;
      if (subscriber.tryWrite(route, record)) {
        continue;
      }
      if (outbox instanceof OrderedOutbox) {
        outbox.records.append(record.buffer, record.start, record.length);
        subscriber.queuedBytes += record.length;
        if (subscriber.queuedBytes > this.#options.maxQueuedBytes) {
          full = (full ?? new Set()).add(subscriber);
        }
      } else {
        value ??= values.set(subject, values.get(subject), record, false);
        this.#skippedMessages += outbox.add(value) ? 0 : 1;
      }
      subscriber.schedule(route);
    }
    if (value !== undefined) {
      values.release(value);
    }
    // Only now, because a subscription that starts again gets the kept values, which include this message.
    if (full !== undefined || values.unkeptBytes > this.#options.maxKeptBytes) {
      this.#shed(full ?? []);
    }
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

  #keep(subject: string, isRemoved: boolean): LastValue {
    const values = this.#values;
    const known = values.get(subject);
    const { maxKeptBytes } = this.#options;
    const keptBytes = values.keptBytes - (known?.isKept ? known.cost : 0) + this.#record.length + VALUE_OVERHEAD;
    if (!isRemoved && keptBytes > maxKeptBytes) {
      throw new AeronError(
        'INSUFFICIENT_CAPACITY',
        withFields`the kept values have reached their limit: subject=${subject} keptSubjects=${values.keptCount} maxKeptBytes=${maxKeptBytes}. Remove the subjects that have ended, or raise maxKeptBytes`,
      );
    }
    return values.set(subject, known, this.#record, !isRemoved);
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
      outbox: isLatest ? new LatestOutbox(this.#values) : new OrderedOutbox(),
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
    this.#clear(route);
    route.subscriber.routes.delete(route.id);
    this.#routes.delete(route.pattern, route);
  }

  #clear(route: Route): number {
    route.subscriber.queuedBytes -= queuedBytesOf(route);
    route.start = undefined;
    return route.outbox.clear();
  }

  /** The subscriptions that hold the most lose their messages, so that one that is not read harms no other. */
  #shed(full: Iterable<SubscriberState>): void {
    const { maxQueuedBytes, maxKeptBytes } = this.#options;
    for (const subscriber of full) {
      this.#restartLargest(
        [...subscriber.routes.values()],
        queuedBytesOf,
        () => subscriber.queuedBytes / maxQueuedBytes,
      );
    }
    if (this.#values.unkeptBytes > maxKeptBytes) {
      const all = [...this.subscribers].flatMap(({ routes }) => [...routes.values()]);
      const sizeOf = ({ outbox }: Route): number => (outbox instanceof LatestOutbox ? outbox.unkeptBytes : 0);
      this.#restartLargest(all, sizeOf, () => this.#values.unkeptBytes / maxKeptBytes);
    }
  }

  /** Frees an eighth of the limit, so that the next message does not need another search. */
  #restartLargest(routes: readonly Route[], sizeOf: (route: Route) => number, usedShare: () => number): void {
    const sized = routes.map((route) => ({ route, size: sizeOf(route) }));
    for (const { route } of sized.sort((a, b) => b.size - a.size)) {
      if (usedShare() > 7 / 8) {
        this.#droppedMessages += this.#clear(route);
        this.#start(route, Flag.GAP);
      }
    }
  }
}
