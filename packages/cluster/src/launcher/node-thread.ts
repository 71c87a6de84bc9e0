// SPDX-License-Identifier: Apache-2.0
/**
 * Runs driver, archive and consensus module in a worker thread, so that heartbeats and votes continue whatever the
 * application does.
 */
import { writeSync } from 'node:fs';
import type { ErrorHandler } from '@aeron/core';
import {
  ConfigurationError,
  isModulePresent,
  nodePlatform,
  type ServerThread,
  type StartedServer,
  startServerThread,
  threadModule,
} from '@aeron/core/internal';
import { OwnedDirectory } from '@aeron/driver/internal';
import { launchNode, type RunningNode } from './cluster-node.ts';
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
