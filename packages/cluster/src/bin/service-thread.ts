// SPDX-License-Identifier: Apache-2.0
/** Module of the worker thread in which aeron-cluster runs a service. */
import { nodeThreadContext, preferArenas, serveServerThread } from '@aeron/core/internal';
import { runService } from '../launcher/service-thread.ts';

preferArenas();
// Timers and sockets of the service would keep the thread alive. In a worker, `exit` ends only that thread.
void serveServerThread(nodeThreadContext(), runService).then(() => process.exit());
