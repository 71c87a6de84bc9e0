// SPDX-License-Identifier: Apache-2.0
/**
 * The leader's side of the sessions that gateways relay. Each is an ordinary cluster session with its own principal and
 * admission account, but uses its gateway's ingress and egress streams. See
 * docs/internals/typed-services.md#the-gateway.
 *
 * A message that admission throttles can't stay in the gateway's stream, because it would block all other callers. So
 * it is queued here, and the gateway is told to stop reading from its caller.
 */

import type { Image } from '@aeron/client';
import { ALLOW_ALL_AUTHENTICATOR } from '@aeron/client/low-level';
import { type Identity, keyRoleOf } from '@aeron/codecs/internal';
import { RelayCode, type RelayEventFields, type RelayRequestFields } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer, isValidName, NS_PER_MS, Queue } from '@aeron/core/internal';
import { NULL_VALUE } from '../../consensus/messages.ts';
import { isSecure } from '../../protocol/client-security.ts';
import { cloneMessage } from '../../protocol/clone-message.ts';
import { gatewayIdOf, MEMBER_PRINCIPAL, relayedChannel, relayedOwnerOf } from '../../state/session-owner.ts';
import type { SessionRecord } from '../../state/session-table.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { Admission } from './admission.ts';
import type { IngressMessage } from './ingress-message.ts';
import type { OpenClients, RelayedSessionManager } from './open-clients.ts';

/** The number of relayed sessions is limited, because every snapshot contains them all. */
const MAX_SESSION_COUNT = 50_000;
const MAX_CALLER_SESSION_COUNT = 20_000;
/** The heap memory that a queued message uses in addition to its payload. */
const QUEUED_OVERHEAD_BYTES = 1024;
/** The gateway throttles a caller whose queued bytes exceed the high water mark, and resumes it at the low one. */
const HIGH_WATER_BYTES = 1024 ** 2;
const LOW_WATER_BYTES = 512 * 1024;
/** A session is closed if its caller's queued bytes exceed this, because the gateway failed to throttle it in time. */
const MAX_CALLER_QUEUED_BYTES = 32 * 1024 ** 2;
/** The limit on the total size of all queued messages. Beyond it, messages stay in their gateway's stream. */
const MAX_TOTAL_QUEUED_BYTES = 128 * 1024 ** 2;

interface Gateway {
  readonly clusterSessionId: number;
  readonly image: Image;
  /** The ids of the gateway's relayed sessions by connection id, including sessions from earlier terms. */
  readonly sessionIds: Map<number, number>;
  readonly callers: Map<string, CallerQueue>;
  readonly unsentEvents: Queue<RelayEventFields>;
}

/** The memory used by one caller's queued messages at one gateway, and whether the caller is throttled. */
interface CallerQueue {
  length: number;
  isHeld: boolean;
}

/** The messages of one session that were read from its gateway's stream, and wait for admission. */
export interface RelayQueue {
  readonly gateway: Gateway;
  readonly caller: string;
  /** The identity whose admission account these messages count against. */
  readonly identity: Identity;
  readonly waiting: Queue<{ readonly incoming: IngressMessage; readonly isQuery: boolean }>;
}

export class RelayedClients implements RelayedSessionManager {
  /** The queues by session id: one per session that a gateway requested in this term, and one per gateway. */
  readonly relayQueues = new Map<number, RelayQueue>();
  readonly nonEmptyQueues = new Set<RelayQueue>();
  readonly #dependencies: SessionDependencies;
  readonly #openClients: OpenClients;
  readonly #admission: Admission;
  readonly #gateways = new Map<number, Gateway>();
  readonly #sessionCountsByCaller = new Map<string, number>();
  #totalQueuedBytes = 0;

  constructor(dependencies: SessionDependencies, open: OpenClients, admission: Admission) {
    this.#dependencies = dependencies;
    this.#openClients = open;
    this.#admission = admission;
  }

