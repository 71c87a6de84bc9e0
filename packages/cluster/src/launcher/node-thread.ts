// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the driver, the archive and the consensus module in a worker thread, so that heartbeats and votes continue even
 * if the application blocks its event loop.
 */
import type { ErrorHandler, Logger } from '@aeron/core';
import {
  ComponentLogger,
  ConfigurationError,
  isModulePresent,
  nodePlatform,
  type StandardLogOptions,
  standardOptionsOf,
  startServerThread,
  threadModule,
  withFields,
} from '@aeron/core/internal';
import { OwnedDirectory } from '@aeron/driver/internal';
import type { RunningNode } from './cluster-node.ts';
import type { NodeSources } from './node-defaults.ts';

export interface NodeThreadData {
  readonly sources: NodeSources;
  /** The options of the built-in logger, if it is used. The thread then logs directly. */
  readonly logOptions: StandardLogOptions | undefined;
  readonly hasErrorHandler: boolean;
}

/** Where the log messages and the errors of a node go. */
export interface NodeReporting {
  readonly logger: Logger;
  readonly errorHandler: ErrorHandler | undefined;
}

/**
 * Starts a node in its own thread.
 *
 * @param beforeModuleStart must not reject.
 * @throws ConfigurationError if a bundle is missing the thread's script; whatever the node's parts throw.
 */
export async function startNodeThread(
  sources: NodeSources,
  reporting: NodeReporting,
  beforeModuleStart: () => Promise<void>,
): Promise<RunningNode> {
  const module = threadModule('node-thread', '../bin', import.meta.url);
  // Unlike a driver, don't fall back to the main thread, where application code would delay heartbeats and votes.
  if (!isModulePresent(module)) {
    throw new ConfigurationError(
      withFields`the member's thread script is missing from the bundle: url=${module}; mark @aeron/* as external in your bundler (in Next.js, use serverExternalPackages)`,
    );
  }
  const { errorHandler } = reporting;
  const logger = new ComponentLogger('node', reporting.logger);
  const onError = logger.errorHandlerFor(reporting);
  const data: NodeThreadData = {
    sources,
    logOptions: standardOptionsOf(reporting.logger),
    hasErrorHandler: errorHandler !== undefined,
  };
  const onFailure = (failure: Error, hasClosed: boolean): void => (hasClosed ? undefined : onError(failure));
  const platform = nodePlatform();
  let atExit: (() => void) | undefined;
  // Register before starting the node, so that this runs before the service's exit callbacks.
  const removeExitHandler = platform.host.onExit(() => atExit?.());
  const started = startServerThread(
    platform,
    { name: 'cluster-node', module, data },
    { onError: (error) => errorHandler?.(error), logger, onFailure, onCall: beforeModuleStart },
  );
  started.then(({ closed }) => closed).then(removeExitHandler, removeExitHandler);
  const node = await started;
  const directory = sources.properties['aeron.dir'];
  const path = directory === undefined ? undefined : platform.files.canonical(directory);
  atExit = () => {
    // Terminate the thread first, or it would report the loss of its service and directory as failures.
    node.terminate();
    if (path !== undefined) {
      OwnedDirectory.releaseForThread(platform.files, path);
    }
  };
  return node;
}
