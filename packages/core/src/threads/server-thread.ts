// SPDX-License-Identifier: Apache-2.0
/**
 * The worker side of a thread that `startServerThread` or `AgentThreads` started. Its owner is the thread that started
 * it. `thread-messages.ts` describes the protocol.
 */

import { AeronError, isAeronError, type Logger } from '@aeron/base/internal';
import type { ErrorHandler } from '../agent/agent.ts';
import { errorFromData, errorToData } from '../base/error-data.ts';
import type { Platform, ThreadContext } from '../platform/platform.ts';
import type { LocalServer } from './local-server.ts';
import type { RunningAgent } from './run-agent.ts';
import { ThreadLog } from './thread-log.ts';
import type { MessageFromWorker, MessageToWorker } from './thread-messages.ts';
import { RelayedThreads } from './thread-relay.ts';

/** The context that a server thread's module gets to start its server. */
export interface ServerThread<Data, Message> {
  /** A copy of the data given to `startServerThread`. */
  readonly data: Data;
  /** Passes an error to the error handler in the owner (parent) thread. */
  readonly onError: ErrorHandler;
  /** Passes log messages to the logger in the owner (parent) thread. */
  readonly log: ThreadLog;
  /** Sends a message to the owner (parent) thread. */
  post(message: Message): void;
  /** Calls the owner's `onCall` handler, and resolves when the handler has finished. Make only one call at a time. */
  callOwner(): Promise<void>;
  /** Restarts the timeout after which the owner terminates a closing thread. Does nothing before `close`. */
  extendCloseTimeout(): void;
  /** Wraps this thread's platform, so that the owner (parent) thread spawns any further threads for the server. */
  platform(base: Platform): Platform;
}

export interface StartedServer {
  readonly server: Pick<LocalServer, 'closed' | 'close' | 'closeNow'> & Partial<Pick<LocalServer, 'fail'>>;
  /**
   * Lets the server hand off its work to other servers before closing. This function is called at the request of the
   * server's owner, and must not reject.
   */
  readonly prepareClose?: () => Promise<void>;
  /** Plain data about the running server, which is sent to the owner (parent) thread. */
  readonly info?: unknown;
}

/**
 * Runs a server until its owner closes it. Call this function once from the thread's module.
 *
 * @param start starts the server with `runServer`. If `start` fails, the owner gets the error and the thread exits.
 */
export async function serveServerThread<Data, Message>(
  context: ThreadContext,
  start: (thread: ServerThread<Data, Message>) => Promise<StartedServer>,
): Promise<void> {
  const post = (message: MessageFromWorker): void => context.post(message);
  let server: StartedServer['server'] | undefined;
  let prepareClose: StartedServer['prepareClose'];
  let threads: RelayedThreads | undefined;
  let isCloseRequested = false;
  let onOwnerCallDone: (() => void) | undefined;
  context.onMessage((message) => {
    const received = message as MessageToWorker;
    switch (received.kind) {
      case 'close':
        isCloseRequested = true;
        void server?.close();
        break;
      case 'prepare-close':
        void Promise.resolve(prepareClose?.()).then(() => post({ kind: 'prepared' }));
        break;
      case 'fail':
        void server?.fail?.(errorFromData(received.error));
        break;
      case 'done':
        onOwnerCallDone?.();
        break;
      case 'thread-event':
        threads?.onEvent(received.event);
        break;
    }
  });
  try {
    const started = await start({
      data: context.data as Data,
      onError: (error) => post({ kind: 'error', error: errorToData(error) }),
      log: new ThreadLog(post),
      post: (message) => post({ kind: 'message', message }),
      callOwner: () =>
        new Promise((resolve) => {
          onOwnerCallDone = resolve;
          post({ kind: 'call' });
        }),
      extendCloseTimeout: () => post({ kind: 'closing' }),
      platform: (base) => {
        threads = new RelayedThreads(base.threads, (request) => post({ kind: 'thread-request', request }));
        return { ...base, threads };
      },
    });
    server = started.server;
    prepareClose = started.prepareClose;
    // Closes the server if the thread crashes. Otherwise its sockets and files would stay open in the process, and its
    // clients would keep waiting.
    context.onExit(() => started.server.closeNow());
    post({ kind: 'ready', info: started.info });
    if (isCloseRequested) {
      void server.close();
    }
  } catch (error) {
    post({ kind: 'failed', error: errorToData(error) });
    context.close();
    return;
  }
  await server.closed.then(
    () => post({ kind: 'closed' }),
    (error: unknown) => post({ kind: 'closed', error: errorToData(error) }),
  );
  context.close();
}

/**
 * Runs some agents of a server until the owner of the thread closes them. If the agents stop before that, the thread
 * fails. Call this function once from the thread's module.
 *
 * @param start starts the agents with `runAgent`. It gets the `data` of the thread's spec, and callbacks that pass
 *   errors and log messages to the owner. If `start` fails, the owner gets the error and the thread exits.
 */
export function serveAgentThread<Data>(
  context: ThreadContext,
  start: (data: Data, onError: ErrorHandler, logger: Logger) => RunningAgent | Promise<RunningAgent>,
): Promise<void> {
  return serveServerThread<Data, never>(context, async (thread) => {
    let terminationError: Error | undefined;
    let isClosing = false;
    const onError = (error: Error): void => {
      terminationError ??= isAeronError(error, 'TERMINATED') ? error : undefined;
      thread.onError(error);
    };
    const agent = await start(thread.data, onError, thread.log.logger);
    const closed = agent.closed.then(() => {
      if (!isClosing) {
        throw (
          terminationError ?? new AeronError('AERON', "a thread's agents stopped unexpectedly", { category: 'FATAL' })
        );
      }
    });
    const close = (): Promise<void> => {
      isClosing = true;
      return agent.close();
    };
    return { server: { closed, close, closeNow: () => agent.closeNow() } };
  });
}
