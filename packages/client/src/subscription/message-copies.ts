// SPDX-License-Identifier: Apache-2.0
/**
 * Copies messages out of a log, so that the application may keep them. Allocating memory costs more than copying a
 * small message, so consecutive copies share a block. Memory is never reused, and a kept message retains its block.
 */
import { alignFrame, DATA_HEADER_BLOCK_LENGTH } from '@aeron/codecs/internal';
import { AtomicBuffer } from '@aeron/core';
import { allocateUntransferable, copyFragment, joinFragments } from '@aeron/core/internal';
import type { BufferBuilder } from './buffer-builder.ts';
import { Header } from './header.ts';
import type { Image } from './image.ts';
import { Message } from './message.ts';

const BLOCK_LENGTH = 64 * 1024;
/** A longer copy gets its own memory, so that at most this much of a block stays unused. */
const MAX_SHARED_LENGTH = BLOCK_LENGTH / 4;
const MAX_RUN_FRAMES = 256;
/** A thread that has allocated this much for copies counts as a busy reader. */
const BUSY_READER_BYTES = 64 * 1024 * 1024;
/** Just below the largest block that adjusts glibc's thresholds. */
const THRESHOLD_BLOCK_LENGTH = 31 * 1024 * 1024;

let block = AtomicBuffer.allocate(0);
let blockOffset = 0;
let allocatedBytes = 0;

/**
 * After each garbage collection, glibc returns the freed copies to the kernel, and the next copies fault their pages in
 * again. That costs three times as much as copying. Once glibc has freed a large block, it keeps up to twice that size
 * (mallopt(3), M_MMAP_THRESHOLD). So a busy reader discards one such block, whose pages it never touches.
 */
function countAllocation(length: number): void {
  if (allocatedBytes < BUSY_READER_BYTES) {
    allocatedBytes += length;
    if (allocatedBytes >= BUSY_READER_BYTES) {
      Buffer.allocUnsafeSlow(THRESHOLD_BLOCK_LENGTH);
    }
  }
}

/** Memory for several copies. Transferring one message to a worker must not empty the others. */
export function allocateBlock(length: number): AtomicBuffer {
  countAllocation(length);
  return new AtomicBuffer(allocateUntransferable(length));
}

/** Makes room for `length` bytes in the current block. @returns false if they need their own memory. */
function ensureBlockSpace(length: number): boolean {
  if (length > MAX_SHARED_LENGTH) {
    return false;
  }
  // Another runtime may detach even an untransferable block. Its length is then 0.
  if (blockOffset + length >= block.bytes.length) {
    block = allocateBlock(BLOCK_LENGTH);
    blockOffset = 0;
  }
  return true;
}

/** Returns memory for a copy that the application may keep. */
export function allocateCopy(length: number): { readonly buffer: AtomicBuffer; readonly offset: number } {
  if (!ensureBlockSpace(length)) {
    countAllocation(length);
    return { buffer: new AtomicBuffer(Buffer.allocUnsafeSlow(length)), offset: 0 };
  }
  const offset = blockOffset;
  // Align to 8 bytes, so that the next copy can be made word by word.
  blockOffset = (offset + length + 7) & ~7;
  return { buffer: block, offset };
}

/** Copies the arguments of a fragment handler into a message. */
export function copyMessage(source: AtomicBuffer, sourceOffset: number, length: number, header: Header): Message {
  const { buffer, offset } = allocateCopy(length);
  buffer.putBytes(offset, source, sourceOffset, length);
  return new Message(buffer.view, offset, length, header, header.position);
}

/**
 * Assembles a message straight from the log into its final memory.
 *
 * @param header the first fragment, whose frame length is `frameLength`.
 * @param logLength the result of `Image.fragmentedLengthAt`.
 * @param builder if given, its memory is reused for the message.
 */
export function copyFragmentedMessage(
  header: Header,
  frameLength: number,
  logLength: number,
  builder: BufferBuilder | undefined,
): Message {
  const length = logLength - Math.ceil(logLength / frameLength) * DATA_HEADER_BLOCK_LENGTH;
  const payloadLength = frameLength - DATA_HEADER_BLOCK_LENGTH;
  const from = header.offset + DATA_HEADER_BLOCK_LENGTH;
  const position = (header.context as Image).positionAt(header.offset + alignFrame(logLength));
  if (builder !== undefined) {
    builder.reset();
    builder.appendFragments(header.buffer, from, length, payloadLength);
    builder.reset();
    return new Message(builder.buffer.view, 0, length, header, position);
  }
  const { buffer, offset } = allocateCopy(length);
  joinFragments(buffer, offset, header.buffer, from, length, payloadLength, DATA_HEADER_BLOCK_LENGTH);
  return new Message(buffer.view, offset, length, header, position);
}

/**
 * Consecutive unfragmented messages of one image, copied with one call. The subscriber position advances only when a
 * message is taken, so the others stay unread if the application stops reading.
 */
export class CopiedRun {
  /** The validated frame lengths. A publisher could have changed those in the copy. */
  readonly #frameLengths = new Int32Array(MAX_RUN_FRAMES);
  /** The header of the next message, in the copy. */
  readonly #header = new Header(0, 0);
  #index = 0;
  #count = 0;
  /** Where the next message is in the log. */
  #termId = 0;
  #termOffset = 0;

  /** Copies up to `maxCount` messages, starting with the frame that `image.peekFrame` returned. */
  fill(image: Image, { buffer: term, offset: termOffset, frameLength, termId }: Header, maxCount: number): void {
    const isShared = ensureBlockSpace(alignFrame(frameLength));
    const maxLength = isShared ? block.capacity - blockOffset : alignFrame(frameLength);
    const count = image.scanMessages(termOffset, maxLength, Math.min(maxCount, MAX_RUN_FRAMES), this.#frameLengths);
    let length = 0;
    for (let i = 0; i < count; i++) {
      length += alignFrame(this.#frameLengths[i] as number);
    }
    const header = this.#header;
    header.buffer = isShared ? block : allocateCopy(maxLength).buffer;
    header.offset = isShared ? blockOffset : 0;
    blockOffset += isShared ? length : 0;
    copyFragment(header.buffer, header.offset, term, termOffset, length);
    header.context = image;
    this.#index = 0;
    this.#count = image.isStillReadable(termOffset) ? count : 0;
    this.#termId = termId;
    this.#termOffset = termOffset;
  }

  /** Takes the next message. @returns undefined if there is none, or if something else has read from the image. */
  take(): Message | undefined {
    const header = this.#header;
    if (this.#index === this.#count || header.buffer.bytes.length === 0) {
      this.#index = this.#count;
      return undefined;
    }
    const image = header.context as Image;
    const frameLength = this.#frameLengths[this.#index++] as number;
    const alignedLength = alignFrame(frameLength);
    const endOffset = this.#termOffset + alignedLength;
    if (!image.advanceFrom(this.#termId, this.#termOffset, endOffset)) {
      this.#index = this.#count;
      return undefined;
    }
    const message = new Message(
      header.buffer.view,
      header.offset + DATA_HEADER_BLOCK_LENGTH,
      frameLength - DATA_HEADER_BLOCK_LENGTH,
      header,
      image.positionAt(endOffset),
    );
    header.offset += alignedLength;
    this.#termOffset = endOffset;
    return message;
  }
}
