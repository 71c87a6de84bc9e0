// SPDX-License-Identifier: Apache-2.0
/**
 * Runs driver, archive and consensus module in a worker thread, so that heartbeats and votes continue whatever the
 * application does.
 */
import type { ErrorHandler } from '@aeron/core';
import {
  ConfigurationError,
  isModulePresent,
  nodePlatform,
  startServerThread,
  threadModule,
} from '@aeron/core/internal';
import { OwnedDirectory } from '@aeron/driver/internal';
import type { RunningNode } from './cluster-node.ts';
import type { NodeSources } from './node-defaults.ts';

/**
 * Starts a node in its own thread.
 *
 * @param beforeModuleStart must not reject.
 * @throws ConfigurationError if a bundle lacks the thread's script; whatever the node's parts throw.
 */
export async function startNodeThread(
  sources: NodeSources,
  onError: ErrorHandler,
  beforeModuleStart: () => Promise<void>,
): Promise<RunningNode> {
  const module = threadModule('node-thread', '../bin', import.meta.url);
  // A missing thread script is an error. A driver alone could run on the event loop instead, but a member can't,
  // because application code would delay its heartbeats and votes.
  if (!isModulePresent(module)) {
    throw new ConfigurationError(
      `a bundle lacks the script of the member's thread: url=${module}; mark @aeron/* as external (Next.js: serverExternalPackages)`,
    );
  }
  const onFailure = (failure: Error, hasClosed: boolean): void => (hasClosed ? undefined : onError(failure));
  const platform = nodePlatform();
  const node = await startServerThread(
    platform,
    { name: 'cluster-node', module, data: sources },
    { onError, onFailure, onCall: beforeModuleStart },
  );
  const directory = sources.properties['aeron.dir'];
  if (directory !== undefined) {
    const path = platform.files.canonical(directory);
    const cancel = platform.host.onExit(() => OwnedDirectory.releaseForThread(platform.files, path));
    node.closed.then(cancel, cancel);
  }
  return node;
}
