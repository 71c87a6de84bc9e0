// SPDX-License-Identifier: Apache-2.0
/** The API with which a test script controls a simulation: nodes, network, clients and time. */

import { formatVersion } from '@aeron/codecs/internal';
import {
  AeronError,
  checkArgument,
  checkOptions,
  type Duration,
  Expect,
  NS_PER_MS,
  rejectOnThrow,
  toMilliseconds,
} from '@aeron/core/internal';
import {
  formatErrorForTrace,
  invokeWithSyncLimit,
  type MemoryPool,
  PolledAgent,
  type SeededRandom,
  type SimulatedHost,
  type SimulatedWorld,
  type Timeline,
  testLogger,
  wakeDrivenPlatform,
} from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { ClusterClient } from '../../client/cluster-client.ts';
import type { ClusterConnectOptions } from '../../client/cluster-client-options.ts';
import { type ClusterMember, formatClusterMembers, formatIngressEndpoints } from '../../config/cluster-members.ts';
import { parseVersion } from '../../config/snapshot-versions.ts';
import { planMembers } from '../../launcher/port-plan.ts';
import { ControlToggle } from '../../module/base/control-toggle.ts';
import type { ClusteredService } from '../../service/clustered-service.ts';
import { AppliedEntries } from './applied-entries.ts';
import { EXPECT_FAULT_NAME, FAULTS, type FaultName, type FaultOptions, runFaults } from './random-faults.ts';
import { type NodeSetup, SimulatedNode } from './simulated-node.ts';
import {
  APP_VERSION_PROPERTY,
  appVersionIn,
  type ModuleFactory,
  RELEASE_OPTIONS,
  type Release,
  SIMULATION_PROPERTIES,
} from './simulation-options.ts';

/** The options of `simulate`. */
export interface SimulationOptions<Service extends ClusteredService = ClusteredService> extends Release<Service> {
  /**
   * An earlier release, with which the members start. Without a script, the members are upgraded to `service` during
   * the faults. The upgrade is rolling if the major and minor versions match, and otherwise follows a cluster shutdown.
   * A script must call `deploy` to upgrade a member.
   */
  readonly upgradeFrom?: Release<Service> | undefined;
  /**
   * Creates the user's code that runs inside a consensus module. It is called for each start of each node. If it
   * returns an extension, `service` must be an empty list. The returned `appVersionValidator` also applies to the
   * services.
   */
  readonly module?: ModuleFactory | undefined;
  /** Number of members, from 1 to 9; default 3. */
  readonly nodes?: number;
  /** The seed for all randomness; default 1. */
  readonly seed?: number;
  /**
   * Settings for drivers, archives, consensus modules and services, by their property names. Set a property to
   * undefined to use the default of a real node.
   */
  readonly properties?: Readonly<Record<string, string | undefined>>;
  /** Whether a node may exit with an error without failing the simulation; default false. */
  readonly allowsNodeFailures?: boolean;
  /**
   * Whether a callback of a service may throw without failing the simulation. A real cluster continues after such an
   * error. Default: `allowsNodeFailures`.
   */
  readonly allowsServiceErrors?: boolean;
  /**
   * Whether the simulation fails if a service acts differently on two members; default true. The log entries that the
   * members receive are compared in any case.
   */
  readonly checksDeterminism?: boolean;
  /** Virtual time after which the simulation fails; default 10 minutes. */
  readonly timeLimitMs?: Duration;
  /** Virtual time per duty cycle; default 1 ms. A longer step models slow machines, and speeds up runs under load. */
  readonly stepMs?: Duration;
  /** Called before the nodes start, for example to put key files on their hosts. */
  readonly prepare?: ((cluster: SimulatedCluster) => void) | undefined;
  /** Receives each line of the trace when it is written. */
  readonly log?: (line: string) => void;
  /** @internal Lets a series of simulations use the same memory. */
  readonly memory?: MemoryPool;
  /** @internal Runs the agents in a fixed order, for tests that count steps. */
  readonly hasFixedOrder?: boolean;
  /** @internal Whether to record and compare service actions; default true. Turn it off to count CPU instructions. */
  readonly observesServices?: boolean;
}

