// SPDX-License-Identifier: Apache-2.0
/** The entry point of the worker thread in which `serve` runs the media driver, archive and consensus module. */
import {
  ComponentLogger,
  embeddedServerLogger,
  nodeThreadContext,
  type ServerThread,
  type StartedServer,
  serveServerThread,
  standardLogger,
} from '@aeron/core/internal';
import { launchNode } from '../launcher/cluster-node.ts';
import type { NodeThreadData } from '../launcher/node-thread.ts';

void serveServerThread(nodeThreadContext(), runNodeThread);

async function runNodeThread({
  data,
  onError,
  log,
  callOwner,
  extendCloseTimeout,
}: ServerThread<NodeThreadData, never>): Promise<StartedServer> {
  const parts = ['driver', 'archive', 'module'] as const;
  // Log directly from this thread, so that logging still works if the service blocks the parent thread.
  log.fallback = new ComponentLogger('node', embeddedServerLogger());
  const targetLogger = data.logOptions === undefined ? log.logger : standardLogger(data.logOptions);
  const node = await launchNode({
    parts,
    sources: data.sources,
    serviceModules: [],
    serviceThreadModule: '',
    errorHandler: data.hasErrorHandler ? onError : undefined,
    logger: new ComponentLogger('node', targetLogger),
    beforeModuleStart: callOwner,
    duringLastSnapshot: extendCloseTimeout,
  });
  const close = (): Promise<void> => node.close().then(() => node.closed);
  return {
    server: { closed: node.closed, close, fail: close, closeNow: () => undefined },
    prepareClose: node.prepareClose,
  };
}
