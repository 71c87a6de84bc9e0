// SPDX-License-Identifier: Apache-2.0
/** Agrona's agent runner and idle strategies for applications, with the same names and arguments as in Java. */
import {
  type Agent,
  type ErrorHandler,
  FixedIdleStrategy,
  IDLE_CONTINUE,
  IDLE_YIELD,
  type IdleStrategy,
} from '@aeron/core';
import {
  checkArgument,
  AgentRunner as EventLoopRunner,
  Expect,
  ExpectObject,
  NS_PER_MS,
  nodePlatform,
} from '@aeron/core/internal';
import type { Counter } from '../conductor/counter.ts';

/**
 * Runs an agent on the event loop, in time slices that are short enough not to starve timers and sockets.
 *
 * @source agrona/AgentRunner
 */
export class AgentRunner {
  readonly #runner: EventLoopRunner;

  /**
   * @param errorHandler receives the errors that the agent throws. The agent continues, unless it throws an
   * AgentTerminationError.
   * @param errorCounter counts those errors.
   */
  constructor(idleStrategy: IdleStrategy, errorHandler: ErrorHandler, errorCounter: Counter | null, agent: Agent) {
    checkArgument('idleStrategy', idleStrategy, ExpectObject.idleStrategy);
    checkArgument('errorHandler', errorHandler, Expect.function);
    checkArgument(
      'errorCounter',
      errorCounter,
      Expect.either(Expect.object('a counter', 'increment'), Expect.oneOf(null)),
    );
    checkArgument('agent', agent, Expect.object('an agent', 'doWork'));
    const countAndHandle = (error: Error): void => {
      if (errorCounter?.isClosed === false) {
        errorCounter.increment();
      }
      errorHandler(error);
    };
    this.#runner = new EventLoopRunner({ idleStrategy, errorHandler: countAndHandle, agent });
  }

  /** The agent that this runner runs. */
  get agent(): Agent {
    return this.#runner.agent;
  }

  /** Whether the agent has been closed. */
  get isClosed(): boolean {
    return this.#runner.isClosed;
  }

  /** Starts the agent, and resolves when it has closed. Call it only once. @throws any error from the error handler. */
  run(): Promise<void> {
    const { scheduler, clock } = nodePlatform();
    this.#runner.startOnEventLoop({ scheduler, clock });
    return this.#runner.closed;
  }

  /** If the agent closes itself, its duty cycle finishes first. Idempotent. @throws the errors of `run`. */
  close(): Promise<void> {
    return this.#runner.close();
  }
}

/** Runs the next duty cycle immediately. */
export class NoOpIdleStrategy extends FixedIdleStrategy {
  constructor() {
    super('noop', IDLE_CONTINUE);
  }
}

/** Runs the next duty cycle immediately. JavaScript has no spin hint, so this acts like `NoOpIdleStrategy`. */
export class BusySpinIdleStrategy extends FixedIdleStrategy {
  constructor() {
    super('spin', IDLE_CONTINUE);
  }
}

/** Yields to the event loop after each duty cycle without work. */
export class YieldingIdleStrategy extends FixedIdleStrategy {
  constructor() {
    super('yield', IDLE_YIELD);
  }
}

/** Sleeps after each duty cycle without work. The event loop's minimum timer delay is 1 ms. */
export class SleepingIdleStrategy extends FixedIdleStrategy {
  constructor(sleepPeriodNs = 1000) {
    super('sleep-ns', checkedPeriod('sleepPeriodNs', sleepPeriodNs));
  }
}

/** Sleeps for some milliseconds after each duty cycle without work. */
export class SleepingMillisIdleStrategy extends FixedIdleStrategy {
  constructor(sleepPeriodMs = 1) {
    super('sleep-ms', checkedPeriod('sleepPeriodMs', sleepPeriodMs) * NS_PER_MS);
  }
}

function checkedPeriod(name: string, value: number): number {
  checkArgument(name, value, Expect.integer(1));
  return value;
}
