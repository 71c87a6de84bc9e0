// SPDX-License-Identifier: Apache-2.0

import { registerPrometheusMetrics } from '@aeron/client/metrics';
import { SourceLocation } from '@aeron/codecs/archive';
import { ARCHIVE_COUNTERS } from '@aeron/codecs/internal';
import { Registry } from 'prom-client';
import { ArchiveStage } from '../testing/archive-stage.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { recordStream, replayMessages } from '../testing/recorded-streams.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';

it('the counters of an archive are metrics of its media driver', async () => {
  const stage = await ArchiveStage.open({ archiveId: '7' });
  const client = await RawArchiveClient.connect(stage);
  const registry = new Registry();
  registerPrometheusMetrics(registry, client.aeron);
  const location = { streamId: 1001, sourceLocation: SourceLocation.LOCAL };
  const request = client.send('StartRecordingRequest2', { ...location, channel: CHANNEL });
  const publication = await stage.settle(client.aeron.addExclusivePublication(CHANNEL, 1001));
  const { recordingId } = await client.messageFor('RecordingSignalEvent', request);
  await stage.until(() => publication.offer('recorded') > 0);
  while ((await client.ask('RecordingPositionRequest', { recordingId })) < publication.position) {
    await stage.tick();
  }
  const lines = (await registry.metrics()).split('\n');
  const stream = `session_id="${publication.sessionId}",stream_id="1001",channel="aeron:ipc"`;
  expect(lines).toContain(
    `aeron_archive_recording_position_bytes{archive_id="7",recording_id="${recordingId}",${stream}} ${publication.position}`,
  );
  expect(lines).toContain('aeron_archive_recording_sessions{archive_id="7"} 1');
  expect(lines).toContain('# TYPE aeron_archive_errors_total counter');
  expect(lines.find((line) => line.startsWith('aeron_archive_max_cycle_time_seconds'))).toContain(
    'archive_id="7",agent="archive-conductor"',
  );
});

it('an archive has every counter of the table, and counts the bytes that it writes and reads', async () => {
  const stage = await ArchiveStage.open();
  const client = await RawArchiveClient.connect(stage);
  const { recordingId, stopPosition } = await recordStream(stage, client);
  await replayMessages(stage, client, recordingId);
  const { countersReader } = client.aeron;
  const values = new Map<number, number>();
  countersReader.forEachMetadata((id, typeId) => void values.set(typeId, countersReader.getCounterValue(id)));
  expect(Object.values(ARCHIVE_COUNTERS).filter(({ key, typeId }) => key === 'archive' && !values.has(typeId))).toEqual(
    [],
  );
  expect(values.get(ARCHIVE_COUNTERS.TOTAL_WRITE_BYTES.typeId)).toBe(stopPosition);
  expect(values.get(ARCHIVE_COUNTERS.TOTAL_READ_BYTES.typeId)).toBe(stopPosition);
});
