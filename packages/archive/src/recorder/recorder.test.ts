// SPDX-License-Identifier: Apache-2.0
/** How the recorder handles the disk: syncs, space, deleted files, errors. */

import { LogBuffers } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { SeededRandom, type SimulatedHost, type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { StorageFixture, type StorageFixtureOptions, type TestRecording } from '../testing/storage-fixture.ts';
import { type SentFrame, TEST_TERM_LENGTH, type TestStream } from '../testing/test-stream.ts';
import type { RecorderReply } from './recorder-commands.ts';

const DIRECTORY = '/var/archive';
const MIB = 1024 * 1024;
const NS_PER_MS = 1_000_000;
const RECORDING: TestRecording = {
  recordingId: 3,
  startPosition: 0,
  segmentFileLength: 2 * TEST_TERM_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  initialTermId: 7,
  streamId: 1001,
};

let world: SimulatedWorld;
let host: SimulatedHost;
let platform: SimulatedPlatform;

beforeEach(() => {
  world = new SimulatedWorld(1);
  host = world.host('archive', {
    volumes: [
      { root: '/', capacity: 16 * MIB, isVolatile: false },
      { root: '/dev/shm', capacity: 1024 * MIB, isVolatile: true },
    ],
  });
  platform = world.platform('archive');
});

function startFixture(options: StorageFixtureOptions = {}): StorageFixture {
  return new StorageFixture(platform, DIRECTORY, options);
}

function newStream(fixture: StorageFixture, sessionId = 101): TestStream {
  return fixture.newStream({ logFile: `/dev/shm/${sessionId}`, sessionId });
}

/** Publishes and records about `length` bytes, or until the recording stops. */
function publish(fixture: StorageFixture, stream: TestStream, length: number): SentFrame[] {
  const random = new SeededRandom(seedOf(1));
  const frames: SentFrame[] = [];
  const end = stream.position + length;
  while (stream.position < end) {
    const sent = stream.offerMany(8192, random);
    if (sent.length === 0) {
      break;
    }
    frames.push(...sent);
    fixture.settle();
    stream.doDriverWork();
  }
  return frames;
}

/** Lets time pass while the agents work. */
function wait(fixture: StorageFixture, durationMs: number): void {
  for (let passed = 0; passed < durationMs; passed++) {
    fixture.settle();
    world.step(NS_PER_MS);
  }
  fixture.settle();
}

const ofType = (fixture: StorageFixture, type: RecorderReply['type']) =>
  fixture.recorderReplies.filter((reply) => reply.type === type);

it('a recording whose image is gone ends only when it has all frames of the log', () => {
  const fixture = startFixture({ fileSyncLevel: 1 });
  const stream = newStream(fixture);
  fixture.record(stream, RECORDING);
  stream.offerMany(20_000, new SeededRandom(seedOf(1)));
  fixture.sendToRecorder({ type: 'drainRecording', recordingId: 3 });
  wait(fixture, 20);
  expect(stream.position).toBeGreaterThan(0);
  expect(ofType(fixture, 'recordingStopped')).toEqual([
    { type: 'recordingStopped', recordingId: 3, position: stream.position, lastWriteNs: expect.any(Number) },
  ]);
});

describe('background syncs', () => {
  it('wait briefly for the end of a message, but not forever', () => {
    const fixture = startFixture({ fileSyncLevel: 1 });
    const stream = newStream(fixture);
    const counter = fixture.record(stream, RECORDING);
    const last = stream.offer(4000).at(-1) as SentFrame;
    const term = LogBuffers.map(platform.mapper, stream.logFile, 'read-write').terms[0] as AtomicBuffer;
    const lastOffset = stream.position - (last.length + (-last.length & 31));
    const lastLength = term.getInt32(lastOffset);
    term.putInt32(lastOffset, 0);
    wait(fixture, 4);
    expect(fixture.valueOf(counter)).toBe(0);
    wait(fixture, 6);
    expect(fixture.valueOf(counter)).toBe(lastOffset);
    term.putInt32(lastOffset, lastLength);
    wait(fixture, 3);
    expect(fixture.valueOf(counter)).toBe(stream.position);
  });

  it('report how far a recording is durable, segment by segment', () => {
    const fixture = startFixture({ fileSyncIntervalNs: 50 * NS_PER_MS });
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 300_000);
    expect(ofType(fixture, 'recordingDurable')).toEqual([]);
    wait(fixture, 60);
    const positions = ofType(fixture, 'recordingDurable').map((reply) => 'position' in reply && reply.position);
    expect(positions).toEqual([2 * TEST_TERM_LENGTH, 4 * TEST_TERM_LENGTH, stream.position]);
  });

  it('continue after a recording has stopped, until all of it is durable', () => {
    const fixture = startFixture({ fileSyncIntervalNs: 60_000 * NS_PER_MS });
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 10_000);
    fixture.sendToRecorder({ type: 'stopRecording', recordingId: 3 });
    wait(fixture, 5);
    expect(fixture.recorderReplies).toEqual([
      { type: 'recordingStopped', recordingId: 3, position: stream.position, lastWriteNs: expect.any(Number) },
      { type: 'recordingDurable', recordingId: 3, position: stream.position, revision: 0 },
    ]);
  });

  it('that fail end the recording, since what was written may be lost', () => {
    const fixture = startFixture({ fileSyncIntervalNs: 10 * NS_PER_MS });
    const [failing, healthy] = [newStream(fixture, 101), newStream(fixture, 102)];
    fixture.record(failing, RECORDING);
    fixture.record(healthy, { ...RECORDING, recordingId: 4 });
    host.disk.faults.failNext({ operation: 'sync', pathIncludes: '3-0.rec' }, 'EIO');
    publish(fixture, failing, 1000);
    publish(fixture, healthy, 1000);
    wait(fixture, 20);
    expect(ofType(fixture, 'recordingStopped')).toMatchObject([{ recordingId: 3, error: { code: 'GENERIC' } }]);
    expect(ofType(fixture, 'recordingDurable')).toMatchObject([{ recordingId: 4, position: healthy.position }]);
  });
});

