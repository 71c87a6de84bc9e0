// SPDX-License-Identifier: Apache-2.0
/**
 * Clients behind NAT and firewalls, and members behind published ports. See
 * docs/internals/consensus.md#client-sessions.
 */
import type { ClusterConnectOptions } from '@aeron/cluster';
import type { SimulatedCluster, SimulatedNode } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { type ClientOf, defineService } from '@aeron/typed';
import { simulateService } from '@aeron/typed/testing';
import * as v from 'valibot';
import { variants } from '../../support/variants.ts';
import {
  buildNetwork,
  FRONT,
  forgeSources,
  type NetworkKind,
  openReplyPorts,
  type Reach,
} from '../cluster-nodes/client-networks.ts';
import { giveKeys } from '../cluster-nodes/swarm/keys.ts';

const service = defineService({ version: 1 })
  .command('one', v.void(), () => 1)
  .query('page', v.void(), () => 'x'.repeat(6000));
const STEP_MS = 8;

interface Fixture {
  readonly cluster: SimulatedCluster;
  readonly reach: Reach;
  /** The warnings of the clients and their driver. */
  readonly complaints: string[];
  connect(options: ClusterConnectOptions): Promise<ClientOf<typeof service>>;
}

function run(
  kind: NetworkKind,
  { hasKeys = false, nodes = 3, stepMs = STEP_MS },
  script: (fixture: Fixture) => Promise<void>,
) {
  const complaints: string[] = [];
  const log = (line: string): void => {
    if (/clients: (?!key accepted|the media driver started)/.test(line)) {
      complaints.push(line);
    }
  };
  const prepare = (cluster: SimulatedCluster): void => {
    openReplyPorts(cluster);
    giveKeys(cluster);
  };
  const options = { service, nodes, stepMs, log, prepare, properties: hasKeys ? KEY_PROPERTIES : {} };
  return simulateService(options, ({ cluster, connect }) => {
    const watched: Fixture['connect'] = async (given) => {
      const client = await connect(given);
      client.cluster.on('sessionLost', ({ message }) => complaints.push(message));
      return client;
    };
    return script({ cluster, reach: buildNetwork(cluster, kind), complaints, connect: watched });
  });
}

function followersOf({ nodes, leader }: SimulatedCluster): SimulatedNode[] {
  return nodes.filter((node) => node !== leader);
}

const NETWORKS = [
  ['firewall', false],
  ['nat', true],
  ['published', false],
  ['published', true],
] as const;
const networks = variants(NETWORKS, ([kind]) => kind === 'nat');

it.each(networks)('a session outlasts a failover, inactivity and new mappings: network=%s keys=%s', (kind, hasKeys) =>
  run(kind, { hasKeys }, async ({ cluster, reach, complaints, connect }) => {
    const leader = await cluster.awaitLeader();
    const startMs = cluster.nowMs;
    const client = await connect(reach([...followersOf(cluster), leader]));
    expect(cluster.nowMs - startMs).toBeLessThan(2000); // the wait for an announced address
    await cluster.advance(4000);
    leader.kill();
    expect(await client.one()).toBe(1);

    cluster.world.network.routers[0]?.restart(kind === 'firewall' ? undefined : '198.51.100.2');
    // Calls without a pause leave no time for heartbeats, for longer than a stream lives without status messages.
    const calls = [];
    for (const endMs = cluster.nowMs + 6000; cluster.nowMs < endMs; await cluster.advance(50)) {
      calls.push(client.one());
    }
    expect(new Set(await Promise.all(calls))).toEqual(new Set([1]));
    expect(complaints).toEqual([]);
  }),
);

it.each([false, true])('a new leader responds on a path as soon as where it calls: keys=%s @weekly', (hasKeys) =>
  // Each hop between threads takes a step, so long steps would add up to the time of a timer.
  run('open', { hasKeys, stepMs: 2 }, async ({ cluster, reach, connect }) => {
    const clients = [await connect(reach(cluster.nodes)), await connect({})];
    cluster.leader?.kill();
    const [onPathMs = 0, calledMs = 0] = await Promise.all(clients.map((each) => each.one().then(() => cluster.nowMs)));
    // The two alternate in each driver. A wait for a probe, or for a second SETUP, would take 100 ms or more.
    expect(onPathMs - calledMs).toBeLessThan(100);
  }),
);

const keyModes = variants([false, true], (hasKeys) => !hasKeys);

it.each(keyModes)('a forged source address gets few of the responses, and the client all: keys=%s', (hasKeys) =>
  run('open', { hasKeys, nodes: 1 }, async ({ cluster, reach, connect }) => {
    const client = await connect(reach(cluster.nodes));
    const pages = cluster.advance(500).then(() => Promise.all(Array.from({ length: 20 }, () => client.page())));
    expect(await forgeSources(cluster, 1000)).toBeGreaterThan(0);
    expect(await pages).toHaveLength(20);
  }),
);

it('a client behind NAT that was given one follower opens paths to the others @weekly', () =>
  run('nat', {}, async ({ cluster, reach, complaints, connect }) => {
    await cluster.settle();
    const client = await connect(reach(followersOf(cluster).slice(0, 1)));
    cluster.leader?.kill();
    expect(await client.one()).toBe(1);
    expect(complaints).toEqual([]);
  }));

it('a client comes back to a single member without asking for a name that only the member knows @weekly', () =>
  run('published', { hasKeys: true, nodes: 1 }, async ({ cluster, reach, complaints, connect }) => {
    const client = await connect(reach(cluster.nodes));
    const node = await cluster.awaitLeader();
    node.kill();
    cluster.world.names.remove(node.host.name);
    const response = client.one(undefined, { timeoutMs: 60_000 });
    await cluster.advance(8000);
    cluster.world.names.set(node.host.name, node.host.addresses);
    node.start();
    expect(await response).toBe(1);
    expect(complaints.filter((text) => text.includes(node.host.name))).toEqual([]);
  }));

it('a client follows a name to its new address @weekly', () =>
  run('published', { nodes: 1 }, async ({ cluster, reach, connect }) => {
    const client = await connect(reach(cluster.nodes));
    cluster.world.network.routers[1]?.restart('203.0.113.2');
    cluster.world.names.set(FRONT, ['203.0.113.2']);
    expect(await client.one(undefined, { timeoutMs: 30_000 })).toBe(1);
  }));

it.each([false, true])('a member calls a client that cannot reach its reply endpoint: keys=%s @weekly', (hasKeys) =>
  run('open', { hasKeys, nodes: 1 }, async ({ cluster, reach, connect }) => {
    cluster.world.network.filters.push(({ targetPort }) => targetPort === 9000);
    expect(await (await connect(reach(cluster.nodes))).one()).toBe(1);
  }),
);

it('a client behind NAT that cannot reach the reply endpoint names it @weekly', () =>
  run('nat', { nodes: 1 }, async ({ cluster, reach }) => {
    cluster.world.network.filters.push(({ targetPort }) => targetPort === 9000);
    const connecting = cluster.connect({ ...reach(cluster.nodes), messageTimeoutNs: '1s' });
    await expect(connecting).rejects.toThrow('UDP must also be allowed to replyEndpoints=node0:9000');
  }));
