// SPDX-License-Identifier: Apache-2.0
/**
 * One part of a message that is offered in several parts. Reusable: `reset` points it to other bytes.
 *
 * @hot
 */
import { checkedPartsLength, checkMessageRange } from '@aeron/codecs/internal';
import type { AtomicBuffer } from '@aeron/core';
import { checkArgument, Expect } from '@aeron/core/internal';

const NO_BYTES = new Uint8Array(0);

/** One part of a message: a range of bytes. @source aeron-client/DirectBufferVector */
export class DirectBufferVector {
  buffer: AtomicBuffer | Uint8Array;
  /** Start of the part in `buffer`, in bytes. */
  offset = 0;
  /** Length of the part in bytes. */
  length = 0;

  /**
   * Creates a part for a range of `buffer`. The range is checked when the message is offered.
   *
   * @param length in bytes; by default up to the end of `buffer`.
   */
  constructor(buffer: AtomicBuffer | Uint8Array = NO_BYTES, offset = 0, length?: number) {
    checkMessageRange(buffer, offset, 0);
    this.buffer = buffer;
    const remainingLength = (buffer instanceof Uint8Array ? buffer.length : buffer.capacity) - offset;
    this.reset(buffer, offset, length === undefined ? remainingLength : length);
  }

  /** @cold The class name, with which `checkDuplicatePackage` detects a second copy of this package. @internal */
  get [Symbol.for('aeron.class')](): string {
    return 'DirectBufferVector';
  }

  /** Points the part to another range, in bytes. The range is checked when the message is offered. */
  reset(buffer: AtomicBuffer | Uint8Array, offset: number, length: number): this {
    checkMessageRange(buffer, offset, length);
    this.buffer = buffer;
    this.offset = offset;
    this.length = length;
    return this;
  }

  /**
   * Checks every part, and returns their total length in bytes.
   *
   * @throws AeronError INVALID_ARGUMENT if a part's range is outside its buffer.
   */
  static validateAndComputeLength(vectors: readonly DirectBufferVector[]): number {
    checkArgument('vectors', vectors, Expect.listOf(Expect.object('a DirectBufferVector', 'buffer')));
    return checkedPartsLength(vectors);
  }
}
