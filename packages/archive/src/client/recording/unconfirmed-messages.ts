// SPDX-License-Identifier: Apache-2.0
/**
 * Copies of the messages that an archive has not confirmed yet. The log of the publication can't serve as that copy,
 * because the media driver clears what all subscribers have read.
 *
 * ```text
 *   a message in a chunk:   │ end position: float64 │ length: int32 │ unused │ payload, padded to 8 bytes │
 * ```
 */
import { ADMIN_ACTION, BufferClaim, type ExclusivePublication } from '@aeron/client/internal';
import {
  computeFragmentedFrameLength,
  copyPayload,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, type Task, withFields } from '@aeron/core/internal';

const CHUNK_LENGTH = 256 * 1024;
const LENGTH_OFFSET = 8;
const PAYLOAD_OFFSET = 16;

interface Chunk {
  readonly buffer: AtomicBuffer;
  /** The bytes in use. */
  length: number;
  /** The stream position after the last message. */
  endPosition: number;
}

export class UnconfirmedMessages {
  /** All messages after this stream position are kept. */
  startPosition: number;
  #newest = newChunk(CHUNK_LENGTH);
  /** Oldest first. */
  readonly #full: Chunk[] = [];
  readonly #spare: Chunk[] = [];

  constructor(startPosition: number) {
    this.startPosition = startPosition;
  }

  add(source: AtomicBuffer | Uint8Array, offset: number, length: number, endPosition: number): void {
    const entryLength = entryLengthOf(length);
    if (this.#newest.length + entryLength > this.#newest.buffer.capacity) {
      this.#beginChunk(entryLength);
    }
    const chunk = this.#newest;
    const { buffer } = chunk;
    buffer.float64[chunk.length >> 3] = endPosition;
    buffer.int32[(chunk.length + LENGTH_OFFSET) >> 2] = length;
    copyPayload(buffer, chunk.length + PAYLOAD_OFFSET, source, offset, length);
    chunk.length += entryLength;
    chunk.endPosition = endPosition;
  }

  /** Frees the chunks whose messages all end at or before a position. */
  release(position: number): void {
    const count = this.#full.findLastIndex(({ endPosition }) => endPosition <= position) + 1;
    if (count === 0) {
      this.#spare.length = 0; // The stream is slow now, so it gives back the memory of its last burst.
    }
    for (const chunk of this.#full.splice(0, count)) {
      this.startPosition = Math.max(this.startPosition, chunk.endPosition);
      if (chunk.buffer.capacity === CHUNK_LENGTH) {
        this.#spare.push(chunk);
      }
    }
  }

  /** Frees all memory. */
  clear(): void {
    this.#full.length = 0;
    this.#spare.length = 0;
    this.#newest = newChunk(0);
  }

  /**
   * Publishes everything from the position of `publication` up to `endPosition` again, with the same frames at the same
   * positions. The task yields while the publication refuses.
   *
   * @throws AeronError ARCHIVE if the publication does not begin at one of those frames.
   */
  *resend(publication: ExclusivePublication, endPosition: number): Task<void> {
    for (const { buffer, length: chunkLength } of [...this.#full, this.#newest]) {
      for (let at = 0, length = 0; at < chunkLength; at += entryLengthOf(length)) {
        length = buffer.getInt32(at + LENGTH_OFFSET);
        const end = buffer.getFloat64(at);
        if (end > publication.position) {
          yield* resendMessage(publication, buffer.subarray(at + PAYLOAD_OFFSET, length), end);
        }
      }
    }
    yield* padTo(publication, endPosition);
  }

  #beginChunk(entryLength: number): void {
    this.#full.push(this.#newest);
    this.#newest = entryLength > CHUNK_LENGTH ? newChunk(entryLength) : (this.#spare.pop() ?? newChunk(CHUNK_LENGTH));
    this.#newest.length = 0;
  }
}

function newChunk(capacity: number): Chunk {
  return { buffer: AtomicBuffer.allocate(capacity), length: 0, endPosition: 0 };
}

function entryLengthOf(payloadLength: number): number {
  return (PAYLOAD_OFFSET + payloadLength + 7) & ~7;
}

function* resendMessage(publication: ExclusivePublication, message: Uint8Array, end: number): Task<void> {
  const { maxPayloadLength } = publication;
  const start =
    end - Math.max(computeFragmentedFrameLength(message.length, maxPayloadLength), DATA_HEADER_BLOCK_LENGTH);
  yield* padTo(publication, start);
  // A recording can end between two fragments of a message.
  const recordedFragmentCount = (publication.position - start) / (maxPayloadLength + DATA_HEADER_BLOCK_LENGTH);
  if (recordedFragmentCount === 0) {
    yield* untilAccepted(() => publication.offer(message));
  } else if (Number.isInteger(recordedFragmentCount)) {
    const claim = new BufferClaim();
    for (let offset = recordedFragmentCount * maxPayloadLength; offset < message.length; offset += maxPayloadLength) {
      const length = Math.min(message.length - offset, maxPayloadLength);
      yield* untilAccepted(() => publication.tryClaim(length, claim));
      claim.flags = offset + length === message.length ? DATA_HEADER_END_FLAG : 0;
      claim.putBytes(message, offset, length).commit();
    }
  } else {
    throw new AeronError(
      'ARCHIVE',
      withFields`the recording ends within a frame: stopPosition=${publication.position}`,
    );
  }
}

/** Repeats the padding at the end of a term. The next message might fit there, if a longer one caused the padding. */
function* padTo(publication: ExclusivePublication, position: number): Task<void> {
  const length = position - publication.position;
  if (length > 0) {
    yield* untilAccepted(() => publication.appendPadding(length - DATA_HEADER_BLOCK_LENGTH));
  }
}

function* untilAccepted(offer: () => number): Task<void> {
  for (let result = offer(); result < 0; result = offer()) {
    if (result !== ADMIN_ACTION) {
      yield 'AWAIT_WINDOW';
    }
  }
}
