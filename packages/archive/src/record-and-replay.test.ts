// SPDX-License-Identifier: Apache-2.0
/** Recorder and replayer together, over real log buffers and real files. */

import { closeSync, mkdtempSync, openSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { nodePlatform } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../tests/support/seed.ts';
import { describeUnless, NOT_POSIX } from '../../../tests/support/skips.ts';
import { StorageFixture, type TestRecording } from './testing/storage-fixture.ts';
import { type SentFrame, TEST_TERM_LENGTH, type TestStream } from './testing/test-stream.ts';

const SEGMENT_LENGTH = 2 * TEST_TERM_LENGTH;
const NO_LIMIT = 2 ** 63;
const RECORDING: TestRecording = {
  recordingId: 3,
  startPosition: 0,
  segmentFileLength: SEGMENT_LENGTH,
  termBufferLength: TEST_TERM_LENGTH,
  initialTermId: 7,
  streamId: 1001,
};

let directory: string;
let fixture: StorageFixture;
const random = new SeededRandom(seedOf(1));

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'aeron-archive-'));
  fixture = new StorageFixture(nodePlatform(), join(directory, 'archive'));
});

afterEach(() => {
  fixture.close();
  rmSync(directory, { recursive: true });
});

function newPublisher(position = 0): TestStream {
  return fixture.newStream({ logFile: join(directory, 'publication.logbuffer'), sessionId: 101, position });
}

/** Publishes about `length` bytes while they are recorded. */
function publish(stream: TestStream, length: number): SentFrame[] {
  const frames: SentFrame[] = [];
  const end = stream.position + length;
  while (stream.position < end) {
    frames.push(...stream.offerMany(end - stream.position, random));
    fixture.settle();
    stream.doDriverWork();
  }
  return frames;
}

/** Reads everything that a replay sends until nothing more comes. */
function receive(replay: TestStream): SentFrame[] {
  const frames: SentFrame[] = [];
  for (;;) {
    fixture.settle();
    const received = replay.consume();
    if (received.length === 0) {
      return frames;
    }
    frames.push(...received);
  }
}

function stopRecording(): void {
  fixture.sendToRecorder({ type: 'stopRecording', recordingId: RECORDING.recordingId });
  fixture.settle();
}

describeUnless(NOT_POSIX)('a recording', () => {
  it('is replayed frame by frame, over several segments', () => {
    const publisher = newPublisher();
    const recordingPosition = fixture.record(publisher, RECORDING);
    const sent = publish(publisher, 5 * SEGMENT_LENGTH);
    const stopPosition = publisher.position;
    expect(fixture.valueOf(recordingPosition)).toBe(stopPosition);
    stopRecording();
    expect(fixture.recorderReplies).toEqual([
      { type: 'recordingStopped', recordingId: 3, position: stopPosition, lastWriteNs: expect.any(Number) },
    ]);

    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: stopPosition });
    expect(receive(replay)).toEqual(sent);
    expect(fixture.replayerReplies).toEqual([
      { type: 'replayStarted', replaySessionId: 1n },
      { type: 'replayEnded', replaySessionId: 1n, position: stopPosition, isComplete: true },
    ]);
    expect(readdirSync(fixture.archiveDirectory)).toHaveLength(6);
  });

  it('may start anywhere in a stream, and be extended by another publisher', () => {
    const startPosition = 2 ** 41 + 3 * TEST_TERM_LENGTH + 4096;
    const recording = { ...RECORDING, startPosition };
    const first = newPublisher(startPosition);
    fixture.record(first, recording);
    const sent = publish(first, SEGMENT_LENGTH);
    stopRecording();
    const second = fixture.newStream({
      logFile: join(directory, 'second.logbuffer'),
      sessionId: 102,
      position: first.position,
    });
    fixture.record(second, recording);
    sent.push(...publish(second, SEGMENT_LENGTH));
    stopRecording();

    const replay = { replaySessionId: 1n, position: startPosition, limit: second.position };
    expect(receive(fixture.replay(recording, replay))).toEqual(sent);
  });

  it('keeps long padding, which takes no space in its file', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    const sent = [...publisher.offer(100), ...publisher.pad(8 * 1024), ...publisher.offer(200)];
    fixture.settle();
    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: publisher.position });
    expect(receive(replay)).toEqual(sent);
  });

  it('ends with its stream', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    publish(publisher, 1000);
    expect(fixture.recorderReplies).toEqual([]);
    publisher.endStream();
    fixture.settle();
    expect(fixture.recorderReplies).toEqual([
      { type: 'recordingStopped', recordingId: 3, position: publisher.position, lastWriteNs: expect.any(Number) },
    ]);
  });

  it('ends when its image is gone, and leaves the counter to its next owner', async () => {
    const publisher = newPublisher();
    const recordingPosition = fixture.record(publisher, RECORDING);
    publish(publisher, 1000);
    await setTimeout(2); // a driver waits a second before it reuses an id, and the recorder checks every 100 µs
    const { counterId } = publisher.subscriberPosition;
    fixture.counters.setCounterRegistrationId(counterId, 42);
    fixture.counters.setCounterValue(counterId, 77);
    publisher.offer(100);
    fixture.settle();
    expect(fixture.counters.getCounterValue(counterId)).toBe(77);
    expect(fixture.recorderReplies).toEqual([
      {
        type: 'recordingStopped',
        recordingId: 3,
        position: fixture.valueOf(recordingPosition),
        lastWriteNs: expect.any(Number),
      },
    ]);
  });

  it('never overwrites a segment that an unknown recording left', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    publish(publisher, 1000);
    stopRecording();
    const unknownPeer = fixture.newStream({ logFile: join(directory, 'outsider.logbuffer'), sessionId: 103 });
    fixture.record(unknownPeer, RECORDING);
    fixture.settle();
    expect(fixture.recorderReplies.at(-1)).toMatchObject({
      position: 0,
      error: { code: 'GENERIC', message: expect.stringContaining('already exists and is not empty') },
    });
  });
});

