// SPDX-License-Identifier: Apache-2.0
/** The inside of a thread that `startServerThread` has started. */
import type { ErrorHandler } from '../agent/agent.ts';
import { errorFromData, errorToData } from '../errors/error-data.ts';
import type { Platform, ThreadContext } from '../platform/ports.ts';
import type { LocalServer } from './local-server.ts';
import type { FromThread, ToThread } from './thread-messages.ts';
import { RelayedThreads } from './thread-relay.ts';

/** What the module of a server's thread gets to start its server. */
export interface ServerThread<Data, Message> {
  /** A copy of the data given to `startServerThread`. */
  readonly data: Data;
  /** Passes an error to the owner's error handler. */
  readonly onError: ErrorHandler;
  /** Sends a message to the owner. */
  post(message: Message): void;
  /** Resolves when `onCall` of the owner has ended. One call at a time. */
  callOwner(): Promise<void>;
  /** The platform for the server. It asks the owner to start further threads. */
  platform(own: Platform): Platform;
}

export interface StartedServer {
  readonly server: Pick<LocalServer, 'closed' | 'close' | 'fail' | 'closeNow'>;
  /** Plain data about the running server for its owner. */
  readonly info?: unknown;
}

/**
 * Runs a server until its owner closes it. Call it once from the thread's module.
 *
 * @param start starts the server with `runServer`. If it fails, the owner gets the error and the thread ends.
 */
export async function serveServerThread<Data, Message>(
  context: ThreadContext,
  start: (thread: ServerThread<Data, Message>) => Promise<StartedServer>,
): Promise<void> {
  const post = (message: FromThread): void => context.post(message);
  let server: StartedServer['server'] | undefined;
  let threads: RelayedThreads | undefined;
  let onDone: (() => void) | undefined;
  context.onMessage((message) => {
    const received = message as ToThread;
    switch (received.kind) {
      case 'close':
        void server?.close();
        break;
      case 'fail':
        void server?.fail(errorFromData(received.error));
        break;
      case 'done':
        onDone?.();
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
      post: (message) => post({ kind: 'message', message }),
      callOwner: () =>
        new Promise((resolve) => {
          onDone = resolve;
          post({ kind: 'call' });
        }),
      platform: (own) => {
        threads = new RelayedThreads(own.threads, (request) => post({ kind: 'thread-request', request }));
        return { ...own, threads };
      },
    });
    server = started.server;
    // After a crash of the thread, its sockets and files would stay open in the process, and its clients would wait.
    context.onExit(() => started.server.closeNow());
    post({ kind: 'ready', info: started.info });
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
