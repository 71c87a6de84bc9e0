// SPDX-License-Identifier: Apache-2.0
/**
 * Driver, archive and consensus module in a worker thread. Whatever the application does, heartbeats and votes go on.
 */
import type { ErrorHandler } from '@aeron/core';
import { nodePlatform, type ServerThread, type StartedServer, startServerThread } from '@aeron/core/internal';
import { launchNode } from './cluster-node.ts';
import type { NodeSources } from './node-defaults.ts';
import type { Part } from './start-parts.ts';

/** @param beforeModuleStart must not reject. @throws what the parts throw. */
export function startNodeThread(
  sources: NodeSources,
  onError: ErrorHandler,
  beforeModuleStart: () => Promise<void>,
): Promise<Part> {
  const module = new URL(
    import.meta.url.endsWith('.ts') ? '../bin/node-thread.ts' : './bin/node-thread.js',
    import.meta.url,
  ).href;
  const onFailure = (failure: Error, hasClosed: boolean): void => (hasClosed ? undefined : onError(failure));
  return startServerThread(
    nodePlatform(),
    { name: 'cluster-node', module, data: sources },
    { onError, onFailure, onCall: beforeModuleStart },
  );
}

/** The main function of the thread. */
export async function runNodeThread({
  data,
  onError,
  callOwner,
}: ServerThread<NodeSources, never>): Promise<StartedServer> {
  const parts = ['driver', 'archive', 'module'] as const;
  const node = await launchNode({
    parts,
    sources: data,
    serviceModules: [],
    serviceThreadModule: '',
    onError,
    beforeModuleStart: callOwner,
  });
  const close = (): Promise<void> => node.close().then(() => node.closed);
  return {
    server: { closed: node.closed, close, fail: close, closeNow: () => undefined },
  };
}
