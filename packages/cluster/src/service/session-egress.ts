// SPDX-License-Identifier: Apache-2.0
/** The egress stream from a service to one client. */

import {
  type Aeron,
  errorString,
  isRetryable,
  type MessageBytes,
  type MessageParts,
  type Publication,
} from '@aeron/client';
import type { PendingResource } from '@aeron/client/internal';
import type { PayloadSource } from '@aeron/codecs/internal';
import { SessionMessageHeaderFlyweight } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AtomicBuffer,
  type ErrorHandler,
  type MessageText,
  Queue,
  toError,
  withFields,
} from '@aeron/core/internal';
import type { ResponseHold } from '../divergence/response-hold.ts';
import { withSecurity } from '../protocol/client-security.ts';
import { cloneMessage, messageView, toByteArray } from '../protocol/clone-message.ts';
import { addConcurrentPublication, MAX_CONCURRENT_EGRESS_ADDS } from '../protocol/concurrent-publication.ts';
import { MAX_BATCHED_LENGTH, type SessionBatch } from '../protocol/session-batch.ts';
import { newSessionHeader, offerWithHeader, SESSION_HEADER_LENGTH } from '../protocol/session-header.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import { gatewayIdOf, sessionOwner } from '../state/session-owner.ts';
import type { Claims, ClaimWriter } from './claims.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';

/** The properties of a session, from the log entry that opened it. */
export interface ClientSessionInfo {
  readonly clusterSessionId: number;
  readonly responseStreamId: number;
  readonly responseChannel: string;
  /** The client's principal, from the authenticator. */
  readonly encodedPrincipal: Uint8Array;
}

/** A closing session is aborted if the client reads none of its remaining messages for this long. */
const CLOSE_TIMEOUT_NS = 10e9;

/** The heap overhead of a queued message: its object, a view, the view's buffer, and an array slot. */
export const QUEUED_MESSAGE_OVERHEAD = 352;
/** The queue limit for all sessions of one caller, as a multiple of the limit for one session. */
const CALLER_QUEUE_LIMIT_FACTOR = 4;
/** A session is congested once its queue is this full. The rest is headroom for the messages of one log entry. */
const CONGESTED_FRACTION = 1 / 4;
const MAX_PRIORITY_QUEUE_BYTES = 4096;

export interface EgressDependencies {
  readonly aeron: Aeron;
  readonly state: ServiceLogState;
  readonly claims: Claims;
  readonly hold: ResponseHold;
  readonly ioObserver: ServiceIoObserver;
  /** The memory limit for one client's queued messages, in bytes. */
  readonly maxWaitingLength: number;
  /** The memory limit for all clients' queued messages, in bytes. */
  readonly maxTotalLength: number;
  /** The memory used by queued messages, by session owner. */
  readonly waitingByOwner: Map<string, number>;
  readonly waitingTotal: { length: number };
  readonly onError: ErrorHandler;
  /** The sessions that have queued messages or are connecting, and so must be polled. */
  readonly busy: Set<SessionEgress>;
  /** The sessions from an earlier leader whose publication the media driver is currently adding. */
  readonly adding: Set<SessionEgress>;
  /** Asks the consensus module to close a session. */
  readonly postClose: (clusterSessionId: number) => void;
}

interface WaitingMessage {
  readonly bytes: Uint8Array;
  readonly leadershipTermId: number;
  readonly timestamp: number | bigint;
  /** The log position of the last failed callback before this message. `ResponseHold` must release it first. */
  readonly failedPosition: number;
}

/** Sends the messages of a service to one client. It is connected only on the leader. */
export class SessionEgress {
  readonly #dependencies: EgressDependencies;
  readonly #info: ClientSessionInfo;
  readonly #header = newSessionHeader();
  #headerTermId = -1;
  #headerTimestamp: number | bigint = 0;
  /** The gateway session whose stream this relayed session uses. A gateway lists its sessions in `#relayedSessions`. */
  readonly #gateway: SessionEgress | undefined;
  #relayedSessions: Set<SessionEgress> | undefined;
  #isLeader = false;
  #pendingPublication: PendingResource<Publication> | undefined;
  #publication: Publication | undefined;
  #queuedMessages = new Queue<WaitingMessage>();
  #queuedBytes = 0;
  /** Batches small responses to consecutive entries of this session. Used only while the queue is empty. */
  #batch: SessionBatch | undefined;
  /** Set while the session is closing. `count` is the number of queued messages that must be sent first. */
  #pendingClose: { count: number; deadlineNs: number | undefined } | undefined;

