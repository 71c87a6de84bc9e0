// SPDX-License-Identifier: Apache-2.0
/**
 * A complete driver in the calling thread, for simulations. Its agents exchange commands and wake-ups over the queues
 * that normally connect threads. The simulated platform interleaves the agents, as it does for every driver.
 */
import { type Agent, AgentInvoker, CompositeAgent, createRingQueueMemory } from '@aeron/core/internal';
import { DriverConductor } from '../conductor/driver-conductor.ts';
import { probeSocketBuffers } from '../config/socket-buffer-limits.ts';
import { AssembledDriver, createAgent } from '../launch/assembled-driver.ts';
import { createHooks, type MediaDriverOptions, resolveLaunchConfig } from '../launch/media-driver-options.ts';
import { QUEUE_NAMES, type QueueContents, threadQueues } from '../shared/driver-queues.ts';
import type { DriverResources } from '../shared/driver-resources.ts';
import { prepareDirectory } from '../shared/prepare-directory.ts';
import { DriverDiagnostics } from '../status/driver-diagnostics.ts';

/** The interface through which simulations run a driver, one duty cycle at a time. */
export interface SteppedDriver {
  /** Runs one duty cycle of the driver's agents. @returns the amount of work done. */
  invoke(): number;
  close(): Promise<void>;
}

/** Launches a driver whose agents communicate over ring queues. @throws the errors of `MediaDriver.launch`. */
export async function launchWithRingQueues(options: MediaDriverOptions): Promise<SteppedDriver> {
  const launch = resolveLaunchConfig({ ...options, threadingMode: 'INVOKER' });
  const { platform, config } = launch;
  const diagnostics = new DriverDiagnostics(platform.diagnostics, platform.host.pid, config);
  const hooks = createHooks(launch, diagnostics, () => undefined);
  const { logger } = hooks;
  const socketBufferLimits = await probeSocketBuffers(config, { ...platform, logger });
  const directory = await prepareDirectory(platform, config, { logger });
  const setup = { platform, config, hooks, socketBufferLimits, suppliers: {} };
  const driver = new AssembledDriver(
    setup,
    (resources) => new CompositeAgent(agentsOf(resources), undefined, platform),
  );
  driver.open();
  const invoker = new AgentInvoker({ agent: driver.agent, errorHandler: driver.resources.onError });
  invoker.start();
  return {
    invoke: () => invoker.invoke(),
    close: async () => {
      invoker.close();
      driver.close();
      directory.release();
    },
  };
}

function agentsOf(resources: DriverResources): readonly Agent[] {
  const queues = threadQueues(createRingQueueMemory<QueueContents>(QUEUE_NAMES), resources);
  return [
    createAgent('sender', resources, queues),
    createAgent('receiver', resources, queues),
    createAgent('native', resources, queues),
    new DriverConductor(resources, queues),
  ];
}
