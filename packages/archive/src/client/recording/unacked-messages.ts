// SPDX-License-Identifier: Apache-2.0
/**
 * Copies of the messages that an archive has not acknowledged yet. The log of the publication can't serve as that copy,
 * because the media driver clears what all subscribers have read.
 *
 * ```text
 *   a message in a chunk:   │ end position: float64 │ length: int32 │ kind: int32 │ bytes, padded to 8 │
 * ```
 *
 * The bytes of an offer are its payload. Those of a claim are its whole frame, because the application can change the
 * header too.
 */
import { ADMIN_ACTION, BufferClaim, type ExclusivePublication } from '@aeron/client/internal';
import {
  alignFrame,
  computeFragmentedFrameLength,
  copyPayload,
  DATA_HEADER_BLOCK_LENGTH,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_RESERVED_VALUE_OFFSET,
  DATA_HEADER_VERSION_OFFSET,
} from '@aeron/codecs/internal';
import { AeronError, AtomicBuffer, copyInt64Words, Queue, type Task, withFields } from '@aeron/core/internal';

const CHUNK_LENGTH = 256 * 1024;
const LENGTH_OFFSET = 8;
const KIND_OFFSET = 12;
const BYTES_OFFSET = 16;
const ENTRY_KIND_PAYLOAD = 0;
const ENTRY_KIND_FRAME = 1;
/** Up to this length, a loop copies or clears memory faster than a native call. */
const MAX_LOOP_BYTES = 512;

interface FullChunk {
  readonly buffer: AtomicBuffer;
  /** The bytes in use. */
  readonly length: number;
  /** The stream position after the last message. */
  readonly endPosition: number;
}

export class UnackedMessages {
  /** All messages after this stream position are retained. */
  startPosition: number;
  /** The chunk to which the next message is appended. */
  newestBuffer = AtomicBuffer.allocate(CHUNK_LENGTH);
  /** The bytes of `newestBuffer` that are in use. */
  #usedLength = 0;
  /** The offset of the last entry in `newestBuffer`. */
  #lastEntryOffset = 0;
  /** The chunks that are full, oldest first. */
  readonly #fullChunks = new Queue<FullChunk>();
  readonly #spareBuffers: AtomicBuffer[] = [];
  #releasedPosition = 0;

  constructor(startPosition: number) {
    this.startPosition = startPosition;
  }

  /** Stores a copy of a message. The caller must have checked that `offset` and `length` are within `source`. */
  add(source: AtomicBuffer | Uint8Array, offset: number, length: number, endPosition: number): void {
    const bytesOffset = this.#addEntry(ENTRY_KIND_PAYLOAD, length, endPosition);
    if (
      source instanceof AtomicBuffer &&
      length <= MAX_LOOP_BYTES &&
      (offset & 7) === 0 &&
      source.orderedAccessCapacity > 0
    ) {
      copyInt64Words(this.newestBuffer, bytesOffset, source, offset, length);
    } else {
      copyPayload(this.newestBuffer, bytesOffset, source, offset, length);
    }
  }

  /**
   * Adds a copy of the claim's frame for the application to write its payload in. @returns its `newestBuffer` offset.
   */
  addFrame(claim: BufferClaim, endPosition: number): number {
    const frameLength = DATA_HEADER_BLOCK_LENGTH + claim.length;
    const frameOffset = this.#addEntry(ENTRY_KIND_FRAME, frameLength, endPosition);
    const buffer = this.newestBuffer;
    // Zeroes the frame as in a log buffer, so that unwritten bytes do not leak an earlier message.
    clear(buffer, frameOffset + DATA_HEADER_RESERVED_VALUE_OFFSET, frameOffset + frameLength);
    const versionAndTypeIndex = (claim.uncheckedOffset - DATA_HEADER_BLOCK_LENGTH + DATA_HEADER_VERSION_OFFSET) >> 2;
    buffer.int32[(frameOffset + DATA_HEADER_VERSION_OFFSET) >> 2] = claim.uncheckedBuffer.int32[
      versionAndTypeIndex
    ] as number;
    return frameOffset;
  }

