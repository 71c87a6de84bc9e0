// SPDX-License-Identifier: Apache-2.0

import { SimpleAuthenticator } from '@aeron/client/low-level';
import { NULL_VALUE } from '@aeron/codecs/internal';
import {
  ControlResponseCode,
  type ControlResponseFields,
  RecordingSignal,
  SourceLocation,
} from '@aeron/codecs/internal-archive';
import { archiveErrorCode } from '../../common/archive-error.ts';
import { ArchiveFixture } from '../../testing/archive-fixture.ts';
import { RawArchiveClient } from '../../testing/raw-archive-client.ts';
import {
  messagesFrom,
  publish,
  RECORDED_CHANNEL,
  recordStream,
  replayMessages,
} from '../../testing/recorded-streams.ts';

const SOURCE_CHANNEL = 'aeron:udp?endpoint=localhost:8110';
const SOURCE_STREAM_ID = 110;
const MESSAGES = 500;
const FAILED = 'REPLICATION_CONNECTION_FAILURE';
const sourceLocation = SourceLocation.LOCAL;

/** Two archives: that of the fixture is the destination. */
async function openFixture(options = {}, destinationOptions = {}) {
  const fixture = await ArchiveFixture.open(destinationOptions);
  await fixture.startOtherArchive({
    controlChannel: SOURCE_CHANNEL,
    localControlStreamId: SOURCE_STREAM_ID,
    ...options,
  });
  const destination = await RawArchiveClient.connect(fixture);
  const source = await RawArchiveClient.connect(fixture, { controlStreamId: SOURCE_STREAM_ID });
  return { fixture, source, destination };
}

const REQUEST = {
  dstRecordingId: NULL_VALUE,
  stopPosition: NULL_VALUE,
  channelTagId: -1n,
  subscriptionTagId: -1n,
  fileIoMaxLength: NULL_VALUE,
  replicationSessionId: NULL_VALUE,
  srcControlChannel: SOURCE_CHANNEL,
  srcControlStreamId: 10,
};

/** Waits for the end of a replication. @returns its signals in their order. */
async function signalsOf(client: RawArchiveClient, replicationId: number) {
  const names = Object.fromEntries(Object.entries(RecordingSignal).map(([name, value]) => [value, name]));
  const signals: { name: string | undefined; recordingId: number; position: number }[] = [];
  const has = (wanted: string): boolean => signals.some(({ name }) => name === wanted);
  while (!has('REPLICATE_END') || (has('EXTEND') && !has('MERGE') && !has('STOP'))) {
    const { signal, recordingId, position } = await client.messageFor('RecordingSignalEvent', replicationId);
    signals.push({ name: names[signal], recordingId, position });
  }
  return signals;
}

