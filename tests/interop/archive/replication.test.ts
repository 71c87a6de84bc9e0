// SPDX-License-Identifier: Apache-2.0
/** An archive of each implementation copies recordings of the other one, with every option, and joins live streams. */
import { freePort } from '../../support/ports.ts';
import { eventually } from '../support/wait.ts';
import { ArchiveInteropFixture } from './support/archive-fixture.ts';
import type { ReplicationInfo } from './support/archive-operations.ts';
import { type ArchiveUser, type ArchiveUserKind, localAddress } from './support/archive-users.ts';
import type { ArchiveKind, InteropArchive } from './support/archives.ts';
import {
  CHANNEL,
  extendStream,
  FRAME_LENGTH,
  type RecordedStream,
  recordStream,
  SEGMENT_OF_MESSAGES,
} from './support/recorded-stream.ts';
import { rejectionOf } from './support/rejection.ts';

const SECONDS = 1000;
const STREAM_ID = 1001;
const LIVE_STREAM_ID = 1002;
const CONTROL_STREAM_ID = 10;
const REPLAY_STREAM_ID = 2000;

/** Source archive, copying archive, and the client of the latter. */
const SIDES: readonly [ArchiveKind, ArchiveKind, ArchiveUserKind][] = [
  ['java', 'node', 'java'],
  ['node', 'java', 'node'],
];

/** Options of a replication. PORT and OTHER stand for ports that are free. */
const OPTIONS: readonly ReplicationInfo[] = [
  { fileIoMaxLength: 2048 },
  { replicationSessionId: 12_345 },
  { replicationChannel: 'aeron:udp?endpoint=localhost:PORT' },
  {
    // Java Aeron can replay over a response channel only where the source responds over one.
    replicationChannel: 'aeron:udp?control-mode=response|control=localhost:PORT',
    srcResponseChannel: 'aeron:udp?control-mode=response|control=localhost:OTHER',
  },
  { channelTagId: 901, subscriptionTagId: 902 },
  { srcResponseChannel: 'aeron:udp?endpoint=localhost:PORT' },
];