  constructor(dependencies: EgressDependencies, info: ClientSessionInfo, gateway?: SessionEgress) {
    this.#dependencies = dependencies;
    this.#gateway = gateway;
    this.#info = info;
    this.#header.clusterSessionId = info.clusterSessionId;
  }

  get maxMessageLength(): number | undefined {
    return this.#publication?.maxMessageLength;
  }

  get isCongested(): boolean {
    return this.#queuedBytes > CONGESTED_FRACTION * this.#dependencies.maxWaitingLength;
  }

  /** Whether the session shares a gateway's stream with other sessions, and has only a few bytes queued. */
  get hasSendPriority(): boolean {
    return this.#queuedBytes <= MAX_PRIORITY_QUEUE_BYTES && (this.#gateway ?? this.#relayedSessions) !== undefined;
  }

  /**
   * Opens the egress publication, because this member is now the leader.
   *
   * @param isInherited true for a session from an earlier leader. Such sessions all connect at the same moment, so only
   * a few add their publication at a time. A new session never waits behind them.
   */
  connect(isInherited: boolean): void {
    if (gatewayIdOf(this.#info) !== undefined) {
      this.#joinGateway();
      return;
    }
    this.#isLeader = true;
    if (isInherited) {
      this.#tryAddPublication();
    } else {
      this.#pendingPublication ??= this.#addPublication();
    }
    this.#dependencies.busy.add(this);
  }

  /** Attaches to the gateway's stream. If the gateway's session has closed, this session will close soon too. */
  #joinGateway(): void {
    const gateway = this.#gateway;
    if (gateway === undefined || !gateway.#isLeader) {
      return;
    }
    gateway.#relayedSessions ??= new Set();
    gateway.#relayedSessions.add(this);
    this.#isLeader = true;
    this.#publication = gateway.#publication;
    this.#dependencies.busy.add(this);
  }

  /** Closes the egress publication, because this member no longer leads or the client disconnected. */
  disconnect(): void {
    for (const relayed of this.#relayedSessions ?? []) {
      relayed.disconnect();
    }
    if (this.#gateway !== undefined) {
      this.#gateway.#relayedSessions?.delete(this);
    }
    this.#isLeader = false;
    this.#batch?.clear();
    this.#dependencies.adding.delete(this);
    this.#pendingPublication?.cancel();
    this.#pendingPublication = undefined;
    this.#publication = undefined;
    this.#queuedMessages.clear();
    this.#adjustQueuedBytes(-this.#queuedBytes);
    this.#dependencies.busy.delete(this);
    if (this.#pendingClose !== undefined) {
      this.#postClose();
    }
  }

  /** Closes the session after the queued messages are sent, so that the module's close event cannot overtake them. */
  close(): void {
    this.#sendBatch();
    if (this.#queuedMessages.length === 0) {
      this.#postClose();
    } else {
      this.#pendingClose = { count: this.#queuedMessages.length, deadlineNs: undefined };
    }
  }

