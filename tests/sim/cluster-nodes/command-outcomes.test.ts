// SPDX-License-Identifier: Apache-2.0
/** What cluster-tool reports about the members, and about a change that was interrupted, is true. */
import { ClusterTool, type ClusterToolOptions } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, simulate } from '@aeron/cluster/testing';
import { count, createCounter } from './counter-service.ts';

type Node = SimulatedNode<ReturnType<typeof createCounter>>;

const options = { service: createCounter, stepMs: 8 };

async function tool(
  cluster: SimulatedCluster,
  { host }: SimulatedNode,
  [command = '', ...args]: string[],
  more: ClusterToolOptions = {},
): Promise<[number, string]> {
  const lines: string[] = [];
  const given = { platform: cluster.world.platform(host.name), print: (line: string) => lines.push(line), ...more };
  return [await new ClusterTool('/data/cluster', given).run(command, ...args), lines.join('\n')];
}

async function interrupted(cluster: SimulatedCluster, node: SimulatedNode, words: string[], afterMs: number) {
  const interruption = new AbortController();
  const result = tool(cluster, node, words, { signal: interruption.signal });
  await cluster.advance(afterMs);
  interruption.abort();
  return result;
}

it('a removal that waits for a leader is withdrawn by Ctrl-C', () =>
  simulate(options, async (cluster) => {
    const [requested, ...others] = cluster.nodes as [Node, Node, Node];
    const client = await cluster.connect();
    others.map((node) => node.pause());
    await cluster.until(() => !requested.isReady);
    expect(await interrupted(cluster, requested, ['remove-member', '2'], 2000)).toEqual([
      1,
      expect.stringContaining('interrupted. The change was withdrawn, and the membership is unchanged'),
    ]);
    await cluster.recover();
    await cluster.throughout(5000, () => expect(cluster.nodes.every(({ isRunning }) => isRunning)).toBe(true));
    expect(await client.members()).toHaveLength(3);
  }));

it('at whatever time a change is interrupted, the tool reports the true outcome', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const outcomes = new Set<string>();
    for (let round = 0; round < 14; round++) {
      const leader = await cluster.awaitLeader();
      const requested = round % 2 === 0 ? leader : (cluster.nodes.find((node) => node !== leader) as SimulatedNode);
      const address = `node9:${9000 + 10 * round}`;
      const [status, text] = await interrupted(cluster, requested, ['add-member', address, 'standby'], 16 + 30 * round);
      await cluster.advance(2000); // a request that continued would take effect in this time
      const isMade = (await client.members()).some((member) => member.address === address);
      expect([round, status, text]).toEqual(
        isMade
          ? [round, 0, expect.stringContaining('is a standby')]
          : [round, 1, expect.stringMatching(/withdrawn|nothing changed/)],
      );
      outcomes.add(`${isMade} ${requested === leader}`);
    }
    expect(outcomes.size).toBe(4);
  }));

it('a change may still happen if the leader has the request and stalls, or the member itself does', () =>
  simulate(options, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const follower = cluster.nodes.find((node) => node !== leader) as SimulatedNode;
    const mayHappen = [1, expect.stringContaining('interrupted, but the change may still take effect')];
    cluster.partitionOneWay(leader, follower);
    expect(await interrupted(cluster, follower, ['add-member', 'node9:9000'], 500)).toEqual(mayHappen);
    await cluster.recover();
    follower.pause('module');
    expect(await interrupted(cluster, follower, ['add-member', 'node9:9100'], 500)).toEqual(mayHappen);
  }));

it('an added name that does not resolve gets a warning', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    expect((await tool(cluster, leader, ['add-member', 'no.such.host.invalid:9000']))[1]).toContain('does not resolve');
    expect((await tool(cluster, leader, ['add-member', '10.9.9.9:9000']))[1]).not.toContain('does not resolve');
  }));

it('members shows, at any member, who leads, who is reachable and who lags', () =>
  simulate(options, async (cluster) => {
    const client = await cluster.connect();
    const leader = await cluster.awaitLeader();
    const [dead, alive] = cluster.nodes.filter((node) => node !== leader) as [Node, Node];
    await tool(cluster, leader, ['add-member', 'node9:9000']);
    await cluster.settle();
    dead.kill();
    await count(client);
    await cluster.poll(async () =>
      (await client.members()).every(({ id, isReachable }) => id !== dead.id || !isReachable),
    );
    const shown = JSON.parse((await tool(cluster, alive, ['members'], { isJson: true }))[1]);
    expect(shown).toMatchObject({ queriedId: alive.id, leaderId: cluster.leader?.id });
    expect(shown.members[alive.id]).toMatchObject({
      role: 'voter',
      isReachable: true,
      isInSync: true,
      lagBytes: 0,
    });
    expect(shown.members[dead.id].lagBytes).toBeGreaterThan(0);
    expect(shown.members[3]).toMatchObject({
      role: 'learner',
      isReachable: false,
      lastContactAgeMs: null,
      lagBytes: null,
    });
    expect((await tool(cluster, alive, ['members']))[1]).toMatch(
      new RegExp(`${dead.address} +voter +not reachable +[1-9]\\d* B +[\\d.]+ m?s ago`),
    );
  }));

it('a command fails within 2 s if its member is killed before or while it runs', () =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const failures: string[] = [];
    const run = (command: string) =>
      tool(cluster, leader, command.split(' '), { timeoutNs: '60s' }).catch(({ message }) => failures.push(message));
    leader.pause('module');
    ['members', 'snapshot', 'purge 1'].map(run);
    await cluster.advance(500);
    leader.kill();
    ['members', 'is-leader', 'snapshot', 'recovery-plan 1'].map(run);
    await cluster.advance(2000);
    expect(failures.map((text) => /requires a running node|stopped/.exec(text)?.[0]).sort()).toEqual([
      ...Array(4).fill('requires a running node'),
      ...Array(3).fill('stopped'),
    ]);
  }));

it.each(['snapshot', 'suspend', 'shutdown'])('%s waits for the end of a snapshot, and reports it', (command) =>
  simulate({ ...options, nodes: 1 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const progress: string[] = [];
    leader.pause('service');
    const first = tool(cluster, leader, ['snapshot']);
    await cluster.advance(500);
    const second = tool(cluster, leader, [command], { printProgress: (line) => progress.push(line) });
    await cluster.advance(2500);
    leader.resume();
    expect(await Promise.all([first, second])).toEqual(
      Array(2).fill([0, expect.stringContaining('applied successfully')]),
    );
    expect(progress.slice(0, 2)).toEqual([
      `${command.toUpperCase()} is waiting for a snapshot to finish`,
      'waiting for the member: 2 s',
    ]);
  }),
);
