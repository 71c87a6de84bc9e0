// SPDX-License-Identifier: Apache-2.0
/**
 * Measures how much processing time the service spends on each session, and reports that to the consensus module. The
 * module's admission control waits for these reports. See docs/internals/consensus.md#admission.
 */
import { CallCostFlyweight } from '@aeron/codecs/internal-cluster';
import { hashCallName, NS_PER_MS } from '@aeron/core/internal';
import { ENTRY_OVERHEAD_LENGTH } from '../protocol/session-header.ts';
import type { ServiceLogState } from '../state/service-log-state.ts';
import type { ClientSession } from './client-session.ts';
import type { ModuleLink } from './module-link.ts';

/** A report is sent when one of these limits is reached. Reports are batched, because each wakes the module. */
const REPORT_MESSAGE_COUNT = 8;
const REPORT_WORK_NS = 5 * NS_PER_MS;
const REPORT_MESSAGE_BYTES = 64 * 1024;
const REPORT_DELAY_NS = 250 * NS_PER_MS;
/** If the consensus module is waiting for a report, send it after this much work, even in mid duty cycle. */
const AWAITED_REPORT_WORK_NS = NS_PER_MS;
/** The maximum number of sessions in one report. This many fit into one message, even with the minimum term length. */
const MAX_SESSIONS_PER_REPORT = 256;

/**
 * A handler's cost estimate is its average call duration, recomputed after this total duration or call count. Averaging
 * limits the effect of a single thread pause.
 */
const ESTIMATE_WORK_NS = 20 * NS_PER_MS;
const ESTIMATE_CALL_COUNT = 256;
/** A handler's cost estimate is replaced early if at least this many calls were this many times cheaper. */
const CHEAP_CALL_COUNT = 4;
/** Estimates below this are reported as 0. The session's average cost is accurate enough for such calls. */
const MIN_REPORTED_COST_NS = 100_000;

interface SessionCost {
  readonly clusterSessionId: number;
  durationNs: number;
  rejectedLength: number;
}

interface CostEstimate {
  costNs: number;
  sumNs: number;
  count: number;
}

export class CostMeter {
  /** The time at which the current unit of work started. */
  startNs = 0;
  /** The duration of the longest unit of work since this field was reset. It can explain a pause of the thread. */
  longestNs = 0;
  /** Whether the consensus module is waiting for the next report. */
  isAwaited = false;
  readonly #link: ModuleLink;
  readonly #state: ServiceLogState;
  readonly #serviceId: number;
  readonly #estimates = new Map<string, CostEstimate>();
  #costs: SessionCost[] = [];
  /** The session that is charged for the time of the current unit of work, and the length of the current message. */
  #currentSessionCost: SessionCost | undefined;
  #currentLength = 0;
  #reportAtNs = Number.POSITIVE_INFINITY;
  #lastQueryId = 0;
  #unreportedMessageCount = 0;
  #unreportedWorkNs = 0;
  #unreportedBytes = 0;

  constructor(link: ModuleLink, state: ServiceLogState, serviceId: number) {
    this.#link = link;
    this.#state = state;
    this.#serviceId = serviceId;
  }

  /** Starts measuring a message from the log. Only the leader does admission control, so only it measures. */
  onMessage(session: ClientSession | undefined, length: number): void {
    if (session !== undefined && this.#state.role === 'LEADER') {
      this.#begin(session, length);
    }
  }

  /** Starts to measure a query. `session` is undefined if the sender's session has closed. */
  onQuery(session: ClientSession | undefined, queryId: number, length: number): void {
    this.#lastQueryId = queryId;
    if (session === undefined) {
      this.#expediteReport();
    } else {
      this.#begin(session, length);
    }
  }

  /** Records that the service rejected the current message, which should not have entered the log. */
  onRejected(): void {
    if (this.#currentSessionCost !== undefined) {
      this.#currentSessionCost.rejectedLength += this.#currentLength;
      this.#currentLength = 0;
      this.#expediteReport();
    }
  }