  send(message: MessageBytes | MessageParts, offset = 0, length?: number): void {
    const { ioObserver } = this.#dependencies;
    const source = message instanceof AtomicBuffer ? message : messageView(message);
    ioObserver.onOutput('send', this.#info.clusterSessionId, source, offset, length);
    if (this.#isLeader) {
      this.#deliver(source, offset, length ?? toByteArray(source).length - offset);
    }
  }

  /** Sends the current batch, and collects further messages in `batch`. */
  setBatch(batch: SessionBatch | undefined): void {
    this.#sendBatch();
    this.#batch = batch;
  }

  #deliver(message: PayloadSource, offset: number, length: number): void {
    const { hold, state } = this.#dependencies;
    const { leadershipTermId } = state;
    const { isHolding, failedPosition } = hold;
    const timestamp = state.timeExact ?? state.time;
    const batch = length <= MAX_BATCHED_LENGTH && !isHolding ? this.#batch : undefined;
    if (batch === undefined) {
      this.#sendBatch();
    }
    if (this.#queuedMessages.length === 0 && this.#publication !== undefined && !isHolding) {
      this.#setTermIdAndTimestamp(leadershipTermId, timestamp);
      if (batch?.add(this.#header.buffer, message, offset, length) === false) {
        this.#sendBatch();
      }
      if (batch !== undefined || this.#offer(this.#publication, message, offset, length)) {
        return;
      }
    }
    this.#enqueue({ bytes: cloneMessage(message, offset, length), leadershipTermId, timestamp, failedPosition });
  }

  /** Offers the batch, and queues the messages that were not accepted. The next offer handles any error. */
  #sendBatch(): void {
    const batch = this.#batch;
    if (batch === undefined || batch.messages.length === 0 || this.#publication === undefined) {
      return;
    }
    const unsent = batch.messages.slice(batch.offerTo(this.#publication));
    batch.clear();
    for (const { offset, length } of unsent) {
      const { leadershipTermId, timestampExact } = new SessionMessageHeaderFlyweight().wrap(batch.buffer, offset);
      const bytes = cloneMessage(batch.buffer, offset + SESSION_HEADER_LENGTH, length - SESSION_HEADER_LENGTH);
      this.#enqueue({ bytes, leadershipTermId, timestamp: timestampExact, failedPosition: 0 });
    }
  }

  #enqueue(message: WaitingMessage): void {
    if (!this.#isLeader) {
      return;
    }
    const { busy, maxTotalLength, maxWaitingLength, waitingByOwner, waitingTotal } = this.#dependencies;
    this.#queuedMessages.push(message);
    busy.add(this);
    const ownerQueuedBytes = this.#adjustQueuedBytes(QUEUED_MESSAGE_OVERHEAD + message.bytes.length);
    // If the flow control window is open, the first queued message is only waiting for the driver to reserve memory.
    // That is not the client's fault, so don't count it as unread.
    const isWindowOpen = (this.#publication?.availableWindow ?? 0) > 0;
    const unreadLength = this.#queuedBytes - (isWindowOpen ? (this.#queuedMessages.at(0)?.bytes.length ?? 0) : 0);
    if (unreadLength > maxWaitingLength || ownerQueuedBytes > CALLER_QUEUE_LIMIT_FACTOR * maxWaitingLength) {
      this.#closeSlowestOf(this.#owner());
    }
    while (waitingTotal.length > maxTotalLength) {
      const [owner] = [...waitingByOwner].reduce((a, b) => (b[1] > a[1] ? b : a));
      this.#closeSlowestOf(owner);
    }
  }

  #closeSlowestOf(owner: string): void {
    const slowest = [...this.#dependencies.busy]
      .filter((each) => each.#owner() === owner)
      .reduce((a, b) => (b.#queuedBytes > a.#queuedBytes ? b : a));
    const advice =
      'If the client is not stalled, raise the receive buffer sizes rcv-wnd and so-rcvbuf in its egress channel';
    slowest.#abort(
      'a client reads more slowly than the service sends',
      withFields`waiting=${slowest.#queuedBytes} bytes. ${advice}`,
    );
  }

  #owner(): string {
    return sessionOwner(this.#info) ?? `session:${this.#info.clusterSessionId}`;
  }

  /** Adjusts the memory usage of queued messages. @returns the new total for all sessions of the owner. */
  #adjustQueuedBytes(changeLength: number): number {
    const { waitingByOwner, waitingTotal } = this.#dependencies;
    const owner = this.#owner();
    const length = (waitingByOwner.get(owner) ?? 0) + changeLength;
    this.#queuedBytes += changeLength;
    waitingTotal.length += changeLength;
    if (length === 0) {
      waitingByOwner.delete(owner);
    } else {
      waitingByOwner.set(owner, length);
    }
    return length;
  }

  claim(length: number, write: ClaimWriter): void {
    this.send(this.#dependencies.claims.write(length, write), 0, length);
  }

  /** Sends queued messages until the client applies back pressure. @returns the work count. */
  poll(nowNs: number): number {
    const sent = this.#sendQueuedMessages(nowNs);
    const closing = this.#pendingClose;
    if (closing !== undefined) {
      closing.count -= sent;
      if (closing.count <= 0) {
        this.#postClose();
      } else if (sent > 0 || closing.deadlineNs === undefined) {
        closing.deadlineNs = nowNs + CLOSE_TIMEOUT_NS;
      } else if (nowNs >= closing.deadlineNs) {
        this.#abort('a client is not reading its final messages', withFields`waiting=${this.#queuedBytes} bytes`);
      }
    }
    return sent;
  }

  #postClose(): void {
    this.#pendingClose = undefined;
    this.#dependencies.postClose(this.#info.clusterSessionId);
  }

  #sendQueuedMessages(nowNs: number): number {
    this.#publication ??= this.#gateway === undefined ? this.#pollPublication(nowNs) : this.#gateway.#publication;
    const publication = this.#publication;
    if (publication === undefined || this.#dependencies.hold.isBlocked || this.#dependencies.hold.isSuspended) {
      return 0;
    }
    let sent = 0;
    for (const { bytes, leadershipTermId, timestamp, failedPosition } of this.#queuedMessages) {
      this.#setTermIdAndTimestamp(leadershipTermId, timestamp);
      if (failedPosition > this.#dependencies.hold.releasedPosition || !this.#offer(publication, bytes)) {
        break;
      }
      if (this.#publication === undefined) {
        return sent; // the session was closed
      }
      this.#adjustQueuedBytes(-QUEUED_MESSAGE_OVERHEAD - bytes.length);
      sent++;
    }
    this.#queuedMessages.take(sent);
    const { busy } = this.#dependencies;
    if (this.#queuedMessages.length === 0) {
      busy.delete(this);
    } else if (sent > 0 && this.#gateway !== undefined) {
      // Moves this session to the end of the set, so that the gateway's sessions use its stream round-robin.
      busy.delete(this);
      busy.add(this);
    }
    return sent;
  }

  #addPublication(): PendingResource<Publication> {
    const { responseChannel, responseStreamId } = this.#info;
    const { aeron } = this.#dependencies;
    return addConcurrentPublication(aeron, withSecurity(aeron, responseChannel, 'clients'), responseStreamId);
  }

  #tryAddPublication(): void {
    const { adding } = this.#dependencies;
    if (this.#isLeader && this.#pendingPublication === undefined && adding.size < MAX_CONCURRENT_EGRESS_ADDS) {
      this.#pendingPublication = this.#addPublication();
      adding.add(this);
    }
  }