describeUnless(NOT_POSIX)('a recording with checksums', () => {
  const checksums = { recordChecksum: 'CRC-32C', replayChecksum: 'CRC-32C' } as const;
  const replayAll = (limit: number) => fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit });

  beforeEach(() => {
    fixture = new StorageFixture(nodePlatform(), join(directory, 'archive'), checksums);
  });

  it('is replayed as it was sent', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    const sent = publish(publisher, SEGMENT_LENGTH);
    expect(receive(replayAll(publisher.position))).toEqual(sent);
  });

  it('is replayed up to the first changed byte', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    const sent = publish(publisher, 20_000);
    const victim = sent.find(({ position, payload }) => position > 10_000 && payload.length > 0) as SentFrame;
    const file = openSync(join(fixture.archiveDirectory, '3-0.rec'), 'r+');
    writeSync(file, 'X', victim.position + 32);
    closeSync(file);
    const received = receive(replayAll(publisher.position));
    expect(received).toEqual(sent.slice(0, received.length));
    expect(fixture.replayerReplies.at(-1)).toMatchObject({
      isComplete: false,
      error: { message: expect.stringContaining(`CRC checksum mismatch at position=${victim.position}`) },
    });
  });
});

describeUnless(NOT_POSIX)('a replay', () => {
  it.each([4096, 2 ** 31 - 1])('fails at a frame whose length was corrupted to %i', (frameLength) => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    publisher.offer(1000);
    fixture.settle();
    const file = openSync(join(fixture.archiveDirectory, '3-0.rec'), 'r+');
    writeSync(file, Int32Array.of(frameLength), 0, 4, 0);
    closeSync(file);
    expect(receive(fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: publisher.position }))).toEqual(
      [],
    );
    expect(fixture.replayerReplies.at(-1)).toMatchObject({
      error: { message: expect.stringContaining('invalid frame length at position=0') },
    });
  });

  it('follows a live recording until that ends', () => {
    const publisher = newPublisher();
    const readLimit = fixture.record(publisher, RECORDING);
    const sent = publish(publisher, SEGMENT_LENGTH);
    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: NO_LIMIT, readLimit });
    const received = receive(replay);
    sent.push(...publish(publisher, SEGMENT_LENGTH));
    received.push(...receive(replay));
    expect(received).toEqual(sent);
    expect(fixture.replayerReplies).toHaveLength(1);
    const stopPosition = publisher.position;
    fixture.sendToReplayer({ type: 'recordingEnded', recordingPosition: readLimit, stopPosition });
    fixture.settle();
    expect(fixture.replayerReplies.at(-1)).toMatchObject({ position: stopPosition, isComplete: true });
  });

  it('ends at the last value of a counter that was closed', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    const sent = publish(publisher, 10_000);
    const bound = sent[5]?.position ?? 0;
    const readLimit = fixture.newCounter(bound);
    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: NO_LIMIT, readLimit });
    expect(receive(replay)).toEqual(sent.slice(0, 5));
    fixture.counters.free(readLimit.counterId);
    fixture.settle();
    expect(fixture.replayerReplies.at(-1)).toMatchObject({ type: 'replayEnded', position: bound, isComplete: true });
  });

  it('sends a frame whole that starts before the limit', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    const sent = [...publisher.offer(1000), ...publisher.offer(1000), ...publisher.offer(1000)];
    fixture.settle();
    const limit = (sent[1]?.position ?? 0) + 32;
    const replay = { replaySessionId: 1n, position: 0, limit, readLimit: publisher.position };
    expect(receive(fixture.replay(RECORDING, replay))).toEqual(sent.slice(0, 2));
  });

  it('rejects a position inside a frame before the client is notified that it started', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    publisher.offer(1000);
    fixture.settle();
    fixture.replay(RECORDING, { replaySessionId: 1n, position: 64, limit: publisher.position });
    fixture.settle();
    expect(fixture.replayerReplies).toEqual([
      {
        type: 'replayEnded',
        replaySessionId: 1n,
        position: 64,
        isComplete: false,
        error: {
          code: 'INVALID_POSITION',
          message: expect.stringContaining('valid frame: the nearest valid positions are 0 and 1056,'),
        },
      },
    ]);
  });

  it('is incomplete when its subscriber leaves', () => {
    const publisher = newPublisher();
    fixture.record(publisher, RECORDING);
    publish(publisher, SEGMENT_LENGTH);
    const replay = fixture.replay(RECORDING, { replaySessionId: 1n, position: 0, limit: publisher.position });
    fixture.settle();
    const { position } = replay.consume().at(-1) ?? { position: 0 };
    replay.isConnected = false;
    fixture.settle();
    expect(fixture.replayerReplies.at(-1)).toMatchObject({ type: 'replayEnded', isComplete: false });
    expect(position).toBeLessThan(publisher.position);
  });
});
