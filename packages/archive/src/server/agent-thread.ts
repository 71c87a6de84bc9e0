// SPDX-License-Identifier: Apache-2.0
/** Starts recorder and replayer in dedicated threads, for DEDICATED mode. */
import { CncFile, cncFilePath } from '@aeron/codecs/internal';
import { CountersReader, type ErrorHandler } from '@aeron/core';
import {
  type Platform,
  type RingQueueMemory,
  type RunningAgent,
  runAgent,
  type ThreadSpec,
  threadPlatform,
  WakeFile,
} from '@aeron/core/internal';
import type { ArchiveConfig } from '../config/archive-config.ts';
import { loadChecksums } from '../config/checksums.ts';
import { threadIdleStrategy } from '../config/idle-strategies.ts';
import { agentThreadName } from '../config/thread-names.ts';
import { agentThreadModule } from './archive-setup.ts';
import { Heartbeat } from './base/heartbeat.ts';
import type { CycleCounterIds, ServerCounters } from './base/server-counters.ts';
import { cycleTracker } from './base/server-counters.ts';
import { type ArchiveQueueContents, createRecorder, createReplayer, threadQueues } from './conductor/archive-agents.ts';

type ThreadName = 'recorder' | 'replayer';

/** The startup data of the recorder or replayer thread. It must be structured-cloneable. */
export interface AgentThreadData {
  readonly thread: ThreadName;
  readonly config: ArchiveConfig;
  readonly queues: RingQueueMemory<ArchiveQueueContents>;
  readonly cycles: ServerCounters['cycles'];
  readonly fileIoCounterIds: ServerCounters['fileIo'];
}

/** Returns the specs of the recorder and replayer threads, in the order in which the threads are closed. */
export function agentThreadSpecs(
  config: ArchiveConfig,
  queues: RingQueueMemory<ArchiveQueueContents>,
  { cycles, fileIo }: ServerCounters,
): readonly ThreadSpec[] {
  return (['recorder', 'replayer'] as const).map((thread) => {
    const data = { thread, config, queues, cycles, fileIoCounterIds: fileIo };
    return { name: agentThreadName(thread, config), module: agentThreadModule(), data };
  });
}

/** Starts the recorder or replayer in this thread. @throws AeronError if the driver's files can't be mapped. */
export async function startThreadAgent(
  data: AgentThreadData,
  basePlatform: Platform,
  onError: ErrorHandler,
): Promise<RunningAgent> {
  const { thread, config, cycles, fileIoCounterIds } = data;
  const checksums = await loadChecksums(config);
  const platform = threadPlatform(basePlatform);
  const cnc = new CncFile(platform.mapper.map(cncFilePath(config.aeronDirectoryName), { access: 'read-write' }));
  const counters = new CountersReader(cnc.countersMetadata, cnc.countersValues);
  const threadContext = { platform, counters, wakeFile: WakeFile.open(platform, config.aeronDirectoryName) };
  const counterIds = cycles[thread] as CycleCounterIds;
  const dependencies = {
    ...threadContext,
    config,
    checksums,
    fileIoCounterIds,
    queues: threadQueues(data.queues, cycles, threadContext),
    tracker: cycleTracker(counters, counterIds, config[`${thread}CycleThresholdNs`]),
    onError,
  };
  const agent = thread === 'recorder' ? createRecorder(dependencies, () => true) : createReplayer(dependencies);
  const heartbeat = new Heartbeat(platform, counters, counterIds.heartbeat);
  heartbeat.addBeatJob(agent.schedule);
  const idleStrategy = threadIdleStrategy(thread, config, 'owner');
  const running = runAgent({ agent, idleStrategy, errorHandler: onError }, platform, 'owner');
  // Unmap explicitly, because a mapping outlives its thread and would keep the shared memory in use until the process
  // exits.
  const unmap = (): void => {
    heartbeat.close();
    threadContext.wakeFile?.close();
    cnc.close();
  };
  running.closed.then(unmap, unmap);
  return running;
}
