// SPDX-License-Identifier: Apache-2.0
/**
 * Runs an agent on the event loop of the calling thread without blocking it: duty cycles run in short slices, and idle
 * times become timers.
 *
 * @source agrona/AgentRunner
 */
import { assert, DeadlineTimer, toError } from '@aeron/base/internal';
import type { Scheduler } from '../platform/platform.ts';
import type { Sleeper } from '../wake/sleeper.ts';
import type { Agent } from './agent.ts';
import { AgentInvoker, type AgentInvokerOptions } from './agent-invoker.ts';
import { IDLE_CONTINUE, IDLE_YIELD, type IdleStrategy } from './idle-strategy.ts';

/**
 * The runner yields to the event loop after a slice: at most this many duty cycles, or this much time. Reading the
 * clock is costly, so the runner reads it only every few duty cycles.
 */
const MAX_PASSES_PER_SLICE = 128;
const MAX_SLICE_DURATION_NS = 200_000;
const PASSES_PER_CLOCK_READ = 8;

/** The minimum timer delay of an event loop. */
const TIMER_RESOLUTION_NS = 1_000_000;
/**
 * A park (sleep) that is shorter than the timer resolution is replaced with a yield, up to this many times in a row, so
 * that a recently active agent reacts fast. After that the runner uses the shortest timer, to avoid spinning.
 */
const MAX_SHORT_PARKS_AS_YIELDS = 12;

export interface AgentRunnerOptions extends AgentInvokerOptions {
  readonly idleStrategy: IdleStrategy;
  /** A signal to this sleeper wakes the runner before its idle time has passed. */
  readonly sleeper?: Sleeper | undefined;
}

export interface EventLoopOptions {
  readonly scheduler: Scheduler;
  readonly clock: { nanoTime(): number };
  /** Whether the running agent keeps the process alive; default true. */
  readonly keepAlive?: boolean;
}

export class AgentRunner {
  /** Resolves when the agent has closed. Rejects if the error handler threw. */
  readonly closed: Promise<void>;
  readonly #invoker: AgentInvoker;
  readonly #idleStrategy: IdleStrategy;
  readonly #sliceCallback = (): void => this.#runSlice();
  readonly #sleeper: Sleeper | undefined;
  readonly #wake = (): void => this.wake();
  readonly #endPark = (): void => this.runIfWokenBy(this.#wake);
  #isParkLong = false;
  #loop: EventLoopOptions | undefined;
  #keepAlive = true;
  /** The handle of the next slice, unless the runner is parked. */
  #immediate: unknown;
  /** It stays set across slices, because setting a timer costs more than a duty cycle without work. */
  #parkTimer: DeadlineTimer | undefined;
  #shortParkCount = 0;
  #isParked = false;
  #isInSlice = false;
  #isStopping = false;
  readonly #closedResolvers = Promise.withResolvers<void>();

  constructor(options: AgentRunnerOptions) {
    this.#invoker = new AgentInvoker(options);
    this.#idleStrategy = options.idleStrategy;
    this.#sleeper = options.sleeper;
    this.closed = this.#closedResolvers.promise;
  }

  get agent(): Agent {
    return this.#invoker.agent;
  }

  get isRunning(): boolean {
    return this.#invoker.isRunning;
  }

  get isClosed(): boolean {
    return this.#invoker.isClosed;
  }

  /** Starts the agent. Call it only once. Returns after the agent's `onStart`, and before its first duty cycle. */
  startOnEventLoop(loop: EventLoopOptions): void {
    assert(
      !this.#invoker.isStarted && !this.isClosed,
      `agent was already started or closed: role=${this.agent.roleName}`,
    );
    this.#loop = loop;
    this.#parkTimer = new DeadlineTimer(loop, this.#endPark);
    this.#keepAlive = loop.keepAlive ?? true;
    this.#runGuarded(() => this.#invoker.start());
    this.#scheduleNext(IDLE_YIELD);
  }

  /** Sets whether the running agent keeps the process alive. */
  set keepAlive(keepAlive: boolean) {
    this.#keepAlive = keepAlive;
    if (this.#immediate !== undefined || this.#isParked) {
      this.#cancelNextSlice();
      this.#scheduleNext(IDLE_YIELD);
    }
  }

