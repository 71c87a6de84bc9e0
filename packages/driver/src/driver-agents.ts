// SPDX-License-Identifier: Apache-2.0
/**
 * Creates the agents of a driver. Each agent is created in the thread that will run it. Agents in the same thread run their duty cycles, and
 * close, in the order given here.
 */
import { type Agent, ThreadLocalQueues, threadWatches } from '@aeron/core/internal';
import type { DriverQueues, QueueContents } from './agents/driver-queues.ts';
import { DriverConductor } from './conductor/driver-conductor.ts';
import { receiverConfig, senderConfig } from './config/agent-configs.ts';
import type { AgentResources, DriverResources } from './driver-resources.ts';
import { receiveEndpointLoss, sendEndpointLoss } from './loss/endpoint-loss.ts';
import { Receiver } from './receiver/receiver.ts';
import { createNativeResourceAgent } from './resources/create-native-resource-agent.ts';
import { createAgentSecurity } from './security/driver-security.ts';
import { Sender } from './sender/sender.ts';

/** The agents beside the conductor. */
export type AgentRole = 'sender' | 'receiver' | 'native';

/** Agents that share one thread with the conductor. @source aeron-driver/MediaDriver */
export function createDriverAgents(resources: DriverResources): readonly Agent[] {
  const queues = new ThreadLocalQueues<QueueContents>();
  return [
    createAgent('sender', resources, queues),
    createAgent('receiver', resources, queues),
    createAgent('native', resources, queues),
    new DriverConductor(resources, queues),
  ];
}

export function createAgent(role: AgentRole, resources: AgentResources, queues: DriverQueues): Agent {
  switch (role) {
    case 'sender':
      return createSender(resources, queues);
    case 'receiver':
      return createReceiver(resources, queues);
    case 'native':
      return createNativeResourceAgent(resources, queues);
  }
}

function createSender(resources: AgentResources, queues: DriverQueues): Sender {
  const { config, platform, suppliers } = resources;
  return new Sender(
    {
      ...networkPorts(resources),
      endpointLoss: suppliers.sendEndpointLoss ?? sendEndpointLoss(config, () => platform.host.randomInt32()),
      security: createAgentSecurity(resources),
      flowControlSupplier: suppliers.flowControl,
      inbox: queues.inbox('to-sender'),
      conductor: queues.proxy('from-sender'),
      config: senderConfig(config),
    },
    config.threadNaming === 'new' ? 'aeron-md-snd' : 'sender',
  );
}

function createReceiver(resources: AgentResources, queues: DriverQueues): Receiver {
  const { config, platform, suppliers } = resources;
  return new Receiver(
    {
      ...networkPorts(resources),
      endpointLoss: suppliers.receiveEndpointLoss ?? receiveEndpointLoss(config, () => platform.host.randomInt32()),
      security: createAgentSecurity(resources),
      inbox: queues.inbox('to-receiver'),
      conductor: queues.proxy('from-receiver'),
      config: receiverConfig(config),
    },
    config.threadNaming === 'new' ? 'aeron-md-rcv' : 'receiver',
  );
}

function networkPorts({ platform, counters, stateMemory, events, wakeFile }: AgentResources) {
  const { clock, datagrams, mapper } = platform;
  const waking = { wakeFile, watches: threadWatches(platform), doorbells: platform.doorbells };
  return { clock, datagrams, mapper, counterValues: counters.valuesBuffer, stateMemory, events, ...waking };
}
