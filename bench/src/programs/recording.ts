// SPDX-License-Identifier: Apache-2.0
/**
 * Measures an archive as a publisher and a late subscriber see it: publishes until everything is recorded, takes the time from publishing
 * single messages until they are recorded, and replays the recording. Then it compares bursts of offers with and without recording.
 */
import { AeronArchive, REPLAY_ALL_AND_STOP, RecordingPos } from '@aeron/archive';
import {
  type Aeron,
  AtomicBuffer,
  type ExclusivePublication,
  type Image,
  NULL_COUNTER_ID,
  type Subscription,
} from '@aeron/client';
import { connect, FRAGMENT_LIMIT, integer } from './arguments.ts';
import { Latencies } from './latencies.ts';
import { report, turnOfEventLoop } from './window.ts';

const CHANNEL = 'aeron:ipc';
const RECORDED_STREAM_ID = 1001;
const REPLAY_STREAM_ID = 1002;
const PLAIN_BURST_STREAM_ID = 1003;
const RECORDED_BURST_STREAM_ID = 1004;
/** Short terms, so that most bursts meet no page faults. */
const BURST_CHANNEL = 'aeron:ipc?term-length=4m';
const BURST_BYTES = 256 * 1024;
const BURSTS = 600;
const HEADER_LENGTH = 32;
const STEPS_PER_TURN = 10_000;
const NS_PER_MS = 1e6;
const GIVE_UP_MS = 60_000;

const message = AtomicBuffer.allocate(integer('length'));
const count = integer('count');

await using aeron = await connect();
await using archive = await AeronArchive.connect({ aeron });
const publication = await archive.addRecordedExclusivePublication(CHANNEL, RECORDED_STREAM_ID);
const counterId = await findCounter(aeron, publication);
const recordingId = RecordingPos.getRecordingId(aeron.countersReader, counterId);

await record(integer('warmUpCount'));
const recordNs = await record(count);
const delays = await measureDelays(new Latencies(integer('delays')));
publication.close();
await replay();
const replayNs = await replay();
const bursts = await measureBursts(
  await aeron.addExclusivePublication(BURST_CHANNEL, PLAIN_BURST_STREAM_ID),
  await archive.addRecordedExclusivePublication(BURST_CHANNEL, RECORDED_BURST_STREAM_ID),
);
report({ count, recordNs, replayNs, ...bursts, ...delays });

async function findCounter({ countersReader }: Aeron, { sessionId }: ExclusivePublication): Promise<number> {
  const startMs = performance.now();
  for (;;) {
    const id = RecordingPos.findCounterIdBySession(countersReader, sessionId);
    if (id !== NULL_COUNTER_ID) {
      return id;
    }
    checkPatience(startMs);
    await turnOfEventLoop();
  }
}

/** @returns the time until all is recorded, in ns for each message. */
async function record(messages: number): Promise<number> {
  const startMs = performance.now();
  for (let sent = 0; sent < messages; ) {
    sent += offerSome(publication, Math.min(messages - sent, STEPS_PER_TURN));
    checkPatience(startMs);
    await turnOfEventLoop();
  }
  awaitRecorded(publication.position);
  return ((performance.now() - startMs) * NS_PER_MS) / messages;
}

function awaitRecorded(position: number, id = counterId): void {
  const startMs = performance.now();
  for (let step = 1; aeron.countersReader.getCounterValue(id) < position; step++) {
    if (step % STEPS_PER_TURN === 0) {
      checkPatience(startMs);
    }
  }
}

async function measureDelays(latencies: Latencies): Promise<Readonly<Record<string, number>>> {
  for (let i = 0; !latencies.isFull; i++) {
    const startMs = performance.now();
    const position = publication.offer(message, 0, message.capacity);
    if (position > 0) {
      awaitRecorded(position);
      latencies.addMs(performance.now() - startMs);
    }
    if (i % STEPS_PER_TURN === 0) {
      await turnOfEventLoop();
    }
  }
  return latencies.percentiles();
}

/** @returns the time from the request to the end of the stream, in ns for each message. */
async function replay(): Promise<number> {
  let received = 0;
  const startMs = performance.now();
  const { image, subscription } = await archive.replay(recordingId, CHANNEL, REPLAY_STREAM_ID, {
    length: REPLAY_ALL_AND_STOP,
  });
  while (!image.isEndOfStream && !image.isClosed) {
    received += pollSome(image);
    checkPatience(startMs);
    await turnOfEventLoop();
  }
  subscription.close();
  const expected = integer('warmUpCount') + count + integer('delays');
  if (received !== expected) {
    throw new Error(`messages are missing in the replay: received=${received} expected=${expected}`);
  }
  return ((performance.now() - startMs) * NS_PER_MS) / received;
}

/** The publications take turns, so that both meet the same machine. @returns for each the median time of a burst, in ns. */
async function measureBursts(plain: ExclusivePublication, recorded: ExclusivePublication) {
  using plainReader = await aeron.addSubscription(BURST_CHANNEL, plain.streamId);
  using recordedReader = await aeron.addSubscription(BURST_CHANNEL, recorded.streamId);
  const burstCounterId = await findCounter(aeron, recorded);
  const plainNs = new Float64Array(BURSTS);
  const recordedNs = new Float64Array(BURSTS);
  for (let i = 0; i < BURSTS; i++) {
    plainNs[i] = await burst(plain, plainReader);
    recordedNs[i] = await burst(recorded, recordedReader);
    awaitRecorded(recorded.position, burstCounterId);
  }
  return {
    plainBurstNs: plainNs.sort()[BURSTS / 2] as number,
    recordedBurstNs: recordedNs.sort()[BURSTS / 2] as number,
  };
}

/** A subscriber in this thread reads between the bursts. @returns the time that the offers take, in ns. */
async function burst(target: ExclusivePublication, reader: Subscription): Promise<number> {
  const startMs = performance.now();
  while (reader.poll(ignore, BURST_BYTES) > 0 || !reader.isConnected || target.availableWindow < 2 * BURST_BYTES) {
    checkPatience(startMs);
    await turnOfEventLoop();
  }
  const burstStartMs = performance.now();
  offerAll(target, Math.floor(BURST_BYTES / (message.capacity + HEADER_LENGTH)));
  return (performance.now() - burstStartMs) * NS_PER_MS;
}

function offerAll(target: ExclusivePublication, messages: number): void {
  for (let sent = 0; sent < messages; ) {
    sent += offerSome(target, messages - sent);
  }
}

/** The hot loops are plain functions, so that the warm-up optimises them. */
function offerSome(target: ExclusivePublication, attempts: number): number {
  let sent = 0;
  for (let step = 0; step < attempts; step++) {
    sent += target.offer(message, 0, message.capacity) > 0 ? 1 : 0;
  }
  return sent;
}

function pollSome(image: Image): number {
  let received = 0;
  for (let step = 0; step < STEPS_PER_TURN; step++) {
    received += image.poll(ignore, FRAGMENT_LIMIT);
  }
  return received;
}

function ignore(): void {}

function checkPatience(startMs: number): void {
  if (performance.now() - startMs > GIVE_UP_MS) {
    throw new Error(`not finished within ${GIVE_UP_MS} ms`);
  }
}
