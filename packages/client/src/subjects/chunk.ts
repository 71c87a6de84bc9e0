// SPDX-License-Identifier: Apache-2.0
/** Records in the memory of a publisher. All subscriptions that wait for them share one copy. */
import type { ByteQueue } from './byte-queue.ts';

/** The objects of a buffer in the heap and in the allocator, and an entry that refers to it. */
const CHUNK_OVERHEAD = 512;

/** The memory that exists only for subscriptions that are behind. */
export interface MemoryAccount {
  bytes: number;
}

export class Chunk {
  readonly bytes: Buffer;
  length = 0;
  /** The number of subscriptions that have yet to get the records. They must not change until it is 0. */
  readerCount = 0;
  readonly account: MemoryAccount;
  #isKept: boolean;

  /** @param isKept whether it is a kept value, which has its own limit. */
  constructor(capacity: number, account: MemoryAccount, isKept = false) {
    this.bytes = Buffer.allocUnsafeSlow(capacity);
    this.account = account;
    this.#isKept = isKept;
  }

  static costOf(capacity: number): number {
    return capacity + CHUNK_OVERHEAD;
  }

  /** What the chunk adds to its account while it has a reader. */
  get cost(): number {
    return this.#isKept ? 0 : Chunk.costOf(this.bytes.length);
  }

  append({ buffer, start, length }: ByteQueue): this {
    buffer.getBytes(start, this.bytes, this.length, length);
    this.length += length;
    return this;
  }

  recordLength(offset: number): number {
    return this.bytes.readUInt32LE(offset);
  }

  retain(): this {
    this.account.bytes += this.readerCount++ === 0 ? this.cost : 0;
    return this;
  }

  release(): void {
    this.account.bytes -= --this.readerCount === 0 ? this.cost : 0;
  }

  /** Call it when a kept value is replaced or removed. */
  unkeep(): void {
    this.#isKept = false;
    this.account.bytes += this.readerCount > 0 ? this.cost : 0;
  }
}
