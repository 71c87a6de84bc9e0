// SPDX-License-Identifier: Apache-2.0
/** Applies operations to one stream of a simulated driver, and compares what its readers get with the contract. */
import { ArchiveFixture } from '@aeron/archive/testing/archive-fixture';
import { Aeron, type Message, type MessageIterator, type Publication, type Subscription } from '@aeron/client';
import { SimulatedWorld } from '@aeron/core/internal-testing';

const UDP = 'aeron:udp?endpoint=localhost:9000|term-length=64k';
export const MEDIA = {
  ipc: { publisher: 'aeron:ipc?term-length=64k', reader: 'aeron:ipc?alias=reader' },
  spy: { publisher: `${UDP}|ssc=true`, reader: `aeron-spy:${UDP}` },
  udp: { publisher: UDP, reader: UDP },
};

export type Operation =
  | { kind: 'publish'; count: number; length: number }
  | { kind: 'join'; isLatest: boolean; copy: boolean }
  | { kind: 'read'; reader: number; count: number }
  | { kind: 'leave'; reader: number }
  | { kind: 'pause'; durationMs: number }
  | { kind: 'restart'; isKilled: boolean };

interface Publisher {
  readonly publication: Publication;
  readonly kill: () => void;
  /** The length of each message. Its index is the message's number. */
  readonly lengths: number[];
  acceptedCount: number;
  /** The number after the furthest message that any reader has got. */
  readCount: number;
  /** How much of the stream had reached the readers' driver when the successor started. The rest overlaps with that. */
  arrivedPosition: number;
}

interface Reader {
  readonly subscription: Subscription;
  readonly messages: MessageIterator;
  readonly isLatest: boolean;
  /** For each publisher: the lowest number that may come next, and whether it is the only one. */
  readonly next: Map<Publisher, { number: number; isExact: boolean }>;
  /** The publishers that have a message which the reader must get, because it was connected at the call. */
  readonly owed: Map<Publisher, number>;
  newestPublisherIndex: number;
  isWaiting: boolean;
}

export class StreamRun {
  readonly violations = new Set<string>();
  readonly #fixture: ArchiveFixture;
  readonly #channels: { publisher: string; reader: string };
  readonly #publishers: Publisher[] = [];
  readonly #readers: Reader[] = [];
  /** Every message is written into this buffer. */
  readonly #scratch = Buffer.alloc(8000);
  #aeron!: Aeron;

  constructor(media: keyof typeof MEDIA, seed: number) {
    this.#channels = MEDIA[media];
    this.#fixture = new ArchiveFixture(new SimulatedWorld(seed), { counterValuesBufferLength: '1m' });
  }

  async run(operations: readonly Operation[]): Promise<void> {
    await this.#fixture.startDriver();
    this.#aeron = this.#fixture.connect();
    await this.#startPublisher();
    for (const operation of operations) {
      await this.#apply(operation);
    }
    for (let round = 0, hasRead = true; hasRead || round < 3; round++) {
      hasRead = false;
      for (const reader of this.#readers) {
        hasRead = (await this.#read(reader, 1000)) > 0 || hasRead;
      }
      await this.#fixture.advance(200, 20);
    }
    for (const { owed, next, isLatest } of this.#readers) {
      for (const [publisher, count] of owed) {
        const { number = 0, isExact = false } = next.get(publisher) ?? {};
        const isMissing = count <= publisher.acceptedCount && (number < publisher.acceptedCount || !isExact);
        this.#check(!isMissing, isLatest ? 'latest missed the last value' : 'the last messages are missing');
      }
    }
  }

  async #apply(operation: Operation): Promise<void> {
    const reader = 'reader' in operation ? this.#readers[operation.reader % this.#readers.length] : undefined;
    if (operation.kind === 'publish') {
      for (let i = 0; i < operation.count; i++) {
        this.#publish(operation.length);
      }
      await this.#fixture.advance(5);
    } else if (operation.kind === 'join') {
      await this.#join(operation.isLatest, operation.copy);
    } else if (operation.kind === 'pause') {
      await this.#fixture.advance(operation.durationMs, operation.durationMs / 60);
    } else if (operation.kind === 'restart') {
      const old = this.#publishers.at(-1) as Publisher;
      await this.#fixture.advance(20);
      operation.isKilled ? old.kill() : old.publication.close();
      await this.#startPublisher();
      old.arrivedPosition = this.#arrivedPositionOf(old);
    } else if (reader !== undefined && operation.kind === 'read') {
      await this.#read(reader, operation.count);
    } else if (reader !== undefined) {
      reader.subscription.close();
      this.#readers.splice(this.#readers.indexOf(reader), 1);
      await this.#fixture.advance(3);
    }
  }

