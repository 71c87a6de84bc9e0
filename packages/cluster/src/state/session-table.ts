// SPDX-License-Identifier: Apache-2.0
/**
 * The client sessions according to the log. One log entry opens a session, and another closes it. The leader uses a
 * session from the moment that its entry is appended, and rolls that back if the entry is never committed.
 *
 * Times are in milliseconds of a monotonic clock: a step of the wall clock must not close sessions.
 */
import { NULL_VALUE } from '../consensus/messages.ts';
import { gatewayIdOf, type SessionIdentity } from './session-owner.ts';

const MAX_RECENTLY_CLOSED = 1000;

export type SessionCloseReason = 'CLIENT_ACTION' | 'SERVICE_ACTION' | 'TIMEOUT';

export interface SessionRecord extends SessionIdentity {
  /** Set when the session is marked to be closed, until the log entry that closes it is appended or read. */
  readonly closeReason: SessionCloseReason | undefined;
  readonly lastActivityMs: number;
}

export interface ClientSessionLimits {
  readonly maxConcurrentSessions: number;
  readonly sessionTimeoutMs: number;
}

/** The sessions for a snapshot. They are the same on all members that have applied the same log. */
export interface ClientSessionsSnapshot {
  readonly nextSessionId: number;
  readonly sessions: readonly SessionRecord[];
}

interface MutableSession extends SessionIdentity {
  closeReason: SessionCloseReason | undefined;
  lastActivityMs: number;
}

interface ClosedSession {
  readonly session: MutableSession;
  readonly closedLogPosition: number;
}

export class SessionTable {
  readonly #limits: ClientSessionLimits;
  readonly #sessions = new Map<number, MutableSession>();
  /** The sessions that no gateway relays. Only these have streams, so only these count for the session limit. */
  readonly #directSessions = new Map<number, MutableSession>();
  /** The sessions that were closed by entries that may not be committed yet. */
  #uncommittedCloses: ClosedSession[] = [];
  /** The most recently closed sessions, oldest first. Their clients may not know that they are closed. */
  readonly #recentlyClosed = new Map<number, SessionIdentity>();
  #nextId = 1;
  /** The next session id according to the committed log, ignoring rejected requests and uncommitted sessions. */
  #committedNextId = 1;
  /** The sessions whose opening log entry may not be committed yet. `onCommit` checks only these. */
  readonly #uncommittedSessions = new Set<MutableSession>();
  #stateChangeMs = Number.NEGATIVE_INFINITY;

  constructor(limits: ClientSessionLimits) {
    this.#limits = limits;
  }

  /** The number of sessions, excluding those that a gateway relays. */
  get size(): number {
    return this.#directSessions.size;
  }

  get relayedCount(): number {
    return this.#sessions.size - this.#directSessions.size;
  }

  get(clusterSessionId: number): SessionRecord | undefined {
    return this.#sessions.get(clusterSessionId);
  }

  /** Iterates over the sessions, excluding those that a gateway relays. */
  [Symbol.iterator](): Iterator<SessionRecord> {
    return this.#directSessions.values();
  }

