// SPDX-License-Identifier: Apache-2.0

import type { MessageBytes, MessageParts } from '@aeron/client';
import { DirectBufferVector } from '@aeron/client/low-level';
import type { PayloadSource } from '@aeron/codecs/internal';
import { checkMessageRange } from '@aeron/codecs/internal';
import { AtomicBuffer, checkDuplicatePackage, throwInvalidArgument } from '@aeron/core/internal';

/** Copies a message before it is queued, because the caller may reuse its buffer. */
export function cloneMessage(message: MessageBytes | MessageParts, offset = 0, length?: number): Uint8Array {
  const bytes = messageView(message);
  checkMessageRange(bytes, offset, length ?? bytes.length - offset);
  // `slice` is avoided, because on a Buffer it shares the memory instead of copying it.
  return new Uint8Array(bytes.subarray(offset, length === undefined ? undefined : offset + length));
}

/** Returns a message as one array, without a copy if possible. @throws AeronError INVALID_ARGUMENT. */
export function messageView(message: MessageBytes | MessageParts): Uint8Array {
  return Array.isArray(message)
    ? Buffer.concat((message as MessageParts).map(partToBytes))
    : toBytes(message as MessageBytes);
}

function partToBytes(part: MessageParts[number]): Uint8Array {
  if (!(part instanceof DirectBufferVector)) {
    return toBytes(part);
  }
  const bytes = toBytes(part.buffer);
  checkMessageRange(bytes, part.offset, part.length);
  return bytes.subarray(part.offset, part.offset + part.length);
}

function toBytes(message: MessageBytes): Uint8Array {
  if (message instanceof Uint8Array) {
    return message;
  }
  if (typeof message === 'string') {
    return Buffer.from(message);
  }
  if (message instanceof AtomicBuffer) {
    return message.bytes;
  }
  if (!ArrayBuffer.isView(message)) {
    checkDuplicatePackage(message, AtomicBuffer, DirectBufferVector);
    throwInvalidArgument('message', message, { expected: 'a string or bytes' });
  }
  return new Uint8Array(message.buffer, message.byteOffset, message.byteLength);
}

/** Returns all bytes of a buffer or an array, without a copy. */
export function toByteArray(source: PayloadSource): Uint8Array {
  return ArrayBuffer.isView(source) ? source : source.bytes;
}
