// SPDX-License-Identifier: Apache-2.0
/** Converts the parts of a message, and the messages of a batch, into the form that the append functions take. */

import { checkMessageRange, isInside } from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer } from '@aeron/core';
import { refuseSecondCopy } from '@aeron/core/internal';
import { DirectBufferVector } from './direct-buffer-vector.ts';
import { MAX_UTF8_BYTES_PER_UNIT } from './message-text.ts';

/** Converts each part into a `DirectBufferVector`. @throws AeronError INVALID_ARGUMENT for an unsupported part. */
export function vectorsOf(parts: MessageParts): readonly DirectBufferVector[] {
  for (let i = 0; i < parts.length; i++) {
    if (!(parts[i] instanceof DirectBufferVector)) {
      return parts.map(vectorOf);
    }
  }
  return parts as readonly DirectBufferVector[];
}

/** Whether a message of a batch can be offered without an error. */
export function isValidMessage(message: unknown, maxLength: number): boolean {
  if (typeof message === 'string') {
    return message.length * MAX_UTF8_BYTES_PER_UNIT <= maxLength || Buffer.byteLength(message) <= maxLength;
  }
  if (message instanceof DirectBufferVector) {
    return message.length <= maxLength && isInside(message.buffer, message.offset, message.length);
  }
  const bytes = message instanceof AtomicBuffer ? message.bytes : message;
  return (bytes instanceof Uint8Array || bytes instanceof DataView) && bytes.byteLength <= maxLength;
}

/** Converts a part into a `DirectBufferVector`. @throws AeronError INVALID_ARGUMENT for an unsupported part. */
export function vectorOf(part: DirectBufferVector | MessageBytes): DirectBufferVector {
  if (part instanceof DirectBufferVector) {
    return part;
  }
  if (part instanceof Uint8Array || part instanceof AtomicBuffer) {
    return new DirectBufferVector(part);
  }
  if (part instanceof DataView) {
    return new DirectBufferVector(new Uint8Array(part.buffer, part.byteOffset, part.byteLength));
  }
  if (typeof part === 'string') {
    return new DirectBufferVector(Buffer.from(part));
  }
  return refuseMessage('part', part);
}

/** @throws AeronError INVALID_ARGUMENT, always. */
export function refuseMessage(name: 'message' | 'part', value: unknown): never {
  refuseSecondCopy(value, AtomicBuffer, DirectBufferVector);
  const subject = name === 'part' ? 'message part' : name;
  throw new AeronError('INVALID_ARGUMENT', `unsupported ${subject}: ${name}=${String(value)}`);
}

/** @throws AeronError INVALID_ARGUMENT unless `buffer` holds `count` messages from `offset` on. */
export function checkPacked(buffer: AtomicBuffer, offset: number, messageLength: number, count: number): void {
  if (!(buffer instanceof AtomicBuffer)) {
    refuseSecondCopy(buffer, AtomicBuffer);
    throw new AeronError('INVALID_ARGUMENT', 'packed messages must be in an AtomicBuffer: use new AtomicBuffer(bytes)');
  }
  if ((messageLength | 0) !== messageLength || (count | 0) !== count || (messageLength | count) < 0) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      `expected integers of 0 or more: messageLength=${messageLength} count=${count}`,
    );
  }
  checkMessageRange(buffer.bytes, offset, messageLength * count);
}

// Types of the messages that an application can offer.

export type { ReservedValueSupplier } from '@aeron/codecs/internal';

/** A message of which a range can be offered. */
export type MessageRange = AtomicBuffer | Uint8Array | DataView;

/** A whole message. Strings are sent as UTF-8. */
export type MessageBytes = MessageRange | string;

/** Parts that are sent as one message, in this order. */
export type MessageParts = readonly (DirectBufferVector | MessageBytes)[];