  /** Frees the chunks whose messages all end at or before a position. */
  release(position: number): void {
    const count = this.#fullChunks.countWhile(({ endPosition }) => endPosition <= position);
    // If the ack advanced without freeing a chunk, the stream is slow, so keep only one spare buffer.
    if (count === 0 && position > this.#releasedPosition) {
      this.#spareBuffers.splice(1);
    }
    this.#releasedPosition = position;
    for (const chunk of this.#fullChunks.take(count)) {
      this.startPosition = Math.max(this.startPosition, chunk.endPosition);
      if (chunk.buffer.capacity === CHUNK_LENGTH) {
        this.#spareBuffers.push(chunk.buffer);
      }
    }
  }

  /** Frees all memory. */
  clear(): void {
    this.#fullChunks.clear();
    this.#spareBuffers.length = 0;
    this.newestBuffer = AtomicBuffer.allocate(0);
    this.#usedLength = 0;
  }

  /**
   * Republishes the messages from the position of `publication` up to `endPosition`, as the same frames at the same
   * positions. The task yields while the publication rejects offers. Every `tryClaim` must have been committed or
   * aborted.
   *
   * @throws AeronError ARCHIVE if the position of `publication` is not at the start of one of those frames.
   */
  *resend(publication: ExclusivePublication, endPosition: number): Task<void> {
    for (const { buffer, length: chunkLength } of [
      ...this.#fullChunks,
      { buffer: this.newestBuffer, length: this.#usedLength },
    ]) {
      for (let at = 0, length = 0; at < chunkLength; at += entryLengthOf(length)) {
        length = buffer.getInt32(at + LENGTH_OFFSET);
        const end = buffer.getFloat64(at);
        if (end <= publication.position) {
          continue;
        }
        yield* buffer.getInt32(at + KIND_OFFSET) === ENTRY_KIND_FRAME
          ? resendFrame(publication, buffer.slice(at + BYTES_OFFSET, length), end)
          : resendMessage(publication, buffer.subarray(at + BYTES_OFFSET, length), end);
      }
    }
    yield* padTo(publication, endPosition);
  }

  /** Appends an entry header. @returns the offset of the entry's bytes in the newest chunk. */
  #addEntry(kind: number, length: number, endPosition: number): number {
    const entryLength = entryLengthOf(length);
    if (this.#usedLength + entryLength > this.newestBuffer.capacity) {
      this.#beginChunk(entryLength);
    }
    const { float64, int32 } = this.newestBuffer;
    const at = this.#usedLength;
    float64[at >> 3] = endPosition;
    int32[(at + LENGTH_OFFSET) >> 2] = length;
    int32[(at + KIND_OFFSET) >> 2] = kind;
    this.#lastEntryOffset = at;
    this.#usedLength = at + entryLength;
    return at + BYTES_OFFSET;
  }

  #beginChunk(entryLength: number): void {
    const buffer = this.newestBuffer;
    if (this.#usedLength > 0) {
      this.#fullChunks.push({
        buffer,
        length: this.#usedLength,
        endPosition: buffer.getFloat64(this.#lastEntryOffset),
      });
    }
    const spare = entryLength > CHUNK_LENGTH ? undefined : this.#spareBuffers.pop();
    this.newestBuffer = spare ?? AtomicBuffer.allocate(Math.max(entryLength, CHUNK_LENGTH));
    this.#usedLength = 0;
  }
}

function entryLengthOf(length: number): number {
  return (BYTES_OFFSET + length + 7) & ~7;
}

