// SPDX-License-Identifier: Apache-2.0
/** The server side of request-response: see request-channels.ts for how the two sides are connected. */
import { AeronError } from '@aeron/core';
import {
  captureAsyncContext,
  checkArgument,
  checkOptions,
  type Duration,
  delay,
  Expect,
  fullFence,
  pickWaitOptions,
  realTime,
  toError,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { Handover } from '../conductor/delivery-tracker.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import { keepMessage } from '../publication/keep-message.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import type { Image } from '../subscription/image.ts';
import type { Message } from '../subscription/message.ts';
import { MessageIterator } from '../subscription/message-iterator.ts';
import { MessageReader } from '../subscription/message-reader.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { estimateResponseBytes, PendingResponses } from './pending-responses.ts';
import { checkRequestChannels, offerNow, type RequestChannels } from './request-channels.ts';
import { addResponsePublication } from './request-streams.ts';
import { ResponderTurn, TURN_CHECK_INTERVAL_MS } from './responder-turn.ts';
import type { StreamOpener } from './stream-opener.ts';

const DEFAULT_MAX_CONCURRENT_REQUESTS = 1000;
const DEFAULT_SEND_TIMEOUT_MS = 5000;

/**
 * Handles a request. The return value is sent as the response. If the handler throws or rejects, the requester gets the
 * error message. The responder takes the bytes when the handler returns. An async handler must not reuse a buffer,
 * because other calls of the handler may run before the responder sees the promise resolve.
 *
 * @param request the request message. The application may keep it.
 * @param signal aborts when the responder closes.
 */
export type RequestHandler = (
  request: Message,
  signal: AbortSignal,
) => AwaitableMessage | undefined | Promise<AwaitableMessage | undefined>;

/** Options of a {@link Responder}. */
export interface ResponderOptions extends WaitOptions {
  /** Maximum number of requests that are handled concurrently. Further requests wait in the log. Default 1000. */
  readonly maxConcurrentRequests?: number;
  /** Maximum time that a response waits for a slow requester before it is dropped. Default 5000. */
  readonly sendTimeoutMs?: Duration;
}

/** Receives requests and sends the responses. It starts when all earlier responders of its stream have closed. */
export class Responder {
  /** Resolves when the application has closed the responder or its client. Rejects when the client fails. */
  readonly finished: Promise<void>;
  readonly #aeron: StreamOpener;
  readonly #conductor: ClientConductor;
  readonly #channels: RequestChannels;
  readonly #turn: ResponderTurn;
  /** Undefined until it is this responder's turn. */
  #subscription: Subscription | undefined;
  readonly #handler: RequestHandler;
  readonly #runInAsyncContext = captureAsyncContext();
  readonly #options: ResponderOptions;
  readonly #closeController = new AbortController();
  readonly #publications = new Map<Image, Promise<ExclusivePublication>>();
  /** The entries of `#publications` that the driver has confirmed. */
  readonly #openPublications = new WeakMap<Image, ExclusivePublication>();
  /** The back-pressured responses, by requester. They do not count towards `maxConcurrentRequests`. */
  readonly #pendingResponses = new PendingResponses<Image>();
  readonly #handover: Handover = {
    isPending: () => this.#subscription?.isClosed === false && this.#turn.isSuccessorPending,
    start: () => this.close(),
  };
  #requests: MessageIterator | undefined;
  #handedOver: Promise<void> | undefined;
  #runningHandlerCount = 0;
  #isDraining = false;

  private constructor(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channels: RequestChannels,
    turn: ResponderTurn,
    subscription: Subscription | undefined,
    handler: RequestHandler,
    options: ResponderOptions,
  ) {
    this.#aeron = aeron;
    this.#conductor = conductor;
    this.#channels = channels;
    this.#turn = turn;
    this.#subscription = subscription;
    this.#handler = handler;
    this.#options = options;
    conductor.deliveries.handovers.add(this.#handover);
    this.finished = this.#run().finally(() => this.close());
    this.finished.catch((error) => error === conductor.closeReason || conductor.callbacks.reportError(error));
  }

  /** @internal For `Aeron.addResponder`. */
  static async open(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channels: RequestChannels,
    handler: RequestHandler,
    options: ResponderOptions,
  ): Promise<Responder> {
    checkRequestChannels(channels);
    checkArgument('handler', handler, Expect.function);
    checkOptions('options', options, {
      ...WAIT_OPTIONS,
      maxConcurrentRequests: Expect.limit(1),
      sendTimeoutMs: Expect.timeout,
    });
    const waitOptions = pickWaitOptions(options);
    const turn = await ResponderTurn.draw(aeron, channels, waitOptions);
    try {
      let responder: Responder | undefined;
      const subscription = turn.hasCome ? await subscribe(aeron, channels, () => responder, waitOptions) : undefined;
      responder = new Responder(aeron, conductor, channels, turn, subscription, handler, options);
      return responder;
    } catch (error) {
      turn.close();
      throw error;
    }
  }

  /** Whether the responder or its client was closed. */
  get isClosed(): boolean {
    return this.#turn.isClosed;
  }

  /** Stops receiving requests and closes all response streams. In-flight requests get no response. Idempotent. */
  close(): void {
    this.#closeController.abort(new AeronError('CLOSED', 'the responder was closed'));
    this.#turn.close();
    this.#handedOver ??= this.#handOver().catch((error) => this.#conductor.callbacks.reportError(error));
    for (const image of [...this.#publications.keys()]) {
      this.closePublication(image);
    }
  }

  /**
   * Stops accepting requests, completes the in-flight ones, and closes. It waits up to `closeTimeoutNs` for the
   * handlers, and up to the same time again for the delivery of the responses. The error handler receives NOT_DELIVERED
   * if responses remain undelivered. It never rejects.
   */
  async drain(): Promise<void> {
    const { deliveries, callbacks } = this.#conductor;
    const hasSentAllResponses = (): boolean =>
      this.isClosed || (this.#runningHandlerCount === 0 && this.#pendingResponses.requesterCount === 0);
    this.#isDraining = true;
    await deliveries.until(hasSentAllResponses);
    if (!hasSentAllResponses()) {
      const details = withFields`activeCount=${this.#runningHandlerCount} waitingRequesterCount=${this.#pendingResponses.requesterCount}`;
      callbacks.reportError(
        new AeronError('NOT_DELIVERED', withFields`responder closed with unsent responses: ${details}`),
      );
    }
    const publications = [...this.#publications.values()];
    this.close();
    await Promise.allSettled(publications); // Wait for the publications to close, which happens in a microtask.
    await this.#handedOver;
    await deliveries.ended;
  }

  /** Same as `drain`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.drain();
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /**
   * Stops reading. The subscription stays until a waiting responder has its own, which starts at the same position.
   * Otherwise the driver would drop the unread requests of a UDP stream.
   */
  async #handOver(): Promise<void> {
    const { deliveries } = this.#conductor;
    void this.#requests?.return();
    if (this.#handover.isPending()) {
      await deliveries.until(() => !this.#handover.isPending());
    }
    deliveries.handovers.delete(this.#handover);
    this.#subscription?.close();
  }

  /** @returns undefined if the application has closed the responder or its client in the meantime. */
  async #subscribeInTurn(): Promise<Subscription | undefined> {
    const { signal } = this.#closeController;
    try {
      while (!this.#turn.hasCome) {
        await delay(this.#conductor.config.platform.scheduler, TURN_CHECK_INTERVAL_MS, signal);
      }
      this.#subscription = await subscribe(this.#aeron, this.#channels, () => this, { signal });
    } catch (error) {
      const failure = this.isClosed ? this.#conductor.closeReason : error;
      if (failure !== undefined) {
        throw failure;
      }
    }
    return this.#subscription;
  }

  async #run(): Promise<void> {
    const subscription = this.#subscription ?? (await this.#subscribeInTurn());
    if (subscription === undefined || this.isClosed) {
      subscription?.close();
      return;
    }
    this.#turn.onSubscribed();
    const readableImages = (): readonly Image[] =>
      this.#isDraining ? [] : this.#pendingResponses.readable(subscription.images);
    const reader = new MessageReader({
      get images() {
        return readableImages();
      },
    });
    const { maxConcurrentRequests = DEFAULT_MAX_CONCURRENT_REQUESTS } = this.#options;
    let resumeReading: (() => void) | undefined;
    const onHandlerFinished = (): void => {
      this.#runningHandlerCount--;
      resumeReading?.();
      resumeReading = undefined;
    };
    this.#requests = new MessageIterator(subscription, this.#conductor.facade, reader);
    for await (const request of this.#requests) {
      // A stalled client may not know yet that it has lost its turn. The driver removes the client before it notes
      // where a successor starts. So if the client is still there after the read, no successor gets this request.
      fullFence();
      if (this.#conductor.liveness.isRemovedByDriver()) {
        continue;
      }
      const responding = this.#respond(request)?.then(onHandlerFinished);
      if (responding !== undefined && ++this.#runningHandlerCount >= maxConcurrentRequests) {
        await new Promise<void>((resolve) => {
          resumeReading = resolve;
        });
      }
    }
  }

  /** Runs the handler and sends the response. If the handler is async, returns a promise that never rejects. */
  #respond(request: Message): Promise<void> | undefined {
    let result: ReturnType<RequestHandler>;
    try {
      result = this.#runInAsyncContext(() => this.#handler(request, this.#closeController.signal));
    } catch (error) {
      this.#sendFailure(request, error);
      return undefined;
    }
    if (typeof result === 'object' && result !== null && 'then' in result) {
      return Promise.resolve(result).then(
        (response) => this.#send(request, response ?? '', request.reservedValue),
        (error: unknown) => this.#sendFailure(request, error),
      );
    }
    this.#send(request, result ?? '', request.reservedValue);
    return undefined;
  }

  #sendFailure(request: Message, error: unknown): void {
    this.#conductor.callbacks.reportError(error);
    this.#send(request, toError(error).message, -request.reservedValue);
  }

  #send(request: Message, response: AwaitableMessage, reservedValue: bigint): void {
    const publication = this.#openPublications.get(request.image);
    try {
      if (publication === undefined || !offerNow(publication, response, reservedValue)) {
        void this.#sendLater(request.image, keepMessage(response), reservedValue);
      }
    } catch (error) {
      this.#conductor.callbacks.reportError(error);
    }
  }

  async #sendLater(image: Image, response: Uint8Array | string, reservedValue: bigint): Promise<void> {
    const length = estimateResponseBytes(response);
    this.#pendingResponses.add(image, length);
    try {
      const publication = this.#openPublications.get(image) ?? (await this.#publicationFor(image));
      this.#openPublications.set(image, publication);
      await publication.offerAsync(response, {
        timeoutMs: this.#options.sendTimeoutMs ?? DEFAULT_SEND_TIMEOUT_MS,
        reservedValueSupplier: () => reservedValue,
      });
    } catch (error) {
      if (!image.isClosed && !this.isClosed) {
        this.#conductor.callbacks.reportError(error);
      }
    } finally {
      if (this.#pendingResponses.remove(image, length)) {
        this.#subscription?.wakeSource.notify();
      }
    }
  }

  #publicationFor(image: Image): Promise<ExclusivePublication> {
    let publication = this.#publications.get(image);
    if (publication === undefined) {
      const { scheduler } = this.#conductor.config.platform;
      publication = addResponsePublication(this.#aeron, this.#channels, image, scheduler, this.#closeController.signal);
      this.#publications.set(image, publication);
      publication.catch(() => this.#publications.delete(image)); // the next request tries to add the publication again
    }
    return publication;
  }

  /** @internal */
  closePublication(image: Image): void {
    const publication = this.#publications.get(image);
    this.#publications.delete(image);
    // A publication that failed to open needs no closing.
    publication?.then((each) => each.close()).catch(() => undefined);
  }
}

function subscribe(
  aeron: StreamOpener,
  channels: RequestChannels,
  getResponder: () => Responder | undefined,
  options: WaitOptions,
): Promise<Subscription> {
  return aeron.addSubscription(channels.requestChannel, channels.requestStreamId, {
    ...options,
    // Client calls are not allowed inside this handler, so the publication is closed afterwards, in a microtask.
    unavailableImageHandler: (image) => realTime.queueMicrotask(() => getResponder()?.closePublication(image)),
  });
}