describe.each(SIDES)('from an archive of kind %s to one of kind %s, asked by a client of kind %s', (...sides) => {
  const [sourceKind, copyKind, clientKind] = sides;
  const setting = new ArchiveInteropFixture();
  const run = { ...SEGMENT_OF_MESSAGES, count: 3 * SEGMENT_OF_MESSAGES.count };
  let source: InteropArchive;
  let publisher: ArchiveUser;
  let user: ArchiveUser;
  let recorded: RecordedStream;

  beforeAll(async () => {
    source = await setting.archive(sourceKind);
    publisher = await setting.user('node', localAddress(source));
    user = await setting.user(clientKind, localAddress(await setting.archive(copyKind)));
    recorded = await recordStream(publisher, STREAM_ID, run);
  }, 60 * SECONDS);
  afterAll(() => setting.close(), 60 * SECONDS);

  /** Copies until the replication ends. @returns its signals, and the id of the copy. */
  async function copy(recordingId: number, info: ReplicationInfo = {}) {
    const before = (await user.archive.signals()).length;
    const signals = async (): Promise<string[]> => (await user.archive.signals()).slice(before);
    await user.archive.replicate(recordingId, CONTROL_STREAM_ID, source.controlChannel, info);
    const end = async () => (await signals()).find((signal) => signal.startsWith('REPLICATE_END'));
    await eventually('the end of the replication', async () => (await end()) !== undefined);
    expect(await user.archive.laterErrors()).toEqual([]);
    return { signals: await signals(), copyId: Number((await end())?.split(' ')[1]) };
  }

  async function expectMessages(copyId: number, messages: typeof run): Promise<void> {
    await user.archive.replay('replay', copyId, 'aeron:ipc', REPLAY_STREAM_ID);
    await user.client.consume('replay', messages);
    await user.client.closeSubscription('replay');
  }

  it.each(OPTIONS)('copies a recording with %j', async (options) => {
    const [port, other] = [String(await freePort()), String(await freePort())];
    const fill = (value: unknown): unknown =>
      typeof value === 'string' ? value.replace('PORT', port).replace('OTHER', other) : value;
    const info = Object.fromEntries(Object.entries(options).map(([name, value]) => [name, fill(value)]));
    const { signals, copyId } = await copy(recorded.recordingId, info);
    expect(signals).toContain(`SYNC ${copyId} ${recorded.position}`);
    expect(await user.archive.getStopPosition(copyId)).toBe(recorded.position);
    await expectMessages(copyId, run);
  });

  it('copies a part, the rest, and what was added later', async () => {
    const { recordingId } = await recordStream(publisher, STREAM_ID, run);
    const part = 10 * FRAME_LENGTH;
    const first = await copy(recordingId, { stopPosition: part });
    expect(first.signals[0]).toBe(`REPLICATE ${first.copyId} 0`);
    expect(await user.archive.getStopPosition(first.copyId)).toBeGreaterThanOrEqual(part);
    await copy(recordingId, { dstRecordingId: first.copyId });
    await expectMessages(first.copyId, run);
    const position = await extendStream(publisher, recordingId, { ...run, first: run.count });
    const { copyId, signals } = await copy(recordingId, { dstRecordingId: first.copyId });
    expect(copyId).toBe(first.copyId);
    expect(signals).toContain(`SYNC ${copyId} ${position}`);
    await expectMessages(copyId, { ...run, count: 2 * run.count });
  });

  it('follows a recording until it is told to stop', async () => {
    const sessionId = await publisher.archive.addRecordedExclusivePublication('live', CHANNEL, STREAM_ID);
    await publisher.client.awaitConnected('live');
    await publisher.client.publish('live', SEGMENT_OF_MESSAGES);
    const { position } = await publisher.client.describe('live');
    const recordingId = await publisher.archive.findLastMatchingRecording(0, 'ipc', STREAM_ID, sessionId);
    const replicationId = await user.archive.replicate(recordingId, CONTROL_STREAM_ID, source.controlChannel);
    const found = async () => (await user.archive.listRecordings(0, 100)).find((one) => one.sessionId === sessionId);
    await eventually('a copy', async () => (await found()) !== undefined);
    const copyId = (await found())?.recordingId ?? -1;
    await eventually('up to date', async () => (await user.archive.getMaxRecordedPosition(copyId)) === position);
    await user.archive.stopReplication(replicationId);
    await eventually('stopped', async () => (await user.archive.getStopPosition(copyId)) === position);
    expect(await user.archive.tryStopReplication(replicationId)).toBe(false);
    expect(await rejectionOf(user.archive.stopReplication(replicationId))).toBe('UNKNOWN_REPLICATION');
    await publisher.client.closePublication('live');
  });

  it('joins the live stream', async () => {
    const control = `control=localhost:${await freePort()}`;
    const channel = `aeron:udp?${control}|control-mode=dynamic|term-length=64k|fc=min`;
    const sessionId = await publisher.archive.addRecordedExclusivePublication('live', channel, LIVE_STREAM_ID);
    await publisher.client.awaitConnected('live');
    await publisher.client.publish('live', run);
    const recordingId = await publisher.archive.findLastMatchingRecording(0, control, LIVE_STREAM_ID, sessionId);
    const liveDestination = `aeron:udp?endpoint=localhost:0|${control}`;
    const { signals, copyId } = await copy(recordingId, { liveDestination });
    expect(signals.some((signal) => signal.startsWith(`MERGE ${copyId} `))).toBe(true);
    await publisher.client.publish('live', { ...run, first: run.count });
    const { position } = await publisher.client.describe('live');
    await eventually('all of it', async () => (await user.archive.getRecordingPosition(copyId)) === position);
    await publisher.client.closePublication('live');
    await eventually('stopped', async () => (await user.archive.getStopPosition(copyId)) === position);
    await expectMessages(copyId, { ...run, count: 2 * run.count });
  });
});
