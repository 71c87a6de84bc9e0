// SPDX-License-Identifier: Apache-2.0
/**
 * Handles the clients that are connecting. The leader opens sessions for them, and a follower redirects them to the
 * leader.
 *
 * @source aeron-cluster/SessionManager
 */

import { Authentication, type AuthenticationDependencies } from '@aeron/client/internal';
import type { SessionProxy } from '@aeron/client/low-level';
import {
  ChannelUri,
  formatVersion,
  type Identity,
  MAX_CLIENT_INFO_LENGTH,
  MAX_URI_LENGTH,
  majorVersion,
  PeerQuotas,
  streamWeight,
  uriParameter,
} from '@aeron/codecs/internal';
import { EventCode } from '@aeron/codecs/internal-cluster';
import { AeronError, NS_PER_MS, toError, withFields } from '@aeron/core/internal';
import { CLUSTER_PROTOCOL_VERSION } from '../../config/versions.ts';
import { MAX_CONCURRENT_EGRESS_ADDS } from '../../protocol/concurrent-publication.ts';
import { incarnationIdOf, isReaderInfo, replacedSession, sessionOwner } from '../../state/session-owner.ts';
import { logEvent, logSessionState, type SessionState } from '../base/member-events.ts';
import {
  clusterInfo,
  ownIncarnationId,
  peerConnectionLimit,
  type SessionHostDependencies,
  sessionEvent,
  sessionQuotaBounds,
} from '../base/session-dependencies.ts';
import { ResponseStream } from './response-stream.ts';

const NO_SESSION = -1;
/** How many clients beyond the session limit may wait to be sent a rejection. Each of them needs a publication. */
const MAX_REJECTED_CLIENTS = 64;
/** Like `MAX_REJECTED_CLIENTS`, but per identity, so that one identity can't block the responses to the others. */
const MAX_REJECTED_PER_PEER = 16;
const MAX_DETAIL_LENGTH = 1000;
const APPEND_FAILED_REJECTION: Rejection = {
  code: EventCode.ERROR,
  detail: 'the session cannot be written to the log',
};
const SESSION_LIMIT_REJECTION: Rejection = { code: EventCode.ERROR, detail: 'concurrent session limit' };
/** The maximum length of a principal that fits into the log and the snapshots, both here and in Java Aeron. */
const MAX_PRINCIPAL_LENGTH = 4096;

export class ConnectingClients {
  readonly #dependencies: SessionHostDependencies;
  /** Called with each client whose session has been opened. */
  readonly #onOpened: (client: ConnectingClient) => void;
  readonly #sessionQuotas: PeerQuotas;
  readonly #connectRequestQuotas: PeerQuotas;
  /** Used during `poll`: the number of response publications that the driver is still adding, per identity. */
  readonly #pendingPublicationCounts = new Map<Identity, number>();
  #clients: ConnectingClient[] = [];

