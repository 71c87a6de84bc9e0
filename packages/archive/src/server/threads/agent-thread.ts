// SPDX-License-Identifier: Apache-2.0
/** Starts recorder and replayer in threads of their own, for DEDICATED mode. */
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { CountersReader, type ErrorHandler } from '@aeron/core';
import {
  type AgentThreadPlan,
  type Platform,
  type RingQueueMemory,
  RingQueues,
  type RunningAgent,
  runAgent,
  threadPlatform,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { threadIdleStrategy } from '../config/idle-strategies.ts';
import { cycleTracker } from '../status/cycle-tracker.ts';
import { MeasuredAgent } from '../status/measured-agent.ts';
import type { CycleCounterIds, ServerCounters } from '../status/server-counters.ts';
import { type ArchiveQueueContents, createRecorder, createReplayer } from './archive-agents.ts';
import { agentThreadModule } from './thread-modules.ts';
import { agentThreadName } from './thread-names.ts';

type ThreadName = 'recorder' | 'replayer';

/** Plain data: it goes to another thread. */
export interface AgentThreadData {
  readonly thread: ThreadName;
  readonly config: ArchiveConfig;
  readonly queues: RingQueueMemory<ArchiveQueueContents>;
  readonly cycleCounterIds: CycleCounterIds;
  readonly fileIoCounterIds: ServerCounters['fileIo'];
}

/** In the order in which the threads are closed. */
export function agentThreadPlans(
  config: ArchiveConfig,
  queues: RingQueueMemory<ArchiveQueueContents>,
  { cycles, fileIo }: ServerCounters,
): readonly AgentThreadPlan[] {
  return (['recorder', 'replayer'] as const).map((thread) => {
    const data = { thread, config, queues, cycleCounterIds: cycles[thread], fileIoCounterIds: fileIo };
    return { name: agentThreadName(thread, config), module: agentThreadModule(), data };
  });
}

/** Starts the agent of the calling thread. @throws AeronError if the files of the media driver can't be mapped. */
export function startThreadAgent(data: AgentThreadData, ownPlatform: Platform, onError: ErrorHandler): RunningAgent {
  const { thread, config, cycleCounterIds, fileIoCounterIds } = data;
  const platform = threadPlatform(ownPlatform);
  const cnc = new CncFile(platform.mapper.map(cncFilePath(config.aeronDirectoryName), { access: 'read-write' }));
  const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
  const services = { platform, config, counters, fileIoCounterIds, queues: new RingQueues(data.queues), onError };
  const agent = thread === 'recorder' ? createRecorder(services, () => true) : createReplayer(services);
  const tracker = cycleTracker(counters, cycleCounterIds, config[`${thread}CycleThresholdNs`]);
  const measured = new MeasuredAgent(agent, platform.clock, tracker);
  const idleStrategy = threadIdleStrategy(thread, config, 'owner');
  const { dormantParkPeriodNs } = config;
  return runAgent({ agent: measured, idleStrategy, dormantParkPeriodNs, errorHandler: onError }, platform, 'owner');
}
