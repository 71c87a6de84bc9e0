// SPDX-License-Identifier: Apache-2.0
/** Each archive continues with what the other one has recorded: after a graceful shutdown, and after kill -9. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../support/ports.ts';
import { variants } from '../../support/variants.ts';
import { InteropFixture } from '../support/fixture.ts';
import { JAVA_AERON_VERSIONS } from '../support/java-versions.ts';
import { eventually } from '../support/wait.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import { type ArchiveUser, localAddress, remoteAddress } from './support/archive-users.ts';
import type { ArchiveKind, InteropArchive } from './support/archives.ts';
import {
  CHANNEL,
  extendStream,
  FRAME_LENGTH,
  type RecordedStream,
  recordStream,
  SEGMENT_LENGTH,
  SEGMENT_OF_MESSAGES,
  TERM_LENGTH,
} from './support/recorded-stream.ts';

const AERON_KEY = join(__dirname, '../../../packages/driver/dist/bin/aeron-key.js');
const SECONDS = 1000;
const STREAM_ID = 1001;
const REPLAY_STREAM_ID = 2000;
const RUN = { ...SEGMENT_OF_MESSAGES, count: 3 * SEGMENT_OF_MESSAGES.count };
const UNFINISHED_RUN = { ...SEGMENT_OF_MESSAGES, seed: 9 };

interface Way {
  readonly from: ArchiveKind;
  readonly to: ArchiveKind;
  readonly end: 'close' | 'kill';
}

/** Java Aeron waits for 10 s after the last heartbeat of an archive. So the one that it must wait for stops first. */
const MODES: readonly Way[] = [
  { from: 'node', to: 'java', end: 'kill' },
  { from: 'node', to: 'java', end: 'close' },
  { from: 'java', to: 'node', end: 'kill' },
  { from: 'java', to: 'node', end: 'close' },
];

/** The test of recordings with checksums also closes an archive of each kind. */
const ways = variants(MODES, ({ end }) => end === 'kill');

interface Recorded {
  readonly archiveDirectory: string;
  /** Its first segment was detached. */
  readonly stopped: RecordedStream;
  readonly purgedId: number;
  /** It was active when the archive stopped. */
  readonly unfinished: Pick<RecordedStream, 'recordingId' | 'position'>;
}

const setting = new ArchiveInteropFixture();
const drivers = new InteropFixture(JAVA_AERON_VERSIONS[0] as string);
const directory = mkdtempSync(join(tmpdir(), 'aeron-keys-'));
const recorded = new Map<Way, Recorded>();

beforeAll(async () => {
  for (const way of ways) {
    recorded.set(way, await record(way));
  }
}, 60 * SECONDS);
afterAll(async () => {
  await setting.close().finally(() => drivers.close());
  rmSync(directory, { recursive: true });
}, 60 * SECONDS);

it.each([...ways].reverse())('an archive of kind $to continues after the $end of one of kind $from', async (way) => {
  const { archiveDirectory, stopped, purgedId, unfinished } = recorded.get(way) as Recorded;
  const { client, archive } = await setting.user('java', localAddress(await takeOver(way.to, archiveDirectory)));
  const replay = async (recordingId: number, run: typeof RUN): Promise<void> => {
    await archive.replay('replay', recordingId, 'aeron:ipc', REPLAY_STREAM_ID);
    await client.consume('replay', run);
    await client.closeSubscription('replay');
  };
  expect(await archive.listRecording(purgedId)).toEqual([]);
  expect(await archive.getStopPosition(stopped.recordingId)).toBe(stopped.position);
  expect(await archive.getStartPosition(stopped.recordingId)).toBe(SEGMENT_LENGTH);
  expect(await archive.attachSegments(stopped.recordingId)).toBe(1);
  await replay(stopped.recordingId, RUN);
  expect(await archive.getStopPosition(unfinished.recordingId)).toBe(unfinished.position);
  await replay(unfinished.recordingId, UNFINISHED_RUN);
  const { recordingId } = await recordStream({ client, archive }, STREAM_ID, UNFINISHED_RUN);
  expect(recordingId).toBe(unfinished.recordingId + 1);
  await replay(recordingId, UNFINISHED_RUN);
});

it('recordings with checksums are read, truncated, extended and purged by Java Aeron, and then by us', async () => {
  const first = await setting.archive('node');
  const { archiveDirectory } = first;
  let user = await setting.user('java', localAddress(first));
  const part = (start: number, count: number) => ({ ...RUN, first: start, count });
  const replay = async (recordingId: number, count: number): Promise<void> => {
    await user.archive.replay('replay', recordingId, 'aeron:ipc', REPLAY_STREAM_ID);
    await user.client.consume('replay', part(0, count));
    await user.client.closeSubscription('replay');
  };
  const [cut, extended, purged, shortened] = [0, 1, 2, 3];
  for (let count = 0; count <= shortened; count++) {
    await recordStream(user, STREAM_ID, SEGMENT_OF_MESSAGES);
  }
  await first.close();

  const second = await takeOver('java', archiveDirectory);
  user = await setting.user('java', localAddress(second));
  await replay(cut, SEGMENT_OF_MESSAGES.count);
  await user.archive.truncateRecording(extended, 10 * FRAME_LENGTH);
  await user.archive.truncateRecording(cut, 10 * FRAME_LENGTH);
  await user.archive.purgeRecording(purged);
  await user.archive.purgeSegments(shortened, SEGMENT_LENGTH);
  await eventually(
    'deleted',
    async () => (await user.archive.signals()).filter((text) => text.startsWith('DELETE')).length === 4,
  );
  await extendStream(user, extended, part(10, 200));
  await second.close();

  user = await setting.user('java', localAddress(await takeOver('node', archiveDirectory)));
  expect(await user.archive.listRecording(purged)).toEqual([]);
  expect(await user.archive.getStartPosition(shortened)).toBe(SEGMENT_LENGTH);
  await extendStream(user, cut, part(10, 10));
  await extendStream(user, extended, part(210, 10));
  await replay(cut, 20);
  await replay(extended, 220);
});

