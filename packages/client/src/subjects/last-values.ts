// SPDX-License-Identifier: Apache-2.0
/** The newest record of each subject, for a publisher with `keepLast`. */
import { AeronError } from '@aeron/core';
import { withFields } from '@aeron/core/internal';
import type { ByteQueue } from './byte-queue.ts';
import { Chunk, type MemoryAccount } from './chunk.ts';
import { RECORD_HEADER_LENGTH, subjectLength } from './frames.ts';
import { SubjectTree } from './subject-tree.ts';

/** The memory of a node in the tree, with its token and its map of children. */
const NODE_COST = 256;

export interface LastValue {
  readonly subject: string;
  chunk: Chunk;
  /** Orders the values by their last change. */
  sequence: number;
}

export class LastValues {
  /** The values that are not kept, or no longer, but that a subscription has yet to get. */
  readonly unkept: MemoryAccount = { bytes: 0 };
  readonly #maxBytes: number;
  readonly #values = new Map<string, LastValue>();
  readonly #tree = new SubjectTree<LastValue>();
  #bytes = 0;
  #sequence = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get count(): number {
    return this.#values.size;
  }

  /** @throws AeronError INSUFFICIENT_CAPACITY, and then changes nothing. */
  set(subject: string, record: ByteQueue): Chunk {
    const value = this.#values.get(subject) ?? this.#add(record);
    const { chunk } = value;
    const capacity = chunk.bytes.length;
    if (chunk.readerCount > 0 || record.length > capacity || record.length < capacity * 0.75) {
      this.#reserve(subject, record.length - capacity);
      chunk.unkeep();
      value.chunk = new Chunk(record.length, this.unkept, true);
    }
    value.sequence = ++this.#sequence;
    value.chunk.length = 0;
    return value.chunk.append(record);
  }

  delete(subject: string): void {
    const value = this.#values.get(subject);
    if (value !== undefined) {
      this.#values.delete(subject);
      this.#bytes -= costOf(value, this.#tree.delete(subject, value));
      value.chunk.unkeep();
    }
  }

  /** The values that match a pattern, in the order in which they were published. */
  matching(pattern: string): LastValue[] {
    const found: LastValue[] = [];
    this.#tree.matchSubjects(pattern.split('.'), found);
    return found.sort((a, b) => a.sequence - b.sequence);
  }

  #add({ buffer, start, length }: ByteQueue): LastValue {
    // The caller's string may be a slice that retains a much longer one.
    const subject = buffer.getUtf8(start + RECORD_HEADER_LENGTH, subjectLength(buffer, start));
    const value = { subject, chunk: new Chunk(length, this.unkept, true), sequence: 0 };
    try {
      this.#reserve(subject, costOf(value, this.#tree.add(subject, value)));
    } catch (error) {
      this.#tree.delete(subject, value);
      throw error;
    }
    this.#values.set(subject, value);
    return value;
  }

  #reserve(subject: string, bytes: number): void {
    if (this.#bytes + bytes > this.#maxBytes) {
      throw new AeronError(
        'INSUFFICIENT_CAPACITY',
        withFields`the kept values have reached their limit: subject=${subject} keptSubjects=${this.count} maxKeptBytes=${this.#maxBytes}. Remove the subjects that have ended, or raise maxKeptBytes`,
      );
    }
    this.#bytes += bytes;
  }
}

function costOf({ subject, chunk }: LastValue, nodeCount: number): number {
  return Chunk.costOf(chunk.bytes.length) + 2 * subject.length + nodeCount * NODE_COST;
}
