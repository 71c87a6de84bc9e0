// SPDX-License-Identifier: Apache-2.0
/** The client side of requests and responses: see request-channels.ts for how both are connected. */

import { DATA_HEADER_RESERVED_VALUE_OFFSET } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer } from '@aeron/core';
import { type IdleStrategy, NS_PER_MS } from '@aeron/core/internal';
import { checkTimeout } from '../conductor/arguments.ts';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import { onAbort } from '../conductor/on-abort.ts';
import type { WaitOptions } from '../conductor/ports.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import type { StreamOpener } from '../stream-opener.ts';
import type { Message } from '../streams/message.ts';
import { copyMessage } from '../streams/message-copy.ts';
import type { Polling } from '../streams/polling.ts';
import { FragmentAssembler } from '../subscription/fragment-assembler.ts';
import type { Header } from '../subscription/header.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { DeadlineTimer } from '../waiting/deadline-timer.ts';
import { offerNow } from './offer-now.ts';
import { checkRequestChannels, type RequestChannels, withParameters } from './request-channels.ts';
import { RequestIndex } from './request-index.ts';

const DEFAULT_TIMEOUT_MS = 5000;

/** Options of a {@link Requester}. */
export interface RequesterOptions extends WaitOptions {
  /** How to wait for responses. By default as in `Subscription.startPolling`. */
  readonly idleStrategy?: IdleStrategy;
}

interface PendingRequest {
  readonly timeoutMs: number;
  /** Infinity until the request is sent. Until then the offer times out, and tells why. */
  deadlineNs: number;
  readonly removeAbortListener: (() => void) | undefined;
  resolve(response: Message): void;
  reject(reason: unknown): void;
}

/** Sends requests to a responder and receives the responses. Any number of requests can be pending. */
export class Requester {
  readonly #publication: ExclusivePublication;
  readonly #subscription: Subscription;
  readonly #conductor: ClientConductor;
  readonly #polling: Polling;
  readonly #pending = new RequestIndex<number, PendingRequest>();
  readonly #deadlines: DeadlineTimer;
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
    this.#deadlines = new DeadlineTimer(conductor.config.platform, (nowNs) => this.#expire(nowNs));
    const assembler = new FragmentAssembler((buffer, offset, length, header) =>
      this.#onResponse(buffer, offset, length, header),
    );
    const options = idleStrategy === undefined ? {} : { idleStrategy };
    this.#polling = subscription.startPolling(assembler.onFragment, { keepAlive: false, ...options });
    this.#polling.finished.then(() => this.close()).catch(() => this.close());
  }

  /** @internal For `Aeron.addRequester`. */
  static async open(
    aeron: StreamOpener,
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
  request(message: AwaitableMessage, options: WaitOptions = {}): Promise<Message> {
    return new Promise((resolve, reject) => {
      checkTimeout(options);
      const { timeoutMs = DEFAULT_TIMEOUT_MS, signal } = options;
      signal?.throwIfAborted();
      const id = ++this.#lastId;
      const isSent = offerNow(this.#publication, message, BigInt(id));
      const deadlineNs = this.#conductor.config.platform.clock.nanoTime() + timeoutMs * NS_PER_MS;
      const removeAbortListener = signal && onAbort(signal, () => this.#take(id)?.reject(signal.reason));
      const pending = { timeoutMs, deadlineNs, removeAbortListener, resolve, reject };
      this.#pending.add(id, pending);
      if (isSent) {
        this.#onSent(deadlineNs);
      } else {
        void this.#sendLater(message, id, pending, signal);
      }
    });
  }

  /** Closes the requester and rejects all pending requests. Idempotent. */
  close(): void {
    this.#polling.stop();
    this.#subscription.close();
    this.#publication.close();
    this.#deadlines.clear();
    for (const id of this.#pending.keys()) {
      this.#take(id)?.reject(new AeronError('CLOSED', 'the requester was closed while a request was pending'));
    }
  }

  /** As `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  async #sendLater(
    message: AwaitableMessage,
    id: number,
    pending: PendingRequest,
    signal?: AbortSignal,
  ): Promise<void> {
    const { timeoutMs, deadlineNs } = pending;
    pending.deadlineNs = Number.POSITIVE_INFINITY;
    try {
      const reservedValueSupplier = (): bigint => BigInt(id);
      await this.#publication.offerAsync(message, { timeoutMs, reservedValueSupplier, ...(signal && { signal }) });
      pending.deadlineNs = deadlineNs;
      this.#onSent(deadlineNs);
    } catch (error) {
      this.#take(id)?.reject(error);
    }
  }

  #onSent(deadlineNs: number): void {
    this.#deadlines.cover(deadlineNs);
    this.#polling.setAwaited(this.#pending.size > 0);
  }

  /** Removes a request from the pending ones. The caller settles it. */
  #take(id: number): PendingRequest | undefined {
    const pending = this.#pending.get(id);
    this.#pending.delete(id);
    pending?.removeAbortListener?.();
    if (this.#pending.size === 0) {
      this.#polling.setAwaited(false);
    }
    return pending;
  }

  #expire(nowNs: number): void {
    const { channel, streamId } = this.#publication;
    for (const id of this.#pending.keys()) {
      const { deadlineNs, timeoutMs } = this.#pending.get(id) as PendingRequest;
      if (nowNs >= deadlineNs) {
        const facts = `timeoutMs=${timeoutMs} channel=${channel} streamId=${streamId}`;
        this.#take(id)?.reject(new AeronError('TIMEOUT', `no response to a request: ${facts}`));
      } else {
        this.#deadlines.cover(deadlineNs);
      }
    }
  }

  #onResponse(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const id = header.buffer.getInt64(header.offset + DATA_HEADER_RESERVED_VALUE_OFFSET);
    const pending = this.#take(Math.abs(id));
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
