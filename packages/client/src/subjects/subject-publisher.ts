// SPDX-License-Identifier: Apache-2.0
/** The publishing side of subjects, as applications use it. See docs/internals/transport.md#subjects. */
import { computeMaxMessageLength } from '@aeron/codecs/internal';
import { AeronError } from '@aeron/core';
import {
  checkOptions,
  Expect,
  pickWaitOptions,
  type Size,
  toByteCount,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { Handover } from '../conductor/delivery-tracker.ts';
import type { MessageBytes } from '../publication/message-parts.ts';
import type { StreamOpener } from '../requests/stream-opener.ts';
import { closedError } from '../waiting/client-guard.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { WakeSource } from '../waiting/wait-schedule.ts';
import { waitFor } from '../waiting/waiter.ts';
import { RECORD_HEADER_LENGTH } from './frames.ts';
import { PublisherStart } from './publisher-start.ts';
import { type SubjectChannels, subjectChannels } from './subject-channels.ts';
import { SubjectCounters } from './subject-counters.ts';
import { MAX_SUBJECT_LENGTH } from './subject-names.ts';
import { SubjectRouter, type SubjectStats } from './subject-router.ts';
import { SubjectServer } from './subject-server.ts';
import { BATCH_OVERHEAD } from './subscriber-state.ts';

const MIB = 1024 * 1024;
const SWEEP_INTERVAL_MS = 250;
const RESOLVED = Promise.resolve();

/** Options of a {@link SubjectPublisher}. */
export interface SubjectPublisherOptions extends WaitOptions {
  /** Keeps the last value of each subject until `remove`. A new subscription gets these values first. Default false. */
  readonly keepLast?: boolean;
  /**
   * The most memory that waits for one subscriber, before a reader gets STREAM_GAP. All subscribers together may take
   * four times as much. Default 64 MiB, at most 512 MiB.
   */
  readonly maxQueuedBytes?: Size;
  /** The most memory that the kept values take. Each needs about 1 KiB more than its length. Default 256 MiB. */
  readonly maxKeptBytes?: Size;
}

/** Sends each subscriber the messages whose subjects match its patterns. It keeps the process alive. */
export class SubjectPublisher {
  /** The longest message in bytes. It is slightly less than an eighth of the term length. */
  readonly maxMessageLength: number;
  readonly #conductor: ClientConductor;
  readonly #channels: SubjectChannels;
  readonly #router: SubjectRouter;
  readonly #server: SubjectServer;
  readonly #resources = new DisposableStack();
  readonly #progress: WakeSource;
  /** `waitForReaders` waits while more than this is queued for a subscriber. */
  readonly #highWaterMark: number;
  #sweepTimer: unknown;
  #closing: Promise<void> | undefined;

  private constructor(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channels: SubjectChannels,
    { keepLast = false, maxQueuedBytes: queueLimit = 64 * MIB, maxKeptBytes = 256 * MIB }: SubjectPublisherOptions,
  ) {
    const maxQueuedBytes = toByteCount('maxQueuedBytes', queueLimit);
    const overhead = BATCH_OVERHEAD + RECORD_HEADER_LENGTH + MAX_SUBJECT_LENGTH;
    this.maxMessageLength = Math.min(computeMaxMessageLength(channels.termLength), maxQueuedBytes >> 1) - overhead;
    this.#conductor = conductor;
    this.#channels = channels;
    this.#highWaterMark = Math.min(MIB, maxQueuedBytes / 4);
    this.#router = new SubjectRouter({
      keepLast,
      maxMessageLength: this.maxMessageLength,
      maxQueuedBytes,
      maxKeptBytes: toByteCount('maxKeptBytes', maxKeptBytes),
      initialEpoch: conductor.config.platform.host.randomInt32(),
    });
    this.#server = new SubjectServer(aeron, conductor, channels, this.#router);
    this.#progress = new WakeSource(conductor.waitSchedule);
    this.#server.onProgress = () => this.#progress.notify();
  }

  /** @internal For `Aeron.addSubjectPublisher`. */
  static async open(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channel: string,
    streamId: number,
    options: SubjectPublisherOptions,
  ): Promise<SubjectPublisher> {
    const channels = subjectChannels(channel, streamId);
    checkOptions('options', options, {
      ...WAIT_OPTIONS,
      keepLast: Expect.boolean,
      maxQueuedBytes: Expect.size(4096, 512 * MIB),
      maxKeptBytes: Expect.size(4096),
    });
    const publisher = new SubjectPublisher(aeron, conductor, channels, options);
    try {
      await publisher.#listen(aeron, channel, pickWaitOptions(options));
      return publisher;
    } catch (error) {
      publisher.#release();
      throw error;
    }
  }

  /** Whether the publisher or its client was closed. */
  get isClosed(): boolean {
    return this.#closing !== undefined || !this.#conductor.callbacks.guard.isActive;
  }

  /** The subscribers, queues and skipped messages at this moment. */
  get stats(): SubjectStats {
    return this.#router.stats;
  }

  /**
   * Publishes a message. It never waits, and takes the bytes at once. They are sent when the event loop runs next.
   *
   * @throws AeronError INVALID_ARGUMENT for an invalid subject or message; INSUFFICIENT_CAPACITY past `maxKeptBytes`;
   * CLOSED.
   */
  publish(subject: string, message: MessageBytes): void {
    this.#checkOpen();
    this.#router.publish(subject, message, false);
  }

  /** Forgets a subject's kept value. Its readers get a message with `isRemoved`. @throws the errors of `publish`. */
  remove(subject: string): void {
    this.#checkOpen();
    this.#router.publish(subject, '', true);
  }

  /**
   * Waits while an ordered subscription is far behind. If you await this after each `publish`, the slowest such reader
   * sets the pace, and gets every message.
   *
   * @throws AeronError CLOSED, TIMEOUT; the signal's reason.
   */
  waitForReaders(options?: WaitOptions): Promise<void> {
    const { yielder } = this.#conductor.waitSchedule;
    return options === undefined && !this.isClosed && this.#haveReadersCaughtUp()
      ? (yielder.yieldIfDue() ?? RESOLVED)
      : yielder.settleFairly(this.#awaitReaders(options));
  }

  /**
   * Delivers the published messages, and closes. It waits up to `closeTimeoutNs`. The error handler receives
   * NOT_DELIVERED if a subscriber has not confirmed all messages by then. Idempotent. It never rejects.
   */
  close(): Promise<void> {
    this.#closing ??= this.#deliverAndRelease();
    return this.#closing;
  }

  /** Same as `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #listen(aeron: StreamOpener, channel: string, options: WaitOptions): Promise<void> {
    const { deliveries, config, callbacks } = this.#conductor;
    const resources = this.#resources;
    const server = this.#server;
    const start = new PublisherStart(aeron, config.platform, this.#channels, options);
    const subscription = await start.claimStream(resources, server.onAvailableImage);
    const { responseStreamId: streamId } = this.#channels.streams;
    const onError = (error: unknown) => this.isClosed || callbacks.reportError(error);
    const counters = resources.use(new SubjectCounters(aeron, channel, streamId, onError));
    const polling = resources.use(subscription.startPolling(server.onMessage));
    polling.finished.catch(() => undefined).then(() => this.#release());
    const handover: Handover = { isPending: () => this.#router.subscribers.size > 0, start: () => void this.close() };
    deliveries.handovers.add(handover);
    resources.defer(() => deliveries.handovers.delete(handover));
    this.#sweep(counters);
    await start.awaitSubscribers(server, subscription);
    this.#checkOpen();
    // This command comes last, so that the call fails if the driver has stopped during the wait.
    await counters.add(undefined, options);
  }

  #sweep(counters: SubjectCounters): void {
    const { config, callbacks } = this.#conductor;
    if (callbacks.guard.isActive) {
      this.#server.sweep();
      this.#router.subscribers.forEach((subscriber) => void subscriber.heartbeat());
      counters.update(this.#router);
      this.#sweepTimer = config.platform.scheduler.after(SWEEP_INTERVAL_MS, () => this.#sweep(counters), false);
    }
  }

  async #awaitReaders(options: WaitOptions | undefined): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    const what = withFields`the readers of subjects: ${this.#channels.details}`;
    const advice = 'An ordered subscription is slow, or is not being read';
    const probe = (): true | undefined => {
      this.#checkOpen();
      return this.#haveReadersCaughtUp() || undefined;
    };
    await waitFor(this.#conductor.facade, { wakeSource: this.#progress, what, advice }, probe, options);
  }

  #haveReadersCaughtUp(): boolean {
    for (const { queuedBytes } of this.#router.subscribers) {
      if (queuedBytes > this.#highWaterMark) {
        return false;
      }
    }
    return true;
  }

  async #deliverAndRelease(): Promise<void> {
    const { deliveries } = this.#conductor;
    const { subscribers } = this.#router;
    await RESOLVED; // A handler of the client may call `close`, and allows no other calls.
    this.#server.end();
    await deliveries.until(() => {
      this.#server.sweep();
      return subscribers.size === 0;
    });
    this.#release();
  }

  #release(): void {
    const { config, callbacks, deliveries } = this.#conductor;
    const subscriberCount = [...this.#router.subscribers].filter(({ routes }) => routes.size > 0).length;
    if (subscriberCount > 0 && deliveries.closeTimeoutNs > 0 && callbacks.guard.closeReason === undefined) {
      const details = withFields`${this.#channels.details} subscriberCount=${subscriberCount}`;
      const text = withFields`subscribers have not confirmed the last messages of a subject publisher: ${details}. They are slow or unreachable`;
      callbacks.reportError(new AeronError('NOT_DELIVERED', text));
    }
    this.#closing ??= RESOLVED;
    config.platform.scheduler.cancel(this.#sweepTimer);
    this.#server.close();
    this.#resources.dispose();
    this.#progress.notify();
  }

  #checkOpen(): void {
    if (this.isClosed) {
      const text = withFields`the subject publisher is closed: ${this.#channels.details}`;
      throw closedError(text, this.#conductor.closeReason);
    }
  }
}
