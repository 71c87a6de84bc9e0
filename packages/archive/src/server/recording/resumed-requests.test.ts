// SPDX-License-Identifier: Apache-2.0
/** A request to record that the archive has resumed after a restart. */
import { Aeron } from '@aeron/client';
import { isAeronError } from '@aeron/core/internal';
import { ArchiveClient } from '../../client/archive-client.ts';
import { ArchiveDirectory } from '../../directory/archive-directory.ts';
import { AERON_DIRECTORY, ARCHIVE_DIRECTORY, ArchiveFixture } from '../../testing/archive-fixture.ts';

const CHANNEL = 'aeron:ipc';
const STREAM_ID = 1001;

async function open(parameters = '', termLength = '64k') {
  const fixture = await ArchiveFixture.open({ fileIoMaxLength: '64k' });
  const errors: Error[] = [];
  const aeron = fixture.connect();
  const connect = (client = fixture.connect()) =>
    fixture.settle(ArchiveClient.connect({ aeron: client, errorHandler: (error) => errors.push(error) }));
  const subscriber = await fixture.settle(aeron.addSubscription(CHANNEL, STREAM_ID));
  const addPublication = () =>
    fixture.settle(aeron.addExclusivePublication(`${CHANNEL}?term-length=${termLength}${parameters}`, STREAM_ID));
  const publication = await addPublication();
  const send = async (text: string, to = publication) => {
    await fixture.settle(to.offerAsync(text));
    await fixture.advance(30);
  };
  const restart = async (whileDown: () => unknown = () => undefined) => {
    await fixture.stopArchive();
    await fixture.advance(30);
    await whileDown();
    await fixture.startArchive();
    await fixture.advance(30);
  };
  const replayAll = async () => {
    const reader = await connect();
    const ids = await fixture.settle(Array.fromAsync(reader.recordings(), (each) => each.recordingId));
    return await fixture.settle(Array.fromAsync(reader.replay(ids), (each) => [each.text(), each.skippedBytes]));
  };
  /** A paused requester cannot reconnect. */
  const pause = { isOn: false };
  const options = { aeronDirectoryName: AERON_DIRECTORY, platform: fixture.platform(), useConductorAgentInvoker: true };
  const pausable = Aeron.connectNow(options);
  fixture.invoke({ invoke: () => (pause.isOn ? 0 : (pausable.conductorAgentInvoker?.invoke() ?? 0)) });
  const requester = await connect(pausable);
  await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID));
  return {
    fixture,
    errors,
    connect,
    subscriber,
    addPublication,
    publication,
    requester,
    pause,
    send,
    restart,
    replayAll,
  };
}

it('records nothing twice, although it joins at a slow subscriber', async () => {
  const { fixture, requester, send, restart, replayAll } = await open('|init-term-id=1|term-id=1|term-offset=64512');
  await fixture.settle(requester.close());
  const texts = ['first', 'fragmented, in the next term'.repeat(100), 'while down', 'later', 'last'];
  await send('first');
  await send(texts[1] as string);
  await restart(() => send('while down'));
  await restart();
  await restart();
  await send('later');
  await restart();
  await send('last');
  expect(await replayAll()).toEqual(texts.map((text) => [text, 0]));
});

it.each([false, true])('records nothing twice after a stop and a new request (restart: %s)', async (restarts) => {
  const { fixture, connect, requester, send, restart, replayAll } = await open();
  await send('first');
  await fixture.settle(requester.stopRecording(CHANNEL, STREAM_ID));
  await send('between');
  await (restarts && restart());
  await fixture.settle((await connect()).startRecording(CHANNEL, STREAM_ID));
  await send('last');
  expect(await replayAll()).toEqual(['first', 'between', 'last'].map((text) => [text, 0]));
});

it.each([
  ['the same feed', undefined, 64],
  ['no other feed', 'other', 0],
])('stores what was sent between a stop and a new request as a gap of %s', async (_, name, skippedBytes) => {
  const { fixture, subscriber, requester, send, replayAll } = await open();
  await send('first');
  await fixture.settle(requester.stopRecording(CHANNEL, STREAM_ID));
  await send('missed');
  subscriber.poll(() => undefined, 10);
  await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID, { name }));
  await send('last');
  expect(await replayAll()).toEqual([
    ['first', 0],
    ['last', skippedBytes],
  ]);
});

it("reports the gap before a publisher's empty last recording with the feed's next message", async () => {
  const { fixture, requester, subscriber, addPublication, publication, send, restart } = await open();
  await fixture.settle(requester.startRecording(CHANNEL, STREAM_ID, { name: 'orders' }));
  await send('first');
  await restart(async () => {
    await send('missed');
    subscriber.poll(() => undefined, 10);
  });
  publication.close();
  await fixture.advance(2000, 20);
  await send('last', await addPublication());
  const directory = ArchiveDirectory.open(ARCHIVE_DIRECTORY, { platform: fixture.platform() });
  const replays = [
    requester.replay('orders', { end: 'never' }),
    requester.replay('orders'),
    directory.replay('orders'),
  ];
  for (const messages of replays) {
    const read = async () => (await fixture.settle<IteratorResult<{ skippedBytes: number }>>(messages.next())).value;
    expect([(await read()).skippedBytes, (await read()).skippedBytes]).toEqual([0, 64]);
  }
});

