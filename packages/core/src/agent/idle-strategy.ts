// SPDX-License-Identifier: Apache-2.0
/**
 * Idle strategies determine what a runner does between two duty cycles. A strategy only returns a decision. The runner
 * executes the decision, because a worker thread can park (sleep) by blocking, but an event loop must use a timer.
 *
 * @hot
 */
import { checkArgument, checkOptions, Expect, type OptionKinds } from '@aeron/base/internal';

/** Run the next duty cycle immediately. */
export const IDLE_CONTINUE = 0;
/** Let other threads or callbacks run first. */
export const IDLE_YIELD = -1;

/** Decides what an agent does after a duty cycle without work. */
export interface IdleStrategy {
  readonly alias: string;
  /**
   * Decides what to do after a duty cycle.
   *
   * @param workCount the work count of that duty cycle; 0 means idle.
   * @returns IDLE_CONTINUE, IDLE_YIELD, or how long to park in ns.
   */
  idle(workCount: number): number;
  /** Resets the strategy, as after a duty cycle with work. */
  reset(): void;
}

/** An idle strategy that always makes the same decision when idle. It implements noop, spin, yield and sleep. */
export class FixedIdleStrategy implements IdleStrategy {
  readonly alias: string;
  private readonly decision: number;

  /** @param decision IDLE_CONTINUE, IDLE_YIELD, or how long to park in ns. */
  constructor(alias: string, decision: number) {
    checkArgument('alias', alias, Expect.text);
    checkArgument('decision', decision, Expect.number(IDLE_YIELD, Number.MAX_SAFE_INTEGER));
    this.alias = alias;
    this.decision = decision;
  }

  idle(workCount: number): number {
    return workCount > 0 ? IDLE_CONTINUE : this.decision;
  }

  reset(): void {}
}

/** How long the backoff strategy spins, yields and parks. */
export interface BackoffLimits {
  readonly maxSpins: number;
  readonly maxYields: number;
  readonly minParkPeriodNs: number;
  readonly maxParkPeriodNs: number;
}

const BACKOFF_OPTION_TYPES: OptionKinds<BackoffLimits> = {
  maxSpins: Expect.required(Expect.limit(0)),
  maxYields: Expect.required(Expect.limit(0)),
  minParkPeriodNs: Expect.required(Expect.nonNegativeInteger),
  maxParkPeriodNs: Expect.required(Expect.nonNegativeInteger),
};

/** Java Aeron's default limits. */
export const DEFAULT_BACKOFF: BackoffLimits = Object.freeze({
  maxSpins: 10,
  maxYields: 20,
  minParkPeriodNs: 1_000,
  maxParkPeriodNs: 1_000_000,
});

/**
 * An idle strategy that first spins, then yields, and then parks. Each park is twice as long as the previous park, up
 * to a limit.
 *
 * @source agrona/BackoffIdleStrategy
 */
export class BackoffIdleStrategy implements IdleStrategy {
  readonly alias: string;
  private readonly maxSpins: number;
  private readonly maxYields: number;
  private readonly minParkPeriodNs: number;
  private readonly maxParkPeriodNs: number;
  private idleCount = 0;
  private parkPeriodNs: number;

  /** Checks only that the limits are non-negative integers, not how they relate to each other. */
  constructor(limits: BackoffLimits = DEFAULT_BACKOFF, alias = 'backoff') {
    checkOptions('limits', limits, BACKOFF_OPTION_TYPES);
    checkArgument('alias', alias, Expect.text);
    this.alias = alias;
    this.maxSpins = limits.maxSpins;
    this.maxYields = limits.maxYields;
    this.minParkPeriodNs = limits.minParkPeriodNs;
    this.maxParkPeriodNs = limits.maxParkPeriodNs;
    this.parkPeriodNs = limits.minParkPeriodNs;
  }

  idle(workCount: number): number {
    if (workCount > 0) {
      this.reset();
      return IDLE_CONTINUE;
    }
    if (this.idleCount < this.maxSpins) {
      this.idleCount++;
      return IDLE_CONTINUE;
    }
    if (this.idleCount < this.maxSpins + this.maxYields) {
      this.idleCount++;
      return IDLE_YIELD;
    }
    const parkPeriodNs = this.parkPeriodNs;
    this.parkPeriodNs = Math.min(parkPeriodNs * 2, this.maxParkPeriodNs);
    return parkPeriodNs;
  }

  reset(): void {
    this.idleCount = 0;
    this.parkPeriodNs = this.minParkPeriodNs;
  }
}

/** Values of the status counter of a ControllableIdleStrategy. */
export const ControllableIdle = { NOT_CONTROLLED: 0, NOOP: 1, BUSY_SPIN: 2, YIELD: 3, PARK: 4 } as const;

const CONTROLLABLE_PARK_NS = 1_000;

/**
 * An idle strategy that a counter's value selects, so that an operator can change the strategy of a running agent.
 * Parks by default.
 *
 * @source agrona/ControllableIdleStrategy
 */
export class ControllableIdleStrategy implements IdleStrategy {
  readonly alias = 'controllable';
  private readonly status: { get(): number };

  /** @param status a counter with a value of ControllableIdle. It is read after each duty cycle without work. */
  constructor(status: { get(): number }) {
    checkArgument('status', status, Expect.object('a counter', 'get'));
    this.status = status;
  }

  idle(workCount: number): number {
    if (workCount > 0) {
      return IDLE_CONTINUE;
    }
    const status = this.status.get();
    if (status === ControllableIdle.NOOP || status === ControllableIdle.BUSY_SPIN) {
      return IDLE_CONTINUE;
    }
    return status === ControllableIdle.YIELD ? IDLE_YIELD : CONTROLLABLE_PARK_NS;
  }

  reset(): void {}
}
