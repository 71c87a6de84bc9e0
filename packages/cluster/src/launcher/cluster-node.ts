// SPDX-License-Identifier: Apache-2.0
/**
 * A node of a cluster in a process that does nothing else, or only some of its parts. See ADR 50.
 *
 *     calling thread: media driver ─▶ archive ─▶ consensus module ─▶ a worker thread for each service
 *
 * @source aeron-cluster/ClusteredMediaDriver
 */

import { Archive } from '@aeron/archive';
import { archiveSettings } from '@aeron/archive/internal';
import { type Agent, ConfigurationError, type ErrorHandler } from '@aeron/core';
import {
  type AgentInvoker,
  type ComponentLogger,
  createIdleStrategy,
  hasImportedConfigured,
  type Job,
  localUserDefaults,
  NS_PER_MS,
  nodePlatform,
  type Platform,
  preferArenas,
  realTime,
  resolveSettings,
  runAgent,
  Schedule,
  type ScheduleDependencies,
  type ThreadPlatform,
  threadPlatform,
  withFields,
} from '@aeron/core/internal';
import { MediaDriver } from '@aeron/driver';
import { platformOptions, resolveDriverConfig } from '@aeron/driver/internal';
import { AddressCheck, memberEndpoints } from '../config/address-check.ts';
import { resolveConsensusModuleConfig } from '../config/consensus-module-config.ts';
import { directorySettings } from '../config/directory-settings.ts';
import { storedMembers } from '../files/member-record.ts';
import { planConsensusModule } from '../module/base/consensus-module-options.ts';
import { ConsensusModule } from '../module/consensus-module.ts';
import { mayOpenArchivePort } from './archive-port.ts';
import {
  type NodeSources,
  rejectNewerFileFormats,
  SNAPSHOT_DEFAULTS,
  withDefaults,
  withNodeDefaults,
} from './node-defaults.ts';
import { type Reloadable, ReloadablePart } from './reloading.ts';
import { ServiceThread } from './service-thread.ts';
import { sharedLogMapper } from './shared-log-mapper.ts';
import {
  type Component,
  closeInReverse,
  flushBeforeClose,
  ignoreCleanExit,
  startComponents,
  startRestartable,
} from './start-parts.ts';

export const NODE_PARTS = ['driver', 'archive', 'module', 'service'] as const;

export type NodePart = (typeof NODE_PARTS)[number];

export const SINGLE_THREAD_DEFAULTS = {
  'aeron.threading.mode': 'INVOKER',
  'aeron.archive.threading.mode': 'INVOKER',
  // An idle driver may delay heartbeats by this long to batch them, because each heartbeat wakes up a peer.
  'aeron.driver.dormant.park.period': '50ms',
} as const;

/**
 * After a leadership transfer, the former leader keeps running as a follower for this long before it closes. The quorum
 * may need that member until the other followers have joined the new log.
 */
export const FOLLOW_AFTER_TRANSFER_MS = 300;

export interface ClusterNodeOptions {
  /** The components to run in this process. A component that is left out runs in another process. */
  readonly parts: readonly NodePart[];
  readonly sources: NodeSources;
  /** The service modules, in the order of their service ids. If empty, the module comes from the settings. */
  readonly serviceModules: readonly string[];
  /** URL of bin/service-thread. */
  readonly serviceThreadModule: string;
  /** Receives the errors of driver, archive and consensus module. */
  readonly errorHandler?: ErrorHandler | undefined;
  /** Receives the log messages and the errors of all components. */
  readonly logger: ComponentLogger;
  /** Aborts the launch while a new member is waiting for its cluster. */
  readonly signal?: AbortSignal;
  /** Awaited before each start of the consensus module, so that services in another thread can restart with it. */
  readonly beforeModuleStart?: () => Promise<void>;
  /** Called each second while `close` waits for its snapshot, which has a timeout of its own. */
  readonly duringLastSnapshot?: () => void;
}

export interface RunningNode extends Component {
  /** Transfers leadership ahead of `close`, which then does not retry the transfer. It never rejects. */
  prepareClose(): Promise<void>;
}

/**
 * Launches the components one after the other. When one component exits, the others are closed. On `close`, a leader
 * first transfers leadership, and a sole voter takes a snapshot.
 *
 * @throws any error from the components.
 */
