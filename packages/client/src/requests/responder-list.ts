// SPDX-License-Identifier: Apache-2.0
/**
 * The request streams to a responder and its standbys. A request goes to the first one that is connected, so all
 * requesters with the same list choose the same. It is written to one stream only, and so is never sent again.
 */
import { NS_PER_MS } from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { ReservedValueSupplier } from '../publication/message-parts.ts';
import { type AwaitableMessage, OFFER_OPTIONS, type OfferOptions, OfferQueue } from '../publication/offer-queue.ts';
import { CLOSED, NOT_CONNECTED } from '../publication/offer-result.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { WakeSource } from '../waiting/wait-schedule.ts';
import { type RequestChannels, withParameters } from './request-channels.ts';
import { addRequesterStreams } from './request-streams.ts';
import type { StreamOpener } from './stream-opener.ts';

/** An idle receiver reports at least once a second, so this survives the loss of one status message. */
const SILENCE = { 'connection-timeout': '2500ms' };
/** At first, a standby waits this long. Otherwise it would get the first requests merely because it is nearer. */
const HEAD_START_MS = 1000;
const REOPEN_DELAY_MS = 1000;
const CHECK_INTERVAL_MS = 50;

export class ResponderList {
  readonly channel: string;
  readonly streamId: number;
  isClosed = false;
  readonly #aeron: StreamOpener;
  readonly #conductor: ClientConductor;
  readonly #list: readonly RequestChannels[];
  readonly #publications: (ExclusivePublication | undefined)[] = [];
  /** One queue serves all streams, so that a request that has not been sent follows a change. */
  readonly #queue: OfferQueue;
  readonly #idleSource: WakeSource;
  readonly #headStartEndNs: number;
  #timer: unknown;

  constructor(aeron: StreamOpener, conductor: ClientConductor, list: readonly RequestChannels[]) {
    this.channel = list.map(({ requestChannel }) => requestChannel).join(',');
    this.streamId = list[0]?.requestStreamId ?? 0;
    this.#aeron = aeron;
    this.#conductor = conductor;
    this.#list = list.map((each) => ({ ...each, requestChannel: withParameters(each.requestChannel, SILENCE) }));
    this.#idleSource = new WakeSource(conductor.facade.waitSchedule);
    this.#queue = new OfferQueue(this, conductor.facade, this.#idleSource);
    this.#headStartEndNs = conductor.facade.clock.nanoTime() + HEAD_START_MS * NS_PER_MS;
  }

  get isConnected(): boolean {
    return this.#current !== undefined;
  }

  get hasPendingOffers(): boolean {
    return !this.#queue.isEmpty;
  }

  /** Without a connection, the stream that gets the request will check its length. */
  get maxMessageLength(): number {
    return this.#current?.maxMessageLength ?? Number.POSITIVE_INFINITY;
  }

  /** Resolves when one responder has its streams. @throws the error of the first, if all fail. */
  async open(options: WaitOptions, onResponses: (subscription: Subscription) => void): Promise<void> {
    const { scheduler } = this.#conductor.facade;
    const openAt = async (index: number, limits: WaitOptions = {}): Promise<void> => {
      const streams = await addRequesterStreams(this.#aeron, this.#list[index] as RequestChannels, limits);
      this.#publications[index] = streams.publication;
      onResponses(streams.subscription);
    };
    const reopen = (index: number): void => {
      const attempt = (): unknown => this.isClosed || openAt(index).catch(() => reopen(index));
      scheduler.after(REOPEN_DELAY_MS, attempt, false);
    };
    const attempts = this.#list.map((_, index) => openAt(index, options));
    await Promise.any(attempts).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
    for (const [index, attempt] of attempts.entries()) {
      attempt.catch((error) => {
        if (!this.isClosed && !this.#conductor.facade.isClosed) {
          this.#conductor.callbacks.reportError(error);
          reopen(index); // its name may resolve later
        }
      });
    }
  }

  offer(message: AwaitableMessage, supplier?: ReservedValueSupplier): number {
    return this.#current?.offer(message, supplier) ?? (this.isClosed ? CLOSED : NOT_CONNECTED);
  }

  offerAsync(message: AwaitableMessage, options: OfferOptions): Promise<number> {
    const offered = this.#queue.offer(message, options, OFFER_OPTIONS);
    if (this.#timer === undefined) {
      this.#followCurrent();
    }
    return offered;
  }

  /** Call it again for a stream that opens afterwards. */
  close(): void {
    this.isClosed = true;
    this.#queue.close();
    for (const publication of this.#publications.splice(0)) {
      publication?.close();
    }
  }

  get #current(): ExclusivePublication | undefined {
    const index = this.#publications.findIndex((each) => each?.isConnected === true);
    const isTooEarly = index > 0 && this.#conductor.facade.clock.nanoTime() < this.#headStartEndNs;
    return isTooEarly ? undefined : this.#publications[index];
  }

  /** A waiting request sleeps on one stream, which does not tell of the others. */
  #followCurrent(): void {
    this.#queue.switchWakeSource(this.#current?.windowWakeSource ?? this.#idleSource);
    this.#timer = this.#queue.isEmpty
      ? undefined
      : this.#conductor.facade.scheduler.after(CHECK_INTERVAL_MS, () => this.#followCurrent(), false);
  }
}
