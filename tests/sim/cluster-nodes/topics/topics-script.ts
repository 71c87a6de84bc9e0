// SPDX-License-Identifier: Apache-2.0
/**
 * The course of one run with topics: rounds of faults, perhaps a backup and a restore, and then time for all to end.
 */
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { Moment } from '../../../support/topics/history.ts';
import type { TopicWorkload, WorkloadPlan } from '../../../support/topics/workload.ts';
import { BACKUP, VAULT } from '../backup/backup-fixture.ts';
import { forgeSources, type NetworkKind } from '../client-networks.ts';
import { type Cluster, MemberMachine, runTool } from '../operator/machine.ts';
import { FAULTS, type Fault, type FaultKind, skewed } from '../swarm/faults.ts';
import { FileCorrupter } from '../swarm/file-corrupter.ts';
import { Supervisor } from '../swarm/supervisor.ts';
import { awaitTrigger } from '../swarm/triggers.ts';

/** Several timeouts of 10 s can follow each other: of an image, a request to an archive, a session. */
const LIVENESS_LIMIT_MS = 60_000;
/** A backup copies several MiB of log, at one window in two steps. */
const BACKUP_LIMIT_MS = 120_000;
const MAX_FAULT_MS = [100, 1000, 4000, 4000, 14_000];
const IDLE_STEP_MS = 48;
/** The responses of the old members have arrived by then. */
const RESTORE_PAUSE_MS = 500;
/** Most corruption hits the files of the topics. */
const CORRUPT_ENDINGS = ['', '.seg.dat', '.seg.dat', '.seg.dat'];

export interface TopicsPlan extends WorkloadPlan {
  readonly nodes: number;
  readonly hasStandby: boolean;
  /** Whether the programs are thin clients, whose gateways and connections fail too. */
  readonly hasGateways?: boolean;
  /** What lies between clients and members. Default: nothing, and the members call the clients. */
  readonly network?: NetworkKind | undefined;
  readonly stepMs: number;
  readonly syncMs: number;
  readonly roundCount: number;
  /** A backup comes before the last round of faults, and is restored after it. */
  readonly hasRestore: boolean;
  readonly faults: readonly FaultKind[];
  readonly properties: Readonly<Record<string, string>>;
}

export class TopicsScript {
  /** How often each thing has happened. */
  readonly actions = new Map<string, number>();
  /** Causes a fault of the gateways. @returns its name. */
  faultGateways: (() => string) | undefined;
  readonly #cluster: SimulatedCluster;
  readonly #plan: TopicsPlan;
  readonly #workload: TopicWorkload;
  readonly #supervisor: Supervisor;
  readonly #corrupter: FileCorrupter;
  readonly #voters: readonly SimulatedNode[];
  /** The only voter whose disk may be corrupted. A flipped bit can stay unnoticed until the end of the run. */
  readonly #unlucky: SimulatedNode | undefined;

  constructor(cluster: SimulatedCluster, plan: TopicsPlan, workload: TopicWorkload) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#workload = workload;
    this.#supervisor = new Supervisor(cluster);
    this.#corrupter = new FileCorrupter(cluster.random.fork(), CORRUPT_ENDINGS);
    this.#voters = cluster.nodes.slice(0, plan.nodes);
    const unlucky = cluster.random.chance(0.5) ? cluster.leader : cluster.random.pick(this.#voters);
    this.#unlucky = plan.nodes > 1 ? unlucky : undefined;
  }

