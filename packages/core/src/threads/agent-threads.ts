// SPDX-License-Identifier: Apache-2.0
/**
 * Worker threads that run agents, seen from the thread that started them. A thread that ends without being closed has crashed: then
 * `failed` resolves, and the owner closes the other threads and itself.
 */
import type { ErrorHandler } from '../agent/agent.ts';
import { AeronError, isAeronError } from '../errors/aeron-error.ts';
import { errorFromData } from '../errors/error-data.ts';
import { toError } from '../errors/to-error.ts';
import type { Platform, ThreadHandle } from '../platform/ports.ts';
import { AGENT_CLOSE_TIMEOUT_MS, CLOSE, type FromThread } from './thread-messages.ts';

/** One thread. */
export interface AgentThreadPlan {
  /** Shown by tools of the operating system. */
  readonly name: string;
  /** File URL of the module that calls `serveAgentThread`. */
  readonly module: string;
  /** Everything that the agents need: plain data and SharedArrayBuffers. */
  readonly data: unknown;
}

type Ports = Pick<Platform, 'threads' | 'scheduler'>;

export class AgentThreads {
  /** Resolves with the reason when a thread has crashed. */
  readonly failed: Promise<Error>;
  readonly #threads: readonly AgentThread[];

  private constructor(
    platform: Ports,
    plans: readonly AgentThreadPlan[],
    handlers: Omit<AgentThreadHandlers, 'onCrash'>,
  ) {
    let onFailed: (failure: Error) => void = () => undefined;
    this.failed = new Promise((resolve) => {
      onFailed = resolve;
    });
    this.#threads = plans.map((plan) => new AgentThread(platform, plan, { ...handlers, onCrash: onFailed }));
  }

  /**
   * Starts the threads, and resolves when all agents run.
   *
   * @param plans in the order in which the threads are to be closed.
   * @param onError takes the errors of the agents.
   * @param notice takes their texts for the operator.
   * @throws Error of the first agent that failed to start; the threads are closed then.
   */
  static async start(
    platform: Ports,
    plans: readonly AgentThreadPlan[],
    onError: ErrorHandler,
    notice?: (text: string) => void,
  ): Promise<AgentThreads> {
    const threads = new AgentThreads(platform, plans, { onError, notice });
    const starts = await Promise.allSettled(threads.#threads.map((thread) => thread.started));
    const failed = starts.find((start) => start.status === 'rejected');
    if (failed !== undefined) {
      await threads.close().catch(() => undefined); // the first failure is thrown
      throw toError(failed.reason);
    }
    return threads;
  }

  /** Closes the threads one after the other. @throws Error of the first that failed or did not end in time. */
  async close(): Promise<void> {
    let problem: unknown;
    for (const thread of this.#threads) {
      await thread.close().catch((error: unknown) => {
        problem ??= error;
      });
    }
    if (problem !== undefined) {
      throw problem;
    }
  }

  /** Sets whether the running threads keep the process alive; default true. */
  holdProcess(isHeld: boolean): void {
    for (const thread of this.#threads) {
      thread.holdProcess(isHeld);
    }
  }
}

interface AgentThreadHandlers {
  readonly onError: ErrorHandler;
  readonly notice: ((text: string) => void) | undefined;
  readonly onCrash: ErrorHandler;
}

class AgentThread {
  /** Resolves when the agents run. Rejects if they failed to start. */
  readonly started: Promise<void>;
  readonly #platform: Ports;
  readonly #handlers: AgentThreadHandlers;
  readonly #handle: ThreadHandle;
  readonly #ended: Promise<void>;
  #onReady: () => void = () => undefined;
  #failure: Error | undefined;
  /** The error by which an agent ended itself. The error handler has it already. */
  #termination: Error | undefined;
  #isReady = false;
  #isClosing = false;
  #hasEnded = false;

  constructor(platform: Ports, { name, module, data }: AgentThreadPlan, handlers: AgentThreadHandlers) {
    this.#platform = platform;
    this.#handlers = handlers;
    this.#handle = platform.threads.spawn(name, module, data);
    this.#handle.onMessage((message) => this.#onMessage(message as FromThread));
    this.#handle.onError((error) => {
      this.#failure ??= error;
    });
    const ready = new Promise<void>((resolve) => {
      this.#onReady = resolve;
    });
    this.#ended = this.#handle.exited.then((exitCode) => this.#onExit(exitCode));
    this.#ended.catch(() => undefined);
    this.started = Promise.race([ready, this.#ended]);
    this.started.catch(() => undefined);
  }

  close(): Promise<void> {
    if (!this.#isClosing && !this.#hasEnded) {
      this.#isClosing = true;
      this.#handle.post(CLOSE);
      const { scheduler } = this.#platform;
      const timer = scheduler.after(AGENT_CLOSE_TIMEOUT_MS, () => this.#onCloseTimeout(), false);
      const cancel = (): void => scheduler.cancel(timer);
      this.#ended.then(cancel, cancel);
    }
    return this.#ended;
  }

  holdProcess(isHeld: boolean): void {
    this.#handle.holdProcess(isHeld);
  }

  #onMessage(message: FromThread): void {
    switch (message.kind) {
      case 'ready':
        this.#isReady = true;
        this.#onReady();
        break;
      case 'error':
        this.#onAgentError(errorFromData(message.error));
        break;
      case 'notice':
        this.#handlers.notice?.(message.text);
        break;
      case 'failed':
        this.#failure ??= errorFromData(message.error);
        break;
    }
  }

  #onAgentError(error: Error): void {
    this.#termination ??= isAeronError(error, 'TERMINATED') ? error : undefined;
    this.#handlers.onError(error);
  }

  #onCloseTimeout(): void {
    const { name } = this.#handle;
    this.#failure ??= new AeronError('AERON', `thread did not end in time: name=${name}`);
    void this.#handle.terminate();
  }

  /** @throws Error if the thread failed, or ended without being closed. */
  #onExit(exitCode: number): void {
    this.#hasEnded = true;
    if (this.#failure === undefined && this.#isClosing) {
      return;
    }
    const failure = this.#failure ?? this.#termination ?? this.#unexpectedEnd(exitCode);
    if (this.#isReady && !this.#isClosing) {
      if (failure !== this.#termination) {
        this.#handlers.onError(failure);
      }
      this.#handlers.onCrash(failure);
    }
    throw failure;
  }

  #unexpectedEnd(exitCode: number): Error {
    const text = `agent thread ended unexpectedly: name=${this.#handle.name} exitCode=${exitCode}`;
    return new AeronError('AERON', text, { category: 'FATAL' });
  }
}
