// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a session with a cluster open: sends keep-alives, and opens a new session when the session is lost. The link
 * does work only when `poll` is called.
 */
import { type Aeron, type MessageBytes, type MessageParts, NOT_CONNECTED, type Publication } from '@aeron/client';
import { RETRY_SOON, ReconnectingLink } from '@aeron/client/internal';
import { AeronError } from '@aeron/core';
import { Backoff, incarnationChangedError } from '@aeron/core/internal';
import { SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import { firstTermIdOf, type SessionKey } from '../state/session-owner.ts';
import { AeronCluster, BROADCAST_INTERVAL_NS } from './aeron-cluster.ts';
import { AsyncConnect, type OpenedSession } from './async-connect.ts';
import type { ClusterClientConfig } from './cluster-client-options.ts';
import { ClusterMetadata } from './cluster-metadata.ts';
import type { ConnectPermit } from './connect-limiter.ts';
import type { ClusterMessage, EgressListener } from './egress-stream.ts';

/**
 * The first reconnect delay after a service closes the session. The delay doubles each time, and is reset once a
 * session has stayed open for `MAX_BACKOFF_NS`.
 */
const INITIAL_BACKOFF_NS = 200_000_000;
const MAX_BACKOFF_NS = 10e9;
const MAX_EGRESS_POLLS_PER_CYCLE = 16;

/** A session with the leader of a cluster. */
export interface ClusterSessionInfo {
  readonly clusterSessionId: number;
  readonly leadershipTermId: number;
  readonly leaderMemberId: number;
}

/** The events of a {@link ClusterClient}, with the arguments of their listeners. */
export interface ClusterClientEvents {
  message: [message: ClusterMessage];
  /** The leader changed, and the session continues. Messages that were in flight to the old leader may be lost. */
  leaderChanged: [session: ClusterSessionInfo];
  /** The session closed, and the client tries to open a new one. The last messages may or may not have been handled. */
  sessionLost: [reason: Error];
  /** A new session has opened after `sessionLost`. The cluster treats this client as a new client. */
  sessionRestored: [session: ClusterSessionInfo, cause: SessionLossCause];
  /**
   * The new session is with a cluster that was restored or bootstrapped again, so acknowledged messages may be missing.
   * All pending calls fail with this error. Without a listener, the error handler gets it.
   */
  incarnationChanged: [error: Error];
  /** An attempt to open a new session failed, or has exceeded its timeout. The client keeps trying. */
  connectError: [error: Error];
}

export interface ClusterLinkListener extends EgressListener {
  /** A session opened. @param cause why the previous session was lost; undefined for the first session. */
  onConnected(cause: SessionLossCause | undefined): void;
  /** An attempt to connect failed, or has exceeded its timeout. The link keeps trying. */
  onConnectError(error: Error): void;
  /** The new session is with another incarnation of the cluster. Nothing has been sent on this session yet. */
  onIncarnationChanged(error: AeronError): void;
  /** @param cause undefined if it will be known only once the next session has opened. */
  onSessionLost(reason: Error, cause: SessionLossCause | undefined): void;
  /** Requests a `ConnectLimiter` permit to reconnect. If the link must wait, the listener polls it after the wait. */
  acquirePermit(signal: AbortSignal): ConnectPermit | Promise<ConnectPermit>;
}

export class ClusterLink extends ReconnectingLink<OpenedSession> {
  /** The last time at which the stream to the leader was connected. */
  leaderSeenNs = 0;
  /** Whether the session had no leader at the last poll. If so, nothing can be sent until a leader announces itself. */
  awaitsLeader = false;
  readonly metadata: ClusterMetadata;
  readonly #config: ClusterClientConfig;
  readonly #listener: ClusterLinkListener;
  readonly #closeController = new AbortController();
  /** The current attempt's `ConnectLimiter` permit. It is released when the attempt ends, or earlier on a timeout. */
  #permit: ConnectPermit | undefined;
  #session: AeronCluster | undefined;
  #lastSession: SessionKey | undefined;
  #lastTermId = -1;
  #lastIncarnationId: string | undefined;
  /** Why the last session was lost, if that was known when it closed. */
  #knownLossCause: SessionLossCause | undefined;
  #lastSentNs = 0;
  #hasSentSinceLastPoll = false;
  #openedNs = 0;
  #mustReplaceSession = false;
  /** The flush that precedes the replacement of the session. A later message makes it obsolete. */
  #flush: { readonly ingress: Publication; hasEnded: boolean } | undefined;
  readonly #reconnectBackoff = new Backoff(INITIAL_BACKOFF_NS, MAX_BACKOFF_NS);

  constructor(aeron: Aeron, config: ClusterClientConfig, listener: ClusterLinkListener, permit: ConnectPermit) {
    super(aeron, config);
    this.metadata = new ClusterMetadata(config);
    this.#permit = permit;
    this.#config = config;
    this.#listener = {
      onForeignMessage: () => undefined, // may be for another client on the same egress channel
      ...listener,
      onSessionEvent: (event) => {
        if (event.code === 'CLOSED' && event.detail === 'SERVICE_ACTION') {
          this.#knownLossCause = 'CLOSED_BY_SERVICE';
        }
        listener.onSessionEvent?.(event);
      },
    };
  }

  get session(): AeronCluster | undefined {
    return this.#session?.isClosed ? undefined : this.#session;
  }

  /** The longest payload that fits both the cluster's log and the ingress publication. Undefined while unknown. */
  get maxMessageLength(): number | undefined {
    const { metadata, session } = this;
    const publicationLimit = session?.ingressPublication?.maxMessageLength;
    return metadata.maxMessageLength === undefined || publicationLimit === undefined
      ? undefined
      : Math.min(metadata.maxMessageLength, publicationLimit) - SESSION_HEADER_LENGTH;
  }

  /** Offers a message, which also counts as a keep-alive. @returns the same as `Publication.offer`. */
  offer(message: MessageBytes | MessageParts, isQuery: boolean): number {
    const { session } = this;
    const result = (isQuery ? session?.offerQuery(message) : session?.offer(message)) ?? NOT_CONNECTED;
    if (result > 0) {
      this.#hasSentSinceLastPoll = true;
      this.#mustReplaceSession = false;
      this.#flush = undefined;
    }
    return result;
  }

  /**
   * Makes a poll close the session once the sent messages have reached the leader's machine, so that the link opens
   * another. Call it until the session is lost. Does nothing while there is no leader.
   */
  replaceSession(): void {
    const ingress = this.session?.state === 'CONNECTED' ? this.session.ingressPublication : undefined;
    if (ingress !== undefined && this.#flush?.ingress !== ingress) {
      const flush = { ingress, hasEnded: false };
      const onEnded = (): void => {
        flush.hasEnded = true;
      };
      this.#flush = flush;
      // Without a timeout, the flush fails only if the messages can never arrive. `sessionLost` reports that risk.
      ingress
        .flush({ signal: this.#closeController.signal, timeoutMs: Number.POSITIVE_INFINITY })
        .then(onEnded, onEnded);
    }
    this.#mustReplaceSession = ingress !== undefined && this.#flush?.hasEnded === true;
  }

  poll(): number {
    const session = this.#session;
    if (session === undefined) {
      return this.connect();
    }
    let workCount = 0;
    for (let i = 0; i < MAX_EGRESS_POLLS_PER_CYCLE && !session.aeron.isClosed; i++) {
      const polled = session.controlledPollEgress();
      workCount += polled;
      if (polled === 0) {
        break;
      }
    }
    if (session.aeron.isClosed) {
      this.#knownLossCause = 'DRIVER_LOST';
      this.#onSessionLost(session.aeron.closeReason ?? new Error('the Aeron client was closed'));
    } else if (session.isClosed) {
      this.#onSessionLost(session.closeReason ?? new Error('the session was closed'));
    } else if (this.#mustReplaceSession) {
      session.close().catch(this.#config.errorHandler);
      this.#knownLossCause = 'AMBIGUOUS_RESPONSE';
      this.#onSessionLost(
        new AeronError(
          'CLUSTER_SESSION_LOST',
          'the client closed the session, because the next request has the key of an earlier one that may still get a response',
        ),
      );
    } else {
      this.#sendKeepAlive(session);
    }
    return workCount;
  }

  async close(): Promise<void> {
    this.#closeController.abort();
    this.#releasePermit();
    this.stopConnecting();
    await this.#session?.close();
  }

  /** The deadline for the next `poll`, if no wake-up comes first. */
  get nextPollNs(): number {
    if (this.#session === undefined) {
      return this.nextConnectNs;
    }
    if (this.awaitsLeader) {
      return this.#config.platform.clock.nanoTime() + BROADCAST_INTERVAL_NS;
    }
    const keepAliveNs = this.#lastSentNs + this.#config.settings.keepAliveIntervalNs;
    return this.#session.state === 'CONNECTED' ? keepAliveNs : RETRY_SOON;
  }

  #onSessionLost(reason: Error): void {
    this.#lastTermId = this.#session?.leadershipTermId ?? -1;
    this.#session = undefined;
    this.#mustReplaceSession = false;
    this.#flush = undefined;
    this.awaitsLeader = false;
    if (this.#knownLossCause === 'CLOSED_BY_SERVICE') {
      const nowNs = this.#config.platform.clock.nanoTime();
      if (nowNs - this.#openedNs >= MAX_BACKOFF_NS) {
        this.#reconnectBackoff.reset();
      }
      this.retryAtNs = nowNs + this.#reconnectBackoff.next();
    }
    this.#listener.onSessionLost(reason, this.#knownLossCause);
  }

  #sendKeepAlive(session: AeronCluster): void {
    const nowNs = this.#config.platform.clock.nanoTime();
    if (session.ingressPublication?.isConnected === true) {
      this.leaderSeenNs = nowNs;
    }
    if (this.#hasSentSinceLastPoll) {
      this.#hasSentSinceLastPoll = false;
      this.#lastSentNs = nowNs;
    }
    // Send keep-alives on every poll until the session is connected: only an accepted message confirms the new leader.
    const { state } = session;
    const isKeepAliveDue =
      nowNs - this.#lastSentNs >= this.#config.settings.keepAliveIntervalNs || state !== 'CONNECTED';
    this.awaitsLeader = state === 'AWAIT_NEW_LEADER';
    if (isKeepAliveDue && session.sendKeepAlive()) {
      this.#lastSentNs = nowNs;
    }
  }

  /** Returns whether the link has a connect permit, and requests one if not. Each attempt needs its own permit. */
  protected override mayStartAttempt(): boolean {
    const permit = this.#permit ?? this.#listener.acquirePermit(this.#closeController.signal);
    if (!(permit instanceof Promise)) {
      this.#permit = permit;
      return true;
    }
    this.retryAtNs = Number.POSITIVE_INFINITY;
    const onPermit = (granted: ConnectPermit): void => {
      this.#permit = granted;
      this.retryAtNs = Number.NEGATIVE_INFINITY;
      if (this.#closeController.signal.aborted) {
        this.#releasePermit();
      }
    };
    permit.then(onPermit, () => undefined); // it rejects only if the link is closed
    return false;
  }

  #releasePermit(leaderEndpoint?: string): void {
    this.#permit?.end(leaderEndpoint);
    this.#permit = undefined;
  }

  protected onAttemptFailed(error: Error): void {
    this.#releasePermit();
    this.#listener.onConnectError(error);
  }

  protected startAttempt(): AsyncConnect {
    const leaderEndpoint = this.#permit?.leaderEndpoint;
    const attempt = new AsyncConnect(this.aeron, this.#config, this.#lastSession, leaderEndpoint, this.metadata);
    attempt.mayBlock = this.#config.settings.isIngressExclusive;
    attempt.onTimeout = (error) => {
      this.#permit?.onTimeout();
      this.#listener.onConnectError(error);
    };
    return attempt;
  }

  protected onOpened(opened: OpenedSession, nowNs: number): void {
    this.#releasePermit(opened.ingress.endpoint ?? '');
    const cause = this.#lastSession && (this.#knownLossCause ?? inferLossCause(this.#lastTermId, opened));
    this.#knownLossCause = undefined;
    this.#lastSession = opened;
    this.#openedNs = nowNs;
    this.#lastSentNs = nowNs;
    this.#session = new AeronCluster(this.aeron, this.#config, this.#listener, opened);
    const lastIncarnationId = this.#lastIncarnationId;
    const { incarnationId } = this.metadata;
    this.#lastIncarnationId = incarnationId;
    if (lastIncarnationId !== undefined && incarnationId !== lastIncarnationId) {
      this.#listener.onIncarnationChanged(incarnationChangedError(incarnationId, lastIncarnationId));
    }
    this.#listener.onConnected(cause);
  }
}

