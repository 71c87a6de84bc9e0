// SPDX-License-Identifier: Apache-2.0
/** Validates messages, message parts and batches, and converts them to the form in which they are appended to a log. */

import { checkMessageRange, isInBounds, throwInvalidLength } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { checkArgument, checkDuplicatePackage, Expect, INT32_MAX, throwInvalidArgument } from '@aeron/core/internal';
import { DirectBufferVector } from './direct-buffer-vector.ts';
import { MAX_UTF8_BYTES_PER_CHAR } from './message-encoder.ts';

const EXPECT_LENGTH = Expect.integer(0, INT32_MAX);

/** Converts each part into a `DirectBufferVector`. @throws AeronError INVALID_ARGUMENT for an unsupported part. */
export function toVectors(parts: MessageParts): readonly DirectBufferVector[] {
  for (let i = 0; i < parts.length; i++) {
    if (!(parts[i] instanceof DirectBufferVector)) {
      return parts.map(toVector);
    }
  }
  return parts as readonly DirectBufferVector[];
}

/** Whether the message has a supported type, a valid byte range, and at most `maxLength` bytes. */
export function isValidMessage(message: unknown, maxLength: number): boolean {
  if (typeof message === 'string') {
    return message.length * MAX_UTF8_BYTES_PER_CHAR <= maxLength || Buffer.byteLength(message) <= maxLength;
  }
  if (message instanceof DirectBufferVector) {
    return message.length <= maxLength && isInBounds(message.buffer, message.offset, message.length);
  }
  const bytes = message instanceof AtomicBuffer ? message.bytes : message;
  return (bytes instanceof Uint8Array || bytes instanceof DataView) && bytes.byteLength <= maxLength;
}

/** Converts a part into a `DirectBufferVector`. @throws AeronError INVALID_ARGUMENT for an unsupported part. */
export function toVector(part: DirectBufferVector | MessageBytes): DirectBufferVector {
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
  return throwInvalidMessage('part', part);
}

/** Throws INVALID_ARGUMENT for a value that is not a supported message type. */
export function throwInvalidMessage(name: 'message' | 'part' | 'second', value: unknown): never {
  checkDuplicatePackage(value, AtomicBuffer, DirectBufferVector);
  return throwInvalidArgument(name, value, { expected: 'bytes, or a string if no offset or length is given' });
}

/** Checks the arguments of `offerBatch`, but not the messages. @throws AeronError INVALID_ARGUMENT. */
export function checkBatchArguments(messages: MessageParts, from: number): void {
  if (!Array.isArray(messages)) {
    throwInvalidArgument('messages', messages, { expected: 'an array' });
  }
  checkArgument('from', from, Expect.nonNegativeInteger);
}

/** Throws INVALID_ARGUMENT unless `buffer` holds `count` messages starting at `offset`. */
export function checkPackedMessages(buffer: AtomicBuffer, offset: number, messageLength: number, count: number): void {
  checkAtomicBuffer(buffer);
  checkArgument('messageLength', messageLength, EXPECT_LENGTH);
  checkArgument('count', count, EXPECT_LENGTH);
  checkMessageRange(buffer.bytes, offset, messageLength * count);
}

export function checkAtomicBuffer(buffer: AtomicBuffer): void {
  if (!(buffer instanceof AtomicBuffer)) {
    checkDuplicatePackage(buffer, AtomicBuffer);
    throwInvalidArgument('buffer', buffer, { expected: 'an AtomicBuffer, such as new AtomicBuffer(bytes)' });
  }
}

/** Validates a message now, although it may be queued and sent later. @throws AeronError INVALID_ARGUMENT. */
export function checkMessage(message: unknown): void {
  if (message instanceof Uint8Array) {
    return;
  }
  if (Array.isArray(message)) {
    for (const part of message) {
      if (!isValidMessage(part, Number.POSITIVE_INFINITY)) {
        throwInvalidMessage('part', part);
      }
    }
  } else if (message instanceof DirectBufferVector || !isValidMessage(message, Number.POSITIVE_INFINITY)) {
    throwInvalidMessage('message', message);
  }
}

/** Rejects a message that could never be sent, so that it does not wait. @throws AeronError INVALID_ARGUMENT. */
export function checkTotalLength(message: MessageBytes | MessageParts, maxLength: number): void {
  if (!isValidMessage(message, maxLength)) {
    const length = [message].flat().reduce((sum, part) => sum + byteLengthOf(part), 0);
    if (length > maxLength) {
      throwInvalidLength('message exceeds maxMessageLength', length, maxLength);
    }
  }
}

function byteLengthOf(part: MessageParts[number]): number {
  return typeof part === 'string' ? Buffer.byteLength(part) : toVector(part).length;
}

/** Validates a message and its optional offset and length. @throws AeronError INVALID_ARGUMENT. */
export function checkMessageAndRange(message: unknown, offset: number | undefined, length: number | undefined): void {
  checkMessage(message);
  if (offset !== undefined || length !== undefined) {
    checkArgument('offset', offset, EXPECT_LENGTH);
    checkArgument('length', length, EXPECT_LENGTH);
  }
}

export type { ReservedValueSupplier } from '@aeron/codecs/internal';

/** The message types that can be offered with an offset and a length. */
export type MessageRange = AtomicBuffer | Uint8Array | DataView;

/** A message that is passed as one value, not as parts. Strings are sent as UTF-8. */
export type MessageBytes = MessageRange | string;

/** Parts that are sent as one message, in this order. */
export type MessageParts = readonly (DirectBufferVector | MessageBytes)[];
