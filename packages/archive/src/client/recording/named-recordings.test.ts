// SPDX-License-Identifier: Apache-2.0
/** Recordings with names, and publications that start without their archive. */
import type { Message } from '@aeron/client';
import { ArchiveDirectory } from '../../directory/archive-directory.ts';
import { ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';
import { ArchiveClient } from '../archive-client.ts';
import type { RecordingMessagesOptions } from '../following/recording-messages.ts';
import type { RecordingGap } from './unwaited-recording.ts';

const CHANNEL = 'aeron:ipc?term-length=64k';

async function open() {
  const fixture = await ArchiveFixture.open();
  const archive = await fixture.settle(ArchiveClient.connect({ aeron: fixture.connect(), errorHandler() {} }));
  const gaps: RecordingGap[] = [];
  const start = (name: string) =>
    archive.addRecordedPublication(CHANNEL, 1, { name, waitForArchive: false, onGap: (gap) => void gaps.push(gap) });
  /** Replays through the client and from the files, which must agree. */
  const replay = async (name: string | number, options: Pick<RecordingMessagesOptions, 'from' | 'end'> = {}) => {
    const textOf = (each: Omit<Message, 'image'>) => `${each.skippedBytes > 0 ? 'gap ' : ''}${each.text()}`;
    const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() });
    const texts = await fixture.settle(Array.fromAsync(archive.replay(name, options), textOf));
    expect(await fixture.settle(Array.fromAsync(directory.replay(name, options as object), textOf))).toEqual(texts);
    return texts;
  };
  return { fixture, archive, gaps, start, replay };
}

it('finds all parts of a name, and no other recording', async () => {
  const { fixture, archive, start, replay } = await open();
  const [one, twelve] = await fixture.settle(Promise.all([start('match-1'), start('match-12')]));
  const send = async (text: string) => {
    one.publication.offer(text);
    twelve.publication.offer('other');
    await fixture.advance(1000, 10);
  };
  await send('0');
  await send('1');
  await fixture.stopArchive();
  await send('missed');
  await fixture.startArchive();
  await fixture.poll(async () => (await Array.fromAsync(archive.recordings({ name: 'match-1' }))).length === 2);
  await fixture.advance(1000, 10);
  await send('after');
  expect(await replay('match-1')).toEqual(['0', '1', 'gap after']);
  expect(await replay('match-1', { from: '500ms' })).toEqual(['1', 'gap after']);
  expect(await replay('match-1', { end: '500ms' })).toEqual(['0']);
  expect(await replay('match-1', { from: '1h' })).toEqual([]);
  expect(await replay(one.recording?.recordingId as number, { from: '500ms' })).toEqual(['1']);
  const filter = { name: 'match-12', streamId: 1 };
  const names = await fixture.settle(Array.fromAsync(archive.recordings(filter), ({ name }) => name));
  expect(names).toEqual(['match-12', 'match-12']);
  await expect(replay('match')).rejects.toMatchObject({ reason: 'RECORDING_NOT_FOUND' });
});

it('rejects a name or an offset that it cannot honour', async () => {
  const { fixture, archive } = await open();
  const invalid = expect.objectContaining({ code: 'INVALID_ARGUMENT' });
  for (const name of ['', 'a|b', 'a b', 'é', 'a'.repeat(256)]) {
    await expect(fixture.settle(archive.addRecordedPublication(CHANNEL, 1, { name }))).rejects.toEqual(invalid);
  }
  for (const channel of [`${CHANNEL}|alias=a`, `${CHANNEL}|alias=`, `${CHANNEL}|alias=b|alias=a`]) {
    await expect(fixture.settle(archive.addRecordedPublication(channel, 1, { name: 'b' }))).rejects.toEqual(invalid);
  }
  for (const options of [{ from: '10' }, { from: '-1s' }, { from: 0 }, { end: 'stopped' }]) {
    expect(() => archive.replay('a', options as object)).toThrow(invalid);
  }
});