describe('a replication', () => {
  it.each([
    ['by default', {}],
    ['with tags', { channelTagId: 4711n, subscriptionTagId: 4712n }],
    ['over a response channel', { replicationChannel: 'aeron:udp?control=localhost:8111|control-mode=response' }],
    ['under a session id of its own', { replicationSessionId: 1234 }],
  ])('copies a recording that has stopped: %s', async (_name, options) => {
    const { fixture, source, destination } = await openFixture();
    const { recordingId: srcRecordingId, stopPosition } = await recordStream(fixture, source, {
      messageCount: MESSAGES,
    });
    const replicationId = await destination.requestOk('ReplicateRequest2', { ...REQUEST, srcRecordingId, ...options });
    const signals = await signalsOf(destination, replicationId);
    expect(fixture.errors).toEqual([]);
    expect(signals).toEqual([
      { name: 'REPLICATE', recordingId: 0, position: 0 },
      { name: 'EXTEND', recordingId: 0, position: 0 },
      { name: 'SYNC', recordingId: 0, position: stopPosition },
      { name: 'REPLICATE_END', recordingId: 0, position: NULL_VALUE },
      { name: 'STOP', recordingId: 0, position: stopPosition },
    ]);
    expect(await replayMessages(fixture, destination, 0)).toEqual(messagesFrom(0, MESSAGES));
  });

  it('continues a copy that is shorter than its source, and does nothing when it is not', async () => {
    const { fixture, source, destination } = await openFixture();
    const streamId = 1000;
    const publication = await fixture.settle(source.aeron.addExclusivePublication(RECORDED_CHANNEL, streamId));
    const start = source.send('StartRecordingRequest2', { streamId, sourceLocation, channel: RECORDED_CHANNEL });
    await source.messageFor('RecordingSignalEvent', start);
    const [stopPosition = NULL_VALUE] = (await publish(fixture, publication, messagesFrom(0, MESSAGES))).slice(-1);
    const first = await destination.requestOk('ReplicateRequest2', { ...REQUEST, srcRecordingId: 0, stopPosition });
    expect(await signalsOf(destination, first)).toContainEqual({
      name: 'STOP',
      recordingId: 0,
      position: stopPosition,
    });

    await publish(fixture, publication, messagesFrom(MESSAGES, MESSAGES));
    publication.close();
    const { position: end } = await source.messageFor('RecordingSignalEvent', start);
    const again = { ...REQUEST, srcRecordingId: 0, dstRecordingId: 0 };
    const second = await signalsOf(destination, await destination.requestOk('ReplicateRequest2', again));
    expect(second[0]).toEqual({ name: 'EXTEND', recordingId: 0, position: stopPosition });
    expect(second).toContainEqual({ name: 'SYNC', recordingId: 0, position: end });
    expect(await replayMessages(fixture, destination, 0)).toEqual(messagesFrom(0, 2 * MESSAGES));
    expect(await signalsOf(destination, await destination.requestOk('ReplicateRequest2', again))).toEqual([
      { name: 'SYNC', recordingId: 0, position: end },
      { name: 'REPLICATE_END', recordingId: 0, position: NULL_VALUE },
    ]);
    expect(fixture.errors).toEqual([]);
  });

  it('does not take over a recording whose truncation has not ended', async () => {
    const { fixture, source, destination } = await openFixture();
    await recordStream(fixture, source);
    await recordStream(fixture, destination, { streamId: 2000 });
    fixture.host.disk.faults.syncMs = 4000;
    const truncation = destination.send('TruncateRecordingRequest', { recordingId: 0, position: 0 });
    while ((await destination.requestOk('StopPositionRequest', { recordingId: 0 })) > 0) {
      await fixture.advance(100, 10);
    }
    const copy = { ...REQUEST, srcRecordingId: 0, dstRecordingId: 0 };
    const replicationId = await destination.requestOk('ReplicateRequest2', copy);
    expect((await destination.responseTo(replicationId)).errorMessage).toContain('outstanding delete operation');
    expect((await destination.responseTo(truncation)).code).toBe(ControlResponseCode.OK);
    const listing = destination.send('ListRecordingRequest', { recordingId: 0 });
    expect((await destination.messageFor('RecordingDescriptor', listing)).streamId).toBe(2000);
  });

  it('joins the live stream, and the recording continues without the source archive', async () => {
    const { fixture, source, destination } = await openFixture();
    const streamId = 1000;
    const control = 'control=localhost:8120';
    const channel = `aeron:udp?${control}|control-mode=dynamic|term-length=64k|fc=max|ssc=true`;
    const publication = await fixture.settle(source.aeron.addExclusivePublication(channel, streamId));
    const start = source.send('StartRecordingRequest2', { streamId, sourceLocation, channel });
    await source.messageFor('RecordingSignalEvent', start);
    await publish(fixture, publication, messagesFrom(0, MESSAGES));
    const replicationId = await destination.requestOk('ReplicateRequest2', {
      ...REQUEST,
      srcRecordingId: 0,
      liveDestination: `aeron:udp?endpoint=localhost:0|${control}`,
    });
    const signals = await signalsOf(destination, replicationId);
    expect(signals.map(({ name }) => name)).toEqual(['REPLICATE', 'EXTEND', 'MERGE', 'REPLICATE_END']);
    await source.requestOk('StopRecordingRequest', { streamId, channel });
    const positions = await publish(fixture, publication, messagesFrom(MESSAGES, MESSAGES));
    publication.close();
    const stop = await destination.messageFor('RecordingSignalEvent', replicationId);
    expect(stop).toMatchObject({ signal: RecordingSignal.STOP, position: positions.at(-1) });
    expect(await replayMessages(fixture, destination, 0)).toEqual(messagesFrom(0, 2 * MESSAGES));
    expect(fixture.errors).toEqual([]);
  });

  it('stops when the client requests it, and what was copied stays', async () => {
    const { fixture, source, destination } = await openFixture();
    const streamId = 1000;
    const publication = await fixture.settle(source.aeron.addExclusivePublication(RECORDED_CHANNEL, streamId));
    const start = source.send('StartRecordingRequest2', { streamId, sourceLocation, channel: RECORDED_CHANNEL });
    await source.messageFor('RecordingSignalEvent', start);
    const positions = await publish(fixture, publication, messagesFrom(0, MESSAGES));
    const replicationId = await destination.requestOk('ReplicateRequest2', { ...REQUEST, srcRecordingId: 0 });
    while (
      (await destination.request('RecordingPositionRequest', { recordingId: 0 })).relevantId !== positions.at(-1)
    ) {
      await fixture.tick();
    }
    await destination.requestOk('StopReplicationRequest', { replicationId });
    const signals = await signalsOf(destination, replicationId);
    expect(signals).toContainEqual({ name: 'STOP', recordingId: 0, position: positions.at(-1) });
    expect(await errorOf(destination.request('StopReplicationRequest', { replicationId }))).toBe('UNKNOWN_REPLICATION');
  });

  it.each([
    ['an unknown source recording', { srcRecordingId: 99 }, 'UNKNOWN_RECORDING'],
    ['a source archive that does not exist', { srcControlChannel: 'aeron:udp?endpoint=localhost:8199' }, FAILED],
    ['credentials that the source archive rejects', { encodedCredentials: new Uint8Array([1]) }, FAILED],
    ['reads that are shorter than a frame may be', { fileIoMaxLength: 100 }, 'GENERIC'],
    ['a live stream of a recording that has stopped', { liveDestination: 'aeron:udp?endpoint=localhost:0' }, 'GENERIC'],
  ] as const)('reports why it failed: %s', async (_name, wrong, expected) => {
    const authenticator = new SimpleAuthenticator([
      { encodedPrincipal: new Uint8Array(0), encodedCredentials: new Uint8Array(0) },
    ]);
    const { fixture, source, destination } = await openFixture({ authenticator });
    const { recordingId: srcRecordingId } = await recordStream(fixture, source, { messageCount: 1 });
    const replicationId = await destination.requestOk('ReplicateRequest2', { ...REQUEST, srcRecordingId, ...wrong });
    expect(await errorOf(destination.responseTo(replicationId))).toBe(expected);
    const names = (await signalsOf(destination, replicationId)).map(({ name }) => name);
    // As in Java Aeron, the empty copy exists before the live destination is checked.
    expect(names).toEqual('liveDestination' in wrong ? ['REPLICATE', 'REPLICATE_END'] : ['REPLICATE_END']);
    expect(await destination.requestOk('FindLastMatchingRecordingRequest', { streamId: 1000, channel: '' })).toBe(
      NULL_VALUE,
    );
  });

  it.each([
    ['by default', {}],
    ['with tags', { channelTagId: 4711n, subscriptionTagId: 4712n }],
  ])('ends with an error if its channel cannot be opened: %s', async (_name, options) => {
    const { fixture, source, destination } = await openFixture({}, { replicationTimeoutNs: '500ms' });
    const { recordingId: srcRecordingId } = await recordStream(fixture, source, { messageCount: 1 });
    const replicationChannel = 'aeron:udp?endpoint=unknown-host:0';
    const request = { ...REQUEST, srcRecordingId, replicationChannel, ...options };
    await signalsOf(destination, await destination.requestOk('ReplicateRequest2', request));
    expect(fixture.errors.join()).toContain('unknown-host');
  });

  it('keeps its session with the source during a long catch-up, and then joins the live stream', async () => {
    // Java Aeron closes a session whose pings are not read. Here the source sends as many as it does in 50 minutes by
    // default.
    const { fixture, source, destination } = await openFixture(
      { sessionLivenessCheckIntervalNs: '1ms' },
      { replicationResponseStreamId: 4321 },
    );
    const streamId = 1000;
    const control = 'control=localhost:8120';
    const channel = `aeron:udp?${control}|control-mode=dynamic|term-length=64k|fc=max|ssc=true`;
    const publication = await fixture.settle(source.aeron.addExclusivePublication(channel, streamId));
    await source.messageFor(
      'RecordingSignalEvent',
      source.send('StartRecordingRequest2', { streamId, sourceLocation, channel }),
    );
    await publish(fixture, publication, new Array(3000).fill('x'.repeat(700)));
    const replicationId = await destination.requestOk('ReplicateRequest2', {
      ...REQUEST,
      srcRecordingId: 0,
      fileIoMaxLength: 1408, // one message in each cycle
      liveDestination: `aeron:udp?endpoint=localhost:0|${control}`,
    });
    await fixture.advance(2000);
    const { countersReader } = destination.aeron;
    let readLength = 0;
    countersReader.forEachMetadata((id) => {
      readLength += /^sub-pos: \S+ \S+ 4321 /.test(countersReader.getCounterLabel(id))
        ? countersReader.getCounterValue(id)
        : 0;
    });
    expect(readLength).toBeGreaterThan(64 * 1024); // more than the response channel holds
    const signals = await signalsOf(destination, replicationId);
    expect(signals).toContainEqual({ name: 'MERGE', recordingId: 0, position: publication.position });
    expect(fixture.errors).toEqual([]);
  });

  it.each([
    ['an unknown destination', { dstRecordingId: 99 }, 'UNKNOWN_RECORDING'],
    [
      'a response channel and a live stream',
      { liveDestination: SOURCE_CHANNEL, replicationChannel: 'aeron:udp?control-mode=response|control=localhost:8111' },
      'GENERIC',
    ],
  ] as const)('is rejected: %s', async (_name, wrong, expected) => {
    const { destination } = await openFixture();
    const request = destination.request('ReplicateRequest2', { ...REQUEST, srcRecordingId: 0, ...wrong });
    expect(await errorOf(request)).toBe(expected);
  });
});

/** Which error a response names. */
async function errorOf(response: Promise<ControlResponseFields>): Promise<string | undefined> {
  const { code, relevantId } = await response;
  return code === ControlResponseCode.ERROR ? archiveErrorCode(Number(relevantId)) : undefined;
}
