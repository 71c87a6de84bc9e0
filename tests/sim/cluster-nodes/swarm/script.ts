// SPDX-License-Identifier: Apache-2.0
/**
 * The course of one run: rounds of faults under load, then the checks of liveness. The kit compares all applied entries
 * meanwhile.
 */

import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { HostileFixture } from '../../hostile/hostile-fixture.ts';
import { expectThat } from '../../model/expect.ts';
import type { createTally } from '../tally-service.ts';
import { ACCIDENTS, type AccidentKind } from './accidents.ts';
import { FAULTS, type Fault, type FaultKind, MAX_CLOCK_STEP_MS, skewed } from './faults.ts';
import { FileCorrupter } from './file-corrupter.ts';
import { Load } from './load.ts';
import { type Plan, RETENTION, SYNC_LEVEL } from './plan.ts';
import { beginReplacement } from './replacement.ts';
import { Supervisor } from './supervisor.ts';
import { awaitTrigger, type Trigger } from './triggers.ts';

type TallyCluster = SimulatedCluster<ReturnType<typeof createTally>>;

/** Several timeouts of 10 s can follow each other: of an image, a request to an archive, a session. */
const LIVENESS_LIMIT_MS = 45_000;
const POLL_MS = 100;
/** It includes the time that a response takes. */
const CLOCK_TOLERANCE_MS = 2500;
/** Some end before they are noticed, some cause elections, and some outlast all timeouts. */
const MAX_FAULT_MS = [100, 1000, 1000, 4000, 4000, 4000, 14_000];
/** Enough for a restart, and for an election without the unreachable members. */
const WITNESS_MS = 7000;
/** After a shorter one, a start waits until its mark files are stale. */
const REBOOT_MS = 10_500;
const HOSTILE_MOVE_COUNT = 30;
const HOSTILE_PAUSE_MS = 250;
/** The hostile client has this much time before the first fault. */
const HOSTILE_LEAD_MS = 2500;
/** Its valid calls are 3 s of work. They continue during the first faults. */
const FLOOD_COUNT = 300;
const FLOOD_CALL_MS = 10;
const FLOOD_LEAD_MS = 500;
const LIGHT_CALL_MS = 1000;

/** Messages of the hostile client. Their indexes rise, and stay below those of the honest clients. */
class TallyPayloads {
  #count = 0;

  padded(length: number): Uint8Array {
    return Buffer.from(this.#index().padEnd(length, 'x'));
  }

  costly(durationMs: number): Uint8Array {
    return Buffer.from(this.#index() + durationMs);
  }

  #index(): string {
    return `${(++this.#count / 1e6 - 1).toFixed(6)} `;
  }
}

export class Script {
  readonly load: Load;
  /** How often each thing has happened. */
  readonly actions = new Map<string, number>();
  readonly #cluster: TallyCluster;
  readonly #plan: Plan;
  readonly #supervisor: Supervisor;
  readonly #corrupter: FileCorrupter;
  readonly #hostile: HostileFixture | undefined;
  /**
   * Members with corruption, and their service at that time. Corruption counts as repaired when a later start has
   * become ready.
   */
  readonly #corrupt = new Map<SimulatedNode, unknown>();
  readonly #payloads = new TallyPayloads();
  #highestPosition = 0;
  #isRemovalOver: (() => boolean) | undefined;

  constructor(cluster: TallyCluster, plan: Plan, hasKeys = false) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.load = new Load(cluster, plan);
    this.#supervisor = new Supervisor(cluster);
    this.#corrupter = new FileCorrupter(cluster.random.fork());
    const payload = () => this.#payloads.padded(cluster.random.pick([16, 16, 7000, 40_000]));
    this.#hostile = plan.hasHostileClient ? new HostileFixture(cluster, hasKeys, payload) : undefined;
  }

