// SPDX-License-Identifier: Apache-2.0
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { messagesFrom, recordStream, replayMessages } from '../testing/recorded-streams.ts';

const CALLS_MAX = 500;

it.each(['ENOSPC', 'EIO'])(
  'an archive starts after a start that encountered %s, whichever call it was',
  async (code) => {
    const fixture = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(fixture);
    const { recordingId } = await recordStream(fixture, client);
    let failedStarts = 0;
    for (let callCount = 0; callCount < CALLS_MAX; callCount += 3) {
      fixture.killArchive();
      const { faults } = fixture.host.disk;
      const starting = fixture.startArchive(); // makes its first disk call later
      faults.failNext({ pathIncludes: ARCHIVE_DIRECTORY, after: callCount }, code);
      const hasFailed = await starting.then(
        () => false,
        () => true,
      );
      if (hasFailed) {
        failedStarts++;
        await fixture.startArchive();
      } else if (faults.isPending) {
        faults.clear();
        break; // a start makes no more calls
      }
    }
    expect(failedStarts).toBeGreaterThan(5);
    const another = await RawArchiveClient.connect(fixture);
    expect(await replayMessages(fixture, another, recordingId)).toEqual(messagesFrom(0, 100));
  },
);
