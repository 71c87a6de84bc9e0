// SPDX-License-Identifier: Apache-2.0
/**
 * Creates the recorder and the replayer, and their queues to and from the conductor. The two agents run in the
 * conductor's thread or in dedicated threads.
 */

import type { Agent, CountersReader, ErrorHandler } from '@aeron/core';
import {
  AgentOutbox,
  type AgentQueues,
  CompositeAgent,
  type DutyCycleTracker,
  NO_WAIT_QUEUE,
  type Platform,
  type RingQueueMemory,
  RingQueues,
  Schedule,
  signallingCounterWaitQueue,
  type WaitQueue,
  type WakeFile,
} from '@aeron/core/internal';
import { FileIoCounters } from '../../common/archive-counters.ts';
import type { ArchiveConfig } from '../../config/archive-config.ts';
import type { ArchiveChecksums } from '../../config/checksums.ts';
import { Recorder } from '../../recorder/recorder.ts';
import type { RecorderCommand, RecorderReply } from '../../recorder/recorder-commands.ts';
import { Replayer } from '../../replayer/replayer.ts';
import type { ReplayerCommand, ReplayerReply } from '../../replayer/replayer-commands.ts';
import type { ServerCounters } from '../base/server-counters.ts';

/** The item type of each queue. */
export interface ArchiveQueueContents {
  readonly 'to-recorder': RecorderCommand;
  readonly 'from-recorder': RecorderReply;
  readonly 'to-replayer': ReplayerCommand;
  readonly 'from-replayer': ReplayerReply;
}

export const ARCHIVE_QUEUE_NAMES = [
  'to-recorder',
  'from-recorder',
  'to-replayer',
  'from-replayer',
] as const satisfies readonly (keyof ArchiveQueueContents)[];

/** The dependencies that an agent's thread provides. */
export interface AgentDependencies {
  readonly platform: Platform;
  readonly config: ArchiveConfig;
  readonly checksums: ArchiveChecksums;
  readonly counters: CountersReader;
  readonly fileIoCounterIds: ServerCounters['fileIo'];
  readonly queues: AgentQueues<ArchiveQueueContents>;
  readonly wakeFile: WakeFile | undefined;
  /** Measures the duty cycle times. Set only if the agent has a dedicated thread. */
  readonly tracker?: DutyCycleTracker;
  /** Receives the errors that are not reported to a client. */
  readonly onError: ErrorHandler;
}

/** @param hasDedicatedThread returns whether the recorder's thread has no other urgent work. */
export function createRecorder(dependencies: AgentDependencies, hasDedicatedThread: () => boolean): Recorder {
  const { queues, onError } = dependencies;
  const agentQueues = {
    commands: queues.inbox('to-recorder'),
    replies: new AgentOutbox(queues.proxy('from-recorder')),
  };
  return new Recorder({ ...storageDependencies(dependencies, 'recorder'), hasDedicatedThread }, agentQueues, onError);
}

export function createReplayer(dependencies: AgentDependencies): Replayer {
  const { queues, onError } = dependencies;
  const agentQueues = {
    commands: queues.inbox('to-replayer'),
    replies: new AgentOutbox(queues.proxy('from-replayer')),
  };
  return new Replayer(storageDependencies(dependencies, 'replayer'), agentQueues, onError);
}

/** The dependencies that the recorder and the replayer share. */
function storageDependencies(
  { platform, config, checksums, counters, fileIoCounterIds, wakeFile, tracker }: AgentDependencies,
  agent: 'recorder' | 'replayer',
) {
  const { files, mapper, clock } = platform;
  const fileIo = new FileIoCounters(counters, fileIoCounterIds[agent]);
  const schedule = new Schedule(platform, { ...(tracker && { tracker }) });
  return { files, mapper, clock, counters, fileIo, config, checksum: checksums[agent], wakeFile, schedule };
}

/** Combines the conductor, the recorder and the replayer into one agent, for the single-threaded modes. */
export function createSharedAgent(
  dependencies: AgentDependencies,
  conductor: Agent & { readonly isIdle: boolean },
): Agent {
  const replayer = createReplayer(dependencies);
  const recorder = createRecorder(dependencies, () => conductor.isIdle && !replayer.hasSessions);
  // Agents close in this order. The conductor is last, because it needs the final positions of recordings and replays.
  return new CompositeAgent([recorder, replayer, conductor], conductor.roleName, dependencies.platform);
}

/** A send on these queues wakes the receiving thread, through the wait queue of its `maxCycleTime` counter. */
export function threadQueues(
  memory: RingQueueMemory<ArchiveQueueContents>,
  cycles: ServerCounters['cycles'],
  { wakeFile, counters }: Pick<AgentDependencies, 'wakeFile' | 'counters'>,
): AgentQueues<ArchiveQueueContents> {
  const receiverCounters = {
    'to-recorder': cycles.recorder,
    'to-replayer': cycles.replayer,
    'from-recorder': cycles.conductor,
    'from-replayer': cycles.conductor,
  };
  const waitQueueOf = (name: keyof ArchiveQueueContents): WaitQueue => {
    const counterId = receiverCounters[name]?.maxCycleTime;
    return counterId === undefined ? NO_WAIT_QUEUE : signallingCounterWaitQueue(wakeFile, counters, counterId);
  };
  return new RingQueues<ArchiveQueueContents>(memory, waitQueueOf);
}