describe('a segment that is purged before it was synced', () => {
  it('does not end the recording', () => {
    const fixture = startFixture({ fileSyncIntervalNs: 50 * NS_PER_MS });
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 300_000);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    wait(fixture, 60);
    publish(fixture, stream, 1000);
    wait(fixture, 60);
    expect(ofType(fixture, 'recordingStopped')).toEqual([]);
    expect(ofType(fixture, 'recordingDurable').at(-1)).toMatchObject({ position: stream.position });
  });
});

describe('a disk that fills up', () => {
  it('does not count as free again because a new segment starts', () => {
    const fixture = startFixture({ lowStorageSpaceThreshold: 0 });
    const stream = newStream(fixture);
    fixture.record(stream, { ...RECORDING, segmentFileLength: 8 * MIB });
    while (ofType(fixture, 'recordingStopped').length === 0) {
      publish(fixture, stream, 100_000);
      world.step(100 * NS_PER_MS);
    }
    expect(ofType(fixture, 'recordingWarning')).toMatchObject([{ warning: { kind: 'lowSpace', isLow: true } }]);
  });

  it('is noticed before data is lost, and leaves a clean prefix', () => {
    const fixture = startFixture({ lowStorageSpaceThreshold: 4 * MIB });
    const stream = newStream(fixture);
    const recording = { ...RECORDING, segmentFileLength: 4 * MIB };
    fixture.record(stream, recording);
    const sent: SentFrame[] = [];
    while (ofType(fixture, 'recordingStopped').length === 0) {
      sent.push(...publish(fixture, stream, 100_000));
      world.step(100 * NS_PER_MS);
    }
    const [warning, stopped] = fixture.recorderReplies;
    expect(warning).toMatchObject({ type: 'recordingWarning', warning: { kind: 'lowSpace', isLow: true } });
    expect(stopped).toMatchObject({ type: 'recordingStopped', error: { code: 'STORAGE_SPACE' } });
    const limit = stopped?.type === 'recordingStopped' ? stopped.position : 0;
    expect(limit).toBeGreaterThan(12 * MIB);

    const replay = fixture.replay(recording, { replaySessionId: 1n, position: 0, limit });
    let index = 0;
    for (let frames = replay.consume(); index === 0 || frames.length > 0; frames = replay.consume()) {
      expect(frames).toEqual(sent.slice(index, index + frames.length));
      index += frames.length;
      fixture.settle();
    }
    expect(sent[index]?.position).toBe(limit);
    expect(fixture.errors).toEqual([]);
  });

  it('is reported again after it has had free space', () => {
    const fixture = startFixture({ lowStorageSpaceThreshold: 20 * MIB });
    wait(fixture, 1);
    host.disk.volumeOf('/').capacity = 100 * MIB;
    wait(fixture, 550);
    expect(fixture.recorderReplies).toMatchObject([{ warning: { isLow: true } }, { warning: { isLow: false } }]);
  });
});

