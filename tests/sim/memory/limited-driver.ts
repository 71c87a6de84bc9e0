// SPDX-License-Identifier: Apache-2.0
/** A driver with its shipped defaults with little shared memory, and a client whose streams check their messages. */
import { Aeron, type Publication, type Subscription } from '@aeron/client';
import { type SimulatedWorld, testLogger, wakeDrivenPlatform } from '@aeron/core/internal-testing';
import { type DriverOptions, MediaDriver } from '@aeron/driver';
import { expectThat } from '../model/expect.ts';

export const MIB = 2 ** 20;
export const HOST = 'machine';
export const DIRECTORY = '/dev/shm/aeron';
const PAGE_LENGTH = 4096;
/** The byte at this offset of a page is never 0 once a message has covered it: it is payload, or a frame's type. */
const PROBE_OFFSET = 6;
const PAYLOAD = new Uint8Array(8 * MIB).fill(1);

/** Without a value, there is no limit, or the file system is large. */
export interface MemorySizes {
  readonly fileSystemMiB?: number | undefined;
  readonly limitMiB?: number | undefined;
}

/** The shared memory that the docs allow a driver with these sizes. */
export function allowedBytesOf({ fileSystemMiB, limitMiB }: MemorySizes): number {
  return Math.min(fileSystemMiB ?? Number.POSITIVE_INFINITY, 0.4 * (limitMiB ?? Number.POSITIVE_INFINITY)) * MIB;
}

class Stream {
  sentLength = 0;
  readLength = 0;
  readonly publication: Publication;
  readonly subscription: Subscription;

  constructor(publication: Publication, subscription: Subscription) {
    this.publication = publication;
    this.subscription = subscription;
  }

  /** Offers up to `count` messages, and stops at back pressure. */
  send(length: number, count = 1): void {
    for (let i = 0; i < count && this.publication.offer(PAYLOAD, 0, length) > 0; i++) {
      this.sentLength += length;
    }
  }

  read(): void {
    this.subscription.poll((buffer, offset, length) => {
      expectThat(buffer.getUint8(offset + length - 1) === 1, () => 'a message was erased before it was read');
      this.readLength += length;
    }, 10_000);
  }
}

export class LimitedDriver {
  readonly streams: Stream[] = [];
  readonly aeron: Aeron;
  readonly errors: readonly Error[];
  readonly #world: SimulatedWorld;
  readonly #driver: MediaDriver;
  #nextStreamId = 1;

  static async launch(world: SimulatedWorld, sizes: MemorySizes, options: DriverOptions = {}): Promise<LimitedDriver> {
    const volume = world.host(HOST).disk.volumeOf(DIRECTORY);
    volume.memoryLimitBytes = sizes.limitMiB && sizes.limitMiB * MIB;
    volume.capacity = sizes.fileSystemMiB === undefined ? volume.capacity : sizes.fileSystemMiB * MIB;
    const errors: Error[] = [];
    const driver = await MediaDriver.launch({
      ...options,
      ...optionsOf(world, errors),
      threadingMode: 'INVOKER',
      logger: testLogger(),
    });
    return new LimitedDriver(world, driver, errors);
  }

  private constructor(world: SimulatedWorld, driver: MediaDriver, errors: Error[]) {
    this.#world = world;
    this.#driver = driver;
    this.errors = errors;
    this.aeron = Aeron.connectNow({ ...optionsOf(world, errors), useConductorAgentInvoker: true });
  }

  /** The shared memory in use. It is found in the pages of the files, and does not rely on the driver's counting. */
  usedBytes(): number {
    const { disk } = this.#world.host(HOST);
    let length = 0;
    for (const path of disk.filesBelow(DIRECTORY)) {
      const { allocated, content } = disk.file('open', path);
      const bytes = (allocated === 0 && content.view(0, content.length)) || [];
      length += allocated;
      for (let offset = PROBE_OFFSET; offset < bytes.length; offset += PAGE_LENGTH) {
        length += bytes[offset] === 0 ? 0 : PAGE_LENGTH;
      }
    }
    return length;
  }

  step(durationMs = 1): void {
    this.#world.step(durationMs * 1e6);
    this.#driver.invoker.invoke();
    this.aeron.conductorAgentInvoker?.invoke();
  }

  until<T>(what: string, probe: () => T | null | false, stepMs = 1): T {
    for (const endNs = this.#world.nowNs + 60e9; ; this.step(stepMs)) {
      const result = probe();
      if (result) {
        return result;
      }
      expectThat(this.#world.nowNs < endNs, () => `waited in vain for ${what}: errors=${this.errors.slice(-3)}`);
    }
  }

  /** @throws RegistrationError if the driver rejects the publication. */
  add(channel: string, subscribed = channel): Stream {
    const { aeron } = this;
    const streamId = this.#nextStreamId++;
    const subscriptionId = aeron.asyncAddSubscription(subscribed, streamId);
    const publicationId = aeron.asyncAddPublication(channel, streamId);
    const subscription = this.until('a subscription', () => aeron.getSubscription(subscriptionId));
    const publication = this.until('a publication', () => aeron.getPublication(publicationId));
    this.until('a connection', () => publication.isConnected && subscription.isConnected);
    const stream = new Stream(publication, subscription);
    this.streams.push(stream);
    return stream;
  }

  /** Sends one message as soon as the stream has the memory for it, and reads it. */
  transferLong(stream: Stream, length: number): void {
    const end = stream.sentLength + length;
    this.until('a long message', () => {
      stream.send(length, stream.sentLength < end ? 1 : 0);
      stream.read();
      return stream.readLength >= end;
    });
  }

  /** Reads what the streams hold, and then `length` more bytes. */
  transfer(streams: readonly Stream[], length: number, stepMs = 1): void {
    const ends = new Map(streams.map((stream) => [stream, stream.sentLength + length]));
    const step = (): boolean => {
      for (const [stream, end] of ends) {
        stream.send(PAGE_LENGTH, Math.min((end - stream.sentLength) / PAGE_LENGTH, 256));
        stream.read();
      }
      return [...ends].every(([stream, end]) => stream.readLength >= end);
    };
    this.until('the messages', step, stepMs);
  }
}

function optionsOf(world: SimulatedWorld, errors: Error[]) {
  const platform = wakeDrivenPlatform(world.platform(HOST), world.seed);
  return { platform, aeronDirectoryName: DIRECTORY, errorHandler: (error: Error) => void errors.push(error) };
}
