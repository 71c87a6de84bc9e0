// SPDX-License-Identifier: Apache-2.0
/** Measures an archive as a publisher and a late subscriber see it. */
import { type AeronArchive, RecordingPos } from '@aeron/archive/low-level';
import { type Aeron, AtomicBuffer, type ExclusivePublication, type Image, type Subscription } from '@aeron/client';
import { NULL_COUNTER_ID } from '@aeron/client/low-level';
import { FRAGMENT_LIMIT } from './arguments.ts';
import { Latencies } from './latencies.ts';
import { YIELD_INTERVAL_MS, yieldToEventLoop } from './window.ts';

const CHANNEL = 'aeron:ipc';
/** Short terms, so that most bursts cause no page faults. */
const BURST_CHANNEL = 'aeron:ipc?term-length=4m';
const BURST_BYTES = 256 * 1024;
const BURSTS = 600;
const HEADER_LENGTH = 32;
const STEPS_PER_YIELD = 10_000;
const NS_PER_MS = 1e6;
const TIMEOUT_MS = 60_000;

let lastStreamId = 1000;

interface RecordedStream {
  readonly publication: ExclusivePublication;
  /** Of the recording position. */
  readonly counterId: number;
}

export class ArchiveProbe {
  readonly #recordingId: number;
  readonly #aeron: Aeron;
  readonly #archive: AeronArchive;
  readonly #message: AtomicBuffer;
  readonly #stream: RecordedStream;

  /** Starts a recording for messages of `length` bytes. */
  static async start(aeron: Aeron, archive: AeronArchive, length: number): Promise<ArchiveProbe> {
    return new ArchiveProbe(aeron, archive, length, await addRecordedStream(aeron, archive, CHANNEL));
  }

  private constructor(aeron: Aeron, archive: AeronArchive, length: number, stream: RecordedStream) {
    this.#recordingId = RecordingPos.getRecordingId(aeron.countersReader, stream.counterId);
    this.#aeron = aeron;
    this.#archive = archive;
    this.#message = AtomicBuffer.allocate(length);
    this.#stream = stream;
  }

  get publication(): ExclusivePublication {
    return this.#stream.publication;
  }

