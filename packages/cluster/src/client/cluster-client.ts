// SPDX-License-Identifier: Apache-2.0
/**
 * A client of a cluster for applications that run in the event loop. It follows the leader and keeps its session alive
 * by itself. If the session is lost, for example because the whole cluster was restarted or the network was cut, it
 * opens another one. Events say which of these has happened.
 */

import { EventEmitter } from 'node:events';
import {
  Aeron,
  CLOSED,
  type MessageBytes,
  type MessageParts,
  NOT_CONNECTED,
  type OfferOptions,
  type Subscription,
} from '@aeron/client';
import { OfferQueue, ownAeronOptions, RETRY_SOON, SessionRunner, WakeSource } from '@aeron/client/internal';
import { ControlledAction } from '@aeron/client/low-level';
import {
  AeronError,
  type AtomicBuffer,
  DURATION_FORMS,
  type Envelope,
  isAeronError,
  millisecondsOf,
  NS_PER_MS,
  PendingRequests,
  parseDurationMs,
  type RequestKey,
  type RequestLimits,
} from '@aeron/core/internal';
import type { ClusterMemberInfo, MemberRequest } from '../protocol/member-request.ts';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { AdminRequests } from './admin-requests.ts';
import type { AeronCluster } from './aeron-cluster.ts';
import {
  type ClusterClientConfig,
  type ClusterConnectOptions,
  type ClusterRequestOptions,
  type ClusterWaitOptions,
  resolveClusterClientOptions,
} from './cluster-client-options.ts';
import type { ClusterClientEvents, ClusterSessionFacts, SessionLossCause } from './cluster-link.ts';
import { ClusterLink, type ClusterLinkListener, sessionFacts } from './cluster-link.ts';
import { type ConnectTurn, connectTurnsOf } from './connect-turns.ts';
import { ClusterMessage } from './egress-stream.ts';
import { MessageQueues } from './message-queue.ts';

/** Learns when the client loses the leader, and when it has one again. */
interface OutageListener {
  readonly isLost: boolean;
  onLost(cause: Error): void;
  onBack(): void;
  /** The client is closing, so nothing more is to be reported. */
  clear(): void;
}

/**
 * A client for the event loop. It follows the leader, keeps its session alive, and opens another session if that is
 * lost.
 */
