// SPDX-License-Identifier: Apache-2.0
import { LogBuffers, SharedReservation } from '@aeron/codecs/internal';
import { AeronArchive } from '../client/aeron-archive.ts';
import { ArchiveClient } from '../client/archive-client.ts';
import { AERON_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';

const MESSAGE_COUNT = 100;
const STREAM_ID = 1001;

it('a replay writes no block beyond the memory that its driver has reserved', async () => {
  const fixture = await ArchiveFixture.open({ segmentFileLength: '4m' });
  const aeron = fixture.connect();
  const archive = await fixture.settle(ArchiveClient.connect({ aeron }));
  const lowLevel = await fixture.settle(AeronArchive.connect({ aeron }));
  const recorded = await fixture.settle(archive.addRecordedPublication('aeron:ipc?term-length=4m', STREAM_ID));
  const { recordingId } = recorded.recording;
  let position = 0;
  for (let count = 0; count < MESSAGE_COUNT; count++) {
    position = await fixture.settle(recorded.publication.offerAsync(new Uint8Array(10_000)));
  }
  await fixture.settle(archive.awaitRecorded(recordingId, position));
  const volume = fixture.host.disk.volumeOf(AERON_DIRECTORY);
  volume.capacity = volume.used + 4 * 1024 * 1024;
  const { files, mapper } = fixture.platform();
  const directory = `${AERON_DIRECTORY}/publications`;
  const before = files.list(directory);

  const subscription = await fixture.settle(aeron.addSubscription('aeron:ipc', STREAM_ID + 1));
  await fixture.settle(lowLevel.startReplay(recordingId, 'aeron:ipc?sparse=true', STREAM_ID + 1));
  await fixture.until(() => subscription.isConnected);
  const log = LogBuffers.map(mapper, `${directory}/${files.list(directory).find((name) => !before.includes(name))}`);
  const booking = new SharedReservation(log.metadata);
  const term = log.terms[0]?.bytes as Uint8Array;
  const isDone = (): boolean => {
    const end = booking.availableBytes(new Float64Array(1));
    expect(term.subarray(end, end + 4096).some((byte) => byte !== 0)).toBe(false);
    subscription.poll(() => undefined, 20);
    return subscription.images[0]?.position === position;
  };
  expect(booking.isLimiting).toBe(true);
  await fixture.until(isDone);
});
