// SPDX-License-Identifier: Apache-2.0
/**
 * A client of a cluster for applications that run in the event loop. It follows the leader and keeps its session alive
 * automatically. If the session is lost, for example because the whole cluster was restarted or the network was
 * partitioned, the client opens another one. The client emits an event for each leader change, session loss and
 * reconnect.
 *
 * This file has the public API. `client-poller.ts` does the work.
 */

import { EventEmitter } from 'node:events';
import { Aeron, type MessageBytes, type MessageParts, type OfferOptions } from '@aeron/client';
import { checkMessage, keepMessage, ownAeronOptions } from '@aeron/client/internal';
import {
  checkArgument,
  checkOptions,
  Expect,
  INT32_MAX,
  NS_PER_MS,
  type RequestKey,
  realTime,
  rejectOnThrow,
  toMilliseconds,
  WAIT_OPTIONS,
} from '@aeron/core/internal';
import type { ClusterMemberInfo, MemberRequest } from '../protocol/member-request.ts';
import { ClientPoller, type ConnectPermitSource } from './client-poller.ts';
import {
  type ClusterClientConfig,
  type ClusterConnectOptions,
  type ClusterRequestOptions,
  type ClusterWaitOptions,
  resolveClusterConnect,
} from './cluster-client-options.ts';
import type { ClusterClientEvents, ClusterSessionInfo } from './cluster-link.ts';
import { connectLimiterOf } from './connect-limiter.ts';
import type { ClusterMessage } from './egress-stream.ts';

const CONNECT_OPTIONS = { signal: Expect.signal, connectTimeoutMs: Expect.timeout, correlationIdOf: Expect.function };
const REQUEST_OPTIONS = { ...WAIT_OPTIONS, idempotent: Expect.boolean, onSent: Expect.function };
const EXPECT_KEY = {
  ...Expect.either(Expect.int64, Expect.text),
  expected:
    'the id that the connect option correlationIdOf reads from the response, as a string or a signed 64-bit integer (use a bigint for 2^53 or more)',
};
const EXPECT_ID_OR_ADDRESS = Expect.either(Expect.integer(0, INT32_MAX), Expect.name);

/**
 * A cluster client that runs in the event loop. It follows the leader, keeps its session alive, and opens a new session
 * if the current one is lost.
 */
export class ClusterClient extends EventEmitter<ClusterClientEvents> {
  /** The options in effect. */
  readonly config: ClusterClientConfig;
  readonly #poller: ClientPoller;
  #closePromise: Promise<void> | undefined;

