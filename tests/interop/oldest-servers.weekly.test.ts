// SPDX-License-Identifier: Apache-2.0
// In CI, this feature is tested by interop/older-java, with a later release.
/** Our client and tools on the driver, archive and consensus module of the oldest release that we support. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { Child, Subprocess } from '../support/child.ts';
import { runMaven } from '../support/maven.ts';
import { freePort } from '../support/ports.ts';
import { until } from '../support/until.ts';
import { freshDirectory } from './support/driver-directories.ts';

const VERSION = '1.42.1';
const PROJECT = join(__dirname, 'java');
const JAR = join(PROJECT, 'target', `aeron-all-${VERSION}.jar`);

const aeronDirectoryName = freshDirectory();
const directory = freshDirectory();
let server: Subprocess | undefined;

beforeAll(async () => {
  if (!existsSync(JAR)) {
    runMaven(PROJECT, ['dependency:copy', `-Dartifact=io.aeron:aeron-all:${VERSION}`, '-DoutputDirectory=target']);
  }
  const endpoints: string[] = [];
  while (endpoints.length < 5) {
    endpoints.push(`localhost:${await freePort()}`);
  }
  const defines = Object.entries({
    dir: aeronDirectoryName,
    'threading.mode': 'SHARED',
    'term.buffer.sparse.file': true,
    'archive.dir': join(directory, 'archive'),
    'archive.threading.mode': 'SHARED',
    'archive.control.channel': `aeron:udp?endpoint=${endpoints[4]}`,
    'archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
    'cluster.dir': join(directory, 'cluster'),
    'cluster.members': `0,${endpoints}`,
    'cluster.ingress.channel': 'aeron:udp',
    'cluster.replication.channel': 'aeron:udp?endpoint=localhost:0',
  }).map(([name, value]) => `-Daeron.${name}=${value}`);
  const machine = ['--add-opens=java.base/sun.nio.ch=ALL-UNNAMED', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  server = new Subprocess('java', [...machine, ...defines, '-cp', JAR, 'io.aeron.cluster.ClusteredMediaDriver'], {
    stdio: 'inherit',
  });
  const mark = join(directory, 'cluster', 'cluster-mark.dat');
  await until(
    () => existsSync(mark) && readFileSync(mark).subarray(0, 4).some(Boolean),
    'the version in the mark file',
  );
}, 180_000);

afterAll(async () => {
  await server?.kill();
  for (const path of [aeronDirectoryName, directory]) {
    rmSync(path, { recursive: true, force: true });
  }
});

it.each(['archive', 'cluster'])('%s-tool reads a mark file without a message header', async (part) => {
  const tool = join(__dirname, `../../packages/${part}/dist/bin/${part}-tool.js`);
  expect(await new Child(tool, [join(directory, part), 'pid']).ended).toMatchObject({
    code: 0,
    stdout: `${server?.pid}\n`,
  });
});

it('records and replays, and names both versions for a request that the archive lacks', async () => {
  await using archive = await ArchiveClient.connect({ aeronDirectoryName });
  const { publication, recording } = await archive.addRecordedPublication('aeron:ipc?term-length=64k', 1001);
  const { recordingId } = recording;
  const position = await publication.offerAsync('kept');
  await archive.awaitRecorded(recordingId, position);
  const texts: string[] = [];
  for (const end of ['now', 'stopped'] as const) {
    for await (const message of archive.replay(recordingId, { end })) {
      texts.push(message.text());
      if (end === 'stopped') {
        publication.close();
      }
    }
  }
  expect(texts).toEqual(['kept', 'kept']);
  expect(await archive.getMaxRecordedPosition(recordingId)).toBe(position);
  await expect(archive.updateChannel(recordingId, 'aeron:ipc')).rejects.toThrow('protocolVersion=1.10.0 needed=1.12.0');
});
