// SPDX-License-Identifier: Apache-2.0
/**
 * The owner (parent) side of a worker thread that runs a server or some of its agents. `thread-messages.ts` describes
 * the protocol. The owner also does what a crashed server can't: it closes the other threads of the server, and
 * `onFailure` cleans up the server's files.
 */

import { AeronError, withFields } from '@aeron/base/internal';
import type { ErrorHandler } from '../agent/agent.ts';
import { errorFromData, errorToData } from '../base/error-data.ts';
import type { ComponentLogger } from '../log/component-logger.ts';
import type { Platform, ThreadHandle } from '../platform/platform.ts';
import {
  CLOSE,
  CLOSE_TIMEOUT_MS,
  type MessageFromWorker,
  type MessageToWorker,
  type ThreadRole,
} from './thread-messages.ts';
import { ThreadRelay } from './thread-relay.ts';

/** Describes a thread to start. */
export interface ThreadSpec {
  /** The name of the thread, which the tools of the operating system show. */
  readonly name: string;
  /** File URL of the module that calls `serveServerThread` or `serveAgentThread`. */
  readonly module: string;
  /** Everything that the thread needs: plain data and SharedArrayBuffers. */
  readonly data: unknown;
  /** The thread's heap limit. If the thread exceeds it, only that thread fails, not the process. */
  readonly heapMiB?: number;
}

export interface ThreadHandlers {
  /** Receives the errors that the server forwards. */
  readonly onError: ErrorHandler;
  /** Receives the server's log messages. */
  readonly logger?: ComponentLogger | undefined;
  /** Receives the messages that the server sends with `post`. */
  readonly onMessage?: (message: unknown) => void;
  /** Runs when the server calls `callOwner`, which waits for the result. This handler must not reject. */
  readonly onCall?: () => Promise<void>;
  /**
   * Called if a server fails after its start.
   *
   * @param hasClosed false if the server has crashed, so its files were not cleaned up.
   */
  readonly onFailure: (failure: Error, hasClosed: boolean) => void;
}

type AgentPlatform = Pick<Platform, 'threads' | 'scheduler'>;

/**
 * Starts a server in a worker thread, whose module calls `serveServerThread`. Resolves when the server runs.
 *
 * @throws the server's startup error.
 */
export function startServerThread(
  platform: AgentPlatform,
  spec: ThreadSpec,
  handlers: ThreadHandlers,
): Promise<ThreadedServer> {
  return new ThreadedServer(platform, 'server', spec, handlers).started;
}

/** A handle for a server in a worker thread. It has the same methods as a `RunningServer`. */
export class ThreadedServer {
  /** The `info` that the thread's start function returned to `serveServerThread`. */
  info: unknown;
  readonly closed: Promise<void>;
  /** Resolves when the thread is ready. Rejects if it has failed to start. */
  readonly started: Promise<ThreadedServer>;
  readonly #platform: AgentPlatform;
  readonly #role: ThreadRole;
  readonly #thread: ThreadHandle;
  readonly #agentThreads: ThreadRelay;
  readonly #handlers: ThreadHandlers;
  readonly #ready = Promise.withResolvers<void>();
  #onPrepared: () => void = () => undefined;
  #isReady = false;
  #failure: Error | undefined;
  /** Whether the server has closed its agents and released its files. */
  #hasClosed = false;
  #hasExited = false;
  #closeTimer: unknown;

