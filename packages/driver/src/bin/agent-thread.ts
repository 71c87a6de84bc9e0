// SPDX-License-Identifier: Apache-2.0
/** Entry point of the sender, receiver and native-resource worker threads in DEDICATED and SHARED_NETWORK mode. */
import { ComponentLogger, nodePlatform, nodeThreadContext, preferArenas, serveAgentThread } from '@aeron/core/internal';
import { platformOptions } from '../config/driver-config.ts';
import { type AgentThreadData, startThreadAgents } from '../launch/agent-thread.ts';
import { loadSuppliers } from '../shared/driver-suppliers.ts';

preferArenas();
void serveAgentThread<AgentThreadData>(nodeThreadContext(), async (data, onError, target) => {
  const suppliers = await loadSuppliers(data.config);
  const logger = new ComponentLogger('driver', target);
  return startThreadAgents(data, nodePlatform(platformOptions(data.config)), suppliers, { onError, logger });
});
