// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of admission, without I/O: whose message may go to the services now. See ADR 220.
 *
 * - Room: the services get only a short time of work ahead of what they have done.
 * - Turns: of those who wait, the caller goes first that will have used least time, and likewise among its sessions.
 * - Windows: an estimate can be wrong. So the number of calls ahead starts low, and grows only while they turn out
 *   cheap.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** A caller may be this far beyond its turn, so that cheap calls do not alternate one by one. */
const TURN_SLACK_NS = 2 * NS_PER_MS;
/** The estimate for a session whose calls have not been measured yet. */
const FIRST_CALL_NS = 5 * NS_PER_MS;
const FIRST_WINDOW = 2;
/** It must be above the number of messages that a service may leave unreported. */
const SESSION_WINDOW = 16;
const CALLER_WINDOW = 32;
/** A window shrinks when it was not used for this long. */
const WINDOW_PERIOD_NS = 250 * NS_PER_MS;
/** Besides the way through the log, this much work keeps a service busy. */
const BUSY_NS = 10 * NS_PER_MS;
/** Only the way to the services is timed. The way back, and the wake-ups on both, take as long again. */
const DELAYS_PER_WINDOW = 4;
const PEAK_DECAY = 0.9;
const MAX_DELAY_NS = 500 * NS_PER_MS;
/** The time that is charged for a byte. It stands for network and disk, at 250 MB/s. */
const BYTE_NS = 4;
const MAX_AHEAD_LENGTH = 4 * 1024 * 1024;

/** What a caller and a session have in common. */
class Account {
  /** The service time that it has used. It is raised after an idle period, so that idle time earns no credit. */
  spentNs = 0;
  /** Calls that are admitted and not done, and their estimated time. */
  aheadCount = 0;
  aheadNs = 0;
  /** The most calls that it has had ahead, in this period and in the one before. */
  #provenCount = 0;
  #earlierCount = 0;
  #periodEndNs = 0;

