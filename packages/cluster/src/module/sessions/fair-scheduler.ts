// SPDX-License-Identifier: Apache-2.0
/**
 * The admission control rules, without I/O. They decide whose message may go to the services next. Work is in flight if
 * it is admitted but not yet done. Its cost is the processing time that the services spend on it. See
 * docs/internals/consensus.md#admission.
 *
 * - Capacity: the services must be able to process all in-flight work within a short time.
 * - Fairness: the waiting caller whose total cost, including its next message, is lowest goes first. The same rule
 *   orders the sessions of one caller.
 * - Aging: a message that has waited long may skip the queue. Otherwise a session would wait for its cost times the
 *   number of busy sessions, even if a pause of the service inflated that cost.
 * - Windows: a cost estimate can be wrong. So the limit on in-flight calls starts low, and grows only while the calls
 *   turn out to be cheap.
 */
import { NS_PER_MS } from '@aeron/core/internal';

/** The processing time by which a caller may exceed its fair share, so that callers don't alternate on each call. */
const FAIR_SHARE_SLACK_NS = 2 * NS_PER_MS;
/**
 * While the service is underutilised, a caller's slack grows by this much per waiting session. The slack limits how
 * much processing time a caller gets per poll of the ingress. Many sessions make each poll slow, so a fixed slack would
 * leave the service idle.
 */
const SLACK_PER_SESSION_NS = 0.2 * NS_PER_MS;
const MAX_SLACK_NS = 50 * NS_PER_MS;
/** An account (a caller or a session) is overdue when it has waited this long without any in-flight work. */
const OVERDUE_AFTER_NS = 1000 * NS_PER_MS;
/** The fraction of processing time that the overdue accounts of one queue may get by skipping it (aging). */
const AGING_FRACTION = 0.25;
/**
 * Unused aging budget (see `AGING_FRACTION`) accumulates for up to this long, so that several cheap messages can skip
 * the queue in one pass over the ingress.
 */
const AGING_BURST_NS = 200 * NS_PER_MS;
/** The estimated processing time per call, for a session whose calls have not been measured yet. */
const INITIAL_CALL_COST_NS = 5 * NS_PER_MS;
const INITIAL_WINDOW = 2;
/**
 * The lower bounds of the window (the limit on in-flight calls) of a measured session and of a caller. A service
 * reports progress only after several messages, so a smaller window would stall.
 */
const MIN_SESSION_WINDOW = 16;
const MIN_CALLER_WINDOW = 32;
/** An in-flight window shrinks if it was not fully used for this long. */
const WINDOW_PERIOD_NS = 250 * NS_PER_MS;
/**
 * To keep a service busy, a session's in-flight calls must add up to this much processing time, not counting calls that
 * are still in transit through the log.
 */
const TARGET_IN_FLIGHT_NS = 10 * NS_PER_MS;
/**
 * The in-flight window covers this many times the measured delay from admission to the services, to allow for the
 * return path and both wake-ups.
 */
const DELAYS_PER_WINDOW = 4;
const PEAK_DECAY = 0.9;
const MAX_DELAY_NS = 500 * NS_PER_MS;
/** The processing time charged per message byte, which models network and disk at 250 MB/s. */
const COST_PER_BYTE_NS = 4;
const MAX_IN_FLIGHT_BYTES = 4 * 1024 * 1024;

/** Tracks the processing time and the in-flight calls of one caller or one session. */
class Account {
  /** The processing time that the account has used. Raised after an idle period, so idle time earns no credit. */
  spentNs = 0;
  /** The number of calls that are admitted but not done, and their estimated processing time. */
  inFlightCount = 0;
  inFlightNs = 0;
  /** The estimated processing time of the waiting message. For a caller, that of its first waiting session. */
  pendingCostNs = 0;
  /** The processing time by which the account may exceed its fair share before it must let others go first. */
  slackNs = FAIR_SHARE_SLACK_NS;
  /** From this time on, the account is overdue and may skip the queue (aging). Each admission resets this time. */
  overdueAtNs = Number.POSITIVE_INFINITY;
  /** Whether the account may skip the queue with its next message, because it was overdue. */
  isPromoted = false;
  /** The peak `inFlightCount` of the current period. `#previousPeakCount` is that of the previous period. */
  #peakCount = 0;
  #previousPeakCount = 0;
  #periodEndNs = 0;

