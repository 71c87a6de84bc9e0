// SPDX-License-Identifier: Apache-2.0
/**
 * A session with a cluster. It does work only when called, and never blocks, so it suits any duty cycle. The
 * application has to poll it and to send keep-alives. `ClusterClient` does both automatically, and opens a new session
 * if this one is lost.
 *
 * ```text
 *   CONNECTED ── leader lost ─→ AWAIT_NEW_LEADER ── new leader ─→ AWAIT_NEW_LEADER_CONNECTION ── sent ─→ CONNECTED
 *       │ closed by the cluster        │ timeout                              │ timeout
 *       └──────────────────────────────┴───────────────→ CLOSED ←─────────────┘
 * ```
 */

import {
  Aeron,
  type BufferClaim,
  CLOSED,
  type Image,
  MAX_POSITION_EXCEEDED,
  type MessageBytes,
  type MessageParts,
  NOT_CONNECTED,
  type Publication,
  type Subscription,
} from '@aeron/client';
import { checkMessageAndRange, checkOfferResult, ownAeronOptions, untilConnected } from '@aeron/client/internal';
import type { MessageRange } from '@aeron/client/low-level';
import { checkFields } from '@aeron/codecs/internal';
import {
  AdminRequestFlyweight,
  AdminRequestType,
  CLUSTER_FIELD_TYPES,
  SessionCloseRequestFlyweight,
  SessionKeepAliveFlyweight,
} from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AtomicBuffer,
  checkArgument,
  Expect,
  ExpectObject,
  realTime,
  StateMachine,
  withFields,
} from '@aeron/core/internal';
import { CLAIM_LENGTH } from '../protocol/bounded-buffers.ts';
import { checkMemberRequestLength, type MemberRequest, memberRequestFields } from '../protocol/member-request.ts';
import { MessageWriter } from '../protocol/message-writer.ts';
import { newSessionHeader, offerWithHeader, QUERY_MARK, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { withoutIncarnationId } from '../state/session-owner.ts';
import { AsyncConnect, type OpenedSession } from './async-connect.ts';
import {
  type ClusterClientConfig,
  type ClusterClientOptions,
  resolveClusterConnect,
} from './cluster-client-options.ts';
import type { ClusterMetadata } from './cluster-metadata.ts';
import type { ClusterSessionEvent, EgressListener, NewLeader, RelayListener } from './egress-stream.ts';
import { checkEgressListener, EgressStream } from './egress-stream.ts';
import { parseEndpoints } from './ingress-endpoints.ts';
import { IngressMembers } from './ingress-members.ts';
import { MemberIngress } from './member-ingress.ts';

const STATES = {
  CONNECTED: ['AWAIT_NEW_LEADER', 'AWAIT_NEW_LEADER_CONNECTION', 'CLOSED'],
  /** The connection to the leader is lost, and the cluster has not announced a new leader yet. */
  AWAIT_NEW_LEADER: ['AWAIT_NEW_LEADER_CONNECTION', 'CLOSED'],
  /** There is a new leader, but it has not accepted a message from this session yet. */
  AWAIT_NEW_LEADER_CONNECTION: ['AWAIT_NEW_LEADER_CONNECTION', 'AWAIT_NEW_LEADER', 'CONNECTED', 'CLOSED'],
  CLOSED: [],
} as const;

/** State of a session. */
export type AeronClusterState = 'CONNECTED' | 'AWAIT_NEW_LEADER' | 'AWAIT_NEW_LEADER_CONNECTION' | 'CLOSED';

const SEND_ATTEMPTS = 3;
/** The interval at which a session without a leader sends a keep-alive to all members. */
export const BROADCAST_INTERVAL_NS = 250e6;
/** Only one session per Aeron client broadcasts keep-alives. If it is not polled for this long, another takes over. */
const BROADCASTER_TIMEOUT_NS = 2e9;
const DEFAULT_LEADER_HEARTBEAT_TIMEOUT_NS = 10e9;

/**
 * A CLOSED session event (close notice) that arrived on another stream before the session's last messages. It is
 * deferred until those messages are read.
 */
interface DeferredCloseEvent {
  readonly event: ClusterSessionEvent;
  /** The read position of the egress image. `lastProgressNs` is the time at which the position last advanced. */
  position: number;
  lastProgressNs: number;
}

/** Shared by all sessions between one Aeron client and one cluster. See docs/internals/consensus.md#client-sessions. */
interface SharedSessionState {
  /** The session that last broadcast a keep-alive to all members. */
  broadcaster: AeronCluster | undefined;
  /** The last time at which a new leader contacted one of these sessions. */
  lastLeaderContactNs: number;
}

const sharedStates = new WeakMap<Aeron, Map<string, SharedSessionState>>();

function sharedStateOf(aeron: Aeron, { channels, settings }: ClusterClientConfig): SharedSessionState {
  const cluster = `${channels.ingress} ${settings.ingressStreamId} ${settings.ingressEndpoints}`;
  const byCluster = sharedStates.getOrInsert(aeron, new Map());
  return byCluster.getOrInsert(cluster, { broadcaster: undefined, lastLeaderContactNs: Number.NEGATIVE_INFINITY });
}

/**
 * A session with a cluster, for an application that runs its own polling loop. You must poll the session and send
 * keep-alives. `ClusterClient` does both for you.
 *
 * @source aeron-cluster/AeronCluster
 */
export class AeronCluster {
  /** The length in bytes of the header that the client prepends to each message. */
  static readonly SESSION_HEADER_LENGTH = SESSION_HEADER_LENGTH;

  readonly aeron: Aeron;
  readonly config: ClusterClientConfig;
  readonly clusterSessionId: number;
  readonly #correlationId: number | bigint;
  readonly #listener: EgressListener;
  readonly #egress: EgressStream;
  readonly #newLeaderTimeoutNs: number;
  readonly #sharedState: SharedSessionState;
  readonly #clusterMetadata: ClusterMetadata;
  readonly #egressPaths: OpenedSession['paths'];
  readonly #header = newSessionHeader();
  readonly #state = new StateMachine<AeronClusterState>('cluster session', STATES, 'CONNECTED');
  #egressImage: Image;
  #deferredCloseEvent: DeferredCloseEvent | undefined;
  #ingress: MemberIngress;
  /** The publications to all members. They exist only while the session has no leader. */
  #broadcastPublications: IngressMembers | undefined;
  #nextBroadcastNs = 0;
  #leaderMemberId: number;
  #deadlineNs = Number.POSITIVE_INFINITY;
  #closeReason: AeronError | undefined;
  /** Whether `connect` created the Aeron client, which then closes with this session. */
  #ownsAeron = false;

  /**
   * @param session the session that `AsyncConnect` has opened. An application that can await a promise calls
   * `AeronCluster.connect` instead of this constructor.
   */
  constructor(aeron: Aeron, config: ClusterClientConfig, listener: EgressListener, session: OpenedSession) {
    checkEgressListener(listener);
    checkArgument('aeron', aeron, ExpectObject.aeron);
    checkArgument('config', config, ExpectObject.clientConfig);
    checkArgument('session', session, Expect.object('the result of AsyncConnect.poll', 'clusterSessionId', 'image'));
    const { clusterSessionId, leadershipTermId, leaderHeartbeatTimeoutNs } = session;
    this.aeron = aeron;
    this.config = config;
    this.clusterSessionId = clusterSessionId;
    this.#correlationId = session.correlationId;
    this.#listener = listener;
    this.#clusterMetadata = session.metadata;
    this.#egressPaths = session.paths;
    this.#sharedState = sharedStateOf(aeron, config);
    this.#egress = new EgressStream(
      session.subscription,
      clusterSessionId,
      listener,
      {
        onSessionEvent: (event, image) => this.#onSessionEvent(event, image),
        onNewLeader: (leader, image) => this.onNewLeader(leader, image),
      },
      config.settings.readFromStandby,
    );
    this.#newLeaderTimeoutNs =
      config.settings.newLeaderTimeoutNs ??
      2 * (leaderHeartbeatTimeoutNs > 0 ? leaderHeartbeatTimeoutNs : DEFAULT_LEADER_HEARTBEAT_TIMEOUT_NS);
    this.#egressImage = session.image;
    this.#ingress = session.ingress;
    this.#leaderMemberId = session.leaderMemberId;
    this.#header.set({ leadershipTermId, clusterSessionId, timestamp: 0 });
  }

  /**
   * Opens a session with the leader of a cluster, whichever member that is.
   *
   * @param listener receives what the cluster sends, during `pollEgress`.
   * @throws AeronError TIMEOUT that names the step that failed, CLUSTER if the cluster rejects the request,
   * AUTHENTICATION_REJECTED; ConfigurationError; whatever connecting to the media driver throws; the signal's reason.
   */
  static async connect(
    listener: EgressListener,
    options: ClusterClientOptions & { readonly signal?: AbortSignal | undefined } = {},
  ): Promise<AeronCluster> {
    checkEgressListener(listener);
    const config = resolveClusterConnect(options, { signal: Expect.signal });
    const { signal } = options;
    const aeron =
      config.aeron ?? (await Aeron.connect({ ...ownAeronOptions(config, signal), subscriberErrorHandler: rethrow }));
    const connecting = new AsyncConnect(aeron, config);
    try {
      const session = await untilConnected(aeron, config, connecting, signal);
      const cluster = new AeronCluster(aeron, config, listener, session);
      cluster.#ownsAeron = config.aeron === undefined;
      return cluster;
    } catch (error) {
      connecting.close();
      if (config.aeron === undefined) {
        await aeron.close();
      }
      throw error;
    }
  }

  /** Whether the session has a leader, waits for one, or is closed. */
  get state(): AeronClusterState {
    return this.#state.current;
  }

  /** Whether the session is closed. */
  get isClosed(): boolean {
    return this.#state.current === 'CLOSED';
  }

  /** The reason why the session closed. Undefined while it is open, and if the application closed it. */
  get closeReason(): AeronError | undefined {
    return this.#closeReason;
  }

  /** The term of the last known leader. */
  get leadershipTermId(): number {
    return this.#header.leadershipTermId;
  }

  /** The member id of the last known leader. */
  get leaderMemberId(): number {
    return this.#leaderMemberId;
  }

  /**
   * The publication to the leader, or undefined while the client has none. If you offer to it directly, pass each
   * result to `trackIngressPublicationResult`.
   */
  get ingressPublication(): Publication | undefined {
    return this.isClosed ? undefined : this.#ingress.poll();
  }

  /** The subscription to the messages from the cluster. `pollEgress` polls it. */
  get egressSubscription(): Subscription {
    return this.#egress.subscription;
  }

  /**
   * Offers a message to the cluster, without waiting. The message is committed when a quorum has stored it. Only a
   * response from the service confirms that.
   *
   * @returns the same results as `Publication.offer`. The result is also NOT_CONNECTED while the session waits for a
   *   new leader, or while it reads its last messages after the cluster has closed it. The result is CLOSED once
   *   `isClosed` is true.
   */
  offer(message: MessageBytes | MessageParts): number;
  /** Offers `length` bytes of `message`, from `offset` on. */
  offer(message: MessageRange, offset: number, length: number): number;
  offer(message: MessageBytes | MessageParts, offset?: number, length?: number): number {
    checkMessageAndRange(message, offset, length);
    this.#checkNotStandby();
    return this.#offer((publication) => offerWithHeader(this.#header, publication, message, offset, length));
  }

  /**
   * Like `offer`, for a read-only message. The leader passes the message to `onQuery` of the service, and does not
   * append it to the log. A cluster without query support, such as a Java cluster, treats the query as an ordinary
   * message. The query is linearizable either way.
   */
  offerQuery(message: MessageBytes | MessageParts): number;
  /** Offers `length` bytes of `message` as a query, from `offset` on. */
  offerQuery(message: MessageRange, offset: number, length: number): number;
  offerQuery(message: MessageBytes | MessageParts, offset?: number, length?: number): number {
    checkMessageAndRange(message, offset, length);
    const { leadershipTermId, clusterSessionId } = this;
    scratchHeader.set({ leadershipTermId, clusterSessionId, timestamp: QUERY_MARK });
    return this.#offer((publication) => offerWithHeader(scratchHeader, publication, message, offset, length));
  }

  /**
   * Claims space for a message. The claim covers only the message, and not the session's header in front of it.
   *
   * @param length of the message in bytes. Together with the header, it must fit into one frame.
   * @returns the same as `offer`.
   * @throws AeronError INVALID_ARGUMENT for a length out of bounds.
   */
  tryClaim(length: number, claim: BufferClaim): number {
    this.#checkNotStandby();
    checkArgument('length', length, CLAIM_LENGTH);
    return this.#offer((publication) => {
      const result = publication.tryClaim(SESSION_HEADER_LENGTH + length, claim);
      if (result > 0) {
        claim.putPrefix(this.#header.buffer);
      }
      return result;
    });
  }

  /**
   * Sends a keep-alive to the cluster. Call it at intervals shorter than the cluster's session timeout.
   *
   * @returns whether the keep-alive was sent.
   */
  sendKeepAlive(): boolean {
    const { leadershipTermId, clusterSessionId } = this;
    const message = new SessionKeepAliveFlyweight().wrapAndApplyHeader(buffer, 0);
    return this.#send(message.set({ leadershipTermId, clusterSessionId }));
  }

  /**
   * Asks the cluster for a snapshot. The response goes to `onAdminResponse` of the listener. That response means that
   * the cluster will take a snapshot, not that the snapshot is complete.
   *
   * @returns whether the request was sent.
   * @throws AeronError CLOSED after the session has closed.
   */
  sendAdminRequestToTakeASnapshot(correlationId: number | bigint): boolean {
    if (this.isClosed) {
      throw new AeronError('CLOSED', withFields`the session is closed: clusterSessionId=${this.clusterSessionId}`);
    }
    this.#checkNotStandby();
    const { leadershipTermId, clusterSessionId } = this;
    const requestType = AdminRequestType.SNAPSHOT;
    const fields = { leadershipTermId, clusterSessionId, correlationId, requestType, payload: NO_PAYLOAD };
    checkFields(CLUSTER_FIELD_TYPES.AdminRequest, fields);
    return this.#send(new AdminRequestFlyweight().wrapAndApplyHeader(buffer, 0).set(fields));
  }

  /**
   * @internal Asks to list or change the members. `onAdminResponse` gets the response. @returns whether it was sent.
   */
  sendMemberRequest(request: MemberRequest, correlationId: number): boolean {
    this.#checkNotStandby();
    const { leadershipTermId, clusterSessionId } = this;
    checkMemberRequestLength(request.target + request.address);
    const fields = { ...memberRequestFields(request, correlationId), leadershipTermId, clusterSessionId };
    const length = writer.encode('MemberRequest', fields);
    return this.#offer((publication) => publication.offer(writer.buffer, 0, length)) > 0;
  }

  /** @internal Registers the listener through which a gateway receives the egress of the sessions that it relays. */
  listenAsGateway(listener: RelayListener): void {
    this.#egress.relayListener = listener;
  }

  /** @internal Asks the cluster to open or close a session for a gateway connection. @returns whether it was sent. */
  sendRelayRequest(connectionId: number, caller: string, isOpen: boolean): boolean {
    const { leadershipTermId, clusterSessionId } = this;
    const fields = { leadershipTermId, clusterSessionId, connectionId, isOpen, caller: Buffer.from(caller) };
    const length = writer.encode('RelayRequest', fields);
    return this.#offer((publication) => publication.offer(writer.buffer, 0, length)) > 0;
  }

  /** @internal Like `offer`, for a session that this gateway relays. */
  offerRelayed(clusterSessionId: number, message: Uint8Array, isQuery: boolean): number {
    const { leadershipTermId } = this;
    scratchHeader.set({ leadershipTermId, clusterSessionId, timestamp: isQuery ? QUERY_MARK : 0 });
    return this.#offer((publication) => offerWithHeader(scratchHeader, publication, message));
  }

  /**
   * Passes messages from the cluster to the listener, and handles leader changes. The listener's return values are
   * ignored.
   *
   * @returns the work count.
   * @throws what the listener throws. If you supplied the Aeron client, its subscriber error handler decides what
   *   happens.
   */
  pollEgress(): number {
    return this.#poll(false);
  }

  /** Like `pollEgress`, but the listener's `onMessage` and `onForeignMessage` may return a `ControlledAction`. */
  controlledPollEgress(): number {
    return this.#poll(true);
  }

  #poll(isControlled: boolean): number {
    if (this.isClosed) {
      return 0;
    }
    let workCount = this.#egress.poll(isControlled);
    if (this.#deferredCloseEvent !== undefined && !this.isClosed) {
      this.#pollDeferredCloseEvent(this.#deferredCloseEvent);
    }
    if (this.#egressImage.isClosed && (this.state === 'CONNECTED' || this.state === 'AWAIT_NEW_LEADER_CONNECTION')) {
      this.#awaitNewLeader();
      workCount++;
    }
    return workCount + this.pollStateChanges();
  }

  /**
   * Advances the switch to a new leader, and closes the session if the switch takes too long. Call it only if you read
   * `egressSubscription` yourself.
   */
  pollStateChanges(): number {
    const previousState = this.state;
    if (this.aeron.isClosed) {
      this.#closeWithReason(this.aeron.closeReason?.message ?? 'the Aeron client is closed');
    } else if (previousState === 'CONNECTED') {
      return 0;
    } else if (previousState === 'AWAIT_NEW_LEADER_CONNECTION') {
      this.#ingress.poll();
      if (this.#ingress.isAwaitingDriver) {
        this.#deadlineNs = this.config.platform.clock.nanoTime() + this.config.settings.messageTimeoutNs;
      }
    } else if (previousState === 'AWAIT_NEW_LEADER') {
      // A new leader contacts its clients one at a time, so extend the deadline whenever it contacts another session of
      // this Aeron client. If this session timed out and reconnected, the leader would open its streams twice.
      this.#deadlineNs = Math.max(this.#deadlineNs, this.#sharedState.lastLeaderContactNs + this.#newLeaderTimeoutNs);
      this.#broadcastKeepAlive();
    }
    if (previousState !== 'CLOSED' && this.config.platform.clock.nanoTime() >= this.#deadlineNs) {
      this.#closeWithReason(
        previousState === 'AWAIT_NEW_LEADER'
          ? 'the leader was lost, and no new leader contacted this client'
          : 'timed out connecting to the new leader',
      );
    }
    return previousState === this.state ? 0 : 1;
  }

  /** Updates the session's state. Call it with the result of each direct offer or claim on `ingressPublication`. */
  trackIngressPublicationResult(result: number): void {
    checkOfferResult('result', result);
    if (this.state === 'CONNECTED' && (result === NOT_CONNECTED || result === CLOSED)) {
      this.#awaitNewLeader();
    } else if (this.state === 'AWAIT_NEW_LEADER_CONNECTION' && result > 0) {
      this.#transitionTo('CONNECTED', Number.POSITIVE_INFINITY);
    } else if (result === MAX_POSITION_EXCEEDED) {
      this.#closeWithReason(
        'the ingress publication reached its maximum position, so this session cannot send any more data',
      );
    }
  }

  /**
   * Closes the session and notifies the cluster. Also closes the Aeron client unless the application supplied it.
   * Idempotent. It never rejects.
   */
  async close(): Promise<void> {
    if (this.state === 'CONNECTED') {
      const { leadershipTermId, clusterSessionId } = this;
      const message = new SessionCloseRequestFlyweight().wrapAndApplyHeader(buffer, 0);
      this.#send(message.set({ leadershipTermId, clusterSessionId }));
    }
    this.#release();
    if (this.config.aeron === undefined) {
      await this.aeron.close();
    }
  }

  /** Like `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #checkNotStandby(): void {
    if (this.config.settings.readFromStandby) {
      throw new AeronError('INVALID_ARGUMENT', 'a standby session accepts only queries: readFromStandby=true');
    }
  }

  #offer(offer: (publication: Publication) => number): number {
    const publication = this.ingressPublication;
    // Send nothing once the cluster has closed the session. The leader would drop the message, and would open another
    // stream to resend the CLOSED event.
    if (publication === undefined || this.state === 'AWAIT_NEW_LEADER' || this.#deferredCloseEvent !== undefined) {
      return this.isClosed ? CLOSED : NOT_CONNECTED;
    }
    const result = offer(publication);
    this.trackIngressPublicationResult(result);
    return result === CLOSED && !this.isClosed ? NOT_CONNECTED : result;
  }

  #send(message: { readonly encodedLength: number }): boolean {
    for (let attempt = 0; attempt < SEND_ATTEMPTS; attempt++) {
      if (this.#offer((publication) => publication.offer(buffer, 0, message.encodedLength)) > 0) {
        return true;
      }
    }
    return false;
  }

  #mayHaveUnreadEgress(): boolean {
    return this.state === 'CONNECTED' && !this.#egressImage.isEndOfStream && !this.#egressImage.isClosed;
  }

  /**
   * Handles a deferred close notice once the session's last messages are read, or their stream stalls. The timeout is
   * needed because another client on the same stream may stop reading, which blocks the stream.
   */
  #pollDeferredCloseEvent(deferredClose: DeferredCloseEvent): void {
    const nowNs = this.config.platform.clock.nanoTime();
    const { position } = this.#egressImage;
    if (position !== deferredClose.position) {
      deferredClose.position = position;
      deferredClose.lastProgressNs = nowNs;
    }
    if (!this.#mayHaveUnreadEgress() || nowNs - deferredClose.lastProgressNs >= this.config.settings.messageTimeoutNs) {
      this.#onSessionEvent(deferredClose.event, this.#egressImage);
    }
  }

  #onSessionEvent(event: ClusterSessionEvent, image: Image): void {
    const { code, detail, leadershipTermId } = event;
    if (code === 'CLOSED') {
      if (image !== this.#egressImage && leadershipTermId === this.leadershipTermId && this.#mayHaveUnreadEgress()) {
        const lastProgressNs = this.config.platform.clock.nanoTime();
        this.#deferredCloseEvent ??= { event, position: this.#egressImage.position, lastProgressNs };
        return;
      }
      this.#closeWithReason(`the cluster closed the session: ${detail}`);
    } else if (code === 'OK') {
      this.#egressImage = image;
    }
    this.#listener.onSessionEvent?.(event);
  }

  /**
   * Switches the session to a new leader. Call it only if you read `egressSubscription` yourself.
   *
   * @param image the image on which this session's NewLeaderEvent arrived.
   */
  onNewLeader(leader: NewLeader, image: Image): void {
    // Each leader has its own image, so an event from an earlier leader can arrive late.
    if (this.isClosed || leader.leadershipTermId < this.leadershipTermId) {
      return;
    }
    // Ignore leaders of other incarnations: a cluster restored from a backup may also know this session.
    if (this.#clusterMetadata.isForeign(leader.ingressEndpoints)) {
      return;
    }
    const { clock } = this.config.platform;
    const announcedEndpoint = parseEndpoints(leader.ingressEndpoints).get(leader.leaderMemberId);
    const endpoint = this.#clusterMetadata.ingressOf(announcedEndpoint, image.sourceIdentity);
    this.#transitionTo('AWAIT_NEW_LEADER_CONNECTION', clock.nanoTime() + this.config.settings.messageTimeoutNs);
    this.#sharedState.lastLeaderContactNs = clock.nanoTime();
    this.#egress.onLeaderReplaced(this.#egressImage);
    this.#egressImage = image;
    this.#leaderMemberId = leader.leaderMemberId;
    this.#clusterMetadata.updateMembers(leader.ingressEndpoints);
    this.#egressPaths.update();
    this.#header.leadershipTermId = leader.leadershipTermId;
    this.#ingress.close();
    this.#ingress = new MemberIngress(
      this.aeron,
      this.config,
      this.config.channels.endpoints === undefined ? undefined : endpoint,
      { clusterSessionId: this.clusterSessionId, correlationId: this.#correlationId },
    );
    this.#listener.onNewLeader?.({ ...leader, ingressEndpoints: withoutIncarnationId(leader.ingressEndpoints) });
  }

  #awaitNewLeader(): void {
    if (this.config.settings.readFromStandby) {
      this.#closeWithReason('lost the connection to the standby'); // no other member knows the session
      return;
    }
    const nowNs = this.config.platform.clock.nanoTime();
    this.#ingress.close();
    this.#nextBroadcastNs = nowNs + BROADCAST_INTERVAL_NS;
    this.#transitionTo('AWAIT_NEW_LEADER', nowNs + this.#newLeaderTimeoutNs);
  }

  /**
   * Sends a keep-alive to all members while the session has no leader. The leader may be alive, and only partitioned
   * from its clients. Such a leader transfers leadership when it detects that clients reach its followers. The
   * keep-alive carries no leadership term id, so it has no other effect.
   */
  #broadcastKeepAlive(): void {
    const nowNs = this.config.platform.clock.nanoTime();
    if (
      nowNs >= this.#nextBroadcastNs &&
      this.config.channels.endpoints !== undefined &&
      this.#tryBecomeBroadcaster(nowNs)
    ) {
      this.#nextBroadcastNs = nowNs + BROADCAST_INTERVAL_NS;
      this.#broadcastPublications ??= new IngressMembers(this.aeron, this.#clusterMetadata.config);
      const message = new SessionKeepAliveFlyweight().wrapAndApplyHeader(buffer, 0);
      message.set({ leadershipTermId: -1, clusterSessionId: this.clusterSessionId });
      this.#broadcastPublications.offerToAll(buffer, message.encodedLength);
    }
  }

  /**
   * Tries to become the one session of this Aeron client that broadcasts keep-alives to the cluster. If hundreds of
   * sessions broadcast, their publications would overload the media driver.
   */
  #tryBecomeBroadcaster(nowNs: number): boolean {
    const other = this.#sharedState.broadcaster ?? this;
    if (
      other !== this &&
      other.#broadcastPublications !== undefined &&
      nowNs < other.#nextBroadcastNs + BROADCASTER_TIMEOUT_NS
    ) {
      return false;
    }
    this.#sharedState.broadcaster = this;
    return true;
  }

  #transitionTo(state: AeronClusterState, deadlineNs: number): void {
    this.#state.transition(state);
    this.#deadlineNs = deadlineNs;
    this.#broadcastPublications?.close();
    this.#broadcastPublications = undefined;
  }

  #closeWithReason(reason: string): void {
    if (!this.isClosed) {
      const details = withFields`clusterSessionId=${this.clusterSessionId} leaderMemberId=${this.#leaderMemberId}`;
      this.#closeReason = new AeronError(
        'CLUSTER_SESSION_LOST',
        withFields`cluster session lost: ${reason}: ${details}`,
      );
      this.#release();
      if (this.#ownsAeron) {
        // Defer the close: this may run inside a poll, whose buffers must stay mapped until it returns.
        realTime.queueMicrotask(() => this.aeron.close().catch(this.config.errorHandler));
      }
    }
  }

  #release(): void {
    if (!this.isClosed) {
      this.#transitionTo('CLOSED', Number.POSITIVE_INFINITY);
      this.#ingress.close();
      this.#egress.subscription.close();
    }
  }
}

/** The buffer for fixed-length messages, which are written and sent in one call. */
const buffer = AtomicBuffer.allocate(128);
const writer = new MessageWriter();
/** The reusable header for queries and for the messages that a gateway relays. */
const scratchHeader = newSessionHeader();
const NO_PAYLOAD = new Uint8Array(0);

function rethrow(error: Error): never {
  throw error;
}