  /** @returns the time until all is recorded, in ns for each message. */
  async record(count: number): Promise<number> {
    const startMs = performance.now();
    for (let sent = 0; sent < count;) {
      sent += offerSome(this.publication, this.#message, Math.min(count - sent, STEPS_PER_YIELD));
      await pause(startMs, 'room to publish');
    }
    this.#awaitRecorded(this.publication.position, this.#stream.counterId);
    return ((performance.now() - startMs) * NS_PER_MS) / count;
  }

  /** Publishes one message at a time. @returns percentiles of the time until it is recorded, in ns. */
  async measureDelays(count: number): Promise<Readonly<Record<string, number>>> {
    const latencies = new Latencies(count);
    while (!latencies.isFull) {
      this.#measureSomeDelays(latencies);
      await yieldToEventLoop();
    }
    return latencies.percentiles();
  }

  /** @returns the time from the request to the end of the stream, in ns for each message. */
  async replay(length: number, expectedCount: number): Promise<number> {
    let received = 0;
    const startMs = performance.now();
    const { image, subscription } = await this.#archive.replay(this.#recordingId, CHANNEL, ++lastStreamId, { length });
    while (!image.isEndOfStream && !image.isClosed) {
      received += pollSome(image);
      await pause(startMs, 'the end of the replay');
    }
    subscription.close();
    if (received !== expectedCount) {
      throw new Error(`messages are missing in the replay: received=${received} expected=${expectedCount}`);
    }
    return ((performance.now() - startMs) * NS_PER_MS) / received;
  }

  /**
   * An unrecorded and a recorded publication alternate. @returns the median time of a burst of offers for each, in ns.
   */
  async measureBursts(): Promise<{ plainBurstNs: number; recordedBurstNs: number }> {
    const aeron = this.#aeron;
    const { publication, counterId } = await addRecordedStream(aeron, this.#archive, BURST_CHANNEL);
    using recorded = publication;
    using plain = await aeron.addExclusivePublication(BURST_CHANNEL, ++lastStreamId);
    using plainReader = await aeron.addSubscription(BURST_CHANNEL, plain.streamId);
    using recordedReader = await aeron.addSubscription(BURST_CHANNEL, recorded.streamId);
    const plainNs = new Float64Array(BURSTS);
    const recordedNs = new Float64Array(BURSTS);
    for (let i = 0; i < BURSTS; i++) {
      plainNs[i] = await burst(plain, plainReader, this.#message);
      recordedNs[i] = await burst(recorded, recordedReader, this.#message);
      this.#awaitRecorded(recorded.position, counterId);
    }
    return {
      plainBurstNs: plainNs.sort()[BURSTS / 2] as number,
      recordedBurstNs: recordedNs.sort()[BURSTS / 2] as number,
    };
  }

  #measureSomeDelays(latencies: Latencies): void {
    const { publication, counterId } = this.#stream;
    const yieldAtMs = performance.now() + YIELD_INTERVAL_MS;
    while (!latencies.isFull && performance.now() < yieldAtMs) {
      const startMs = performance.now();
      const position = publication.offer(this.#message, 0, this.#message.capacity);
      if (position > 0) {
        this.#awaitRecorded(position, counterId);
        latencies.addMs(performance.now() - startMs);
      }
    }
  }

  #awaitRecorded(position: number, counterId: number): void {
    const counters = this.#aeron.countersReader;
    const startMs = performance.now();
    for (let step = 1; counters.getCounterValue(counterId) < position; step++) {
      if (step % STEPS_PER_YIELD === 0) {
        checkTimeout(startMs, 'the recording position');
      }
    }
  }
}

async function addRecordedStream(aeron: Aeron, archive: AeronArchive, channel: string): Promise<RecordedStream> {
  const publication = await archive.addRecordedExclusivePublication(channel, ++lastStreamId);
  const startMs = performance.now();
  for (;;) {
    const counterId = RecordingPos.findCounterIdBySession(aeron.countersReader, publication.sessionId);
    if (counterId !== NULL_COUNTER_ID) {
      return { publication, counterId };
    }
    await pause(startMs, 'the start of the recording');
  }
}

/** A subscriber in this thread reads between the bursts. @returns the time that the offers take, in ns. */
async function burst(target: ExclusivePublication, reader: Subscription, message: AtomicBuffer): Promise<number> {
  const startMs = performance.now();
  while (reader.poll(ignore, BURST_BYTES) > 0 || !reader.isConnected || target.availableWindow < 2 * BURST_BYTES) {
    await pause(startMs, 'room for a burst');
  }
  const burstStartMs = performance.now();
  for (let remaining = Math.floor(BURST_BYTES / (message.capacity + HEADER_LENGTH)); remaining > 0;) {
    remaining -= offerSome(target, message, remaining);
  }
  return (performance.now() - burstStartMs) * NS_PER_MS;
}

/** The hot loops are plain functions, so that the warm-up optimises them. */
function offerSome(target: ExclusivePublication, message: AtomicBuffer, attempts: number): number {
  let sent = 0;
  for (let step = 0; step < attempts; step++) {
    sent += target.offer(message, 0, message.capacity) > 0 ? 1 : 0;
  }
  return sent;
}

function pollSome(image: Image): number {
  let received = 0;
  for (let step = 0; step < STEPS_PER_YIELD; step++) {
    received += image.poll(ignore, FRAGMENT_LIMIT);
  }
  return received;
}

function ignore(): void {}

function pause(startMs: number, awaited: string): Promise<void> {
  checkTimeout(startMs, awaited);
  return yieldToEventLoop();
}

function checkTimeout(startMs: number, awaited: string): void {
  if (performance.now() - startMs > TIMEOUT_MS) {
    throw new Error(`timeout while waiting for ${awaited}: timeoutMs=${TIMEOUT_MS}`);
  }
}