  /** Returns the account's adaptive window: twice its recent peak of in-flight calls. */
  adaptiveWindow(nowNs: number, periodNs: number): number {
    if (nowNs >= this.#periodEndNs) {
      this.#previousPeakCount = nowNs < this.#periodEndNs + periodNs ? this.#peakCount : 0;
      this.#peakCount = 0;
      this.#periodEndNs = nowNs + periodNs;
    }
    return 2 * Math.max(this.#peakCount, this.#previousPeakCount);
  }

  onAdmitted(callCount: number, length: number): void {
    this.spentNs += length * COST_PER_BYTE_NS;
    this.inFlightCount += callCount;
    this.overdueAtNs = Number.POSITIVE_INFINITY;
    this.isPromoted = false;
  }

  onDone(count: number): void {
    const maxPeakCount = Math.max(this.#peakCount, this.#previousPeakCount) + 2 * count;
    this.#peakCount = Math.max(this.#peakCount, Math.min(this.inFlightCount, maxPeakCount));
    this.inFlightCount -= count;
  }
}

/** A fair queue of callers, or of the sessions of one caller. */
class FairQueue {
  /** The queue's virtual time: the lower bound for the `spentNs` of every account in the queue. */
  virtualTimeNs = 0;
  /** The lowest virtual finish time among the waiting accounts: the time used, including the next message. */
  minFinishNs = Number.POSITIVE_INFINITY;
  #minSpentNs = Number.POSITIVE_INFINITY;
  /** The queue's aging budget is exhausted until this time. Each queue has its own budget. */
  #nextAgingAtNs = Number.NEGATIVE_INFINITY;

  clear(): void {
    this.minFinishNs = Number.POSITIVE_INFINITY;
    this.#minSpentNs = Number.POSITIVE_INFINITY;
  }

  /** Adds a waiting account. @returns whether it goes before all accounts that were added so far. */
  add({ spentNs, inFlightNs, pendingCostNs }: Account): boolean {
    const isFirst = spentNs + inFlightNs + pendingCostNs < this.minFinishNs;
    this.minFinishNs = Math.min(this.minFinishNs, spentNs + inFlightNs + pendingCostNs);
    this.#minSpentNs = Math.min(this.#minSpentNs, spentNs);
    return isFirst;
  }

  isEligible(account: Account, pendingCostNs: number): boolean {
    const minSpentNs = this.#minSpentNs === Number.POSITIVE_INFINITY ? account.spentNs : this.#minSpentNs;
    this.virtualTimeNs = Math.max(this.virtualTimeNs, minSpentNs);
    account.spentNs = Math.max(account.spentNs, this.virtualTimeNs);
    return account.isPromoted || pendingCostNs <= this.remainingNsOf(account);
  }

  /** The processing time that an account may still use before it must let other accounts go first. */
  remainingNsOf({ spentNs, inFlightNs, slackNs }: Account): number {
    return this.minFinishNs + slackNs - spentNs - inFlightNs;
  }

  /**
   * Lets an account that has waited too long skip the queue, by forgiving the processing time that it used beyond its
   * fair share. Other accounts keep their allowance, so that one slow poll of the ingress can still admit many
   * messages.
   */
  promoteIfOverdue(account: Account, nowNs: number): void {
    if (account.inFlightCount === 0) {
      account.overdueAtNs = Math.min(account.overdueAtNs, nowNs + OVERDUE_AFTER_NS);
    }
    if (
      nowNs >= Math.max(account.overdueAtNs, this.#nextAgingAtNs) &&
      !this.isEligible(account, account.pendingCostNs)
    ) {
      const excessNs = Math.max(-this.remainingNsOf(account), 0);
      account.spentNs -= excessNs;
      account.isPromoted = true;
      const grantedNs = Math.max(excessNs, account.pendingCostNs);
      this.#nextAgingAtNs = Math.max(this.#nextAgingAtNs, nowNs - AGING_BURST_NS) + grantedNs / AGING_FRACTION;
    }
  }
}

/** The account of one caller: all sessions with the same security key or, without keys, from the same address. */
export class CallerAccount extends Account {
  readonly fairQueue = new FairQueue();
  /** The latest estimate of the time per call, from any of the caller's sessions. */
  callNs = 0;
}

export class SessionAccount extends Account {
  readonly caller: CallerAccount;
  /** The average processing time of the session's recent calls. */
  callNs: number;
  /** The total estimated run time of the session's in-flight calls. */
  estimatedNs = 0;
  /** The last pass over the ingress in which the session was throttled. */
  lastThrottledPass = 0;
  /** The processing time and the number of calls that the services reported since the last estimate. */
  reportedCostNs = 0;
  reportedCallCount = 0;
  #decayedCostNs = 0;
  #decayedCallCount = 0;

  constructor(caller: CallerAccount) {
    super();
    this.caller = caller;
    this.callNs = Math.max(INITIAL_CALL_COST_NS, caller.callNs);
  }

  get isMeasured(): boolean {
    return this.#decayedCallCount > 0;
  }

  /** Updates the average processing time per call. Each update halves the weight of the earlier reports. */
  updateEstimate(): void {
    this.#decayedCostNs = this.#decayedCostNs / 2 + this.reportedCostNs;
    this.#decayedCallCount = this.#decayedCallCount / 2 + this.reportedCallCount;
    this.reportedCostNs = 0;
    this.reportedCallCount = 0;
    this.callNs = this.#decayedCostNs / this.#decayedCallCount;
    this.caller.callNs = this.callNs;
  }
}

/** A message or a query, with the values that admission needs. */
export interface WorkItem {
  readonly callCount: number;
  /** The total estimated run time of the message's calls, or 0 if the service reports no estimates. */
  readonly estimatedNs: number;
  readonly length: number;
  /** Whether each call is a separate log entry. If so, `length` is the total length of those entries. */
  readonly isBatch?: boolean;
}

interface AdmittedItem extends WorkItem {
  readonly session: SessionAccount;
  /** The log position at the end of the message, or the id of the query. */
  readonly position: number;
  /** The number of the item's calls that have already been counted as done. */
  doneCount: number;
  next: AdmittedItem | undefined;
}

/** Returns how many of an item's calls are done once the services reach `position`. A batch counts pro rata. */
function doneCountOf({ callCount, isBatch, length, position: end }: AdmittedItem, position: number): number {
  if (position >= end) {
    return callCount;
  }
  return isBatch === true ? Math.min(Math.ceil((callCount * (position - end + length)) / length), callCount - 1) : 0;
}

/** The two routes to the services: through the log, or directly as a query. Each keeps its messages in order. */
export type ServiceRoute = 'log' | 'queries';

export class FairScheduler {
  /** The estimated processing time of all work that is admitted but not yet done. */
  inFlightNs = 0;
  /** The sessions whose next message is waiting for admission. */
  readonly throttledAccounts = new Set<SessionAccount>();
  readonly #maxInFlightNs: number;
  readonly #fairQueue = new FairQueue();
  readonly #queuedCallers = new Set<CallerAccount>();
  readonly #routes: Record<ServiceRoute, { first: AdmittedItem | undefined; last: AdmittedItem | undefined }> = {
    log: { first: undefined, last: undefined },
    queries: { first: undefined, last: undefined },
  };
  #inFlightBytes = 0;
  #nowNs = 0;
  #passNumber = 0;
  /** The delay until a message reaches the services. It is added to the in-flight limit, to cover work in transit. */
  #delayNs = 0;
  #lastDelayNs = 0;
  /** The recent peak of `#delayNs`. The in-flight window must cover it, or a service on a busy machine would idle. */
  #peakDelayNs = 0;

  constructor(maxInFlightNs: number) {
    this.#maxInFlightNs = maxInFlightNs;
  }

  /** Starts a pass over the ingress, and decides which session goes next. Call it before the ingress is read. */
  beginPass(nowNs: number): void {
    this.#nowNs = nowNs;
    this.#passNumber++;
    if (this.throttledAccounts.size > 0 || this.#queuedCallers.size > 0) {
      this.#rebuildQueue();
      this.#promoteOverdue();
    }
  }

  /** Removes the throttled sessions that offered no message in this pass, so that they don't block others. */
  removeInactive(): void {
    for (const session of this.throttledAccounts) {
      if (session.lastThrottledPass !== this.#passNumber) {
        this.throttledAccounts.delete(session);
      }
    }
  }

  /** Returns the session's window: the limit on its in-flight calls, and on the calls in one message. */
  windowOf(session: SessionAccount): number {
    if (!session.isMeasured) {
      return INITIAL_WINDOW;
    }
    // Add the other sessions' in-flight work, or this session would get less processing time than they do.
    const targetNs = TARGET_IN_FLIGHT_NS + DELAYS_PER_WINDOW * this.#peakDelayNs + this.inFlightNs - session.inFlightNs;
    const adaptive = session.adaptiveWindow(this.#nowNs, this.#periodNs());
    return Math.max(MIN_SESSION_WINDOW, Math.min(adaptive, Math.ceil(targetNs / Math.max(session.callNs, 1))));
  }

  /**
   * Returns how many more calls a session may add to the message that was just admitted. The limits are the in-flight
   * windows, the session's fair share, and the capacity of the services.
   */
  maxBatchSize(session: SessionAccount): number {
    const { caller } = session;
    const callerWindow = Math.max(MIN_CALLER_WINDOW, caller.adaptiveWindow(this.#nowNs, this.#periodNs()));
    const capacityNs = this.#hasCapacity() ? this.#maxInFlightNs + this.#delayNs - this.inFlightNs : 0;
    const remainingNs = Math.min(
      capacityNs,
      this.#fairQueue.remainingNsOf(caller),
      caller.fairQueue.remainingNsOf(session),
    );
    const fittingCount = Math.floor(remainingNs / Math.max(session.callNs, 1));
    return Math.min(this.windowOf(session) - session.inFlightCount, callerWindow - caller.inFlightCount, fittingCount);
  }

  /** Whether a session must keep waiting whatever its message costs. If so, that cost need not be estimated. */
  staysThrottled(session: SessionAccount): boolean {
    const staysThrottled =
      this.throttledAccounts.size > 0 &&
      this.throttledAccounts.has(session) &&
      !(this.#hasCapacity() && this.#isWithinWindows(session));
    if (staysThrottled) {
      session.lastThrottledPass = this.#passNumber;
    }
    return staysThrottled;
  }

  /** Whether the session's message may be admitted now. If not, the session is throttled until `onAdmitted`. */
  mayAdmit(session: SessionAccount, { callCount, estimatedNs, length }: WorkItem): boolean {
    const { caller } = session;
    session.pendingCostNs = Math.max(callCount * session.callNs, estimatedNs) + length * COST_PER_BYTE_NS;
    // Exclude a promoted session's cost from the caller check. The caller's allowance is sized for its first waiting
    // session, and might never cover this cost. The caller is still charged for it afterwards.
    const isCallerEligible = this.#fairQueue.isEligible(caller, session.isPromoted ? 0 : session.pendingCostNs);
    const isSessionEligible = caller.fairQueue.isEligible(session, session.pendingCostNs) && isCallerEligible;
    // Taking turns would give a session that waits alone only its slack for each commit, and leave the service idle.
    const isAlone = this.throttledAccounts.size === Number(this.throttledAccounts.has(session));
    return (
      ((isSessionEligible || isAlone) && this.#hasCapacity() && this.#isWithinWindows(session)) ||
      this.throttle(session)
    );
  }

  /** Marks the session as waiting, for example because the route to the services is back pressured. */
  throttle(session: SessionAccount): false {
    session.lastThrottledPass = this.#passNumber;
    this.throttledAccounts.add(session);
    return false;
  }

  onAdmitted(
    session: SessionAccount,
    { callCount, estimatedNs, length, isBatch = false }: WorkItem,
    route: ServiceRoute,
    position: number,
  ): void {
    const admitted = { session, position, callCount, estimatedNs, length, isBatch, doneCount: 0, next: undefined };
    const queue = this.#routes[route];
    if (queue.last === undefined) {
      queue.first = admitted;
    } else {
      queue.last.next = admitted;
    }
    queue.last = admitted;
    this.throttledAccounts.delete(session);
    this.#inFlightBytes += length;
    session.onAdmitted(callCount, length);
    session.caller.onAdmitted(callCount, length);
    session.estimatedNs += estimatedNs;
    this.#updateInFlightCost(session);
  }

  /** Charges the session and its caller for processing time that a service spent on the session's calls. */
  onCost(session: SessionAccount, durationNs: number): void {
    session.spentNs += durationNs;
    session.caller.spentNs += durationNs;
    session.reportedCostNs += durationNs;
  }

  /** Records that all services have finished the work up to this position and this query. Call it after `onCost`. */
  onDone(logPosition: number, queryId: number): void {
    const sessions: SessionAccount[] = [];
    this.#removeCompleted('log', logPosition, sessions);
    this.#removeCompleted('queries', queryId, sessions);
    for (const session of sessions) {
      session.onDone(session.reportedCallCount);
      session.caller.onDone(session.reportedCallCount);
      session.updateEstimate();
      this.#updateInFlightCost(session);
    }
  }

  /** Records the delay from admission to the services. Uses the lower of the last two, to ignore one slow sync. */
  onDelay(delayNs: number): void {
    this.#delayNs = Math.min(delayNs, this.#lastDelayNs, MAX_DELAY_NS);
    this.#lastDelayNs = delayNs;
    this.#peakDelayNs = Math.min(Math.max(delayNs, PEAK_DECAY * this.#peakDelayNs), MAX_DELAY_NS);
  }

  #periodNs(): number {
    return WINDOW_PERIOD_NS + 2 * this.#delayNs;
  }

  #hasCapacity(): boolean {
    return this.inFlightNs < this.#maxInFlightNs + this.#delayNs && this.#inFlightBytes < MAX_IN_FLIGHT_BYTES;
  }

  #isWithinWindows(session: SessionAccount): boolean {
    const { caller } = session;
    return (
      (session.inFlightCount < INITIAL_WINDOW || session.inFlightCount < this.windowOf(session)) &&
      (caller.inFlightCount < MIN_CALLER_WINDOW ||
        caller.inFlightCount < caller.adaptiveWindow(this.#nowNs, this.#periodNs()))
    );
  }

  /** Rebuilds the admission queue. It skips sessions and callers at their in-flight limit, so they block no others. */
  #rebuildQueue(): void {
    const callers = this.#queuedCallers;
    this.#fairQueue.clear();
    for (const caller of callers) {
      caller.fairQueue.clear();
      caller.slackNs = FAIR_SHARE_SLACK_NS;
    }
    callers.clear();
    const slackPerSessionNs = this.inFlightNs < TARGET_IN_FLIGHT_NS + this.#delayNs ? SLACK_PER_SESSION_NS : 0;
    for (const session of this.throttledAccounts) {
      const { caller, pendingCostNs } = session;
      if (session.inFlightCount < this.windowOf(session)) {
        caller.pendingCostNs = caller.fairQueue.add(session) ? pendingCostNs : caller.pendingCostNs;
        caller.slackNs = Math.min(caller.slackNs + slackPerSessionNs, MAX_SLACK_NS);
        callers.add(caller);
      }
    }
    for (const caller of callers) {
      if (caller.inFlightCount < Math.max(MIN_CALLER_WINDOW, caller.adaptiveWindow(this.#nowNs, this.#periodNs()))) {
        this.#fairQueue.add(caller);
      }
    }
  }

  /**
   * Lets overdue accounts skip the queue, the longest waiting first, until they have used `AGING_FRACTION` of the
   * processing time. A session skips only the other sessions of its caller, so a caller gains no time by opening many
   * sessions.
   */
  #promoteOverdue(): void {
    for (const session of this.throttledAccounts) {
      session.caller.fairQueue.promoteIfOverdue(session, this.#nowNs);
      this.#fairQueue.promoteIfOverdue(session.caller, this.#nowNs);
    }
  }

  #removeCompleted(route: ServiceRoute, position: number, sessions: SessionAccount[]): void {
    const queue = this.#routes[route];
    for (let item = queue.first; item !== undefined; item = item.next) {
      const { session } = item;
      const count = doneCountOf(item, position) - item.doneCount;
      if (count > 0) {
        if (session.reportedCallCount === 0) {
          sessions.push(session);
        }
        session.reportedCallCount += count;
        item.doneCount += count;
      }
      if (item.position > position) {
        break;
      }
      session.estimatedNs -= item.estimatedNs;
      this.#inFlightBytes -= item.length;
      queue.first = item.next;
    }
    if (queue.first === undefined) {
      queue.last = undefined;
    }
  }

  /** Recomputes the cost of the session's in-flight calls, so that calls that become slow are throttled quickly. */
  #updateInFlightCost(session: SessionAccount): void {
    const changeNs =
      Math.max(Math.round(session.inFlightCount * session.callNs), session.estimatedNs) - session.inFlightNs;
    session.inFlightNs += changeNs;
    session.caller.inFlightNs += changeNs;
    this.inFlightNs += changeNs;
  }
}
