// SPDX-License-Identifier: Apache-2.0
/** Starts an archive in the thread that its settings specify. */
import {
  type AgentInvoker,
  invokeServer,
  type RunningServer,
  runServer,
  startServerThread,
  type ThreadSharing,
  threadPlatform,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { conductorThreadName } from '../config/thread-names.ts';
import { assembleArchiveServer } from './archive-server.ts';
import type { ArchiveSetup } from './archive-setup.ts';
import { archiveThreadModule } from './archive-setup.ts';

export interface RunningArchive {
  readonly server: RunningServer;
  readonly archiveId: bigint;
  /** Set only in INVOKER mode. */
  readonly invoker?: AgentInvoker;
}

export interface ArchiveThreadData {
  readonly config: ArchiveConfig;
}

/** @throws AeronError if the archive can't start. All resources have then been released. */
export async function startArchive(
  setup: ArchiveSetup,
  callingThread: ThreadSharing | undefined,
): Promise<RunningArchive> {
  if (setup.config.threadingMode === 'INVOKER') {
    const assembledServer = await assembleArchiveServer(setup);
    const server = invokeServer(assembledServer);
    return { server, archiveId: assembledServer.archiveId, invoker: server.invoker };
  }
  return callingThread === undefined ? startInWorkerThread(setup) : startInCallingThread(setup, callingThread);
}

/** If the recorder and the replayer have dedicated threads, only the conductor runs in the calling thread. */
export async function startInCallingThread(
  setup: ArchiveSetup,
  sharing: ThreadSharing,
): Promise<RunningArchive & { readonly server: Awaited<ReturnType<typeof runServer>> }> {
  const platform = threadPlatform(setup.platform);
  const assembledServer = await assembleArchiveServer({ ...setup, platform, threadSharing: sharing });
  return { server: await runServer(assembledServer, platform, sharing), archiveId: assembledServer.archiveId };
}

async function startInWorkerThread({ platform, config, hooks }: ArchiveSetup): Promise<RunningArchive> {
  const data: ArchiveThreadData = { config };
  const threadPlan = { name: conductorThreadName(config), module: archiveThreadModule(), data };
  const server = await startServerThread(platform, threadPlan, {
    onError: hooks.onError,
    logger: hooks.logger,
    onFailure: (failure) => hooks.onError(failure),
  });
  return { server, archiveId: server.info as bigint };
}
