// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the readers: the clients that send queries to a standby. See docs/internals/consensus.md#queries.
 *
 * A standby treats its readers as a leader treats its clients, with the same code. But it keeps their sessions in a
 * separate table, and the stream to its services takes the place of the log. So these sessions survive elections, and
 * cost the rest of the cluster nothing.
 */
import type { Image } from '@aeron/client';
import { AeronError, elapsedNs, NS_PER_MS, toError, withFields } from '@aeron/core/internal';
import type { ReadPosition } from '../../consensus/messages.ts';
import { QUERY_MARK } from '../../protocol/session-header.ts';
import { firstReaderId, isReaderId } from '../../state/session-owner.ts';
import { SessionTable } from '../../state/session-table.ts';
import type { ServiceLink } from '../base/service-link.ts';
import type { ClientDependencies, SessionHostDependencies } from '../base/session-dependencies.ts';
import type { MemberLinks } from '../peers/member-links.ts';
import type { Admission } from './admission.ts';
import { ConnectingClients } from './connecting-clients.ts';
import type { IngressMessage } from './ingress-message.ts';
import { OpenClients } from './open-clients.ts';

/** The maximum number of pending read position requests. One is sent per heartbeat interval. */
const MAX_PENDING_READ_REQUESTS = 64;

export interface ReaderLinks {
  readonly links: MemberLinks;
  readonly serviceLink: ServiceLink;
  readonly admission: Admission;
}

export class Readers {
  /** Whether this member is a standby whose services serve readers. */
  isServing = false;
  /** Whether a reader is connecting or awaits a session event, or must be closed as this standby was promoted. */
  isBusy = false;
  readonly connecting: ConnectingClients;
  readonly open: OpenClients;
  readonly #dependencies: ClientDependencies;
  readonly #links: ReaderLinks;
  readonly #sessions: SessionTable;
  readonly #rejectedImages = new WeakSet<Image>();
  /** When each recent request for a read position was sent, by its round number. */
  readonly #sentAtMsByRound = new Map<number, number>();
  /** The last request's round number. Its start is random, so late responses to an earlier process don't match. */
  #round = 0;
  #nextRequestNs = Number.NEGATIVE_INFINITY;
  /**
   * The first read position that a leader reported. It covers everything that readers may have seen before this member
   * restarted. Sessions open only once this member has committed that position, so that no reader sees an older state.
   */
  #firstReadPosition = Number.POSITIVE_INFINITY;

  constructor(dependencies: ClientDependencies, links: ReaderLinks) {
    const { maxConcurrentSessions, sessionTimeoutNs } = dependencies.config;
    this.#dependencies = dependencies;
    this.#links = links;
    this.#sessions = new SessionTable({ maxConcurrentSessions, sessionTimeoutMs: sessionTimeoutNs / NS_PER_MS });
    const host = this.#hostDependencies();
    this.open = new OpenClients(host);
    this.connecting = new ConnectingClients(host, (client) => this.open.add(client));
  }

  /** Starts serving readers if this member is a standby. Call it after each election, as roles change only then. */
  onElectionCompleted(): void {
    if (!this.isServing && this.#canServeReaders) {
      const { host } = this.#dependencies.platform;
      this.#sessions.load({ nextSessionId: firstReaderId(host), sessions: [] }, 0);
      this.#round = firstReaderId(host);
      this.open.onElectionCompleted();
      this.isServing = true;
    }
  }