export class ClusterClient extends EventEmitter<ClusterClientEvents> {
  /** The options in force. */
  readonly config: ClusterClientConfig;
  /** @internal */
  awaitsOnlyMessages = false;
  /** @internal */
  outages: OutageListener | undefined;
  readonly #link: ClusterLink;
  readonly #runner: SessionRunner;
  readonly #offers: OfferQueue;
  readonly #queues = new MessageQueues((result) => {
    this.#runner.wake();
    return this.#link.aeron.waits.turns.pass(result);
  });
  readonly #requests: PendingRequests<MessageBytes | MessageParts, ClusterMessage>;
  readonly #adminRequests: AdminRequests;
  #connectError: Error | undefined;
  #lossReason: Error | undefined;
  /** Whether a request has asked for the next poll. */
  #isPollDue = false;
  #hadSession = false;
  #offerCount = 0;
  #driverLostAtNs = Number.POSITIVE_INFINITY;
  /** Whether a message was sent that no answer confirms. */
  #hasOffered = false;
  #closing: Promise<void> | undefined;
  #isClosed = false;

  private constructor(
    config: ClusterClientConfig,
    aeron: Aeron,
    keyOf: ClusterConnectOptions['keyOf'],
    { turn, takeTurn }: { readonly turn: ConnectTurn } & Pick<ClusterLinkListener, 'takeTurn'>,
  ) {
    super();
    this.config = config;
    const listener: ClusterLinkListener = {
      onMessage: (timestamp, buffer, offset, length) => this.#onMessage(timestamp, buffer, offset, length),
      onNewLeader: () => this.#onNewLeader(),
      onAdminResponse: (response) => this.#adminRequests.onResponse(response),
      onConnected: (cause) => this.#onConnected(cause),
      onHistoryChanged: (error) => this.#onHistoryChanged(error),
      onConnectError: (error) => this.#onConnectError(error),
      onSessionLost: (reason, isClosedByService) => {
        this.#lossReason = reason;
        this.outages?.onLost(reason);
        this.#requests.onSessionLost(reason, isClosedByService);
        this.emit('sessionLost', reason);
      },
      takeTurn: (signal) => {
        const next = takeTurn(signal);
        if (next instanceof Promise) {
          next.then(
            () => this.#runner.wake(),
            () => undefined,
          );
        }
        return next;
      },
    };
    this.#link = new ClusterLink(aeron, config, listener, turn);
    this.#requests = new PendingRequests({
      clock: config.platform.clock,
      keyOf,
      onError: config.errorHandler,
      offer: (message, isQuery) => this.#link.offer(message, isQuery),
      // The queries of a reader may wait for long, and can't end one leader after the other.
      leaderSeenNs: () => (config.settings.readsStandby ? Number.NEGATIVE_INFINITY : this.#link.leaderSeenNs),
      obstacle: () => this.#obstacle(),
      maxLength: () => this.maxMessageLength,
    });
    this.#adminRequests = new AdminRequests({
      clock: config.platform.clock,
      session: () => this.#link.session,
      nextCorrelationId: () => this.#link.aeron.nextCorrelationId(),
      until: (what, probe, options) => this.#until(what, probe, options),
    });
    const client = this;
    this.#offers = new OfferQueue(
      {
        offer: (message) => this.offer(message),
        get isClosed() {
          return client.#isClosed;
        },
        channel: config.channels.ingress,
        streamId: config.settings.ingressStreamId,
      },
      config.platform,
      new WakeSource(aeron.waits), // nobody notifies it: each poll of this client offers again
    );
    this.#runner = new SessionRunner(this, config);
    // `newListener` fires before the listener is added. Once added, a `message` listener keeps the process alive.
    (this as EventEmitter).on('newListener', () => queueMicrotask(() => this.#runner.wake()));
  }

  /**
   * Opens a session with the leader of a cluster. The clients of one thread connect up to 16 at a time, and the others
   * wait.
   *
   *     await using client = await ClusterClient.connect({ ingressEndpoints: '0=a:9002,1=b:9102,2=c:9202' });
   *
   * @throws AeronError TIMEOUT that names the step that did not succeed, CLUSTER if the cluster refuses,
   * AUTHENTICATION_REJECTED; ConfigurationError; whatever connecting to the media driver throws; the reason of the
   * signal.
   */
  static async connect(options: ClusterConnectOptions = {}): Promise<ClusterClient> {
    const { signal, keyOf, connectTimeoutMs = 0, ...others } = options;
    const config = resolveClusterClientOptions(others);
    const { clock } = config.platform;
    const endNs = clock.nanoTime() + millisecondsOf('connectTimeoutMs', connectTimeoutMs) * NS_PER_MS;
    const isOverdue = (): boolean => clock.nanoTime() >= endNs;
    const cluster = `${config.channels.ingress} ${config.settings.ingressEndpoints} ${config.settings.readsStandby}`;
    const turns = connectTurnsOf(others.platform);
    const turn = await turns.take(cluster, isOverdue, signal);
    let client: ClusterClient;
    try {
      const aeron = config.aeron ?? (await Aeron.connect(ownAeronOptions(config, signal)));
      client = new ClusterClient(config, aeron, keyOf, {
        turn,
        takeTurn: (closed) => turns.take(cluster, () => false, closed),
      });
    } catch (error) {
      turn.end();
      throw error;
    }
    try {
      await client.#until(
        () => 'a session with the cluster',
        () => {
          const error = client.#connectError;
          client.#connectError = undefined;
          if (error !== undefined && (isOverdue() || !isAeronError(error, 'TIMEOUT'))) {
            throw error;
          }
          return client.session;
        },
        { signal, timeoutMs: Number.POSITIVE_INFINITY },
      );
      return client;
    } catch (error) {
      await client.close();
      throw error;
    }
  }

  /** The session; undefined while there is none. */
  get session(): ClusterSessionFacts | undefined {
    const session = this.#link.session;
    return session && sessionFacts(session);
  }

  /** Names the cluster since it was founded or restored. Undefined for a cluster with Java members. */
  get historyId(): string | undefined {
    return this.#link.known.historyId;
  }

  /** The longest message that both the log and this client's stream take. Undefined if that is unknown. @internal */
  get maxMessageLength(): number | undefined {
    const { known, session } = this.#link;
    const ownLength = session?.ingressPublication?.maxMessageLength;
    return known.maxMessageLength === undefined || ownLength === undefined
      ? undefined
      : Math.min(known.maxMessageLength, ownLength) - SESSION_HEADER_LENGTH;
  }

  /** @internal A gateway relays through it. */
  get openSession(): AeronCluster | undefined {
    return this.#link.session;
  }

  /** Whether the leader takes messages. */
  get isConnected(): boolean {
    return this.#link.session?.state === 'CONNECTED';
  }

  /** Whether `close` was called. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * The client of the media driver. It is another one after the media driver was restarted, unless the application
   * supplies it.
   */
  get aeron(): Aeron {
    return this.#link.aeron;
  }

  /**
   * Offers a message, without waiting.
   *
   * @returns as `Publication.offer`: NOT_CONNECTED while there is no leader or no session, CLOSED only after `close`.
   */
  offer(message: MessageBytes | MessageParts): number {
    return this.#offer(message, false);
  }

  /** Like `offer`, for a message that only reads: see `query`. */
  offerQuery(message: MessageBytes | MessageParts): number {
    return this.#offer(message, true);
  }

  #offer(message: MessageBytes | MessageParts, isQuery: boolean): number {
    if (this.#isClosed) {
      return CLOSED;
    }
    const result = this.#link.offer(message, isQuery);
    if (result > 0) {
      this.#hasOffered = true;
      this.#runner.wake();
    }
    return result === CLOSED ? NOT_CONNECTED : result;
  }

  /**
   * Sends a message. Waits while the cluster does not take it: while it is busy, elects a leader, or there is no
   * session. Messages are sent in the order of the calls. Do not change the bytes until the promise settles.
   *
   * The promise resolves when the message is sent. Only an answer of the service confirms that the cluster has handled
   * it: see `request`.
   *
   * @throws AeronError CLOSED, TIMEOUT after `timeoutMs`; the signal's reason.
   */
  async offerAsync(message: MessageBytes | MessageParts, options: Omit<OfferOptions, 'reservedValueSupplier'> = {}) {
    this.#offerCount++;
    this.#runner.wake();
    try {
      await this.#link.aeron.waits.turns.pass(this.#offers.offer(message, options));
    } finally {
      this.#offerCount--;
    }
  }

  /**
   * Sends a message and waits for its answer. Requests are sent in the order of the calls. One answer settles one
   * request. Do not change the bytes until the promise settles.
   *
   *     const client = await ClusterClient.connect({ ingressEndpoints, keyOf: ({ data }) => orderIdOf(data) });
   *     const answer = await client.request(order, orderId);
   *
   * @param match the key that `keyOf` reads from the answer, or a function that recognises the answer. Functions are
   * asked from the oldest request on, so they are as fast as keys only while all messages are answers in that order.
   * @throws AeronError TIMEOUT, CLUSTER_SESSION_LOST, CLUSTER_HISTORY_CHANGED, CLOSED; the signal's reason. Then it is
   * unknown whether the cluster has handled the message. INVALID_ARGUMENT for a key that is pending, or without
   * `keyOf`.
   */
  request(
    message: MessageBytes | MessageParts,
    match: RequestKey | ((message: ClusterMessage) => boolean),
    options: ClusterRequestOptions = {},
  ): Promise<ClusterMessage> {
    return this.#request(message, match, options, false);
  }

  /**
   * Like a repeatable `request`, for a message that only reads. It sees all that was answered before, and all that this
   * session has sent before. The leader gives it to `onQuery` of the service, and the log does not grow. Where that is
   * not possible, as in a cluster of the reference, it is an ordinary message. Its answer can come after those of later
   * requests.
   *
   * @throws as `request`.
   */
  query(
    message: MessageBytes | MessageParts,
    match: RequestKey | ((message: ClusterMessage) => boolean),
    options: ClusterWaitOptions = {},
  ): Promise<ClusterMessage> {
    return this.#request(message, match, options, true);
  }

  #request(
    message: MessageBytes | MessageParts,
    match: RequestKey | ((message: ClusterMessage) => boolean),
    options: ClusterRequestOptions,
    isQuery: boolean,
  ): Promise<ClusterMessage> {
    const {
      signal,
      onSent,
      isRepeatable = isQuery,
      timeoutMs = this.config.settings.messageTimeoutNs / NS_PER_MS,
    } = options;
    const limitMs = typeof timeoutMs === 'string' ? parseDurationMs(timeoutMs) : timeoutMs;
    if (limitMs === undefined) {
      return Promise.reject(new AeronError('INVALID_ARGUMENT', `expected ${DURATION_FORMS}: timeoutMs=${timeoutMs}`));
    }
    const isPatient = options.timeoutMs === undefined;
    const limits = { signal, timeoutMs: limitMs, isPatient, isRepeatable, isQuery, onSent, itemLength: 0 };
    return this.#link.aeron.waits.turns.pass(this.addRequest(message, match, limits));
  }

  /** For a protocol that packs several requests into one message. Set it before the first request. @internal */
  useEnvelope(envelope: Envelope): void {
    this.#requests.envelope = envelope;
  }

  /** Whether the item of an envelope with this key still waits for its answer. @internal */
  hasItem(key: RequestKey): boolean {
    return this.#requests.hasItem(key);
  }

  /**
   * `request` and `query` are built on this call. It has no defaults, and does not yield to the event loop. With an
   * `itemLength`, the message is an item for the envelope, and the answer is what that has unpacked.
   * @internal
   */
  addRequest<Answer>(
    message: unknown,
    match: RequestKey | ((message: ClusterMessage) => boolean),
    limits: RequestLimits,
  ): Promise<Answer> {
    if (this.#isClosed) {
      return Promise.reject(closedError());
    }
    const answer = this.#requests.add<Answer>(message, match, limits);
    if (!this.#isPollDue && this.#requests.size > 0) {
      this.#isPollDue = true;
      this.#runner.wake();
    }
    return answer;
  }

  /**
   * The messages of the cluster, from now on.
   *
   *     for await (const message of client.messages()) …
   *
   * While the loop does not take them, the cluster holds them back. While a request waits for its answer, up to 8,192
   * messages or 16 MiB are read ahead. Messages that arrive while there is neither a loop nor a listener for `message`
   * are dropped.
   *
   * @param options with a signal, the loop rejects with its reason when it fires. Otherwise it ends when the client is
   * closed, and rejects with CLUSTER_SESSION_LOST when the media driver has gone.
   */
  messages({ signal }: Pick<ClusterWaitOptions, 'signal'> = {}): AsyncIterableIterator<ClusterMessage, undefined> {
    const queue = this.#queues.open(signal);
    if (this.#isClosed) {
      queue.end();
    }
    return queue;
  }

  /** The same as `messages()`, for `for await (const message of client)`. */
  [Symbol.asyncIterator](): AsyncIterator<ClusterMessage, undefined> {
    return this.messages();
  }

  /**
   * Asks the cluster for a snapshot. The promise resolves when the cluster accepts the request, before the snapshot is
   * complete.
   *
   * @throws AeronError CLUSTER if the cluster refuses: by default clients may not ask for it; TIMEOUT, CLOSED; the
   * signal's reason.
   */
  requestSnapshot(options: ClusterWaitOptions = {}): Promise<void> {
    return this.#adminRequests.snapshot(options);
  }

  /**
   * The members, as the leader sees them.
   *
   * @throws AeronError TIMEOUT, by default after 30 s; CLOSED; the signal's reason.
   */
  async members(options: ClusterWaitOptions = {}): Promise<readonly ClusterMemberInfo[]> {
    return (await this.#adminRequests.members({ action: 'list', target: '', address: '' }, options)).members;
  }

  /**
   * Adds a member, which is then started with `join`. It votes as soon as it has caught up, unless it is a `standby`.
   * Like the other changes, it needs authorisation, may be repeated, and resolves when a quorum has stored it.
   * After an abort, the change may still happen.
   *
   * @param address `host:port` as given to `serve`, or all endpoints as in `aeron.cluster.member.endpoints`.
   * @throws AeronError CLUSTER with the reason if the cluster refuses; otherwise as `members`.
   */
  addMember(
    address: string,
    options: ClusterWaitOptions & { readonly standby?: boolean | undefined } = {},
  ): Promise<ClusterMemberInfo> {
    return this.#change({ action: options.standby ? 'addStandby' : 'add', target: address, address: '' }, options);
  }

  /** Lets a standby vote. It must have caught up. @throws as `addMember`. */
  promoteMember(idOrAddress: number | string, options: ClusterWaitOptions = {}): Promise<ClusterMemberInfo> {
    return this.#change({ action: 'promote', target: String(idOrAddress), address: '' }, options);
  }

  /** Gives a member another address. If it still runs at the old one, it ends. @throws as `addMember`. */
  moveMember(
    idOrAddress: number | string,
    address: string,
    options: ClusterWaitOptions = {},
  ): Promise<ClusterMemberInfo> {
    return this.#change({ action: 'move', target: String(idOrAddress), address }, options);
  }

  /** Removes a member, which then ends. @throws as `addMember`, also if the cluster has no such member. */
  removeMember(idOrAddress: number | string, options: ClusterWaitOptions = {}): Promise<void> {
    return this.#adminRequests.remove(String(idOrAddress), options);
  }

  async #change(request: MemberRequest, options: ClusterWaitOptions): Promise<ClusterMemberInfo> {
    const { memberId, members } = await this.#adminRequests.members(request, options);
    return members.find(({ id }) => id === memberId) as ClusterMemberInfo;
  }

  /**
   * Waits until all that was offered so far has reached the leader's machine. Only an answer confirms that the cluster
   * has handled it.
   *
   * @throws AeronError TIMEOUT while the cluster does not take the messages; otherwise as `Publication.flush`.
   */
  async flush(options: ClusterWaitOptions = {}): Promise<void> {
    const { signal, timeoutMs } = options;
    const areSent = this.#offers.mark();
    const ingress = await this.#until(
      () => 'the leader to take the messages',
      () => (areSent() ? this.#link.session?.ingressPublication : undefined),
      options,
    );
    await ingress.flush({ ...(signal && { signal }), ...(timeoutMs !== undefined && { timeoutMs }) });
  }

  /**
   * Ends the session, and the Aeron client if the application has not supplied it. Pending requests fail. Idempotent.
   *
   * It waits, up to `closeTimeoutNs` of the Aeron client, until the messages without an answer have reached the
   * leader's machine. Otherwise the error handler gets NOT_DELIVERED.
   */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    const { deliveries } = this.#link.aeron;
    if (!this.#offers.isEmpty && this.isConnected && deliveries.closeTimeoutNs > 0) {
      await deliveries.until(this.#offers.mark());
    }
    this.#requests.send();
    const ingress = this.isConnected && !this.#link.aeron.isClosed ? this.#link.session?.ingressPublication : undefined;
    if (ingress !== undefined && (this.#hasOffered || this.#requests.hasUnansweredCommands)) {
      deliveries.include(ingress);
    }
    this.#isClosed = true;
    this.#runner.stop();
    this.outages?.clear();
    this.#offers.close();
    this.#requests.failAll(closedError());
    this.#queues.end();
    await this.#link.close();
    await deliveries.ended;
    await this.#link.closeOwnAeron();
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** @internal Called by the event loop. */
  poll(): number {
    this.#isPollDue = false;
    const workCount = this.#link.poll() + this.#requests.poll();
    this.#offers.retry();
    if (this.#link.awaitsLeader && !this.awaitsOnlyMessages) {
      const facts = `leaderMemberId=${this.session?.leaderMemberId} members=${this.config.settings.ingressEndpoints}`;
      this.outages?.onLost(new AeronError('CLUSTER', `the leader is silent, and no other has answered: ${facts}`));
    } else if (this.outages?.isLost && this.isConnected) {
      this.outages.onBack();
    }
    this.awaitsOnlyMessages = this.#link.awaitsLeader;
    const failure = this.#driverFailure();
    if (failure !== undefined) {
      this.#offers.close(failure);
      this.#requests.failAll(failure);
      this.#queues.end({ reason: failure });
    }
    return workCount;
  }

  /** Defined if the Aeron client of the application is closed, or if the media driver stays away for its timeout. */
  #driverFailure(): Error | undefined {
    const { isClosed, closeReason: cause, settings } = this.#link.aeron;
    if (!isClosed) {
      this.#driverLostAtNs = Number.POSITIVE_INFINITY;
      return undefined;
    }
    const nowNs = this.config.platform.clock.nanoTime();
    this.#driverLostAtNs = Math.min(this.#driverLostAtNs, nowNs);
    if (this.config.aeron === undefined && nowNs - this.#driverLostAtNs < settings.driverTimeoutMs * NS_PER_MS) {
      return undefined;
    }
    const reason = cause?.message ?? 'the application has closed it';
    return new AeronError(
      'CLUSTER_SESSION_LOST',
      `no session is possible, because the Aeron client is closed: ${reason}`,
      { cause },
    );
  }

  /** @internal */
  get isAwaited(): boolean {
    return (
      this.#offerCount > 0 || this.#requests.size > 0 || this.listenerCount('message') > 0 || this.#queues.isAwaited
    );
  }

  /** @internal */
  get nextPollNs(): number {
    const hasUnsent = this.#offerCount > 0 || this.#adminRequests.size > 0 || this.#requests.hasUnsent;
    const mustRetry = hasUnsent && !this.awaitsOnlyMessages;
    return mustRetry ? RETRY_SOON : Math.min(this.#link.nextPollNs, this.#requests.nextDeadlineNs);
  }

  /** @internal */
  get subscription(): Subscription | undefined {
    return this.#link.session?.egressSubscription;
  }

  #onConnected(cause: SessionLossCause | undefined): void {
    this.#connectError = undefined;
    if (cause !== undefined && this.session !== undefined) {
      this.emit('sessionRestored', this.session, cause);
    }
    this.#hadSession = true;
  }

  #onHistoryChanged(error: AeronError): void {
    this.#offers.close(error);
    this.#requests.onHistoryChanged(error);
    this.#adminRequests.failAll(error);
    if (!this.emit('historyChanged', error)) {
      this.config.errorHandler(error);
    }
  }

  #onConnectError(error: Error): void {
    this.#connectError = error;
    if (isAeronError(error, 'CLUSTER_NOT_STANDBY')) {
      this.#requests.failAll(error); // it was promoted, so waiting would not help
    }
    if (this.#hadSession) {
      this.emit('connectError', error);
    }
  }

  #onNewLeader(): void {
    this.#requests.repeat();
    if (this.session !== undefined) {
      this.emit('leaderChanged', this.session);
    }
  }

  /**
   * Whether the queue of a `messages` loop is full. The loop may be waiting for an answer that follows its messages.
   */
  #isHeldBack(): boolean {
    return this.#queues.isFull(this.#requests.size > 0 || this.#adminRequests.size > 0);
  }

  #obstacle(): string {
    if (this.#isHeldBack()) {
      return '; unread messages of a loop over messages() are in the way: read them, or do not await requests in the loop';
    }
    if (this.#link.session === undefined) {
      const reason = this.#connectError ?? this.#lossReason;
      return isAeronError(this.#connectError, 'TIMEOUT')
        ? `; ${reason?.message}`
        : `; there is no session: ${reason?.message}${this.#link.known.strangersText}`;
    }
    return this.isConnected ? '' : '; the client waits for a new leader';
  }

  #onMessage(timestamp: number, buffer: AtomicBuffer, offset: number, length: number): ControlledAction {
    if (this.#isHeldBack()) {
      return ControlledAction.ABORT; // delivered again when the loop has made room
    }
    if (this.#queues.size > 0 || this.#requests.size > 0 || this.listenerCount('message') > 0) {
      const data = Buffer.allocUnsafe(length);
      buffer.getBytes(offset, data, 0, length);
      const message = new ClusterMessage(data, timestamp);
      this.#queues.push(message);
      this.#requests.onMessage(message);
      this.emit('message', message);
    }
    return ControlledAction.CONTINUE;
  }

  async #until<T>(
    what: () => string,
    probe: () => T | undefined,
    { signal, timeoutMs }: ClusterWaitOptions,
  ): Promise<T> {
    const limitMs = millisecondsOf('timeoutMs', timeoutMs) ?? this.config.settings.messageTimeoutNs / NS_PER_MS;
    return await this.#runner.until(
      () => {
        if (this.#isClosed) {
          throw closedError();
        }
        const failure = this.#driverFailure();
        if (failure !== undefined) {
          throw failure;
        }
        return probe();
      },
      { signal, timeoutMs: limitMs },
      () => new AeronError('TIMEOUT', `timed out waiting for ${what()}: timeoutMs=${limitMs}`),
    );
  }
}

function closedError(): AeronError {
  return new AeronError('CLOSED', 'the cluster client is closed');
}
