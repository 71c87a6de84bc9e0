// SPDX-License-Identifier: Apache-2.0
/** How the recorder handles the disk: syncs, space, deleted files, errors. */
import { LogBuffers } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core/internal';
import { SeededRandom, type SimulatedHost, type SimulatedPlatform, SimulatedWorld } from '@aeron/core/internal-testing';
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

function newStream(stage: StorageFixture, sessionId = 101): TestStream {
  return stage.newStream({ logFile: `/dev/shm/${sessionId}`, sessionId });
}

/** Publishes and records about `length` bytes, or until the recording stops. */
function publish(stage: StorageFixture, stream: TestStream, length: number): SentFrame[] {
  const random = new SeededRandom(1);
  const frames: SentFrame[] = [];
  const end = stream.position + length;
  while (stream.position < end) {
    const sent = stream.offerMany(8192, random);
    if (sent.length === 0) {
      break;
    }
    frames.push(...sent);
    stage.settle();
    stream.doDriverWork();
  }
  return frames;
}

/** Lets time pass while the agents work. */
function wait(stage: StorageFixture, durationMs: number): void {
  for (let passed = 0; passed < durationMs; passed++) {
    stage.settle();
    world.step(NS_PER_MS);
  }
  stage.settle();
}

const ofType = (stage: StorageFixture, type: RecorderReply['type']) =>
  stage.recorderReplies.filter((reply) => reply.type === type);

it('a recording whose image is gone ends only when it has all frames of the log', () => {
  const stage = startFixture({ fileSyncLevel: 1 });
  const stream = newStream(stage);
  stage.record(stream, RECORDING);
  stream.offerMany(20_000, new SeededRandom(1));
  stage.sendToRecorder({ type: 'drainRecording', recordingId: 3 });
  wait(stage, 20);
  expect(stream.position).toBeGreaterThan(0);
  expect(ofType(stage, 'recordingStopped')).toEqual([
    { type: 'recordingStopped', recordingId: 3, position: stream.position },
  ]);
});

describe('background syncs', () => {
  it('wait briefly for the end of a message, but not forever', () => {
    const stage = startFixture({ fileSyncLevel: 1 });
    const stream = newStream(stage);
    const counter = stage.record(stream, RECORDING);
    const last = stream.offer(4000).at(-1) as SentFrame;
    const term = LogBuffers.map(platform.mapper, stream.logFile, 'read-write').terms[0] as AtomicBuffer;
    const lastOffset = stream.position - (last.length + (-last.length & 31));
    const lastLength = term.getInt32(lastOffset);
    term.putInt32(lastOffset, 0);
    wait(stage, 4);
    expect(stage.valueOf(counter)).toBe(0);
    wait(stage, 6);
    expect(stage.valueOf(counter)).toBe(lastOffset);
    term.putInt32(lastOffset, lastLength);
    wait(stage, 3);
    expect(stage.valueOf(counter)).toBe(stream.position);
  });

  it('report how far a recording is durable, segment by segment', () => {
    const stage = startFixture({ fileSyncIntervalNs: 50 * NS_PER_MS });
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 300_000);
    expect(ofType(stage, 'recordingDurable')).toEqual([]);
    wait(stage, 60);
    const positions = ofType(stage, 'recordingDurable').map((reply) => 'position' in reply && reply.position);
    expect(positions).toEqual([2 * TEST_TERM_LENGTH, 4 * TEST_TERM_LENGTH, stream.position]);
  });

  it('continue after a recording has stopped, until all of it is durable', () => {
    const stage = startFixture({ fileSyncIntervalNs: 60_000 * NS_PER_MS });
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 10_000);
    stage.sendToRecorder({ type: 'stopRecording', recordingId: 3 });
    wait(stage, 5);
    expect(stage.recorderReplies).toEqual([
      { type: 'recordingStopped', recordingId: 3, position: stream.position },
      { type: 'recordingDurable', recordingId: 3, position: stream.position, revision: 0 },
    ]);
  });

  it('that fail end the recording, since what was written may be lost', () => {
    const stage = startFixture({ fileSyncIntervalNs: 10 * NS_PER_MS });
    const [failing, healthy] = [newStream(stage, 101), newStream(stage, 102)];
    stage.record(failing, RECORDING);
    stage.record(healthy, { ...RECORDING, recordingId: 4 });
    host.disk.faults.failNext({ operation: 'sync', pathIncludes: '3-0.rec' }, 'EIO');
    publish(stage, failing, 1000);
    publish(stage, healthy, 1000);
    wait(stage, 20);
    expect(ofType(stage, 'recordingStopped')).toMatchObject([{ recordingId: 3, error: { code: 'GENERIC' } }]);
    expect(ofType(stage, 'recordingDurable')).toMatchObject([{ recordingId: 4, position: healthy.position }]);
  });
});

describe('a segment that is purged before it was synced', () => {
  it('does not end the recording', () => {
    const stage = startFixture({ fileSyncIntervalNs: 50 * NS_PER_MS });
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 300_000);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    wait(stage, 60);
    publish(stage, stream, 1000);
    wait(stage, 60);
    expect(ofType(stage, 'recordingStopped')).toEqual([]);
    expect(ofType(stage, 'recordingDurable').at(-1)).toMatchObject({ position: stream.position });
  });
});