  #pollPublication(nowNs: number): Publication | undefined {
    try {
      this.#tryAddPublication();
      const publication = this.#pendingPublication?.poll(nowNs);
      if (publication !== undefined) {
        this.#dependencies.adding.delete(this);
      }
      return publication;
    } catch (error) {
      this.#abort(
        'a client is unreachable',
        withFields`responseChannel=${this.#info.responseChannel} ${toError(error).message}`,
      );
      return undefined;
    }
  }

  #setTermIdAndTimestamp(leadershipTermId: number, timestamp: number | bigint): void {
    if (leadershipTermId !== this.#headerTermId || timestamp !== this.#headerTimestamp) {
      this.#header.leadershipTermId = this.#headerTermId = leadershipTermId;
      this.#header.timestamp = this.#headerTimestamp = timestamp;
    }
  }

  /** Offers a message. @returns false if it must be retried. */
  #offer(publication: Publication, message: MessageBytes | MessageParts, offset?: number, length?: number): boolean {
    try {
      return this.#handleOfferResult(offerWithHeader(this.#header, publication, message, offset, length));
    } catch (error) {
      // Not rethrown to the service: a message too long for the client's channel fails only on the leader, so the
      // members would diverge.
      this.#abort('failed to send a message to a client', toError(error).message);
      return true;
    }
  }

  #handleOfferResult(result: number): boolean {
    if (result < 0 && !isRetryable(result)) {
      this.#abort('the stream to a client closed', withFields`result=${errorString(result)}`);
      return true;
    }
    return result > 0;
  }

  #abort(problem: string, details: MessageText): void {
    const { clusterSessionId } = this.#info;
    this.#postClose();
    this.disconnect();
    this.#dependencies.onError(
      new AeronError(
        'CLUSTER',
        withFields`${problem}, closing its session: clusterSessionId=${clusterSessionId} ${details}`,
      ),
    );
  }
}
