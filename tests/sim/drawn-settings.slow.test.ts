// SPDX-License-Identifier: Apache-2.0
/** The faults that drawn settings have found. */
import { simulate } from '@aeron/cluster/testing';
import { KEY_PROPERTIES } from '@aeron/driver/testing/security-harness';
import { PROPERTIES, withFixture } from './cluster-nodes/backup/backup-fixture.ts';
import { createTally } from './cluster-nodes/tally-service.ts';
import { runSeed } from './run-seed.ts';

it('a cluster works with all settings that have once broken it', () =>
  runSeed('settings', 1, {
    'aeron.cluster.clock': 'NANOS',
    // Followers skipped the lost part of the log.
    'aeron.reliable.stream': 'false',
    'aeron.udp.channel.incoming.interceptors': 'fixed-loss',
    'aeron.udp.channel.transport.bindings.fixed.loss.args': 'term-id=0|term-offset=1024|length=4096',
    // Members and backups mistook one of these for the other.
    'aeron.archive.control.stream.id': '11',
    'aeron.archive.local.control.stream.id': '12',
  }));

it.each(['{host}', '0.0.0.0'])('a driver with keys at %s may be its own bootstrap neighbor @weekly', (host) =>
  runSeed('settings', 1, {
    ...KEY_PROPERTIES,
    'aeron.driver.resolver.name': 'driver-of-{host}',
    'aeron.driver.resolver.interface': `${host}:8050`,
    'aeron.driver.resolver.bootstrap.neighbor': 'node0:8050,node1:8050',
    // The run checks for errors before its failover, and an unreachable peer is reported after 10 s.
    'aeron.cluster.bootstrap.delay': '12s',
  }),
);

it.each([undefined, '100', '5,106', '107'])(
  "a member rejects the archive's retention for the streams %s",
  async (ids) => {
    const properties = { 'aeron.archive.retention.max.count': '1', 'aeron.archive.retention.stream.ids': ids };
    await expect(simulate({ service: createTally, nodes: 1, properties }, () => Promise.resolve())).rejects.toThrow(
      "aeron.archive.retention.max.count=1 would delete the cluster's log or snapshots",
    );
  },
);

it('an archive with retention for all streams rejects a backup of another process', () =>
  withFixture({ nodes: 1, stepMs: 8 }, async (fixture) => {
    await fixture.startArchive({ ...PROPERTIES, 'aeron.archive.retention.max.bytes': '1g' });
    await expect(fixture.startBackup()).rejects.toThrow('aeron.archive.retention.max.bytes=1g would delete');
  }));

it('a slow service stays on the log although subscriptions are untethered by default', () => {
  const properties = {
    'aeron.tether.subscriptions': 'false',
    'aeron.untethered.window.limit.timeout': '100ms',
    'aeron.cluster.log.channel': 'aeron:udp?term-length=64k',
  };
  return withFixture({ properties, stepMs: 4 }, async (fixture) => {
    const { cluster } = fixture;
    const follower = cluster.nodes.find(({ role }) => role === 'FOLLOWER');
    follower?.pause('service');
    await fixture.send(10);
    await cluster.advance(2500);
    follower?.resume();
    await fixture.send(1);
    await cluster.settle();
    expect(follower?.errors).toEqual([]);
  });
});
