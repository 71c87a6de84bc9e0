// SPDX-License-Identifier: Apache-2.0
/** Serves queries without appending them to the log. consensus/read-barrier.ts decides when that is safe. */
import { SessionQueryFlyweight } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer, NS_PER_MS, needsSchemaValidation } from '@aeron/core/internal';
import type { ConsensusSettings } from '../../consensus/member-setup.ts';
import { NULL_VALUE, type ReadMessage, type ReadPositionRequest } from '../../consensus/messages.ts';
import { type Read, ReadRules } from '../../consensus/read-barrier.ts';
import { cloneMessage } from '../../protocol/clone-message.ts';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { MemberLinks } from '../peers/member-links.ts';

const QUERY_HEADER_LENGTH = SessionQueryFlyweight.computeLength(0);
const NO_PAYLOAD = new Uint8Array(0);

/** `validation` asks whether the payload may enter the log. `early` is a validation that skips the read barrier. */
type QueryPurpose = 'query' | 'validation' | 'early';

interface ClientQuery {
  readonly clusterSessionId: number;
  readonly queryId: number;
  readonly purpose: QueryPurpose;
  readonly isDiskFull: boolean;
}

interface QueryBytes {
  readonly clusterSessionId: number;
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
}

/** An item that waits at the read barrier: a client's query, or a standby's request for the read position. */
type WaitingQuery = Read & (ClientQuery | { readonly request: ReadPositionRequest });

interface QueryLinks {
  readonly links: MemberLinks;
  readonly serviceLink: ServiceLink;
  readonly hasJavaPeer: () => boolean;
}

export interface DiversionListener {
  /** Called when a query is dropped or appended to the log, instead of being sent to the services. */
  onDiverted(queryId: number): void;
}

export class Queries {
  /** The id of the last query that was given to the services. */
  lastReleasedQueryId = 0;
  /** How many client queries have been queued. */
  count = 0;
  readonly rules: ReadRules<WaitingQuery>;
  readonly #dependencies: SessionDependencies;
  readonly #links: QueryLinks;
  #lastQueryId = 0;

  constructor(dependencies: SessionDependencies, settings: ConsensusSettings, links: QueryLinks) {
    this.#dependencies = dependencies;
    this.#links = links;
    this.rules = new ReadRules(settings, dependencies.view, (memberId, message) => {
      // Java members don't understand read heartbeats, so send none if there are any. Validations are still queued.
      if (message.type !== 'ReadHeartbeat' || !links.hasJavaPeer()) {
        links.links.send(memberId, message);
      }
    });
  }

  /** Whether queries can bypass the log. They can't with Java members, which don't support the read barrier. */
  get isPossible(): boolean {
    return !this.#links.hasJavaPeer();
  }

  takeId(): number {
    return ++this.#lastQueryId;
  }

  /** Whether a query with this many bytes can bypass the log. Otherwise it is appended like any message. */
  accepts(length: number): boolean {
    const { serviceLink, hasJavaPeer } = this.#links;
    return !hasJavaPeer() && serviceLink.acceptsQueries && QUERY_HEADER_LENGTH + length <= serviceLink.maxMessageLength;
  }

  /**
   * Queues a query at the read barrier. Call it only on a leader that is appending.
   *
   * @returns the id of the query; undefined if the queue is full.
   */
  add(
    { clusterSessionId, buffer, offset, length }: QueryBytes,
    purpose: QueryPurpose,
    isDiskFull = false,
  ): number | undefined {
    if (!this.rules.hasCapacity) {
      return undefined;
    }
    const logPosition = purpose === 'early' ? NULL_VALUE : this.#dependencies.publisher.endPosition;
    const queryId = this.takeId();
    const payload = cloneMessage(buffer.bytes, offset, length);
    const query = { clusterSessionId, queryId, purpose, isDiskFull, logPosition, payload };
    this.count += purpose === 'query' ? 1 : 0;
    // An `early` validation needs no quorum. It waits behind other queries only to keep the query ids in order.
    if (!(purpose === 'early' && this.rules.isIdle && this.#release(query))) {
      this.rules.add(query);
    }
    return queryId;
  }

  /** Handles a peer's read message. A read position request is dropped if the queue is full; the standby retries. */
  onMessage(message: ReadMessage | ReadPositionRequest): void {
    const { publisher, view } = this.#dependencies;
    if (message.type !== 'ReadPositionRequest') {
      this.rules.onMessage(message);
    } else if (view.role === 'LEADER' && view.electionState === 'CLOSED' && this.rules.hasCapacity) {
      this.rules.add({ request: message, logPosition: publisher.endPosition, payload: NO_PAYLOAD });
    }
  }

  /** Must be called after the services were told the commit position. @returns the work count. */
  poll(nowNs: number, listener: DiversionListener): number {
    return this.rules.isIdle ? 0 : this.#pollWaiting(nowNs, listener);
  }

  /** This is a separate method so that `poll` allocates no closure while the member is idle. */
  #pollWaiting(nowNs: number, listener: DiversionListener): number {
    return this.rules.poll(nowNs / NS_PER_MS, this.#release, (query) => this.#divertToLog(query, listener));
  }

  readonly #release = (query: WaitingQuery): boolean => {
    if (!('request' in query)) {
      const { serviceLink } = this.#links;
      const isSent = query.purpose === 'query' ? serviceLink.sendQuery(query) : serviceLink.sendValidation(query);
      this.lastReleasedQueryId = isSent ? query.queryId : this.lastReleasedQueryId;
      return isSent;
    }
    const { request, logPosition } = query;
    const { memberId } = this.#dependencies.membership;
    this.#links.links.send(request.memberId, { ...request, type: 'ReadPosition', memberId, logPosition });
    return true;
  };

  /**
   * Removes a query from the read barrier once a Java member appears, because a Java member acknowledges no read
   * heartbeats. Queries go through the log instead. Validations proceed without a quorum, which is safe because a
   * client does not treat a failed validation as final if it also sent the request to another leader.
   */
  #divertToLog(query: WaitingQuery, listener: DiversionListener): boolean {
    const { clusterClock, publisher, state, view } = this.#dependencies;
    if (!this.#links.hasJavaPeer()) {
      return false;
    }
    if ('request' in query) {
      return true;
    }
    const { clusterSessionId, queryId, purpose, logPosition, payload } = query;
    if (purpose !== 'query') {
      return logPosition <= view.commitPosition && this.#release(query);
    }
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    // Drop a large command that was sent as a query, because it must not enter the log without validation.
    const isConsumed =
      (this.#links.serviceLink.capabilities.hasTypedCalls && needsSchemaValidation(payload, 0, payload.length)) ||
      !state.sessions.isOpen(clusterSessionId) ||
      (view.isAppending && publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length) !== undefined);
    if (isConsumed) {
      this.lastReleasedQueryId = queryId;
      listener.onDiverted(queryId);
    }
    return isConsumed;
  }
}
