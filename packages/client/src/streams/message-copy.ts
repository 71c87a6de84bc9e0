// SPDX-License-Identifier: Apache-2.0
/** Messages that own their payload. Short payloads share blocks of Node's buffer pool, so that a copy creates no object of its own. */
import { AtomicBuffer } from '@aeron/core';
import type { Header } from '../subscription/header.ts';
import { copyOf, Message } from './message.ts';

/** The most that Node takes from its pool. Memory of the pool can't be transferred away from the other messages in it. */
const BLOCK_LENGTH = 4088;
const MAX_SHARED_LENGTH = 512;

let block = AtomicBuffer.allocate(0);
let blockOffset = 0;

/** Copies the arguments of a fragment handler into a message that the application may keep. */
export function copyMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): Message {
  if (length > MAX_SHARED_LENGTH) {
    const copy = copyOf(buffer, offset, length);
    return new Message(new DataView(copy.buffer), copy.byteOffset, length, header, header.position);
  }
  if (blockOffset + length >= block.bytes.length) {
    block = new AtomicBuffer(Buffer.allocUnsafe(BLOCK_LENGTH));
    blockOffset = 0;
  }
  const start = blockOffset;
  blockOffset = (start + length + 7) & ~7; // aligned copies go word by word
  block.putBytes(start, buffer, offset, length);
  return new Message(block.view, start, length, header, header.position);
}
