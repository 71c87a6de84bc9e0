// SPDX-License-Identifier: Apache-2.0
/** Module of the worker threads that run recorder and replayer in DEDICATED mode. */
import { nodePlatform, nodeThreadContext, serveAgentThread } from '@aeron/core/internal';
import { type AgentThreadData, startThreadAgent } from '../server/agent-thread.ts';

void serveAgentThread<AgentThreadData>(nodeThreadContext(), (data, onError) =>
  startThreadAgent(data, nodePlatform({ fileAccess: data.config.fileAccess }), onError),
);
