// SPDX-License-Identifier: Apache-2.0
/**
 * Messages that consist of several parts.
 *
 * @hot
 */
import { AeronError, type AtomicBuffer, withFields } from '@aeron/core/internal';
import { checkMessageRange, copyPayload, type PayloadSource } from './payload-copy.ts';

const MAX_INT32 = 0x7fffffff;

/** One part of a message. The object may be reused for other messages. */
export interface MessagePart {
  readonly buffer: PayloadSource;
  readonly offset: number;
  readonly length: number;
}

/**
 * Checks the range of every part. Call this before claiming space.
 *
 * @returns the total length in bytes.
 * @throws AeronError INVALID_ARGUMENT when a part is outside of its buffer, or the total length exceeds an int32.
 */
export function checkedPartsLength(parts: readonly MessagePart[]): number {
  let total = 0;
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i] as MessagePart;
    checkMessageRange(part.buffer, part.offset, part.length);
    total += part.length;
  }
  if (total > MAX_INT32) {
    throwOverflow(total);
  }
  return total;
}

/** Copies all parts in order to `targetOffset` of `target`. */
export function copyParts(target: AtomicBuffer, targetOffset: number, parts: readonly MessagePart[]): void {
  let offset = targetOffset;
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i] as MessagePart;
    copyPayload(target, offset, part.buffer, part.offset, part.length);
    offset += part.length;
  }
}

function throwOverflow(total: number): never {
  throw new AeronError('INVALID_ARGUMENT', withFields`total length of the message parts is too large: length=${total}`);
}
