// SPDX-License-Identifier: Apache-2.0
/** The client side of requests and responses: see request-channels.ts for how both are connected. */

import { AeronError, type AtomicBuffer } from '@aeron/core';
import type { IdleStrategy } from '@aeron/core/internal';
import { NS_PER_MS } from '@aeron/core/internal';
import type { Aeron } from '../aeron.ts';
import { checkTimeout } from '../conductor/arguments.ts';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import { onAbort } from '../conductor/on-abort.ts';
import type { WaitOptions } from '../conductor/ports.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import type { Message } from '../streams/message.ts';
import { copyMessage } from '../streams/message-copy.ts';
import type { Polling } from '../streams/polling.ts';
import { FragmentAssembler } from '../subscription/fragment-assembler.ts';
import type { Header } from '../subscription/header.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { checkRequestChannels, type RequestChannels, withParameters } from './request-channels.ts';

const DEFAULT_TIMEOUT_MS = 5000;

/** Options of a {@link Requester}. */
export interface RequesterOptions extends WaitOptions {
  /** How to wait for responses. By default as in `Subscription.startPolling`. */
  readonly idleStrategy?: IdleStrategy;
}

interface PendingRequest {
  resolve(response: Message): void;
  reject(reason: unknown): void;
}

/** Sends requests to a responder and receives the responses. Any number of requests can be pending. */
export class Requester {
  readonly #publication: ExclusivePublication;
  readonly #subscription: Subscription;
  readonly #conductor: ClientConductor;
  readonly #polling: Polling;
  readonly #pending = new Map<number, PendingRequest>();
  #lastId = 0;

  private constructor(
    publication: ExclusivePublication,
    subscription: Subscription,
    conductor: ClientConductor,
    idleStrategy: IdleStrategy | undefined,
  ) {
    this.#publication = publication;
    this.#subscription = subscription;
    this.#conductor = conductor;
    const assembler = new FragmentAssembler((buffer, offset, length, header) =>
      this.#onResponse(buffer, offset, length, header),
    );
    const options = idleStrategy === undefined ? {} : { idleStrategy };
    this.#polling = subscription.startPolling(assembler.onFragment, { keepAlive: false, ...options });
    this.#polling.finished.then(() => this.close()).catch(() => this.close());
  }

  /** @internal For `Aeron.addRequester`. */
  static async open(
    aeron: Aeron,
    conductor: ClientConductor,
    channels: RequestChannels,
    options: RequesterOptions,
  ): Promise<Requester> {
    const { requestChannel, requestStreamId, responseStreamId } = channels;
    const { isIpc, responseChannel } = checkRequestChannels(channels);
    const sessionId = isIpc ? await aeron.nextSessionId(requestStreamId, options) : 0;
    const responsesParameters = isIpc ? { 'session-id': sessionId } : { 'control-mode': 'response' };
    const responses = withParameters(responseChannel, responsesParameters);
    const subscription = await aeron.addSubscription(responses, responseStreamId, options);
    try {
      const parameters = isIpc
        ? { 'session-id': sessionId }
        : { 'response-correlation-id': subscription.registrationId };
      const requests = withParameters(requestChannel, parameters);
      const publication = await aeron.addExclusivePublication(requests, requestStreamId, options);
      return new Requester(publication, subscription, conductor, options.idleStrategy);
    } catch (error) {
      subscription.close();
      throw error;
    }
  }

  /** Whether the requester or its client was closed. */
  get isClosed(): boolean {
    return this.#publication.isClosed;
  }

  /** Number of requests without a response. */
  get pendingCount(): number {
    return this.#pending.size;
  }

  /**
   * Sends a request and waits for the response. Waits for a responder if none is connected.
   *
   * @param options `timeoutMs` covers sending and waiting. Default 5000.
   * @returns the response, which belongs to the application.
   * @throws AeronError TIMEOUT; REQUEST_FAILED when the responder has failed, with its error message; CLOSED; the signal's reason.
   */
  async request(message: AwaitableMessage, options: WaitOptions = {}): Promise<Message> {
    checkTimeout(options);
    const { timeoutMs = DEFAULT_TIMEOUT_MS, signal } = options;
    const { clock } = this.#conductor.config.platform;
    const deadlineNs = clock.nanoTime() + timeoutMs * NS_PER_MS;
    const id = ++this.#lastId;
    const reservedValue = BigInt(id);
    const response = new Promise<Message>((resolve, reject) => this.#pending.set(id, { resolve, reject }));
    response.catch(() => undefined); // handled below, but it may reject before
    try {
      await this.#publication.offerAsync(message, {
        timeoutMs,
        reservedValueSupplier: () => reservedValue,
        ...(signal === undefined ? {} : { signal }),
      });
      this.#polling.wake();
      return await this.#limited(response, id, (deadlineNs - clock.nanoTime()) / NS_PER_MS, options);
    } finally {
      this.#pending.delete(id);
    }
  }

  /** Closes the requester and rejects all pending requests. Idempotent. */
  close(): void {
    this.#polling.stop();
    this.#subscription.close();
    this.#publication.close();
    for (const { reject } of this.#pending.values()) {
      reject(new AeronError('CLOSED', 'the requester was closed while a request was pending'));
    }
    this.#pending.clear();
  }

  /** As `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /** Ends the wait for a response at the timeout or when the signal fires. */
  async #limited(response: Promise<Message>, id: number, limitMs: number, options: WaitOptions): Promise<Message> {
    const { signal, timeoutMs = DEFAULT_TIMEOUT_MS } = options;
    const { scheduler } = this.#conductor.config.platform;
    const onTimeout = (): void => {
      const { channel, streamId } = this.#publication;
      const facts = `timeoutMs=${timeoutMs} channel=${channel} streamId=${streamId}`;
      this.#pending.get(id)?.reject(new AeronError('TIMEOUT', `no response to a request: ${facts}`));
    };
    const handle = scheduler.after(Math.max(1, limitMs), onTimeout, true);
    const removeListener = onAbort(signal, () => this.#pending.get(id)?.reject(signal?.reason));
    try {
      return await response;
    } finally {
      scheduler.cancel(handle);
      removeListener();
    }
  }

  #onResponse(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const id = Number(header.reservedValue);
    const pending = this.#pending.get(Math.abs(id));
    if (pending === undefined) {
      return; // the request has timed out or was cancelled
    }
    const response = copyMessage(buffer, offset, length, header);
    if (id > 0) {
      pending.resolve(response);
    } else {
      pending.reject(new AeronError('REQUEST_FAILED', `the responder has failed: ${response.text()}`));
    }
  }
}
