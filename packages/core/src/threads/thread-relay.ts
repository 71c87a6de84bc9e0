// SPDX-License-Identifier: Apache-2.0
/**
 * Lets a server in a worker thread start further threads. The owner of the server's thread starts these threads when
 * the server asks for them by message. If the server started the threads itself, Node would terminate them at a crash
 * of the server's thread, and leave their sockets open.
 *
 *     server's thread                owner
 *     AgentThreads
 *       RelayedThreads ──requests──▶ ThreadRelay ──spawn──▶ threads of agents
 *                      ◀──events───
 */
import { AeronError, toError, withFields } from '@aeron/base/internal';
import { errorFromData, errorToData } from '../base/error-data.ts';
import type { Platform, ThreadHandle, Threads } from '../platform/platform.ts';
import { CLOSE, CLOSE_TIMEOUT_MS, type ThreadEvent, type ThreadRequest } from './thread-messages.ts';

/** The `Threads` implementation in a server's worker thread. It asks the owner (parent) thread to spawn threads. */
export class RelayedThreads implements Threads {
  readonly mayBlock: boolean;
  readonly #localThreads: Threads;
  readonly #sendRequest: (request: ThreadRequest) => void;
  /** The listeners of each thread, by its id. */
  readonly #listeners: ThreadListeners[] = [];

  /** @param localThreads the threads API of the server's own thread. It provides `park` for that thread. */
  constructor(localThreads: Threads, request: (request: ThreadRequest) => void) {
    this.mayBlock = localThreads.mayBlock;
    this.#localThreads = localThreads;
    this.#sendRequest = request;
  }

  /** The thread's events arrive in later event loop iterations, so the caller has time to add listeners. */
  spawn(name: string, module: string, data: unknown): ThreadHandle {
    const { promise: exited, resolve: onExit } = Promise.withResolvers<number>();
    const listeners: ThreadListeners = { onExit };
    const id = this.#listeners.push(listeners) - 1;
    this.#sendRequest({ step: 'spawn', id, name, module, data });
    return {
      name,
      exited,
      post: (message) => this.#sendRequest({ step: 'post', id, message }),
      onMessage: (listener) => {
        listeners.onMessage = listener;
      },
      onError: (listener) => {
        listeners.onError = listener;
      },
      setKeepAlive: () => undefined, // the parent thread sets keep-alive for all threads of the server
      terminate: async () => {
        this.#sendRequest({ step: 'terminate', id });
        await exited;
      },
    };
  }

  park(durationNs: number): void {
    this.#localThreads.park(durationNs);
  }

  onEvent(event: ThreadEvent): void {
    const listeners = this.#listeners[event.id];
    switch (event.step) {
      case 'message':
        listeners?.onMessage?.(event.message);
        break;
      case 'error':
        listeners?.onError?.(errorFromData(event.error));
        break;
      case 'exited':
        listeners?.onExit(event.exitCode);
        break;
    }
  }
}

interface ThreadListeners {
  onMessage?: (message: unknown) => void;
  onError?: (error: Error) => void;
  readonly onExit: (exitCode: number) => void;
}

/** Runs in the owner (parent) thread, and starts the threads that a server requests. */
export class ThreadRelay {
  readonly #platform: Pick<Platform, 'threads' | 'scheduler'>;
  readonly #post: (event: ThreadEvent) => void;
  /** The running threads, in the order in which they started. */
  readonly #runningThreads = new Map<number, ThreadHandle>();
  #keepAlive = true;
  #isClosing = false;

  constructor(platform: Pick<Platform, 'threads' | 'scheduler'>, post: (event: ThreadEvent) => void) {
    this.#platform = platform;
    this.#post = post;
  }

  onRequest(request: ThreadRequest): void {
    switch (request.step) {
      case 'spawn':
        this.#spawn(request);
        break;
      case 'post':
        this.#runningThreads.get(request.id)?.post(request.message);
        break;
      case 'terminate':
        void this.#runningThreads.get(request.id)?.terminate();
        break;
    }
  }

  /** Sets whether the threads keep the process alive, including those that start later; default true. */
  setKeepAlive(keepAlive: boolean): void {
    this.#keepAlive = keepAlive;
    for (const thread of this.#runningThreads.values()) {
      thread.setKeepAlive(keepAlive);
    }
  }

  /** After the server's thread has exited, closes its remaining threads one at a time. */
  async close(): Promise<void> {
    this.#isClosing = true;
    for (const thread of this.#runningThreads.values()) {
      await this.#closeThread(thread);
    }
  }

  #spawn({ id, name, module, data }: Extract<ThreadRequest, { step: 'spawn' }>): void {
    try {
      if (this.#isClosing) {
        throw new AeronError('AERON', withFields`cannot start a thread for a stopped server: name=${name}`);
      }
      const thread = this.#platform.threads.spawn(name, module, data);
      this.#runningThreads.set(id, thread);
      thread.setKeepAlive(this.#keepAlive);
      thread.onMessage((message) => this.#post({ step: 'message', id, message }));
      thread.onError((error) => this.#post({ step: 'error', id, error: errorToData(error) }));
      thread.exited.then((exitCode) => {
        this.#runningThreads.delete(id);
        this.#post({ step: 'exited', id, exitCode });
      });
    } catch (error) {
      this.#post({ step: 'error', id, error: errorToData(toError(error)) });
      this.#post({ step: 'exited', id, exitCode: 1 });
    }
  }

  async #closeThread(thread: ThreadHandle): Promise<void> {
    const { scheduler } = this.#platform;
    const timer = scheduler.after(CLOSE_TIMEOUT_MS.agent, () => void thread.terminate(), false);
    thread.post(CLOSE);
    await thread.exited;
    scheduler.cancel(timer);
  }
}
