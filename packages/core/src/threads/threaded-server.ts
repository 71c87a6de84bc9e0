// SPDX-License-Identifier: Apache-2.0
/**
 * A server in a worker thread, seen from the thread that started it. The owner also does what a crashed server can't: it closes the
 * other threads of the server, and `onFailure` cleans up its files.
 */
import type { ErrorHandler } from '../agent/agent.ts';
import { AeronError } from '../errors/aeron-error.ts';
import { errorFromData, errorToData } from '../errors/error-data.ts';
import type { Platform, ThreadHandle } from '../platform/ports.ts';
import type { AgentThreadPlan } from './agent-threads.ts';
import type { RunningServer } from './server.ts';
import { CLOSE, type FromThread, SERVER_CLOSE_TIMEOUT_MS, type ToThread } from './thread-messages.ts';
import { ThreadRelay } from './thread-relay.ts';

export interface ServerThreadHandlers {
  /** Takes the errors that the server passes on. */
  readonly onError: ErrorHandler;
  /** Takes what the server sends with `post`. */
  readonly onMessage?: (message: unknown) => void;
  /** Does what the server waits for in `callOwner`. It must not reject. */
  readonly onCall?: () => Promise<void>;
  /**
   * Called if a server fails after its start.
   *
   * @param hasClosed false if the server has crashed: its files are as it left them.
   */
  readonly onFailure: (failure: Error, hasClosed: boolean) => void;
}

type Ports = Pick<Platform, 'threads' | 'scheduler'>;

/**
 * Starts a server in a worker thread, whose module calls `serveServerThread`. Resolves when the server runs.
 *
 * @throws Error that the server failed to start with.
 */
export function startServerThread(
  platform: Ports,
  { name, module, data }: AgentThreadPlan,
  handlers: ServerThreadHandlers,
): Promise<ThreadedServer> {
  return new ThreadedServer(platform, platform.threads.spawn(name, module, data), handlers).started;
}

class ThreadedServer implements RunningServer {
  /** The `info` of `serveServerThread`. */
  info: unknown;
  readonly closed: Promise<void>;
  readonly started: Promise<ThreadedServer>;
  readonly #platform: Ports;
  readonly #thread: ThreadHandle;
  readonly #agentThreads: ThreadRelay;
  readonly #handlers: ServerThreadHandlers;
  #onReady: () => void = () => undefined;
  #isReady = false;
  #failure: Error | undefined;
  /** Whether the server has closed its agents and released its files. */
  #hasClosed = false;
  #closeTimer: unknown;

  constructor(platform: Ports, thread: ThreadHandle, handlers: ServerThreadHandlers) {
    this.#platform = platform;
    this.#thread = thread;
    this.#agentThreads = new ThreadRelay(platform, (event) => this.#post({ kind: 'thread-event', event }));
    this.#handlers = handlers;
    thread.onMessage((message) => this.#onMessage(message as FromThread));
    thread.onError((error) => this.#fail(error));
    const ended = thread.exited.then(async (exitCode) => {
      await this.#agentThreads.close();
      this.#onExit(exitCode);
    });
    const ready = new Promise<void>((resolve) => {
      this.#onReady = resolve;
    });
    this.started = Promise.race([ready, ended]).then(() => this);
    this.closed = this.started.then(() => ended);
    this.closed.catch(() => undefined);
  }

  close(): Promise<void> {
    if (this.#closeTimer === undefined) {
      this.#post(CLOSE);
      const { scheduler } = this.#platform;
      this.#closeTimer = scheduler.after(SERVER_CLOSE_TIMEOUT_MS, () => this.#onCloseTimeout(), false);
    }
    return this.closed;
  }

  fail(error: Error): Promise<void> {
    this.#post({ kind: 'fail', error: errorToData(error) });
    return this.close();
  }

  holdProcess(isHeld: boolean): void {
    this.#thread.holdProcess(isHeld);
    this.#agentThreads.holdProcess(isHeld);
  }

  #post(message: ToThread): void {
    this.#thread.post(message);
  }

  #onMessage(message: FromThread): void {
    switch (message.kind) {
      case 'ready':
        this.info = message.info;
        this.#isReady = true;
        this.#onReady();
        break;
      case 'error':
        this.#handlers.onError(errorFromData(message.error));
        break;
      case 'message':
        this.#handlers.onMessage?.(message.message);
        break;
      case 'call':
        void this.#handlers.onCall?.().then(() => this.#post({ kind: 'done' }));
        break;
      case 'thread-request':
        this.#agentThreads.onRequest(message.request);
        break;
      case 'failed':
        this.#fail(errorFromData(message.error));
        break;
      case 'closed':
        this.#hasClosed = true;
        if (message.error !== undefined) {
          this.#fail(errorFromData(message.error));
        }
        break;
    }
  }

  #onCloseTimeout(): void {
    this.#fail(new AeronError('AERON', `server thread did not end in time: name=${this.#thread.name}`));
    void this.#thread.terminate();
  }

  #fail(error: Error): void {
    this.#failure ??= error;
  }

  /** @throws Error if the server has failed. */
  #onExit(exitCode: number): void {
    if (this.#closeTimer !== undefined) {
      this.#platform.scheduler.cancel(this.#closeTimer);
    }
    if (this.#failure === undefined && !this.#hasClosed) {
      const text = `server thread ended unexpectedly: name=${this.#thread.name} exitCode=${exitCode}`;
      this.#fail(new AeronError('AERON', text, { category: 'FATAL' }));
    }
    if (this.#failure !== undefined) {
      if (this.#isReady) {
        this.#handlers.onFailure(this.#failure, this.#hasClosed);
      }
      throw this.#failure;
    }
  }
}
