// SPDX-License-Identifier: Apache-2.0
/**
 * Does the work of a `ClusterClient` in the event loop. It sends queued messages. It passes incoming messages to the
 * pending requests, the loops over `messages()` and the listeners. Methods with the same name as in `ClusterClient` are
 * documented there.
 */

import type { EventEmitter } from 'node:events';
import {
  type Aeron,
  BACK_PRESSURED,
  CLOSED,
  type MessageBytes,
  type MessageParts,
  NOT_CONNECTED,
  type Subscription,
} from '@aeron/client';
import { checkMessage, keepMessage, RETRY_SOON, SessionRunner } from '@aeron/client/internal';
import { ControlledAction } from '@aeron/client/low-level';
import {
  AeronError,
  type AtomicBuffer,
  checkOptions,
  isAeronError,
  type MessageText,
  NS_PER_MS,
  type RequestKey,
  type RequestLimits,
  RequestQueue,
  toMilliseconds,
  WAIT_OPTIONS,
  withFields,
} from '@aeron/core/internal';
import { AdminRequests } from './admin-requests.ts';
import type { ClusterClientConfig, ClusterConnectOptions, ClusterWaitOptions } from './cluster-client-options.ts';
import {
  type ClusterClientEvents,
  ClusterLink,
  type ClusterLinkListener,
  type ClusterSessionInfo,
  type SessionLossCause,
} from './cluster-link.ts';
import type { ConnectPermit } from './connect-limiter.ts';
import { ConnectionStatus } from './connection-status.ts';
import { ClusterMessage } from './egress-stream.ts';
import { MessageQueues } from './message-queue.ts';

/** The part of `ClusterClient` through which its poller emits events. */
type ClientEvents = Pick<EventEmitter<ClusterClientEvents>, 'emit' | 'listenerCount'>;

/** Supplies the permits that limit concurrent connects: `permit` for the first attempt, then `acquirePermit`. */
export type ConnectPermitSource = { readonly permit: ConnectPermit } & Pick<ClusterLinkListener, 'acquirePermit'>;

const ONE_WAY_LIMITS = {
  extendsTimeoutOnProgress: false,
  idempotent: false,
  isQuery: false,
  onSent: undefined,
  itemLength: 0,
  keep: keepMessage,
};

