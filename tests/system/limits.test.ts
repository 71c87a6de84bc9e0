// SPDX-License-Identifier: Apache-2.0
/**
 * Reaches each limit of docs/limits.md that names an error, and expects exactly the errors that the page names. No call
 * has a timeout, so one that waits instead of failing fails the test.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ArchiveClient, ArchivingMediaDriver } from '@aeron/archive';
import { Aeron, BACK_PRESSURED, NOT_CONNECTED, type Publication } from '@aeron/client';
import { MediaDriver } from '@aeron/driver';
import { generateSbe } from '@aeron/sbe';
import { connect, defineService, serve } from '@aeron/typed';
import * as v from 'valibot';
import { freeAddress } from '../support/ports.ts';
import { describeUnless } from '../support/skips.ts';
import { MIB, onDisk, whyNoDisk } from '../support/small-disk.ts';
import { type SystemFixture, withFixture } from '../support/system-fixture.ts';
import { SHORT_TIMEOUT_MS, SHORT_TIMEOUTS } from '../support/timeouts.ts';
import { until } from '../support/until.ts';

jest.setTimeout(120_000);

const SHARED_MEMORY = 'shared memory per publication and UDP image';
const SESSION_LIMIT = 'concurrent session limit';
const ERROR_NAME = new RegExp(`\`([A-Z_]+|\\w+Error|${SESSION_LIMIT})\``, 'g');
const SMALL_IPC = 'aeron:ipc?term-length=64k';

const [, ...ROWS] = readFileSync(join(__dirname, '../../docs/limits.md'), 'utf8')
  .split('\n')
  .filter((line) => /^\| \w/.test(line))
  .map((line) => {
    const [, limit = '', , outcome = ''] = line.split('|').map((cell) => cell.trim());
    return { limit, errors: Array.from(outcome.matchAll(ERROR_NAME), ([, name]) => name) };
  });

const echo = defineService({ version: 1, topics: true }).command('echo', v.string(), (_, text) => text);

/** Each function reaches a limit, and returns the names of the errors. */
const REACH: Readonly<Record<string, (fixture: SystemFixture) => Promise<unknown[]>>> = {
  async 'maximum message size'(fixture) {
    await using driver = await MediaDriver.launchEmbedded();
    await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
    const ipc = await aeron.addPublication('aeron:ipc', 1);
    const udp = await aeron.addPublication(`aeron:udp?endpoint=${await freeAddress()}`, 1);
    const channels = { requestChannel: 'aeron:ipc', requestStreamId: 2, responseStreamId: 3 };
    const requester = await aeron.addRequester(channels);
    await using member = await serve(echo, { self: await freeAddress(), directory: fixture.createDirectory() });
    const client = await member.connect();
    const topic = await client.topic('large');
    return Promise.all([
      errorOf(() => ipc.offerAsync(Buffer.alloc(8 * MIB + 1))),
      errorOf(() => udp.offerAsync(Buffer.alloc(2 * MIB + 1))),
      errorOf(() => requester.request(Buffer.alloc(8 * MIB + 1))),
      errorOf(() => topic.publish(Buffer.alloc(480 * 1024 + 1))),
      errorOf(() => client.echo('x'.repeat(500_001))),
    ]);
  },

  async [SHARED_MEMORY]() {
    const errors: unknown[] = [];
    await onDisk(32 * MIB, async (disk) => {
      const aeronDirectoryName = join(disk, 'aeron');
      const options = { aeronDirectoryName, counterValuesBufferLength: '1m', errorHandler: () => undefined };
      await using _driver = await MediaDriver.launch(options);
      await using aeron = await Aeron.connect({ aeronDirectoryName });
      errors.push(await errorOf(() => aeron.addPublication('aeron:ipc?term-length=16m|sparse=false', 1)));
    });
    return errors;
  },

  'backlog of the slowest subscriber': () =>
    withPublication(async (publication, aeron) => {
      await aeron.addSubscription(SMALL_IPC, 1);
      await publication.waitForSubscriber();
      const results = Array.from({ length: 64 }, () => publication.offer(Buffer.alloc(1000)));
      return [offerResultName(results.at(-1))];
    }),

  'messages without a subscriber': () =>
    withPublication(async (publication) => [offerResultName(publication.offer('a'))]),

  async 'blocked event loop'(fixture) {
    const aeronDirectoryName = fixture.newDirectory();
    await fixture.startDriver(aeronDirectoryName, SHORT_TIMEOUTS.client);
    await using aeron = await Aeron.connect({ aeronDirectoryName, errorHandler: () => undefined });
    await aeron.addSubscription(SMALL_IPC, 1);
    const driver = fixture.view(aeronDirectoryName);
    const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    // The driver counts from the last heartbeat, so it can remove a client whose pause is still below the limit.
    block(SHORT_TIMEOUT_MS + 1);
    for (let left = 600; left > 0 && driver.counters().some(({ label }) => /^client-heartbeat/.test(label)); left--) {
      block(100);
    }
    await until(
      () => aeron.isClosed,
      () => 'the client is still open',
    );
    return [nameOf(aeron.closeReason)];
  },

  async 'concurrent recordings and replays per archive'(fixture) {
    await using server = await ArchivingMediaDriver.launchEmbedded({
      archive: {
        archiveDirectoryName: fixture.createDirectory(),
        controlChannelEnabled: false,
        maxConcurrentRecordings: 20,
        maxConcurrentReplays: 20,
      },
    });
    await using archive = await ArchiveClient.connect({ aeronDirectoryName: server.aeronDirectoryName });
    const record = (streamId: number) => archive.addRecordedPublication(SMALL_IPC, streamId);
    const { publication, recording } = await record(1000);
    await archive.awaitRecorded(recording.recordingId, await publication.offerAsync('a'));
    // The recording is active, so each replay stays open.
    const replay = () => archive.replay(recording.recordingId, { end: 'never' }).next();
    await replay();
    for (let count = 1; count < 20; count++) {
      await Promise.all([record(1000 + count), replay()]);
    }
    return [await errorOf(() => record(2000)), await errorOf(replay)];
  },

  async 'cluster sessions'(fixture) {
    const self = await freeAddress();
    const properties = { 'aeron.cluster.max.sessions': '2' };
    await using _member = await serve(echo, { self, directory: fixture.createDirectory(), properties });
    await using _first = await connect(echo, { members: [self] });
    await using _second = await connect(echo, { members: [self] });
    return [await errorOf(() => connect(echo, { members: [self] }))];
  },

  async 'nesting of an SBE schema'() {
    const text = `<messageSchema>${'<group>'.repeat(65)}${'</group>'.repeat(65)}</messageSchema>`;
    return [await errorOf(() => generateSbe({ path: 'deep.xml', text }))];
  },
};