  constructor(platform: AgentPlatform, role: ThreadRole, spec: ThreadSpec, handlers: ThreadHandlers) {
    const thread = platform.threads.spawn(spec.name, spec.module, spec.data, spec.heapMiB);
    this.#role = role;
    this.#platform = platform;
    this.#thread = thread;
    this.#agentThreads = new ThreadRelay(platform, (event) => this.#post({ kind: 'thread-event', event }));
    this.#handlers = handlers;
    thread.onMessage((message) => this.#onMessage(message as MessageFromWorker));
    thread.onError((error) => {
      this.#failure ??= error;
    });
    const ended = thread.exited.then(async (exitCode) => {
      this.#hasExited = true;
      await this.#agentThreads.close();
      this.#onExit(exitCode);
    });
    this.started = Promise.race([this.#ready.promise, ended]).then(() => this);
    this.closed = this.started.then(() => ended);
    this.closed.catch(() => undefined);
  }

  /** Whether the owner has asked the running thread to close. */
  get isClosing(): boolean {
    return this.#closeTimer !== undefined;
  }

  /**
   * Calls the server's `prepareClose`, and waits until it finishes, times out, or the thread exits. Make only one call
   * at a time. Never rejects.
   */
  async prepareClose(): Promise<void> {
    if (this.isClosing || this.#hasExited) {
      return;
    }
    const { scheduler } = this.#platform;
    const { promise: prepared, resolve } = Promise.withResolvers<void>();
    this.#onPrepared = resolve;
    const timer = scheduler.after(CLOSE_TIMEOUT_MS[this.#role], () => this.#onPrepared(), false);
    this.#post({ kind: 'prepare-close' });
    await Promise.race([prepared, this.#thread.exited]);
    scheduler.cancel(timer);
  }

  close(): Promise<void> {
    if (!this.isClosing && !this.#hasExited) {
      this.#post(CLOSE);
      this.#startCloseTimer();
    }
    return this.closed;
  }

  fail(error: Error): Promise<void> {
    this.#post({ kind: 'fail', error: errorToData(error) });
    return this.close();
  }

  /** Stops the thread immediately, without closing its server. */
  terminate(): void {
    void this.#thread.terminate();
  }

  setKeepAlive(keepAlive: boolean): void {
    this.#thread.setKeepAlive(keepAlive);
    this.#agentThreads.setKeepAlive(keepAlive);
  }

  #post(message: MessageToWorker): void {
    this.#thread.post(message);
  }

  #onMessage(message: MessageFromWorker): void {
    switch (message.kind) {
      case 'ready':
        this.info = message.info;
        this.#isReady = true;
        this.#ready.resolve();
        break;
      case 'error':
        this.#handlers.onError(errorFromData(message.error));
        break;
      case 'log':
        Atomics.add(message.takenCount, 0, 1n);
        this.#handlers.logger?.write(message.record);
        break;
      case 'message':
        this.#handlers.onMessage?.(message.message);
        break;
      case 'call':
        void this.#handlers.onCall?.().then(() => this.#post({ kind: 'done' }));
        break;
      case 'prepared':
        this.#onPrepared();
        break;
      case 'closing':
        if (this.isClosing && !this.#hasExited) {
          this.#platform.scheduler.cancel(this.#closeTimer);
          this.#startCloseTimer();
        }
        break;
      case 'thread-request':
        this.#agentThreads.onRequest(message.request);
        break;
      case 'failed':
        this.#failure ??= errorFromData(message.error);
        break;
      case 'closed':
        this.#hasClosed = true;
        if (message.error !== undefined) {
          this.#failure ??= errorFromData(message.error);
        }
        break;
    }
  }

  #startCloseTimer(): void {
    const { scheduler } = this.#platform;
    this.#closeTimer = scheduler.after(CLOSE_TIMEOUT_MS[this.#role], () => this.#onCloseTimeout(), false);
  }

  #onCloseTimeout(): void {
    const text = withFields`${this.#role} thread did not exit in time: name=${this.#thread.name}`;
    this.#failure ??= new AeronError('AERON', text);
    this.terminate();
  }

  /** Handles the exit of the worker thread. @throws Error if the server has failed. */
  #onExit(exitCode: number): void {
    if (this.#closeTimer !== undefined) {
      this.#platform.scheduler.cancel(this.#closeTimer);
    }
    if (this.#failure === undefined && !this.#hasClosed) {
      const text = withFields`${this.#role} thread exited unexpectedly: name=${this.#thread.name} exitCode=${exitCode}`;
      this.#failure ??= new AeronError('AERON', text, { category: 'FATAL' });
    }
    if (this.#failure !== undefined) {
      if (this.#isReady) {
        this.#handlers.onFailure(this.#failure, this.#hasClosed);
      }
      throw this.#failure;
    }
  }
}
