// SPDX-License-Identifier: Apache-2.0
/**
 * The entry point of the worker thread that runs an archive. In SHARED threading mode, the thread runs all agents. In
 * other modes, it runs only the conductor.
 */
import {
  ComponentLogger,
  nodePlatform,
  nodeThreadContext,
  preferArenas,
  serveServerThread,
} from '@aeron/core/internal';
import { loadChecksums } from '../config/checksums.ts';
import { loadSecurity } from '../server/archive-setup.ts';
import { type ArchiveThreadData, startInCallingThread } from '../server/start-archive.ts';

preferArenas();
void serveServerThread<ArchiveThreadData, never>(nodeThreadContext(), async (thread) => {
  const { config } = thread.data;
  const hooks = { onError: thread.onError, logger: new ComponentLogger('archive', thread.log.logger) };
  const security = await loadSecurity(config);
  const checksums = await loadChecksums(config);
  const platform = thread.platform(nodePlatform({ fileAccess: config.fileAccess }));
  const setup = { platform, config, hooks, ...security, checksums, driverAgentInvoker: undefined, signal: undefined };
  const { server, archiveId } = await startInCallingThread(setup, 'owner');
  return { server, info: archiveId };
});
