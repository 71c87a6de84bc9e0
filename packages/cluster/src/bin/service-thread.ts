// SPDX-License-Identifier: Apache-2.0
/** Module of the worker thread in which aeron-cluster runs a service. */
import { nodeThreadContext, preferArenas, serveServerThread } from '@aeron/core/internal';
import { reportImports } from '../launcher/service-imports.ts';
import { openInspector } from '../launcher/service-inspector.ts';
import { runService } from '../launcher/service-thread.ts';

preferArenas();
// Timers and sockets of the service would keep the thread alive. In a worker, `exit` ends only that thread.
void serveServerThread(nodeThreadContext(), async (thread: Parameters<typeof runService>[0]) => {
  await openInspector(Number(thread.data.options.serviceId ?? 0));
  return reportImports(new URL('./import-hooks.js', import.meta.url), () => runService(thread));
}).then(() => process.exit());
