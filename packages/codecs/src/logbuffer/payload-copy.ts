// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the bytes of a message into a term, without allocating. The source is an AtomicBuffer, a Uint8Array or a
 * Buffer.
 *
 * The fastest way depends on the length and the type (measured by bench/micro/payload-copy.ts): word by word for small
 * messages, one `set` for a whole array, and a block copy for the rest.
 *
 * @hot
 */
import {
  AeronError,
  AtomicBuffer,
  checkDuplicatePackage,
  throwInvalidArgument,
  withFields,
} from '@aeron/core/internal';

/** The types that can hold a message. */
export type PayloadSource = AtomicBuffer | Uint8Array;

/** From this length on, a whole array is copied by `set`. For shorter arrays, the fixed cost of `set` is too high. */
const BULK_COPY_MIN_BYTES = 32;
/** Up to this length, a byte array is copied four bytes at a time. For longer ones, a block copy is cheaper. */
const WORD_COPY_MAX_BYTES = 96;

/** Whether `length` bytes at `offset` are inside of `source`. */
export function isInBounds(source: PayloadSource, offset: number, length: number): boolean {
  const available =
    source instanceof AtomicBuffer ? source.capacity : source instanceof Uint8Array ? source.length : -1;
  return (
    (length | 0) === length && (offset | 0) === offset && length >= 0 && offset >= 0 && offset + length <= available
  );
}

/** @throws AeronError INVALID_ARGUMENT unless `length` bytes at `offset` are inside of `source`. */
export function checkMessageRange(source: PayloadSource, offset: number, length: number): void {
  if (!isInBounds(source, offset, length)) {
    throwInvalidRange(source, offset, length);
  }
}

/** Copies `length` bytes at `offset` of `source` to `targetOffset` of `target`. The caller has checked the range. */
export function copyPayload(
  target: AtomicBuffer,
  targetOffset: number,
  source: PayloadSource,
  offset: number,
  length: number,
): void {
  if (source instanceof AtomicBuffer) {
    target.putBytes(targetOffset, source, offset, length);
  } else if (length >= BULK_COPY_MIN_BYTES && length === source.length) {
    target.bytes.set(source, targetOffset);
  } else if (length <= WORD_COPY_MAX_BYTES) {
    copyByWords(target.view, targetOffset, source, offset, length);
  } else {
    target.putUint8Array(targetOffset, source, offset, length);
  }
}

function copyByWords(target: DataView, targetOffset: number, source: Uint8Array, offset: number, length: number): void {
  let i = 0;
  for (; i + 4 <= length; i += 4) {
    const at = offset + i;
    const low = (source[at] as number) | ((source[at + 1] as number) << 8);
    const high = (source[at + 2] as number) | ((source[at + 3] as number) << 8);
    target.setInt32(targetOffset + i, low | (high << 16), true);
  }
  for (; i < length; i++) {
    target.setUint8(targetOffset + i, source[offset + i] as number);
  }
}

function throwInvalidRange(source: PayloadSource, offset: number, length: number): never {
  checkDuplicatePackage(source, AtomicBuffer);
  if (!(source instanceof AtomicBuffer || source instanceof Uint8Array)) {
    throwInvalidArgument('buffer', source, { expected: 'an AtomicBuffer or a Uint8Array' });
  }
  const available = source instanceof AtomicBuffer ? source.capacity : source.length;
  throw new AeronError(
    'INVALID_ARGUMENT',
    withFields`message exceeds its buffer's bounds: offset=${offset} length=${length} available=${available}`,
  );
}