it.each(['stopped', 'killed'])('starts without an archive that is %s, and has the start as a gap', async (how) => {
  const { fixture, archive, gaps, start, replay } = await open();
  await (how === 'stopped' ? fixture.stopArchive() : fixture.killArchive());
  const { publication, recording } = await fixture.settle(start('late'), 1200);
  const brief = await fixture.settle(start('brief'), 50);
  const positions = [publication, brief.publication].map((each) => each.offer('missed'));
  brief.publication.close();
  await fixture.advance(11_000, 50);
  await fixture.startArchive();
  await fixture.until(() => gaps.length === 2);
  publication.offer('recorded');
  await fixture.advance(100);
  expect(recording).toBeUndefined();
  expect(gaps).toEqual([
    { previousRecordingId: undefined, recordingId: undefined, fromPosition: 0, toPosition: positions[1] },
    { previousRecordingId: undefined, recordingId: 0, fromPosition: 0, toPosition: positions[0] },
  ]);
  expect(await replay('late')).toEqual(['gap recorded']);
  await fixture.settle(archive.close());
});

it('reconnects at once if a stopping archive has taken its request, and left a response publication', async () => {
  const { fixture, archive, gaps, start } = await open();
  const { publication } = await fixture.settle(start('match'));
  const { channels, settings } = archive.config;
  await fixture.stopArchive();
  publication.offer('missed');
  await fixture.until(() => archive.session === undefined);
  await fixture.advance(500);
  const stopping = fixture.connect();
  const requests = await fixture.settle(stopping.addSubscription(channels.request, settings.controlRequestStreamId));
  await fixture.advance(200);
  const sessionIds: number[] = [];
  requests.poll((_, __, ___, header) => void sessionIds.push(header.sessionId), 100);
  const responseChannel = `aeron:ipc?session-id=${Math.max(...sessionIds)}`;
  await fixture.settle(stopping.addExclusivePublication(responseChannel, settings.controlResponseStreamId));
  requests.close();
  await fixture.advance(100);
  await fixture.startArchive();
  await fixture.advance(2000);
  expect(gaps).toHaveLength(1);
});

it('starts without an archive that has been down for longer than the reconnect timeout', async () => {
  const { fixture, archive, gaps, start, replay } = await open();
  await fixture.stopArchive();
  await fixture.advance(archive.config.settings.reconnectTimeoutNs / 1e6 + 5000, 100);
  const { publication } = await fixture.settle(start('late'), 50);
  publication.offer('missed');
  await fixture.startArchive();
  await fixture.until(() => gaps.length === 1);
  publication.offer('recorded');
  await fixture.advance(100);
  expect(await replay('late')).toEqual(['gap recorded']);
});

it.each([
  ['a message', ['c'], [0, 192]],
  ['an empty part', [], [0, 256]],
])('counts a deleted part before %s as a gap', async (_, third, expected) => {
  const { fixture, archive, gaps, start } = await open();
  const { publication } = await fixture.settle(start('match'));
  const parts = third.length > 0 ? [['a'], ['b'], third] : [['a'], ['b'], third, ['d']];
  for (const [index, texts] of parts.entries()) {
    if (index > 0) {
      await fixture.stopArchive();
      publication.offer('missed');
      await fixture.startArchive();
      await fixture.until(() => gaps.length === index);
    }
    texts.forEach((text) => void publication.offer(text));
    await fixture.advance(100);
  }
  await fixture.settle(archive.purgeRecording(1));
  for (const reader of [archive, ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() })]) {
    expect(await fixture.settle(Array.fromAsync(reader.replay('match'), (each) => each.skippedBytes))).toEqual(
      expected,
    );
  }
});

it('closes a publication that has no recording yet with its client', async () => {
  const { fixture, archive, gaps, start } = await open();
  await fixture.stopArchive();
  const { publication } = await fixture.settle(start('late'));
  publication.offer('missed');
  await fixture.settle(archive.close());
  await fixture.advance(1000, 10);
  expect([publication.isClosed, gaps.length]).toEqual([true, 1]);
});
