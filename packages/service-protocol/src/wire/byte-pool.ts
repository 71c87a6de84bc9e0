// SPDX-License-Identifier: Apache-2.0
/**
 * Reuses the buffers of large messages. Each new ArrayBuffer brings V8's next full garbage collection closer, even if
 * it is short-lived. Without reuse, a publishing client spends more than half of its time in those collections.
 */
import type { Bytes } from '@aeron/base/internal';
import { BYTES } from './bytes.ts';

/** Smaller byte arrays already share ArrayBuffers through Node's buffer pool. */
const MIN_POOLED_LENGTH = 4096;
/** The maximum total size of the free buffers. All clients of a thread share the pool. */
const MAX_POOL_BYTES = 4 * 1024 ** 2;

/** The free buffers, by capacity. */
const freeBuffers = new Map<number, ArrayBufferLike[]>();
let pooledBytes = 0;

/** Rounds a length up to its size class, so that similar lengths can reuse a buffer. This adds less than 25 %. */
function sizeClassOf(length: number): number {
  const step = 1 << (29 - Math.clz32(length));
  return Math.ceil(length / step) * step;
}

/** Allocates uninitialised bytes, from the pool if possible. Recycling them is optional. */
export function allocateBytes(length: number): Bytes {
  if (length < MIN_POOLED_LENGTH) {
    return BYTES.allocUnsafe(length);
  }
  const capacity = sizeClassOf(length);
  const memory = freeBuffers.get(capacity)?.pop();
  if (memory !== undefined) {
    pooledBytes -= capacity;
  } else if (pooledBytes + capacity > MAX_POOL_BYTES) {
    // Empty the pool, because it is full of size classes that are no longer requested.
    freeBuffers.clear();
    pooledBytes = 0;
  }
  return BYTES.from(memory ?? new ArrayBuffer(capacity), 0, length);
}

/** Returns a result of `allocateBytes` to the pool. Neither it nor any view of it may be used afterwards. */
export function recycleBytes(bytes: Bytes): void {
  if (bytes.length < MIN_POOLED_LENGTH) {
    return;
  }
  const capacity = sizeClassOf(bytes.length);
  if (pooledBytes + capacity <= MAX_POOL_BYTES) {
    const buffers = freeBuffers.get(capacity) ?? [];
    buffers.push(bytes.buffer);
    freeBuffers.set(capacity, buffers);
    pooledBytes += capacity;
  }
}

/** Copies the bytes into a buffer that `recycleBytes` accepts. */
export function recyclableCopyOf(bytes: Uint8Array): Bytes {
  const copy = allocateBytes(bytes.length);
  copy.set(bytes);
  return copy;
}