  get #commitPosition(): number {
    return this.#cluster.leader?.counter('COMMIT_POSITION')?.get() ?? 0;
  }

  async run(): Promise<void> {
    this.#cluster.delay(this.#plan.delayMs);
    this.#cluster.setIdleStep(this.#plan.idleStepMs);
    this.#endFaults(1);
    await this.#cluster.advance(this.#plan.uptimeMs);
    await this.load.connect();
    const hostility = this.#hostile?.run(HOSTILE_MOVE_COUNT, HOSTILE_PAUSE_MS);
    await Promise.all([this.load.run(), this.#supervisor.run(), this.#runRounds(), hostility]);
  }

  async #runRounds(): Promise<void> {
    const { random, nodes } = this.#cluster;
    if (this.#hostile !== undefined) {
      this.#count('hostile client');
      await this.#cluster.advance(HOSTILE_LEAD_MS);
      await this.#flood(this.#hostile);
    }
    let isHealthy = this.#plan.accident === undefined || (await this.#runAccident(this.#plan.accident));
    for (let round = 1; round <= this.#plan.roundCount; round++) {
      await this.#cluster.advance(isHealthy ? this.#plan.restMs : 0);
      if (round === 1) {
        await this.#takeEarlySnapshots();
      }
      await this.#runRound(isHealthy);
      isHealthy = round === this.#plan.roundCount || random.chance(0.5);
      this.#endFaults(isHealthy ? 1 : 0.6);
      await (isHealthy ? this.#recover() : this.#cluster.advance(random.nextInt(random.pick(MAX_FAULT_MS))));
    }
    // Whatever refers to a lost end of the log looks valid again when the log has grown past it.
    await this.#expect('the log to grow', () => {
      this.load.burst();
      return this.#commitPosition > this.#highestPosition;
    });
    await this.#cluster.advance(this.load.burst());
    // What the faults have left on a disk shows only at the next start.
    for (const node of random.chance(0.2) ? nodes : [random.pick(nodes)]) {
      await this.#begin(this.#plan.faults.includes('failed-syncs') ? 'power' : 'kill', node);
    }
    this.#endFaults(1);
    await this.#recover();
    await this.#checkClusterTime();
    this.#hostile?.stop();
    await this.#compareStates();
    this.#supervisor.stop();
  }

  async #flood({ client }: HostileFixture): Promise<void> {
    if (client.flood(FLOOD_COUNT, () => this.#payloads.costly(FLOOD_CALL_MS))) {
      this.#count('flood of valid calls');
      await this.#cluster.advance(FLOOD_LEAD_MS);
      const hasResponded = await this.load.respondsWithin(LIGHT_CALL_MS);
      expectThat(hasResponded, () => `a light call waits behind the hostile client: limitMs=${LIGHT_CALL_MS}`);
    }
  }

  /**
   * @returns whether the cluster has recovered. Otherwise the first faults coincide with the accident, or its repair.
   */
  async #runAccident(kind: AccidentKind): Promise<boolean> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    const node = (random.chance(0.6) ? cluster.leader : undefined) ?? random.pick(nodes);
    await cluster.advance(this.load.burst());
    this.#count(kind);
    await ACCIDENTS[kind]({
      cluster,
      plan: this.#plan,
      load: this.load,
      node,
      expect: (what, condition) => this.#expect(what, condition),
      holdDown: this.#holdDown,
      takeOut: () => {
        this.#supervisor.held.add(node);
        this.#supervisor.allowFailure(node);
        this.#corrupt.set(node, node.service);
      },
    });
    if (random.chance(0.5)) {
      return false;
    }
    this.#endFaults(1);
    await this.#recover();
    return true;
  }

  /**
   * Timers and idempotency keys count in cluster time. They keep their durations if it has never left the true time.
   */
  async #checkClusterTime(): Promise<void> {
    const { load } = this;
    const toleranceMs = CLOCK_TOLERANCE_MS + MAX_CLOCK_STEP_MS * (this.actions.get('clock') ?? 0);
    await this.#expect('cluster time to be right', () => load.clockErrorMs > -toleranceMs);
    if (load.maxClockErrorMs > toleranceMs) {
      throw new Error(`cluster time has followed a wrong clock: aheadMs=${load.maxClockErrorMs}`);
    }
  }

  async #takeEarlySnapshots(): Promise<void> {
    const cluster = this.#cluster;
    const { earlySnapshotCount, properties, stepMs } = this.#plan;
    const trigger = RETENTION in properties ? 'deleted file' : 'stored snapshot';
    for (let i = 0; i < earlySnapshotCount; i++) {
      await cluster.advance(this.load.burst());
      if (cluster.requestSnapshot()) {
        this.#count('snapshot');
        await awaitTrigger(cluster, trigger, cluster.random.pick(cluster.nodes), stepMs);
      }
    }
  }

  async #runRound(isHealthy: boolean): Promise<void> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    this.#rememberFiles();
    await cluster.advance(this.load.burst());
    if (this.#plan.replacesMembers && this.#corrupt.size === 0) {
      await this.#beginReplacement();
    }
    const faultCount = random.nextBetween(1, 3);
    for (let i = 0; i < faultCount; i++) {
      await this.#awaitMoment();
      const kind = random.pick(this.#plan.faults);
      const fault: Fault = FAULTS[kind];
      await this.#begin(kind, (random.chance(0.3) ? cluster.leader : undefined) ?? random.pick(nodes));
      if (
        i === 0 &&
        isHealthy &&
        fault.isMasked &&
        nodes.length > 1 &&
        this.#corrupt.size === 0 &&
        random.chance(0.4)
      ) {
        await this.#expectService(`service despite ${kind}`);
        this.#count('masked fault');
      }
      await cluster.advance(skewed(random, 3000));
    }
    await cluster.advance(random.nextInt(random.pick(MAX_FAULT_MS)));
  }

  /** The member counts as corrupt, because the others must do without it. */
  async #beginReplacement(): Promise<void> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    const node = (random.chance(0.3) ? cluster.leader : undefined) ?? random.pick(nodes);
    this.#count('replacement');
    this.#corrupt.set(node, node.service);
    this.#isRemovalOver = beginReplacement(cluster, node);
    await cluster.advance(skewed(random, 5000));
  }

  async #awaitReplacement(): Promise<void> {
    const cluster = this.#cluster;
    if (this.#isRemovalOver !== undefined) {
      await this.#expect('the end of the removal', this.#isRemovalOver);
      this.#isRemovalOver = undefined;
      for (const endMs = cluster.nowMs + LIVENESS_LIMIT_MS; ;) {
        const voterCount = await this.load.countVoters();
        if (voterCount >= cluster.nodes.length) {
          return;
        }
        if (cluster.nowMs > endMs) {
          const counts = `voterCount=${voterCount} nodeCount=${cluster.nodes.length}`;
          throw new Error(`the new member does not vote after ${LIVENESS_LIMIT_MS} ms: ${counts}`);
        }
        await cluster.advance(POLL_MS);
      }
    }
  }

  /** Waits for the time of the next fault: a random one, or one just after a change that can be expected now. */
  async #awaitMoment(): Promise<void> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    const { snapshotRate, triggerRate, stepMs, properties } = this.#plan;
    const isSnapshot = random.chance(snapshotRate) && cluster.requestSnapshot();
    if (isSnapshot) {
      this.#count('snapshot');
    }
    const electing = nodes.filter(({ isRunning, role }) => isRunning && role === undefined);
    const triggers: Trigger[] = [
      ...(electing.length > 0 ? (['election state', 'election state', 'new file'] as const) : []),
      ...(isSnapshot ? (['stored snapshot', 'new file'] as const) : []),
      ...(isSnapshot && RETENTION in properties ? (['deleted file', 'deleted file'] as const) : []),
    ];
    if (triggers.length > 0 && random.chance(triggerRate)) {
      const trigger = random.pick(triggers);
      this.load.burst();
      if (await awaitTrigger(cluster, trigger, random.pick(electing.length > 0 ? electing : nodes), stepMs)) {
        this.#count(`after ${trigger}`);
      }
      return;
    }
    await cluster.advance(isSnapshot ? random.nextInt(random.pick([100 * stepMs, 1500])) : 0);
    await cluster.advance(random.nextInt(this.load.burst()));
  }

  async #begin(kind: FaultKind, node: SimulatedNode): Promise<void> {
    const cluster = this.#cluster;
    const fault: Fault = FAULTS[kind];
    this.#highestPosition = Math.max(this.#highestPosition, this.#commitPosition);
    if (fault.isCorruption) {
      if (!this.#corrupt.has(node) && 2 * (this.#corrupt.size + 1) >= cluster.nodes.length) {
        return this.#begin('power', node);
      }
      this.#corrupt.set(node, node.service);
    }
    if (fault.mayEndNode) {
      this.#supervisor.allowFailure(node);
    }
    if (fault.cutsPower && this.#plan.properties[SYNC_LEVEL] === '0') {
      this.#supervisor.permitsLoss = true;
      cluster.permitLoss();
    }
    if (fault.isCorruption || cluster.random.chance(0.7)) {
      this.#supervisor.held.add(node);
    }
    this.#count(kind);
    const begin = (): unknown => fault.begin({ cluster, node, random: cluster.random, corrupter: this.#corrupter });
    await (fault.isCorruption && cluster.random.chance(0.4) ? this.#asLastCopy(node, begin) : begin());
  }

  /**
   * Corruption loses an entry only if the member then forms a quorum with members that are missing the entry. Chance
   * seldom does that.
   */
  async #asLastCopy(node: SimulatedNode, corrupt: () => unknown): Promise<void> {
    const cluster = this.#cluster;
    const { held } = this.#supervisor;
    const witnesses = cluster.random.shuffle(cluster.nodes.filter((other) => other !== node));
    const lagging = witnesses.splice(0, witnesses.length / 2);
    lagging.forEach(this.#holdDown);
    const { sentCount } = this.load;
    const endMs = cluster.nowMs + WITNESS_MS;
    await cluster.until(() => this.load.completedIndex >= sentCount || cluster.nowMs > endMs);
    this.#rememberFiles();
    await cluster.advance(this.load.burst());
    witnesses.forEach(this.#holdDown);
    await corrupt();
    await cluster.advance(REBOOT_MS);
    for (const other of [node, ...lagging]) {
      held.delete(other);
    }
    this.#corrupt.set(node, node.service);
    this.#count('last witness');
    await cluster.advance(WITNESS_MS);
  }

  readonly #holdDown = (node: SimulatedNode): void => {
    this.#supervisor.held.add(node);
    node.kill();
  };

  #rememberFiles(): void {
    const { faults } = this.#plan;
    for (const node of faults.includes('older-copy') || faults.includes('lost-write') ? this.#cluster.nodes : []) {
      this.#corrupter.remember(node);
    }
  }

  /**
   * Ends the faults of the network and of each node with this probability. Timed crashes stay, so they hit the
   * recovery.
   */
  #endFaults(probability: number): void {
    const { random, nodes } = this.#cluster;
    if (random.chance(probability)) {
      this.#cluster.heal();
    }
    for (const node of nodes.filter(() => random.chance(probability))) {
      node.disk.heal();
      node.host.disk.faults.syncMs = this.#plan.syncMs;
      node.freeDisk();
      node.resume();
      this.#supervisor.onFaultsEnd(node);
    }
  }

  async #recover(): Promise<void> {
    const cluster = this.#cluster;
    const { nodes } = cluster;
    const endMs = cluster.nowMs + 5000;
    await cluster.until(() => cluster.nowMs > endMs || nodes.every(({ role }) => role !== undefined));
    for (const node of nodes) {
      node.cancelCrashes();
    }
    cluster.note('all faults have ended');
    await this.#expectService('service after the faults');
    await this.#awaitReplacement();
    const index = this.load.completedIndex;
    await this.#expect('all members to be ready', () =>
      nodes.every(
        (node) =>
          node.services.every(({ lastIndex }) => lastIndex >= index) &&
          node.isReady &&
          node.leadershipTermId === cluster.leader?.leadershipTermId,
      ),
    );
    for (const [node, service] of this.#corrupt) {
      if (node.service !== service) {
        this.#corrupt.delete(node);
      }
    }
  }

  async #compareStates(): Promise<void> {
    const { load } = this;
    const { nodes } = this.#cluster;
    await this.#expect('all clients to have a session', () => load.isConnected);
    load.stop();
    await this.#expect(
      'equal states, and all timers and messages of the services',
      () =>
        nodes.every(({ services }) => services.every(({ isComplete }) => isComplete)) &&
        new Set(nodes.map(({ services }) => JSON.stringify(services.map(({ state }) => state)))).size === 1,
    );
    if (load.conflict !== undefined && !this.#supervisor.permitsLoss) {
      throw new Error(`an acknowledged message was lost: ${load.conflict}`);
    }
  }

  #expectService(what: string): Promise<void> {
    const index = this.load.sentCount;
    return this.#expect(what, () => this.load.completedIndex >= index);
  }

  async #expect(what: string, condition: () => boolean): Promise<void> {
    const cluster = this.#cluster;
    for (const endMs = cluster.nowMs + LIVENESS_LIMIT_MS; !condition(); await cluster.advance(POLL_MS)) {
      if (cluster.nowMs > endMs) {
        const states = cluster.nodes.map((node) => node.role ?? node.electionState ?? 'DOWN');
        throw new Error(`timed out waiting for ${what}: members=${states.join()}`);
      }
    }
  }

  #count(action: string): void {
    this.actions.set(action, (this.actions.get(action) ?? 0) + 1);
  }
}
