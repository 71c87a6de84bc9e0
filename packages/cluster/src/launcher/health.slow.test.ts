// SPDX-License-Identifier: Apache-2.0
import { Aeron } from '@aeron/client';
import { addDescribedCounter } from '@aeron/client/internal';
import { testLogger } from '@aeron/core/internal-testing';
import { MediaDriver } from '@aeron/driver';
import { HealthReader } from '@aeron/driver/health/health-reader';
import { memberFromAddress } from '../config/cluster-members.ts';
import { serviceCounter } from '../status/cluster-counter-details.ts';
import { Readiness } from '../status/readiness.ts';
import { simulate } from '../testing/kit/simulate.ts';
import type { SimulatedCluster } from '../testing/kit/simulated-cluster.ts';
import type { SimulatedNode } from '../testing/kit/simulated-node.ts';
import { memberHealthTarget } from './node-health.ts';

it('a member is ready only with a quorum, and healthy as long as it runs', () =>
  simulate({ service: () => ({ onSessionMessage: () => undefined }), nodes: 2 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const aeronDirectoryName = leader.properties['aeron.dir'] ?? '';
    const target = [aeronDirectoryName, memberHealthTarget({ clusterId: 0, directories: [] })] as const;
    const platform = cluster.world.platform(leader.host.name);
    const aeron = await Aeron.connect({ platform, aeronDirectoryName });
    const details = serviceCounter('PROBLEMS', 0, 1);
    const lines: string[] = [];
    const readiness = new Readiness(
      await addDescribedCounter(aeron, details),
      testLogger((line) => lines.push(line)),
    );
    let mapperUses = 0;
    const reader = new HealthReader(
      {
        ...platform,
        get mapper() {
          mapperUses++;
          return platform.mapper;
        },
      },
      ...target,
    );
    const read = () => reader.read();
    readiness.report('disk', 'STORAGE_SPACE', 'the disk is full');
    readiness.report('disk', 'STORAGE_SPACE', 'the disk is full');
    expect(read()).toMatchObject({ isHealthy: true, isReady: false, problem: 'the disk is full [STORAGE_SPACE]' });
    mapperUses = 0;
    readiness.clear('disk');
    expect(lines).toEqual([
      'not ready, because the disk is full [STORAGE_SPACE]',
      expect.stringMatching(
        /^problem resolved: it is no longer true that the disk is full \(problem=STORAGE_SPACE durationMs=\d+\)/,
      ),
    ]);
    await aeron.close();
    expect(read()).toMatchObject({ isHealthy: true, isReady: true, role: 'LEADER' });
    cluster.partition(leader);
    await cluster.until(() => leader.role === undefined);
    expect(read()).toMatchObject({ isHealthy: true, isReady: false });
    leader.kill();
    expect(read()).toEqual({ isHealthy: false, isReady: false, problem: 'the media driver is not running' });
    expect(mapperUses).toBe(0);
    await cluster.recover();
    expect(read()).toMatchObject({ isHealthy: true, isReady: true });
    leader.losePower();
    expect(new HealthReader(cluster.world.platform(leader.host.name), ...target).read().problem).toContain(
      'CnC file not found',
    );
  }));

const service = () => ({ onSessionMessage: () => undefined });

function readerOf({ world }: SimulatedCluster, { host, properties }: SimulatedNode) {
  const subject = memberHealthTarget({ clusterId: 0, directories: [] });
  return new HealthReader(world.platform(host.name), properties['aeron.dir'] ?? '', subject);
}

it.each([
  ['module', 'consensus-module'],
  ['service', 'service-0'],
  ['archive', 'archive-conductor'],
] as const)('an idle member is not ready while its %s hangs', (part, name) =>
  simulate({ service, nodes: 1, stepMs: 8 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const reader = readerOf(cluster, leader);
    await cluster.advance(6000);
    expect(reader.read().isReady).toBe(true);
    leader.pause(part);
    await cluster.advance(5100);
    expect(reader.read()).toMatchObject({
      isReady: false,
      problem: expect.stringContaining(`${name} is making no progress`),
    });
    expect((await reader.metrics()).match(/^aeron_cluster_ready.*/gm)).toEqual([
      'aeron_cluster_ready{cluster_id="0"} 0',
    ]);
    await cluster.recover();
    await cluster.until(() => reader.read().isReady);
  }),
);

it('a leader is not ready while another process has its port for clients', () =>
  simulate({ service, nodes: 1, stepMs: 8 }, async (cluster) => {
    const leader = await cluster.awaitLeader();
    const reader = readerOf(cluster, leader);
    leader.kill();
    const platform = cluster.world.platform(leader.host.name);
    const place = { platform, aeronDirectoryName: '/dev/shm/other' };
    await using _driver = await MediaDriver.launch({ ...place, threadingMode: 'SHARED', callingThread: 'cooperative' });
    await using aeron = await Aeron.connect(place);
    const squatter = await aeron.addSubscription(
      `aeron:udp?endpoint=${memberFromAddress(0, leader.address).ingressEndpoint}`,
      1,
    );
    leader.start();
    await cluster.until(() => reader.read().problem?.includes('cannot listen for clients') === true);
    squatter.close();
    await cluster.until(() => reader.read().isReady);
  }));

it('the leader measures its requests, its commits, and the lag and last contact of each follower', () =>
  simulate({ service, stepMs: 4 }, async (cluster) => {
    const client = await cluster.connect();
    const leader = await cluster.awaitLeader();
    const [dead, alive] = cluster.nodes.filter((node) => node !== leader) as [typeof leader, typeof leader];
    const reader = readerOf(cluster, leader);
    const read = async (name: string, labels = '') =>
      Number.parseFloat((await reader.metrics()).split(`aeron_cluster_${name}{cluster_id="0"${labels}} `)[1] ?? '');
    const slowCount = async () =>
      (await read('commit_latency_seconds_count')) - (await read('commit_latency_seconds_bucket', ',le="0.1"'));
    await cluster.settle();
    const slowBefore = await slowCount();
    dead.kill();
    alive.host.disk.faults.syncMs = 120;
    for (let i = 0; i < 3; i++) {
      await client.offerAsync('order');
      await cluster.advance(1000);
    }
    expect([await read('requests_total'), (await slowCount()) - slowBefore]).toEqual([3, 3]);
    const [ofDead, ofAlive] = [dead, alive].map(({ id }) => `,follower_id="${id}"`);
    expect([await read('follower_lag_bytes', ofDead), await read('follower_lag_bytes', ofAlive)]).toEqual([3 * 96, 0]);
    expect(await read('follower_last_contact_seconds', ofDead)).toBeCloseTo(3, 0);
    expect(await read('follower_last_contact_seconds', ofAlive)).toBeLessThan(1);
    alive.kill();
    await cluster.until(() => leader.role === undefined);
    await cluster.advance(1000);
    expect(await reader.metrics()).not.toContain('follower_id');
  }));