describe('a disk that fills up', () => {
  it('does not count as free again because a new segment starts', () => {
    const stage = startFixture({ lowStorageSpaceThreshold: 0 });
    const stream = newStream(stage);
    stage.record(stream, { ...RECORDING, segmentFileLength: 8 * MIB });
    while (ofType(stage, 'recordingStopped').length === 0) {
      publish(stage, stream, 100_000);
      world.step(100 * NS_PER_MS);
    }
    expect(ofType(stage, 'recordingWarning')).toMatchObject([{ warning: { kind: 'lowSpace', isLow: true } }]);
  });

  it('is noticed before data is lost, and leaves a clean prefix', () => {
    const stage = startFixture({ lowStorageSpaceThreshold: 4 * MIB });
    const stream = newStream(stage);
    const recording = { ...RECORDING, segmentFileLength: 4 * MIB };
    stage.record(stream, recording);
    const sent: SentFrame[] = [];
    while (ofType(stage, 'recordingStopped').length === 0) {
      sent.push(...publish(stage, stream, 100_000));
      world.step(100 * NS_PER_MS);
    }
    const [warning, stopped] = stage.recorderReplies;
    expect(warning).toMatchObject({ type: 'recordingWarning', warning: { kind: 'lowSpace', isLow: true } });
    expect(stopped).toMatchObject({ type: 'recordingStopped', error: { code: 'STORAGE_SPACE' } });
    const limit = stopped?.type === 'recordingStopped' ? stopped.position : 0;
    expect(limit).toBeGreaterThan(12 * MIB);

    const replay = stage.replay(recording, { replaySessionId: 1n, position: 0, limit });
    let index = 0;
    for (let frames = replay.consume(); index === 0 || frames.length > 0; frames = replay.consume()) {
      expect(frames).toEqual(sent.slice(index, index + frames.length));
      index += frames.length;
      stage.settle();
    }
    expect(sent[index]?.position).toBe(limit);
    expect(stage.errors).toEqual([]);
  });

  it('is reported again after it has had free space', () => {
    const stage = startFixture({ lowStorageSpaceThreshold: 20 * MIB });
    wait(stage, 1);
    host.disk.volumeOf('/').capacity = 100 * MIB;
    wait(stage, 550);
    expect(stage.recorderReplies).toMatchObject([{ warning: { isLow: true } }, { warning: { isLow: false } }]);
  });
});

describe('the next segment', () => {
  it('is prepared from the middle of the current segment, and removed if unused', () => {
    const stage = startFixture();
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 0.4 * RECORDING.segmentFileLength);
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec']);
    publish(stage, stream, 0.3 * RECORDING.segmentFileLength);
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec', '3-131072.rec.next']);
    stage.sendToRecorder({ type: 'stopRecording', recordingId: 3 });
    stage.settle();
    expect(platform.files.list(DIRECTORY)).toEqual(['3-0.rec']);
  });
});

describe('a segment that is deleted while it is written', () => {
  it('is restored at the next attempt if the disk fails at first, and is durable again', () => {
    const stage = startFixture({ fileSyncIntervalNs: 10 * NS_PER_MS });
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 50_000);
    wait(stage, 20);
    expect(ofType(stage, 'recordingDurable')).toHaveLength(1);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    host.disk.faults.failNext({ operation: 'write', pathIncludes: '3-0.rec' }, 'ENOSPC');
    wait(stage, 1050);
    expect(ofType(stage, 'recordingWarning')).toMatchObject([{ warning: { kind: 'segmentRestored' } }]);
    platform.files.syncDirectory('/var'); // the directory of the archive is new, too
    world.losePower('archive', 'lost');
    const content = world.platform('archive').files.read(`${DIRECTORY}/3-0.rec`);
    expect(content.subarray(0, stream.position).some((byte) => byte !== 0)).toBe(true);
  });

  it('may also be the next one', () => {
    const stage = startFixture();
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    publish(stage, stream, 0.7 * RECORDING.segmentFileLength);
    platform.files.deleteFile(`${DIRECTORY}/3-131072.rec.next`);
    publish(stage, stream, 0.7 * RECORDING.segmentFileLength);
    expect(ofType(stage, 'recordingStopped')).toEqual([]);
    expect(platform.files.list(DIRECTORY)).toContain('3-131072.rec');
  });

  it('is restored, and nothing is lost', () => {
    const stage = startFixture();
    const stream = newStream(stage);
    stage.record(stream, RECORDING);
    const sent = publish(stage, stream, 50_000);
    platform.files.deleteFile(`${DIRECTORY}/3-0.rec`);
    sent.push(...publish(stage, stream, 1000));
    wait(stage, 150);
    sent.push(...publish(stage, stream, 1000));
    expect(stage.recorderReplies).toEqual([
      {
        type: 'recordingWarning',
        warning: { kind: 'segmentRestored', recordingId: 3, segmentFile: `${DIRECTORY}/3-0.rec` },
      },
    ]);
    const replay = stage.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: stream.position });
    const received: SentFrame[] = [];
    do {
      stage.settle();
      received.push(...replay.consume());
    } while (received.length < sent.length);
    expect(received).toEqual(sent);
  });
});

describe('one duty cycle with two streams that have eight blocks waiting', () => {
  const BLOCK_LENGTH = 2048;

  function recordedShares(isRecorderAlone: boolean, clockStepNs: number): number[] {
    const stage = startFixture({ fileIoMaxLength: BLOCK_LENGTH });
    stage.hasRecorderThread = isRecorderAlone;
    const recordings = [1, 2].map((recordingId) => {
      const stream = newStream(stage, recordingId);
      const counter = stage.record(stream, { ...RECORDING, recordingId });
      stream.offerMany(8 * BLOCK_LENGTH, new SeededRandom(1));
      return { stream, counter };
    });
    let nowNs = 0;
    jest.spyOn(platform.clock, 'nanoTime').mockImplementation(() => {
      nowNs += clockStepNs;
      return nowNs;
    });
    stage.doWork();
    return recordings.map(({ stream, counter }) => stage.valueOf(counter) / stream.position);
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
