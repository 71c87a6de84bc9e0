// SPDX-License-Identifier: Apache-2.0
/**
 * Serves queries without appending them to the log. On a follower it acknowledges the leader's read heartbeats. It only
 * reads the state of the consensus rules. See ADR 125.
 *
 *     ingress ─▶ a quorum acknowledges the next heartbeat ─▶ the log is committed to its end at arrival ─▶ services
 */
import { type ReadHeartbeatFields, SessionQueryFlyweight } from '@aeron/codecs/cluster';
import { AtomicBuffer } from '@aeron/core';
import { ReadBarrier } from '../../consensus/read-barrier.ts';
import { copyOf } from '../../copy-of.ts';
import type { MemberLinks } from '../members/member-links.ts';
import type { ServiceLink } from '../services/service-link.ts';
import type { SessionDependencies } from './session-dependencies.ts';

const MAX_WAITING_COUNT = 4096;
const MAX_WAITING_LENGTH = 1024 * 1024;
const QUERY_HEADER_LENGTH = SessionQueryFlyweight.computeLength(0);

interface WaitingQuery {
  readonly clusterSessionId: number;
  /** End of the leader's log at arrival. It is never before the first entry of the term. */
  readonly logPosition: number;
  readonly round: number;
  readonly payload: Uint8Array;
}

interface QueryLinks {
  readonly links: MemberLinks;
  readonly serviceLink: ServiceLink;
  readonly hasReferencePeer: () => boolean;
}

export class Queries {
  readonly #dependencies: SessionDependencies;
  readonly #links: QueryLinks;
  readonly #otherIds: readonly number[];
  #barrier = new ReadBarrier([]);
  /** The leadership term of the barrier and of all waiting queries. */
  #termId = -1;
  #waiting: WaitingQuery[] = [];
  #waitingLength = 0;
  #repeatAtNs = 0;

  constructor(dependencies: SessionDependencies, links: QueryLinks) {
    const { members, clusterMemberId } = dependencies.config;
    this.#dependencies = dependencies;
    this.#links = links;
    this.#otherIds = members.map(({ id }) => id).filter((id) => id !== clusterMemberId);
  }

  get isIdle(): boolean {
    return this.#waiting.length === 0;
  }

  /** Whether a query with this many bytes can bypass the log. Otherwise it is appended like any message. */
  accepts(length: number): boolean {
    const { serviceLink, hasReferencePeer } = this.#links;
    return (
      !hasReferencePeer() &&
      serviceLink.acceptsQueries(this.#dependencies.config.serviceCount) &&
      QUERY_HEADER_LENGTH + length <= serviceLink.maxMessageLength
    );
  }

  /** Only on a leader that appends. @returns false if the queue is full. */
  add(clusterSessionId: number, buffer: AtomicBuffer, offset: number, length: number): boolean {
    const { publisher, view } = this.#dependencies;
    if (this.#termId !== view.leadershipTermId) {
      this.#clear();
      this.#termId = view.leadershipTermId;
      this.#barrier = new ReadBarrier(this.#otherIds);
    }
    if (this.#waiting.length >= MAX_WAITING_COUNT || this.#waitingLength >= MAX_WAITING_LENGTH) {
      return false;
    }
    const payload = copyOf(buffer.bytes, offset, length);
    this.#waiting.push({
      clusterSessionId,
      logPosition: publisher.endPosition,
      round: this.#barrier.nextRound,
      payload,
    });
    this.#waitingLength += length;
    return true;
  }

  /**
   * A member votes only while it has no leader, and then follows no earlier term. So a follower has elected nobody
   * else.
   */
  onHeartbeat({ leadershipTermId, round, memberId }: ReadHeartbeatFields): void {
    const { config, view } = this.#dependencies;
    if (view.role === 'FOLLOWER' && view.leaderMemberId === memberId && view.leadershipTermId === leadershipTermId) {
      const fields = { leadershipTermId, round, memberId: config.clusterMemberId };
      this.#links.links.send(memberId, { type: 'ReadHeartbeatAck', ...fields });
    }
  }

  onHeartbeatAck({ leadershipTermId, round, memberId }: ReadHeartbeatFields): void {
    if (leadershipTermId === this.#termId) {
      this.#barrier.onAcknowledged(memberId, round);
    }
  }

  /** Call it after the services were told the commit position. @returns the work count. */
  poll(nowNs: number): number {
    if (this.isIdle) {
      return 0;
    }
    const { view } = this.#dependencies;
    if (view.role !== 'LEADER' || view.leadershipTermId !== this.#termId) {
      this.#clear(); // clients repeat them with the next leader
      return 0;
    }
    const workCount = this.#sendHeartbeat(nowNs);
    let count = 0;
    for (const query of this.#waiting) {
      if (!this.#pass(query)) {
        break;
      }
      this.#waitingLength -= query.payload.length;
      count++;
    }
    this.#waiting.splice(0, count);
    return workCount + count;
  }

  /** One heartbeat serves all queries that have arrived while the one before was on its way. */
  #sendHeartbeat(nowNs: number): number {
    const { config } = this.#dependencies;
    const barrier = this.#barrier;
    if (barrier.isConfirmed(this.#waiting.at(-1)?.round ?? 0) || (barrier.isInFlight && nowNs < this.#repeatAtNs)) {
      return 0;
    }
    this.#repeatAtNs = nowNs + config.electionStatusIntervalNs;
    const fields = { leadershipTermId: this.#termId, round: barrier.beginRound(), memberId: config.clusterMemberId };
    for (const memberId of this.#otherIds) {
      this.#links.links.send(memberId, { type: 'ReadHeartbeat', ...fields });
    }
    return 1;
  }

  /** @returns whether the query has left the queue. */
  #pass(query: WaitingQuery): boolean {
    if (this.#barrier.isConfirmed(query.round)) {
      return query.logPosition <= this.#dependencies.view.commitPosition && this.#links.serviceLink.sendQuery(query);
    }
    // A member of the reference has appeared. The quorum may depend on it, and it acknowledges no heartbeat.
    return this.#links.hasReferencePeer() && this.#append(query);
  }

  #append({ clusterSessionId, payload }: WaitingQuery): boolean {
    const { clusterClock, publisher, state, view } = this.#dependencies;
    if (!state.sessions.isOpen(clusterSessionId)) {
      return true;
    }
    const ids = { leadershipTermId: this.#termId, clusterSessionId, timestamp: clusterClock.time() };
    return view.isAppending && publisher.appendMessage(ids, new AtomicBuffer(payload), 0, payload.length) !== undefined;
  }

  #clear(): void {
    this.#waiting = [];
    this.#waitingLength = 0;
  }
}
