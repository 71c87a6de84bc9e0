// SPDX-License-Identifier: Apache-2.0
/**
 * The control session of one client, from its connect request until it closes.
 *
 * ```text
 *   INIT ──▶ CONNECTING ──▶ CONNECTED ──┬──────────────┬──▶ AUTHENTICATED ──▶ ACTIVE
 *                                       ├▶ CHALLENGED ─┤
 *                                       └──────────────┴──▶ REJECTED
 * ```
 *
 * INIT: the driver adds the response publication. CONNECTING: the client must connect to it. CONNECTED, CHALLENGED: the
 * authenticator decides. AUTHENTICATED: the client was accepted and has not sent a request yet. Every state leads to
 * DONE.
 *
 * @source aeron-archive/ControlSession
 */
import type { Counter, ExclusivePublication, Image } from '@aeron/client';
import { Authentication, addCounter, addPublication, type PendingResource } from '@aeron/client/internal';
import { type AuthorisationSubject, type SessionProxy, setCounterReferenceId } from '@aeron/client/low-level';
import { ARCHIVE_SCHEMA } from '@aeron/codecs/internal-archive';
import {
  AeronError,
  assert,
  type Clock,
  type MessageText,
  NS_PER_MS,
  plainText,
  StateMachine,
  type Transitions,
  withFields,
} from '@aeron/core/internal';
import { controlSessionCounter } from '../../common/archive-counters.ts';
import { ARCHIVE_ERROR_CODES, ArchiveError } from '../../common/archive-error.ts';
import type { ConductorDependencies } from '../base/conductor-dependencies.ts';
import type { Session } from '../base/sessions.ts';
import type { Permissions } from '../rules/permissions.ts';
import { ControlResponses } from './control-responses.ts';

type State = 'INIT' | 'CONNECTING' | 'CONNECTED' | 'CHALLENGED' | 'AUTHENTICATED' | 'ACTIVE' | 'REJECTED' | 'DONE';

const TRANSITIONS: Transitions<State> = {
  INIT: ['CONNECTING', 'DONE'],
  CONNECTING: ['CONNECTED', 'DONE'],
  CONNECTED: ['CHALLENGED', 'AUTHENTICATED', 'REJECTED', 'DONE'],
  CHALLENGED: ['AUTHENTICATED', 'REJECTED', 'DONE'],
  AUTHENTICATED: ['ACTIVE', 'DONE'],
  ACTIVE: ['DONE'],
  REJECTED: ['DONE'],
  DONE: [],
};

/** The interval at which the connect response is resent, until the client sends its first request. */
const RESEND_INTERVAL_NS = 200_000_000;
const NOT_CONNECTED_REASON = 'response channel is not connected';
const NEVER = Number.POSITIVE_INFINITY;
const NO_PRINCIPAL = new Uint8Array(0);

export class ControlSession implements Session, SessionProxy {
  readonly info: ControlSessionInfo;
  readonly authentication: Authentication;
  readonly order: RequestOrder;
  /** The client's principal, from the authenticator. */
  encodedPrincipal: Uint8Array = NO_PRINCIPAL;
  /** Whether a listing request, such as `listRecordings`, is in progress. A client may have only one at a time. */
  isListing = false;
  /** Whether the client requested frame checksums and syncs. */
  shouldProtectRecordings = false;
  /** Whether the session closed because an authenticated client closed its response channel. */
  isClosedByClient = false;
  readonly #dependencies: ConductorDependencies;
  readonly #clientResources: ClientResources;
  readonly #onClosed: (session: ControlSession) => void;
  readonly #state: StateMachine<State>;
  #responses: ControlResponses | undefined;
  /** Correlation id of the connect request, or of the last response to a challenge. */
  #correlationId: number | bigint;
  /** The deadline for the client to connect, or to read from a back-pressured response channel. */
  #deadlineNs = NEVER;
  #nextSendNs = 0;
  #endReason: MessageText = '';
  /** Whether a client error closed the session. */
  #isClientError = false;