  async run(): Promise<void> {
    this.#cluster.setIdleStep(IDLE_STEP_MS);
    this.#endFaults();
    await this.#workload.start();
    await Promise.all([this.#supervisor.run(), this.#runRounds()]);
  }

  count(action: string): void {
    this.actions.set(action, (this.actions.get(action) ?? 0) + 1);
  }

  async #runRounds(): Promise<void> {
    const cluster = this.#cluster;
    const { roundCount, hasRestore } = this.#plan;
    await this.#recover();
    for (let round = 1; round <= roundCount; round++) {
      await cluster.advance(cluster.random.nextInt(3000));
      const backupBegan = hasRestore && round === roundCount ? await this.#backUp() : undefined;
      await this.#runRound();
      if (backupBegan !== undefined) {
        await this.#restore(backupBegan);
      }
      await this.#recover();
    }
    // What the faults have left on a disk shows only at the next start, and only a leader serves reads.
    await this.#begin('power', cluster.leader ?? (this.#voters[0] as SimulatedNode));
    await this.#recover();
    await this.#workload.finish(LIVENESS_LIMIT_MS);
    this.#supervisor.stop();
  }

  async #runRound(): Promise<void> {
    const cluster = this.#cluster;
    const { random, nodes } = cluster;
    const { faults, stepMs } = this.#plan;
    for (const node of faults.includes('older-copy') || faults.includes('lost-write') ? nodes : []) {
      this.#corrupter.remember(node);
    }
    for (let count = random.nextBetween(1, 3); count > 0; count--) {
      if (random.chance(0.7) && cluster.requestSnapshot()) {
        this.count('snapshot');
        await (random.chance(0.6)
          ? awaitTrigger(cluster, random.pick(['stored snapshot', 'deleted file']), random.pick(nodes), stepMs)
          : cluster.advance(skewed(random, 1500)));
      }
      await this.#begin(random.pick(faults), (random.chance(0.4) ? cluster.leader : undefined) ?? random.pick(nodes));
      await cluster.advance(skewed(random, 3000));
      while (this.faultGateways !== undefined && random.chance(0.5)) {
        this.count(this.faultGateways());
        await cluster.advance(skewed(random, 3000));
      }
      if (this.#plan.network !== undefined && random.chance(0.3)) {
        cluster.note('the clients forge their source address');
        this.count('forged-source');
        await forgeSources(cluster, 1000);
      }
      for (const router of cluster.world.network.routers.filter(() => random.chance(0.5))) {
        cluster.note('a router forgets its flows');
        this.count('router');
        router.restart();
      }
    }
    await cluster.advance(random.nextInt(random.pick(MAX_FAULT_MS)));
  }

  async #begin(kind: FaultKind, chosen: SimulatedNode): Promise<void> {
    const cluster = this.#cluster;
    const fault: Fault = FAULTS[kind];
    const node = fault.isCorruption && this.#voters.includes(chosen) ? this.#unlucky : chosen;
    if (node === undefined) {
      return this.#begin('power', chosen);
    }
    if (fault.mayEndNode) {
      this.#supervisor.allowFailure(node);
    }
    if (fault.isCorruption || cluster.random.chance(0.7)) {
      this.#supervisor.held.add(node);
    }
    this.count(kind);
    await fault.begin({ cluster, node, random: cluster.random, corrupter: this.#corrupter });
  }

  async #backUp(): Promise<Moment> {
    const began = this.#workload.now();
    const endpoints = this.#voters.map(({ id }) => `node${id}:${9003 + 100 * id}`).join();
    const { isDone, text } = await runTool(
      this.#cluster as Cluster,
      VAULT,
      [BACKUP, 'backup', endpoints],
      BACKUP_LIMIT_MS,
    );
    if (!isDone) {
      throw new Error(`the backup of a healthy cluster has failed: ${text}`);
    }
    return began;
  }

  /** The programs keep running, and must learn of it. A standby joins again with an empty disk. */
  async #restore(backupBegan: Moment): Promise<void> {
    const cluster = this.#cluster as Cluster;
    this.count('restore');
    for (const node of cluster.nodes) {
      this.#supervisor.held.add(node);
      node.cancelCrashes();
      node.disk.heal();
      node.freeDisk();
      node.wipeDisk();
    }
    cluster.permitLoss();
    await cluster.advance(RESTORE_PAUSE_MS);
    this.#workload.history.restores.push({ backupBegan, at: this.#workload.now() });
    for (const node of cluster.nodes.slice(0, this.#plan.nodes)) {
      const { isDone, text } = await new MemberMachine(cluster, node).restore(VAULT, BACKUP, []);
      if (!isDone) {
        throw new Error(`the restore has failed: ${text}`);
      }
    }
  }

  #endFaults(): void {
    this.#cluster.heal();
    for (const node of this.#cluster.nodes) {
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
    const workload = this.#workload;
    this.#endFaults();
    for (const node of nodes) {
      node.cancelCrashes();
    }
    cluster.note('all faults have ended');
    const { confirmedCount } = workload;
    await cluster.poll(async () => workload.confirmedCount > confirmedCount, LIVENESS_LIMIT_MS);
    await cluster.until(
      () => nodes.every((node) => node.isReady && node.leadershipTermId === cluster.leader?.leadershipTermId),
      LIVENESS_LIMIT_MS,
    );
  }
}