describe('the next segment', () => {
  it('is prepared from the middle of the current segment, and removed if unused', () => {
    const fixture = startFixture();
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 0.4 * RECORDING.segmentFileLength);
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec']);
    publish(fixture, stream, 0.3 * RECORDING.segmentFileLength);
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec', '3-131072.rec.next']);
    fixture.sendToRecorder({ type: 'stopRecording', recordingId: 3 });
    fixture.settle();
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec']);
  });
});

describe('a segment that is deleted while it is written', () => {
  it('is restored at the next attempt if the disk fails at first, and is durable again', () => {
    const fixture = startFixture({ fileSyncIntervalNs: 10 * NS_PER_MS });
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 50_000);
    wait(fixture, 20);
    expect(ofType(fixture, 'recordingDurable')).toHaveLength(1);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    host.disk.faults.failNext({ operation: 'write', pathIncludes: '3-0.rec' }, 'ENOSPC');
    wait(fixture, 1050);
    expect(ofType(fixture, 'recordingWarning')).toMatchObject([{ warning: { kind: 'segmentRestored' } }]);
    platform.files.syncDirectory('/var'); // the directory of the archive is new, too
    world.losePower('archive', 'lost');
    const content = world.platform('archive').files.read(`${DIRECTORY}/3-0.rec`);
    expect(content.subarray(0, stream.position).some((byte) => byte !== 0)).toBe(true);
  });

  it('may also be the next one', () => {
    const fixture = startFixture();
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    publish(fixture, stream, 0.7 * RECORDING.segmentFileLength);
    platform.files.deleteFile(`${DIRECTORY}/3-131072.rec.next`);
    publish(fixture, stream, 0.7 * RECORDING.segmentFileLength);
    expect(ofType(fixture, 'recordingStopped')).toEqual([]);
    expect(platform.files.list(DIRECTORY)).toContain('3-131072.rec');
  });

  it('is restored, and nothing is lost', () => {
    const fixture = startFixture();
    const stream = newStream(fixture);
    fixture.record(stream, RECORDING);
    const sent = publish(fixture, stream, 50_000);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    sent.push(...publish(fixture, stream, 1000));
    wait(fixture, 150);
    sent.push(...publish(fixture, stream, 1000));
    expect(fixture.recorderReplies).toEqual([
      {
        type: 'recordingWarning',
        warning: { kind: 'segmentRestored', recordingId: 3, segmentFile: `${DIRECTORY}/3-0.rec` },
      },
    ]);
    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: stream.position });
    const received: SentFrame[] = [];
    do {
      fixture.settle();
      received.push(...replay.consume());
    } while (received.length < sent.length);
    expect(received).toEqual(sent);
  });
});

describe('one duty cycle with two streams that have eight blocks waiting', () => {
  const BLOCK_LENGTH = 2048;

  function recordedShares(isRecorderAlone: boolean, clockStepNs: number): number[] {
    const fixture = startFixture({ fileIoMaxLength: BLOCK_LENGTH });
    fixture.hasRecorderThread = isRecorderAlone;
    const recordings = [1, 2].map((recordingId) => {
      const stream = newStream(fixture, recordingId);
      const counter = fixture.record(stream, { ...RECORDING, recordingId });
      stream.offerMany(8 * BLOCK_LENGTH, new SeededRandom(seedOf(1)));
      return { stream, counter };
    });
    let nowNs = 0;
    jest.spyOn(platform.clock, 'nanoTime').mockImplementation(() => {
      nowNs += clockStepNs;
      return nowNs;
    });
    fixture.doWork();
    return recordings.map(({ stream, counter }) => fixture.valueOf(counter) / stream.position);
  }

  it('writes all of them if the recorder has a dedicated thread', () => {
    expect(recordedShares(true, 0)).toEqual([1, 1]);
  });

  it.each([
    ['other agents wait', false, 0],
    ['the disk is slow', true, NS_PER_MS],
  ])('writes one block of each if %s', (_reason, isRecorderAlone, clockStepNs) => {
    for (const share of recordedShares(isRecorderAlone, clockStepNs)) {
      expect(share).toBeGreaterThan(0);
      expect(share).toBeLessThanOrEqual(1 / 8);
    }
  });
});
