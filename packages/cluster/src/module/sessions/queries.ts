// SPDX-License-Identifier: Apache-2.0
/** Serves queries without appending them to the log. The rules in consensus/read-barrier.ts say when that is safe. */
import { SessionQueryFlyweight } from '@aeron/codecs/cluster';
import { AtomicBuffer, NS_PER_MS } from '@aeron/core/internal';
import type { ConsensusSettings } from '../../consensus/member-setup.ts';
import type { ReadMessage, ReadPositionRequest } from '../../consensus/messages.ts';
import { type Read, ReadRules } from '../../consensus/read-barrier.ts';
import { copyOf } from '../../protocol/copy-of.ts';
import type { ServiceLink } from '../base/service-link.ts';
import type { SessionDependencies } from '../base/session-dependencies.ts';
import type { MemberLinks } from '../peers/member-links.ts';

const QUERY_HEADER_LENGTH = SessionQueryFlyweight.computeLength(0);
const NO_PAYLOAD = new Uint8Array(0);

interface ClientQuery {
  readonly clusterSessionId: number;
  readonly queryId: number;
  /** Whether the service only says if the payload may enter the log. */
  readonly isScreening: boolean;
  readonly isDiskFull: boolean;
}

interface QueryBytes {
  readonly clusterSessionId: number;
  readonly buffer: AtomicBuffer;
  readonly offset: number;
  readonly length: number;
}

/** The request of a standby waits like a query. */
type WaitingQuery = Read & (ClientQuery | { readonly request: ReadPositionRequest });

interface QueryLinks {
  readonly links: MemberLinks;
  readonly serviceLink: ServiceLink;
  readonly hasReferencePeer: () => boolean;
}

export class Queries {
  /** The last query that was given to the services. */
  releasedId = 0;
  /** A query will not reach the services as one. */
  onDiverted: ((clusterSessionId: number, queryId: number) => void) | undefined;
  readonly rules: ReadRules<WaitingQuery>;
  readonly #dependencies: SessionDependencies;
  readonly #links: QueryLinks;
  #lastId = 0;

  constructor(dependencies: SessionDependencies, settings: ConsensusSettings, links: QueryLinks) {
    this.#dependencies = dependencies;
    this.#links = links;
    this.rules = new ReadRules(settings, dependencies.view, (memberId, message) => links.links.send(memberId, message));
  }

  /** Whether all members take part in the read barrier. */
  get isPossible(): boolean {
    return !this.#links.hasReferencePeer();
  }

  takeId(): number {
    return ++this.#lastId;
  }

  /** Whether a query with this many bytes can bypass the log. Otherwise it is appended like any message. */
  accepts(length: number): boolean {
    const { serviceLink, hasReferencePeer } = this.#links;
    return (
      !hasReferencePeer() && serviceLink.acceptsQueries && QUERY_HEADER_LENGTH + length <= serviceLink.maxMessageLength
    );
  }

  /** Only on a leader that appends. @returns the id of the query; undefined if the queue is full. */
  add(
    { clusterSessionId, buffer, offset, length }: QueryBytes,
    isScreening: boolean,
    isDiskFull = false,
  ): number | undefined {
    if (!this.rules.hasRoom) {
      return undefined;
    }
    const logPosition = this.#dependencies.publisher.endPosition;
    const queryId = this.takeId();
    this.rules.add({
      clusterSessionId,
      queryId,
      isScreening,
      isDiskFull,
      logPosition,
      payload: copyOf(buffer.bytes, offset, length),
    });
    return queryId;
  }

  /** A standby asks again soon, so a request that does not fit now is dropped. */
  onMessage(message: ReadMessage | ReadPositionRequest): void {
    const { publisher, view } = this.#dependencies;
    if (message.type !== 'ReadPositionRequest') {
      this.rules.onMessage(message);
    } else if (view.role === 'LEADER' && view.electionState === 'CLOSED' && this.rules.hasRoom) {
      this.rules.add({ request: message, logPosition: publisher.endPosition, payload: NO_PAYLOAD });
    }
  }

  /** Call it after the services were told the commit position. @returns the work count. */
  poll(nowNs: number): number {
    return this.rules.isIdle ? 0 : this.rules.poll(nowNs / NS_PER_MS, this.#release, this.#divert);
  }

  readonly #release = (query: WaitingQuery): boolean => {
    if (!('request' in query)) {
      const { serviceLink } = this.#links;
      const isSent = query.isScreening ? serviceLink.sendScreening(query) : serviceLink.sendQuery(query);
      this.releasedId = isSent ? query.queryId : this.releasedId;
      return isSent;
    }
    const { request, logPosition } = query;
    const { memberId } = this.#dependencies.roster;
    this.#links.links.send(request.memberId, { ...request, type: 'ReadPosition', memberId, logPosition });
    return true;
  };

  /** The quorum may depend on a member of the reference that has appeared, and it acknowledges no heartbeat. */
  readonly #divert = (query: WaitingQuery): boolean => {
    const { clusterClock, publisher, state, view } = this.#dependencies;
    if (!this.#links.hasReferencePeer()) {
      return false;
    }
    if ('request' in query) {
      return true;
    }
    const { clusterSessionId, queryId, isScreening, payload } = query;
    const ids = { leadershipTermId: view.leadershipTermId, clusterSessionId, timestamp: clusterClock.time() };
    const isTaken =
      isScreening ||
      !state.sessions.isOpen(clusterSessionId) ||
      (view.isAppending && publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length) !== undefined);
    if (isTaken) {
      this.releasedId = queryId;
      this.onDiverted?.(clusterSessionId, queryId);
    }
    return isTaken;
  };
}