  relayedBy(gatewayId: number): SessionRecord[] {
    return [...this.#sessions.values()].filter((session) => gatewayIdOf(session) === gatewayId);
  }

  /** Looks up a closed session. Only the most recently closed sessions are remembered. */
  findRecentlyClosed(clusterSessionId: number): SessionIdentity | undefined {
    return this.#recentlyClosed.get(clusterSessionId);
  }

  /** Whether the client may send: the session is open and is not about to be closed. */
  isOpen(clusterSessionId: number): boolean {
    const session = this.#sessions.get(clusterSessionId);
    return session !== undefined && session.closeReason === undefined;
  }

  /** Allocates the id for a client that requests a session. The id is used up even if the client is rejected. */
  takeId(): number {
    return this.#nextId++;
  }

  /**
   * Whether one more client may connect.
   *
   * @param pendingCount the number of clients that are being authenticated.
   * @param replacedSessionId the session that the client had before, or -1. That session is not counted, because the
   * new one replaces it.
   */
  hasCapacity(pendingCount: number, replacedSessionId = NULL_VALUE): boolean {
    const replacedCount = this.#sessions.has(replacedSessionId) ? 1 : 0;
    return this.#directSessions.size + pendingCount - replacedCount < this.#limits.maxConcurrentSessions;
  }

  /** Adds a session. Call it when this member has appended or read the log entry that opens the session. */
  onOpened(session: SessionIdentity, nowMs: number): void {
    const { clusterSessionId } = session;
    this.#add({ ...session, closeReason: undefined, lastActivityMs: nowMs });
    this.#nextId = Math.max(this.#nextId, clusterSessionId + 1);
  }

  /** Called when the entry that closes the session was appended or read. */
  onClosed(clusterSessionId: number, closedLogPosition: number): void {
    const session = this.#sessions.get(clusterSessionId);
    if (session !== undefined) {
      this.#sessions.delete(clusterSessionId);
      this.#uncommittedSessions.delete(session);
      this.#uncommittedCloses.push({ session, closedLogPosition });
      if (this.#directSessions.delete(clusterSessionId)) {
        this.#addRecentlyClosed(session);
      }
    }
  }

  /** Called when the client sends anything. */
  onActivity(clusterSessionId: number, nowMs: number): void {
    const session = this.#sessions.get(clusterSessionId);
    if (session !== undefined) {
      session.lastActivityMs = nowMs;
    }
  }

  /**
   * Marks a session to be closed, so that `closing` returns it. An earlier close reason is not overwritten. @returns
   * false for an unknown session.
   */
  close(clusterSessionId: number, reason: SessionCloseReason): boolean {
    const session = this.#sessions.get(clusterSessionId);
    if (session === undefined) {
      return false;
    }
    session.closeReason ??= reason;
    return true;
  }

  /**
   * On the leader: returns the sessions that need a close entry, including those that have timed out. A session is
   * returned repeatedly until `onClosed` is called for it.
   *
   * @param isExempt is called for each session that has timed out. If it returns true, the session stays open.
   */
  closing(
    nowMs: number,
    isExempt?: (session: SessionRecord, lastContactAgeMs: number) => boolean,
  ): readonly SessionRecord[] {
    const closing: SessionRecord[] = [];
    for (const session of this.#sessions.values()) {
      const lastContactAgeMs = nowMs - session.lastActivityMs;
      if (
        session.closeReason === undefined &&
        lastContactAgeMs > this.#limits.sessionTimeoutMs &&
        !isExempt?.(session, lastContactAgeMs)
      ) {
        session.closeReason = 'TIMEOUT';
      }
      if (session.closeReason !== undefined) {
        closing.push(session);
      }
    }
    return closing;
  }

  /**
   * Extends the session timeouts by the time for which the consensus module was not ACTIVE. Restarting the timeouts
   * instead would keep dead sessions open indefinitely in a cluster with frequent snapshots.
   */
  onModuleStateChange(nowMs: number, wasActive: boolean): void {
    for (const session of wasActive ? [] : this.#sessions.values()) {
      session.lastActivityMs = Math.min(nowMs, session.lastActivityMs + (nowMs - this.#stateChangeMs));
    }
    this.#stateChangeMs = nowMs;
  }

  /**
   * Restarts the session timeouts after an election or a full disk, during which ingress was not read.
   *
   * @param isStartup whether the whole cluster was down. If so, its clients have given up, and their sessions are
   * closed.
   */
  refresh(nowMs: number, isStartup: boolean): void {
    for (const session of this.#sessions.values()) {
      session.lastActivityMs = nowMs;
      if (isStartup) {
        session.closeReason ??= 'TIMEOUT';
      }
    }
  }

  onCommit(commitPosition: number): void {
    this.#uncommittedCloses = this.#uncommittedCloses.filter(({ closedLogPosition, session }) => {
      const isCommitted = closedLogPosition <= commitPosition;
      if (isCommitted) {
        this.#advanceCommittedNextId(session);
      }
      return !isCommitted;
    });
    if (this.#uncommittedSessions.size === 0) {
      return;
    }
    for (const session of this.#uncommittedSessions) {
      if (session.openedLogPosition <= commitPosition) {
        this.#advanceCommittedNextId(session);
        this.#uncommittedSessions.delete(session);
      }
    }
  }

  /**
   * Rolls back the entries after `commitPosition`. The leadership has ended, so those entries may never be committed.
   *
   * @returns the sessions that were removed because those entries had opened them. Their clients should be notified.
   */
  rollBack(commitPosition: number): readonly SessionRecord[] {
    this.onCommit(commitPosition);
    for (const { session } of this.#uncommittedCloses.splice(0)) {
      this.#add(session);
      this.#recentlyClosed.delete(session.clusterSessionId);
    }
    const removedSessions = [...this.#sessions.values()].filter(
      ({ openedLogPosition }) => openedLogPosition > commitPosition,
    );
    for (const session of removedSessions) {
      const { clusterSessionId } = session;
      this.#uncommittedSessions.delete(session);
      this.#directSessions.delete(clusterSessionId);
      this.#sessions.delete(clusterSessionId);
    }
    return removedSessions;
  }

  /** Copies the state at `logPosition`. Everything up to that position is committed. */
  snapshot(logPosition: number): ClientSessionsSnapshot {
    this.onCommit(logPosition);
    const sessions = [...this.#sessions.values()]
      .sort((left, right) => left.clusterSessionId - right.clusterSessionId)
      // Keep the close reason only if a service closed the session. Only the leader knows the other reasons, and
      // snapshots must be equal on all members.
      .map((session) => ({
        ...session,
        lastActivityMs: NULL_VALUE,
        closeReason: session.closeReason === 'SERVICE_ACTION' ? session.closeReason : undefined,
      }));
    return { nextSessionId: this.#committedNextId, sessions };
  }

  /**
   * Loads the sessions of a snapshot.
   *
   * @param logPosition the position of the snapshot. If a new log was seeded from the snapshot, this position is lower
   *   than those at which the sessions were opened. The sessions still count as committed.
   */
  load({ nextSessionId, sessions }: ClientSessionsSnapshot, nowMs: number, logPosition = Infinity): void {
    this.#nextId = nextSessionId;
    this.#committedNextId = nextSessionId;
    for (const session of sessions) {
      this.onOpened({ ...session, openedLogPosition: Math.min(session.openedLogPosition, logPosition) }, nowMs);
      if (session.closeReason !== undefined) {
        this.close(session.clusterSessionId, session.closeReason);
      }
      this.#advanceCommittedNextId(session);
    }
  }

  #add(session: MutableSession): void {
    this.#uncommittedSessions.add(session);
    this.#sessions.set(session.clusterSessionId, session);
    if (gatewayIdOf(session) === undefined) {
      this.#directSessions.set(session.clusterSessionId, session);
    }
  }

  #addRecentlyClosed(session: SessionIdentity): void {
    this.#recentlyClosed.set(session.clusterSessionId, session);
    const [oldest] = this.#recentlyClosed.keys();
    if (oldest !== undefined && this.#recentlyClosed.size > MAX_RECENTLY_CLOSED) {
      this.#recentlyClosed.delete(oldest);
    }
  }

  #advanceCommittedNextId({ clusterSessionId }: SessionIdentity): void {
    this.#committedNextId = Math.max(this.#committedNextId, clusterSessionId + 1);
  }
}