export async function launchNode(options: ClusterNodeOptions): Promise<RunningNode & Reloadable> {
  preferArenas();
  const node = new NodeLauncher(options);
  const parts = await startComponents(node.starts());
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= closeInReverse(parts);
    return closing;
  };
  const closed = Promise.race(parts.map((part) => part.closed)).finally(close);
  closed.catch(() => undefined); // the caller may attach its handler later
  let transfer: Promise<void> | undefined;
  const prepareClose = async (): Promise<void> => {
    // On a follower, `transfer` stays undefined, so `close` can still transfer leadership if the member is elected.
    transfer ??= closing ?? node.transferLeadership();
    await transfer;
  };
  return {
    closed,
    prepareClose,
    close: () =>
      closing ??
      prepareClose()
        .then(() => node.takeLastSnapshot())
        .then(close),
    canReload: node.canReload,
    prepareLoad: () => node.prepareLoad(),
    unload: () => node.unload(),
    load: () => node.load(),
  };
}

/**
 * Aligns timers to the wall clock, so that all members wake up at the same time, when each other's heartbeats arrive.
 * Clients don't align their timers, because thousands of them would then send simultaneously.
 */
export function alignTimers({ clock, watches }: ThreadPlatform, epochMs: number): void {
  const nanoTimeOriginMs = epochMs - clock.nanoTime() / NS_PER_MS;
  watches.timerPhaseNs = Math.round((nanoTimeOriginMs % 1000) * NS_PER_MS);
}

/** The member id for log messages written before the consensus module has confirmed it. */
function expectedMemberId(sources: NodeSources, platform: Platform): number | undefined {
  const { clusterDirectoryName, clusterMemberId, join } = resolveConsensusModuleConfig(sources, platform);
  try {
    return storedMembers(platform.files, clusterDirectoryName).memberId;
  } catch {
    // The directory is new or corrupt, which the consensus module handles later.
    return join.length === 0 ? clusterMemberId : undefined;
  }
}

class NodeLauncher implements Reloadable {
  readonly #options: ClusterNodeOptions;
  readonly #sources: NodeSources;
  readonly #platform: ThreadPlatform;
  /** Whether this thread invokes the driver. If so, incoming datagrams wake the thread. */
  readonly #invokesDriver: boolean;
  readonly #invokesArchive: boolean;
  /** Undefined if the driver runs in another process. */
  readonly #hasKeys: boolean | undefined;
  readonly #agent: NodeAgent;
  /** Handles the errors that no component has logged. */
  readonly #onError: ErrorHandler;
  /**
   * The consensus module and the services, as one restartable unit. Only services in this process are restarted with
   * the module. Services in another process exit with their consensus module, and need a supervisor to restart them.
   */
  readonly #reloadableMember = new ReloadablePart(() => startRestartable(() => this.#memberStartFunctions()));
  #module: ConsensusModule | undefined;
  /** Whether the module was the leader when it was unloaded, and has not started again since. */
  #wasLeader = false;
  /** Worker threads that were started in advance for the next service reload, by service index. */
  readonly #prestartedThreads = new Map<number, ServiceThread>();
  /** The indexes of this process's services that take snapshots. Services start before the consensus module. */
  readonly #snapshottingServiceIndexes = new Set<number>();

