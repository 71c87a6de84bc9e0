// SPDX-License-Identifier: Apache-2.0
/**
 * Frames in a term: flags, lengths, alignment and access to the header. A writer stores the frame length last, with
 * release ordering. A reader loads it first, with acquire ordering. The length is 0 before a frame is written and
 * negative while it is being written.
 *
 * ```
 *   0        4        5        6        8            12          16         20        24              32
 *   | length | version| flags  | type   | term offset| session id| stream id| term id | reserved value| payload …
 * ```
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { FrameType } from '../protocol/frame-type.ts';
import {
  DATA_HEADER_BEGIN_FLAG,
  DATA_HEADER_END_FLAG,
  DATA_HEADER_BLOCK_LENGTH as DATA_HEADER_LENGTH,
  DATA_HEADER_TYPE_OFFSET,
} from '../protocol/generated/data-header.ts';

/** Every frame starts at a multiple of this, in bytes. The stored frame length is not rounded up. */
export const FRAME_ALIGNMENT = 32;

/** Maximum message length for any term length, in bytes. */
const MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;

/** The begin and end flags together, which mark a message that consists of one frame. */
export const UNFRAGMENTED: number = DATA_HEADER_BEGIN_FLAG | DATA_HEADER_END_FLAG;

/** The frame type of padding. A term holds only padding and data frames. */
export const PADDING_FRAME_TYPE = FrameType.PAD;
export const DATA_FRAME_TYPE = FrameType.DATA;

/** Rounds `length` up to a multiple of `FRAME_ALIGNMENT`. */
export function alignFrame(length: number): number {
  // Literals need less bytecode than named constants, which helps this function fit V8's inlining budget.
  return (length + 31) & ~31;
}

/** Maximum message length of a log with this term length, in bytes. */
export function computeMaxMessageLength(termLength: number): number {
  return Math.min(termLength >> 3, MAX_MESSAGE_LENGTH);
}

/**
 * How many bytes behind the sender position data can still be retransmitted. It is the largest receiver window, plus
 * the padding that may extend beyond that window.
 */
export function resendWindowLength(termLength: number): number {
  return (termLength >> 1) + computeMaxMessageLength(termLength);
}

/** Bytes that a message occupies in a term when it is split into fragments of at most `maxPayloadLength`. */
export function computeFragmentedFrameLength(length: number, maxPayloadLength: number): number {
  const remainder = length % maxPayloadLength;
  const fullFragmentCount = (length - remainder) / maxPayloadLength;
  const lastFrameLength = remainder > 0 ? alignFrame(remainder + DATA_HEADER_LENGTH) : 0;
  return fullFragmentCount * (maxPayloadLength + DATA_HEADER_LENGTH) + lastFrameLength;
}

/** Loads the frame length with acquire ordering. If it is positive, the whole frame is visible. */
export function frameLengthVolatile(termBuffer: AtomicBuffer, offset: number): number {
  return termBuffer.getInt32Volatile(offset);
}

export function putFrameType(termBuffer: AtomicBuffer, offset: number, type: number): void {
  termBuffer.putUint16(offset + DATA_HEADER_TYPE_OFFSET, type);
}

export function isPaddingFrame(termBuffer: AtomicBuffer, offset: number): boolean {
  return termBuffer.view.getUint16(offset + DATA_HEADER_TYPE_OFFSET, true) === PADDING_FRAME_TYPE;
}
