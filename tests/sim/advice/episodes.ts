// SPDX-License-Identifier: Apache-2.0
/** The faults of the scenario `diagnoses`, and what must be reported if they last. Each ends without lost data. */
import { memberFromAddress } from '@aeron/cluster/config/cluster-members';
import { ClockSynchroniser } from '@aeron/cluster/module/peers/clock-synchroniser';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { AeronErrorCode } from '@aeron/core';
import { testKey, writeKeys } from '@aeron/driver/testing/security-harness';
import { VAULT } from '../cluster-nodes/backup/backup-fixture.ts';
import { type Cluster, MemberMachine, runTool } from '../cluster-nodes/operator/machine.ts';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';

/** One of these members must report this code. */
export type Expectation = readonly [nodes: readonly SimulatedNode[], code: AeronErrorCode];

export interface FaultContext {
  readonly cluster: Cluster;
  /** A random member, and the others in random order. */
  readonly node: MemberMachine['node'];
  readonly others: readonly MemberMachine['node'][];
  /** The smallest majority among `others`. */
  readonly majority: readonly MemberMachine['node'][];
  /** Lets the fault last for a random time. If that is long, the expectations must be met. */
  last(...expectations: Expectation[]): Promise<void>;
}

export interface Episode {
  /** Whether the episode needs keys, or can't have them. */
  readonly hasKeys?: boolean;
  /** Whether nothing goes wrong, so that no member may warn. */
  readonly isHealthy?: boolean;
  run(fixture: FaultContext): Promise<unknown>;
}

/** Makes a member slow or unreachable, for all others or for some. */
export function hinder(cluster: Cluster, node: SimulatedNode): void {
  const some = cluster.random.shuffle(cluster.nodes.filter((other) => other !== node)).slice(1);
  cluster.random.pick([
    () => node.kill(),
    () => node.limitCpu(0.05),
    () => cluster.delayMember(node, cluster.random.nextBetween(200, 900)),
    () => cluster.partition(node),
    () => some.map((other) => cluster.partitionOneWay(other, node)),
    () => some.map((other) => cluster.partitionOneWay(node, other)),
  ])();
}

/** Restarts the members one by one. Then it stops all of them, and starts them again, with long gaps. */
export async function restartGracefully(cluster: SimulatedCluster): Promise<void> {
  const shuffled = () => cluster.random.shuffle([...cluster.nodes]);
  const allReady = () => cluster.until(() => cluster.nodes.every(({ isReady }) => isReady));
  for (const node of shuffled()) {
    await node.stop();
    await cluster.advance(cluster.random.nextInt(6000));
    node.start();
    await allReady();
  }
  for (const step of ['stop', 'start'] as const) {
    for (const node of shuffled()) {
      await node[step]();
      await cluster.advance(24_000 / cluster.nodes.length);
    }
  }
  await allReady();
}

