// SPDX-License-Identifier: Apache-2.0
/** Changes of the members that coincide with a snapshot, a corrupt directory or a mistake of the operator. */

import { type ClusterClient, ClusterTool } from '@aeron/cluster';
import { MODULE_STATES } from '@aeron/cluster/consensus/states';
import { type SimulatedCluster, type SimulatedNode, type SimulationOptions, simulate } from '@aeron/cluster/testing';
import { variants } from '../../support/variants.ts';
import { count, createCounter, expectCount, hasReported } from './counter-service.ts';

type Counter = ReturnType<typeof createCounter>;
type Cluster = SimulatedCluster<Counter>;
type Node = SimulatedNode<Counter>;

function run(
  options: Partial<SimulationOptions<Counter>>,
  script: (cluster: Cluster, client: ClusterClient) => Promise<void>,
) {
  const log = process.env['TRACE'] ? (line: string) => void process.stderr.write(`${line}\n`) : () => undefined;
  const properties = { 'aeron.cluster.authorisation.service.supplier': 'ALLOW_ALL' };
  return simulate({ service: createCounter, stepMs: 8, properties, log, ...options }, async (cluster) =>
    script(cluster, await cluster.connect()),
  );
}

async function tool(cluster: Cluster, { host }: Node, command: string, ...args: string[]): Promise<string> {
  const lines: string[] = [];
  const options = { platform: cluster.world.platform(host.name), print: (line: string) => lines.push(line) };
  await new ClusterTool('/data/cluster', options).run(command, ...args);
  return lines.join('\n');
}

async function roles(client: ClusterClient): Promise<string> {
  return (await client.members()).map(({ role }) => role).join();
}

async function addVoter(cluster: Cluster, client: ClusterClient): Promise<void> {
  const node = cluster.addNode();
  node.start();
  await cluster.until(() => node.isReady);
  await cluster.poll(async () => !(await roles(client)).includes('learner'));
}

it('a change that has waited for a snapshot is rejected if a voter has died meanwhile', () => {
  let gate: Promise<void> | undefined;
  const service = (): Counter => ({
    ...createCounter(),
    async *onTakeSnapshot() {
      await gate;
      yield String(this.count);
    },
  });
  return run({ service }, async (cluster, client) => {
    const leader = await cluster.awaitLeader();
    const [dead, alive] = cluster.nodes.filter((node) => node !== leader) as [Node, Node];
    await cluster.advance(1000);
    gate = cluster.advance(3000);
    await cluster.until(() => cluster.requestSnapshot());
    await cluster.until(() => leader.counter('CONSENSUS_MODULE_STATE')?.get() === MODULE_STATES.SNAPSHOT);
    const response = tool(cluster, leader, 'remove-member', String(alive.id));
    await cluster.advance(500);
    dead.kill();
    expect([await response, await count(client)]).toEqual([expect.stringContaining('would cause a loss of quorum'), 1]);
  });
});

it('a change is rejected if a voter has stopped just before the request', () =>
  run({}, async (cluster, client) => {
    const leader = await cluster.awaitLeader();
    const [stopped, alive] = cluster.nodes.filter((node) => node !== leader) as [Node, Node];
    await cluster.advance(1000);
    await stopped.stop();
    await expect(client.removeMember(alive.id)).rejects.toThrow('would cause a loss of quorum');
    expect(await count(client)).toBe(1);
  }));

it('a machine that is set up as a standby gets no vote by the way in which it was added', () =>
  run({ nodes: 1, properties: {}, allowsNodeFailures: true }, async (cluster, client) => {
    const [initialMember] = cluster.nodes as [Node];
    const standby = cluster.addNode({ standby: true });
    const start = async (): Promise<string | undefined> => {
      standby.start();
      await cluster.until(() => !standby.isRunning || standby.isReady);
      return standby.failure?.message;
    };
    await tool(cluster, initialMember, 'add-member', standby.address);
    expect(await start()).toContain('added as a voting member');
    expect(await tool(cluster, initialMember, 'add-member', standby.address, 'standby')).toContain('is not a standby');

    await tool(cluster, initialMember, 'remove-member', standby.address);
    const [, args = ''] = /add-member (.*)$/.exec((await start()) ?? '') ?? [];
    await tool(cluster, initialMember, 'add-member', ...args.split(' '));
    expect([await start(), await roles(client)]).toEqual([undefined, 'voter,standby']);
  }));

