// SPDX-License-Identifier: Apache-2.0
/** Random faults under a service with files. Snapshots are frequent, so that members fall behind the retained log. */
import { createHash } from 'node:crypto';
import { simulate } from '@aeron/cluster/testing';
import { createService } from './file-service.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);

const properties = {
  'aeron.cluster.snapshot.interval': '2s',
  'aeron.cluster.retention.snapshots': '2',
  'aeron.cluster.retention.interval': '500ms',
};

it.each(Array.from({ length: 6 }, (_, index) => FIRST_SEED + index))(
  'the files stay equal under random faults: seed=%i',
  (seed) =>
    simulate({ service: createService, seed, properties, stepMs: 4 }, async (cluster) => {
      let count = 0;
      // Each name is appended to for a while, and deleted long after that.
      const message = (): string => {
        const age = Math.floor(++count / 40);
        const text = count % 40 === 0 ? `delete f${age - 8}` : `append f${age} ${cluster.random.nextInt(9000)} 1`;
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
              .update(files?.read(`f${age}`, 0, length) ?? '')
              .digest('hex')
          );
        }).join();
      });
      expect(new Set(contents).size).toBe(1);
      expect(contents[0]).toMatch(/[\da-f]{40}/);
    }),
);
