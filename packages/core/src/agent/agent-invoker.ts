// SPDX-License-Identifier: Apache-2.0
/**
 * Runs one duty cycle of an agent per call of `invoke`. All runners use it, so errors and termination are handled the
 * same way everywhere.
 *
 * @source agrona/AgentInvoker
 */
import { isAeronError, requireSyncResult, toError, workCountOf } from '@aeron/base/internal';
import type { Agent, ErrorHandler } from './agent.ts';

export interface AgentInvokerOptions {
  readonly agent: Agent;
  /** Receives every error that the agent throws, except an expected termination. */
  readonly errorHandler: ErrorHandler;
}

export class AgentInvoker {
  readonly agent: Agent;
  readonly #errorHandler: ErrorHandler;
  #isStarted = false;
  #isRunning = false;
  #isClosed = false;

  constructor(options: AgentInvokerOptions) {
    this.agent = options.agent;
    this.#errorHandler = options.errorHandler;
  }

  get isStarted(): boolean {
    return this.#isStarted;
  }

  /** Whether the agent was started successfully and not closed since. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Starts the agent, once. If that fails, the error goes to the error handler and the agent is closed. */
  start(): void {
    if (this.#isStarted || this.#isClosed) {
      return;
    }
    this.#isStarted = true;
    try {
      requireSyncResult('onStart', this.agent.onStart?.());
      this.#isRunning = true;
    } catch (error) {
      try {
        this.#errorHandler(toError(error));
      } finally {
        this.close();
      }
    }
  }

  /**
   * Runs one duty cycle if the agent is running. An AgentTerminationError closes the agent.
   *
   * @returns the work count; 0 if the agent is not running or has failed.
   */
  invoke(): number {
    if (!this.#isRunning) {
      return 0;
    }
    try {
      return workCountOf('doWork', this.agent.doWork());
    } catch (error) {
      this.#onWorkError(error);
      return 0;
    }
  }

  /** Closes the agent, once, even if it was never started. */
  close(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isRunning = false;
    this.#isClosed = true;
    try {
      requireSyncResult('onClose', this.agent.onClose?.());
    } catch (error) {
      this.#errorHandler(toError(error));
    }
  }

  #onWorkError(error: unknown): void {
    const isTermination = isAeronError(error, 'TERMINATED');
    try {
      if (!isTermination || (error as { isExpected?: unknown }).isExpected !== true) {
        this.#errorHandler(toError(error));
      }
    } finally {
      if (isTermination) {
        this.close();
      }
    }
  }
}
