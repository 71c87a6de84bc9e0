// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of admission, without I/O. They decide whose message may go to the services now. Work is "ahead" if it is
 * admitted but not yet done. See docs/internals/consensus.md#admission.
 *
 * - Room: the work that is ahead may take the services only a short time.
 * - Turns: among the waiting callers, the one that will have used the least service time goes first. The same rule
 *   orders the sessions of one caller.
 * - Aging: a message that has waited for long may pass out of turn. Otherwise a session would wait for its cost times
 *   the number of busy sessions, even if that cost was only a pause of the service.
 * - Windows: an estimate of time can be wrong. So the number of calls ahead starts low, and grows only while the calls
 *   turn out to be cheap.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/**
 * A caller may exceed its fair share by this much service time, so that callers with cheap calls do not alternate after
 * every call.
 */
const TURN_SLACK_NS = 2 * NS_PER_MS;
/**
 * A caller gets little more than its slack in one pass over the ingress, and each waiting session makes a pass longer.
 * So the slack grows with them while the service is short of work. Otherwise a caller with hundreds of sessions would
 * leave the service idle.
 */
const SLACK_PER_SESSION_NS = 0.2 * NS_PER_MS;
const MAX_SLACK_NS = 50 * NS_PER_MS;
/** An account is overdue when it has waited this long without any work ahead. */
const OVERDUE_NS = 1000 * NS_PER_MS;
/** The part of the service's time that aging may give to the overdue accounts of one queue together. */
const AGING_SHARE = 0.25;
/** That share is saved up for this long, so that several cheap messages can use it in one pass. */
const AGING_BURST_NS = 200 * NS_PER_MS;
/** The estimate for a session whose calls have not been measured yet. */
const FIRST_CALL_NS = 5 * NS_PER_MS;
const FIRST_WINDOW = 2;
/**
 * The least number of calls that a session may have in flight once its calls have been timed, and the same for a
 * caller. A service reports its progress only after several messages, so a smaller window would fill up and stall.
 */
const SESSION_WINDOW = 16;
const CALLER_WINDOW = 32;
/** A window shrinks when it was not used for this long. */
const WINDOW_PERIOD_NS = 250 * NS_PER_MS;
/**
 * A window holds this much work, in service time, to keep a service busy. The work that is still passing through the
 * log comes on top of that.
 */
const BUSY_NS = 10 * NS_PER_MS;
/**
 * A window holds enough work for this many times the measured delay. The measurement covers only the way to the
 * services. The way back and the wake-ups in both directions each add a similar delay.
 */
const DELAYS_PER_WINDOW = 4;
const PEAK_DECAY = 0.9;
const MAX_DELAY_NS = 500 * NS_PER_MS;
/** The time that is charged for a byte. It stands for network and disk, at 250 MB/s. */
const BYTE_NS = 4;
const MAX_AHEAD_LENGTH = 4 * 1024 * 1024;

/** What a caller and a session have in common. */
class Account {
  /**
   * The service time that the account has used. It is raised after an idle period, so that idle time earns no credit.
   */
  spentNs = 0;
  /** Calls that are admitted and not done, and their estimated time. */
  aheadCount = 0;
  aheadNs = 0;
  /** The estimated time for the waiting message. For a caller, that is the message of its first waiting session. */
  wantedNs = 0;
  /** The service time by which the account may exceed its fair share before its turn ends. */
  slackNs = TURN_SLACK_NS;
  /** From this time on, aging may promote the account. Each admission resets it. */
  overdueAtNs = Number.POSITIVE_INFINITY;
  /** Whether aging has given the account a turn for its next message. */
  isPromoted = false;
  /** The highest value of `aheadCount` that the account has reached, in this period and in the previous period. */
  #provenCount = 0;
  #earlierCount = 0;
  #periodEndNs = 0;

