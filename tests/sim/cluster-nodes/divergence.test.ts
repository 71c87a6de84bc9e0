// SPDX-License-Identifier: Apache-2.0
/** The check that members run in production. The simulation's own comparison is off where it would fail first. */
import type { Cluster, ClusterClient, ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { variants } from '../../support/variants.ts';
import { createTally } from './tally-service.ts';

interface Sum extends ClusteredService {
  total: number;
  step: (cluster: Cluster) => number;
  cluster?: Cluster;
}

const createSum = (): Sum => ({
  total: 0,
  step: () => 1,
  async onStart(cluster, snapshot) {
    this.cluster = cluster;
    for await (const message of snapshot ?? []) {
      this.total = Number(message.text());
    }
  },
  onSessionMessage(session) {
    this.total += this.step(this.cluster as Cluster);
    session?.send(String(this.total));
  },
  onTakeSnapshot() {
    return String(this.total);
  },
});

const options = { service: createSum, checksDeterminism: false, allowsServiceErrors: true };
const sumOf = (node: SimulatedNode<Sum>): Sum => node.service as Sum;
const add = async (client: ClusterClient): Promise<string> => (await client.request('add', () => true)).text();
const reports = ({ errors }: SimulatedNode): string =>
  errors
    .map(({ message }) => message)
    .filter((text) => text.includes('has diverged'))
    .join();
const agreement = (cluster: SimulatedCluster<Sum>, total: number): Promise<void> =>
  cluster.until(() => cluster.nodes.every((node) => node.isReady && sumOf(node).total === total));

async function nodeWith(cluster: SimulatedCluster<Sum>, role: string): Promise<SimulatedNode<Sum>> {
  await cluster.settle();
  return cluster.nodes.find((node) => node.role === role) as SimulatedNode<Sum>;
}

const DIFFERENCES = [
  ['LEADER', 'failed callbacks', () => JSON.parse('{')],
  ['FOLLOWER', 'the messages to clients', () => 9],
] as const;
const differences = variants(DIFFERENCES, ([role]) => role === 'FOLLOWER');

it.each(differences)('a %s that differs in %s rebuilds its state, without any snapshot', (role, difference, step) =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const odd = await nodeWith(cluster, role);
    const before = cluster.nodes.map(sumOf);
    sumOf(odd).step = step;
    await client.offerAsync('add');
    await cluster.until(() => !odd.isReady, 1000);
    await agreement(cluster, 1);
    expect(reports(odd)).toContain(difference);
    expect(odd.errors).toContainEqual(expect.objectContaining({ code: 'CLUSTER_DIVERGED' }));
    const cause = expect.objectContaining({ code: 'CLUSTER_RESTART' });
    expect(odd.errors).toContainEqual(expect.objectContaining({ code: 'TERMINATED', cause }));
    expect(cluster.nodes.filter((node) => sumOf(node) !== before[node.id]).map(({ id }) => id)).toEqual([odd.id]);
    expect(await add(client)).toBe('2');
  }),
);

it('a leader answers after a failure only if the others have failed, too', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const failOnce = (...nodes: SimulatedNode<Sum>[]) => {
      for (const sum of nodes.map(sumOf)) {
        sum.step = () => {
          sum.step = () => 1;
          throw new Error('once');
        };
      }
      return client.offerAsync('fail');
    };
    await failOnce(...cluster.nodes);
    const startMs = cluster.nowMs;
    expect(await add(client)).toBe('1');
    expect(cluster.nowMs - startMs).toBeLessThan(150);
    await failOnce(await nodeWith(cluster, 'LEADER'));
    await expect(client.request('add', () => true, { timeoutMs: 2500 })).rejects.toMatchObject({ code: 'TIMEOUT' });
    await agreement(cluster, 3);
  }));

it('a bad snapshot is not stored, even while the deciding member is down', () =>
  simulate(options, async (cluster) => {
    await add(await cluster.connect());
    const absent = await nodeWith(cluster, 'FOLLOWER');
    absent.kill();
    const odd = await nodeWith(cluster, 'FOLLOWER');
    sumOf(odd).total = 9000;
    await cluster.until(() => cluster.requestSnapshot());
    await cluster.until(() => reports(odd).includes('the snapshots differ'));
    await cluster.throughout(2000, () => expect(odd.counter('SNAPSHOT_COUNT')?.get()).toBe(0));
    absent.start();
    await agreement(cluster, 1);
  }));

it('a rolling upgrade to other rules keeps a confirmed result, because the first member copies the state', () => {
  let deployedStep = 1;
  const service = (step = deployedStep): Sum => ({ ...createSum(), step: () => step });
  return simulate({ ...options, service }, async (cluster) => {
    await add(await cluster.connect());
    deployedStep = 100;
    for (const node of cluster.nodes) {
      await node.stop();
      node.properties['aeron.cluster.app.version'] = '2';
      await cluster.recover();
      await cluster.until(() => node.isReady, 20_000);
    }
    expect(cluster.nodes.map((node) => sumOf(node).total)).toEqual([1, 1, 1]);
    expect(cluster.nodes[0]?.errors.join()).toContain('applies entries of another version');
  });
});

it('all members go on if no majority agrees', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    await cluster.settle();
    for (const node of cluster.nodes) {
      sumOf(node).step = () => node.id + 5;
    }
    await add(client);
    await cluster.snapshot();
    expect(cluster.nodes.map((node) => reports(node) !== '' && sumOf(node).total)).toEqual([5, 6, 7]);
  }));

it('correct services raise no alarm through faults, also if they answer only as leader, or name their member', () => {
  const answering = (answerOf: (cluster: Cluster) => string[]) => (): Sum => ({
    ...createSum(),
    onSessionMessage(session) {
      for (const answer of answerOf(this.cluster as Cluster)) {
        session?.send(answer);
      }
    },
  });
  const service = [
    createTally,
    answering(({ role }) => (role === 'LEADER' ? ['done'] : [])),
    answering(({ memberId }) => [`${memberId}`]),
  ];
  return simulate<ClusteredService>({ service, checksDeterminism: false }, async (cluster) => {
    await cluster.runFaults({ durationMs: 5000, faults: ['kill'], message: (_, index) => `${index}` });
    await cluster.throughout(1500, () => expect(cluster.nodes.map(reports)).toEqual(['', '', '']));
  });
});