it('Java Aeron reads and extends a recording that has an owner, and the owner still holds afterwards @weekly', async () => {
  const keysOf = (name: string) => ({
    'aeron.security.key.file': join(directory, `${name}.key`),
    'aeron.security.peers.file': join(directory, 'peers.txt'),
  });
  const startKeyed = async (archiveDirectory?: string): Promise<InteropArchive> => {
    const controlChannel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|security=clients`;
    const settings = { ...keysOf('archive'), 'aeron.archive.control.channel': controlChannel };
    return { ...(await takeOver('node', archiveDirectory, settings)), controlChannel };
  };
  const replay = async ({ client, archive }: ArchiveUser, count: number): Promise<void> => {
    await archive.replay('replay', 0, 'aeron:ipc', REPLAY_STREAM_ID);
    await client.consume('replay', { ...UNFINISHED_RUN, count });
    await client.closeSubscription('replay');
  };
  for (const [name, role] of Object.entries({ archive: 'member', shop: 'client', guest: 'client' })) {
    const args = ['new', `${name}.key`, '--role', role, '--peers', 'peers.txt'];
    execFileSync(process.execPath, [AERON_KEY, ...args], { cwd: directory });
  }
  const [first, shopDriver, guestDriver] = await Promise.all([
    startKeyed(),
    drivers.driver('aeronmd', keysOf('shop')),
    drivers.driver('aeronmd', keysOf('guest')),
  ]);
  const connect = (archive: InteropArchive, { directory }: typeof shopDriver) =>
    setting.user('java', remoteAddress(archive, directory));
  const shop = await connect(first, shopDriver);
  const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}|term-length=${TERM_LENGTH}|mtu=1408`;
  await shop.archive.startRecording(channel, STREAM_ID, 'REMOTE');
  await shop.client.addExclusivePublication('owned', channel, STREAM_ID);
  await shop.client.awaitConnected('owned');
  await shop.client.publish('owned', UNFINISHED_RUN);
  const { position } = await shop.client.describe('owned');
  await eventually('listed', async () => (await shop.archive.listRecording(0)).length === 1);
  await eventually('recorded', async () => (await shop.archive.getRecordingPosition(0)) === position);
  await first.close();

  const second = await takeOver('java', first.archiveDirectory);
  const local = await setting.user('java', localAddress(second));
  const owned = [{ sourceIdentity: expect.stringMatching(/ owner=shop$/) }];
  expect(await local.archive.listRecording(0)).toMatchObject(owned);
  await replay(local, UNFINISHED_RUN.count);
  const stopPosition = await extendStream(local, 0, { ...UNFINISHED_RUN, first: UNFINISHED_RUN.count, count: 10 });
  await replay(local, UNFINISHED_RUN.count + 10);
  await second.close();

  const third = await startKeyed(first.archiveDirectory);
  const [owner, guest] = await Promise.all([connect(third, shopDriver), connect(third, guestDriver)]);
  expect(await owner.archive.getStopPosition(0)).toBe(stopPosition);
  await expect(guest.archive.purgeRecording(0)).rejects.toThrow('unauthorised action');
  expect(await owner.archive.listRecording(0)).toMatchObject(owned);
});

async function record({ from, end }: Way): Promise<Recorded> {
  const ended = await setting.archive(from, { hasOwnProcess: end === 'kill' });
  const user: ArchiveUser = await setting.user('java', localAddress(ended));
  const { client, archive } = user;
  const stopped = await recordStream(user, STREAM_ID, RUN);
  await archive.detachSegments(stopped.recordingId, SEGMENT_LENGTH);
  const { recordingId: purgedId } = await recordStream(user, STREAM_ID, UNFINISHED_RUN);
  await archive.purgeRecording(purgedId);
  await eventually('purged', async () => (await archive.signals()).includes(`DELETE ${purgedId} -1`));
  const sessionId = await archive.addRecordedExclusivePublication('unfinished', CHANNEL, STREAM_ID);
  await client.awaitConnected('unfinished');
  await client.publish('unfinished', UNFINISHED_RUN);
  const { position } = await client.describe('unfinished');
  const recordingId = await archive.findLastMatchingRecording(0, 'ipc', STREAM_ID, sessionId);
  await eventually('recorded', async () => (await archive.getRecordingPosition(recordingId)) === position);
  await ended[end]();
  return { archiveDirectory: ended.archiveDirectory, stopped, purgedId, unfinished: { recordingId, position } };
}

async function takeOver(
  kind: ArchiveKind,
  archiveDirectory: string | undefined,
  settings = {},
): Promise<InteropArchive> {
  let archive: InteropArchive | undefined;
  await eventually('the end of the other archive is noticed', async () => {
    archive = await setting
      .archive(kind, { settings, ...(archiveDirectory && { archiveDirectory }) })
      .catch((error: Error) => {
        if (error.message.includes('active mark file detected')) {
          return undefined;
        }
        throw error;
      });
    return archive !== undefined;
  });
  return archive as InteropArchive;
}