export const EPISODES: Readonly<Record<string, Episode>> = {
  'idling, and restarts in order': {
    isHealthy: true,
    run: ({ cluster, last }) => last().then(() => restartGracefully(cluster)),
  },
  'a slow or silent member': {
    run({ cluster, node, last }) {
      hinder(cluster, node);
      return last();
    },
  },
  'a majority is down': {
    run({ node, majority, last }) {
      majority.map((each) => each.kill());
      return last([[node], 'QUORUM_UNREACHABLE']);
    },
  },
  'a partition': {
    hasKeys: true,
    run({ cluster, node, others, last }) {
      cluster.partition(node);
      return last([[node], 'QUORUM_UNREACHABLE'], [others, 'MEMBER_UNREACHABLE']);
    },
  },
  'a start that reaches no member': {
    hasKeys: true,
    async run({ cluster, node, others, last }) {
      await node.stop();
      others.map((other) => cluster.partitionOneWay(other, node));
      node.start();
      await last([[node], 'QUORUM_UNREACHABLE']);
    },
  },
  'a lossy network': {
    run({ cluster, node, last }) {
      cluster.degradeNetwork(0.4);
      node.kill();
      node.start();
      return last();
    },
  },
  'a wrong clock': {
    async run({ cluster, node, last }) {
      node.stepClock(3_600_000);
      await last([cluster.nodes, 'CLUSTER_CLOCK']);
      node.stepClock(-3_600_000);
    },
  },
  'a low disk': {
    run({ node, last }) {
      node.fillDisk(4_000_000);
      return last([[node], 'STORAGE_SPACE']);
    },
  },
  'a missing key': {
    hasKeys: true,
    async run({ cluster, node, others, last }) {
      const { cryptography } = cluster.world.platform('clients');
      const keyOf = ({ host }: SimulatedNode) => testKey(cryptography, host.name);
      cluster.note(`${node.host.name} lacks a key`);
      writeKeys(cluster.world, node.host.name, keyOf(node), [node, ...others.slice(1)].map(keyOf));
      await node.stop();
      node.start();
      await last([[node], 'SECURITY_UNKNOWN_KEY'], [others.slice(0, 1), 'SECURITY_KEY_MISMATCH']);
      giveKeys(cluster);
    },
  },
  'a bug in reading the messages of peers': {
    async run({ cluster, node, last }) {
      const { onMessage } = ClockSynchroniser.prototype;
      cluster.note('everybody has a bug');
      ClockSynchroniser.prototype.onMessage = () => {
        throw new TypeError('an injected bug');
      };
      await last([[node], 'MEMBER_FAILING']).finally(() => Object.assign(ClockSynchroniser.prototype, { onMessage }));
    },
  },
  'an empty disk while a majority is away': {
    run({ cluster, node, majority, last }) {
      node.wipeDisk();
      cluster.partition(...majority.slice(1));
      node.start();
      return last([[node], 'WAITING_FOR_MEMBERS']);
    },
  },
  'a corrupt log while copies fail': {
    async run({ cluster, node, others, last }) {
      const ports = others.map(({ address }) => Number(memberFromAddress(0, address).archiveEndpoint.split(':')[1]));
      await cluster.snapshot();
      await node.stop();
      corruptRecordings(node);
      cluster.note('the network is cut: only the ports of the archives');
      cluster.world.network.filters.push(({ targetPort }) => ports.includes(targetPort));
      node.start();
      await last([[node], 'REPAIR_NEEDED'], [[node], 'COPY_FAILED']);
      // Each attempt to copy takes 10 s for each member, and several must fail.
      await last();
    },
  },
  'a corrupt log beside a slow member': {
    async run({ cluster, node, others, last }) {
      await node.stop();
      corruptRecordings(node);
      node.start();
      hinder(cluster, cluster.random.pick(others));
      await last([[node], 'REPAIR_NEEDED']);
    },
  },
  'all logs are corrupt': {
    run: (fixture) => withLostData(fixture, fixture.cluster.nodes, corruptRecordings, 'NO_INTACT_COPY'),
  },
  'the volumes of a majority are not mounted': {
    run: (fixture) => withLostData(fixture, fixture.majority, (each) => each.wipeDisk(), 'MAJORITY_LOST'),
  },
  'a correct restore with slow members': {
    hasKeys: false,
    async run({ cluster, node, majority, last }) {
      const endpoints = cluster.nodes.map(({ address }) => memberFromAddress(0, address).consensusEndpoint).join();
      const directory = `/backup-${cluster.nowMs}`;
      await runTool(cluster, VAULT, [directory, 'backup', endpoints]);
      cluster.nodes.map((each) => each.kill());
      cluster.permitLoss();
      for (const each of cluster.nodes) {
        await new MemberMachine(cluster, each).restore(VAULT, directory, []);
      }
      cluster.nodes.map((each) => majority.includes(each) || each.start());
      await last([[node], 'WAITING_FOR_RESTORE']);
    },
  },
};

export function corruptRecordings({ disk }: SimulatedNode): void {
  for (const path of disk.files().filter((each) => each.endsWith('.rec'))) {
    disk.flipBit(path, 40);
  }
}

/** Corrupts the disks of some members, and restores their volumes afterwards. */
async function withLostData(
  { cluster, last }: FaultContext,
  nodes: FaultContext['others'],
  corruption: (node: SimulatedNode) => void,
  code: AeronErrorCode,
): Promise<void> {
  await Promise.all(cluster.nodes.map((node) => node.stop()));
  const volumes = nodes
    .map((node) => new MemberMachine(cluster, node))
    .map((machine) => ({ machine, files: structuredClone(machine.image()) }));
  cluster.note('waiting does not help');
  nodes.forEach(corruption);
  cluster.nodes.map((node) => node.start());
  await last([nodes, code]);
  volumes.map(({ machine, files }) => machine.rollBack(files));
}
