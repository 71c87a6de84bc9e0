// SPDX-License-Identifier: Apache-2.0
import { RecordingSignal, SourceLocation } from '@aeron/codecs/internal-archive';
import { archiveErrorCode } from '../../common/archive-error.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import { RECORDED_CHANNEL } from '../../testing/recorded-streams.ts';

const STREAM = { streamId: 1000, channel: RECORDED_CHANNEL };
const START = { ...STREAM, sourceLocation: SourceLocation.LOCAL };

describe('the limit of recordings', () => {
  it('does not count what was stopped before any publisher published', async () => {
    const fixture = await ArchiveFixture.open({ maxConcurrentRecordings: 3 });
    const client = await RawArchiveClient.connect(fixture);
    for (let count = 0; count < 50; count++) {
      await client.requestOk('StartRecordingRequest2', START);
      await client.requestOk('StopRecordingRequest', STREAM);
    }
  });

  it('holds, however many publishers have come and gone', async () => {
    const fixture = await ArchiveFixture.open({ maxConcurrentRecordings: 3 });
    const client = await RawArchiveClient.connect(fixture);
    const signals = (count: number): Promise<void> =>
      fixture.until(
        () => client.poll() === 0 && client.received.filter(({ fields }) => 'signal' in fields).length >= count,
      );
    const publishers = await Promise.all(
      [1, 2, 3].map(() => fixture.settle(client.aeron.addExclusivePublication(RECORDED_CHANNEL, 1000))),
    );
    await client.requestOk('StartRecordingRequest2', START);
    await signals(3);
    const rejected = await client.request('StartRecordingRequest2', { ...START, streamId: 1001 });
    expect(archiveErrorCode(Number(rejected.relevantId))).toBe('MAX_RECORDINGS');
    for (const publisher of publishers) {
      publisher.close();
    }
    await client.requestOk('StopRecordingRequest', STREAM);
    await signals(6);
    for (const streamId of [1001, 1002, 1003]) {
      await client.requestOk('StartRecordingRequest2', { ...START, streamId });
    }
    const { relevantId } = await client.request('StartRecordingRequest2', { ...START, streamId: 1004 });
    expect(archiveErrorCode(Number(relevantId))).toBe('MAX_RECORDINGS');
  });
});

it.each([0, 1, 2, 3, 4, 6, 8])('a recording can be stopped %i ms after its publisher has come', async (delayMs) => {
  const fixture = await ArchiveFixture.open();
  const client = await RawArchiveClient.connect(fixture);
  const request = client.send('StartRecordingRequest2', START);
  const publishing = client.aeron.addExclusivePublication(RECORDED_CHANNEL, 1000);
  await fixture.advance(delayMs);
  await client.responseTo(request);
  const isStopped = client.requestOk('StopRecordingRequest', STREAM);
  await isStopped;
  (await fixture.settle(publishing)).close();
  const signals = () => client.received.flatMap(({ fields }) => ('signal' in fields ? [fields.signal] : []));
  await fixture.advance(20); // a recording that starts late would show now
  await fixture.until(() => client.poll() === 0 && signals().length !== 1);
  expect([[], [RecordingSignal.START, RecordingSignal.STOP]]).toContainEqual(signals());
  await client.requestOk('StartRecordingRequest2', START);
  expect(fixture.errors).toEqual([]);
});
