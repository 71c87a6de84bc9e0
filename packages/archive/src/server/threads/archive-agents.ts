// SPDX-License-Identifier: Apache-2.0
/** The agents beside the conductor, and the queues between them. They run in its thread or in threads of their own. */

import type { Agent, CountersReader, ErrorHandler } from '@aeron/core';
import {
  AgentOutbox,
  type AgentProxy,
  type AgentQueues,
  announcedCounterTopic,
  CompositeAgent,
  type DutyCycleTracker,
  NO_TOPIC,
  type Platform,
  type RingQueueMemory,
  RingQueues,
  Schedule,
  type Topic,
  type WakeFile,
} from '@aeron/core/internal';
import { Recorder } from '../../recorder/recorder.ts';
import type { RecorderCommand, RecorderReply } from '../../recorder/recorder-commands.ts';
import { Replayer } from '../../replayer/replayer.ts';
import type { ReplayerCommand, ReplayerReply } from '../../replayer/replayer-commands.ts';
import { FileIoCounters } from '../../status/file-io-counters.ts';
import type { ArchiveConfig } from '../config/archive-config.ts';
import type { ServerCounters } from '../status/server-counters.ts';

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
  readonly counters: CountersReader;
  readonly fileIoCounterIds: ServerCounters['fileIo'];
  readonly queues: AgentQueues<ArchiveQueueContents>;
  readonly wakeFile: WakeFile | undefined;
  /** For an agent with a thread of its own. */
  readonly tracker?: DutyCycleTracker;
  /** Takes errors that concern no client. */
  readonly onError: ErrorHandler;
}

/** @param hasThreadToItself whether nothing else in its thread is urgent. */
export function createRecorder(
  { platform, config, counters, fileIoCounterIds, queues, wakeFile, tracker, onError }: AgentDependencies,
  hasThreadToItself: () => boolean,
): Agent {
  const { files, mapper, clock } = platform;
  const ends = { commands: queues.inbox('to-recorder'), replies: outbox(queues.proxy('from-recorder')) };
  const fileIo = new FileIoCounters(counters, fileIoCounterIds.recorder);
  return new Recorder(
    {
      files,
      mapper,
      clock,
      counters,
      fileIo,
      config,
      hasThreadToItself,
      wakeFile,
      schedule: new Schedule(platform, { ...(tracker && { tracker }) }),
    },
    ends,
    onError,
  );
}

export function createReplayer({
  platform,
  config,
  counters,
  fileIoCounterIds,
  queues,
  wakeFile,
  tracker,
  onError,
}: AgentDependencies): Replayer {
  const { files, mapper, clock } = platform;
  const ends = { commands: queues.inbox('to-replayer'), replies: outbox(queues.proxy('from-replayer')) };
  const fileIo = new FileIoCounters(counters, fileIoCounterIds.replayer);
  return new Replayer(
    {
      files,
      mapper,
      clock,
      counters,
      fileIo,
      config,
      wakeFile,
      schedule: new Schedule(platform, { ...(tracker && { tracker }) }),
    },
    ends,
    onError,
  );
}

/** All agents as one, for the modes with a single thread. */
export function createSharedAgent(
  dependencies: AgentDependencies,
  conductor: Agent & { readonly isIdle: boolean },
): Agent {
  const replayer = createReplayer(dependencies);
  const recorder = createRecorder(dependencies, () => conductor.isIdle && !replayer.hasSessions);
  // Agents close in this order. The conductor is last, because it needs to know where recordings and replays have
  // ended.
  return new CompositeAgent([recorder, replayer, conductor], conductor.roleName, dependencies.platform);
}

/** The queues between threads. A command wakes its receiver, by the topic of a counter that this agent owns. */
export function threadQueues(
  memory: RingQueueMemory<ArchiveQueueContents>,
  cycles: ServerCounters['cycles'],
  { wakeFile, counters }: Pick<AgentDependencies, 'wakeFile' | 'counters'>,
): AgentQueues<ArchiveQueueContents> {
  const receivers = {
    'to-recorder': cycles.recorder,
    'to-replayer': cycles.replayer,
    'from-recorder': cycles.conductor,
    'from-replayer': cycles.conductor,
  };
  const topicOf = (name: keyof ArchiveQueueContents): Topic => {
    const counterId = receivers[name]?.maxCycleTime;
    return counterId === undefined ? NO_TOPIC : announcedCounterTopic(wakeFile, counters, counterId);
  };
  return new RingQueues<ArchiveQueueContents>(memory, topicOf);
}

/** A command that finds the queue full waits for room. The archive has no counter for this. */
export function outbox<Command>(proxy: AgentProxy<Command>): AgentOutbox<Command> {
  return new AgentOutbox(proxy, () => undefined);
}
