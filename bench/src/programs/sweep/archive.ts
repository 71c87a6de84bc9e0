// SPDX-License-Identifier: Apache-2.0
/** The calls of an archive, and its tool. */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { command } from './command.ts';
import { atOnce, group, inTurn, type Job, nextId, type Row, read, row } from './row.ts';

const MESSAGE = Buffer.alloc(200, 97);
const CHANNEL = 'aeron:ipc';
/** For rows with many recordings, which would fill the shared memory with their default terms. */
const SMALL_CHANNEL = 'aeron:ipc?term-length=64k';

interface Fixture {
  readonly client: ArchiveClient;
  readonly directory: string;
  readonly environment: JobEnvironment;
  close(): Promise<void>;
}

async function launch(environment: JobEnvironment): Promise<Fixture> {
  const directory = `${environment.disk}/archive-${nextId()}`;
  const server = await ArchivingMediaDriver.launchEmbedded({
    archive: { archiveDirectoryName: directory, controlChannelEnabled: false },
  });
  const client = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
  return environment.own({ client, directory, environment, close: () => client.close().then(() => server.close()) });
}

/** @returns the id of a stopped recording. */
async function record(
  client: ArchiveClient,
  count: number,
  { channel = CHANNEL, streamId = nextId(), extendLatest = false } = {},
): Promise<number> {
  const { publication, recording } = await client.addRecordedPublication(channel, streamId, { extendLatest });
  await inTurn(count, () => publication.offerAsync(MESSAGE));
  await client.awaitRecorded(recording.recordingId, publication.position);
  publication.close();
  await client.tryStopRecording(recording.subscriptionId);
  while ((await client.getStopPosition(recording.recordingId)) < 0) {
    await sleep(1);
  }
  return recording.recordingId;
}

function withRecording(
  size: number,
  unit: string,
  job: (fixture: Fixture, id: number, size: number) => unknown,
): Row<Fixture> {
  return {
    size,
    unit,
    async prepare(fixture, count) {
      const id = await record(fixture.client, unit === 'messages' ? count : 1);
      return () => job(fixture, id, count);
    },
  };
}

/** The archives that the rows of the tool share, by their number of messages. */
const closedArchives = new Map<number, string>();

function tool(jobOf: (directory: string) => Job, isConstant = false): Row<Fixture> {
  return {
    size: 3000,
    unit: 'messages',
    isConstant,
    async prepare({ environment }, count) {
      if (!closedArchives.has(count)) {
        const { client, directory, close } = await launch(environment);
        await record(client, count);
        await close();
        closedArchives.set(count, directory);
      }
      return jobOf(closedArchives.get(count) as string);
    },
  };
}

const archiveTool = (...args: string[]): Job => command('archive/archive-tool', args);

export const archive = group(launch, {
  record: row(20_000, 'messages', ({ client }, count) => record(client, count)),
  'record-recovering': row(10_000, 'messages', async ({ client }, count) => {
    const { publication, recording } = await client.addRecordedPublication(CHANNEL, nextId(), { autoRecover: true });
    await atOnce(count, () => publication.offerAsync([MESSAGE, MESSAGE]));
    await client.awaitDurable(recording.recordingId, publication.position);
    publication.close();
  }),
  'await-recorded': row(5000, 'waits', async ({ client }, count) => {
    const { publication, recording } = await client.addRecordedPublication(CHANNEL, nextId());
    const options = { signal: new AbortController().signal };
    await atOnce(count, async () =>
      client.awaitRecorded(recording.recordingId, await publication.offerAsync(MESSAGE), options),
    );
    publication.close();
  }),
  replay: withRecording(20_000, 'messages', ({ client }, id, count) => read(client.replay(id), count)),
  consume: withRecording(10_000, 'messages', ({ client, environment }, id, count) =>
    read(client.consume(id, { name: `reader-${id}`, checkpoints: environment.disk }), count),
  ),
  'open-replay': withRecording(4, 'replays', ({ client }, id, count) =>
    inTurn(count, () => read(client.replay(id), 1)),
  ),
  calls: withRecording(2000, 'calls', ({ client }, id, count) => {
    const options = { signal: new AbortController().signal, timeoutMs: 120_000 };
    return atOnce(count, () => client.getStopPosition(id, options));
  }),
  listings: withRecording(200, 'listings', ({ client }, id, count) =>
    atOnce(count, () => client.listRecording(id, { timeoutMs: 120_000 })),
  ),
  connect: row(3, 'sessions', ({ client }, count) =>
    inTurn(count, async () => (await ArchiveClient.connect({ aeron: client.aeron })).close()),
  ),
  create: row(4, 'recordings', ({ client }, count) => inTurn(count, () => record(client, 1))),
  extend: row(3, 'extensions', ({ client }, count) => {
    const options = { channel: SMALL_CHANNEL, streamId: nextId(), extendLatest: true };
    return inTurn(count, () => record(client, 1, options));
  }),
  purge: {
    size: 2000,
    unit: 'other files',
    isConstant: true,
    async prepare({ client, directory }, count) {
      const ids = await atOnce(10, () => record(client, 1, { channel: SMALL_CHANNEL }));
      await inTurn(count, (index) => writeFileSync(`${directory}/other-${index}`, ''));
      return () => inTurn(ids.length, (index) => client.purgeRecording(ids[index] as number));
    },
  },
  'tool-dump': tool((directory) => archiveTool(directory, 'dump')),
  'tool-dump-head': tool(
    (directory) => command('archive/archive-tool', [directory, 'dump'], { readsOnlyStart: true }),
    true,
  ),
  'tool-verify': tool((directory) => archiveTool(directory, 'verify', '-a')),
  'tool-export': tool((directory) => archiveTool(directory, 'export', `${directory}-${nextId()}.mcap`)),
  'tool-list': tool((directory) => archiveTool(directory, 'list'), true),
});
