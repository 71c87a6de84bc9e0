// SPDX-License-Identifier: Apache-2.0
/** What a publisher has yet to send to one subscription. */
import { Queue } from '@aeron/core/internal';
import type { ByteQueue } from './byte-queue.ts';
import { Chunk, type MemoryAccount } from './chunk.ts';
import type { LastValue } from './last-values.ts';

const MAX_CHUNK_LENGTH = 32 * 1024;

/** Sends chunks one after another. A subclass chooses the next one. */
export abstract class Outbox {
  /** How much of the next record was sent in parts. */
  partOffset = 0;
  #current: Chunk | undefined;
  /** The offset of the next record in the current chunk. */
  #offset = 0;

  /** The unsent length of the next record; 0 if there is none. */
  get nextLength(): number {
    return ((this.#current ?? this.peek())?.recordLength(this.#offset) ?? 0) - this.partOffset;
  }

  /** Makes the kept values the first records of an empty outbox. */
  abstract start(values: readonly LastValue[]): void;

  /** Moves at least one record to the batch, and at most `maxLength` bytes if that is more than one. */
  moveRecords(batch: ByteQueue, maxLength: number): void {
    const chunk = this.#open();
    const start = this.#offset;
    let end = chunk.length - start <= maxLength ? chunk.length : start + chunk.recordLength(start);
    while (end < chunk.length && end + chunk.recordLength(end) - start <= maxLength) {
      end += chunk.recordLength(end);
    }
    batch.appendArray(chunk.bytes, end - start, start);
    this.#skip(chunk, end - start);
  }

  /** Moves the next bytes of one record to the batch. */
  movePart(batch: ByteQueue, length: number): void {
    const chunk = this.#open();
    batch.appendArray(chunk.bytes, length, this.#offset + this.partOffset);
    this.partOffset += length;
    if (this.nextLength === 0) {
      this.#skip(chunk, this.partOffset);
    }
  }

  /** @returns the number of discarded records. */
  clear(): number {
    let count = 0;
    for (this.partOffset = 0; this.nextLength > 0; count++) {
      this.#skip(this.#open(), this.nextLength);
    }
    return count;
  }

  /** The memory in an account that this outbox holds, alone or with others. */
  costIn(account: MemoryAccount): number {
    const chunks = [this.#current, ...this.waiting()];
    return chunks.reduce((sum, chunk) => sum + (chunk?.account === account ? chunk.cost : 0), 0);
  }

  protected abstract waiting(): Iterable<Chunk | undefined>;
  protected abstract peek(): Chunk | undefined;
  protected abstract take(): Chunk;

  protected release(chunk: Chunk): void {
    chunk.release();
  }

  #open(): Chunk {
    this.#current ??= this.take();
    return this.#current;
  }

  #skip(chunk: Chunk, length: number): void {
    this.partOffset = 0;
    this.#offset += length;
    if (this.#offset === chunk.length) {
      this.#current = undefined;
      this.#offset = 0;
      this.release(chunk);
    }
  }
}

/** Has every message, in order. */
export class OrderedOutbox extends Outbox {
  readonly #subscriber: { queuedBytes: number };
  readonly #account: MemoryAccount;
  readonly #chunks = new Queue<Chunk>();
  /** The unsent chunk that has the newest message. */
  #tail: Chunk | undefined;

  /** @param account is for the messages. The kept values at the start belong to another one. */
  constructor(subscriber: { queuedBytes: number }, account: MemoryAccount) {
    super();
    this.#subscriber = subscriber;
    this.#account = account;
  }

  /**
   * Queues one copy of a record for several outboxes. The records of a chunk all have the same readers, so a slow
   * reader retains no records of others.
   */
  static share(record: ByteQueue, outboxes: readonly OrderedOutbox[]): void {
    const first = outboxes[0] as OrderedOutbox;
    const tail = first.#tail;
    const hasSameReaders = tail?.readerCount === outboxes.length && outboxes.every((each) => each.#tail === tail);
    if (hasSameReaders && tail.length + record.length <= tail.bytes.length) {
      tail.append(record);
      return;
    }
    const recordCount = hasSameReaders ? Math.min(2 * tail.length, MAX_CHUNK_LENGTH) / record.length : 1;
    const chunk = new Chunk(record.length * Math.max(1, Math.floor(recordCount)), first.#account).append(record);
    for (const outbox of outboxes) {
      outbox.#chunks.push(chunk.retain());
      outbox.#tail = chunk;
      outbox.#subscriber.queuedBytes += chunk.cost;
    }
  }

  start(values: readonly LastValue[]): void {
    for (const { chunk } of values) {
      this.#chunks.push(chunk.retain());
    }
  }

  protected waiting(): Iterable<Chunk> {
    return this.#chunks;
  }

  protected peek(): Chunk | undefined {
    return this.#chunks.at(0);
  }

  protected take(): Chunk {
    return this.#chunks.shift() as Chunk;
  }

  protected override release(chunk: Chunk): void {
    this.#subscriber.queuedBytes -= chunk.account === this.#account ? chunk.cost : 0;
    this.#tail = chunk === this.#tail ? undefined : this.#tail;
    chunk.release();
  }
}

/** What a `latest` subscription has yet to get of one subject. The removal follows the value. */
interface Update {
  readonly subject: string;
  value: Chunk | undefined;
  removal: Chunk | undefined;
}

/** Has the newest value of each subject. A subject keeps its place when it changes again, so that none starves. */
export class LatestOutbox extends Outbox {
  readonly #order = new Queue<Update>();
  readonly #updates = new Map<string, Update>();

  /** @returns whether it replaces an earlier value. */
  add(subject: string, chunk: Chunk, isRemoval: boolean): boolean {
    let update = this.#updates.get(subject);
    if (update === undefined) {
      update = { subject, value: undefined, removal: undefined };
      this.#updates.set(subject, update);
      this.#order.push(update);
    }
    const { value, removal } = update;
    removal?.release();
    if (isRemoval) {
      update.removal = chunk.retain();
      return false;
    }
    value?.release();
    update.value = chunk.retain();
    update.removal = undefined;
    return value !== undefined;
  }

  start(values: readonly LastValue[]): void {
    for (const { subject, chunk } of values) {
      this.add(subject, chunk, false);
    }
  }

  protected waiting(): Iterable<Chunk | undefined> {
    return this.#updates.values().flatMap(({ value, removal }) => [value, removal]);
  }

  protected peek(): Chunk | undefined {
    const update = this.#order.at(0);
    return update?.value ?? update?.removal;
  }

  protected take(): Chunk {
    const update = this.#order.at(0) as Update;
    const chunk = this.peek() as Chunk;
    if (update.value === undefined || update.removal === undefined) {
      this.#order.shift();
      this.#updates.delete(update.subject);
    }
    update.value = undefined;
    return chunk;
  }
}
