// SPDX-License-Identifier: Apache-2.0
/** Module of the worker thread in which `serve` runs driver, archive and consensus module. */
import { writeSync } from 'node:fs';
import { nodeThreadContext, type ServerThread, type StartedServer, serveServerThread } from '@aeron/core/internal';
import { launchNode } from '../launcher/cluster-node.ts';
import type { NodeSources } from '../launcher/node-defaults.ts';

void serveServerThread(nodeThreadContext(), runNodeThread);

async function runNodeThread({ data, onError, callOwner }: ServerThread<NodeSources, never>): Promise<StartedServer> {
  const parts = ['driver', 'archive', 'module'] as const;
  const node = await launchNode({
    parts,
    sources: data,
    serviceModules: [],
    serviceThreadModule: '',
    onError,
    notice: printNow,
    beforeModuleStart: callOwner,
  });
  const close = (): Promise<void> => node.close().then(() => node.closed);
  return {
    server: { closed: node.closed, close, fail: close, closeNow: () => undefined },
    prepareClose: node.prepareClose,
  };
}

/**
 * Writes directly to stderr. The console of a worker prints through the main thread, where the service runs and may
 * hang.
 */
function printNow(text: string): void {
  try {
    writeSync(2, `${text}\n`);
  } catch {
    console.error(text); // the pipe is full or closed
  }
}
