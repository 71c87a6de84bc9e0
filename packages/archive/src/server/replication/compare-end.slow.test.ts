// SPDX-License-Identifier: Apache-2.0
import type { ExclusivePublication } from '@aeron/client';
import { ArchiveClient } from '../../client/archive-client.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';

/** The copy is longer than the 64 KiB that are compared, and ends at 64 * 2047. */
const COPIED_COUNT = 2047;
const SHORT = 'x'.repeat(32);

it.each([
  ['the same frames', COPIED_COUNT, SHORT, 'ended'],
  ['other data in the same frames', COPIED_COUNT, 'y'.repeat(32), 'is not a continuation of recording 0'],
  // One of these frames ends where the copy ends, but none starts 64 KiB before that.
  ['other frame boundaries', 130, 'x'.repeat(1024), 'is not a continuation of recording 0'],
])('a long copy is continued only from a matching source, which was rewritten with %s', async (_, count, text, end) => {
  const fixture = await ArchiveFixture.open();
  await fixture.startOtherArchive({ controlChannel: 'aeron:udp?endpoint=localhost:8110', localControlStreamId: 110 });
  const source = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
  const copy = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), controlRequestStreamId: 110 }));
  const outcomes: string[] = [];
  copy.on('requestError', ({ message }) => outcomes.push(message));
  copy.on('recordingSignal', ({ signal }) => signal === 'REPLICATE_END' && outcomes.push('ended'));
  const record = async (
    adding: Promise<{ publication: Pick<ExclusivePublication, 'offer' | 'position' | 'close'> }>,
    total: number,
    message: string,
  ) => {
    const { publication } = await fixture.settle(adding);
    for (let i = 0; i < total; i++) {
      while (publication.offer(message) < 0) {
        await fixture.tick();
      }
    }
    await fixture.settle(source.awaitRecorded(0, publication.position));
    publication.close();
    await fixture.poll(async () => (await source.getStopPosition(0)) >= 0);
  };
  const replicate = async (dstRecordingId?: number) => {
    outcomes.length = 0;
    await fixture.settle(copy.replicate(0, 10, 'aeron:udp?endpoint=localhost:8010', { dstRecordingId }));
    await fixture.until(() => outcomes.includes('ended'));
    return outcomes[0];
  };
  await record(source.addRecordedPublication('aeron:ipc?term-length=1m', 1001), COPIED_COUNT, SHORT);
  expect(await replicate()).toBe('ended');
  await fixture.settle(source.truncateRecording(0, 64));
  await record(source.extendRecording(0), count, text);
  expect(await replicate(0)).toMatch(end);
});
