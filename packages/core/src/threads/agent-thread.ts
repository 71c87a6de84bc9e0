// SPDX-License-Identifier: Apache-2.0
/** The inside of a thread that AgentThreads has started. */
import type { ErrorHandler } from '../agent/agent.ts';
import { errorToData } from '../errors/error-data.ts';
import type { ThreadContext } from '../platform/ports.ts';
import type { RunningAgent } from './run-agent.ts';
import type { FromThread, ToThread } from './thread-messages.ts';

/**
 * Runs agents until the owner of the thread closes them. Call it once from the thread's module.
 *
 * @param start starts the agents with `runAgent`. It gets the data of the thread's plan, and functions that pass errors and notices to
 * the owner. If it fails, the owner gets the error and the thread ends.
 */
export async function serveAgentThread<Data>(
  context: ThreadContext,
  start: (data: Data, onError: ErrorHandler, notice: (text: string) => void) => RunningAgent | Promise<RunningAgent>,
): Promise<void> {
  const post = (message: FromThread): void => context.post(message);
  try {
    const agent = await start(
      context.data as Data,
      (error) => post({ kind: 'error', error: errorToData(error) }),
      (text) => post({ kind: 'notice', text }),
    );
    context.onMessage((message) => {
      if ((message as ToThread).kind === 'close') {
        void agent.close();
      }
    });
    context.onExit(() => agent.closeNow()); // after a crash of the thread, its sockets and files would stay open in the process
    post({ kind: 'ready' });
    await agent.closed;
  } catch (error) {
    post({ kind: 'failed', error: errorToData(error) });
  }
  context.close();
}