const PASTS = [
  ['alone', false],
  ['the only voter', true],
] as const;
const pasts = variants(PASTS, ([, hasLearner]) => hasLearner);

it.each(pasts)(
  'a member whose record goes back to the time when it was %s does not remove the others',
  (_, hasLearner) =>
    run({ nodes: 1, allowsNodeFailures: true }, async (cluster, client) => {
      const [initialMember] = cluster.nodes as [Node];
      if (hasLearner) {
        await client.addMember('node1:9100');
      }
      await count(client);
      const older = initialMember.disk.copy('/data/cluster/member-state-0.dat');
      await addVoter(cluster, client);
      await addVoter(cluster, client);
      await initialMember.stop();
      // The initial member will commit new terms alone. It keeps its log until that of the others is at least as long.
      for (let i = 0; i < 10; i++) {
        await count(client);
      }
      const completed = await count(client);

      initialMember.disk.restore(older);
      initialMember.disk.delete('/data/cluster/member-state-1.dat');
      cluster.partition(initialMember);
      cluster.permitLoss(); // it can't know that it is not alone
      // Each start raises its term.
      for (let i = 0; i < 2; i++) {
        initialMember.kill();
        initialMember.start();
        await cluster.until(() => !initialMember.isRunning || initialMember.isReady);
      }
      cluster.heal();
      await cluster.throughout(2000, () =>
        expect(cluster.nodes.slice(1).map(({ isRunning }) => isRunning)).toEqual([true, true]),
      );
      await expectCount(cluster, completed);
      expect(hasReported(initialMember, 'was rolled back')).toBe(true);
    }),
);

it('a member whose record goes back to the time when it was alone hears of the others before it leads', () =>
  run({ nodes: 1, allowsNodeFailures: true }, async (cluster, client) => {
    const [initialMember] = cluster.nodes as [Node];
    await count(client);
    const older = initialMember.disk.copy('/data/cluster/member-state-0.dat');
    await addVoter(cluster, client);
    await addVoter(cluster, client);
    await initialMember.stop();
    const completed = await count(client);

    initialMember.disk.restore(older);
    initialMember.disk.delete('/data/cluster/member-state-1.dat');
    const expectNoLead = () => expect(initialMember.role).not.toBe('LEADER');
    initialMember.properties['aeron.cluster.bootstrap.delay'] = '6s';
    cluster.partition(initialMember);
    initialMember.start();
    await cluster.throughout(3000, expectNoLead); // long enough to load the snapshots and win an election
    cluster.heal();
    await cluster.throughout(2000, expectNoLead);
    await expectCount(cluster, completed);
  }));

it('a removed member that is started again does not repair a member with its old state', () =>
  run({ nodes: 2, allowsNodeFailures: true }, async (cluster, client) => {
    const [initialMember, removed] = cluster.nodes as [Node, Node];
    await client.removeMember(removed.id);
    await cluster.until(() => !removed.isRunning);
    await addVoter(cluster, client);
    await addVoter(cluster, client);
    const completed = await count(client);

    initialMember.kill();
    initialMember.wipeDisk();
    cluster.partition(initialMember, removed);
    removed.start();
    initialMember.start();
    await cluster.until(() => removed.failure !== undefined);
    expect(removed.failure?.message).toContain('was removed');
    await cluster.throughout(5000, () => expect(initialMember.role).toBeUndefined());

    initialMember.kill();
    initialMember.properties['aeron.cluster.join'] = 'node2:9202';
    cluster.heal();
    initialMember.start();
    await cluster.until(() => initialMember.isReady && initialMember.service.count === completed);
  }));

it('a removed member can bootstrap a new cluster, and then no longer tells a supervisor to delete its data', () =>
  run({ nodes: 2 }, async (cluster, client) => {
    const [initialMember, removed] = cluster.nodes as [Node, Node];
    const completed = await count(client);
    await client.removeMember(removed.id);
    await cluster.until(() => !removed.isRunning);
    initialMember.kill();
    cluster.permitLoss();
    await tool(cluster, removed, 'force-new-cluster');
    expect(removed.disk.files()).not.toContain('/data/cluster/removed.txt');
    removed.start();
    await cluster.until(() => removed.isReady && removed.service.count === completed);
  }));
