// SPDX-License-Identifier: Apache-2.0
/**
 * Members of two builds, and the level that rises through the log. See docs/internals/typed-services.md#feature-levels.
 */
import type { SupportedLevels } from '@aeron/cluster/config/feature-levels';
import type { Cluster } from '@aeron/cluster/service/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import type { Definition } from '@aeron/thin-client';
import { bankV1, bankV2, pay } from '../typed/bank.ts';
import { connect, runService, tool } from './fixture.ts';

const OLD: SupportedLevels = { build: 'old', oldestLevel: 1, newestLevel: 1 };
const NEW: SupportedLevels = { build: 'new', oldestLevel: 1, newestLevel: 2 };
const NEWER: SupportedLevels = { build: 'newer', oldestLevel: 2, newestLevel: 3 };

type Deploy = (node: SimulatedNode, supportedLevels: SupportedLevels, service?: Definition) => Promise<void>;

function run(nodes: number, script: (cluster: SimulatedCluster, deploy: Deploy) => Promise<void>) {
  const installed = new Map<string | undefined, { supportedLevels: SupportedLevels; service: Definition }>();
  const codeOf = ({ context }: Cluster) =>
    installed.get(context.properties['aeron.cluster.member.id']) ?? { supportedLevels: OLD, service: bankV1 };
  return runService(
    { rules: (each) => codeOf(each).service.rules, supportedLevels: (each) => codeOf(each).supportedLevels },
    { nodes, allowsNodeFailures: true },
    (cluster) =>
      script(cluster, async (node, supportedLevels, service = bankV1) => {
        await node.stop();
        installed.set(String(node.id), { supportedLevels, service });
        node.start();
        await cluster.until(() => node.isReady || !node.isRunning);
        await cluster.advance(1500); // an announcement is in the log by then
      }),
  );
}

it('rises only when all voters can run it and no operator holds it, and then rejects the old build', () =>
  run(3, async (cluster, deploy) => {
    const [a, b, c] = cluster.nodes as [SimulatedNode, SimulatedNode, SimulatedNode];
    const client = await connect(cluster, bankV1);
    const operate = (command: string) => tool(cluster, 'node1', '/data/cluster', command);
    await client.transfer(pay(1));
    await deploy(a, NEW);
    await deploy(b, NEW);
    await cluster.snapshot();
    await deploy(a, OLD);
    await deploy(c, NEW);
    expect(await client.status()).toMatchObject({ featureLevel: 1, readyMembers: [] });

    expect(await operate('hold-feature-level')).toContain('the feature level is 1');
    await deploy(a, NEW);
    expect(await operate('members')).toContain('the cluster has feature level 1, and an operator holds that level');
    expect(cluster.leader?.counter('OPEN_SESSIONS')?.get()).toBe(1);

    await operate('finalize-feature-level');
    await cluster.poll(async () => (await client.status()).featureLevel === 2);
    await cluster.until(() => cluster.leader?.counter('OPEN_SESSIONS')?.get() === 1);
    await deploy(a, OLD);
    expect(a.failure?.message).toMatch(/too old for .*featureLevel=2 build=old levels=1..1. Install the newer release/);
    await deploy(a, NEW);
    expect([a.isReady, await client.balance('a')]).toEqual([true, 999n]);
  }));

it('rises together with a version of the service, and refuses to skip a release @weekly', () =>
  run(1, async (cluster, deploy) => {
    const node = await cluster.awaitLeader();
    const client = await connect(cluster, bankV2);
    await deploy(node, NEWER);
    expect(node.failure?.message).toMatch(/too new for .*featureLevel=1 .*one release at a time/);
    await deploy(node, NEW, bankV2);
    expect(await client.status()).toMatchObject({ featureLevel: 2, version: 2 });
    await deploy(node, NEWER, bankV2);
    expect(await client.status()).toMatchObject({ featureLevel: 3, version: 2 });
  }));