  async #startPublisher(): Promise<void> {
    const fixture = this.#fixture;
    const platform = fixture.platform();
    const { aeronDirectoryName } = fixture.driver;
    const options = { aeronDirectoryName, platform, useConductorAgentInvoker: true, errorHandler: () => undefined };
    const aeron = Aeron.connectNow(options);
    let isAlive = true;
    fixture.invoke({ invoke: () => (isAlive ? (aeron.conductorAgentInvoker?.invoke() ?? 0) : 0) });
    const kill = (): void => {
      isAlive = false;
      platform.crash();
    };
    const publication = await fixture.settle(aeron.addExclusivePublication(this.#channels.publisher, 1));
    this.#publishers.push({ publication, kill, lengths: [], acceptedCount: 0, readCount: 0, arrivedPosition: 0 });
    await fixture.advance(30, 3);
  }

  /** Over UDP, a closed publication still sends what a slow reader has held back. Nothing orders two senders. */
  #arrivedPositionOf({ publication }: Publisher): number {
    let position = this.#channels === MEDIA.udp ? 0 : Number.POSITIVE_INFINITY;
    this.#aeron.countersReader.forEach((value, _counterId, label) => {
      const [name, , sessionId] = label.split(' ');
      position = name === 'rcv-pos:' && Number(sessionId) === publication.sessionId ? value : position;
    });
    return position;
  }

  #publish(length: number): void {
    const publisher = this.#publishers.at(-1) as Publisher;
    const number = publisher.lengths.push(length) - 1;
    const bytes = messageBytes(this.#scratch, this.#publishers.length - 1, number, length);
    publisher.publication.offerAsync(number % 3 === 0 ? [bytes.subarray(0, 4), bytes.subarray(4)] : bytes).then(
      () => publisher.acceptedCount++,
      () => undefined,
    );
    bytes.fill(0xff);
    for (const { subscription, owed } of this.#readers) {
      if (!owed.has(publisher) && subscription.imageBySessionId(publisher.publication.sessionId) !== undefined) {
        owed.set(publisher, number + 1);
      }
    }
  }

  /** A reader starts no earlier than the slowest present one. Without one, it starts after all that was read. */
  async #join(isLatest: boolean, copy: boolean): Promise<void> {
    const next: Reader['next'] = new Map();
    for (const publisher of this.#publishers) {
      const present = this.#readers.map((reader) => Math.max((reader.next.get(publisher)?.number ?? 0) - 1, 0));
      next.set(publisher, { number: Math.min(publisher.readCount, ...present), isExact: false });
    }
    const channel = `${this.#channels.reader}|latest=${isLatest}`;
    const subscription = await this.#fixture.settle(this.#aeron.addSubscription(channel, 1));
    const messages = subscription.messages({ copy });
    const state = { owed: new Map(), newestPublisherIndex: 0, isWaiting: false };
    this.#readers.push({ subscription, messages, isLatest, next, ...state });
    await this.#fixture.advance(30, 3);
  }

  /** @returns how many messages arrived. A step that finds none stays pending, as in a loop. */
  async #read(reader: Reader, count: number): Promise<number> {
    let readCount = 0;
    for (let i = 0; i < count && !reader.isWaiting; i++) {
      reader.isWaiting = true;
      reader.messages.next().then(
        ({ value }) => {
          reader.isWaiting = value === undefined;
          readCount++;
          value && this.#onMessage(reader, value);
        },
        (error) => this.violations.add(`a reader failed with ${error.code}`),
      );
      await Promise.resolve();
      for (let tick = 0; tick < 3 && reader.isWaiting; tick++) {
        await this.#fixture.tick();
      }
    }
    return readCount;
  }

  #onMessage(reader: Reader, { data, position }: Message): void {
    const [index, number] = [data.readInt32LE(0), data.readInt32LE(4)];
    const publisher = this.#publishers[index];
    const length = publisher?.lengths[number];
    if (!publisher || !length || !data.equals(messageBytes(Buffer.alloc(length), index, number, length))) {
      this.violations.add('the bytes are not those of the call');
      return;
    }
    const next = reader.next.get(publisher) ?? { number: 0, isExact: false };
    this.#check(number >= next.number, 'a message was delivered again');
    this.#check(reader.isLatest || !next.isExact || number <= next.number, 'a message was skipped');
    const isReplaced = index < reader.newestPublisherIndex && position <= publisher.arrivedPosition;
    this.#check(!reader.isLatest || !isReplaced, 'latest went back to an ended publisher');
    reader.next.set(publisher, { number: number + 1, isExact: true });
    reader.newestPublisherIndex = Math.max(reader.newestPublisherIndex, index);
    publisher.readCount = Math.max(publisher.readCount, number + 1);
  }

  #check(isTrue: boolean, violation: string): void {
    if (!isTrue) {
      this.violations.add(violation);
    }
  }
}

function messageBytes(buffer: Buffer, publisherIndex: number, number: number, length: number): Buffer {
  const bytes = buffer.subarray(0, length).fill(number % 251);
  bytes.writeInt32LE(publisherIndex, 0);
  bytes.writeInt32LE(number, 4);
  return bytes;
}