  /** Ends one unit of work, and starts the next. `isWithinEntry` is true if both belong to the same message. */
  nextWorkUnit(nowNs: number, isWithinEntry: boolean): void {
    const current = this.#currentSessionCost;
    const durationNs = nowNs - this.startNs;
    if (durationNs > this.longestNs) {
      this.longestNs = durationNs;
    }
    if (current !== undefined) {
      current.durationNs += durationNs;
      this.#unreportedWorkNs += durationNs;
      this.#reportAtNs = Math.min(this.#reportAtNs, nowNs + REPORT_DELAY_NS);
      if (!isWithinEntry) {
        this.#currentSessionCost = undefined;
        if (
          this.#unreportedWorkNs >= (this.isAwaited ? AWAITED_REPORT_WORK_NS : REPORT_WORK_NS) ||
          this.#costs.length >= MAX_SESSIONS_PER_REPORT
        ) {
          this.#report();
        }
      }
    }
    this.startNs = nowNs;
  }

  /** Sends a report if one is due. Call it at the end of each duty cycle. */
  poll(nowNs: number): void {
    const isDue =
      nowNs >= this.#reportAtNs ||
      this.#unreportedMessageCount >= REPORT_MESSAGE_COUNT ||
      this.#unreportedBytes >= REPORT_MESSAGE_BYTES;
    if ((isDue || (this.isAwaited && this.#costs.length > 0)) && this.#currentSessionCost === undefined) {
      this.#report();
    }
  }

  /**
   * Records the duration of one call of a typed service's handler, and updates the handler's cost estimate. All members
   * do this, so that a new leader already knows the costs of commands.
   */
  onCall(name: string, durationNs: number): void {
    let estimate = this.#estimates.get(name);
    if (estimate === undefined) {
      estimate = { costNs: Number.NaN, sumNs: 0, count: 0 };
      this.#estimates.set(name, estimate);
    }
    estimate.sumNs += durationNs;
    const averageNs = estimate.sumNs / ++estimate.count;
    const isFirst = Number.isNaN(estimate.costNs);
    const isFarCheaper = estimate.count >= CHEAP_CALL_COUNT && averageNs < estimate.costNs / CHEAP_CALL_COUNT;
    if (isFirst || isFarCheaper || estimate.sumNs >= ESTIMATE_WORK_NS || estimate.count >= ESTIMATE_CALL_COUNT) {
      const costNs = averageNs < MIN_REPORTED_COST_NS ? 0 : Math.round(averageNs);
      estimate.sumNs = 0;
      estimate.count = 0;
      if (this.#link.hasExtendedProtocol && (isFirst || Math.abs(costNs - estimate.costNs) > estimate.costNs / 4)) {
        estimate.costNs = costNs;
        this.#link.post(new CallCostFlyweight(), { kind: hashCallName(Buffer.from(name)), durationNs: costNs });
      }
    }
  }

  #begin(session: ClientSession, length: number): void {
    let current = this.#costs.at(-1);
    if (current?.clusterSessionId !== session.id) {
      current = { clusterSessionId: session.id, durationNs: 0, rejectedLength: 0 };
      this.#costs.push(current);
    }
    this.#currentSessionCost = current;
    this.#currentLength = ENTRY_OVERHEAD_LENGTH + length;
    this.#unreportedMessageCount++;
    this.#unreportedBytes += length;
  }

  #expediteReport(): void {
    this.#reportAtNs = Number.NEGATIVE_INFINITY;
  }

  #report(): void {
    const sessions = this.#costs;
    if (this.#link.hasExtendedProtocol) {
      for (const cost of sessions) {
        cost.durationNs = Math.round(cost.durationNs);
      }
      const { logPosition } = this.#state;
      this.#link.postCosts({ serviceId: this.#serviceId, logPosition, queryId: this.#lastQueryId, sessions });
    }
    this.isAwaited = false;
    this.#costs = [];
    this.#unreportedMessageCount = 0;
    this.#unreportedWorkNs = 0;
    this.#unreportedBytes = 0;
    this.#reportAtNs = Number.POSITIVE_INFINITY;
  }
}
