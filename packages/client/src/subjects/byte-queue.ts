// SPDX-License-Identifier: Apache-2.0
/** A queue of bytes in one buffer. It needs no object for each message, and retains no memory of other queues. */
import { AtomicBuffer } from '@aeron/core';

const MIN_CAPACITY = 256;
/** An empty queue leaves a longer buffer to the garbage collector, because it may stay empty for good. */
const MAX_IDLE_CAPACITY = 32 * 1024;
const NO_BUFFER = AtomicBuffer.allocate(0);

export class ByteQueue {
  buffer: AtomicBuffer = NO_BUFFER;
  /** The offset of the first byte in `buffer`. */
  start = 0;
  length = 0;
  #spare: WeakRef<AtomicBuffer> | undefined;

  /** Appends bytes that the caller then writes. It may replace `buffer`. @returns their offset. */
  claim(length: number): number {
    if (this.start + this.length + length > this.buffer.capacity) {
      this.#makeRoom(this.length + length);
    }
    this.length += length;
    return this.start + this.length - length;
  }

  append(source: AtomicBuffer, offset: number, length: number): void {
    const target = this.claim(length);
    this.buffer.putBytes(target, source, offset, length);
  }

  appendArray(source: Uint8Array, length: number, offset = 0): void {
    const target = this.claim(length);
    this.buffer.putUint8Array(target, source, offset, length);
  }

  /** Removes bytes from the front. */
  skip(length: number): void {
    this.start += length;
    this.length -= length;
    if (this.length === 0) {
      this.start = 0;
      this.buffer = this.buffer.capacity > MAX_IDLE_CAPACITY ? NO_BUFFER : this.buffer;
    }
  }

  /** Leaves half of the buffer free, so that each byte is moved about once. */
  #makeRoom(length: number): void {
    let target = this.buffer === NO_BUFFER ? (this.#spare?.deref() ?? NO_BUFFER) : this.buffer;
    if (target.capacity < 2 * length) {
      target = new AtomicBuffer(Buffer.allocUnsafeSlow(Math.max(2 * length, MIN_CAPACITY)));
      this.#spare = target.capacity > MAX_IDLE_CAPACITY ? new WeakRef(target) : undefined;
    }
    target.putBytes(0, this.buffer, this.start, this.length);
    this.buffer = target;
    this.start = 0;
  }
}
