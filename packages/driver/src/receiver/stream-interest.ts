// SPDX-License-Identifier: Apache-2.0
/**
 * The subscriptions to one stream of a receive channel endpoint, and its known sessions. The number of sessions without
 * an image is bounded, because any host can send packets with arbitrary session ids. Runs in the receiver.
 */
import { DispatcherSession, type SessionState } from './session-states.ts';

/** Maximum number of tracked sessions that no subscription wants. Evicting one is harmless, since this is a cache. */
export const MAX_UNWANTED_SESSIONS = 1024;
/** Sessions beyond this number skip the cool-down, and may get a new image immediately. */
export const MAX_COOL_DOWN_SESSIONS = 16_384;

/** The states for which the number of sessions is tracked, so that it can be capped. */
type CappedSessionState = Exclude<SessionState, 'PENDING_SETUP_FRAME'>;

/** @source aeron-driver/DataPacketDispatcher.StreamInterest */
export class StreamInterest<Image> {
  /** Whether a subscription accepts all sessions. */
  wantsAllSessions = false;
  /** The earliest time at which exceeding the session limit may be reported again. */
  nextLimitErrorNs = 0;
  readonly sessions = new Map<number, DispatcherSession<Image>>();
  readonly #subscribedSessionIds = new Set<number>();
  readonly #sessionCountByState: Record<CappedSessionState, number> = {
    INIT_IN_PROGRESS: 0,
    ACTIVE: 0,
    ON_COOL_DOWN: 0,
    NO_INTEREST: 0,
  };
  readonly #pendingImagesByPeer = new Map<string, number>();

  get isEmpty(): boolean {
    return !this.wantsAllSessions && this.#subscribedSessionIds.size === 0;
  }

  get activeCount(): number {
    return this.#sessionCountByState.ACTIVE;
  }

  get pendingImageCount(): number {
    return this.#sessionCountByState.INIT_IN_PROGRESS;
  }

  pendingImageCountOf(identity: string): number {
    return this.#pendingImagesByPeer.get(identity) ?? 0;
  }

  isWanted(sessionId: number): boolean {
    return this.wantsAllSessions || this.#subscribedSessionIds.has(sessionId);
  }

  /** Adds a subscription's interest in one session, or in all sessions if `sessionId` is undefined. */
  add(sessionId: number | undefined): void {
    if (sessionId === undefined) {
      this.wantsAllSessions = true;
      this.#removeIf((session) => session.state === 'NO_INTEREST');
    } else {
      this.#subscribedSessionIds.add(sessionId);
      this.#removeIf((session) => session.sessionId === sessionId && session.state === 'NO_INTEREST');
    }
  }

  /** Removes a subscription's interest. @returns the images that no subscription wants any more. */
  remove(sessionId: number | undefined): Image[] {
    if (sessionId === undefined) {
      this.wantsAllSessions = false;
    } else {
      this.#subscribedSessionIds.delete(sessionId);
    }
    return this.#removeIf((session) => !this.isWanted(session.sessionId));
  }

  /**
   * Moves a session to a state.
   * @param identity the peer that sent the SETUP, for the state INIT_IN_PROGRESS.
   * @returns the session, or undefined if that state already has its maximum number of sessions.
   */
  enter(sessionId: number, state: SessionState, identity = ''): DispatcherSession<Image> | undefined {
    const limit = state === 'NO_INTEREST' ? MAX_UNWANTED_SESSIONS : MAX_COOL_DOWN_SESSIONS;
    if ((state === 'NO_INTEREST' || state === 'ON_COOL_DOWN') && this.#sessionCountByState[state] >= limit) {
      this.removeSession(sessionId);
      return undefined;
    }
    let session = this.sessions.get(sessionId);
    if (session === undefined) {
      session = new DispatcherSession(sessionId);
      this.sessions.set(sessionId, session);
    }
    this.#adjustCounts(session, -1);
    session.enter(state);
    session.image = undefined;
    session.identity = identity;
    this.#adjustCounts(session, 1);
    return session;
  }

  removeSession(sessionId: number): void {
    const session = this.sessions.get(sessionId);
    if (session !== undefined) {
      this.#adjustCounts(session, -1);
      this.sessions.delete(sessionId);
    }
  }

  #removeIf(condition: (session: DispatcherSession<Image>) => boolean): Image[] {
    const images: Image[] = [];
    for (const session of [...this.sessions.values()].filter(condition)) {
      if (session.image !== undefined) {
        images.push(session.image);
      }
      this.removeSession(session.sessionId);
    }
    return images;
  }

  #adjustCounts({ state, identity }: DispatcherSession<Image>, delta: number): void {
    if (state !== 'UNKNOWN' && state !== 'PENDING_SETUP_FRAME') {
      this.#sessionCountByState[state] += delta;
    }
    if (state === 'INIT_IN_PROGRESS') {
      const count = this.pendingImageCountOf(identity) + delta;
      if (count === 0) {
        this.#pendingImagesByPeer.delete(identity);
      } else {
        this.#pendingImagesByPeer.set(identity, count);
      }
    }
  }
}
