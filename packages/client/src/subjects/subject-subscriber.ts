// SPDX-License-Identifier: Apache-2.0
/** The subscribing side of subjects, as applications use it. See docs/internals/transport.md#subjects. */
import { EventEmitter } from 'node:events';
import { AeronError, ConfigurationError } from '@aeron/core';
import {
  checkArgument,
  checkOptions,
  Expect,
  NS_PER_MS,
  onAbort,
  pickWaitOptions,
  realTime,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import { timeoutOptionMs } from '../waiting/arguments.ts';
import { closedError } from '../waiting/client-guard.ts';
import { emitSafely } from '../waiting/emit-safely.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { Feed, type Interest } from './feed.ts';
import { checkRecords, type Frame, Kind, MAX_SUBSCRIPTIONS } from './frames.ts';
import { type LinkListener, PublisherLink } from './publisher-link.ts';
import { subjectChannels } from './subject-channels.ts';
import { checkPattern, mqttHint } from './subject-names.ts';
import { type SubjectCallbacks, SubjectSubscription } from './subject-subscription.ts';

const CHECK_INTERVAL_MS = 100;
/** A longer pause between two checks is this process's own, and says nothing about a publisher. */
const MAX_ELAPSED_MS = 500;

/** Options of a {@link SubjectSubscriber}. */
export interface SubjectSubscriberOptions extends WaitOptions {
  /**
   * Reads one publisher at a time: the first of the list that is reachable, until it disconnects. Each change is a gap.
   * Default false: a subscription merges all publishers.
   */
  readonly failover?: boolean;
}

/** Options of `subscribe`. The signal also ends the subscription later, and its loop then throws the reason. */
export interface SubscribeOptions extends WaitOptions, SubjectCallbacks {
  /** Whether a slow reader gets only the newest value of each subject. Default false: every message, in order. */
  readonly latest?: boolean;
}

/** The events of a {@link SubjectSubscriber}. They alternate for each publisher, also for a standby. */
export interface SubjectSubscriberEvents {
  connected: [channel: string];
  /** The publisher has closed, has left the list, or has sent no heartbeat for about 2.5 s. */
  disconnected: [channel: string];
}

const SUBSCRIBE_OPTIONS = {
  ...WAIT_OPTIONS,
  latest: Expect.boolean,
  onGap: Expect.function,
  onCaughtUp: Expect.function,
};

interface Entry extends Interest {
  readonly subscription: SubjectSubscription;
  /** Set until `subscribe` settles. */
  call: PromiseWithResolvers<SubjectSubscription> | undefined;
}

/** Subscribes to the subjects of one or more publishers. It keeps the process alive while it has a subscription. */
export class SubjectSubscriber extends EventEmitter<SubjectSubscriberEvents> {
  readonly #aeron: StreamOpener;
  readonly #conductor: ClientConductor;
  readonly #streamId: number;
  readonly #hasFailover: boolean;
  readonly #entries = new Map<number, Entry>();
  readonly #listener: LinkListener = {
    onNewConnection: (link) => this.#forEachFeed(link, (feed) => feed.subscribe()),
    onFrame: (link, frame) => this.#onFrame(link, frame),
    onChange: () => this.#update(),
    onLost: (link) => this.#forEachFeed(link, (feed) => feed.onLost()),
  };
  #links: readonly PublisherLink[] = [];
  /** The links whose last event was `connected`. */
  #connected = new Set<PublisherLink>();
  /** The link that is read with `failover`. */
  #active: PublisherLink | undefined;
  #timer: unknown;
  #checkedNs: number;
  #lastId = 0;
  #isClosed = false;

  private constructor(aeron: StreamOpener, conductor: ClientConductor, streamId: number, hasFailover: boolean) {
    super();
    this.#aeron = aeron;
    this.#conductor = conductor;
    this.#streamId = streamId;
    this.#hasFailover = hasFailover;
    this.#checkedNs = conductor.config.platform.clock.nanoTime();
  }

  /** @internal For `Aeron.addSubjectSubscriber`. */
  static async open(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channels: string | readonly string[],
    streamId: number,
    options: SubjectSubscriberOptions,
  ): Promise<SubjectSubscriber> {
    checkOptions('options', options, { ...WAIT_OPTIONS, failover: Expect.boolean });
    const subscriber = new SubjectSubscriber(aeron, conductor, streamId, options.failover === true);
    subscriber.#links = subscriber.#linksFor(channels);
    if (subscriber.#links.length === 0) {
      throw new ConfigurationError('a subscriber needs the channel of at least one publisher: channels=[]');
    }
    try {
      // One link is enough, because the lookup of another's name may take long.
      await Promise.any(subscriber.#links.map((link) => link.open(pickWaitOptions(options))));
    } catch (error) {
      subscriber.close();
      throw (error as AggregateError).errors[0];
    }
    subscriber.#scheduleCheck();
    return subscriber;
  }

  /** Whether the subscriber or its client was closed. */
  get isClosed(): boolean {
    return this.#isClosed || !this.#conductor.callbacks.guard.isActive;
  }

  /** Whether all publishers are connected, or with `failover` one of them. */
  get isConnected(): boolean {
    const neededCount = this.#hasFailover ? 1 : Math.max(this.#links.length, 1);
    return !this.isClosed && this.#connected.size >= neededCount;
  }

  /**
   * Replaces the list of publishers, which may be empty. Those that stay keep their connections. The subscriptions get
   * the kept values of a new publisher, and keep the unread messages of one that leaves.
   *
   * @throws ConfigurationError; AeronError INVALID_ARGUMENT, INVALID_URI, CLOSED. The list is then unchanged.
   */
  setPublishers(channels: string | readonly string[]): void {
    if (this.isClosed) {
      throw this.#closedError();
    }
    const links = this.#linksFor(channels);
    const added = new Set(links).difference(new Set(this.#links));
    for (const link of new Set(this.#links).difference(new Set(links))) {
      const successor = links.find((each) => each.channels.address === link.channels.address);
      link.close();
      this.#active = this.#active === link ? successor : this.#active;
      this.#forEachFeed(link, (feed) => (successor || this.#hasFailover ? feed.moveTo(successor) : feed.retire()));
    }
    this.#links = links;
    for (const entry of this.#hasFailover ? [] : this.#entries.values()) {
      const feeds = entry.subscription.feeds.filter(({ source, isEmpty }) => source !== undefined || !isEmpty);
      for (const link of added) {
        // A publisher's unread messages stay ahead of its new ones.
        const feed = feeds.find(({ channel }) => channel === link.channel);
        if (feed === undefined) {
          feeds.push(new Feed(entry, link));
        } else {
          feed.moveTo(link);
        }
      }
      entry.subscription.feeds = feeds;
    }
    for (const link of added) {
      link.setAwaited(this.#entries.size > 0);
      link.open().catch(() => undefined); // The link tries again, and reports PUBLISHER_UNREACHABLE with the cause.
    }
    this.#update();
  }

  /**
   * Subscribes to the subjects that match a pattern. It resolves when the reachable publishers, at least one, have
   * confirmed the pattern, so no later message is missed. A publisher that does not respond gets 1 s from when it was
   * listed. If it connects later, and messages are missing, the subscription gets a gap.
   *
   * @param pattern a subject, in which `*` stands for one token, and a final `>` for one or more.
   * @throws AeronError INVALID_ARGUMENT; INSUFFICIENT_CAPACITY past 100,000 subscriptions; CLOSED; TIMEOUT if
   * `timeoutMs` is set; the signal's reason.
   */
  async subscribe(pattern: string, options: SubscribeOptions = {}): Promise<SubjectSubscription> {
    await this.#conductor.waitSchedule.yielder.yieldIfDue();
    checkPattern(pattern);
    checkOptions('options', options, SUBSCRIBE_OPTIONS);
    const timeoutMs = timeoutOptionMs(options) ?? Number.POSITIVE_INFINITY;
    options.signal?.throwIfAborted();
    if (this.isClosed) {
      throw this.#closedError();
    }
    if (this.#entries.size >= MAX_SUBSCRIPTIONS) {
      const text = withFields`the subscriber has too many subscriptions: pattern=${pattern} limit=${MAX_SUBSCRIPTIONS}. Close some, or use a wildcard`;
      throw new AeronError('INSUFFICIENT_CAPACITY', text);
    }
    const hint = mqttHint(pattern);
    if (hint !== undefined) {
      this.#conductor.callbacks.warn(hint);
    }
    const call = Promise.withResolvers<SubjectSubscription>();
    const entry = this.#add(pattern, options, call);
    if (timeoutMs === Number.POSITIVE_INFINITY) {
      return await call.promise;
    }
    const { scheduler } = this.#conductor.config.platform;
    const onTimeout = (): void => {
      const waiting = this.#links.filter((link) => !feedOf(entry, link)?.hasStarted).map(({ channel }) => channel);
      const text = withFields`subject publishers have not confirmed the pattern: pattern=${pattern} channels=${waiting.join(' ')} streamId=${this.#streamId} timeoutMs=${timeoutMs}`;
      this.#fail(entry, new AeronError('TIMEOUT', text));
    };
    const timer = scheduler.after(timeoutMs, onTimeout, false);
    return await call.promise.finally(() => scheduler.cancel(timer));
  }

  /** Closes the subscriber and all its subscriptions. Idempotent. */
  close(): void {
    const { closeReason } = this.#conductor;
    this.#isClosed = true;
    this.#conductor.config.platform.scheduler.cancel(this.#timer);
    for (const link of this.#links) {
      link.close();
    }
    for (const entry of this.#entries.values()) {
      if (closeReason === undefined && entry.call === undefined) {
        entry.subscription.close();
      } else {
        this.#fail(entry, closeReason ?? this.#closedError());
      }
    }
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** Keeps the links that exist. */
  #linksFor(channels: string | readonly string[]): PublisherLink[] {
    checkArgument('channels', channels, Expect.either(Expect.text, Expect.listOf(Expect.text)));
    const list = [channels].flat();
    const newLink = (channel: string): PublisherLink =>
      new PublisherLink(
        this.#aeron,
        this.#conductor,
        channel,
        subjectChannels(channel, this.#streamId),
        this.#listener,
      );
    const links = list.map((channel) => this.#links.find((link) => link.channel === channel) ?? newLink(channel));
    if (new Set(links.map((link) => link.channels.address)).size < links.length) {
      throw new ConfigurationError(
        withFields`a subscriber needs each publisher's channel once: channels=${list.join(' ')}`,
      );
    }
    return links;
  }

  #add(pattern: string, options: SubscribeOptions, call: Entry['call']): Entry {
    do {
      this.#lastId = (this.#lastId + 1) >>> 0;
    } while (this.#entries.has(this.#lastId));
    const id = this.#lastId;
    const { latest: isLatest = false, signal } = options;
    const removeAbortListener = onAbort(signal, () => this.#fail(entry, signal?.reason));
    const subscription = new SubjectSubscription(pattern, options, this.#conductor.waitSchedule.yielder, () => {
      removeAbortListener();
      this.#entries.delete(id);
      for (const feed of subscription.feeds) {
        feed.moveTo(undefined);
      }
      this.#updateAwaited();
    });
    const entry: Entry = { id, pattern, isLatest, subscription, call };
    this.#entries.set(id, entry);
    subscription.feeds = (this.#hasFailover ? [this.#active] : this.#links).map((link) => new Feed(entry, link));
    this.#updateAwaited();
    return entry;
  }

  #updateAwaited(): void {
    for (const link of this.#links) {
      link.setAwaited(this.#entries.size > 0);
    }
    if (this.#entries.size === 1) {
      this.#scheduleCheck();
    }
  }

  /** The timer keeps the process alive between two attempts. */
  #scheduleCheck(): void {
    const { scheduler, clock } = this.#conductor.config.platform;
    const delayMs = Math.max(0, CHECK_INTERVAL_MS - (clock.nanoTime() - this.#checkedNs) / NS_PER_MS);
    scheduler.cancel(this.#timer);
    this.#timer = this.#isClosed ? undefined : scheduler.after(delayMs, this.#check, this.#entries.size > 0);
  }

  readonly #check = (): void => {
    const nowNs = this.#conductor.config.platform.clock.nanoTime();
    const elapsedMs = Math.min((nowNs - this.#checkedNs) / NS_PER_MS, MAX_ELAPSED_MS);
    this.#checkedNs = nowNs;
    if (this.isClosed) {
      this.close();
      return;
    }
    for (const link of this.#links) {
      link.check(elapsedMs);
    }
    this.#scheduleCheck();
  };

  #onFrame(link: PublisherLink, frame: Frame): void {
    const entry = this.#entries.get(frame.id);
    const feed = entry && feedOf(entry, link);
    if (entry === undefined || feed === undefined) {
      return; // It has closed, or has left this publisher, while the frame was on its way.
    }
    if (frame.kind === Kind.RECORDS) {
      checkRecords(frame);
      feed.onRecords(frame);
    } else if (frame.kind === Kind.PART) {
      feed.onPart(frame);
    } else {
      feed.onStart(frame);
      resolveIfStarted(entry);
    }
    entry.subscription.wake();
  }

  /** Draws all conclusions from the states of the links. */
  #update(): void {
    if (this.isClosed) {
      this.close();
      return;
    }
    const connected = new Set(this.#links.filter(({ isConnected }) => isConnected));
    this.#announce('disconnected', this.#connected.difference(connected));
    this.#announce('connected', connected.difference(this.#connected));
    this.#connected = connected;
    const previous = this.#active;
    if (this.#hasFailover && !previous?.isConnected) {
      // The first choice waits for the publishers that are listed earlier, so that all subscribers agree.
      const next = this.#links.find((link) => (previous === undefined ? !link.isAbsent : link.isConnected));
      this.#active = next?.isConnected ? next : previous;
    }
    for (const entry of this.#entries.values()) {
      if (this.#active !== previous) {
        feedOf(entry, previous)?.moveTo(this.#active);
      }
      resolveIfStarted(entry);
      entry.subscription.wake();
    }
  }

  /** Emits later, so that a listener may change the list, or close the subscriber. */
  #announce(event: keyof SubjectSubscriberEvents, links: Iterable<PublisherLink>): void {
    const onError = (error: unknown): void => this.#conductor.callbacks.reportError(error);
    for (const { channel } of links) {
      realTime.queueMicrotask(
        () => this.isClosed || emitSafely<SubjectSubscriberEvents, typeof event>(this, onError, event, channel),
      );
    }
  }

  #forEachFeed(link: PublisherLink, action: (feed: Feed) => void): void {
    for (const entry of this.#entries.values()) {
      const feed = feedOf(entry, link);
      if (feed !== undefined) {
        action(feed);
        entry.subscription.wake();
      }
    }
  }

  #fail({ call, subscription }: Entry, reason: unknown): void {
    call?.reject(reason);
    subscription.fail(reason);
  }

  #closedError(): Error {
    return closedError('the subject subscriber is closed', this.#conductor.closeReason);
  }
}

function feedOf({ subscription }: Entry, link: PublisherLink | undefined): Feed | undefined {
  return subscription.feeds.find(({ source }) => source === link);
}

/** From then on, the application expects the messages of the absent publishers too. */
function resolveIfStarted(entry: Entry): void {
  const { feeds } = entry.subscription;
  const waiting = feeds.filter(({ hasStarted }) => !hasStarted);
  if (waiting.length < feeds.length && waiting.every(({ source }) => source?.isAbsent !== false)) {
    entry.call?.resolve(entry.subscription);
    entry.call = undefined;
  }
  for (const feed of entry.call === undefined ? waiting : []) {
    feed.isLate ||= feed.source?.isAbsent === true;
  }
}
