// SPDX-License-Identifier: Apache-2.0

import { registerPrometheusMetrics } from '@aeron/client/metrics';
import { ARCHIVE_COUNTERS } from '@aeron/codecs/internal';
import { SourceLocation } from '@aeron/codecs/internal-archive';
import { driverHealthTarget } from '@aeron/driver/health/driver-health';
import { HealthReader } from '@aeron/driver/health/health-reader';
import { Registry } from 'prom-client';
import { ArchiveClient } from '../client/archive-client.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '../testing/archive-fixture.ts';
import { RawArchiveClient } from '../testing/raw-archive-client.ts';
import { publish, recordStream, replayMessages } from '../testing/recorded-streams.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';

it('the counters of an archive are metrics of its media driver', async () => {
  const fixture = await ArchiveFixture.open({ archiveId: '7' });
  const client = await RawArchiveClient.connect(fixture);
  const registry = new Registry();
  registerPrometheusMetrics(registry, client.aeron);
  const location = { streamId: 1001, sourceLocation: SourceLocation.LOCAL };
  const request = client.send('StartRecordingRequest2', { ...location, channel: CHANNEL });
  const publication = await fixture.settle(client.aeron.addExclusivePublication(CHANNEL, 1001));
  const { recordingId } = await client.messageFor('RecordingSignalEvent', request);
  await fixture.until(() => publication.offer('recorded') > 0);
  while ((await client.requestOk('RecordingPositionRequest', { recordingId })) < publication.position) {
    await fixture.tick();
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
  const fixture = await ArchiveFixture.open();
  const client = await RawArchiveClient.connect(fixture);
  const { recordingId, stopPosition } = await recordStream(fixture, client);
  await replayMessages(fixture, client, recordingId);
  const { countersReader } = client.aeron;
  const values = new Map<number, number>();
  countersReader.forEachMetadata((id, typeId) => void values.set(typeId, countersReader.getCounterValue(id)));
  expect(Object.values(ARCHIVE_COUNTERS).filter(({ key, typeId }) => key === 'archive' && !values.has(typeId))).toEqual(
    [],
  );
  expect(values.get(ARCHIVE_COUNTERS.TOTAL_WRITE_BYTES.typeId)).toBe(stopPosition);
  expect(values.get(ARCHIVE_COUNTERS.TOTAL_READ_BYTES.typeId)).toBe(stopPosition);
});

it('syncs are a histogram, and requests are counted', async () => {
  const fixture = await ArchiveFixture.open({ archiveId: '7', fileSyncLevel: 1, catalogFileSyncLevel: 1 });
  const client = await RawArchiveClient.connect(fixture);
  const registry = new Registry();
  registerPrometheusMetrics(registry, client.aeron);
  const read = async (name: string, labels = '') =>
    Number.parseFloat((await registry.metrics()).split(`aeron_archive_${name}{archive_id="7"${labels}} `)[1] ?? '');
  fixture.host.disk.faults.syncMs = 30;
  const { recordingId } = await recordStream(fixture, client);
  const count = await read('sync_latency_seconds_count');
  const buckets = ['0.025', '0.25', '+Inf'].map((le) => read('sync_latency_seconds_bucket', `,le="${le}"`));
  expect(await Promise.all(buckets)).toEqual([0, count, count]);
  expect((await read('sync_latency_seconds_sum')) / count).toBeCloseTo(0.035, 1.5);
  expect(await registry.metrics()).toContain('# TYPE aeron_archive_sync_latency_seconds histogram');
  const requestCount = await read('requests_total');
  await client.requestOk('StopPositionRequest', { recordingId });
  expect((await read('requests_total')) - requestCount).toBe(1);
});

describe('the probes of an archive', () => {
  async function open(options = {}) {
    const fixture = await ArchiveFixture.open({ archiveId: '7', ...options });
    const subject = driverHealthTarget({ archiveId: 7n, archiveDirectoryName: ARCHIVE_DIRECTORY });
    const reader = new HealthReader(fixture.platform(), AERON_DIRECTORY, subject);
    await fixture.throughout(6000, () => expect(reader.read().isReady).toBe(true), 50);
    return { fixture, reader };
  }

  it('fail while its thread stalls', async () => {
    const { fixture, reader } = await open();
    const invoke = jest.spyOn(fixture.archive.invoker, 'invoke').mockReturnValue(0);
    await fixture.until(() => !reader.read().isReady, 6000, 50);
    expect(reader.read().problem).toContain('archive-conductor is making no progress');
    expect(await reader.metrics()).toContain('\naeron_archive_ready 0\n');
    invoke.mockRestore();
    await fixture.until(() => reader.read().isReady, 1000, 50);
  });

  it('fail while its syncs hang, although its thread runs', async () => {
    const { fixture, reader } = await open();
    const client = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect() }));
    const { publication } = await fixture.settle(client.addRecordedPublication(CHANNEL, 1001));
    fixture.host.disk.faults.syncMs = 1e9;
    await publish(fixture, publication, ['recorded']);
    publication.close();
    await fixture.until(() => !reader.read().isReady, 14_000, 50);
    fixture.host.disk.faults.syncMs = 1;
    await fixture.until(() => reader.read().isReady, 3000, 50);
  });

  it('only warn of a full disk, because clients must be able to purge', async () => {
    const { reader } = await open({ lowStorageSpaceThreshold: Number.MAX_SAFE_INTEGER });
    expect(reader.read().warning).toContain('cannot start recordings');
    expect(await reader.metrics()).toContain('aeron_archive_storage_low{archive_id="7"} 1');
  });
});