it('records all of a message in which the previous recording stopped', async () => {
  const { fixture, connect, requester, publication, send, restart, replayAll } = await open('', '8m');
  await fixture.settle(requester.close());
  const long = 'x'.repeat(1_000_000);
  await send('first');
  await fixture.settle(publication.offerAsync(long));
  await restart();
  const { stopPosition } = (await fixture.settle((await connect()).listRecording(0))) ?? {};
  expect(stopPosition).toBeGreaterThan(64);
  expect(stopPosition).toBeLessThan(publication.position);
  expect(await replayAll()).toEqual([
    ['first', 0],
    [long, 0],
  ]);
});

it('records all of a new publisher that has the ids and positions of the old one', async () => {
  const { fixture, requester, subscriber, addPublication, publication, send, restart, replayAll } = await open(
    '|session-id=5|init-term-id=1|term-id=1|term-offset=0',
  );
  await fixture.settle(requester.close());
  await send('old');
  await restart(async () => {
    subscriber.poll(() => undefined, 10);
    publication.close();
    await fixture.advance(20_000, 100);
    await send('new', await addPublication());
  });
  expect(await replayAll()).toEqual([
    ['old', 0],
    ['new', 0],
  ]);
});

it.each([
  ['began', 128],
  ['ended', 1],
])('stores the gap of a publisher that %s while the archive was down', async (what, skippedBytes) => {
  const { subscriber, addPublication, publication, send, restart, replayAll } = await open();
  await send('first');
  let next = publication;
  await restart(async () => {
    await send('missed');
    publication.close();
    next = await addPublication();
    for (const text of what === 'began' ? ['missed', 'missed'] : []) {
      await send(text, next);
    }
    subscriber.poll(() => undefined, 10);
  });
  await restart(); // an empty recording must not hide the gap
  await send('last', next);
  expect(await replayAll()).toEqual([
    ['first', 0],
    ['last', skippedBytes],
  ]);
});

it.each([
  ['just after a suspension', [15_000], 1000, 1],
  ['long after a suspension', [15_000], 20_000, 0],
  ['without a suspension', [0], 1000, 0],
  ['after a wrong clock was set back', [3_600_000, -3_600_000], 2000, 0],
])('a recording that starts beside an active one %s', async (_, clockStepsMs, laterMs, skippedBytes) => {
  const { fixture, addPublication, send, replayAll } = await open();
  await send('first');
  // A suspension looks like a forward step of the wall clock, because a server's monotonic clock does not count it.
  for (const stepMs of clockStepsMs) {
    fixture.host.setClockBy(stepMs);
    await fixture.advance(laterMs, 20);
  }
  await send('last', await addPublication());
  expect(await replayAll()).toEqual([
    ['first', 0],
    ['last', skippedBytes],
  ]);
});

it('stores no gap after a suspension if the previous publisher has ended completely', async () => {
  const { fixture, subscriber, addPublication, publication, send, replayAll } = await open();
  await send('first');
  fixture.host.setClockBy(15_000);
  subscriber.poll(() => undefined, 10);
  publication.close();
  await fixture.advance(4000, 20);
  await send('last', await addPublication());
  expect(await replayAll()).toEqual([
    ['first', 0],
    ['last', 0],
  ]);
});

it('holds when a repeated call finds no publisher', async () => {
  const { fixture, connect, requester, addPublication, publication, send, restart, replayAll } = await open();
  await fixture.settle(requester.close());
  publication.close();
  await fixture.advance(100);
  await restart(() => fixture.advance(20_000, 100));
  const repeating = (await connect()).startRecording(CHANNEL, STREAM_ID, { timeoutMs: 200 });
  await expect(fixture.settle(repeating)).rejects.toMatchObject({ code: 'TIMEOUT' });
  const late = await addPublication();
  await fixture.advance(30);
  await send('late', late);
  expect(await replayAll()).toEqual([['late', 0]]);
});

it.each([1, 2])('is not renewed after a withdrawal that its client has missed: %d restarts', async (restarts) => {
  const { fixture, errors, connect, requester, pause, restart } = await open();
  pause.isOn = true;
  await restart();
  const other = await connect();
  await fixture.settle(other.stopRecording(CHANNEL, STREAM_ID));
  await fixture.settle(other.close());
  if (restarts === 2) {
    await restart();
  }
  pause.isOn = false;
  await fixture.until(() => errors.some((error) => isAeronError(error, 'NOT_RECORDED')), 30_000, 20);
  await fixture.advance(300, 10);
  expect(await fixture.settle(requester.listRecordingSubscriptions(0, 10, ''))).toEqual([]);
});
