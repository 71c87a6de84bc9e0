// SPDX-License-Identifier: Apache-2.0
/** Runs an agent in the calling thread. */
import type { Agent, ErrorHandler } from '../agent/agent.ts';
import { AgentRunner } from '../agent/agent-runner.ts';
import type { IdleStrategy } from '../agent/idle-strategy.ts';
import { AeronError } from '../errors/aeron-error.ts';
import type { Platform } from '../platform/ports.ts';
import { DormantIdleStrategy } from './dormant-idle.ts';
import { EventLoopUse } from './event-loop-use.ts';
import { ThreadOwnerRunner } from './thread-owner-runner.ts';

/**
 * How an agent shares its thread. A `guest` never blocks the event loop. An `owner` blocks it for up to 20 ms at a time, which idles
 * with finer times and less CPU; use it in worker threads, and in processes that do nothing else.
 */
export type ThreadUse = 'guest' | 'owner';

export interface RunAgentOptions {
  readonly agent: Agent;
  readonly idleStrategy: IdleStrategy;
  /** How long a dormant agent is parked, in ns; 0 (default) follows the idle strategy. */
  readonly dormantParkPeriodNs?: number | undefined;
  readonly errorHandler: ErrorHandler;
}

export interface RunningAgent {
  /** Resolves when the agent has closed. Rejects if the error handler threw. */
  readonly closed: Promise<void>;
  /** Sets whether the running agent keeps the process alive; default true. */
  set keepAlive(keepAlive: boolean);
  /** Closes the agent. @returns `closed`. Idempotent. */
  close(): Promise<void>;
  /** Closes the agent before it returns, even from within a duty cycle. Idempotent. */
  closeNow(): void;
  /** Ends an idle time early. Call it when there is work for the agent. */
  wake(): void;
}

/** The platform for all agents of one thread. It tells the runner when the event loop must turn, and wakes it for datagrams. */
export interface ThreadPlatform extends Platform {
  readonly eventLoop: EventLoopUse;
}

export function threadPlatform(platform: Platform): ThreadPlatform {
  const eventLoop = new EventLoopUse(platform);
  return { ...platform, ...eventLoop.ports, eventLoop };
}

/**
 * Starts the agent and returns after its `onStart`.
 *
 * @param platform the one that the agent uses.
 * @throws Error if `onStart` failed; the agent is closed then.
 */
export function runAgent(options: RunAgentOptions, platform: ThreadPlatform, use: ThreadUse): RunningAgent {
  const { agent, dormantParkPeriodNs = 0 } = options;
  const idleStrategy = new DormantIdleStrategy(options.idleStrategy, agent, dormantParkPeriodNs);
  let startError: Error | undefined;
  const errorHandler: ErrorHandler = (error) => {
    startError ??= error;
    options.errorHandler(error);
  };
  const runner = start({ agent, idleStrategy, errorHandler }, platform, use);
  if (!runner.isRunning) {
    throw startError ?? new AeronError('AERON', `agent did not start: role=${agent.roleName}`);
  }
  platform.eventLoop.onReadable = () => runner.wake();
  return runner;
}

function start(
  options: RunAgentOptions & { readonly idleStrategy: DormantIdleStrategy },
  platform: ThreadPlatform,
  use: ThreadUse,
): AgentRunner | ThreadOwnerRunner {
  const { clock, scheduler, eventLoop } = platform;
  if (use === 'guest') {
    const runner = new AgentRunner(options);
    runner.startOnEventLoop({ scheduler, clock });
    return runner;
  }
  const runner = new ThreadOwnerRunner(
    {
      ...options,
      dormancy: options.idleStrategy,
      needsEventLoop: () => eventLoop.isNeeded || options.agent.needsEventLoop === true,
      wait: () => eventLoop.wait,
    },
    platform,
  );
  runner.start();
  return runner;
}
