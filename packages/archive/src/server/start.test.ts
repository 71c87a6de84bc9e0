// SPDX-License-Identifier: Apache-2.0
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { messagesFrom, recordStream, replayMessages } from '../testing/recorded-streams.ts';

const CALLS_MAX = 500;

it.each(['ENOSPC', 'EIO'])(
  'an archive starts after a start that encountered %s, whichever call it was',
  async (code) => {
    const stage = await ArchiveFixture.open();
    const client = await RawArchiveClient.connect(stage);
    const { recordingId } = await recordStream(stage, client);
    let failedStarts = 0;
    for (let callCount = 0; callCount < CALLS_MAX; callCount += 3) {
      stage.killArchive();
      const { faults } = stage.host.disk;
      const starting = stage.startArchive(); // makes its first disk call later
      faults.failNext({ pathIncludes: ARCHIVE_DIRECTORY, after: callCount }, code);
      const hasFailed = await starting.then(
        () => false,
        () => true,
      );
      if (hasFailed) {
        failedStarts++;
        await stage.startArchive();
      } else if (faults.isPending) {
        faults.clear();
        break; // a start makes no more calls
      }
    }
    expect(failedStarts).toBeGreaterThan(5);
    const another = await RawArchiveClient.connect(stage);
    expect(await replayMessages(stage, another, recordingId)).toEqual(messagesFrom(0, 100));
  },
);
