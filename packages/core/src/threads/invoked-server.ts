// SPDX-License-Identifier: Apache-2.0
/** A server without a thread of its own. The application runs its duty cycles by calling the invoker. */

import { isAeronError } from '@aeron/base/internal';
import type { Agent } from '../agent/agent.ts';
import { AgentInvoker } from '../agent/agent-invoker.ts';
import type { RunningServer, Server } from './server.ts';

export interface InvokedServer extends RunningServer {
  readonly invoker: AgentInvoker;
}

/** Starts the server's agent. The application then calls `invoker.invoke()`. */
export function invokeServer(server: Server): InvokedServer {
  let failure: Error | undefined;
  const { promise: closed, resolve, reject } = Promise.withResolvers<void>();
  closed.catch(() => undefined);
  const invoker = new AgentInvoker({
    agent: agentThatClosesServer(server, () => (failure === undefined ? resolve() : reject(failure))),
    errorHandler: (error) => {
      failure ??= isAeronError(error, 'TERMINATED') ? error : undefined;
      server.onError(error);
    },
  });
  invoker.start();
  return {
    invoker,
    closed,
    close: () => {
      invoker.close();
      return closed;
    },
    fail: (error) => {
      failure ??= error;
      server.onError(error);
      invoker.close();
      return closed;
    },
    setKeepAlive: () => undefined,
  };
}

function agentThatClosesServer(server: Server, onClosed: () => void): Agent {
  const { agent } = server;
  return {
    roleName: agent.roleName,
    schedule: agent.schedule,
    onStart: () => agent.onStart?.(),
    doWork: agent.doWork.bind(agent),
    onClose: () => {
      try {
        agent.onClose?.();
      } finally {
        server.close();
        onClosed();
      }
    },
  };
}