  constructor(options: ClusterNodeOptions) {
    this.#options = options;
    this.#onError = options.logger.errorHandlerFor(options);
    this.#sources = withDefaults(this.#hasPart('archive') ? withNodeDefaults(options.sources) : options.sources, {
      ...(this.#hasPart('module') && SINGLE_THREAD_DEFAULTS),
      'aeron.cluster.service.count': String(Math.max(1, options.serviceModules.length)),
    });
    const driver = this.#hasPart('driver') ? resolveDriverConfig(this.#sources, nodePlatform()) : undefined;
    this.#invokesDriver = driver?.threadingMode === 'INVOKER';
    this.#hasKeys = driver && driver.securityKeyFile !== undefined;
    this.#invokesArchive =
      this.#hasPart('archive') && resolveSettings(archiveSettings, this.#sources).threadingMode === 'INVOKER';
    if ((this.#invokesDriver || this.#invokesArchive) && !this.#hasPart('module')) {
      throw new ConfigurationError(
        withFields`threading mode INVOKER requires the "module" part, because the consensus module then polls the driver or the archive: parts=${options.parts.join()}`,
      );
    }
    const { fileAccess } = resolveSettings(directorySettings, this.#sources);
    const platform = nodePlatform({ ...(driver && platformOptions(driver)), fileAccess });
    if (this.#hasPart('archive')) {
      rejectNewerFileFormats(platform.files, this.#sources);
    }
    if (this.#hasPart('module')) {
      options.logger.memberId = expectedMemberId(this.#sources, platform);
    }
    const mapper = this.#invokesDriver ? sharedLogMapper(platform) : platform.mapper;
    this.#platform = threadPlatform({ ...platform, mapper });
    alignTimers(this.#platform, realTime.originMs + realTime.nowMs());
    this.#agent = new NodeAgent(this.#platform);
  }

  /** The functions that start the components, in order. The components close in reverse order. */
  starts(): readonly (() => Promise<Component>)[] {
    return [
      ...(this.#hasPart('module') ? [() => this.#startNodeAgent()] : []),
      ...(this.#hasPart('driver') ? [() => this.#startDriver()] : []),
      ...(this.#hasPart('archive') ? [() => this.#startArchive()] : []),
      () => this.load().then(() => this.#reloadableMember),
    ];
  }

  /**
   * Whether the services can be reloaded in this process. They can't if this thread imported application code, such as
   * an authenticator, because that code would not be reloaded. Nor can they with `deleteClusterOnStart`, which would
   * delete the cluster directory while the archive keeps running.
   */
  get canReload(): boolean {
    return this.#module?.config.deleteClusterOnStart === false && !hasImportedConfigured();
  }

  prepareLoad(): void {
    for (let index = 0; index < this.#serviceCount; index++) {
      this.#prestartedThreads.set(index, this.#prestartedThreads.get(index) ?? this.#newServiceThread(index, true));
    }
  }

  unload(): Promise<void> {
    this.#wasLeader = this.#module?.isLeader === true;
    this.#agent.needsEventLoop = true;
    return this.#reloadableMember.unload();
  }

  load(): Promise<void> {
    return this.#reloadableMember.load();
  }

  /**
   * The functions that start the services and then the consensus module. The module starts last so that it closes
   * first. Otherwise it would mistake a service's exit for a failure.
   */
  #memberStartFunctions(): readonly (() => Promise<Component>)[] {
    this.#agent.needsEventLoop = true;
    this.#snapshottingServiceIndexes.clear();
    return [
      ...Array.from({ length: this.#serviceCount }, (_, index) => () => this.#startService(index)),
      ...(this.#hasPart('module') ? [() => this.#startModule()] : []),
    ];
  }

  /** Transfers leadership before a shutdown, and logs a failure. @returns undefined if no transfer is needed. */
  transferLeadership(): Promise<void> | undefined {
    const module = this.#module;
    if (module?.isLeader === true && module.config.leadershipTransferOnSignal && module.hasTransferee) {
      return module.transferLeadership().then(
        () => realTime.sleep(FOLLOW_AFTER_TRANSFER_MS),
        (error: Error) =>
          this.#options.logger.log('STOPPING', `the leader is stopping without a successor: ${error.message}`),
      );
    }
    return undefined;
  }

  /**
   * A sole voter has no other member to copy from if edited code can't replay its log. A member that accepts changed
   * code is meant to replay it, and one without automatic snapshots may not be able to restore its state from one.
   */
  async takeLastSnapshot(): Promise<void> {
    const module = this.#module;
    if (module?.isLeader !== true || module.hasTransferee || module.config.acceptsChangedCode) {
      return;
    }
    const { snapshotIntervalNs, snapshotLogBytes, snapshotReplayTimeNs } = module.config;
    if (snapshotIntervalNs > 0 || snapshotLogBytes > 0 || snapshotReplayTimeNs > 0) {
      const timer = realTime.setInterval(() => this.#options.duringLastSnapshot?.(), 1000);
      await module.takeLastSnapshot().catch((error: Error) => {
        this.#options.logger.log('STOPPING', `the member is stopping without a snapshot: ${error.message}`);
      });
      realTime.clearInterval(timer);
    }
  }

  #hasPart(part: NodePart): boolean {
    return this.#options.parts.includes(part);
  }

  /** The number of services in this process. */
  get #serviceCount(): number {
    return this.#hasPart('service') ? Math.max(1, this.#options.serviceModules.length) : 0;
  }

  get #commonOptions() {
    const { errorHandler, logger } = this.#options;
    return { ...this.#sources, logger, ...(errorHandler && { errorHandler }) };
  }

  async #startNodeAgent(): Promise<Component> {
    const config = resolveConsensusModuleConfig(this.#sources, this.#platform);
    const idleStrategy = createIdleStrategy(config.idleStrategy, { initArgs: config.idleStrategyInitArgs });
    return runAgent({ agent: this.#agent, idleStrategy, errorHandler: this.#onError }, this.#platform, 'owner');
  }

  async #startDriver(): Promise<Component> {
    const options = { ...this.#commonOptions, ...withDefaults(this.#sources, localUserDefaults(this.#sources)) };
    if (!this.#invokesDriver) {
      return MediaDriver.launch(options);
    }
    const driver = await MediaDriver.launch({ ...options, platform: this.#platform });
    this.#agent.add('driver', driver.invoker);
    return flushBeforeClose(driver, driver.invoker);
  }

  /** Starts the archive. If it can't bind, logs the address errors that the consensus module would have reported. */
  async #startArchive(): Promise<Component> {
    const config = resolveConsensusModuleConfig(this.#sources, this.#platform);
    const { files } = this.#platform;
    const isPortOpen = await mayOpenArchivePort({ sources: this.#sources, config, files, hasKeys: this.#hasKeys });
    const addresses = new AddressCheck(memberEndpoints(config), this.#platform);
    try {
      return await this.#launchArchive(config.member.archiveEndpoint, isPortOpen);
    } catch (error) {
      addresses.explainFailure(this.#options.logger);
      throw error;
    }
  }

  async #launchArchive(endpoint: string, isPortOpen: boolean): Promise<Component> {
    const options = {
      ...this.#commonOptions,
      controlChannel: `aeron:udp?endpoint=${endpoint}`,
      ...(!isPortOpen && { controlChannelEnabled: false }),
      failsWithoutDriver: true,
    };
    if (!this.#invokesArchive) {
      return Archive.launch(options);
    }
    const archive = await Archive.launch({ ...options, platform: this.#platform });
    this.#agent.add('archive', archive.invoker);
    return archive;
  }

  async #startModule(): Promise<Component> {
    await this.#options.beforeModuleStart?.();
    // The snapshot defaults apply only if all services run in this process and take snapshots. A service in another
    // process may be a Java application, whose snapshots can be empty without any indication.
    const { join, serviceCount } = resolveConsensusModuleConfig(this.#sources, this.#platform);
    const takesSnapshots = serviceCount > 0 && this.#snapshottingServiceIndexes.size === serviceCount;
    const plan = await planConsensusModule({
      ...this.#commonOptions,
      ...withDefaults(this.#sources, takesSnapshots ? SNAPSHOT_DEFAULTS : {}),
      ...(join.length > 0 && this.#options.signal && { signal: this.#options.signal }),
      platform: this.#platform,
      callingThread: 'invoked',
    });
    // Skip the bootstrap delay if this member was leader just before the reload, because its data can't be outdated.
    const bootstrapDelayNs = this.#wasLeader ? 0 : plan.config.bootstrapDelayNs;
    this.#wasLeader = false;
    const module = await ConsensusModule.launchPlanned({ ...plan, config: { ...plan.config, bootstrapDelayNs } });
    this.#agent.add('module', module.invoker);
    this.#module = module;
    return module;
  }

  #newServiceThread(index: number, isSpare: boolean): ServiceThread {
    const { serviceModules, serviceThreadModule, logger } = this.#options;
    const serviceModule = serviceModules[index];
    const options = {
      ...this.#sources,
      ...(serviceModule !== undefined && { serviceModule }),
      ...(serviceModules.length > 1 && { serviceId: index }),
    };
    return new ServiceThread(this.#platform, serviceThreadModule, { options, isSpare }, logger);
  }

  async #startService(index: number): Promise<Component> {
    const prestartedThread = this.#prestartedThreads.get(index);
    this.#prestartedThreads.delete(index);
    const thread = await (prestartedThread ?? this.#newServiceThread(index, false)).start();
    if (thread.info === true) {
      this.#snapshottingServiceIndexes.add(index);
    }
    return this.#hasPart('module') ? ignoreCleanExit(thread) : thread;
  }
}

// Runs the components of a node in one thread, as stages of one schedule. So a message goes from the socket to the log,
// to disk and into a position report without a context switch, and a component without work is not run.

const STAGES = { driver: 0, archive: 1, module: 2 };
/**
 * While the consensus module has a backlog, it runs up to this many duty cycles in a row. The driver and the archive
 * then get larger batches, which need fewer system calls.
 */
const MAX_MODULE_CYCLES_IN_A_ROW = 16;
const MIN_BACKLOG_WORK_COUNT = 10;

export class NodeAgent implements Agent {
  readonly roleName = 'cluster-node';
  readonly schedule: Schedule;
  /** Whether the event loop must keep running, as it must while the components start. */
  needsEventLoop = true;

  constructor(dependencies: ScheduleDependencies) {
    this.schedule = new Schedule(dependencies);
  }

  /**
   * Adds a component, which runs until its agent closes. The consensus module runs last, and can be re-added once
   * closed.
   */
  add(part: keyof typeof STAGES, invoker: AgentInvoker): void {
    const cycles = part === 'module' ? MAX_MODULE_CYCLES_IN_A_ROW : 1;
    const doWork = (): number => {
      let total = 0;
      for (let i = 0, count = MIN_BACKLOG_WORK_COUNT; i < cycles && count >= MIN_BACKLOG_WORK_COUNT; i++) {
        count = invoker.invoke();
        total += count;
      }
      if (total === 0 && invoker.isClosed) {
        job.close();
      }
      return total;
    };
    const job: Job = this.schedule.add({ doWork }, { stage: STAGES[part], inner: invoker.agent.schedule });
    this.needsEventLoop &&= part !== 'module';
  }

  doWork(): number {
    return this.schedule.doWork();
  }
}
