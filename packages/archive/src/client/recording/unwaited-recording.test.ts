// SPDX-License-Identifier: Apache-2.0
// tests/system/flight-recorder.test.ts covers an archive that hangs or is killed.
import { simulateStreams } from '../../testing/simulate-streams.ts';
import type { RecordingGap } from './unwaited-recording.ts';

const CHANNELS = ['aeron:ipc?term-length=64k', 'aeron:udp?endpoint=localhost:9000|term-length=64k'];

it.each(CHANNELS)('reports no gap if the client closes after a complete recording: %s', (channel) =>
  simulateStreams(async ({ archive, advance }) => {
    const gaps: RecordingGap[] = [];
    const options = { waitForArchive: false, onGap: (gap: RecordingGap) => void gaps.push(gap) };
    const { publication } = await archive.addRecordedPublication(channel, 1, options);
    await publication.offerAsync('only');
    await archive.close();
    await advance('2s');
    expect(gaps).toEqual([]);
  }),
);

it.each(CHANNELS)('frees all subscriptions when the publication closes: %s', (channel) =>
  simulateStreams(async ({ aeron, archive, advance }) => {
    const { publication, recording } = await archive.addRecordedPublication(channel, 1, { waitForArchive: false });
    const position = await publication.offerAsync('only');
    publication.close();
    await advance('3s');
    const labels: string[] = [];
    aeron.countersReader.forEach((_value, _id, label) => void labels.push(label));
    expect(labels.filter((label) => label.includes('latest=true'))).toEqual([]);
    expect(await archive.getStopPosition(recording.recordingId)).toBe(position);
  }),
);

it.each([{ autoRecover: true }, { extendLatest: true }])('cannot be combined with %j', (other) =>
  simulateStreams(async ({ archive }) => {
    const adding = archive.addRecordedPublication('aeron:ipc', 1, { waitForArchive: false, ...other } as never);
    await expect(adding).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' });
  }),
);
