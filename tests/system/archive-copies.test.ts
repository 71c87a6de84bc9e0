// SPDX-License-Identifier: Apache-2.0
/** Copy tools turn written zeros into holes, and holes into zeros. The copy of an archive must not depend on that. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { ArchiveClient } from '@aeron/archive';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { until } from '../support/until.ts';

const BIN = join(__dirname, '..', '..', 'packages', 'archive', 'dist', 'bin');
/** Records of a fixed size that are mostly empty. */
const MESSAGES = Array.from({ length: 20 }, (_, index) => `record ${index}`.padEnd(10_000, '\0'));
/** `rsync -S` makes the same holes as `cp --sparse=always`. */
const COPY_COMMANDS = ['cp -a --sparse=always "$1/." "$2"', 'tar -C "$1" -c . | tar -C "$2" -x'];

jest.setTimeout(120_000);

async function openArchive(fixture: SystemFixture, directory: string, syncLevel: number) {
  const aeronDirectoryName = fixture.newDirectory();
  const child = fixture.start(join(BIN, 'aeron-archive.js'), [
    'lightweight-archive.properties',
    `-Daeron.dir=${aeronDirectoryName}`,
    `-Daeron.archive.dir=${directory}`,
    '-Daeron.archive.control.channel.enabled=false',
    '-Daeron.archive.segment.file.length=1m',
    `-Daeron.archive.file.sync.level=${syncLevel}`,
  ]);
  await until(
    () => child.stdout.includes('Archive is ready'),
    () => `the archive is ready: ${child.stderr}`,
  );
  const client = await ArchiveClient.connect({ aeronDirectoryName, errorHandler: () => undefined });
  return { child, client, [Symbol.asyncDispose]: () => client.close() };
}

it.each([
  ['stopped', 1],
  ['killed', 1],
  ['killed', 0],
])('each copy of an archive that was %s at sync level %i has all durable messages', (end, syncLevel) =>
  withFixture(async (fixture) => {
    const directory = fixture.createDirectory();
    await using source = await openArchive(fixture, directory, syncLevel);
    const { publication } = await source.client.addRecordedPublication('aeron:ipc?mtu=65504|term-length=1m', 1001);
    for (const message of MESSAGES) {
      await publication.offerAsync(message);
    }
    await source.client.awaitDurable(0, publication.position);
    await source.child.kill(end === 'killed' ? 'SIGKILL' : 'SIGTERM');

    for (const command of COPY_COMMANDS) {
      const copy = fixture.createDirectory();
      execFileSync('sh', ['-c', command, 'sh', directory, copy]);
      if (end === 'stopped') {
        const output = execFileSync(process.execPath, [join(BIN, 'archive-tool.js'), copy, 'verify', '--all']);
        expect(String(output)).toContain('(recordingId=0) OK');
      }
      await using restored = await openArchive(fixture, copy, 0);
      const texts: string[] = [];
      for await (const message of restored.client.replay(0)) {
        texts.push(message.text());
      }
      expect(texts).toEqual(MESSAGES);
    }
  }),
);
