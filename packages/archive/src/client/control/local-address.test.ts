// SPDX-License-Identifier: Apache-2.0
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { localAddressFinder } from './local-address.ts';

it('ends at an abort while the name is being resolved', async () => {
  const fixture = await ArchiveFixture.open();
  let reads = 0;
  const lookup = {
    get state() {
      // Without the check of the signal, the loop would never yield to the event loop.
      return ++reads < 1000 ? 'pending' : 'failed';
    },
    addresses: [],
  };
  const platform = { ...fixture.platform(), dns: { lookup: () => lookup } } as never;
  const finder = localAddressFinder(platform, 'archive:8010', AbortSignal.abort());
  await expect(finder).rejects.toMatchObject({ name: 'AbortError' });
});
