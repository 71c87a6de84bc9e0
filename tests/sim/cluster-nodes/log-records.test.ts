// SPDX-License-Identifier: Apache-2.0
/** What members log about changes of state. */
import { Aeron } from '@aeron/client';
import type { Cluster, ClusteredService } from '@aeron/cluster';
import { type SimulatedCluster, type SimulatedNode, type SimulationOptions, simulate } from '@aeron/cluster/testing';
import { ClusterTool } from '@aeron/cluster/tools/cluster-tool';
import { AgentTerminationError } from '@aeron/core';
import { restartGracefully } from '../advice/episodes.ts';
import { claimsOf } from '../advice/parse-trace.ts';
import { checkStateTransitions } from '../advice/state-transitions.ts';

jest.setTimeout(300_000);

const service = (): ClusteredService => ({ onSessionMessage: () => undefined, onTakeSnapshot: () => [] });
const PROPERTIES = { 'aeron.cluster.cycle.threshold': '1s', 'aeron.cluster.service.cycle.threshold': '1s' };
let trace: string[];

async function run(
  nodes: number,
  script: (cluster: SimulatedCluster, leader: SimulatedNode) => Promise<void>,
  more: Partial<SimulationOptions> = {},
) {
  trace = [];
  const options = { service, nodes, stepMs: 16, properties: PROPERTIES, log: (line: string) => trace.push(line) };
  await simulate({ ...options, ...more }, async (cluster) => {
    cluster.setIdleStep(80);
    await cluster.until(() => cluster.nodes.every(({ isReady }) => isReady));
    await script(cluster, await cluster.awaitLeader());
  });
  expect(checkStateTransitions(trace)).toEqual([]);
}

const logged = (code: string): string[] => trace.filter((line) => line.endsWith(`[${code}]`));
const warnings = (): string[] => claimsOf(trace).flatMap(({ isWarning, text }) => (isWarning ? text : []));

it('a start, a rolling restart, and a slow stop and start of all members log no warning', () =>
  run(3, async (cluster) => {
    await restartGracefully(cluster);
    expect(warnings()).toEqual([]);
    expect(logged('WAITING').join()).toContain('problem=QUORUM_UNREACHABLE');
  }));

it.each([
  ['kill', 'is unreachable', 5000],
  ['stop', 'did not return', 65_000],
] as const)('after the %s of a follower, the leader warns once that it %s', (end, text, limitMs) =>
  run(3, async (cluster, leader) => {
    const follower = cluster.nodes.find((node) => node !== leader) as SimulatedNode;
    await cluster.advance(1000);
    await follower[end]();
    await cluster.until(() => warnings().length > 0, limitMs);
    await cluster.throughout(15_000, () => expect(logged('MEMBER_STOPPED').length > 0).toBe(end === 'stop'));
    follower.start();
    await cluster.until(() => follower.isReady && logged('MEMBER_REACHABLE').length > 0);
    expect(logged('MEMBER_UNREACHABLE')).toEqual([expect.stringContaining(`member ${follower.id} ${text}`)]);
  }),
);

it('a member whose service fails does not announce a graceful stop', () => {
  let failingId = -1;
  const failing = (): ClusteredService => {
    let own: Cluster | undefined;
    return {
      ...service(),
      onStart: (cluster) => {
        own = cluster;
      },
      onSessionOpen() {
        if (failingId >= 0 && own?.memberId === failingId) {
          throw new AgentTerminationError('a bug');
        }
      },
    };
  };
  const script = async (cluster: SimulatedCluster, leader: SimulatedNode) => {
    failingId = (leader.id + 1) % 3;
    await cluster.connect();
    await cluster.until(() => logged('MEMBER_UNREACHABLE').length + logged('MEMBER_STOPPED').length > 0);
    expect(logged('MEMBER_STOPPED')).toEqual([]);
    const failed = cluster.nodes[failingId];
    failingId = -1;
    failed?.start();
    await cluster.until(() => logged('MEMBER_REACHABLE').length > 0);
  };
  return run(3, script, { service: failing, allowsNodeFailures: true });
});

it('the leader warns once when it loses many sessions', () =>
  run(1, async (cluster, leader) => {
    for (let count = 0; count < 20; count++) {
      await cluster.connect();
    }
    cluster.partitionOneWay('clients', leader);
    await cluster.until(() => logged('SESSIONS_LOST').length > 0);
    await cluster.advance(11_000);
    expect(logged('SESSIONS_LOST')).toEqual([expect.stringContaining('count=20 ')]);
  }));

it('the clients of module and service take aeron.driver.timeout from the properties', () => {
  const timeoutsMs: number[] = [];
  const connect = jest.spyOn(Aeron, 'connect');
  const script = async () => {
    for (const { value } of connect.mock.results) {
      timeoutsMs.push((await value).settings.driverTimeoutMs);
    }
    expect(timeoutsMs).toEqual([33_000, 33_000, 33_000]); // the first is that of the archive
  };
  return run(1, script, { properties: { 'aeron.driver.timeout': '33s' } }).finally(() => connect.mockRestore());
});

it('each command of an operator is logged once, and so is what it causes', () =>
  run(1, async (cluster, { host }) => {
    const tool = new ClusterTool('/data/cluster', { platform: cluster.world.platform(host.name), print() {} });
    for (const command of ['snapshot', 'suspend', 'resume']) {
      await tool.run(command);
    }
    await cluster.until(() => logged('RESUMED').length === 1);
    expect(
      logged('OPERATOR_COMMAND')
        .join()
        .match(/(?<=command=)\w+/g),
    ).toEqual(['SNAPSHOT', 'SUSPEND', 'RESUME']);
    expect(logged('SNAPSHOT_TAKEN')).toHaveLength(1);
    // Only the log is still being recorded.
    expect(logged('RECORDING_STARTED').length - logged('RECORDING_FINISHED').length).toBe(1);
  }));
