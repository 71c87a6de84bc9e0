// SPDX-License-Identifier: Apache-2.0
/** The long tests of a service's files: random faults, ten idle minutes, and a power failure at each step of a copy. */
import { createHash } from 'node:crypto';
import { simulate } from '@aeron/cluster/testing';
import { SEED } from '../../support/seed.ts';
import { PURGING, pathOf, withFileFixture, writeAndPurge } from './file-fixture.ts';
import { createService } from './file-service.ts';

/** Snapshots are frequent, so that members fall behind the retained log. */
const properties = {
  'aeron.cluster.snapshot.interval': '2s',
  'aeron.cluster.retention.snapshots': '2',
  'aeron.cluster.retention.interval': '500ms',
};

it.each(Array.from({ length: 6 }, (_, index) => SEED + index))(
  'the files stay equal under random faults: seed=%i',
  (seed) =>
    simulate({ service: createService, seed, properties, stepMs: 4 }, async (cluster) => {
      let count = 0;
      // Each name is appended to for a while, and deleted long after that.
      const message = (): string => {
        const age = Math.floor(++count / 40);
        const text = count % 40 === 0 ? `delete f${age - 8}` : `append f${age} ${16 + cluster.random.nextInt(9000)} 1`;
        return `${text} ${'x'.repeat(1000)}`;
      };
      await cluster.runFaults({ message });
      await cluster.snapshot();
      const contents = cluster.nodes.map(({ service }) => {
        const files = service.cluster?.files;
        return Array.from({ length: count / 40 + 1 }, (_, age) => {
          const length = files?.length(`f${age}`);
          return (
            length &&
            createHash('sha1')
              .update(Buffer.concat(files?.scan(`f${age}`, 0, length).map(({ bytes }) => bytes as Uint8Array) ?? []))
              .digest('hex')
          );
        }).join();
      });
      expect(new Set(contents).size).toBe(1);
      expect(contents[0]).toMatch(/[\da-f]{40}/);
    }),
);

it('an idle cluster takes the two snapshots that a deleted file waits for', () =>
  withFileFixture(
    { nodes: 1, properties: { 'aeron.cluster.retention.snapshots': '2' }, timeLimitMs: 700_000 },
    async (site) => {
      const { cluster, leader } = site;
      await site.append('a', 100);
      await cluster.snapshot();
      await site.delete('a');
      cluster.setIdleStep(100);
      await cluster.until(() => !site.has(leader, 'a'), 615_000);
      expect(leader.counter('SNAPSHOT_COUNT')?.get()).toBe(3);
    },
  ));

it('a power failure at any point of a copy leaves no unverified bytes in use', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    const [node] = site.followers;
    await writeAndPurge(site);
    for (const callCount of [2, 3, 4, 6, 8]) {
      node.kill();
      node.disk.truncate(pathOf('a'), 100);
      node.disk.delete(pathOf('a1'));
      node.start();
      node.crashAtDiskCall(callCount, 'power', 'service-files');
      await cluster.until(() => !node.isRunning);
      await cluster.recover();
      await site.expectWhole();
    }
  }));

it('a power failure at any point of a repair in a running member harms no other block', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster } = site;
    const [node] = site.followers;
    await writeAndPurge(site);
    for (const callCount of [1, 2, 3, 4]) {
      node.disk.flipBit(pathOf('a'), 15_000);
      node.disk.flipBit(pathOf('a'), 40_001);
      node.crashAtDiskCall(callCount, 'power', 'service-files');
      site.holes(node, 'a');
      await cluster.until(() => !node.isRunning);
      await cluster.recover();
      expect(site.holes(node, 'a')).toMatch(/^(10000-20000)?,?(40000-50000)?$/);
      await cluster.until(() => site.holes(node, 'a') === '');
      await cluster.until(() => !node.disk.files().some((path) => path.endsWith('.unverified')));
    }
  }));

it('a replaced member whose sources stop during its copy does not use the snapshots before it has their files', () =>
  withFileFixture(PURGING, async (site) => {
    const { cluster, leader } = site;
    const [node, other] = site.followers;
    await site.append('many', 100, 20);
    await writeAndPurge(site);
    node.wipeDisk();
    node.start();
    await cluster.until(() => site.has(node, 'many'));
    leader.kill();
    other.kill();
    await cluster.throughout(30_000, () => expect(site.reports(/copied the snapshots/)).toEqual([]));
    await cluster.recover();
    await site.expectWhole();
  }));
