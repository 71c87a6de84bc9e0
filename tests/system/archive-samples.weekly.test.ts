// SPDX-License-Identifier: Apache-2.0
// In CI, the same is proven by system/docs-archive, and interop/archive/merge and replication, for the
// features that they show.
/** Runs the samples of the archive as users do: each in its own process, with one media driver and one archive. */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Archive, ArchiveClient } from '@aeron/archive';
import { MediaDriver } from '@aeron/driver';
import { Child } from '../support/child.ts';
import { freePort } from '../support/ports.ts';
import { killSamples, SAMPLES_DIRECTORY, Sample } from '../support/sample.ts';
import { until } from '../support/until.ts';

jest.setTimeout(60_000);

const directory = mkdtempSync(join(tmpdir(), 'aeron-archive-samples-'));
let driver: MediaDriver;
let archive: Archive;

beforeAll(async () => {
  driver = await MediaDriver.launchEmbedded();
  archive = await Archive.launch({
    aeronDirectoryName: driver.aeronDirectoryName,
    archiveDirectoryName: directory,
    controlChannelEnabled: false,
  });
});

afterAll(async () => {
  killSamples();
  await archive.close();
  await driver.close();
  rmSync(directory, { recursive: true, force: true });
});

function start(name: string, ...args: string[]): Sample {
  return new Sample(name, ['-p', driver.aeronDirectoryName, ...args]);
}

it('recorded publisher and replayed subscriber', async () => {
  const publisher = start('recorded-basic-publisher', '-c', 'aeron:ipc', '-s', '3001', '-m', '3');
  expect(await publisher.status).toBe(0);
  expect(publisher.output).toMatch(/Signal START of recording \d+ at position 0/);
  expect(publisher.output).toContain('Recorded 2/3 up to position');
  const subscriber = start('replayed-basic-subscriber', '-s', '3001');
  expect(await subscriber.status).toBe(0);
  expect(subscriber.output.match(/<<Hello World! \d>>/g)).toEqual([0, 1, 2].map((i) => `<<Hello World! ${i}>>`));
  const file = readdirSync(directory).find((name) => name.endsWith('.rec')) ?? '';
  const inspector = new Sample('segment-inspector', [join(directory, file)]);
  expect(await inspector.status).toBe(0);
  expect(inspector.output.match(/position=\d+ data frameLength=46 .* streamId=3001/g)).toHaveLength(3);
});

it('persistent subscriber, which joins the live stream', async () => {
  const publisher = start('recorded-basic-publisher', '-c', 'aeron:ipc', '-s', '3002');
  await publisher.untilPrinted(/Recorded 0/);
  const subscriber = start('persistent-subscriber', '-c', 'aeron:ipc', '-s', '3002');
  await subscriber.untilPrinted(/Hello World! 0[\s\S]*Joined the live stream[\s\S]*Hello World! [3-9]/);
  expect(await subscriber.interrupt()).toBe(0);
  expect(await publisher.interrupt()).toBe(0);
});

it('replay-merge subscriber', async () => {
  const control = `control=localhost:${await freePort()}`;
  const channel = `aeron:udp?${control}|control-mode=dynamic`;
  const publisher = start('recorded-basic-publisher', '-c', channel, '-s', '3003');
  await publisher.untilPrinted(/Recorded 0/);
  const live = `aeron:udp?endpoint=localhost:0|${control}`;
  const subscriber = start('replay-merge-subscriber', '-c', live, '-s', '3003', '-m', '4');
  expect(await subscriber.status).toBe(0);
  // The subscriber always reads until the merge, which on a slow machine comes after the fourth message.
  const mergedCount = Number(/Merged with the live stream after (\d+) messages/.exec(subscriber.output)?.[1]);
  expect(subscriber.output).toContain(`Received ${Math.max(4, mergedCount)} messages`);
  expect(await publisher.interrupt()).toBe(0);
});

it('indexed recording', async () => {
  const sample = start('indexed-recording', '-s', '3004', '-m', '1000');
  expect(await sample.status).toBe(0);
  expect(sample.output).toContain('Number 500: message 500');
});

it.each(['recording', 'replay'])('throughput of %s', async (kind) => {
  const sample = new Sample(`embedded-${kind}-throughput`, ['-m', '20000']);
  expect(await sample.status).toBe(0);
  expect(sample.output).toMatch(/20000 messages of 256 bytes: [\d,]+ msgs\/sec, [\d.]+ MiB\/sec/);
});

it('archive security: readers can read, operators can do everything', async () => {
  // In a separate process, because tests can't load ES modules.
  const module = pathToFileURL(join(SAMPLES_DIRECTORY, 'archive-security.js')).href;
  const ownDirectory = mkdtempSync(join(tmpdir(), 'aeron-archive-security-'));
  const aeronDirectoryName = join(ownDirectory, 'driver');
  const secured = new Child(join(__dirname, '..', 'support', 'node-archive.mjs'), [
    aeronDirectoryName,
    join(ownDirectory, 'archive'),
    'aeron.archive.control.channel.enabled=false',
    `aeron.archive.authenticator.supplier=${module}`,
    `aeron.archive.authorisation.service.supplier=${module}`,
  ]);
  await until(() => secured.stdout.includes('archiveId=') || !secured.isRunning, 'the start of the archive');
  const connect = (credentials: string): Promise<ArchiveClient> => {
    const encodedCredentials = (): Uint8Array => new TextEncoder().encode(credentials);
    const credentialsSupplier = { encodedCredentials, onChallenge: encodedCredentials };
    return ArchiveClient.connect({ aeronDirectoryName, credentialsSupplier });
  };
  const reader = await connect('reader:public');
  expect(await reader.listRecordings(0, 10)).toEqual([]);
  await expect(reader.addRecordedPublication('aeron:ipc', 1)).rejects.toMatchObject({
    errorCode: 'UNAUTHORISED_ACTION',
  });
  const operator = await connect('operator:secret');
  await operator.addRecordedPublication('aeron:ipc', 1);
  await expect(connect('operator:guessed')).rejects.toMatchObject({ errorCode: 'AUTHENTICATION_REJECTED' });
  await Promise.all([reader.close(), operator.close()]);
  secured.process.stdin?.end();
  expect(await secured.ended).toMatchObject({
    code: 0,
    stderr: expect.stringMatching(
      /^\S+ WARN {2}archive: unauthorised archive action=\d+ controlSessionId=-?\d+: .+ \[REQUEST_REJECTED\]\n$/,
    ),
  });
  rmSync(ownDirectory, { recursive: true, force: true });
});