  /**
   * Returns the window that the account has earned. That is twice the highest number of unfinished calls that the
   * account has recently had.
   */
  earnedWindow(nowNs: number, periodNs: number): number {
    if (nowNs >= this.#periodEndNs) {
      this.#earlierCount = nowNs < this.#periodEndNs + periodNs ? this.#provenCount : 0;
      this.#provenCount = 0;
      this.#periodEndNs = nowNs + periodNs;
    }
    return 2 * Math.max(this.#provenCount, this.#earlierCount);
  }

  onAdmitted(callCount: number, length: number): void {
    this.spentNs += length * BYTE_NS;
    this.aheadCount += callCount;
    this.overdueAtNs = Number.POSITIVE_INFINITY;
    this.isPromoted = false;
  }

  onDone(count: number): void {
    const grownCount = Math.max(this.#provenCount, this.#earlierCount) + 2 * count;
    this.#provenCount = Math.max(this.#provenCount, Math.min(this.aheadCount, grownCount));
    this.aheadCount -= count;
  }
}

/** Decides the turns among callers, or among the sessions of one caller. */
class Line {
  /** The virtual time of the queue. An account in the queue counts as having used at least this much service time. */
  clockNs = 0;
  /** The lowest total time that any waiting account will have used after its next message. */
  turnNs = Number.POSITIVE_INFINITY;
  #lowestNs = Number.POSITIVE_INFINITY;
  /** Until this time, aging has used up its share. Each queue has its own, so no caller can use up that of another. */
  #nextAgingAtNs = Number.NEGATIVE_INFINITY;

  clear(): void {
    this.turnNs = Number.POSITIVE_INFINITY;
    this.#lowestNs = Number.POSITIVE_INFINITY;
  }

  /** Adds a waiting account. @returns whether it goes before all accounts that were added so far. */
  add({ spentNs, aheadNs, wantedNs }: Account): boolean {
    const isFirst = spentNs + aheadNs + wantedNs < this.turnNs;
    this.turnNs = Math.min(this.turnNs, spentNs + aheadNs + wantedNs);
    this.#lowestNs = Math.min(this.#lowestNs, spentNs);
    return isFirst;
  }

  isTurnOf(account: Account, wantedNs: number): boolean {
    const lowestNs = this.#lowestNs === Number.POSITIVE_INFINITY ? account.spentNs : this.#lowestNs;
    this.clockNs = Math.max(this.clockNs, lowestNs);
    account.spentNs = Math.max(account.spentNs, this.clockNs);
    return account.isPromoted || wantedNs <= this.leftNsOf(account);
  }

  /** The service time that an account may still take before its turn ends. */
  leftNsOf({ spentNs, aheadNs, slackNs }: Account): number {
    return this.turnNs + slackNs - spentNs - aheadNs;
  }

  /**
   * Gives an overdue account a turn, and forgets the time that it has used beyond its share. The others keep their
   * turns, because a pass over many sessions is costly and must be able to admit many messages.
   */
  promoteIfOverdue(account: Account, nowNs: number): void {
    if (account.aheadCount === 0) {
      account.overdueAtNs = Math.min(account.overdueAtNs, nowNs + OVERDUE_NS);
    }
    if (nowNs >= Math.max(account.overdueAtNs, this.#nextAgingAtNs) && !this.isTurnOf(account, account.wantedNs)) {
      const excessNs = Math.max(-this.leftNsOf(account), 0);
      account.spentNs -= excessNs;
      account.isPromoted = true;
      const givenNs = Math.max(excessNs, account.wantedNs);
      this.#nextAgingAtNs = Math.max(this.#nextAgingAtNs, nowNs - AGING_BURST_NS) + givenNs / AGING_SHARE;
    }
  }
}

/** The account of one caller: all sessions with the same security key or, without keys, from the same address. */
export class CallerAccount extends Account {
  readonly line = new Line();
  /** The latest estimate of the time per call, from any of the caller's sessions. */
  callNs = 0;
}

export class SessionAccount extends Account {
  readonly caller: CallerAccount;
  /** The average service time of the session's recent calls. */
  callNs: number;
  /** The sum of the prices (expected run times) of the session's calls that are admitted but not yet done. */
  pricedNs = 0;
  /** The last pass in which it was held back. */
  heldPass = 0;
  /** The service time and the number of calls that were reported since the last estimate. */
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
  /** The sum of the prices (expected run times) of the message's calls; 0 if the service reports no prices. */
  readonly pricedNs: number;
  readonly length: number;
  /** Whether each call is an entry of its own. Then `length` is the length of all these entries in the log. */
  readonly isRun?: boolean;
}

interface Admitted extends Load {
  readonly session: SessionAccount;
  /** The log position at the end of the message, or the id of the query. */
  readonly place: number;
  /** The calls that were already counted as done. */
  doneCount: number;
  next: Admitted | undefined;
}

/**
 * Returns how many calls of a load are done at a place. A service can report from within a run. That counts in
 * proportion, so that the estimate rises at once if the calls turn out to be costly.
 */
function doneCountOf({ callCount, isRun, length, place: end }: Admitted, place: number): number {
  if (place >= end) {
    return callCount;
  }
  return isRun === true ? Math.min(Math.ceil((callCount * (place - end + length)) / length), callCount - 1) : 0;
}

/** The two routes to the services. Each route keeps its messages in order. */
export type Way = 'log' | 'queries';

export class Turns {
  /** The estimated service time of all work that is admitted but not yet done. */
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
  /**
   * How long a message takes to reach the services. It is added to the limit on the work ahead, because work that is
   * still on its way does not keep the services busy.
   */
  #delayNs = 0;
  #lastDelayNs = 0;
  /**
   * The longest recent value of `#delayNs`. A window must hold enough work for this long, or a service on a busy
   * machine would run out of work.
   */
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
      this.#age();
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

  /**
   * Returns the session's window, as a number of calls. The window sets two limits: how many of the session's calls may
   * be admitted but unfinished when it adds a message, and how many calls that message may contain.
   */
  windowOf(session: SessionAccount): number {
    if (!session.isMeasured) {
      return FIRST_WINDOW;
    }
    // The window grows by the unfinished work of the other sessions. Otherwise this session would get less service time
    // than they do.
    const usefulNs = BUSY_NS + DELAYS_PER_WINDOW * this.#peakDelayNs + this.aheadNs - session.aheadNs;
    const earned = session.earnedWindow(this.#nowNs, this.#periodNs());
    return Math.max(SESSION_WINDOW, Math.min(earned, Math.ceil(usefulNs / Math.max(session.callNs, 1))));
  }

  /**
   * Returns how many more calls may share the turn in which a session was just admitted. They fit into the windows and
   * the room that are left, and into the session's and the caller's turn.
   */
  runLimitOf(session: SessionAccount): number {
    const { caller } = session;
    const callerWindow = Math.max(CALLER_WINDOW, caller.earnedWindow(this.#nowNs, this.#periodNs()));
    const roomNs = this.#hasRoom() ? this.#maxAheadNs + this.#delayNs - this.aheadNs : 0;
    const leftNs = Math.min(roomNs, this.#line.leftNsOf(caller), caller.line.leftNsOf(session));
    const affordableCount = Math.floor(leftNs / Math.max(session.callNs, 1));
    return Math.min(this.windowOf(session) - session.aheadCount, callerWindow - caller.aheadCount, affordableCount);
  }

  /**
   * Whether a waiting session must go on waiting, whatever its message costs. If so, the message need not be priced
   * again.
   */
  staysHeld(session: SessionAccount): boolean {
    const staysHeld =
      this.held.size > 0 && this.held.has(session) && !(this.#hasRoom() && this.#isWithinWindows(session));
    if (staysHeld) {
      session.heldPass = this.#pass;
    }
    return staysHeld;
  }

  /**
   * Whether the session's message may go to the services now. If not, the session counts as waiting until `onAdmitted`.
   */
  mayAdmit(session: SessionAccount, { callCount, pricedNs, length }: Load): boolean {
    const { caller } = session;
    session.wantedNs = Math.max(callCount * session.callNs, pricedNs) + length * BYTE_NS;
    // A caller's turn is sized for the message of its first waiting session. A promoted session's message can cost more
    // and would never fit, so its cost is left out of this check. The caller is still charged for it.
    const isCallersTurn = this.#line.isTurnOf(caller, session.isPromoted ? 0 : session.wantedNs);
    const isTurn = caller.line.isTurnOf(session, session.wantedNs) && isCallersTurn;
    return (isTurn && this.#hasRoom() && this.#isWithinWindows(session)) || this.hold(session);
  }

  /**
   * Marks the session as waiting. Call it if the session's message may be admitted, but the route to the services has
   * no room.
   */
  hold(session: SessionAccount): false {
    session.heldPass = this.#pass;
    this.held.add(session);
    return false;
  }

  onAdmitted(
    session: SessionAccount,
    { callCount, pricedNs, length, isRun = false }: Load,
    way: Way,
    place: number,
  ): void {
    const admitted = { session, place, callCount, pricedNs, length, isRun, doneCount: 0, next: undefined };
    const queue = this.#ways[way];
    if (queue.last === undefined) {
      queue.first = admitted;
    } else {
      queue.last.next = admitted;
    }
    queue.last = admitted;
    this.held.delete(session);
    this.#aheadLength += length;
    session.onAdmitted(callCount, length);
    session.caller.onAdmitted(callCount, length);
    session.pricedNs += pricedNs;
    this.#reprice(session);
  }

  /** Charges the session and its caller for time that a service has spent on the session. */
  onCost(session: SessionAccount, durationNs: number): void {
    session.spentNs += durationNs;
    session.caller.spentNs += durationNs;
    session.newNs += durationNs;
  }

  /** Records that all services have finished the work up to this position and this query. Call it after `onCost`. */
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

  /**
   * Records a measured delay. The lower of the last two measurements is used, so that one slow sync does not cause more
   * work to be admitted.
   */
  onDelay(delayNs: number): void {
    this.#delayNs = Math.min(delayNs, this.#lastDelayNs, MAX_DELAY_NS);
    this.#lastDelayNs = delayNs;
    this.#peakDelayNs = Math.min(Math.max(delayNs, PEAK_DECAY * this.#peakDelayNs), MAX_DELAY_NS);
  }

  #periodNs(): number {
    return WINDOW_PERIOD_NS + 2 * this.#delayNs;
  }

  #hasRoom(): boolean {
    return this.aheadNs < this.#maxAheadNs + this.#delayNs && this.#aheadLength < MAX_AHEAD_LENGTH;
  }

  #isWithinWindows(session: SessionAccount): boolean {
    const { caller } = session;
    return (
      (session.aheadCount < FIRST_WINDOW || session.aheadCount < this.windowOf(session)) &&
      (caller.aheadCount < CALLER_WINDOW || caller.aheadCount < caller.earnedWindow(this.#nowNs, this.#periodNs()))
    );
  }

  /** Rebuilds the admission queue. It skips sessions and callers at their in-flight limit, so they block nobody. */
  #lineUp(): void {
    const callers = this.#callersInLine;
    this.#line.clear();
    for (const caller of callers) {
      caller.line.clear();
      caller.slackNs = TURN_SLACK_NS;
    }
    callers.clear();
    const slackPerSessionNs = this.aheadNs < BUSY_NS + this.#delayNs ? SLACK_PER_SESSION_NS : 0;
    for (const session of this.held) {
      const { caller, wantedNs } = session;
      if (session.aheadCount < this.windowOf(session)) {
        caller.wantedNs = caller.line.add(session) ? wantedNs : caller.wantedNs;
        caller.slackNs = Math.min(caller.slackNs + slackPerSessionNs, MAX_SLACK_NS);
        callers.add(caller);
      }
    }
    for (const caller of callers) {
      if (caller.aheadCount < Math.max(CALLER_WINDOW, caller.earnedWindow(this.#nowNs, this.#periodNs()))) {
        this.#line.add(caller);
      }
    }
  }

  /**
   * Promotes overdue accounts, the longest waiting first, until they have used `AGING_SHARE`. A session is promoted
   * only among the sessions of its caller, so a caller gains no time by opening many sessions.
   */
  #age(): void {
    for (const session of this.held) {
      session.caller.line.promoteIfOverdue(session, this.#nowNs);
      this.#line.promoteIfOverdue(session.caller, this.#nowNs);
    }
  }

  #takeDone(way: Way, place: number, sessions: SessionAccount[]): void {
    const queue = this.#ways[way];
    for (let done = queue.first; done !== undefined; done = done.next) {
      const { session } = done;
      const count = doneCountOf(done, place) - done.doneCount;
      if (count > 0) {
        if (session.newCount === 0) {
          sessions.push(session);
        }
        session.newCount += count;
        done.doneCount += count;
      }
      if (done.place > place) {
        break;
      }
      session.pricedNs -= done.pricedNs;
      this.#aheadLength -= done.length;
      queue.first = done.next;
    }
    if (queue.first === undefined) {
      queue.last = undefined;
    }
  }

  /**
   * Applies the session's new cost estimate to its calls that are admitted but not yet done. So a caller whose calls
   * become costly is stopped at once.
   */
  #reprice(session: SessionAccount): void {
    const changeNs = Math.max(Math.round(session.aheadCount * session.callNs), session.pricedNs) - session.aheadNs;
    session.aheadNs += changeNs;
    session.caller.aheadNs += changeNs;
    this.aheadNs += changeNs;
  }
}
