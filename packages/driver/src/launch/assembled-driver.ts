// SPDX-License-Identifier: Apache-2.0
/**
 * Creates a driver in the calling thread: files, counters, error handling, and the agents of this thread.
 * launch/start-driver.ts decides which thread that is, and runs the agents.
 *
 * The version in the CnC file is written last, because it tells clients that the driver is ready. The driver's
 * heartbeat field is set to "stopped" only after all agents have closed.
 *
 * @source aeron-driver/MediaDriver
 */
import { type CncFile, DirectoryRegistration } from '@aeron/codecs/internal';
import {
  type Agent,
  BroadcastTransmitter,
  CompositeAgent,
  CountedErrorHandler,
  CountersManager,
  DistinctErrorLog,
  DutyCycleTracker,
  type IdleStrategy,
  isRemoved,
  ManyToOneRingBuffer,
  NS_PER_MS,
  type Platform,
  type SocketBufferLimits,
  ThreadLocalQueues,
  threadWatches,
  WakeFile,
} from '@aeron/core/internal';
import { DriverConductor } from '../conductor/driver-conductor.ts';
import { receiverConfig, senderConfig } from '../config/agent-configs.ts';
import type { DriverConfig } from '../config/driver-config.ts';
import { createLossSupplier } from '../config/loss-settings.ts';
import { hasAgentThreads, threadIdleStrategy } from '../config/thread-settings.ts';
import { allocateResolverCounters } from '../naming/resolver-counters.ts';
import { Receiver } from '../receiver/receiver.ts';
import { createNativeResourceAgent } from '../resources/create-native-resource-agent.ts';
import { createAgentSecurity, createPlainSockets, createSharedSecurity } from '../resources/driver-security.ts';
import { Sender } from '../sender/sender.ts';
import { createCncFile, signalReady, signalShutdown } from '../shared/create-cnc-file.ts';
import type { DriverQueues, QueueContents } from '../shared/driver-queues.ts';
import type { AgentResources, DriverResources } from '../shared/driver-resources.ts';
import type { DriverHooks, DriverSuppliers } from '../shared/driver-suppliers.ts';
import { createStateMemory } from '../shared/state-table.ts';
import { findDriverEvents, logStart } from '../status/driver-events.ts';
import { createLossReportFile, LossReport } from '../status/loss-report.ts';
import { allocateDatagramTransportCounter, allocateLimitCounters, SystemCounters } from '../status/system-counters.ts';

const SHARED_THREAD_NAME = 'aeron-md-shd';

export interface DriverSetup {
  readonly platform: Platform;
  readonly config: DriverConfig;
  readonly hooks: DriverHooks;
  readonly socketBufferLimits: SocketBufferLimits;
  readonly suppliers: DriverSuppliers;
}

export class AssembledDriver {
  /** The agent of this thread: the conductor, or a CompositeAgent of all agents. */
  readonly agent: Agent;
  readonly resources: DriverResources;
  readonly #cnc: CncFile;
  /** Closes the driver's files. */
  readonly #files = new DisposableStack();
  readonly #errorHandler: CountedErrorHandler;
  readonly #directoryRegistration: DirectoryRegistration;
  #stopClockPauseExclusion: (() => void) | undefined;
  #isClosed = false;

