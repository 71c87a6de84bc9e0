// SPDX-License-Identifier: Apache-2.0
/**
 * The buffers that a member passes to application code. Each covers exactly one message, and never aliases a log
 * buffer. So no write can corrupt a log, even if it is out of bounds or happens after the call returns.
 */
import { Header } from '@aeron/client/internal';
import { computeMaxMessageLength, DATA_HEADER_BLOCK_LENGTH, TERM_MAX_LENGTH } from '@aeron/codecs/internal';
import { AtomicBuffer, copyInt64Words, Expect } from '@aeron/core/internal';

/** Buffer views up to this length are cached, so that small messages cause no allocation. */
const MAX_CACHED_LENGTH = 2048;

/** Validates the length argument of `tryClaim`: from 0 to the largest message length of any stream. */
export const CLAIM_LENGTH = Expect.integer(0, computeMaxMessageLength(TERM_MAX_LENGTH));

/** A pool of exactly sized buffers. They share memory, so each is valid only until the next one is requested. */
export class BoundedBuffers {
  #memory = new Uint8Array(MAX_CACHED_LENGTH);
  /** The most recently returned buffer, cached because messages often have the same length. */
  #lastBuffer = new AtomicBuffer(this.#memory);
  readonly #buffersByLength = new Map<number, AtomicBuffer>();
  readonly #header = new Header(0, 0);
  #headerBuffer = AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH);

  zeros(length: number): AtomicBuffer {
    const buffer = this.#bufferOfLength(length);
    buffer.bytes.fill(0);
    return buffer;
  }

  copyRange(source: AtomicBuffer, offset: number, length: number): AtomicBuffer {
    const buffer = this.#bufferOfLength(length);
    buffer.putBytes(0, source, offset, length);
    return buffer;
  }

  /** Returns a copy of the header that holds no reference to the term buffer or the image. */
  copyHeader(header: Header): Header {
    if (this.#headerBuffer.bytes.length === 0) {
      // the application transferred the old buffer to another thread
      this.#headerBuffer = AtomicBuffer.allocate(DATA_HEADER_BLOCK_LENGTH);
    }
    copyInt64Words(this.#headerBuffer, 0, header.buffer, header.offset, DATA_HEADER_BLOCK_LENGTH);
    const copy = this.#header;
    copy.buffer = this.#headerBuffer;
    copy.offset = 0;
    copy.initialTermId = header.initialTermId;
    copy.positionBitsToShift = header.positionBitsToShift;
    copy.fragmentedFrameLength = header.fragmentedFrameLength;
    return copy;
  }

  #bufferOfLength(length: number): AtomicBuffer {
    // `#memory` has length 0 if the application has transferred it to another thread.
    return length === this.#lastBuffer.capacity && length < this.#memory.length
      ? this.#lastBuffer
      : this.#takeUncached(length);
  }

  #takeUncached(length: number): AtomicBuffer {
    if (length >= this.#memory.length) {
      this.#memory = new Uint8Array(Math.max(MAX_CACHED_LENGTH, length + (length >> 2)));
      this.#buffersByLength.clear();
    }
    let buffer = this.#buffersByLength.get(length);
    if (buffer === undefined) {
      buffer = new AtomicBuffer(this.#memory, 0, length);
      if (length <= MAX_CACHED_LENGTH) {
        this.#buffersByLength.set(length, buffer);
      }
    }
    this.#lastBuffer = buffer;
    return buffer;
  }
}
