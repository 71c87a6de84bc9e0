// SPDX-License-Identifier: Apache-2.0
/**
 * A server is a set of agents that serves clients and owns files: a media driver, an archive, a consensus module. Its
 * agents share only mapped memory, counters and queues of plain data, so the same classes run in one thread or in
 * several:
 *
 *     invokeServer        the application calls the duty cycles of all agents
 *     runServer           the calling thread runs the server's agent; AgentThreads may run others
 *     startServerThread   a worker thread does the same; its module calls `serveServerThread`
 */
import type { Agent, ErrorHandler } from '../agent/agent.ts';
import type { AgentThreads } from './agent-threads.ts';
import type { RunAgentOptions } from './run-agent.ts';

/** A server that is assembled and open to clients, but whose agent has not been started yet. */
export interface Server extends Pick<RunAgentOptions, 'idleStrategy' | 'countsBytes'> {
  /** The agent that runs in this thread: the conductor, or a CompositeAgent of all agents. */
  readonly agent: Agent;
  /** The threads that run the other agents. They have already started, and are closed before `agent`. */
  readonly threads?: AgentThreads | undefined;
  /** Receives the errors of the agents. Must not throw. */
  readonly onError: ErrorHandler;
  /** Releases the files. Called once, after all agents have closed. */
  close(): void;
}

export interface RunningServer {
  /** Resolves when the server has closed and released its files. Rejects if it failed; you need not handle that. */
  readonly closed: Promise<void>;
  /** Closes the server. @returns `closed`. Idempotent. */
  close(): Promise<void>;
  /**
   * Closes the server because of an external error. The error is passed to the server's error handler.
   *
   * @returns `closed`, which rejects with that error.
   */
  fail(error: Error): Promise<void>;
  /** Sets whether the running server keeps the process alive; default true. */
  setKeepAlive(keepAlive: boolean): void;
}