  private constructor(
    config: ClusterClientConfig,
    aeron: Aeron,
    correlationIdOf: ClusterConnectOptions['correlationIdOf'],
    limiter: ConnectPermitSource,
  ) {
    super();
    this.config = config;
    this.#poller = new ClientPoller(config, aeron, correlationIdOf, limiter, this);
    // A `message` listener keeps the process alive, so the poller must notice new listeners. The wake-up is deferred,
    // because `newListener` fires before the listener is added.
    (this as EventEmitter).on('newListener', () => realTime.queueMicrotask(() => this.#poller.wake()));
  }

  /** For layers that have their own protocol, or that relay the sessions of other clients. @internal */
  get poller(): ClientPoller {
    return this.#poller;
  }

  /**
   * Opens a session with the leader of a cluster. At most 16 clients per thread connect at the same time. Further
   * clients wait for their turn.
   *
   * await using client = await ClusterClient.connect({ ingressEndpoints: '0=a:9002,1=b:9102,2=c:9202' });
   *
   * @throws AeronError TIMEOUT that names the step that failed, CLUSTER if the cluster rejects the request,
   *   AUTHENTICATION_REJECTED; ConfigurationError; whatever connecting to the media driver throws; the signal's reason.
   */
  static async connect(options: ClusterConnectOptions = {}): Promise<ClusterClient> {
    const config = resolveClusterConnect(options, CONNECT_OPTIONS);
    const { signal, correlationIdOf, connectTimeoutMs = 0 } = options;
    const { clock } = config.platform;
    const connectDeadlineNs = clock.nanoTime() + toMilliseconds('connectTimeoutMs', connectTimeoutMs) * NS_PER_MS;
    const hasDeadlinePassed = (): boolean => clock.nanoTime() >= connectDeadlineNs;
    const clusterKey = `${config.channels.ingress} ${config.settings.ingressEndpoints} ${config.settings.readFromStandby}`;
    const limiter = connectLimiterOf(options.platform);
    const permit = await limiter.acquire(clusterKey, hasDeadlinePassed, signal);
    let client: ClusterClient;
    try {
      const aeron = config.aeron ?? (await Aeron.connect(ownAeronOptions(config, signal)));
      client = new ClusterClient(config, aeron, correlationIdOf, {
        permit,
        acquirePermit: (closeSignal) => limiter.acquire(clusterKey, () => false, closeSignal),
      });
    } catch (error) {
      permit.end();
      throw error;
    }
    try {
      await client.#poller.untilConnected(hasDeadlinePassed, signal);
      return client;
    } catch (error) {
      await client.close();
      throw error;
    }
  }

  /** The session; undefined while there is none. */
  get session(): ClusterSessionInfo | undefined {
    return this.#poller.session;
  }

  /** The id that the cluster got at its bootstrap or last restore. Undefined if the cluster has Java members. */
  get incarnationId(): string | undefined {
    return this.#poller.link.metadata.incarnationId;
  }

  /** Whether the client has a session with a leader that accepts its messages. */
  get isConnected(): boolean {
    return this.#poller.status.isConnected;
  }

  /** Whether `close` was called. */
  get isClosed(): boolean {
    return this.#poller.isClosed;
  }

  /** The media driver's client. It is replaced after a driver restart, unless the application supplied it. */
  get aeron(): Aeron {
    return this.#poller.aeron;
  }

  /**
   * Offers a message, without waiting.
   *
   * @returns the same as `Publication.offer`: NOT_CONNECTED while there is no leader or no session, BACK_PRESSURED
   * while earlier calls wait to be sent, CLOSED only after `close`.
   */
  offer(message: MessageBytes | MessageParts): number {
    checkMessage(message);
    return this.#poller.offer(message, false);
  }

  /** Like `offer`, for a read-only message: see `query`. */
  offerQuery(message: MessageBytes | MessageParts): number {
    checkMessage(message);
    return this.#poller.offer(message, true);
  }

  /**
   * Sends a message. The call waits while the cluster is busy or elects a leader, and while there is no session.
   * All messages, requests and queries of a client are sent in the order of the calls. Each call takes its bytes, so
   * you can reuse the buffer at once.
   *
   * The promise resolves when the message is sent. Only a response from the service confirms that the cluster has
   * handled it: see `request`. If a leader change may have lost the message, `flush` and `close` say so.
   *
   * @throws AeronError CLOSED, TIMEOUT after `timeoutMs`; the signal's reason.
   */
  offerAsync(
    message: MessageBytes | MessageParts,
    options?: Omit<OfferOptions, 'reservedValueSupplier'>,
  ): Promise<void> {
    return this.#poller.offerAsync(message, options);
  }

  /**
   * Sends a message and waits for its response. Requests are sent in the order of the calls. One response settles one
   * request.
   *
   * ```ts
   * const client = await ClusterClient.connect({ ingressEndpoints, correlationIdOf: orderIdOf });
   * const response = await client.request(order, orderId);
   * ```
   *
   * @param requestKey what `correlationIdOf` reads from the response. If an earlier request with this key may still get
   *   a response, the client first opens a new session.
   * @throws AeronError TIMEOUT, CLUSTER_SESSION_LOST, CLUSTER_INCARNATION_CHANGED, CLOSED; the signal's reason. After
   *   any of these errors, it is unknown whether the cluster has handled the message. INVALID_ARGUMENT if a pending
   *   request has the same key, or if `correlationIdOf` is not set.
   */
  request(
    message: MessageBytes | MessageParts,
    requestKey: RequestKey,
    options: ClusterRequestOptions = {},
  ): Promise<ClusterMessage> {
    return rejectOnThrow(() => this.#request(message, requestKey, options, false));
  }

  /**
   * Like an idempotent `request`, for a read-only message. The query sees the effect of every message that the cluster
   * has acknowledged, and of every message that this session has sent. The leader passes the query to the service's
   * `onQuery`, and the log does not grow. A cluster without query support, such as a Java cluster, treats the query as
   * an ordinary message. The response to a query can arrive after the responses to later requests.
   *
   * @throws the errors of `request`.
   */
  query(
    message: MessageBytes | MessageParts,
    requestKey: RequestKey,
    options: ClusterWaitOptions = {},
  ): Promise<ClusterMessage> {
    return rejectOnThrow(() => this.#request(message, requestKey, options, true));
  }

  #request(
    message: MessageBytes | MessageParts,
    requestKey: RequestKey,
    options: ClusterRequestOptions,
    isQuery: boolean,
  ): Promise<ClusterMessage> {
    checkMessage(message);
    checkArgument('requestKey', requestKey, EXPECT_KEY);
    checkOptions<ClusterWaitOptions>('options', options, isQuery ? WAIT_OPTIONS : REQUEST_OPTIONS);
    const { signal, onSent, idempotent = isQuery } = options;
    const timeoutMs = toMilliseconds(
      'timeoutMs',
      options.timeoutMs ?? this.config.settings.messageTimeoutNs / NS_PER_MS,
    );
    const extendsTimeoutOnProgress = options.timeoutMs === undefined;
    const limits = {
      signal,
      timeoutMs,
      extendsTimeoutOnProgress,
      idempotent,
      isQuery,
      onSent,
      itemLength: 0,
      keep: keepMessage,
    };
    return this.#poller.aeron.waitSchedule.yielder.settleFairly(this.#poller.addRequest(message, requestKey, limits));
  }

  /**
   * Iterates over the messages that arrive from the cluster from now on.
   *
   * ```ts
   * for await (const message of client.messages()) {
   *   console.log(message.text());
   * }
   * ```
   *
   * While the loop does not consume messages, the cluster is back pressured. While a request waits for its response, up
   * to 8,192 messages or 16 MiB are read ahead. Messages that arrive while there is neither a loop nor a listener for
   * `message` are dropped.
   *
   * @param options may have a signal. Without one, the loop ends when the client is closed.
   * @throws AeronError STREAM_GAP when the client has a new leader or a new session, because messages may be missing;
   *   CLUSTER_SESSION_LOST when the media driver is lost; the signal's reason.
   */
  messages(options: Pick<ClusterWaitOptions, 'signal'> = {}): AsyncIterableIterator<ClusterMessage, undefined> {
    checkOptions('options', options, { signal: Expect.signal });
    return this.#poller.messages(options.signal);
  }

  /** Same as `messages()`, for `for await (const message of client)`. */
  [Symbol.asyncIterator](): AsyncIterator<ClusterMessage, undefined> {
    return this.messages();
  }

  /**
   * Asks the cluster for a snapshot. The promise resolves when the cluster accepts the request, before the snapshot is
   * complete.
   *
   * @throws AeronError CLUSTER if the cluster rejects the request (by default, clients lack the permission); TIMEOUT,
   * CLOSED; the signal's reason.
   */
  async requestSnapshot(options: ClusterWaitOptions = {}): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    await this.#poller.adminRequests.snapshot(options);
  }

  /** The leader's view of the members. @throws AeronError TIMEOUT (default 30 s), CLOSED; the signal's reason. */
  async members(options: ClusterWaitOptions = {}): Promise<readonly ClusterMemberInfo[]> {
    checkOptions('options', options, WAIT_OPTIONS);
    return (await this.#poller.adminRequests.members({ action: 'list', target: '', address: '' }, options)).members;
  }

  /**
   * Adds a member to the cluster. Afterwards, start that member with `join`. The member becomes a voter as soon as it
   * has caught up, unless `options.standby` is true.
   *
   * Like every membership change, this call needs authorisation, is safe to retry, and resolves when a quorum has
   * stored the change. After an abort, the change may still happen.
   *
   * @param address `host:port` as given to `serve`, or all endpoints as in `aeron.cluster.member.endpoints`.
   * @throws AeronError CLUSTER with the reason if the cluster rejects the change; otherwise as `members`.
   */
  async addMember(
    address: string,
    options: ClusterWaitOptions & { readonly standby?: boolean | undefined } = {},
  ): Promise<ClusterMemberInfo> {
    checkArgument('address', address, Expect.name);
    checkOptions('options', options, { ...WAIT_OPTIONS, standby: Expect.boolean });
    return await this.#changeMembership(
      { action: options.standby ? 'addStandby' : 'add', target: address, address: '' },
      options,
    );
  }

  /** Promotes a standby to a voter. The standby must have caught up. @throws the errors of `addMember`. */
  async promoteMember(idOrAddress: number | string, options: ClusterWaitOptions = {}): Promise<ClusterMemberInfo> {
    checkArgument('idOrAddress', idOrAddress, EXPECT_ID_OR_ADDRESS);
    checkOptions('options', options, WAIT_OPTIONS);
    return await this.#changeMembership({ action: 'promote', target: String(idOrAddress), address: '' }, options);
  }

  /** Changes a member's address. A member still running at the old address stops. @throws the errors of `addMember`. */
  async moveMember(
    idOrAddress: number | string,
    address: string,
    options: ClusterWaitOptions = {},
  ): Promise<ClusterMemberInfo> {
    checkArgument('idOrAddress', idOrAddress, EXPECT_ID_OR_ADDRESS);
    checkArgument('address', address, Expect.name);
    checkOptions('options', options, WAIT_OPTIONS);
    return await this.#changeMembership({ action: 'move', target: String(idOrAddress), address }, options);
  }

  /** Removes a member, which then stops. @throws the errors of `addMember`, also if the cluster has no such member. */
  async removeMember(idOrAddress: number | string, options: ClusterWaitOptions = {}): Promise<void> {
    checkArgument('idOrAddress', idOrAddress, EXPECT_ID_OR_ADDRESS);
    checkOptions('options', options, WAIT_OPTIONS);
    await this.#poller.adminRequests.remove(String(idOrAddress), options);
  }

  async #changeMembership(request: MemberRequest, options: ClusterWaitOptions): Promise<ClusterMemberInfo> {
    const { memberId, members } = await this.#poller.adminRequests.members(request, options);
    return members.find(({ id }) => id === memberId) as ClusterMemberInfo;
  }

  /**
   * Waits until all messages offered so far have reached the leader's machine. Only a response confirms that the
   * cluster has handled a message.
   *
   * @throws AeronError NOT_DELIVERED, once, if the leader or the session was lost before the response to a later
   *   request confirmed a one-way message; TIMEOUT while the cluster does not accept the messages; otherwise as
   *   `Publication.flush`.
   */
  async flush(options: ClusterWaitOptions = {}): Promise<void> {
    checkOptions('options', options, WAIT_OPTIONS);
    await this.#poller.flush(options);
  }

  /**
   * Closes the session. Also closes the Aeron client, unless the application supplied that client. Pending requests
   * fail. Idempotent.
   *
   * The call first waits until the leader's machine has received every sent message that has no response yet. If that
   * takes longer than `closeTimeoutNs` of the Aeron client, the error handler gets NOT_DELIVERED. So it does
   * for a possible loss that `flush` has not reported. It never rejects.
   */
  close(): Promise<void> {
    this.#closePromise ??= this.#poller.close();
    return this.#closePromise;
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