const CLIENT_HOST = 'clients';
const EXPECT_NODE = Expect.object('a cluster node', 'host', 'disk');
const EXPECT_NODE_OR_CLIENTS = Expect.either(EXPECT_NODE, Expect.oneOf(CLIENT_HOST));
const EXPECT_DELAY_MS = Expect.number(0, Number.MAX_SAFE_INTEGER);
const POLL_INTERVAL_MS = 100;
const DEFAULT_WAIT_TIMEOUT_MS = 60_000;

/** A cluster in virtual time. Time passes whenever the script waits for the cluster or for one of its clients. */
export class SimulatedCluster<Service extends ClusteredService = ClusteredService> {
  /** Random numbers that are derived from the seed. */
  readonly random: SeededRandom;
  /** @internal */
  readonly world: SimulatedWorld;
  readonly #timeline: Timeline;
  readonly #setup: NodeSetup;
  readonly #nodes: SimulatedNode<Service>[];
  /** The most recently deployed release. Nodes from `addNode` start with this release. */
  #release: Release<Service>;
  #clientDriver: Promise<unknown> | undefined;

  /** @internal */
  constructor(timeline: Timeline, options: SimulationOptions<Service>) {
    const {
      service,
      nodes = 3,
      allowsNodeFailures = false,
      allowsServiceErrors = allowsNodeFailures,
      checksDeterminism = true,
      observesServices = true,
    } = options;
    const hostNames = Array.from({ length: nodes }, (_, id) => `node${id}`);
    const members = planMembers(hostNames);
    const services = [service].flat().map((_, serviceId) => ({
      appliedEntries: new AppliedEntries(serviceId, checksDeterminism, (error) => timeline.fail(error)),
    }));
    const settings = Object.entries({ ...SIMULATION_PROPERTIES, ...options.properties });
    const properties = {
      ...Object.fromEntries(settings.filter(([, value]) => value !== undefined)),
      'aeron.cluster.members': formatClusterMembers(members),
      'aeron.cluster.service.count': String(services.length),
    };
    this.world = timeline.world;
    this.random = timeline.world.random;
    this.#timeline = timeline;
    this.#setup = {
      timeline,
      properties,
      services,
      module: options.module,
      allowsNodeFailures,
      allowsServiceErrors,
      observesServices,
    };
    this.#nodes = hostNames.map((hostName, id) => new SimulatedNode(id, hostName, this.#setup));
    this.#release = { service, appVersion: options.appVersion };
    this.#validateRelease('options', this.#release);
    if (options.upgradeFrom !== undefined) {
      this.#validateRelease('upgradeFrom', options.upgradeFrom);
      this.#release = options.upgradeFrom;
    }
    for (const node of this.#nodes) {
      this.#installRelease(node, this.#release);
    }
  }

  /** The initial members by their ids, and then the nodes that were added. */
  get nodes(): readonly SimulatedNode<Service>[] {
    return this.#nodes;
  }

  /**
   * Adds a machine whose member joins the cluster when it is started. The member sends its join request to all other
   * nodes. They accept that request if they are configured with
   * `aeron.cluster.authorisation.service.supplier=ALLOW_ALL`.
   */
  addNode(options: { readonly standby?: boolean } = {}): SimulatedNode<Service> {
    checkOptions('options', options, { standby: Expect.boolean });
    const { standby = false } = options;
    const id = this.#nodes.length;
    const join = this.#members.map(({ ingressEndpoint }) => ingressEndpoint).join();
    const node = new SimulatedNode<Service>(id, `node${id}`, this.#setup);
    this.#nodes.push(node);
    this.#installRelease(node, this.#release);
    Object.assign(node.properties, {
      'aeron.cluster.members': formatClusterMembers(this.#members.slice(id)),
      'aeron.cluster.join': join,
      'aeron.cluster.standby': String(standby),
    });
    return node;
  }

  get #members(): readonly ClusterMember[] {
    return planMembers(this.#nodes.map(({ host }) => host.name));
  }

  /**
   * Virtual time since the simulation started, in ms. It differs from the `nowMs` that handlers see, which is the
   * leader's time since the Unix epoch.
   */
  get nowMs(): number {
    return this.#timeline.nowMs;
  }

  /** Number of log entries that the service with id 0 has applied. */
  get entryCount(): number {
    return this.#setup.services[0]?.appliedEntries.entryCount ?? 0;
  }

  /**
   * The leader of the latest leadership term, or undefined if there is none. A leader that is partitioned from the
   * other members counts as a leader until it detects the partition.
   */
  get leader(): SimulatedNode<Service> | undefined {
    return this.nodes
      .filter(({ role }) => role === 'LEADER')
      .sort((a, b) => b.leadershipTermId - a.leadershipTermId)[0];
  }

  /** Waits until a member is the leader. @throws AeronError TIMEOUT after a minute of virtual time. */
  async awaitLeader(): Promise<SimulatedNode<Service>> {
    await this.#wait('a leader', () => this.leader !== undefined);
    return this.leader as SimulatedNode<Service>;
  }

  /**
   * Advances virtual time by at least `durationMs`, for example to let a fault last. To wait for an outcome, use
   * `until`. The promise never rejects, because a failure that the simulation finds in the meantime aborts the run.
   */
  advance(durationMs: Duration): Promise<void> {
    return this.throughout(durationMs, () => undefined);
  }

  /**
   * Advances virtual time by `durationMs`, and calls `check` after each step. Use it to show that something does not
   * happen for a while.
   *
   * @throws any error from `check`.
   */
  throughout(durationMs: Duration, check: () => void): Promise<void> {
    return rejectOnThrow(() => {
      checkArgument('durationMs', durationMs, Expect.duration);
      checkArgument('check', check, Expect.function);
      const endMs = this.nowMs + toMilliseconds('durationMs', durationMs);
      return this.#timeline.when(() => {
        check();
        return this.nowMs >= endMs;
      });
    });
  }

  /** Waits for a condition. @param limitMs virtual time; default one minute. @throws AeronError TIMEOUT. */
  until(condition: () => boolean, limitMs?: Duration): Promise<void> {
    return rejectOnThrow(() => {
      checkArgument('condition', condition, Expect.function);
      checkArgument('limitMs', limitMs, Expect.optional(Expect.timeout));
      return this.#wait(String(condition), condition, toMilliseconds('limitMs', limitMs));
    });
  }

  /** Like `until`, for a condition that queries the cluster. It is tested every 100 ms. @throws AeronError TIMEOUT. */
  async poll(condition: () => Promise<boolean>, limitMs: Duration = DEFAULT_WAIT_TIMEOUT_MS): Promise<void> {
    checkArgument('condition', condition, Expect.function);
    checkArgument('limitMs', limitMs, Expect.timeout);
    const endMs = this.nowMs + toMilliseconds('limitMs', limitMs);
    while (!(await condition())) {
      if (this.nowMs >= endMs) {
        throw new AeronError('TIMEOUT', `timed out waiting for ${condition}: limitMs=${limitMs}`);
      }
      await this.advance(POLL_INTERVAL_MS);
    }
  }

  /**
   * Waits until all running members are in the same leadership term, and have applied everything that any member has
   * applied so far.
   *
   * @throws AeronError TIMEOUT after a minute of virtual time.
   */
  settle(): Promise<void> {
    const catchUpTargets = this.#setup.services.map(({ appliedEntries }) => ({
      appliedEntries,
      count: appliedEntries.entryCount,
    }));
    return this.#wait('all running members to catch up', () => {
      const termId = this.leader?.leadershipTermId;
      const isCaughtUp = ({ id, role, leadershipTermId }: SimulatedNode): boolean =>
        role !== undefined &&
        leadershipTermId === termId &&
        catchUpTargets.every(
          ({ appliedEntries, count }) => appliedEntries.appliedCount(id) >= Math.min(count, appliedEntries.entryCount),
        );
      return termId !== undefined && this.nodes.every((node) => !node.isRunning || isCaughtUp(node));
    });
  }

  /**
   * Connects a real client. All clients run on one separate simulated machine. You do not need to close them.
   *
   * @throws the errors of `ClusterClient.connect`.
   */
  async connect(options: ClusterConnectOptions = {}): Promise<ClusterClient> {
    checkArgument('options', options, Expect.record);
    const common = {
      platform: this.world.platform(CLIENT_HOST, { minTimerMs: () => this.#timeline.tickMs }),
      properties: this.#setup.properties,
      errorHandler: (error: Error) => this.note(`${CLIENT_HOST} ${formatErrorForTrace(error)}`),
    };
    const activityCount = (): number => common.platform.process.host.receivedCount + this.#timeline.resumeCount;
    this.#clientDriver ??= MediaDriver.launch({
      ...common,
      logger: testLogger((line) => this.note(`${CLIENT_HOST}: ${line}`)),
      platform: wakeDrivenPlatform(this.world.platform(CLIENT_HOST), this.world.seed),
      threadingMode: 'INVOKER',
    }).then(({ invoker }) =>
      this.#timeline.polledAgents.add(new PolledAgent({ work: () => invokeWithSyncLimit(invoker), activityCount })),
    );
    await this.#clientDriver;
    const egressChannel = `aeron:udp?endpoint=${CLIENT_HOST}:0`;
    return ClusterClient.connect({
      ...common,
      ingressEndpoints: formatIngressEndpoints(this.#members),
      egressChannel,
      ...options,
    });
  }

  /** Asks the leader for a snapshot, without waiting. @returns false if there is no leader, or the leader is busy. */
  requestSnapshot(): boolean {
    const isRequested = this.#tryRequestAction('SNAPSHOT');
    if (isRequested) {
      this.note('a snapshot is requested');
    }
    return isRequested;
  }

  /**
   * Takes a snapshot, and waits until all running members have stored one.
   *
   * @throws AeronError CLUSTER if a service has no `onTakeSnapshot`; TIMEOUT.
   */
  async snapshot(): Promise<void> {
    const snapshotCountOf = (node: SimulatedNode): number => node.counter('SNAPSHOT_COUNT')?.get() ?? 0;
    await this.settle();
    if (this.leader?.services.some((service) => service.onTakeSnapshot === undefined)) {
      throw new AeronError(
        'CLUSTER',
        'a service has no onTakeSnapshot; if it has no state, add an onTakeSnapshot that returns []',
      );
    }
    await this.#wait('a leader to accept the snapshot request', () => this.requestSnapshot());
    const snapshotCountsBefore = this.nodes.map(snapshotCountOf);
    await this.#wait('the snapshot', () =>
      this.nodes.every((node) => !node.isRunning || snapshotCountOf(node) !== snapshotCountsBefore[node.id]),
    );
  }

  /**
   * Kills the member if it is running, and then starts it with the given release.
   *
   * @throws AeronError INVALID_ARGUMENT, for example if the release has a different number of services.
   */
  deploy(node: SimulatedNode<Service>, release: Release<Service>): void {
    checkArgument('node', node, EXPECT_NODE);
    this.#validateRelease('release', release);
    if (node.isRunning) {
      node.kill();
    }
    this.#release = release;
    this.#installRelease(node, release);
    this.note(`${node.host.name} gets version ${formatVersion(node.appVersion)}`);
    node.start();
  }

  /**
   * Snapshots and stops all members, like `cluster-tool shutdown`. @throws AeronError TIMEOUT after a virtual minute.
   */
  async shutdown(): Promise<void> {
    await this.settle();
    await this.#wait('a leader to accept the shutdown request', () => this.#tryRequestAction('SHUTDOWN'));
    this.note('a shutdown is requested');
    await this.#wait('all members to stop', () => this.nodes.every(({ isRunning }) => !isRunning));
  }

  /** @internal */
  appVersionOf({ appVersion }: Release): number {
    return appVersion === undefined ? appVersionIn(this.#setup.properties) : parseVersion('appVersion', appVersion);
  }

  /** Drops all datagrams in one direction, until `heal`. */
  partitionOneWay(from: SimulatedNode | 'clients', to: SimulatedNode | 'clients'): void {
    checkArgument('from', from, EXPECT_NODE_OR_CLIENTS);
    checkArgument('to', to, EXPECT_NODE_OR_CLIENTS);
    this.note(`the network link is down: from=${this.#hostOf(from).name} to=${this.#hostOf(to).name}`);
    for (const source of this.#hostOf(from).addresses) {
      for (const target of this.#hostOf(to).addresses) {
        this.world.network.partitionOneWay(source, target);
      }
    }
  }

  /** Partitions these members from the others in both directions, until `heal`. Clients still reach all members. */
  partition(...group: readonly SimulatedNode[]): void {
    for (const node of group) {
      checkArgument('group', node, EXPECT_NODE);
    }
    this.note(`the network is partitioned: group=${group.map(({ host }) => host.name).join()}`);
    const addressesOf = (nodes: readonly SimulatedNode[]): string[] => nodes.flatMap(({ host }) => host.addresses);
    this.world.network.partition(addressesOf(group), addressesOf(this.nodes.filter((node) => !group.includes(node))));
  }

  /** Drops, duplicates and reorders datagrams, each with this probability, until `heal`. */
  degradeNetwork(rate: number): void {
    checkArgument('rate', rate, Expect.number(0, 1));
    this.note(`the network is unreliable: rate=${rate}`);
    this.world.network.setDefaultLink({ lossRate: rate, duplicateRate: rate, reorderRate: rate });
  }

  /** Drops the live log and catch-up replays that this member sends, until `heal`. Its heartbeats still arrive. */
  breakLogPath(from: SimulatedNode): void {
    checkArgument('from', from, EXPECT_NODE);
    this.note(`log replication traffic is dropped: from=${from.host.name}`);
    const logPorts = this.#members
      .flatMap(({ logEndpoint, catchupEndpoint }) => [logEndpoint, catchupEndpoint])
      .map((endpoint) => Number(endpoint.split(':')[1]));
    this.world.network.filters.push(
      ({ sourceAddress, targetPort }) => logPorts.includes(targetPort) && from.host.addresses.includes(sourceAddress),
    );
  }

  /** Drops the datagrams of more than `maxBytes` bytes that this member sends, until `heal`: an MTU black hole. */
  limitMtu(from: SimulatedNode, maxBytes: number): void {
    checkArgument('from', from, EXPECT_NODE);
    checkArgument('maxBytes', maxBytes, Expect.nonNegativeInteger);
    this.note(`large datagrams are dropped: from=${from.host.name} maxBytes=${maxBytes}`);
    this.world.network.filters.push(
      ({ sourceAddress, content }) => content.length > maxBytes && from.host.addresses.includes(sourceAddress),
    );
  }

  /** Sets the one-way delay between all machines. `heal` does not reset this delay. */
  delay(delayMs: number): void {
    checkArgument('delayMs', delayMs, EXPECT_DELAY_MS);
    this.world.network.setDefaultLink({ delayNs: delayMs * NS_PER_MS });
  }

  /** Sets the one-way delay between this member and all other machines, until `heal`. */
  delayMember(node: SimulatedNode, delayMs: number): void {
    checkArgument('node', node, EXPECT_NODE);
    checkArgument('delayMs', delayMs, EXPECT_DELAY_MS);
    this.note(`${node.host.name} has high latency: delayMs=${delayMs}`);
    const others = [CLIENT_HOST, ...this.nodes.filter((other) => other !== node)] as const;
    for (const address of node.host.addresses) {
      for (const other of others.flatMap((end) => this.#hostOf(end).addresses)) {
        this.world.network.setLink(address, other, { delayNs: delayMs * NS_PER_MS });
        this.world.network.setLink(other, address, { delayNs: delayMs * NS_PER_MS });
      }
    }
  }

  /** Repairs the network. */
  heal(): void {
    this.note('the network is healed');
    this.world.network.heal();
    this.world.network.resetLinks();
    this.world.network.filters.length = 0;
    this.world.network.setDefaultLink({ lossRate: 0, duplicateRate: 0, reorderRate: 0 });
  }

  /** Ends all faults, starts the members that are down, and waits for them to catch up. @throws as `settle` does. */
  recover(): Promise<void> {
    this.heal();
    for (const node of this.nodes) {
      node.cancelCrashes();
      node.disk.heal();
      node.freeDisk();
      node.resume();
      node.start();
    }
    return this.settle();
  }

  /**
   * Injects random faults while clients send messages. Then recovers the cluster, and compares the snapshots of all
   * members.
   *
   * @throws AeronError INVALID_ARGUMENT for an unknown fault; TIMEOUT if the cluster does not recover.
   */
  runFaults(options: FaultOptions = {}): Promise<void> {
    return runFaults(this, options);
  }

  /**
   * Injects one of the faults that `runFaults` chooses from. The fault lasts until `recover`.
   *
   * @throws the errors of `until`, because some faults wait for a condition.
   */
  async inject(fault: FaultName, victim: SimulatedNode): Promise<void> {
    checkArgument('fault', fault, EXPECT_FAULT_NAME);
    checkArgument('victim', victim, EXPECT_NODE);
    await FAULTS[fault](this, victim);
  }

  /**
   * Sets whether a new leadership term may replace entries that were already applied. This can happen after a power
   * failure at file sync level 0. The members must still agree with each other.
   */
  permitLoss(isPermitted = true): void {
    checkArgument('isPermitted', isPermitted, Expect.boolean);
    for (const { appliedEntries } of this.#setup.services) {
      appliedEntries.permitsLoss = isPermitted;
    }
  }

  /** @internal Sets the step length while the cluster is idle, i.e. no streams change and nothing is logged. */
  setIdleStep(stepMs: number): void {
    this.#timeline.idleStepMs = stepMs;
  }

  /** Adds a line to the trace. */
  note(text: string): void {
    checkArgument('text', text, Expect.text);
    this.#timeline.note(text);
  }

  #tryRequestAction(action: 'SNAPSHOT' | 'SHUTDOWN'): boolean {
    const toggle = this.leader?.counter('CONTROL_TOGGLE');
    return toggle !== undefined && new ControlToggle(toggle).tryRequest(action);
  }

  #validateRelease(name: string, release: Release<Service>): void {
    checkOptions(name, release, RELEASE_OPTIONS);
    const [count, expectedCount] = [[release.service].flat().length, this.#setup.services.length];
    if (count !== expectedCount) {
      const text = `all releases need the same number of services: ${name} has ${count}, expectedCount=${expectedCount}`;
      throw new AeronError('INVALID_ARGUMENT', text);
    }
    if (release.appVersion !== undefined) {
      parseVersion(`${name}.appVersion`, release.appVersion);
    }
  }

  #installRelease(node: SimulatedNode<Service>, { service, appVersion }: Release<Service>): void {
    node.serviceFactories = typeof service === 'function' ? [service] : service;
    const version = appVersion ?? this.#setup.properties[APP_VERSION_PROPERTY];
    if (version === undefined) {
      delete node.properties[APP_VERSION_PROPERTY];
    } else {
      node.properties[APP_VERSION_PROPERTY] = String(version);
    }
  }

  #hostOf(end: SimulatedNode | 'clients'): SimulatedHost {
    return end === CLIENT_HOST ? this.world.host(CLIENT_HOST) : end.host;
  }

  async #wait(description: string, condition: () => boolean, limitMs = DEFAULT_WAIT_TIMEOUT_MS): Promise<void> {
    const endMs = this.nowMs + limitMs;
    let isMet = false;
    await this.#timeline.when(() => {
      isMet = condition();
      return isMet || this.nowMs >= endMs;
    });
    if (!isMet) {
      const roles = this.nodes.map(({ isRunning, role }) => role ?? (isRunning ? 'ELECTING' : 'DOWN'));
      throw new AeronError(
        'TIMEOUT',
        `timed out waiting for ${description}: limitMs=${limitMs} members=${roles.join()}`,
      );
    }
  }
}
