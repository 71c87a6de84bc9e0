// SPDX-License-Identifier: Apache-2.0
/**
 * Assigns the sender, receiver and native-resource agents to threads, and starts the agents in those threads. Each
 * thread maps the files that the conductor's thread has created, and receives everything else through queues in shared
 * memory.
 *
 * @source aeron-driver/MediaDriver
 */
import { CncFile, cncFilePath, SystemCounterId } from '@aeron/codecs/internal';
import {
  type Agent,
  AtomicCounter,
  CompositeAgent,
  CountersManager,
  type Platform,
  type RunningAgent,
  runAgent,
  type ThreadSpec,
  threadPlatform,
  WakeFile,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import { type DriverThread, threadIdleStrategy } from '../config/thread-settings.ts';
import type { ResolverCounterIds } from '../naming/resolver-counters.ts';
import type { SharedSecurity } from '../security/shared-keys.ts';
import { type DriverQueueMemory, threadQueues } from '../shared/driver-queues.ts';
import type { AgentResources } from '../shared/driver-resources.ts';
import type { DriverSuppliers } from '../shared/driver-suppliers.ts';
import { findDriverEvents } from '../status/driver-events.ts';
import { type AgentRole, createAgent } from './assembled-driver.ts';
import { agentThreadModule } from './driver-thread-module.ts';

/** The data shared by all agent threads of a driver. */
export interface SharedThreadData {
  readonly config: DriverConfig;
  readonly queues: DriverQueueMemory;
  readonly stateMemory: SharedArrayBuffer;
  readonly resolverCounterIds: ResolverCounterIds;
  readonly security?: SharedSecurity | undefined;
}

/** The data that one thread is started with. */
export interface AgentThreadData extends SharedThreadData {
  readonly thread: DriverThread;
  /** The agents of the thread, in the order in which their duty cycles run. */
  readonly roles: readonly AgentRole[];
}

interface ThreadDefinition extends Pick<AgentThreadData, 'thread' | 'roles'> {
  readonly classicStyleName: string;
  readonly newName: string;
}

const NATIVE_RESOURCE_THREAD: ThreadDefinition = {
  thread: 'native',
  roles: ['native'],
  classicStyleName: 'aeron-md-nra',
  newName: 'aeron-md-nra',
};

/** The agent threads of each threading mode, in the order in which they are closed. */
const THREADS_BY_MODE: Readonly<Record<'DEDICATED' | 'SHARED_NETWORK', readonly ThreadDefinition[]>> = {
  DEDICATED: [
    { thread: 'sender', roles: ['sender'], classicStyleName: 'sender', newName: 'aeron-md-snd' },
    { thread: 'receiver', roles: ['receiver'], classicStyleName: 'receiver', newName: 'aeron-md-rcv' },
    NATIVE_RESOURCE_THREAD,
  ],
  SHARED_NETWORK: [
    {
      thread: 'network',
      roles: ['sender', 'receiver'],
      classicStyleName: '[sender, receiver]',
      newName: 'aeron-md-net',
    },
    NATIVE_RESOURCE_THREAD,
  ],
};

/** The agent threads for the threading mode DEDICATED or SHARED_NETWORK. */
export function agentThreadSpecs(shared: SharedThreadData): readonly ThreadSpec[] {
  const { threadingMode, threadNaming } = shared.config;
  const rows = threadingMode === 'DEDICATED' ? THREADS_BY_MODE.DEDICATED : THREADS_BY_MODE.SHARED_NETWORK;
  return rows.map(({ thread, roles, classicStyleName, newName }) => {
    const data: AgentThreadData = { ...shared, thread, roles };
    return { name: threadNaming === 'new' ? newName : classicStyleName, module: agentThreadModule(), data };
  });
}

/** Starts the calling thread's agents. @throws AeronError if a file can't be mapped or an agent can't start. */
export function startThreadAgents(
  data: AgentThreadData,
  basePlatform: Platform,
  suppliers: DriverSuppliers,
  { onError, logger }: Pick<AgentResources, 'onError' | 'logger'>,
): RunningAgent {
  const { config, thread, roles, stateMemory, resolverCounterIds } = data;
  const platform = threadPlatform(basePlatform);
  const cnc = new CncFile(platform.mapper.map(cncFilePath(config.aeronDirectoryName), { access: 'read-write' }));
  const counters = new CountersManager(cnc.countersMetadata, cnc.countersValues, {
    epochClock: platform.clock,
  });
  const resources: AgentResources = {
    config,
    platform,
    suppliers,
    counters,
    resolverCounterIds,
    security: data.security,
    stateMemory,
    onError,
    logger,
    wakeFile: WakeFile.open(platform, config.aeronDirectoryName),
    events: findDriverEvents(platform),
  };
  const queues = threadQueues(data.queues, resources);
  const agents = roles.map((role) => createAgent(role, resources, queues));
  const name = config.threadNaming === 'new' ? 'aeron-md-net' : undefined;
  const agent = agents.length === 1 ? (agents[0] as Agent) : new CompositeAgent(agents, name, platform);
  const idleStrategyCounter = new AtomicCounter(cnc.countersValues, SystemCounterId.CONTROLLABLE_IDLE_STRATEGY);
  const idleStrategy = threadIdleStrategy(thread, config, idleStrategyCounter);
  const running = runAgent({ agent, idleStrategy, countsBytes: true, errorHandler: onError }, platform, 'owner');
  // Unmap explicitly. A mapping outlives its thread, and would keep the shared memory in use until the process exits.
  const unmap = (): void => {
    resources.wakeFile?.close();
    cnc.close();
  };
  running.closed.then(unmap, unmap);
  return running;
}
