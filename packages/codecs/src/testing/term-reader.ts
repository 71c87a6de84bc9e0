// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the committed frames of a term, for tests and benchmarks. Subscriptions read with `Image`.
 *
 * @hot
 * @source aeron-client/TermReader
 */
import { AeronError, type AtomicBuffer } from '@aeron/core/internal';
import { alignFrame, isPaddingFrame } from '../logbuffer/frame-descriptor.ts';
import { DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH } from '../protocol/generated/data-header.ts';

/** Receives a data frame. The payload starts 32 bytes after `frameOffset`. */
export type FrameHandler = (termBuffer: AtomicBuffer, frameOffset: number, frameLength: number) => void;

/**
 * Length of the frame at `offset`. 0 if no frame is committed there.
 *
 * @throws AeronError LOG_BUFFER_CORRUPT when the frame is shorter than its header or exceeds the term.
 */
export function readableFrameLength(termBuffer: AtomicBuffer, offset: number): number {
  const frameLength = termBuffer.getInt32Volatile(offset);
  if (frameLength <= 0) {
    return 0;
  }
  if (frameLength < DATA_HEADER_LENGTH || frameLength > termBuffer.capacity - offset) {
    throwCorruptFrame(offset, frameLength, termBuffer.capacity);
  }
  return frameLength;
}

export class TermReader {
  /** The offset at which the next read continues. If the handler threw, this is just after the failed frame. */
  offset = 0;

  /**
   * Passes up to `fragmentLimit` data frames to `handler`, starting at `termOffset`. Padding is skipped and not
   * counted.
   *
   * @returns the number of frames.
   * @throws AeronError LOG_BUFFER_CORRUPT, and any error from the handler.
   */
  read(termBuffer: AtomicBuffer, termOffset: number, fragmentLimit: number, handler: FrameHandler): number {
    const capacity = termBuffer.capacity;
    let fragmentsRead = 0;
    let offset = termOffset;
    this.offset = offset;
    while (fragmentsRead < fragmentLimit && offset < capacity) {
      const frameLength = readableFrameLength(termBuffer, offset);
      if (frameLength === 0) {
        break;
      }
      const frameOffset = offset;
      offset += alignFrame(frameLength);
      this.offset = offset;
      if (!isPaddingFrame(termBuffer, frameOffset)) {
        fragmentsRead++;
        handler(termBuffer, frameOffset, frameLength);
      }
    }
    return fragmentsRead;
  }
}

function throwCorruptFrame(offset: number, frameLength: number, capacity: number): never {
  throw new AeronError(
    'LOG_BUFFER_CORRUPT',
    `frame length out of range: frameLength=${frameLength} termOffset=${offset} termLength=${capacity}`,
  );
}