  /** Closes the agent now, or after the duty cycle if called from within one. Idempotent. @returns `closed`. */
  close(): Promise<void> {
    this.#isStopping = true;
    if (!this.#isInSlice && (this.#loop !== undefined || !this.#invoker.isStarted)) {
      this.closeNow();
    }
    return this.closed;
  }

  /** Closes the agent synchronously, even if called from within a duty cycle. Idempotent. */
  closeNow(): void {
    this.#isStopping = true;
    this.#cancelNextSlice();
    this.#runGuarded(() => this.#invoker.close());
    this.#closedResolvers.resolve();
  }

  /** Ends the runner's idle period early. Call this method when there is work for the agent. */
  wake(): void {
    if (this.#isParked) {
      this.#isParked = false;
      if (!this.#isInSlice) {
        this.#immediate = this.#loop?.scheduler.soon(this.#sliceCallback, this.#keepAlive);
      }
    }
  }

  /**
   * Calls `check`. If that ends a park, the next slice runs at once. Call this method only from the event loop.
   *
   * @internal
   */
  runIfWokenBy(check: (() => void) | undefined): void {
    if (!this.#isParked) {
      check?.();
      return;
    }
    this.#isInSlice = true;
    check?.();
    this.#isInSlice = false;
    if (!this.#isParked) {
      this.#runSlice();
    }
  }

  #cancelNextSlice(): void {
    this.#loop?.scheduler.cancel(this.#immediate);
    this.#parkTimer?.clear();
    this.#immediate = undefined;
    this.#isParked = false;
  }

  #runSlice(): void {
    this.#immediate = undefined;
    let idleDecision = IDLE_YIELD;
    this.#isInSlice = true;
    try {
      this.#sleeper?.takeSignals();
      const { schedule } = this.#invoker.agent;
      if (this.#isParkLong && schedule !== undefined) {
        schedule.hasParked = true;
      }
      this.#isParkLong = false;
      idleDecision = this.#runPasses();
    } catch (error) {
      this.#fail(error);
    }
    this.#isInSlice = false;
    this.#scheduleNext(idleDecision);
  }

  #runPasses(): number {
    const { clock } = this.#loop as EventLoopOptions;
    let startNs = 0;
    for (let pass = 1; pass <= MAX_PASSES_PER_SLICE; pass++) {
      const workCount = this.#invoker.invoke();
      if (workCount > 0) {
        this.#shortParkCount = 0;
      }
      const idleDecision = this.#idleStrategy.idle(workCount);
      if (idleDecision !== IDLE_CONTINUE || this.#isStopping || !this.#invoker.isRunning) {
        return idleDecision;
      }
      if (pass === 1) {
        // Read the clock only after the first duty cycle. An idle agent returns before this line, so it never pays for
        // the read.
        startNs = clock.nanoTime();
      } else if (pass % PASSES_PER_CLOCK_READ === 0 && clock.nanoTime() - startNs >= MAX_SLICE_DURATION_NS) {
        break;
      }
    }
    return IDLE_YIELD;
  }

  /** Schedules the next slice after the idle time, or closes the agent. */
  #scheduleNext(idleDecision: number): void {
    if (this.#isStopping || !this.#invoker.isRunning) {
      this.closeNow();
      return;
    }
    const { scheduler, clock } = this.#loop as EventLoopOptions;
    this.#isParked =
      idleDecision > 0 && (idleDecision >= TIMER_RESOLUTION_NS || ++this.#shortParkCount > MAX_SHORT_PARKS_AS_YIELDS);
    if (this.#isParked && this.#sleeper !== undefined) {
      this.#sleeper.listen(this.#endPark);
      this.#isParked = this.#sleeper.prepareSleep();
      this.#isParkLong = idleDecision > TIMER_RESOLUTION_NS;
    }
    if (this.#isParked) {
      const parkNs = Math.max(1, Math.round(idleDecision / TIMER_RESOLUTION_NS)) * TIMER_RESOLUTION_NS;
      this.#parkTimer?.fireBy(clock.nanoTime() + parkNs, this.#keepAlive);
      return;
    }
    this.#immediate = scheduler.soon(this.#sliceCallback, this.#keepAlive);
  }

  /** Runs `step`, which throws only if the error handler itself throws. Such an error stops the runner. */
  #runGuarded(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    this.#isStopping = true;
    this.#closedResolvers.reject(toError(error));
  }
}
