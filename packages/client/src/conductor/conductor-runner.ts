// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the conductor: either on the event loop, or by an invoker that the application calls. The event loop is never
 * blocked. The client keeps the process alive only while a promise is pending, or after `ref()`.
 */

import type { ErrorHandler, IdleStrategy } from '@aeron/core';
import { AgentInvoker, AgentRunner, IDLE_CONTINUE, NS_PER_MS, namedWaitQueue } from '@aeron/core/internal';
import { WakeSource } from '../waiting/wait-schedule.ts';
import { Waiter } from '../waiting/waiter.ts';
import type { ClientConductor } from './client-conductor.ts';
import type { ClientConfig } from './client-options.ts';

/** Added to the sleep time before a deadline. A timer can fire 1 ms early, before the deadline has passed. */
const DEADLINE_MARGIN_NS = 2 * NS_PER_MS;

export interface ConductorRunner {
  /** The invoker for the application. Undefined when the event loop runs the client. */
  readonly invoker: AgentInvoker | undefined;
  /** Runs the next duty cycle as soon as possible, because a command was sent. */
  wake(): void;
  /** Sets whether the open client keeps the process alive. */
  setKeepAlive(keepAlive: boolean): void;
  /** Closes the agent. Idempotent. */
  close(): void;
}

/** Starts the conductor on the event loop, or with an invoker if `useConductorAgentInvoker` is set. */
export function startConductorRunner(
  agent: ClientConductor,
  config: ClientConfig,
  errorHandler: ErrorHandler,
): ConductorRunner {
  return config.dependencies.useConductorAgentInvoker === true
    ? new InvokerRunner(agent, config, errorHandler)
    : new EventLoopRunner(agent, config, errorHandler);
}

class EventLoopRunner implements ConductorRunner {
  readonly invoker = undefined;
  readonly #agent: ClientConductor;
  readonly #runner: AgentRunner;
  readonly #awaitingStrategy: IdleStrategy;
  /** Sleeps until the driver has an event, and then wakes the runner. */
  readonly #driverEventWaiter: Waiter;
  readonly #onEvent = (): void => this.#runner.wake();
  #shouldKeepProcessAlive: boolean;
  #wasAwaitingResponse = false;

  constructor(agent: ClientConductor, config: ClientConfig, errorHandler: ErrorHandler) {
    this.#agent = agent;
    this.#awaitingStrategy = config.awaitingIdleStrategy;
    this.#shouldKeepProcessAlive = config.dependencies.keepProcessAlive === true;
    const events = new WakeSource(agent.waitSchedule);
    events.watch(namedWaitQueue(agent.waitSchedule.file, 'events'));
    this.#driverEventWaiter = new Waiter(events, { keepAlive: false });
    const idleStrategy: IdleStrategy = {
      alias: 'client',
      idle: (workCount) => this.#idle(config, workCount),
      reset: () => config.idleStrategy.reset(),
    };
    this.#runner = new AgentRunner({ agent, errorHandler, idleStrategy });
    const { scheduler, clock } = config.platform;
    this.#runner.startOnEventLoop({ scheduler, clock, keepAlive: this.#shouldKeepProcessAlive });
  }

  wake(): void {
    const isAwaited = this.#agent.commands.isAwaited;
    if (isAwaited === this.#wasAwaitingResponse) {
      this.#runner.wake();
    } else {
      this.#awaitingStrategy.reset();
      this.#setAwaitingResponse(isAwaited);
    }
  }

  setKeepAlive(keepAlive: boolean): void {
    this.#shouldKeepProcessAlive = keepAlive;
    this.#setAwaitingResponse(this.#agent.commands.isAwaited);
  }

  close(): void {
    this.#driverEventWaiter.cancel();
    void this.#runner.close();
  }

  /**
   * Decides how long to idle. Normally the client sleeps until the driver has an event. It uses the idle strategy
   * instead if the application has chosen one, or if the driver can't wake its clients.
   */
  #idle({ idleStrategy, dependencies, platform }: ClientConfig, workCount: number): number {
    const strategy = this.#chooseIdleStrategy(idleStrategy);
    const isUserStrategy = strategy === dependencies.idleStrategy || strategy === dependencies.awaitingIdleStrategy;
    if (workCount > 0 || isUserStrategy || !this.#agent.waitSchedule.canBeWoken) {
      return strategy.idle(workCount);
    }
    if (!this.#driverEventWaiter.isScheduled && this.#driverEventWaiter.sleep(this.#onEvent)) {
      return IDLE_CONTINUE;
    }
    return Math.max(this.#agent.nextDeadlineNs - platform.clock.nanoTime(), 0) + DEADLINE_MARGIN_NS;
  }

  /** Returns the idle strategy to use. Also keeps the process alive while a command is awaited, or after `ref()`. */
  #chooseIdleStrategy(idle: IdleStrategy): IdleStrategy {
    const isAwaited = this.#agent.commands.isAwaited;
    if (isAwaited !== this.#wasAwaitingResponse) {
      this.#setAwaitingResponse(isAwaited);
    }
    return isAwaited ? this.#awaitingStrategy : idle;
  }

  #setAwaitingResponse(isAwaited: boolean): void {
    this.#wasAwaitingResponse = isAwaited;
    // this setter also schedules the next duty cycle
    this.#runner.keepAlive = this.#shouldKeepProcessAlive || isAwaited;
  }
}

/**
 * Runs the conductor when the application calls the client's invoker. While a promise is pending, the event loop also
 * calls the invokers of the client and the driver.
 */
class InvokerRunner implements ConductorRunner {
  readonly invoker: AgentInvoker;
  readonly #agent: ClientConductor;
  readonly #config: ClientConfig;
  readonly #onScheduled = (): void => this.#run();
  #timerHandle: unknown;

  constructor(agent: ClientConductor, config: ClientConfig, errorHandler: ErrorHandler) {
    this.#agent = agent;
    this.#config = config;
    this.invoker = new AgentInvoker({ agent, errorHandler });
    this.invoker.start();
  }

  wake(): void {
    if (this.#timerHandle === undefined && this.#agent.commands.isAwaited) {
      this.#config.awaitingIdleStrategy.reset();
      this.#timerHandle = this.#config.platform.scheduler.soon(this.#onScheduled);
    }
  }

  setKeepAlive(): void {}

  close(): void {
    this.#config.platform.scheduler.cancel(this.#timerHandle);
    this.#timerHandle = undefined;
    this.invoker.close();
  }

  #run(): void {
    this.#timerHandle = undefined;
    const { driverAgentInvoker } = this.#config.dependencies;
    const workCount = (driverAgentInvoker?.invoke() ?? 0) + this.invoker.invoke();
    if (!this.#agent.commands.isAwaited || this.invoker.isClosed) {
      return;
    }
    const { scheduler } = this.#config.platform;
    const parkNs = this.#config.awaitingIdleStrategy.idle(workCount);
    this.#timerHandle =
      parkNs > 0
        ? scheduler.after(Math.max(1, Math.round(parkNs / NS_PER_MS)), this.#onScheduled, true)
        : scheduler.soon(this.#onScheduled);
  }
}