  /**
   * Creates the driver's files and the agent of this thread. Clients can't connect until `open` is called. The
   * directory must exist and be empty: see prepare-directory.ts.
   *
   * @param createAgent creates the agent of this thread.
   * @throws AeronError STORAGE_SPACE, FILE_ACCESS, MAPPING.
   */
  constructor(
    { platform, config, hooks, socketBufferLimits, suppliers }: DriverSetup,
    createAgent: (resources: DriverResources) => Agent = createSharedAgent,
  ) {
    const files = this.#files;
    try {
      const cnc = files.adopt(createCncFile(platform, config), (file) => file.close());
      // An open handle of the CnC file, used to detect that the file has been deleted.
      const cncFileHandle = files.adopt(platform.files.open(cnc.path, 'read'), (file) => file.close());
      const lossReport = files.adopt(createLossReportFile(platform.mapper, config), (file) => file.unmap());
      const wakeFile = files.adopt(WakeFile.create(platform, config.aeronDirectoryName), (file) => file?.close());
      const counters = new CountersManager(cnc.countersMetadata, cnc.countersValues, {
        epochClock: platform.clock,
        freeToReuseTimeoutMs: Math.ceil(config.counterFreeToReuseTimeoutNs / NS_PER_MS),
      });
      const systemCounters = new SystemCounters(counters, config);
      systemCounters.get('BYTES_CURRENTLY_MAPPED').set(cnc.length + lossReport.length);
      allocateDatagramTransportCounter(counters, platform.datagrams.name);
      const limitCounters = allocateLimitCounters(counters);
      this.#cnc = cnc;
      this.#directoryRegistration = new DirectoryRegistration(platform);
      this.#errorHandler = new CountedErrorHandler({
        errorLog: new DistinctErrorLog(cnc.errorLog, platform.clock),
        errorCounter: systemCounters.get('ERRORS'),
        delegate: hooks.onError,
        print: (text) => config.fallbackLogger !== 'no_op' && hooks.logger.log('ERROR_LOG_UNAVAILABLE', text),
      });
      this.resources = Object.freeze({
        config,
        platform,
        suppliers,
        toDriver: new ManyToOneRingBuffer(cnc.toDriver),
        toClients: new BroadcastTransmitter(cnc.toClients),
        counters,
        systemCounters,
        limitCounters,
        resolverCounterIds: allocateResolverCounters(counters, config),
        security: createSharedSecurity(platform, config, counters),
        wakeFile,
        stateMemory: createStateMemory(),
        lossReport: new LossReport(lossReport),
        socketBufferLimits,
        events: findDriverEvents(platform),
        onError: this.#errorHandler.onError,
        logger: hooks.logger,
        conductorDutyCycle: new DutyCycleTracker({
          maxCycleTime: systemCounters.get('CONDUCTOR_MAX_CYCLE_TIME'),
          cycleTimeThresholdExceededCount: systemCounters.get('CONDUCTOR_CYCLE_TIME_THRESHOLD_EXCEEDED'),
          cycleTimeThresholdNs: config.conductorCycleThresholdNs,
        }),
        isDirectoryRemoved: () => isRemoved(platform.files, cncFileHandle),
        validateTermination: suppliers.validateTermination ?? hooks.validateTermination,
        onTerminationRequested: hooks.onTerminationRequested,
      });
      this.agent = createAgent(this.resources);
    } catch (error) {
      files.dispose();
      throw error;
    }
  }

  /** Opens the driver to clients. Call this method when all agents exist. */
  open(): void {
    const { config, events, toDriver, platform } = this.resources;
    signalReady(this.#cnc, toDriver, platform.clock);
    this.#directoryRegistration.open(config.aeronDirectoryName);
    this.#stopClockPauseExclusion = platform.clock.excludePauses?.();
    logStart(events);
  }

  /** The idle strategy of this thread. */
  idleStrategy(): IdleStrategy {
    const { config, systemCounters } = this.resources;
    const thread = hasAgentThreads(config) ? 'conductor' : 'shared';
    return threadIdleStrategy(thread, config, systemCounters.get('CONTROLLABLE_IDLE_STRATEGY'));
  }

  /** Releases the files. Call this method instead of `open` if an agent could not be started. */
  discard(): void {
    this.#isClosed = true;
    this.#errorHandler.close();
    this.#files.dispose();
  }

  /** Tells clients that the driver stopped, and releases the files. Call it after all agents closed. Idempotent. */
  close(): void {
    if (this.#isClosed) {
      return;
    }
    this.#isClosed = true;
    const { toDriver, config, platform } = this.resources;
    this.#directoryRegistration.close();
    this.#errorHandler.close();
    this.#stopClockPauseExclusion?.();
    if (!config.dirDeleteOnShutdown) {
      this.#cnc.discardEmptyPages(platform.host.pageSize);
    }
    signalShutdown(this.#cnc, toDriver, this.resources.isDirectoryRemoved?.());
    this.#files.dispose();
  }
}

/** Creates all agents, for the modes in which they share the conductor's thread. @source aeron-driver/MediaDriver */
function createSharedAgent(resources: DriverResources): Agent {
  const name = resources.config.threadNaming === 'new' ? SHARED_THREAD_NAME : undefined;
  const queues = new ThreadLocalQueues<QueueContents>();
  const agents = (['sender', 'receiver', 'native'] as const).map((role) => createAgent(role, resources, queues));
  return new CompositeAgent([...agents, new DriverConductor(resources, queues)], name, resources.platform);
}

// Creates the agents of a driver. Each agent is created in the thread that will run it. Agents in the same thread run
// their duty cycles, and close, in the order given here.

/** The agents other than the conductor. */
export type AgentRole = 'sender' | 'receiver' | 'native';

export function createAgent(role: AgentRole, resources: AgentResources, queues: DriverQueues): Agent {
  const { config, platform, suppliers } = resources;
  const randomInt32 = (): number => platform.host.randomInt32();
  switch (role) {
    case 'sender':
      return new Sender(
        {
          ...networkAgentDependencies(resources),
          endpointLoss: suppliers.sendEndpointLoss ?? createLossSupplier(config, 'Send', randomInt32),
          randomInt32,
          flowControlSupplier: suppliers.flowControl,
          inbox: queues.inbox('to-sender'),
          conductor: queues.proxy('from-sender'),
          config: senderConfig(config),
        },
        config.threadNaming === 'new' ? 'aeron-md-snd' : 'sender',
      );
    case 'receiver':
      return new Receiver(
        {
          ...networkAgentDependencies(resources),
          endpointLoss: suppliers.receiveEndpointLoss ?? createLossSupplier(config, 'Receive', randomInt32),
          inbox: queues.inbox('to-receiver'),
          conductor: queues.proxy('from-receiver'),
          config: receiverConfig(config),
        },
        config.threadNaming === 'new' ? 'aeron-md-rcv' : 'receiver',
      );
    case 'native':
      return createNativeResourceAgent(resources, queues);
  }
}

function networkAgentDependencies(resources: AgentResources) {
  const { platform, counters, stateMemory, events, wakeFile } = resources;
  const { clock, datagrams, mapper } = platform;
  const wake = { wakeFile, watches: threadWatches(platform), wakePipes: platform.wakePipes };
  const sockets = { datagrams, security: createAgentSecurity(resources), plainSockets: createPlainSockets(resources) };
  return { clock, mapper, counterValues: counters.valuesBuffer, stateMemory, events, ...wake, ...sockets };
}