async function withPublication(
  use: (publication: Publication, aeron: Aeron) => Promise<unknown[]>,
): Promise<unknown[]> {
  await using driver = await MediaDriver.launchEmbedded();
  await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
  using publication = await aeron.addPublication(SMALL_IPC, 1);
  return await use(publication, aeron);
}

function offerResultName(result: number | undefined): unknown {
  return Object.entries({ BACK_PRESSURED, NOT_CONNECTED }).find(([, value]) => value === result)?.[0] ?? result;
}

async function errorOf(call: () => unknown): Promise<unknown> {
  try {
    await call();
    return 'no error';
  } catch (error) {
    return nameOf(error);
  }
}

/** The most specific name of an error. The session limit has only Aeron's text. */
function nameOf(error: unknown): unknown {
  const { errorCode, code, name, message } = error as Error & { errorCode?: string; code?: string };
  return message.includes(SESSION_LIMIT) ? SESSION_LIMIT : (errorCode ?? code ?? name);
}

it('each limit that names an error is reached here', () => {
  const limits = ROWS.filter(({ errors }) => errors.length > 0).map(({ limit }) => limit);
  expect(limits.sort()).toEqual(Object.keys(REACH).sort());
});

for (const { limit, errors } of ROWS.filter((row) => row.limit in REACH)) {
  describeUnless(limit === SHARED_MEMORY ? whyNoDisk() : undefined)(limit, () => {
    it(`gives ${errors.join(' and ')}`, () =>
      withFixture(async (fixture) => {
        expect(new Set(await REACH[limit]?.(fixture))).toEqual(new Set(errors));
      }));
  });
}