/** Zeroes a range, possibly rounding `to` up to a multiple of 8. `from` must be a multiple of 8. */
function clear(buffer: AtomicBuffer, from: number, to: number): void {
  if (to - from > MAX_LOOP_BYTES) {
    buffer.bytes.fill(0, from, to);
    return;
  }
  const { float64 } = buffer;
  for (let at = from; at < to; at += 8) {
    float64[at >> 3] = 0;
  }
}

/** The number of bytes that a message occupies in the log buffer, including the headers of its fragments. */
export function framedLengthOf(length: number, maxPayloadLength: number): number {
  return length <= maxPayloadLength
    ? alignFrame(DATA_HEADER_BLOCK_LENGTH + length)
    : computeFragmentedFrameLength(length, maxPayloadLength);
}

/** Copies flags, type, reserved value and payload of a retained frame into a claim of the same length, and commits. */
export function commitFrame(claim: BufferClaim, source: AtomicBuffer, sourceOffset: number): void {
  const term = claim.uncheckedBuffer;
  const frameOffset = claim.uncheckedOffset - DATA_HEADER_BLOCK_LENGTH;
  const versionAndTypeIndex = (sourceOffset + DATA_HEADER_VERSION_OFFSET) >> 2;
  term.int32[(frameOffset + DATA_HEADER_VERSION_OFFSET) >> 2] = source.int32[versionAndTypeIndex] as number;
  const from = DATA_HEADER_RESERVED_VALUE_OFFSET;
  term.putBytes(frameOffset + from, source, sourceOffset + from, DATA_HEADER_BLOCK_LENGTH - from + claim.length);
  claim.commit();
}

function* resendFrame(publication: ExclusivePublication, frame: AtomicBuffer, end: number): Task<void> {
  const start = end - alignFrame(frame.capacity);
  yield* padTo(publication, start);
  if (publication.position !== start) {
    throw endsInsideFrameError(publication);
  }
  const claim = new BufferClaim();
  yield* retryOffer(() => publication.tryClaim(frame.capacity - DATA_HEADER_BLOCK_LENGTH, claim));
  commitFrame(claim, frame, 0);
}

function* resendMessage(publication: ExclusivePublication, message: Uint8Array, end: number): Task<void> {
  const { maxPayloadLength } = publication;
  const start = end - framedLengthOf(message.length, maxPayloadLength);
  yield* padTo(publication, start);
  // A recording can end between two fragments of a message.
  const recordedFragmentCount = (publication.position - start) / (maxPayloadLength + DATA_HEADER_BLOCK_LENGTH);
  if (recordedFragmentCount === 0) {
    yield* retryOffer(() => publication.offer(message));
  } else if (Number.isInteger(recordedFragmentCount)) {
    const claim = new BufferClaim();
    for (let offset = recordedFragmentCount * maxPayloadLength; offset < message.length; offset += maxPayloadLength) {
      const length = Math.min(message.length - offset, maxPayloadLength);
      yield* retryOffer(() => publication.tryClaim(length, claim));
      claim.flags = offset + length === message.length ? DATA_HEADER_END_FLAG : 0;
      claim.putBytes(message, offset, length).commit();
    }
  } else {
    throw endsInsideFrameError(publication);
  }
}

function endsInsideFrameError({ position }: ExclusivePublication): AeronError {
  return new AeronError(
    'ARCHIVE',
    withFields`cannot resend the unrecorded messages, because the recording ends in the middle of a frame: stopPosition=${position}`,
  );
}

/** Recreates the original padding at the end of a term. Without it, the next message might get a different position. */
function* padTo(publication: ExclusivePublication, position: number): Task<void> {
  const length = position - publication.position;
  if (length > 0) {
    yield* retryOffer(() => publication.appendPadding(length - DATA_HEADER_BLOCK_LENGTH));
  }
}

function* retryOffer(offer: () => number): Task<void> {
  for (let result = offer(); result < 0; result = offer()) {
    if (result !== ADMIN_ACTION) {
      yield 'AWAIT_WINDOW';
    }
  }
}
