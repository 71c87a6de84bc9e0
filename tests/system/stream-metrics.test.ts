// SPDX-License-Identifier: Apache-2.0
/** What `/metrics` tells about streams and recordings, with a real driver. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Archive, ArchiveClient } from '@aeron/archive';
import { Aeron } from '@aeron/client';
import { nodePlatform } from '@aeron/core/internal';
import { MediaDriver } from '@aeron/driver';
import { HealthReader } from '../../packages/driver/src/health/health-reader.ts';
import { freeAddress } from '../support/ports.ts';
import { until } from '../support/until.ts';

async function start() {
  const driver = await MediaDriver.launchEmbedded();
  const { aeronDirectoryName } = driver;
  const aeron = await Aeron.connect({ aeronDirectoryName });
  const target = { directories: [], healthOf: () => ({ isHealthy: true, isReady: true }), metricLines: () => [] };
  const reader = new HealthReader(nodePlatform(), aeronDirectoryName, target);
  const metrics = new Map<string, number>();
  const scrapeUntil = (isDone: () => boolean) =>
    until(
      async () => {
        metrics.clear();
        for (const [, series = '', value] of (await reader.metrics()).matchAll(/^(aeron_.*) (\S+)$/gm)) {
          metrics.set(series, Number(value));
        }
        return isDone();
      },
      () => [...metrics].filter(([series]) => series.includes('stream')).join('\n'),
    );
  const close = async () => {
    reader.close();
    await aeron.close();
    await driver.close();
  };
  return { aeron, aeronDirectoryName, metrics, scrapeUntil, [Symbol.asyncDispose]: close };
}

it.each(['ipc', 'udp'])('a stalled %s subscriber shows as lag and backpressure, until it reads', async (media) => {
  await using system = await start();
  const { aeron, metrics, scrapeUntil } = system;
  const address = await freeAddress();
  const channel = `aeron:${media}?term-length=64k${media === 'udp' ? `|endpoint=${address}` : ''}`;
  const gauge = (name: string, streamId = 7) =>
    metrics.get(`aeron_stream_${name}{stream_id="${streamId}",media="${media}"}`);
  const subscription = await aeron.addSubscription(channel, 7);
  const publication = await aeron.addPublication(channel, 7);
  const unconnected = await aeron.addPublication(channel, 8);
  await publication.offerAsync('first');

  await scrapeUntil(() => {
    while (publication.offer(Buffer.alloc(1000)) > 0) {
      // Fill the window.
    }
    return gauge('backpressured_publications') === 1;
  });
  expect(gauge('subscriber_lag_bytes')).toBeGreaterThan(16_000);
  expect([gauge('subscribers'), gauge('subscribers', 8), gauge('backpressured_publications', 8)]).toEqual([1, 0, 0]);
  expect([...metrics.keys()].join()).not.toContain(address);

  subscription.startPolling(() => undefined);
  await scrapeUntil(() => gauge('subscriber_lag_bytes') === 0 && gauge('sender_lag_bytes') === 0);
  expect(gauge('backpressured_publications')).toBe(0);
  for (const each of [publication, unconnected, subscription]) {
    await each.close();
  }
  await scrapeUntil(() => metrics.get('aeron_streams') === 0);
  expect(gauge('subscriber_lag_bytes')).toBeUndefined();
});

it('of many streams, only a hundred have series, and a lagging one is among them', async () => {
  await using system = await start();
  const { aeron, metrics, scrapeUntil } = system;
  const channel = 'aeron:ipc?term-length=64k';
  const publications = await Promise.all(Array.from({ length: 120 }, (_, id) => aeron.addPublication(channel, id)));
  await aeron.addSubscription(channel, 119);
  await publications[119]?.offerAsync('unread');

  await scrapeUntil(() => metrics.get('aeron_stream_subscriber_lag_bytes{stream_id="119",media="ipc"}') === 64);
  expect(metrics.get('aeron_streams')).toBe(120);
  expect([...metrics.keys()].filter((series) => series.startsWith('aeron_stream_subscribers{'))).toHaveLength(100);
});

it('a recording shows its position, without its channel', async () => {
  const archiveDirectoryName = mkdtempSync(join(tmpdir(), 'stream-metrics-'));
  try {
    await using system = await start();
    const { aeronDirectoryName, metrics, scrapeUntil } = system;
    await using _server = await Archive.launch({
      aeronDirectoryName,
      archiveDirectoryName,
      controlChannelEnabled: false,
    });
    await using archive = await ArchiveClient.connect({ aeronDirectoryName });
    const { publication } = await archive.addRecordedPublication('aeron:ipc', 7);
    const position = await publication.offerAsync('recorded');
    const pattern = /^aeron_archive_recording_position_bytes\{archive_id="\d+",recording_id="0",stream_id="7"\}$/;

    await scrapeUntil(() => [...metrics].some(([series, value]) => pattern.test(series) && value === position));
    expect([...metrics.keys()].join()).not.toContain('aeron:ipc');
  } finally {
    rmSync(archiveDirectoryName, { recursive: true, force: true });
  }
});

it('subjects show the backlog and the drops of each subscriber by its name, also after it has left', async () => {
  await using system = await start();
  const { aeron, aeronDirectoryName, metrics, scrapeUntil } = system;
  const address = await freeAddress();
  const channel = `aeron:udp?endpoint=${address}|control=${await freeAddress()}`;
  const publisher = await aeron.addSubjectPublisher(channel, 7, { maxQueuedBytes: '64k' });
  await using slow = await Aeron.connect({ aeronDirectoryName, clientName: 'slow: relay' });
  await using idle = await Aeron.connect({ aeronDirectoryName, clientName: 'idle' });
  await (await slow.addSubjectSubscriber(channel, 7)).subscribe('a');
  await (await idle.addSubjectSubscriber(channel, 7)).subscribe('b');
  const value = (name: string, label = '') =>
    [...metrics].find(([series]) => series.startsWith(`aeron_subject_${name}{`) && series.includes(label))?.[1];
  const valuesOf = (name: string) =>
    ['queued_bytes', 'dropped_messages_total'].map((each) => value(`subscriber_${each}`, `subscriber="${name}@`));

  await scrapeUntil(() => {
    Array.from({ length: 5001 }, () => publisher.publish('a', Buffer.alloc(1000)));
    return valuesOf('slow__relay').every((each = 0) => each > 0);
  });
  await slow.close();
  await scrapeUntil(() => value('subscribers') === 1 && valuesOf('slow__relay')[0] === 0);
  expect(valuesOf('slow__relay')[1]).toBeGreaterThan(0);
  expect(valuesOf('idle')).toEqual([0, 0]);
  expect([...metrics.keys()].join()).not.toContain(address);
  await publisher.close();
  await scrapeUntil(() => ![...metrics.keys()].join().includes('aeron_subject_'));
});