// While the cluster is unreachable, the client can't tell why it lost its session. It determines the cause only when
// the next session has opened.

/**
 * The reason why the last session was lost.
 *
 * - `CLUSTER_RESTARTED`: the leader has restarted since the lost session. A Java leader does not report this, so the
 *   cause is then `LEADER_CHANGED`.
 * - `LEADER_CHANGED`: there was an election, and the new leader did not reach the client in time.
 * - `CONNECTION_LOST`: the leader is the same. The network failed, or this process sent nothing for too long.
 * - `CLOSED_BY_SERVICE`: a service closed the session.
 * - `DRIVER_LOST`: the client lost its own media driver.
 * - `AMBIGUOUS_RESPONSE`: the next request had the key of an earlier one that could still get a response, for example
 *   because it had timed out.
 */
export type SessionLossCause =
  | 'CLUSTER_RESTARTED'
  | 'LEADER_CHANGED'
  | 'CONNECTION_LOST'
  | 'CLOSED_BY_SERVICE'
  | 'DRIVER_LOST'
  | 'AMBIGUOUS_RESPONSE';

/** Infers why a session was lost. @param lastTermId the lost session's last leadership term. */
function inferLossCause(lastTermId: number, { detail, leadershipTermId }: OpenedSession): SessionLossCause {
  if (firstTermIdOf(detail) > lastTermId || leadershipTermId < lastTermId) {
    return 'CLUSTER_RESTARTED';
  }
  return leadershipTermId === lastTermId ? 'CONNECTION_LOST' : 'LEADER_CHANGED';
}
