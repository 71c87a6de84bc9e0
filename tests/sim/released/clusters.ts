// SPDX-License-Identifier: Apache-2.0
/** What the fixtures of all kinds of cluster share: each has its members' directories and a restore point. */
import assert from 'node:assert/strict';
import { type ServiceFactory, type SimulatedCluster, simulate } from '@aeron/cluster/testing';
import { tool } from '../releases/fixture.ts';
import { asJson, type Fixture, filesOf, PAUSE_MS, plant, type Stored } from './stored.ts';

const VAULT = 'vault';
const BACKUP = '/data/backup';

export interface Workload {
  readonly nodes: number;
  readonly service: ServiceFactory;
  /** The service that runs the first round, if the second one follows an upgrade. */
  readonly firstService?: ServiceFactory;
  /** It runs twice. If there is a snapshot, that is taken in between. */
  use(cluster: SimulatedCluster, round: number): Promise<void>;
  /** Reads everything that does not change with the time. */
  read(cluster: SimulatedCluster): Promise<unknown>;
  /** Checks the state that only a further call reveals. */
  resume(cluster: SimulatedCluster): Promise<void>;
  /** Runs after the backup, and ends the members. By default they are killed. */
  end?(cluster: SimulatedCluster): Promise<void>;
  /** Checks the files before a member opens them. */
  inspect?(stored: Stored): void;
}

async function write(workload: Workload, hasSnapshot: boolean): Promise<Stored> {
  const { nodes, service, firstService = service } = workload;
  let stored!: Stored;
  await simulate({ stepMs: 8, nodes, service: firstService }, async (cluster) => {
    await workload.use(cluster, 0);
    if (firstService !== service) {
      for (const node of cluster.nodes) {
        await node.stop();
        cluster.deploy(node, { service });
        node.start();
      }
      await cluster.advance(10_000);
    }
    if (hasSnapshot) {
      await cluster.snapshot();
    }
    await workload.use(cluster, 1);
    const content = asJson(await workload.read(cluster));
    await tool(cluster, VAULT, BACKUP, 'backup', cluster.nodes.map(({ id }) => `node${id}:9003`).join());
    await workload.end?.(cluster);
    const hosts = [VAULT, ...cluster.nodes.map(({ id }) => `node${id}`)];
    const filesByHost = Object.fromEntries(hosts.map((host) => [host, filesOf(cluster.world, host)]));
    stored = { filesByHost, atMs: cluster.nowMs, content };
  });
  return stored;
}

async function check(workload: Workload, stored: Stored, source: 'members' | 'backup'): Promise<void> {
  const { filesByHost, atMs, content } = stored;
  const prepare = (cluster: SimulatedCluster): void => {
    for (const node of cluster.nodes) {
      node.stepClock(atMs + PAUSE_MS);
      plant(cluster.world, `node${node.id}`, source === 'members' ? filesByHost[`node${node.id}`] : {});
    }
  };
  await simulate({ stepMs: 8, nodes: workload.nodes, service: workload.service, prepare }, async (cluster) => {
    if (source === 'backup') {
      cluster.permitLoss();
      for (const node of cluster.nodes) {
        node.wipeDisk();
      }
      for (const { id } of cluster.nodes) {
        plant(cluster.world, `node${id}`, filesByHost[VAULT]);
        await tool(cluster, `node${id}`, BACKUP, 'restore', '/data/cluster', '/data/archive');
      }
      await cluster.recover();
    }
    assert.deepEqual(asJson(await workload.read(cluster)), content);
    await workload.resume(cluster);
    // What the current code writes on top of the old data must load too.
    const resumed = asJson(await workload.read(cluster));
    await cluster.snapshot();
    await cluster.shutdown();
    await cluster.recover();
    assert.deepEqual(asJson(await workload.read(cluster)), resumed);
  });
}

export function clusterFixture(workload: Workload, hasSnapshot: boolean): Fixture {
  return {
    write: () => write(workload, hasSnapshot),
    async check(stored) {
      workload.inspect?.(stored);
      await check(workload, stored, 'members');
      await check(workload, stored, 'backup');
    },
  };
}
