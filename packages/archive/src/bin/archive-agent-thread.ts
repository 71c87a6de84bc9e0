// SPDX-License-Identifier: Apache-2.0
/** The entry point of the worker threads that run the recorder and the replayer in DEDICATED threading mode. */
import { nodePlatform, nodeThreadContext, preferArenas, serveAgentThread } from '@aeron/core/internal';
import { type AgentThreadData, startThreadAgent } from '../server/agent-thread.ts';

preferArenas();
void serveAgentThread<AgentThreadData>(nodeThreadContext(), (data, onError) =>
  startThreadAgent(data, nodePlatform({ fileAccess: data.config.fileAccess }), onError),
);
