// SPDX-License-Identifier: Apache-2.0
/** Assembles a driver for the calling thread: all agents, or only the conductor if the other agents have their own threads. */
import { AgentThreads, createRingQueueMemory, type Server } from '@aeron/core/internal';
import { QUEUE_NAMES, type QueueContents, threadQueues } from '../agents/driver-queues.ts';
import { AssembledDriver, type DriverSetup } from '../assembled-driver.ts';
import { DriverConductor } from '../conductor/driver-conductor.ts';
import { hasAgentThreads } from '../config/thread-settings.ts';
import { agentThreadPlans } from './agent-thread.ts';

/**
 * Resolves when all other agents run and clients can connect.
 *
 * @throws AeronError if the driver's files can't be created or an agent can't start.
 */
export async function assembleDriverServer(setup: DriverSetup): Promise<Server> {
  if (!hasAgentThreads(setup.config)) {
    return openServer(new AssembledDriver(setup));
  }
  const queues = createRingQueueMemory<QueueContents>(QUEUE_NAMES);
  const driver = new AssembledDriver(
    setup,
    (resources) => new DriverConductor(resources, threadQueues(queues, resources)),
  );
  const { config, stateMemory, resolverCounterIds, security, onError, notice } = driver.resources;
  const plans = agentThreadPlans({ config, queues, stateMemory, resolverCounterIds, security });
  try {
    return openServer(driver, await AgentThreads.start(setup.platform, plans, onError, notice));
  } catch (error) {
    driver.discard();
    throw error;
  }
}

function openServer(driver: AssembledDriver, threads?: AgentThreads): Server {
  driver.open();
  return {
    agent: driver.agent,
    idleStrategy: driver.idleStrategy(),
    countsBytes: true,
    threads,
    onError: driver.resources.onError,
    close: () => driver.close(),
  };
}