  /** The number of calls that its recent past justifies. */
  earnedWindow(nowNs: number, periodNs: number): number {
    if (nowNs >= this.#periodEndNs) {
      this.#earlierCount = nowNs < this.#periodEndNs + periodNs ? this.#provenCount : 0;
      this.#provenCount = 0;
      this.#periodEndNs = nowNs + periodNs;
    }
    return 2 * Math.max(this.#provenCount, this.#earlierCount);
  }

  onDone(count: number): void {
    const grownCount = Math.max(this.#provenCount, this.#earlierCount) + 2 * count;
    this.#provenCount = Math.max(this.#provenCount, Math.min(this.aheadCount, grownCount));
    this.aheadCount -= count;
  }
}

/** Decides the turns among callers, or among the sessions of one caller. */
class Line {
  /** The virtual time of the queue. No account that takes part counts as having used less time than this. */
  clockNs = 0;
  /** The lowest total time that any waiting account will have used after its next message. */
  turnNs = Number.POSITIVE_INFINITY;
  #lowestNs = Number.POSITIVE_INFINITY;

  clear(): void {
    this.turnNs = Number.POSITIVE_INFINITY;
    this.#lowestNs = Number.POSITIVE_INFINITY;
  }

  /** @returns whether it is the first so far. */
  add({ spentNs, aheadNs }: Account, wantedNs: number): boolean {
    const isFirst = spentNs + aheadNs + wantedNs < this.turnNs;
    this.turnNs = Math.min(this.turnNs, spentNs + aheadNs + wantedNs);
    this.#lowestNs = Math.min(this.#lowestNs, spentNs);
    return isFirst;
  }

  isTurnOf(account: Account, wantedNs: number): boolean {
    const lowestNs = this.#lowestNs === Number.POSITIVE_INFINITY ? account.spentNs : this.#lowestNs;
    this.clockNs = Math.max(this.clockNs, lowestNs);
    account.spentNs = Math.max(account.spentNs, this.clockNs);
    return account.spentNs + account.aheadNs + wantedNs <= this.turnNs + TURN_SLACK_NS;
  }
}

/** All sessions with one key, or without keys from one address. */
export class CallerAccount extends Account {
  readonly line = new Line();
  /** The last estimate of any of its sessions. */
  callNs = 0;
  /** What the first of its waiting sessions wants. */
  wantedNs = 0;
}

export class SessionAccount extends Account {
  readonly caller: CallerAccount;
  /** What its calls have cost lately, on average. */
  callNs: number;
  /** The sum of the prices of its calls that are ahead. */
  pricedNs = 0;
  /** The estimate for the message that waits. */
  wantedNs = 0;
  /** The last pass in which it was held back. */
  heldPass = 0;
  /** What is known since the last estimate. */
  newNs = 0;
  newCount = 0;
  #pastNs = 0;
  #pastCount = 0;

  constructor(caller: CallerAccount) {
    super();
    this.caller = caller;
    this.callNs = Math.max(FIRST_CALL_NS, caller.callNs);
  }

  get isMeasured(): boolean {
    return this.#pastCount > 0;
  }

  /** Updates the average cost of a call. Earlier reports lose half their weight each time. */
  updateEstimate(): void {
    this.#pastNs = this.#pastNs / 2 + this.newNs;
    this.#pastCount = this.#pastCount / 2 + this.newCount;
    this.newNs = 0;
    this.newCount = 0;
    this.callNs = this.#pastNs / this.#pastCount;
    this.caller.callNs = this.callNs;
  }
}

/** A message or a query, as admission weighs it. */
export interface Load {
  readonly callCount: number;
  /** The sum of the prices of its calls; 0 if the service names none. */
  readonly pricedNs: number;
  readonly length: number;
}

interface Admitted extends Load {
  readonly session: SessionAccount;
  /** The log position of its end, or the id of a query. */
  readonly place: number;
  next: Admitted | undefined;
}

/** The two ways to the services. Each keeps its order. */
export type Way = 'log' | 'queries';

export class Turns {
  /** The estimated time of all that is admitted and not done. */
  aheadNs = 0;
  /** The sessions whose next message waits. */
  readonly held = new Set<SessionAccount>();
  readonly #maxAheadNs: number;
  readonly #line = new Line();
  readonly #callersInLine = new Set<CallerAccount>();
  readonly #ways: Record<Way, { first: Admitted | undefined; last: Admitted | undefined }> = {
    log: { first: undefined, last: undefined },
    queries: { first: undefined, last: undefined },
  };
  #aheadLength = 0;
  #nowNs = 0;
  #pass = 0;
  /** How long a message takes to reach the services. Work that is on its way does not keep them busy. */
  #delayNs = 0;
  #lastDelayNs = 0;
  /** The longest recent delay. A window must bridge it, or a service on a busy machine would run dry. */
  #peakDelayNs = 0;

  constructor(maxAheadNs: number) {
    this.#maxAheadNs = maxAheadNs;
  }

  /** Call it before the ingress is read. It decides whose turn it is. */
  beginPass(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#pass++;
    if (this.held.size > 0 || this.#callersInLine.size > 0) {
      this.#lineUp();
    }
  }

  /**
   * Call it after a pass that has taken no message. A session that has offered nothing in that pass no longer waits, so
   * it is removed from the queue, where it would block others.
   */
  dropAbsent(): void {
    for (const session of this.held) {
      if (session.heldPass !== this.#pass) {
        this.held.delete(session);
      }
    }
  }

  /** The most calls that the session may have ahead before it adds a message, and the most calls of that message. */
  windowOf(session: SessionAccount): number {
    if (!session.isMeasured) {
      return FIRST_WINDOW;
    }
    // The window grows by the work that others have ahead. Otherwise this session would get less time than they do.
    const usefulNs = BUSY_NS + DELAYS_PER_WINDOW * this.#peakDelayNs + this.aheadNs - session.aheadNs;
    const earned = session.earnedWindow(this.#nowNs, this.#periodNs);
    return Math.max(SESSION_WINDOW, Math.min(earned, Math.ceil(usefulNs / Math.max(session.callNs, 1))));
  }

  /** Whether a waiting session must go on waiting, whatever its message costs. That saves pricing the message again. */
  staysHeld(session: SessionAccount): boolean {
    const staysHeld =
      this.held.size > 0 && this.held.has(session) && !(this.#hasRoom && this.#isWithinWindows(session));
    if (staysHeld) {
      session.heldPass = this.#pass;
    }
    return staysHeld;
  }

  /** The session counts as waiting until `onAdmitted`, unless the answer is true and the message goes at once. */
  mayAdmit(session: SessionAccount, { callCount, pricedNs, length }: Load): boolean {
    const { caller } = session;
    session.wantedNs = Math.max(callCount * session.callNs, pricedNs) + length * BYTE_NS;
    const isCallersTurn = this.#line.isTurnOf(caller, session.wantedNs);
    const isTurn = caller.line.isTurnOf(session, session.wantedNs) && isCallersTurn;
    return (isTurn && this.#hasRoom && this.#isWithinWindows(session)) || this.hold(session);
  }

  /** Call it if the way to the services has no room for a message that may go. */
  hold(session: SessionAccount): false {
    session.heldPass = this.#pass;
    this.held.add(session);
    return false;
  }

  onAdmitted(session: SessionAccount, { callCount, pricedNs, length }: Load, way: Way, place: number): void {
    const admitted = { session, place, callCount, pricedNs, length, next: undefined };
    const queue = this.#ways[way];
    if (queue.last === undefined) {
      queue.first = admitted;
    } else {
      queue.last.next = admitted;
    }
    queue.last = admitted;
    this.held.delete(session);
    this.#aheadLength += length;
    session.spentNs += length * BYTE_NS;
    session.caller.spentNs += length * BYTE_NS;
    session.aheadCount += callCount;
    session.caller.aheadCount += callCount;
    session.pricedNs += pricedNs;
    this.#reprice(session);
  }

  /** A service has spent this time on the session. */
  onCost(session: SessionAccount, durationNs: number): void {
    session.spentNs += durationNs;
    session.caller.spentNs += durationNs;
    session.newNs += durationNs;
  }

  /** All services have come this far. Call it after `onCost`. */
  onDone(logPosition: number, queryId: number): void {
    const sessions: SessionAccount[] = [];
    this.#takeDone('log', logPosition, sessions);
    this.#takeDone('queries', queryId, sessions);
    for (const session of sessions) {
      session.onDone(session.newCount);
      session.caller.onDone(session.newCount);
      session.updateEstimate();
      this.#reprice(session);
    }
  }

  /** Takes a measured delay. The lower of the last two counts, so one slow sync does not admit more work. */
  onDelay(delayNs: number): void {
    this.#delayNs = Math.min(delayNs, this.#lastDelayNs, MAX_DELAY_NS);
    this.#lastDelayNs = delayNs;
    this.#peakDelayNs = Math.min(Math.max(delayNs, PEAK_DECAY * this.#peakDelayNs), MAX_DELAY_NS);
  }

  get #periodNs(): number {
    return WINDOW_PERIOD_NS + 2 * this.#delayNs;
  }

  get #hasRoom(): boolean {
    return this.aheadNs < this.#maxAheadNs + this.#delayNs && this.#aheadLength < MAX_AHEAD_LENGTH;
  }

  #isWithinWindows(session: SessionAccount): boolean {
    const { caller } = session;
    return (
      (session.aheadCount < FIRST_WINDOW || session.aheadCount < this.windowOf(session)) &&
      (caller.aheadCount < CALLER_WINDOW || caller.aheadCount < caller.earnedWindow(this.#nowNs, this.#periodNs))
    );
  }

  /** Rebuilds the admission queue. It skips sessions and callers at their in-flight limit, so they block nobody. */
  #lineUp(): void {
    const callers = this.#callersInLine;
    this.#line.clear();
    for (const caller of callers) {
      caller.line.clear();
    }
    callers.clear();
    for (const session of this.held) {
      const { caller, wantedNs } = session;
      if (session.aheadCount < this.windowOf(session) && caller.line.add(session, wantedNs)) {
        caller.wantedNs = wantedNs;
        callers.add(caller);
      }
    }
    for (const caller of callers) {
      if (caller.aheadCount < Math.max(CALLER_WINDOW, caller.earnedWindow(this.#nowNs, this.#periodNs))) {
        this.#line.add(caller, caller.wantedNs);
      }
    }
  }

  #takeDone(way: Way, place: number, sessions: SessionAccount[]): void {
    const queue = this.#ways[way];
    for (let done = queue.first; done !== undefined && done.place <= place; done = done.next) {
      const { session } = done;
      if (session.newCount === 0) {
        sessions.push(session);
      }
      session.newCount += done.callCount;
      session.pricedNs -= done.pricedNs;
      this.#aheadLength -= done.length;
      queue.first = done.next;
    }
    if (queue.first === undefined) {
      queue.last = undefined;
    }
  }

  /** A new estimate also applies to the calls that are ahead, so a caller that turns costly is stopped at once. */
  #reprice(session: SessionAccount): void {
    const changeNs = Math.max(Math.round(session.aheadCount * session.callNs), session.pricedNs) - session.aheadNs;
    session.aheadNs += changeNs;
    session.caller.aheadNs += changeNs;
    this.aheadNs += changeNs;
  }
}