  /**
   * Opens or closes a relayed session at the request of a gateway.
   *
   * @param image the image of the gateway's own session.
   * @returns false if the request must be delivered again.
   */
  onRequest(request: RelayRequestFields, image: Image): boolean {
    const { sessions } = this.#dependencies.state;
    const { connectionId } = request;
    const gateway = this.#gateways.get(request.clusterSessionId) ?? this.#tryAddGateway(request, image);
    if (gateway === undefined) {
      return true;
    }
    const knownId = gateway.sessionIds.get(connectionId) ?? NULL_VALUE;
    if (!request.isOpen) {
      sessions.close(knownId, 'CLIENT_ACTION');
      return true;
    }
    const caller = Buffer.from(request.caller).toString();
    const isAlreadyOpen = sessions.isOpen(knownId);
    const rejection = this.#nameRejection(caller) ?? (isAlreadyOpen ? undefined : this.#limitRejection(caller));
    if (rejection !== undefined) {
      this.#send(gateway, { ...rejection, connectionId });
      return true;
    }
    const relayedSessionId = isAlreadyOpen ? knownId : this.#appendSessionOpen(gateway, connectionId, caller);
    if (relayedSessionId === undefined) {
      return false;
    }
    this.#addQueue(relayedSessionId, gateway, caller);
    // The response need not wait for the commit, because the gateway retries after a leader change.
    this.#send(gateway, { code: RelayCode.OPENED, connectionId, relayedSessionId });
    return true;
  }

  /** Offers a relayed message to admission, or queues it. @returns false if it must be redelivered. */
  onMessage(relayQueue: RelayQueue, received: IngressMessage, isQuery: boolean): boolean {
    const incoming = { ...received, relayedFor: relayQueue.identity };
    if (relayQueue.waiting.length === 0 && this.#offer(incoming, isQuery)) {
      return true;
    }
    if (this.#totalQueuedBytes > MAX_TOTAL_QUEUED_BYTES) {
      return false;
    }
    const buffer = new AtomicBuffer(cloneMessage(incoming.buffer.bytes, incoming.offset, incoming.length));
    relayQueue.waiting.push({ incoming: { ...incoming, buffer, offset: 0 }, isQuery });
    this.nonEmptyQueues.add(relayQueue);
    if (this.#adjustQueuedBytes(relayQueue, QUEUED_OVERHEAD_BYTES + incoming.length) > MAX_CALLER_QUEUED_BYTES) {
      this.#dependencies.state.sessions.close(incoming.clusterSessionId, 'SERVICE_ACTION');
    }
    return true;
  }

  /** Offers the waiting messages. Call it in each pass over the ingress. @returns how many were admitted. */
  pollQueues(): number {
    let admittedCount = 0;
    for (const relayQueue of this.#dependencies.view.isAppending ? this.nonEmptyQueues : []) {
      const count = relayQueue.waiting.countWhile(({ incoming, isQuery }) => this.#offer(incoming, isQuery));
      if (count > 0) {
        this.#dequeue(relayQueue, count);
        admittedCount += count;
      }
    }
    return admittedCount;
  }

  /** Retries the events for gateways that could not be sent earlier because of back pressure. */
  retryUnsentEvents(): void {
    for (const gateway of this.#gateways.values()) {
      this.#flush(gateway);
    }
  }

  /**
   * Whether this is a relayed session that its gateway requested in this term. Such a session does not time out. Any
   * other relayed session does, because the gateway's request to close it may have been lost.
   */
  isKeptAlive(clusterSessionId: number): boolean {
    return this.relayQueues.has(clusterSessionId) && !this.#gateways.has(clusterSessionId);
  }

  onClosed(session: SessionRecord): void {
    const { clusterSessionId, closeReason = 'TIMEOUT' } = session;
    const { sessions } = this.#dependencies.state;
    const gatewayId = gatewayIdOf(session);
    this.#removeQueue(clusterSessionId);
    if (gatewayId === undefined) {
      for (const relayedId of this.#gateways.get(clusterSessionId)?.sessionIds.values() ?? []) {
        sessions.close(relayedId, closeReason);
      }
      this.#gateways.delete(clusterSessionId);
      return;
    }
    const gateway = this.#gateways.get(gatewayId);
    const connectionId = Number(session.correlationId);
    if (gateway?.sessionIds.get(connectionId) === clusterSessionId) {
      gateway.sessionIds.delete(connectionId);
      if (closeReason === 'SERVICE_ACTION') {
        this.#send(gateway, { code: RelayCode.CLOSED, connectionId, text: 'the cluster closed the session' });
      }
    }
  }

  /** Drops all queues at the end of a term. The clients resend their pending messages to the next leader. */
  clear(): void {
    this.relayQueues.clear();
    this.nonEmptyQueues.clear();
    this.#gateways.clear();
    this.#sessionCountsByCaller.clear();
    this.#totalQueuedBytes = 0;
  }

  #tryAddGateway({ clusterSessionId, connectionId }: RelayRequestFields, image: Image): Gateway | undefined {
    const { sessions } = this.#dependencies.state;
    const gateway: Gateway = {
      clusterSessionId,
      image,
      sessionIds: new Map(),
      callers: new Map(),
      unsentEvents: new Queue(),
    };
    const isMember = this.#isMember(clusterSessionId, image.identity);
    if (isMember === undefined) {
      sessions.close(clusterSessionId, 'TIMEOUT'); // the gateway reconnects, and this leader then authenticates it
      return undefined;
    }
    if (!isMember) {
      const text = `only a member may act on behalf of a client identity: sender=${image.identity}`;
      this.#send(gateway, { code: RelayCode.REJECTED, connectionId, text });
      return undefined;
    }
    for (const session of sessions.relayedBy(clusterSessionId)) {
      gateway.sessionIds.set(Number(session.correlationId), session.clusterSessionId);
    }
    this.#gateways.set(clusterSessionId, gateway);
    this.#addQueue(clusterSessionId, gateway, '');
    return gateway;
  }

