// SPDX-License-Identifier: Apache-2.0
/**
 * The queues between the agents of a driver.
 *
 *     conductor ──to-native──▶ native-resource agent ──from-native──▶ conductor
 *     conductor ──to-sender──▶ sender ──from-sender──▶ conductor
 *     conductor ──to-receiver──▶ receiver ──from-receiver──▶ conductor
 */

import { type AgentQueues, namedTopic, type RingQueueMemory, RingQueues, type TopicName } from '@aeron/core/internal';
import type { AgentResources } from '../driver-resources.ts';
import type { NativeResourceAnswer, NativeResourceCommand } from '../resources/native-resource-commands.ts';
import { signalStreamWakes } from '../shared-state/stream-wakes.ts';
import type { ConductorCommand, ReceiverCommand, SenderCommand } from './agent-commands.ts';

/** The type of the commands in each queue. */
export interface QueueContents {
  readonly 'to-native': NativeResourceCommand;
  readonly 'from-native': NativeResourceAnswer;
  readonly 'to-sender': SenderCommand;
  readonly 'from-sender': ConductorCommand;
  readonly 'to-receiver': ReceiverCommand;
  readonly 'from-receiver': ConductorCommand;
}

export const QUEUE_NAMES: readonly (keyof QueueContents)[] = [
  'to-native',
  'from-native',
  'to-sender',
  'from-sender',
  'to-receiver',
  'from-receiver',
];

export type DriverQueues = AgentQueues<QueueContents>;
export type DriverQueueMemory = RingQueueMemory<QueueContents>;

const RECEIVING_AGENTS: Readonly<Record<keyof QueueContents, TopicName>> = {
  'to-native': 'native',
  'from-native': 'conductor',
  'to-sender': 'sender',
  'from-sender': 'conductor',
  'to-receiver': 'receiver',
  'from-receiver': 'conductor',
};

/** The queues between threads. From now on commands and streams wake the thread that they are for. */
export function threadQueues(memory: DriverQueueMemory, { stateMemory, wakeFile }: AgentResources): DriverQueues {
  signalStreamWakes(stateMemory, wakeFile);
  return new RingQueues<QueueContents>(memory, (name) => namedTopic(wakeFile, RECEIVING_AGENTS[name]));
}
