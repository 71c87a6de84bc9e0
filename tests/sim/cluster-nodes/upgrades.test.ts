// SPDX-License-Identifier: Apache-2.0
/** A clustered service with new rules never applies old entries. */
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter, hasReported, TOGGLE } from './counter-service.ts';

const VERSION = 'aeron.cluster.app.version';
const [OLD, NEW] = [String(0x1_00_00), String(0x1_01_00)];
const options = { service: createCounter, properties: { [VERSION]: OLD }, allowsNodeFailures: true };

function startAs(version: string, node: SimulatedNode): void {
  node.properties[VERSION] = version;
  node.start();
}

async function shutDown(cluster: SimulatedCluster): Promise<void> {
  (await cluster.awaitLeader()).counter('CONTROL_TOGGLE')?.set(TOGGLE.SHUTDOWN);
  await cluster.until(() => cluster.nodes.every(({ isRunning }) => !isRunning));
}

it('a member refuses the log of another minor version, unless that is switched off', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const node = await cluster.awaitLeader();
    await count(await cluster.connect());
    await node.stop();
    startAs(NEW, node);
    await cluster.until(() => !node.isRunning);
    expect(node.failure?.message).toMatch(/refuses entries .* appVersion=1.1.0 logVersion=1.0.0 .* shutdown/);
    expect(node.service.count).toBe(0);

    node.properties[`${VERSION}.strict`] = 'false';
    await cluster.recover();
    expect([node.service.count, hasReported(node, 'applies entries of another version')]).toEqual([1, true]);
  }));

it('a rolling upgrade to another minor version stops at the first member, and one after a shutdown works', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    await count(client);
    const first = cluster.nodes.find(({ role }) => role === 'FOLLOWER') as (typeof cluster.nodes)[0];
    await first.stop();
    startAs(NEW, first);
    await cluster.until(() => hasReported(first, 'another minor version'));
    expect(await count(client)).toBe(2);
    expect([first.isReady, first.service.count]).toEqual([false, 0]);
    await first.stop();
    startAs(OLD, first);
    await cluster.settle();

    await shutDown(cluster);
    for (const node of cluster.nodes) {
      startAs(NEW, node);
    }
    await cluster.settle();
    expect(await count(await cluster.connect())).toBe(3);

    first.wipeDisk(); // it must begin behind the old entries
    await cluster.recover();
    expect([first.isRunning, first.service.count]).toEqual([true, 3]);
  }));