  /** Must be called every few milliseconds, while the member serves readers or is busy with them. */
  poll(nowNs: number): void {
    if (this.isServing && !this.#canServeReaders) {
      this.isServing = false;
      this.connecting.clear();
      for (const { clusterSessionId } of this.#sessions) {
        this.#sessions.close(clusterSessionId, 'SERVICE_ACTION');
      }
    }
    this.#requestReadPosition(nowNs);
    this.connecting.poll(nowNs);
    this.open.poll(nowNs);
    this.#sessions.onCommit(0);
    this.isBusy = !(this.connecting.isIdle && this.open.isIdle && (this.isServing || this.#sessions.size === 0));
  }

  /**
   * Tells the services the leader's read position, and the time at which it was requested. Dropping this message on
   * back pressure is safe, because the services then only overestimate their staleness.
   */
  onReadPosition({ round, logPosition }: ReadPosition): void {
    const timeMs = this.#sentAtMsByRound.get(round);
    if (timeMs !== undefined && this.#links.serviceLink.send('StandbyMark', { logPosition, timeMs })) {
      this.#firstReadPosition = Math.min(this.#firstReadPosition, logPosition);
    }
  }

  /** Called when a service requests that a reader's session be closed. */
  onServiceClose(clusterSessionId: number): void {
    this.#sessions.close(clusterSessionId, 'SERVICE_ACTION');
  }

  isOpen(clusterSessionId: number): boolean {
    return this.#sessions.isOpen(clusterSessionId);
  }

  /** Handles a reader's message. @returns false if it must be redelivered. */
  onSessionMessage(incoming: IngressMessage, timestamp: number): boolean {
    const { clusterSessionId, image, buffer, offset, length } = incoming;
    const { platform, warn } = this.#dependencies;
    if (!this.onActivity(clusterSessionId, image)) {
      return true;
    }
    if (timestamp === QUERY_MARK) {
      const timeMs = Math.ceil(elapsedNs(platform.clock) / NS_PER_MS);
      const { admission, serviceLink } = this.#links;
      return admission.offerReaderQuery(incoming, (queryId) => {
        const payload = buffer.bytes.subarray(offset, offset + length);
        return serviceLink.sendReaderQuery({ clusterSessionId, timeMs, queryId, payload });
      });
    }
    const text = withFields`a standby accepts only queries, so the session was closed: clusterSessionId=${clusterSessionId}`;
    warn(image.identity, () => new AeronError('REQUEST_REJECTED', text));
    this.#sessions.close(clusterSessionId, 'SERVICE_ACTION');
    return true;
  }

  /** Records activity. @returns whether the session is open and belongs to this image. */
  onActivity(clusterSessionId: number, image: Image): boolean {
    const nowMs = this.#dependencies.platform.clock.nanoTime() / NS_PER_MS;
    if (!this.#sessions.isOpen(clusterSessionId)) {
      this.open.onClosedSessionUsed(clusterSessionId, image.identity, nowMs);
      this.#rejectIfUnknown(clusterSessionId, image);
      return false;
    }
    const isSessionImage = this.open.get(clusterSessionId)?.imageId === image.correlationId;
    if (isSessionImage) {
      this.#sessions.onActivity(clusterSessionId, nowMs);
    }
    return isSessionImage;
  }

  onCloseRequest(clusterSessionId: number, image: Image): void {
    if (this.onActivity(clusterSessionId, image)) {
      this.#sessions.close(clusterSessionId, 'CLIENT_ACTION');
    }
  }

  close(): void {
    this.isServing = false;
    this.connecting.clear();
    this.open.clear();
  }

  get #canServeReaders(): boolean {
    const { membership } = this.#dependencies;
    return (
      membership.configuration.members.some(({ id, role }) => id === membership.memberId && role === 'standby') &&
      this.#links.serviceLink.acceptsReaders
    );
  }

  /**
   * Rejects the stream of a reader that this standby does not know. Readers are unknown after the standby has
   * restarted. The rejection makes the reader reconnect without waiting for a timeout.
   *
   * A voter never rejects a stream. It has no readers, so a reader's id can only come from a corrupt message of an
   * ordinary client.
   */
  #rejectIfUnknown(clusterSessionId: number, image: Image): void {
    const isUnknown =
      (this.#sessions.get(clusterSessionId) ?? this.#sessions.findRecentlyClosed(clusterSessionId)) === undefined;
    if (this.#canServeReaders && isReaderId(clusterSessionId) && isUnknown && !this.#rejectedImages.has(image)) {
      const reason = `this member does not know the read-only session, so the client must reconnect: clusterSessionId=${clusterSessionId}`;
      this.#rejectedImages.add(image);
      image.reject(reason).catch((error) => this.#dependencies.warn(image.identity, () => toError(error)));
    }
  }

  /** Requests the leader's read position, even without readers, so that the first reader finds fresh state. */
  #requestReadPosition(nowNs: number): void {
    const { config, platform, membership, view } = this.#dependencies;
    const { leaderMemberId, leadershipTermId } = view;
    if (this.isServing && nowNs >= this.#nextRequestNs && leaderMemberId >= 0) {
      const round = ++this.#round;
      this.#nextRequestNs = nowNs + config.leaderHeartbeatIntervalNs;
      // Use `elapsedNs`, because staleness must include pauses of this process, which `nowNs` excludes.
      this.#sentAtMsByRound
        .set(round, Math.floor(elapsedNs(platform.clock) / NS_PER_MS))
        .delete(round - MAX_PENDING_READ_REQUESTS);
      const { memberId } = membership;
      this.#links.links.send(leaderMemberId, { type: 'ReadPositionRequest', leadershipTermId, round, memberId });
    }
  }

  #hostDependencies(): SessionHostDependencies {
    const { membership, view } = this.#dependencies;
    const { serviceLink } = this.#links;
    const canOpenSessions = (): boolean => this.#firstReadPosition <= view.commitPosition;
    return {
      ...this.#dependencies,
      isForReaders: true,
      state: { sessions: this.#sessions },
      view: {
        role: 'LEADER',
        leaderMemberId: membership.memberId,
        commitPosition: 0,
        get leadershipTermId() {
          return view.leadershipTermId;
        },
        get isAppending() {
          return canOpenSessions();
        },
      },
      // Session events bypass the log and go to the services. Position 0 makes them count as committed at once.
      publisher: {
        publication: undefined,
        appendSessionOpen: (fields) => (serviceLink.sendForReader('SessionOpenEvent', fields) ? 0 : undefined),
        appendSessionClose: (fields) => (serviceLink.sendForReader('SessionCloseEvent', fields) ? 0 : undefined),
      },
    };
  }
}