  constructor(
    dependencies: ConductorDependencies,
    info: ControlSessionInfo,
    onClosed: (session: ControlSession) => void,
  ) {
    const { events, platform, config } = dependencies;
    const { controlSessionId } = info;
    this.info = info;
    this.order = new RequestOrder(platform.clock);
    this.authentication = new Authentication(dependencies, this, info.image.identity);
    this.#dependencies = dependencies;
    this.#onClosed = onClosed;
    this.#correlationId = info.correlationId;
    this.#clientResources = new ClientResources(dependencies, info);
    this.#deadlineNs = platform.clock.nanoTime() + config.connectTimeoutNs;
    this.#state = new StateMachine(`control-session-${controlSessionId}`, TRANSITIONS, 'INIT', (oldState, newState) => {
      if (events.isOn.CONTROL_SESSION_STATE_CHANGE) {
        const reason = plainText(this.#endReason);
        events.log('CONTROL_SESSION_STATE_CHANGE', { oldState, newState, controlSessionId, reason });
      }
    });
  }

  get sessionId(): number {
    return this.info.controlSessionId;
  }

  get isDone(): boolean {
    return this.#state.current === 'DONE';
  }

  /** The sender of responses and signals. Available only after the response publication was added. */
  get responses(): ControlResponses {
    assert(this.#responses !== undefined, `client did not connect: controlSessionId=${this.sessionId}`);
    return this.#responses;
  }

  /** Whether responses are queued because of back pressure. If so, the client's further requests must wait. */
  get isBlocked(): boolean {
    return this.#responses?.isBlocked === true;
  }

  /** Whether the client may send requests. */
  get isAuthenticated(): boolean {
    return this.#state.current === 'AUTHENTICATED' || this.#state.current === 'ACTIVE';
  }

  /** Whether the authorisation service allows this client to perform the action. */
  isAuthorised(actionId: number, subject: AuthorisationSubject): boolean {
    const { authorisationService } = this.#dependencies;
    return authorisationService.isAuthorised(ARCHIVE_SCHEMA.id, actionId, undefined, this.encodedPrincipal, subject);
  }

  /** @throws ArchiveError ACTIVE_LISTING. */
  checkNotListing(): void {
    if (this.isListing) {
      throw new ArchiveError('ACTIVE_LISTING', 'active listing already in progress');
    }
  }

  /** Moves to ACTIVE on the client's first request, which shows that it received the connect response. */
  activate(): void {
    if (this.#state.current === 'AUTHENTICATED') {
      this.#state.transition('ACTIVE');
      this.#nextSendNs = 0;
    }
  }

  onChallengeResponse(correlationId: number | bigint, encodedCredentials: Uint8Array): void {
    if (this.#state.current === 'CHALLENGED' && this.authentication.onChallengeResponse(encodedCredentials)) {
      this.#correlationId = correlationId;
    }
  }

  /** Closes the session. If `isClientError`, also rejects the client's request image and logs the reason. */
  end(reason: MessageText, isClientError = false): void {
    if (!this.isDone) {
      this.isClosedByClient = this.isAuthenticated && reason === NOT_CONNECTED_REASON;
      this.#endReason = reason;
      this.#isClientError = isClientError;
      this.#state.transition('DONE');
    }
  }

  fail(error: Error): void {
    this.end(`failed: ${error.message}`, true);
  }

  get isDormant(): boolean {
    return this.#state.current === 'ACTIVE' && !this.isBlocked && !this.order.isWaiting;
  }

  doWork(nowNs: number): number {
    if (this.info.image.isClosed) {
      this.end('the stream of requests from the client has closed');
    }
    if (this.isDone) {
      return 1;
    }
    if (this.#state.current === 'INIT') {
      return this.#open(nowNs);
    }
    const { disconnectReason } = this.responses;
    if (disconnectReason !== undefined) {
      this.end(`response channel is ${disconnectReason}`, disconnectReason !== 'not connected');
      return 1;
    }
    const sentCount = this.order.poll(nowNs) + this.responses.flush();
    if (nowNs > this.#deadlineNs) {
      this.#onTimeout();
      return 1;
    }
    switch (this.#state.current) {
      case 'CONNECTING':
        return sentCount + this.#awaitConnection();
      case 'ACTIVE':
        return sentCount + this.#checkLiveness(nowNs);
      default:
        return sentCount + this.#respondToConnectRequest(nowNs);
    }
  }

  challenge(encodedChallenge: Uint8Array): boolean {
    const isSent = this.responses.tryChallenge(this.#correlationId, encodedChallenge);
    if (isSent && this.#state.current === 'CONNECTED') {
      this.#state.transition('CHALLENGED');
    }
    return isSent;
  }

  authenticate(encodedPrincipal: Uint8Array): boolean {
    const isSent = this.responses.tryOk(this.#correlationId, this.sessionId);
    if (isSent) {
      this.encodedPrincipal = encodedPrincipal;
      this.#deadlineNs = NEVER;
      this.#state.transition('AUTHENTICATED');
    }
    return isSent;
  }

  reject(): void {
    this.#state.transition('REJECTED');
    this.#nextSendNs = 0;
  }

  close(): void {
    this.end('archive is closing');
    this.order.end();
    this.#clientResources.close();
    this.#onClosed(this);
    if (this.#isClientError) {
      this.#reportClientError();
    }
  }

  #open(nowNs: number): number {
    this.#responses = this.#clientResources.open(nowNs);
    if (this.#responses === undefined) {
      return 0;
    }
    this.#deadlineNs = nowNs + this.#dependencies.config.connectTimeoutNs;
    this.#state.transition('CONNECTING');
    return 1;
  }

  #awaitConnection(): number {
    if (!this.#clientResources.isConnected) {
      return 0;
    }
    this.#state.transition('CONNECTED');
    return 1;
  }

  #respondToConnectRequest(nowNs: number): number {
    const state = this.#state.current;
    if (state === 'CHALLENGED') {
      this.authentication.poll();
      return 0;
    }
    if (nowNs < this.#nextSendNs) {
      return 0;
    }
    this.#nextSendNs = nowNs + RESEND_INTERVAL_NS;
    if (state === 'AUTHENTICATED') {
      this.responses.tryOk(this.#correlationId, this.sessionId);
    } else if (state === 'REJECTED') {
      const { value } = ARCHIVE_ERROR_CODES.AUTHENTICATION_REJECTED;
      this.responses.tryError(this.#correlationId, value, 'authentication rejected');
    } else if (this.info.problem !== undefined) {
      this.responses.tryError(this.#correlationId, this.sessionId, plainText(this.info.problem));
    } else {
      this.authentication.poll();
    }
    return 1;
  }

  #checkLiveness(nowNs: number): number {
    if (!this.#clientResources.isConnected) {
      this.end(NOT_CONNECTED_REASON);
      return 1;
    }
    if (!this.isBlocked) {
      this.#deadlineNs = NEVER;
    } else if (this.#deadlineNs === NEVER) {
      this.#deadlineNs = nowNs + this.#dependencies.config.connectTimeoutNs;
    }
    if (nowNs < this.#nextSendNs) {
      return 0;
    }
    this.#nextSendNs = nowNs + this.#dependencies.config.sessionLivenessCheckIntervalNs;
    this.responses.ping();
    return 1;
  }

  #onTimeout(): void {
    const timeoutMs = this.#dependencies.config.connectTimeoutNs / NS_PER_MS;
    const state = this.#state.current;
    if (state === 'REJECTED' || this.info.problem !== undefined) {
      this.end(this.info.problem ?? 'authentication rejected', true);
    } else if (state === 'ACTIVE') {
      this.end(withFields`failed to send response for more than connectTimeoutMs=${timeoutMs}`, true);
    } else {
      this.end(withFields`failed to establish initial connection: state=${state}`, true);
    }
  }

  #reportClientError(): void {
    const { image, responseChannel, responseStreamId } = this.info;
    const { onError, warn } = this.#dependencies;
    if (!image.isClosed) {
      image.reject(plainText(this.#endReason)).catch(onError);
    }
    const details = withFields`controlSessionId=${this.sessionId} (controlResponseStreamId=${responseStreamId} controlResponseChannel=${responseChannel})`;
    const createWarning = () =>
      new AeronError('CONTROL_SESSION_CLOSED', withFields`${details} terminated: ${this.#endReason}`);
    warn(image.identity, createWarning);
  }
}

// The driver resources of a control session: the response publication, and a counter that describes the client.

export interface ControlSessionInfo {
  readonly controlSessionId: number;
  /** Correlation id of the connect request. */
  readonly correlationId: number | bigint;
  /** The image on which the client's requests arrive. */
  readonly image: Image;
  readonly permissions: Permissions;
  readonly responseChannel: string;
  readonly responseStreamId: number;
  readonly clientInfo: string;
  /** If set, the archive rejects the client's connect request with this reason. */
  readonly problem: MessageText | undefined;
}

class ClientResources {
  readonly #dependencies: ConductorDependencies;
  readonly #controlSessionId: number;
  readonly #pendingPublication: PendingResource<ExclusivePublication>;
  readonly #pendingCounter: PendingResource<Counter>;
  #publication: ExclusivePublication | undefined;
  #counter: Counter | undefined;

  constructor(dependencies: ConductorDependencies, session: ControlSessionInfo) {
    const { controlSessionId, responseChannel, responseStreamId, image, clientInfo } = session;
    const { aeron, archiveId } = dependencies;
    const source = `sourceIdentity=${image.sourceIdentity} sessionId=${image.sessionId}`;
    const info = clientInfo === '' ? source : `${clientInfo} ${source}`;
    this.#dependencies = dependencies;
    this.#controlSessionId = controlSessionId;
    this.#pendingPublication = addPublication(aeron, responseChannel, responseStreamId);
    this.#pendingCounter = addCounter(aeron, controlSessionCounter(controlSessionId, info, archiveId));
  }

  /** Whether the client has connected to the response publication. */
  get isConnected(): boolean {
    return this.#publication?.isConnected === true;
  }

  /**
   * Polls for the response publication and the counter. @returns undefined until the media driver has added both.
   * @throws RegistrationError if the driver rejects them, for example because the response channel is invalid.
   */
  open(nowNs: number): ControlResponses | undefined {
    const { aeron, events } = this.#dependencies;
    this.#publication ??= this.#pendingPublication.poll(nowNs);
    this.#counter ??= this.#pendingCounter.poll(nowNs);
    if (this.#publication === undefined || this.#counter === undefined) {
      return undefined;
    }
    setCounterReferenceId(aeron.countersReader, this.#counter.id, this.#publication.registrationId);
    this.#counter.set(this.#controlSessionId);
    return new ControlResponses(this.#controlSessionId, this.#publication, events);
  }

  /** Releases the resources. The publication is revoked, so the client immediately sees the session close. */
  close(): void {
    if (this.#publication === undefined) {
      this.#pendingPublication.cancel();
    } else {
      this.#publication.revoke();
    }
    this.#pendingCounter.cancel();
  }
}

// Keeps the requests of one client in order. Java Aeron needs no such class, because it starts and stops recordings
// within one duty cycle. This archive has to wait for a response from the media driver, the recorder or the replayer.
// Until that response arrives, the archive defers the client's later requests, and the signals to that client.

/** The maximum time for which requests are deferred, so that a stalled disk does not make them time out. */
const MAX_DEFERRAL_NS = 3_000_000_000;

/** Returns whether a request has taken effect. */
export type Completion = () => boolean;

class RequestOrder {
  readonly #clock: Pick<Clock, 'nanoTime'>;
  readonly #deferredSends: (() => void)[] = [];
  #isComplete: Completion | undefined;
  #deadlineNs = 0;

  constructor(clock: Pick<Clock, 'nanoTime'>) {
    this.#clock = clock;
  }

  get isWaiting(): boolean {
    return this.#isComplete !== undefined;
  }

  waitFor(isComplete: Completion): void {
    this.#isComplete = isComplete() ? undefined : isComplete;
    this.#deadlineNs = this.#clock.nanoTime() + MAX_DEFERRAL_NS;
  }

  /** Calls `send` now, or defers it until the current request has completed. */
  runWhenComplete(send: () => void): void {
    if (this.isWaiting) {
      this.#deferredSends.push(send);
    } else {
      send();
    }
  }

  /** Ends the wait if the request has completed or timed out. @returns the work count. */
  poll(nowNs: number): number {
    if (this.#isComplete === undefined || !(this.#isComplete() || nowNs > this.#deadlineNs)) {
      return 0;
    }
    this.end();
    return 1;
  }

  end(): void {
    this.#isComplete = undefined;
    for (const send of this.#deferredSends.splice(0)) {
      send();
    }
  }
}
