// SPDX-License-Identifier: Apache-2.0
/** The client side of request-response: see request-channels.ts for how the two sides are connected. */

import { connectionAdvice, DATA_HEADER_RESERVED_VALUE_OFFSET } from '@aeron/codecs/internal';
import { AeronError, type AtomicBuffer, ConfigurationError, isAeronError } from '@aeron/core';
import {
  checkOptions,
  Expect,
  ExpectObject,
  type IdleStrategy,
  NS_PER_MS,
  type PendingCall,
  PendingCalls,
  pickWaitOptions,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import type { ClientConductor } from '../conductor/client-conductor.ts';
import type { ExclusivePublication } from '../publication/exclusive-publication.ts';
import { checkMessage } from '../publication/message-parts.ts';
import type { AwaitableMessage } from '../publication/offer-queue.ts';
import type { Header } from '../subscription/header.ts';
import type { Message } from '../subscription/message.ts';
import { copyMessage } from '../subscription/message-copies.ts';
import type { Polling } from '../subscription/polling.ts';
import type { Subscription } from '../subscription/subscription.ts';
import { timeoutOptionMs } from '../waiting/arguments.ts';
import { closedError } from '../waiting/client-guard.ts';
import type { WaitOptions } from '../waiting/resource-conductor.ts';
import { checkRequestChannels, offerNow, type RequestChannels } from './request-channels.ts';
import { addRequesterStreams } from './request-streams.ts';
import { ResponderList } from './responder-list.ts';
import type { StreamOpener } from './stream-opener.ts';

const DEFAULT_TIMEOUT_MS = 5000;

/** Options of a {@link Requester}. */
export interface RequesterOptions extends WaitOptions {
  /** The idle strategy used while waiting for responses. The default is that of `Subscription.startPolling`. */
  readonly idleStrategy?: IdleStrategy;
  /** With a list of responders, each request goes to the first one that is connected. A list implies it. */
  readonly failover?: boolean;
}

interface OutstandingRequest extends PendingCall {
  readonly key: number;
  readonly timeoutMs: number;
  resolve(response: Message): void;
}

/** Sends requests to a responder and receives the responses. Any number of requests can be pending. */
export class Requester {
  readonly #publication: ExclusivePublication | ResponderList;
  readonly #conductor: ClientConductor;
  readonly #responses: { readonly subscription: Subscription; readonly polling: Polling }[] = [];
  readonly #pending: PendingCalls<OutstandingRequest>;
  #lastRequestId = 0;
  #unsentCount = 0;

  private constructor(publication: ExclusivePublication | ResponderList, conductor: ClientConductor) {
    this.#publication = publication;
    this.#conductor = conductor;
    const { clock, scheduler } = conductor.config.platform;
    const streamDetails = withFields`channel=${publication.channel} streamId=${publication.streamId}`;
    this.#pending = new PendingCalls({
      clock,
      scheduler,
      timeoutError: ({ timeoutMs }) =>
        new AeronError(
          'TIMEOUT',
          withFields`request timed out without a response: timeoutMs=${timeoutMs} ${streamDetails}`,
        ),
      onRemoved: () => this.#pending.size === 0 && this.#setAwaited(false),
    });
  }

  /** @internal For `Aeron.addRequester`. */
  static async open(
    aeron: StreamOpener,
    conductor: ClientConductor,
    channels: RequestChannels | readonly RequestChannels[],
    options: RequesterOptions,
  ): Promise<Requester> {
    const [first, ...standbys] = [channels].flat() as [RequestChannels, ...RequestChannels[]];
    [first, ...standbys].forEach(checkRequestChannels);
    checkOptions('options', options, {
      ...WAIT_OPTIONS,
      idleStrategy: ExpectObject.idleStrategy,
      failover: Expect.boolean,
    });
    if (standbys.length === 0) {
      const { publication, subscription } = await addRequesterStreams(aeron, first, pickWaitOptions(options));
      return new Requester(publication, conductor).#receive(subscription, options);
    }
    if (options.failover === false) {
      throw new ConfigurationError('a list of responders needs failover: remove failover=false, or pass one');
    }
    const list = new ResponderList(aeron, conductor, [first, ...standbys]);
    const requester = new Requester(list, conductor);
    await list.open(pickWaitOptions(options), (subscription) => requester.#receive(subscription, options));
    return requester;
  }

  /** Whether the requester or its client was closed. */
  get isClosed(): boolean {
    return this.#publication.isClosed;
  }

  /** Number of requests without a response. */
  get pendingCount(): number {
    return this.#pending.size + this.#unsentCount;
  }

  /**
   * Sends a request and waits for the response. Waits for a responder if none is connected.
   *
   * @param options `timeoutMs` covers sending and waiting. Default 5000.
   * @returns the response, which the application may keep.
   * @throws AeronError TIMEOUT; REQUEST_FAILED when the responder's handler failed, with its error message; CLOSED; the
   * signal's reason.
   */
  request(message: AwaitableMessage, options: WaitOptions = {}): Promise<Message> {
    const response = new Promise<Message>((resolve, reject) => {
      checkMessage(message);
      checkOptions('options', options, WAIT_OPTIONS);
      const timeoutMs = timeoutOptionMs(options) ?? DEFAULT_TIMEOUT_MS;
      const { signal } = options;
      signal?.throwIfAborted();
      const key = ++this.#lastRequestId;
      const isSent = offerNow(this.#publication, message, BigInt(key));
      const deadlineNs = this.#conductor.config.platform.clock.nanoTime() + timeoutMs * NS_PER_MS;
      const request = { key, timeoutMs, deadlineNs, signal, resolve, reject };
      if (isSent) {
        this.#awaitResponse(request);
      } else {
        this.#sendLater(message, request).catch(reject);
      }
    });
    return this.#conductor.facade.waitSchedule.yielder.settleFairly(response);
  }

  /** Closes the requester and rejects all pending requests. Idempotent. */
  close(): void {
    for (const { subscription, polling } of this.#responses.splice(0)) {
      polling.stop();
      subscription.close();
    }
    this.#publication.close();
    this.#pending.failAll(() =>
      closedError('the requester was closed while a request was pending', this.#conductor.closeReason),
    );
  }

  /** Same as `close`, for `using`. */
  [Symbol.dispose](): void {
    this.close();
  }

  /**
   * Sends a back-pressured request. Until the request is sent, `offerAsync` enforces the timeout, because its timeout
   * error explains why sending was not possible.
   */
  async #sendLater(message: AwaitableMessage, request: OutstandingRequest): Promise<void> {
    const { key, timeoutMs, signal } = request;
    const reservedValueSupplier = (): bigint => {
      // Register the request now, because the response can arrive before the promise of the offer settles.
      if (this.#pending.get(key) === undefined) {
        this.#unsentCount--;
        isSent = true;
        this.#awaitResponse(request);
      }
      return BigInt(key);
    };
    let isSent = false;
    this.#unsentCount++;
    try {
      await this.#publication.offerAsync(message, { timeoutMs, reservedValueSupplier, ...(signal && { signal }) });
    } catch (cause) {
      const { channel, streamId, isConnected } = this.#publication;
      if (isAeronError(cause, 'TIMEOUT') && !isConnected) {
        const details = withFields`timeoutMs=${timeoutMs} channel=${channel} streamId=${streamId}`;
        const advice = connectionAdvice(channel, 'publication');
        throw new AeronError(
          'TIMEOUT',
          withFields`request timed out, because no responder is connected: ${details}${advice}`,
          { cause },
        );
      }
      throw cause;
    } finally {
      this.#unsentCount -= isSent ? 0 : 1;
    }
  }

  #awaitResponse(request: OutstandingRequest): void {
    this.#pending.add(request);
    this.#setAwaited(true);
  }

  #setAwaited(isAwaited: boolean): void {
    for (const { polling } of this.#responses) {
      polling.setAwaited(isAwaited);
    }
  }

  #receive(subscription: Subscription, { idleStrategy }: RequesterOptions): this {
    const options = { keepAlive: false, ...(idleStrategy && { idleStrategy }) };
    const polling = subscription.startPolling(this.#onResponse.bind(this), options);
    this.#responses.push({ subscription, polling });
    polling.finished.then(() => this.close()).catch(() => this.close());
    if (this.isClosed) {
      this.close();
    }
    return this;
  }

  #onResponse(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const id = header.buffer.getRoundedInt64(header.offset + DATA_HEADER_RESERVED_VALUE_OFFSET);
    const pending = this.#pending.take(Math.abs(id));
    if (pending === undefined) {
      return; // the request timed out or was cancelled
    }
    const response = copyMessage(buffer, offset, length, header);
    if (id > 0) {
      pending.resolve(response);
    } else {
      pending.reject(new AeronError('REQUEST_FAILED', `responder failed: ${response.text()}`));
    }
  }
}