  constructor(dependencies: SessionHostDependencies, onOpened: (client: ConnectingClient) => void) {
    this.#dependencies = dependencies;
    this.#onOpened = onOpened;
    const { config, counters } = dependencies;
    this.#sessionQuotas = new PeerQuotas('SESSIONS', counters.limits.SESSIONS, sessionQuotaBounds(config));
    this.#connectRequestQuotas = new PeerQuotas('CONNECT_REQUESTS', counters.limits.CONNECT_REQUESTS, {
      perPeer: peerConnectionLimit(config),
      exemptsLoopback: config.peerMaxSessions === undefined,
    });
  }

  /** Whether no client is connecting. */
  get isIdle(): boolean {
    return this.#clients.length === 0;
  }

  /** The correlation ids of the ingress images on which clients are connecting. */
  get imageIds(): number[] {
    return this.#clients.map(({ request }) => request.imageId);
  }

  onConnectRequest(
    request: Omit<ConnectRequest, 'clusterSessionId'> & { readonly version: number },
    encodedCredentials: Uint8Array,
    nowMs: number,
  ): void {
    const { config, state, view } = this.#dependencies;
    // The lengths are limited, because the member keeps the request in memory while the client connects.
    if (request.clientInfo.length > MAX_CLIENT_INFO_LENGTH || request.responseChannel.length > MAX_URI_LENGTH) {
      const details = withFields`maxClientInfoLength=${MAX_CLIENT_INFO_LENGTH} maxChannelLength=${MAX_URI_LENGTH} identity=${request.identity}`;
      const text = withFields`ignored a connect request because one of its strings is too long (the client info or the response channel): ${details}`;
      this.#dependencies.warn(request.identity, () => new AeronError('REQUEST_REJECTED', text));
      return;
    }
    const deadlineMs = nowMs + config.sessionTimeoutNs / NS_PER_MS;
    const duplicate = this.#clients.find((client) => client.isDuplicate(request));
    if (duplicate !== undefined) {
      // A duplicate request extends the deadline, unless the client was challenged. That client may have missed the
      // challenge, and can get a new one only after its deadline has expired.
      duplicate.deadlineMs = duplicate.isChallenged ? duplicate.deadlineMs : deadlineMs;
      return;
    }
    if (!this.#canAcceptConnectRequest(request.identity)) {
      return;
    }
    const replacedId = replacedSession(request.clientInfo, state.sessions)?.clusterSessionId ?? NO_SESSION;
    const rejection = this.#findRejection(request, replacedId);
    const isRateLimited = rejection?.code === EventCode.ERROR || this.#hasOtherIdentitySessions(request.identity);
    if (isRateLimited) {
      if (!this.#connectRequestQuotas.consume(request.identity, nowMs)) {
        return;
      }
      this.#connectRequestQuotas.forceAcquire(request.identity, streamWeightOfChannel(request.responseChannel) - 1);
    }
    const clusterSessionId = view.role === 'LEADER' ? state.sessions.takeId() : NO_SESSION;
    const stream = this.#newStream(
      request,
      request.responseChannel,
      isRateLimited && this.#mustDeferPublication(request.identity),
    );
    const client = new ConnectingClient(this.#dependencies, { ...request, clusterSessionId }, stream, deadlineMs);
    client.rejection = rejection;
    this.#clients.push(client);
    if (rejection === undefined) {
      client.authentication.onConnectRequest(encodedCredentials);
    }
  }

  onChallengeResponse(
    response: { readonly clusterSessionId: number; readonly correlationId: number | bigint },
    encodedCredentials: Uint8Array,
    imageId: number,
  ): void {
    const client = this.#clients.find(({ sessionId }) => sessionId === response.clusterSessionId);
    client?.onChallengeResponse(response.correlationId, encodedCredentials, imageId);
  }

  /** Advances the connecting clients. @returns how many got their final response. */
  poll(nowNs: number): number {
    if (this.#clients.length === 0) {
      return 0;
    }
    const { length } = this.#clients;
    this.#pendingPublicationCounts.clear();
    this.#clients = this.#clients.filter((client) => !this.#advanceClient(client, nowNs));
    return length - this.#clients.length;
  }

  /** Drops all connecting clients, because the member no longer leads or is stopping. */
  clear(): void {
    for (const { stream } of this.#clients.splice(0)) {
      stream.close();
    }
  }

  /** Advances one client. @returns whether it got its final response. */
  #advanceClient(client: ConnectingClient, nowNs: number): boolean {
    const { counters } = this.#dependencies;
    const { stream } = client;
    const nowMs = nowNs / NS_PER_MS;
    this.#pollStream(client, nowNs);
    if (stream.failure !== undefined && this.#tryReportChannelFailure(client, stream.failure, nowMs)) {
      return false;
    }
    if (stream.hasFailed || nowMs >= client.deadlineMs) {
      if (client.rejection === undefined) {
        counters.clientTimeouts.increment();
      }
      this.#logStateChange(client, 'CLOSED', stream.hasFailed ? 'invalid response channel' : 'timed out');
      stream.close();
      return true;
    }
    if (!stream.canReachNewClient(nowNs)) {
      return false;
    }
    if (client.rejection === undefined && client.principal === undefined) {
      this.#logStateChange(client, client.isChallenged ? 'CHALLENGED' : 'CONNECTED');
      client.authentication.poll();
    }
    if (client.rejection !== undefined) {
      this.#logStateChange(client, 'REJECTED', client.rejection.detail);
      return this.#reject(client, client.rejection);
    }
    try {
      return client.principal !== undefined && this.#open(client, client.principal, nowMs);
    } catch (error) {
      // Reject the client, or the error would recur in each duty cycle. For example, the principal may be too long.
      this.#dependencies.onError(toError(error));
      client.rejection = APPEND_FAILED_REJECTION;
      return false;
    }
  }

  /** Whether the driver is adding so many publications for this identity that more would delay other identities. */
  #mustDeferPublication(identity: Identity): boolean {
    const pendingClients = this.#clients.filter(
      ({ request, stream }) => request.identity === identity && (stream.isAdding || stream.isDeferred),
    );
    return pendingClients.length >= MAX_CONCURRENT_EGRESS_ADDS;
  }

  #pollStream({ request: { identity }, stream }: ConnectingClient, nowNs: number): void {
    const addingCount = this.#pendingPublicationCounts.get(identity) ?? 0;
    if (!stream.isDeferred || addingCount < MAX_CONCURRENT_EGRESS_ADDS) {
      stream.poll(nowNs);
    }
    if (stream.isAdding) {
      this.#pendingPublicationCounts.set(identity, addingCount + 1);
    }
  }

  /** Whether the limits on connecting clients allow one more client with this identity. */
  #canAcceptConnectRequest(identity: Identity): boolean {
    const identityCount = this.#clients.filter(({ request }) => request.identity === identity).length;
    return (
      this.#clients.length < this.#dependencies.config.maxConcurrentSessions + MAX_REJECTED_CLIENTS &&
      this.#sessionQuotas.rejection(identity, identityCount + 1 - MAX_REJECTED_PER_PEER) === undefined
    );
  }

  /** Whether another identity has a session. Only then are this identity's connect requests rate limited. */
  #hasOtherIdentitySessions(identity: Identity): boolean {
    return [...this.#dependencies.state.sessions].some((session) => sessionOwner(session) !== identity);
  }

  #newStream(
    { identity, responseStreamId }: Pick<ConnectRequest, 'identity' | 'responseStreamId'>,
    channel: string,
    isDeferred = false,
  ): ResponseStream {
    const onError = (error: Error): void => this.#dependencies.warn(identity, () => error);
    return new ResponseStream(this.#dependencies, channel, responseStreamId, { identity, isDeferred }, onError);
  }

  /**
   * Tries to tell a client that the media driver rejected its response channel. If the term length or a lack of memory
   * was the cause, a stream with the minimum term length can still carry the rejection.
   *
   * @returns whether the client got such a stream.
   */
  #tryReportChannelFailure(client: ConnectingClient, failure: Error, nowMs: number): boolean {
    const { request } = client;
    const channel = withMinTermLength(request.responseChannel);
    if (
      client.hasRetriedStream ||
      !this.#connectRequestQuotas.consume(request.identity, nowMs) ||
      channel === request.responseChannel
    ) {
      return false;
    }
    client.hasRetriedStream = true;
    client.stream = this.#newStream(request, channel);
    client.rejection = {
      code: EventCode.ERROR,
      detail: `invalid response channel: ${failure.message}`.slice(0, MAX_DETAIL_LENGTH),
    };
    return true;
  }

  #logStateChange(client: ConnectingClient, state: SessionState, reason = ''): void {
    if (state !== client.loggedState) {
      logSessionState(this.#dependencies, client.sessionId, [client.loggedState, state], reason);
      client.loggedState = state;
    }
  }

  #reject({ sessionId: clusterSessionId, correlationId, stream }: ConnectingClient, rejection: Rejection): boolean {
    const isSent = stream.send(
      'SessionEvent',
      sessionEvent(this.#dependencies, { clusterSessionId, correlationId, ...rejection }),
    );
    if (isSent) {
      stream.close();
    }
    return isSent;
  }

  /** Opens the client's session. @returns whether it was appended to the log. */
  #open(client: ConnectingClient, encodedPrincipal: Uint8Array, nowMs: number): boolean {
    const { clusterClock, publisher, state, view } = this.#dependencies;
    const { correlationId, request } = client;
    const { clusterSessionId, responseStreamId, clientInfo } = request;
    this.#logStateChange(client, 'AUTHENTICATED');
    if (!view.isAppending) {
      return false;
    }
    if (!this.#freeSessionSlot(clientInfo, encodedPrincipal)) {
      client.rejection = SESSION_LIMIT_REJECTION;
      return false;
    }
    const session = {
      clusterSessionId,
      correlationId,
      responseStreamId,
      responseChannel: client.stream.channel,
      encodedPrincipal,
    };
    const entry = { leadershipTermId: view.leadershipTermId, timestamp: clusterClock.time() };
    const openedLogPosition = publisher.appendSessionOpen({ ...session, ...entry });
    if (openedLogPosition === undefined) {
      return false;
    }
    logEvent(this.#dependencies, 'APPEND_SESSION_OPEN', {
      ...entry,
      sessionId: clusterSessionId,
      logPosition: openedLogPosition,
    });
    this.#logStateChange(client, 'OPEN');
    state.sessions.onOpened({ ...session, openedLogPosition }, nowMs);
    this.#onOpened(client);
    return true;
  }

  /** Closes the session that the client asks to replace, if the client owns it. @returns whether a slot is free. */
  #freeSessionSlot(clientInfo: string, principal: Uint8Array): boolean {
    const { sessions } = this.#dependencies.state;
    const old = replacedSession(clientInfo, sessions);
    if (old === undefined) {
      return true;
    }
    // A session that was loaded from a snapshot has no principal. Then the session's secret alone proves ownership.
    const isSamePrincipal = old.encodedPrincipal === undefined || Buffer.compare(old.encodedPrincipal, principal) === 0;
    return isSamePrincipal ? sessions.close(old.clusterSessionId, 'TIMEOUT') : sessions.hasCapacity(0);
  }

  #findRejection(
    {
      version,
      identity,
      clientInfo,
      correlationId,
    }: Omit<ConnectRequest, 'clusterSessionId'> & { readonly version: number },
    replacedId: number,
  ): Rejection | undefined {
    const { state, view, isForReaders = false } = this.#dependencies;
    const incarnationId = ownIncarnationId(this.#dependencies);
    const wantsOtherIncarnation =
      incarnationId !== undefined && (incarnationIdOf(clientInfo) ?? incarnationId) !== incarnationId;
    if (view.role !== 'LEADER' || isReaderInfo(clientInfo) !== isForReaders || wantsOtherIncarnation) {
      return { code: EventCode.REDIRECT, detail: clusterInfo(this.#dependencies, correlationId) };
    }
    if (majorVersion(version) !== majorVersion(CLUSTER_PROTOCOL_VERSION)) {
      const versions = `${formatVersion(version)}, cluster is ${formatVersion(CLUSTER_PROTOCOL_VERSION)}`;
      return { code: EventCode.ERROR, detail: `invalid client version ${versions}` };
    }
    const pending = this.#clients.filter(({ rejection }) => rejection === undefined);
    if (!state.sessions.hasCapacity(pending.length, replacedId)) {
      this.#sessionQuotas.countRejection();
      return SESSION_LIMIT_REJECTION;
    }
    const identityCount =
      pending.filter(({ request }) => request.identity === identity).length +
      [...state.sessions].filter((each) => sessionOwner(each) === identity && each.clusterSessionId !== replacedId)
        .length;
    const reason = this.#sessionQuotas.rejection(identity, identityCount + 1);
    return reason === undefined
      ? undefined
      : { code: EventCode.ERROR, detail: `${SESSION_LIMIT_REJECTION.detail}: ${reason}` };
  }
}

/** Sets the channel's term length to the minimum. Returns the channel unchanged if it is malformed or too long. */
function withMinTermLength(responseChannel: string): string {
  try {
    const uri = ChannelUri.parse(responseChannel);
    uri.put('term-length', '64k');
    return uri.toString();
  } catch {
    return responseChannel;
  }
}

function streamWeightOfChannel(responseChannel: string): number {
  try {
    return streamWeight(uriParameter(ChannelUri.parse(responseChannel), 'termLength') ?? 0);
  } catch {
    return 1; // the `ResponseStream` will report the invalid channel
  }
}

/** The final event for a client that gets no session. */
export interface Rejection {
  readonly code: EventCode;
  readonly detail: string;
}

export interface ConnectRequest {
  readonly clusterSessionId: number;
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** Correlation id of the image on which the request arrived. It identifies the later messages of this client. */
  readonly imageId: number;
  readonly identity: Identity;
  /** The session id of the request's image. It does not identify the sender, as publications can choose their ids. */
  readonly ingressSessionId?: number;
  readonly clientInfo: string;
  /** The address from which the client sends. */
  readonly sourceIdentity?: string;
}

/** A client that requests a session. It is authenticated, and then gets a session or a rejection. */
export class ConnectingClient implements SessionProxy {
  readonly request: ConnectRequest;
  readonly authentication: Authentication;
  stream: ResponseStream;
  /** Whether `stream` replaces a stream that the media driver rejected. It is replaced only once. */
  hasRetriedStream = false;
  deadlineMs: number;
  /** The correlation id for the next response to the client. It changes with each response to a challenge. */
  correlationId: number | bigint;
  rejection: Rejection | undefined;
  /** The client's principal, once it is authenticated. */
  principal: Uint8Array | undefined;
  isChallenged = false;
  /** The session state that was last written to the event log. */
  loggedState: SessionState = 'CONNECTING';

  constructor(
    dependencies: AuthenticationDependencies,
    request: ConnectRequest,
    stream: ResponseStream,
    deadlineMs: number,
  ) {
    this.request = request;
    this.authentication = new Authentication(dependencies, this, request.identity);
    this.stream = stream;
    this.deadlineMs = deadlineMs;
    this.correlationId = request.correlationId;
  }

  get sessionId(): number {
    return this.request.clusterSessionId;
  }

  /** Whether `other` is a retry of this client's request. A client retries until it gets a response. */
  isDuplicate(other: Omit<ConnectRequest, 'clusterSessionId'>): boolean {
    const { imageId, responseChannel, responseStreamId } = this.request;
    return (
      other.imageId === imageId &&
      other.correlationId === this.correlationId &&
      other.responseChannel === responseChannel &&
      other.responseStreamId === responseStreamId
    );
  }

  /** Handles a challenge response. It is ignored unless it comes from the publication that sent the connect request. */
  onChallengeResponse(correlationId: number | bigint, encodedCredentials: Uint8Array, imageId: number): void {
    if (imageId === this.request.imageId && this.authentication.onChallengeResponse(encodedCredentials)) {
      this.correlationId = correlationId;
    }
  }

  challenge(encodedChallenge: Uint8Array): boolean {
    const { correlationId, sessionId: clusterSessionId } = this;
    const isSent = this.stream.send('Challenge', { correlationId, clusterSessionId, encodedChallenge });
    this.isChallenged ||= isSent;
    return isSent;
  }

  authenticate(encodedPrincipal: Uint8Array): boolean {
    if (encodedPrincipal.length > MAX_PRINCIPAL_LENGTH) {
      const details = `length=${encodedPrincipal.length} max=${MAX_PRINCIPAL_LENGTH}`;
      this.rejection = { code: EventCode.ERROR, detail: `the authenticator's principal is too long: ${details}` };
      return false;
    }
    this.principal = encodedPrincipal;
    return true;
  }

  reject(): void {
    this.rejection = { code: EventCode.AUTHENTICATION_REJECTED, detail: 'session failed authentication' };
  }
}
