// SPDX-License-Identifier: Apache-2.0
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron } from '@aeron/client';
import { addDescribedCounter } from '@aeron/client/internal';
import { clusterCounter, findClusterCounter } from './cluster-counter-details.ts';

it('finds the counter of a restarted backup while that of its predecessor still exists', async () => {
  const fixture = await ArchiveFixture.open();
  const aeron = await fixture.settle(
    Aeron.connect({ platform: fixture.platform(), aeronDirectoryName: fixture.archive.config.aeronDirectoryName }),
  );
  const details = clusterCounter('BACKUP_QUERY_DEADLINE', 0);
  await fixture.settle(addDescribedCounter(aeron, details));
  const { id } = await fixture.settle(addDescribedCounter(aeron, details));
  expect(findClusterCounter(aeron.countersReader, 'BACKUP_QUERY_DEADLINE', 0)?.counterId).toBe(id);
});
