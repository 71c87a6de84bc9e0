// SPDX-License-Identifier: Apache-2.0
import { DirectBufferVector, type MessageBytes, type MessageParts } from '@aeron/client';
import { AtomicBuffer } from '@aeron/core/internal';

/** A copy of a message that has to wait: its owner may change the bytes. */
export function copyOf(message: MessageBytes | MessageParts, offset = 0, length?: number): Uint8Array {
  if (Array.isArray(message)) {
    return Buffer.concat((message as MessageParts).map((part) => copyOfPart(part)));
  }
  const bytes = bytesOf(message as MessageBytes);
  // Not `slice`: that of a Buffer shares the memory.
  return new Uint8Array(bytes.subarray(offset, length === undefined ? undefined : offset + length));
}

function copyOfPart(part: MessageParts[number]): Uint8Array {
  return part instanceof DirectBufferVector
    ? bytesOf(part.buffer).slice(part.offset, part.offset + part.length)
    : bytesOf(part);
}

function bytesOf(message: MessageBytes): Uint8Array {
  if (typeof message === 'string') {
    return new TextEncoder().encode(message);
  }
  if (message instanceof AtomicBuffer) {
    return message.bytes;
  }
  return message instanceof DataView ? new Uint8Array(message.buffer, message.byteOffset, message.byteLength) : message;
}
