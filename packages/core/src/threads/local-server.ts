// SPDX-License-Identifier: Apache-2.0
/** A server whose main agent runs in the calling thread. Its other agents, if any, run in worker threads. */
import { isAeronError, toError } from '@aeron/base/internal';
import { type RunningAgent, runAgent, type ThreadPlatform, type ThreadSharing } from './run-agent.ts';
import type { RunningServer, Server } from './server.ts';

/**
 * Starts the server's agent in the calling thread.
 *
 * @param platform the platform that the server was assembled with.
 * @throws Error if the agent failed to start; the server is closed then.
 */
export async function runServer(
  server: Server,
  platform: ThreadPlatform,
  sharing: ThreadSharing,
): Promise<LocalServer> {
  let termination: Error | undefined;
  const errorHandler = (error: Error): void => {
    termination ??= isAeronError(error, 'TERMINATED') ? error : undefined;
    server.onError(error);
  };
  const { agent, idleStrategy, countsBytes } = server;
  try {
    const running = runAgent({ agent, idleStrategy, countsBytes, errorHandler }, platform, sharing);
    return new LocalServer(server, running, () => termination);
  } catch (error) {
    // An error from closing is ignored, because the original error is thrown below.
    await server.threads?.close().catch(() => undefined);
    server.close();
    throw error;
  }
}

export class LocalServer implements RunningServer {
  readonly closed: Promise<void>;
  readonly #server: Server;
  readonly #agent: RunningAgent;
  readonly #settle = Promise.withResolvers<void>();
  #isClosing = false;
  #isReleased = false;

  /** @param termination returns the error with which the agent terminated itself, if any. */
  constructor(server: Server, agent: RunningAgent, termination: () => Error | undefined) {
    this.#server = server;
    this.#agent = agent;
    this.closed = this.#settle.promise;
    this.closed.catch(() => undefined);
    server.threads?.failed.then((failure) => this.#close(failure));
    agent.closed.then(
      () => this.#close(termination()),
      (error: unknown) => this.#close(toError(error)),
    );
  }

  close(): Promise<void> {
    this.#close(undefined);
    return this.closed;
  }

  fail(error: Error): Promise<void> {
    this.#server.onError(error);
    this.#close(error);
    return this.closed;
  }

  /**
   * Closes the agent of this thread synchronously, because the thread is about to exit. If the server has further
   * threads, their parent thread closes them and then releases the files; see `startServerThread`.
   */
  closeNow(): void {
    this.#isClosing = true;
    this.#agent.closeNow();
    if (this.#server.threads === undefined) {
      this.#release();
    }
  }

  setKeepAlive(keepAlive: boolean): void {
    this.#agent.keepAlive = keepAlive;
    this.#server.threads?.setKeepAlive(keepAlive);
  }

  #close(failure: Error | undefined): void {
    if (!this.#isClosing) {
      this.#isClosing = true;
      this.#closeGracefully(failure).then(
        () => this.#settle.resolve(),
        (error: unknown) => this.#settle.reject(toError(error)),
      );
    }
  }

  /**
   * Closes the agents of the other threads first, because they use resources that the agent of this thread owns.
   *
   * @throws Error `failure` if it is given, and otherwise the first error from closing.
   */
  async #closeGracefully(failure: Error | undefined): Promise<void> {
    let firstError = failure;
    const recordError = (error: unknown): void => {
      firstError ??= toError(error);
    };
    await this.#server.threads?.close().catch(recordError);
    await this.#agent.close().catch(recordError);
    this.#release();
    if (firstError !== undefined) {
      throw firstError;
    }
  }

  /** Releases the server's files once. It is called twice if the thread exits right after its server has closed. */
  #release(): void {
    if (!this.#isReleased) {
      this.#isReleased = true;
      this.#server.close();
    }
  }
}
