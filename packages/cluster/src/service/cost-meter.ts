// SPDX-License-Identifier: Apache-2.0
/**
 * Measures what each session costs the service, and tells the consensus module, whose admission waits for it. See
 * ADR 220.
 */
import { CallPriceFlyweight } from '@aeron/codecs/cluster';
import { kindOf, NS_PER_MS } from '@aeron/core/internal';
import { ENTRY_OVERHEAD_LENGTH } from '../protocol/session-header.ts';
import type { LogState } from '../state/service-log-state.ts';
import type { ClientSession } from './client-session.ts';
import type { ModuleLink } from './module-link.ts';

/**
 * A report wakes the module, so one covers several cheap calls, unless the module waits for it. The first of these
 * limits makes it due.
 */
const REPORT_MESSAGE_COUNT = 8;
const REPORT_WORK_NS = 5 * NS_PER_MS;
const REPORT_LENGTH = 64 * 1024;
const REPORT_DELAY_NS = 250 * NS_PER_MS;
/** While the module waits, a report does not wait for the end of the duty cycle after this much work. */
const AWAITED_WORK_NS = NS_PER_MS;
/** So many fit a message at the shortest term length. */
const MAX_SESSION_COUNT = 256;

/**
 * A price is the average of calls that together reach one of these limits. So one pause of the thread hardly moves it.
 */
const PRICE_WORK_NS = 20 * NS_PER_MS;
const PRICE_CALL_COUNT = 256;
/** So many calls that are far cheaper lower it early. */
const CHEAP_CALL_COUNT = 4;
/** Below this, the average of the session is good enough. */
const MIN_PRICE_NS = 100_000;

interface SessionCost {
  readonly clusterSessionId: number;
  durationNs: number;
  refusedLength: number;
}

interface Price {
  priceNs: number;
  sumNs: number;
  count: number;
}

export class CostMeter {
  /** The time at which the present piece of work began. */
  startNs = 0;
  /** The longest piece of work since it was reset. It can explain a pause. */
  longestNs = 0;
  /** Whether the module waits for the next report. */
  isAwaited = false;
  readonly #link: ModuleLink;
  readonly #state: LogState;
  readonly #serviceId: number;
  readonly #prices = new Map<string, Price>();
  #costs: SessionCost[] = [];
  /** Whom the present piece of work is for, and the length of its message. */
  #current: SessionCost | undefined;
  #currentLength = 0;
  #reportAtNs = Number.POSITIVE_INFINITY;
  /** The last query that was handled. */
  #queryId = 0;
  #messageCount = 0;
  #workNs = 0;
  #length = 0;

  constructor(link: ModuleLink, state: LogState, serviceId: number) {
    this.#link = link;
    this.#state = state;
    this.#serviceId = serviceId;
  }

  /** A message of the log begins. Only the leader admits, so only its services count. */
  onMessage(session: ClientSession | undefined, length: number): void {
    if (session !== undefined && this.#state.role === 'LEADER') {
      this.#begin(session, length);
    }
  }

  /** A query begins. @param session undefined if it has ended meanwhile. */
  onQuery(session: ClientSession | undefined, queryId: number, length: number): void {
    this.#queryId = queryId;
    if (session === undefined) {
      this.#hurry();
    } else {
      this.#begin(session, length);
    }
  }

  /** The present message should not have entered the log. */
  onRefused(): void {
    if (this.#current !== undefined) {
      this.#current.refusedLength += this.#currentLength;
      this.#currentLength = 0;
      this.#hurry();
    }
  }

  /** Ends a piece of work, and begins the next. @param isWithinEntry whether that is for the same message. */
  lap(nowNs: number, isWithinEntry: boolean): void {
    const current = this.#current;
    if (nowNs - this.startNs > this.longestNs) {
      this.longestNs = nowNs - this.startNs;
    }
    if (current !== undefined) {
      current.durationNs += nowNs - this.startNs;
      this.#workNs += nowNs - this.startNs;
      this.#reportAtNs = Math.min(this.#reportAtNs, nowNs + REPORT_DELAY_NS);
      if (!isWithinEntry) {
        this.#current = undefined;
        if (
          this.#workNs >= (this.isAwaited ? AWAITED_WORK_NS : REPORT_WORK_NS) ||
          this.#costs.length >= MAX_SESSION_COUNT
        ) {
          this.#report();
        }
      }
    }
    this.startNs = nowNs;
  }

  /** Call it at the end of each duty cycle. */
  poll(nowNs: number): void {
    const isDue =
      nowNs >= this.#reportAtNs || this.#messageCount >= REPORT_MESSAGE_COUNT || this.#length >= REPORT_LENGTH;
    if ((isDue || (this.isAwaited && this.#costs.length > 0)) && this.#current === undefined) {
      this.#report();
    }
  }

  /** A handler of a typed service has run. All members note it, so that a new leader knows the prices of commands. */
  onCall(name: string, durationNs: number): void {
    let price = this.#prices.get(name);
    if (price === undefined) {
      price = { priceNs: Number.NaN, sumNs: 0, count: 0 };
      this.#prices.set(name, price);
    }
    price.sumNs += durationNs;
    const averageNs = price.sumNs / ++price.count;
    const isFirst = Number.isNaN(price.priceNs);
    const isFarCheaper = price.count >= CHEAP_CALL_COUNT && averageNs < price.priceNs / CHEAP_CALL_COUNT;
    if (isFirst || isFarCheaper || price.sumNs >= PRICE_WORK_NS || price.count >= PRICE_CALL_COUNT) {
      const priceNs = averageNs < MIN_PRICE_NS ? 0 : Math.round(averageNs);
      price.sumNs = 0;
      price.count = 0;
      if (this.#link.hasExtendedProtocol && (isFirst || Math.abs(priceNs - price.priceNs) > price.priceNs / 4)) {
        price.priceNs = priceNs;
        this.#link.post(new CallPriceFlyweight(), { kind: kindOf(Buffer.from(name)), durationNs: priceNs });
      }
    }
  }

  #begin(session: ClientSession, length: number): void {
    let current = this.#costs[this.#costs.length - 1];
    if (current?.clusterSessionId !== session.id) {
      current = { clusterSessionId: session.id, durationNs: 0, refusedLength: 0 };
      this.#costs.push(current);
    }
    this.#current = current;
    this.#currentLength = ENTRY_OVERHEAD_LENGTH + length;
    this.#messageCount++;
    this.#length += length;
  }

  #hurry(): void {
    this.#reportAtNs = Number.NEGATIVE_INFINITY;
  }

  #report(): void {
    const sessions = this.#costs;
    if (this.#link.hasExtendedProtocol) {
      for (const cost of sessions) {
        cost.durationNs = Math.round(cost.durationNs);
      }
      const { logPosition } = this.#state;
      this.#link.postCosts({ serviceId: this.#serviceId, logPosition, queryId: this.#queryId, sessions });
    }
    this.isAwaited = false;
    this.#costs = [];
    this.#messageCount = 0;
    this.#workNs = 0;
    this.#length = 0;
    this.#reportAtNs = Number.POSITIVE_INFINITY;
  }
}