export class ClientPoller {
  readonly link: ClusterLink;
  readonly status: ConnectionStatus;
  readonly requests: RequestQueue<MessageBytes | MessageParts, ClusterMessage>;
  readonly adminRequests: AdminRequests;
  readonly #config: ClusterClientConfig;
  readonly #events: ClientEvents;
  readonly #runner: SessionRunner;
  readonly #messageQueues = new MessageQueues((result) => {
    this.#runner.wake();
    return this.link.aeron.waitSchedule.yielder.settleFairly(result);
  });
  /** Whether a new request has already woken the runner for the next poll. */
  #isPollScheduled = false;
  #hadSession = false;
  /** The term of the last known leader. */
  #termId = -1;
  /** Whether a message that expects no response was sent. If so, `close` waits for its delivery. */
  #hasSentOneWayMessage = false;
  /** The last loss of one-way messages that was reported. */
  #lastLoss: AeronError | undefined;
  #isClosed = false;

  constructor(
    config: ClusterClientConfig,
    aeron: Aeron,
    correlationIdOf: ClusterConnectOptions['correlationIdOf'],
    { permit, acquirePermit }: ConnectPermitSource,
    events: ClientEvents,
  ) {
    this.#config = config;
    this.#events = events;
    const listener: ClusterLinkListener = {
      onMessage: (_sessionId, timestamp, buffer, offset, length) => this.#onMessage(timestamp, buffer, offset, length),
      onSessionEvent: (event) => this.status.onSessionEvent(event),
      onNewLeader: () => this.#onNewLeader(),
      onAdminResponse: (response) => this.adminRequests.onResponse(response),
      onConnected: (cause) => this.#onConnected(cause),
      onIncarnationChanged: (error) => this.#onIncarnationChanged(error),
      onConnectError: (error) => this.#onConnectError(error),
      onSessionLost: (reason, cause) => {
        this.status.onSessionLost(reason);
        // The client replaces a session only after its messages have reached the leader, which still handles them.
        if (cause !== 'AMBIGUOUS_RESPONSE') {
          this.requests.oneWayMessages.onInterrupted();
        }
        this.requests.onSessionLost(reason, cause === 'CLOSED_BY_SERVICE');
        this.#events.emit('sessionLost', reason);
      },
      acquirePermit: (signal) => {
        const nextPermit = acquirePermit(signal);
        if (nextPermit instanceof Promise) {
          nextPermit.then(
            () => this.#runner.wake(),
            () => undefined,
          );
        }
        return nextPermit;
      },
    };
    this.link = new ClusterLink(aeron, config, listener, permit);
    this.status = new ConnectionStatus(config, this.link, () => this.requests.stalledMs);
    this.requests = new RequestQueue({
      clock: config.platform.clock,
      onError: config.errorHandler,
      offer: (message, isQuery) => this.link.offer(message, isQuery),
      // The queue uses this time to detect a query that may have blocked the leader. Such a query is not resent. A
      // query to a standby never runs on a leader, so it is always resent.
      leaderLastSeenNs: () => (config.settings.readFromStandby ? Number.NEGATIVE_INFINITY : this.link.leaderSeenNs),
      describeStall: () => this.#unavailableReason(),
      maxLength: () => this.link.maxMessageLength,
      replaceSession: () => this.link.replaceSession(),
    });
    this.requests.correlationIdOf = correlationIdOf;
    this.adminRequests = new AdminRequests(config.platform.clock, this.link, this.#pollUntil.bind(this));
    this.#runner = new SessionRunner(this, config);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get session(): ClusterSessionInfo | undefined {
    const { session } = this.link;
    if (session === undefined) {
      return undefined;
    }
    const { clusterSessionId, leadershipTermId, leaderMemberId } = session;
    return { clusterSessionId, leadershipTermId, leaderMemberId };
  }

  /** Schedules a poll. Call it when the application starts a new wait, such as for a response or a message. */
  wake(): void {
    this.#runner.wake();
  }

  /** Waits for the first session. Ignores connect timeouts until `hasDeadlinePassed()`; throws any other error. */
  untilConnected(hasDeadlinePassed: () => boolean, signal: AbortSignal | undefined): Promise<ClusterSessionInfo> {
    return this.#pollUntil(
      () => 'a session with the cluster',
      () => {
        const error = this.status.connectError;
        this.status.connectError = undefined;
        if (error !== undefined && (hasDeadlinePassed() || !isAeronError(error, 'TIMEOUT'))) {
          throw error;
        }
        return this.session;
      },
      { signal, timeoutMs: Number.POSITIVE_INFINITY },
    );
  }

  offer(message: MessageBytes | MessageParts, isQuery: boolean): number {
    if (this.#isClosed) {
      return CLOSED;
    }
    if (this.requests.hasUnsentRequests) {
      // The message must not overtake the queued ones.
      return this.status.isConnected ? BACK_PRESSURED : NOT_CONNECTED;
    }
    const result = this.link.offer(message, isQuery);
    if (result > 0) {
      this.#hasSentOneWayMessage = true;
      this.requests.oneWayMessages.sentCount += isQuery ? 0 : 1;
      this.#runner.wake();
    }
    return result === CLOSED ? NOT_CONNECTED : result;
  }

  async offerAsync(message: MessageBytes | MessageParts, options: ClusterWaitOptions = {}): Promise<void> {
    checkMessage(message);
    checkOptions('options', options, WAIT_OPTIONS);
    const { signal } = options;
    const timeoutMs = toMilliseconds('timeoutMs', options.timeoutMs) ?? Number.POSITIVE_INFINITY;
    signal?.throwIfAborted();
    const sent =
      this.offer(message, false) > 0
        ? Promise.resolve()
        : this.addRequest<void>(message, undefined, { ...ONE_WAY_LIMITS, signal, timeoutMs });
    this.#hasSentOneWayMessage = true;
    await this.link.aeron.waitSchedule.yielder.settleFairly(sent);
  }

  /**
   * Like `ClusterClient.request`, but it applies no default options and does not yield to the event loop. If
   * `limits.itemLength` is set, the request is batched with others into one message (see `requests.envelope`). The
   * promise then resolves with this request's part of the batched response.
   */
  addRequest<Response>(message: unknown, key: RequestKey | undefined, limits: RequestLimits): Promise<Response> {
    if (this.#isClosed) {
      return Promise.reject(closedError());
    }
    const response = this.requests.add<Response>(message, key, limits);
    if (!this.#isPollScheduled && this.requests.size > 0) {
      this.#isPollScheduled = true;
      this.#runner.wake();
    }
    return response;
  }

  messages(signal: AbortSignal | undefined): AsyncIterableIterator<ClusterMessage, undefined> {
    const queue = this.#messageQueues.open(signal);
    if (this.#isClosed) {
      queue.end();
    }
    return queue;
  }

  async flush(options: ClusterWaitOptions): Promise<void> {
    const { signal, timeoutMs } = options;
    const areQueuedOffersSent = this.requests.mark();
    // Each pending flush waits for the lost messages, so it also fails if another one has reported them first.
    const earlierLoss = this.#lastLoss;
    const lossSinceStart = () => this.#takeLoss() ?? (this.#lastLoss === earlierLoss ? undefined : this.#lastLoss);
    const ingress = await this.#pollUntil(
      () => 'the leader to accept the messages',
      () => (areQueuedOffersSent() ? this.link.session?.ingressPublication : undefined),
      options,
    );
    try {
      await ingress.flush({ ...(signal && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) });
    } catch (error) {
      if (signal?.aborted || this.#isClosed || this.link.session?.ingressPublication === ingress) {
        throw error;
      }
      this.requests.oneWayMessages.onInterrupted();
      throw lossSinceStart() ?? error;
    }
    const loss = lossSinceStart();
    if (loss !== undefined) {
      throw loss;
    }
  }

  /** Returns an error for the one-way messages that may have been lost, and that have not been reported yet. */
  #takeLoss(): AeronError | undefined {
    const count = this.requests.oneWayMessages.takeDoubtfulCount();
    const problem = 'the leader or the session was lost, so the cluster may not have handled some one-way messages';
    const advice = 'Send what must not be lost with request and idempotent: true';
    if (count === 0) {
      return undefined;
    }
    this.#lastLoss = new AeronError('NOT_DELIVERED', withFields`${problem}: unconfirmedCount=${count}. ${advice}`);
    return this.#lastLoss;
  }

  async close(): Promise<void> {
    const { deliveries } = this.link.aeron;
    this.requests.send();
    const mustSend = this.#hasSentOneWayMessage && this.requests.hasUnsentRequests;
    if (mustSend && this.status.isConnected && deliveries.closeTimeoutNs > 0) {
      await deliveries.until(this.requests.mark());
    }
    const ingress =
      this.status.isConnected && !this.link.aeron.isClosed ? this.link.session?.ingressPublication : undefined;
    if (ingress !== undefined && (this.#hasSentOneWayMessage || this.requests.hasPendingCommands)) {
      deliveries.include(ingress);
    }
    if (!this.status.isConnected) {
      this.requests.oneWayMessages.onInterrupted();
    }
    const loss = this.#takeLoss();
    this.#isClosed = true;
    this.#runner.stop();
    this.status.outageListener?.clear();
    this.requests.failAll(closedError());
    this.#messageQueues.end();
    await this.link.close();
    await deliveries.ended;
    await this.link.closeOwnAeron();
    if (loss !== undefined) {
      this.#config.errorHandler(loss);
    }
  }

  // The methods and getters from here to `subscription` implement `PollableSession`, for `SessionRunner`.

  poll(): number {
    this.#isPollScheduled = false;
    const workCount = this.link.poll() + this.requests.poll();
    this.status.afterPoll();
    const failure = this.status.driverFailure();
    if (failure !== undefined) {
      this.requests.failAll(failure);
      this.#messageQueues.end({ reason: failure });
    }
    return workCount;
  }

  get aeron(): Aeron {
    return this.link.aeron;
  }

  get isAwaited(): boolean {
    return this.requests.size > 0 || this.#events.listenerCount('message') > 0 || this.#messageQueues.isAwaited;
  }

  get awaitsOnlyMessages(): boolean {
    return this.status.awaitsLeader;
  }

  get nextPollNs(): number {
    const hasUnsent = this.adminRequests.size > 0 || (this.requests.hasUnsentRequests && !this.requests.awaitsTurn);
    const mustRetry = hasUnsent && !this.awaitsOnlyMessages;
    return mustRetry ? RETRY_SOON : Math.min(this.link.nextPollNs, this.requests.nextDeadlineNs);
  }

  get subscription(): Subscription | undefined {
    return this.link.session?.egressSubscription;
  }

  #onMessage(timestamp: number, buffer: AtomicBuffer, offset: number, length: number): ControlledAction {
    if (this.#isThrottled()) {
      return ControlledAction.ABORT; // redelivered once the `messages()` loop has capacity
    }
    if (this.#messageQueues.size > 0 || this.requests.expectsResponses || this.#events.listenerCount('message') > 0) {
      const data = Buffer.allocUnsafe(length);
      data.set(buffer.subarray(offset, length));
      // The timestamp is the last field before the payload.
      const exactTimestamp = Number.isSafeInteger(timestamp)
        ? timestamp
        : buffer.getBigInt64(offset - BigInt64Array.BYTES_PER_ELEMENT);
      const message = new ClusterMessage(data, exactTimestamp);
      this.#messageQueues.push(message);
      this.requests.onMessage(message);
      this.#events.emit('message', message);
    }
    return ControlledAction.CONTINUE;
  }

  #onConnected(cause: SessionLossCause | undefined): void {
    this.status.connectError = undefined;
    if (this.#termId !== this.session?.leadershipTermId) {
      this.#onNewTerm();
    }
    if (cause !== undefined && this.session !== undefined) {
      this.#failLoops(withFields`the client has a new session: cause=${cause}`);
      this.#events.emit('sessionRestored', this.session, cause);
    }
    this.#hadSession = true;
  }

  #onIncarnationChanged(error: AeronError): void {
    this.requests.onIncarnationChanged(error);
    this.adminRequests.failAll(error);
    if (!this.#events.emit('incarnationChanged', error)) {
      this.#config.errorHandler(error);
    }
  }

  #onConnectError(error: Error): void {
    this.status.connectError = error;
    if (isAeronError(error, 'CLUSTER_NOT_STANDBY')) {
      this.requests.failAll(error); // the standby has been promoted, so waiting would not help
    }
    if (this.#hadSession) {
      this.#events.emit('connectError', error);
    }
  }

  #onNewLeader(): void {
    this.#onNewTerm();
    this.requests.requeueIdempotent();
    if (this.session !== undefined) {
      this.#failLoops(withFields`the leader changed: leaderMemberId=${this.session.leaderMemberId}`);
      this.#events.emit('leaderChanged', this.session);
    }
  }

  #onNewTerm(): void {
    this.#termId = this.session?.leadershipTermId ?? -1;
    this.requests.oneWayMessages.onInterrupted();
  }

  /** Only a leader sends, and no other member repeats what it did not deliver. A loop that starts now is complete. */
  #failLoops(cause: MessageText): void {
    const advice = 'Start a new loop, and then ask the service for its current state';
    const text = withFields`messages from the cluster may be missing, because ${cause}. ${advice}`;
    this.#messageQueues.end({ reason: new AeronError('STREAM_GAP', text) });
  }

  /**
   * Whether a `messages()` loop has so many unread messages that the client must stop reading. The limit is higher
   * while a request is pending, because the loop body may be awaiting its response.
   */
  #isThrottled(): boolean {
    return this.#messageQueues.isFull(this.requests.size > 0 || this.adminRequests.size > 0);
  }

  /** Returns an error message suffix that explains why no responses arrive. It is empty if the cause is unknown. */
  #unavailableReason(): MessageText {
    if (this.#isThrottled()) {
      return '; the client is blocked by unread messages in a messages() loop. Read those messages, or do not await requests inside the loop';
    }
    return this.status.unavailableReason();
  }

  /** Calls `probe` after each poll until it returns something. `what` describes the wait in the timeout error. */
  async #pollUntil<T>(
    what: () => string,
    probe: () => T | undefined,
    { signal, timeoutMs }: ClusterWaitOptions,
  ): Promise<T> {
    const limitMs = toMilliseconds('timeoutMs', timeoutMs) ?? this.#config.settings.messageTimeoutNs / NS_PER_MS;
    return await this.#runner.until(
      () => {
        if (this.#isClosed) {
          throw closedError();
        }
        const failure = this.status.driverFailure();
        if (failure !== undefined) {
          throw failure;
        }
        return probe();
      },
      { signal, timeoutMs: limitMs },
      () => new AeronError('TIMEOUT', withFields`timed out waiting for ${what()}: timeoutMs=${limitMs}`),
    );
  }
}

function closedError(): AeronError {
  return new AeronError('CLOSED', 'the cluster client is closed');
}