  /** Whether the session is a cluster member's. Undefined if the principal is unknown, as after a snapshot load. */
  #isMember(clusterSessionId: number, identity: Identity): boolean | undefined {
    const role = keyRoleOf(identity);
    if (role !== undefined) {
      return role === 'member';
    }
    if (this.#dependencies.authenticator === ALLOW_ALL_AUTHENTICATOR) {
      return this.#isUnauthenticatedCluster;
    }
    const principal = this.#openClients.get(clusterSessionId)?.principal;
    return principal && Buffer.from(principal).toString() === MEMBER_PRINCIPAL;
  }

  /** Whether every peer counts as a member, because the cluster has neither security keys nor an authenticator. */
  get #isUnauthenticatedCluster(): boolean {
    const { aeron, authenticator } = this.#dependencies;
    return authenticator === ALLOW_ALL_AUTHENTICATOR && !isSecure(aeron);
  }

  #nameRejection(caller: string): RelayNotice | undefined {
    const isClient = isValidName(caller) && caller !== MEMBER_PRINCIPAL && !caller.startsWith('hex:');
    if (caller === '' ? this.#isUnauthenticatedCluster : isClient) {
      return undefined;
    }
    const text = `a gateway cannot act on behalf of this caller: caller=${JSON.stringify(caller.slice(0, 255))}`;
    return { code: RelayCode.REJECTED, text };
  }

  #limitRejection(caller: string): RelayNotice | undefined {
    const { relayedCount } = this.#dependencies.state.sessions;
    const callerSessionCount = this.#sessionCountsByCaller.get(caller) ?? 0;
    if (relayedCount < MAX_SESSION_COUNT && callerSessionCount < MAX_CALLER_SESSION_COUNT) {
      return undefined;
    }
    const details = `caller=${caller} own=${callerSessionCount}/${MAX_CALLER_SESSION_COUNT} all=${relayedCount}/${MAX_SESSION_COUNT}`;
    return { code: RelayCode.FULL, text: `the cluster accepts no more connections through gateways: ${details}` };
  }

  /** Opens a relayed session in the log. @returns its id, or undefined on back pressure. */
  #appendSessionOpen(gateway: Gateway, connectionId: number, caller: string): number | undefined {
    const { clusterClock, platform, publisher, state, view } = this.#dependencies;
    if (!view.isAppending) {
      return undefined;
    }
    const session = {
      clusterSessionId: state.sessions.takeId(),
      correlationId: connectionId,
      responseStreamId: 0,
      responseChannel: relayedChannel(gateway.clusterSessionId, caller),
      encodedPrincipal: new TextEncoder().encode(caller),
    };
    const entry = { leadershipTermId: view.leadershipTermId, timestamp: clusterClock.time() };
    const openedLogPosition = publisher.appendSessionOpen({ ...session, ...entry });
    if (openedLogPosition === undefined) {
      return undefined;
    }
    state.sessions.onOpened({ ...session, openedLogPosition }, platform.clock.nanoTime() / NS_PER_MS);
    gateway.sessionIds.set(connectionId, session.clusterSessionId);
    return session.clusterSessionId;
  }

  #addQueue(clusterSessionId: number, gateway: Gateway, caller: string): void {
    if (!this.relayQueues.has(clusterSessionId)) {
      const identity = relayedOwnerOf(caller) ?? gateway.image.identity;
      this.relayQueues.set(clusterSessionId, { gateway, caller, identity, waiting: new Queue() });
      this.#sessionCountsByCaller.set(caller, (this.#sessionCountsByCaller.get(caller) ?? 0) + 1);
    }
  }

  #removeQueue(clusterSessionId: number): void {
    const relayQueue = this.relayQueues.get(clusterSessionId);
    if (relayQueue === undefined) {
      return;
    }
    this.relayQueues.delete(clusterSessionId);
    this.#dequeue(relayQueue, relayQueue.waiting.length);
    const count = (this.#sessionCountsByCaller.get(relayQueue.caller) ?? 0) - 1;
    if (count > 0) {
      this.#sessionCountsByCaller.set(relayQueue.caller, count);
    } else {
      this.#sessionCountsByCaller.delete(relayQueue.caller);
    }
  }

  #offer(incoming: IngressMessage, isQuery: boolean): boolean {
    return isQuery ? this.#admission.offerQuery(incoming) : this.#admission.offerMessage(incoming);
  }

  /** Removes the first `count` messages of a queue. */
  #dequeue(relayQueue: RelayQueue, count: number): void {
    const removed = relayQueue.waiting.take(count);
    this.#adjustQueuedBytes(
      relayQueue,
      -removed.reduce((sum, { incoming }) => sum + QUEUED_OVERHEAD_BYTES + incoming.length, 0),
    );
    if (relayQueue.waiting.length === 0) {
      this.nonEmptyQueues.delete(relayQueue);
    }
  }

  /** Updates the caller's queued bytes, and tells the gateway to throttle or resume it. @returns the new total. */
  #adjustQueuedBytes({ gateway, caller }: RelayQueue, deltaBytes: number): number {
    const queue = gateway.callers.get(caller) ?? { length: 0, isHeld: false };
    queue.length += deltaBytes;
    this.#totalQueuedBytes += deltaBytes;
    const isHeld = queue.length > (queue.isHeld ? LOW_WATER_BYTES : HIGH_WATER_BYTES);
    if (isHeld !== queue.isHeld) {
      queue.isHeld = isHeld;
      this.#send(gateway, { code: isHeld ? RelayCode.HELD : RelayCode.RELEASED, text: caller });
    }
    if (queue.length === 0) {
      gateway.callers.delete(caller);
    } else {
      gateway.callers.set(caller, queue);
    }
    return queue.length;
  }

  #send(gateway: Gateway, { code, connectionId = NULL_VALUE, relayedSessionId = NULL_VALUE, text }: RelayNotice): void {
    const { leadershipTermId } = this.#dependencies.view;
    const { clusterSessionId } = gateway;
    const detail = new TextEncoder().encode(text);
    gateway.unsentEvents.push({ leadershipTermId, clusterSessionId, connectionId, relayedSessionId, code, detail });
    this.#flush(gateway);
  }

  #flush({ clusterSessionId, unsentEvents }: Gateway): void {
    const stream = this.#openClients.get(clusterSessionId)?.stream;
    while (unsentEvents.length > 0 && stream?.send('RelayEvent', unsentEvents.at(0) as RelayEventFields)) {
      unsentEvents.shift();
    }
  }
}

interface RelayNotice {
  readonly code: RelayCode;
  readonly connectionId?: number;
  readonly relayedSessionId?: number;
  readonly text?: string;
}
