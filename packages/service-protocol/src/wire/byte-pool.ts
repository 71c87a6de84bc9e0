// SPDX-License-Identifier: Apache-2.0
/**
 * Reuses the memory of large messages. V8 counts each new ArrayBuffer towards its next full collection, even one that
 * dies young. Without reuse, those collections take more than half of the time of a client that publishes.
 */
import type { Bytes } from '@aeron/base/internal';
import { BYTES } from './bytes.ts';

/** Smaller byte arrays share their ArrayBuffers already, through Node's pool. */
const MIN_POOLED_LENGTH = 4096;
/** The maximum size of the free pool, for all clients of a thread together. */
const MAX_FREE_LENGTH = 4 * 1024 ** 2;

/** The free buffers, by capacity. */
const free = new Map<number, ArrayBufferLike[]>();
let freeLength = 0;

/** Rounds a length up by less than a quarter, so that similar lengths can use the same memory. */
function capacityOf(length: number): number {
  const step = 1 << (29 - Math.clz32(length));
  return Math.ceil(length / step) * step;
}

/** @returns bytes with arbitrary contents. They need not be recycled. */
export function allocateBytes(length: number): Bytes {
  if (length < MIN_POOLED_LENGTH) {
    return BYTES.allocUnsafe(length);
  }
  const capacity = capacityOf(length);
  const memory = free.get(capacity)?.pop();
  if (memory !== undefined) {
    freeLength -= capacity;
  } else if (freeLength + capacity > MAX_FREE_LENGTH) {
    // The pool is full of lengths that are no longer requested.
    free.clear();
    freeLength = 0;
  }
  return BYTES.from(memory ?? new ArrayBuffer(capacity), 0, length);
}

/** @param bytes a result of `allocateBytes`. Nothing may use it, or a view of it, afterwards. */
export function recycleBytes(bytes: Bytes): void {
  if (bytes.length < MIN_POOLED_LENGTH) {
    return;
  }
  const capacity = capacityOf(bytes.length);
  if (freeLength + capacity <= MAX_FREE_LENGTH) {
    const memories = free.get(capacity) ?? [];
    memories.push(bytes.buffer);
    free.set(capacity, memories);
    freeLength += capacity;
  }
}

/** @returns a copy that can be recycled. */
export function recyclableCopyOf(bytes: Uint8Array): Bytes {
  const copy = allocateBytes(bytes.length);
  copy.set(bytes);
  return copy;
}
