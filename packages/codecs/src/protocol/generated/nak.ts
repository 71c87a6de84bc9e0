// SPDX-License-Identifier: Apache-2.0
/** Nak, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const NAK_FRAME_LENGTH_OFFSET = 0;
export const NAK_VERSION_OFFSET = 4;
export const NAK_FLAGS_OFFSET = 5;
export const NAK_TYPE_OFFSET = 6;
export const NAK_SESSION_ID_OFFSET = 8;
export const NAK_STREAM_ID_OFFSET = 12;
export const NAK_TERM_ID_OFFSET = 16;
export const NAK_TERM_OFFSET_OFFSET = 20;
export const NAK_LENGTH_OFFSET = 24;

/** Bytes of the fixed block, optional fields included. */
export const NAK_BLOCK_LENGTH = 28;
/** Bytes of the shortest valid message. */
export const NAK_MIN_LENGTH = 28;

/**
 * A receiver requests the retransmission of a missing range.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *     4 |    version    |     flags     |             type              |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                            termId                             |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                          termOffset                           |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                            length                             |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/NakFlyweight
 */
export class NakFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /**
   * Length with this header, in bytes. In a term: 0 before the frame is written, negative while it is being written.
   */
  get frameLength(): number {
    return this.buffer.getInt32(this.offset);
  }

  set frameLength(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Protocol version, 0. */
  get version(): number {
    return this.buffer.getUint8(this.offset + 4);
  }

  set version(value: number) {
    this.buffer.putUint8(this.offset + 4, value);
  }

  /** The field at offset 5. */
  get flags(): number {
    return this.buffer.getUint8(this.offset + 5);
  }

  set flags(value: number) {
    this.buffer.putUint8(this.offset + 5, value);
  }

  /** One of FrameType. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
  }

  /** The field at offset 8. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** The field at offset 16. */
  get termId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set termId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** Offset of the missing range in its term, in bytes. */
  get termOffset(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set termOffset(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** Length of the missing range in bytes. */
  get length(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set length(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  get encodedLength(): number {
    return 28;
  }

  validate(length: number): string | undefined {
    if (length < 28 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectNak(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('Nak', fields);
  }
}

/** The fields of the Nak in `length` bytes, or the problem that keeps them from being read. */
export function dissectNak(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new NakFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    type: message.type,
    sessionId: message.sessionId,
    streamId: message.streamId,
    termId: message.termId,
    termOffset: message.termOffset,
    length: message.length,
  };
}

export const NAK_LAYOUT: MessageLayout<NakFlyweight> = {
  name: 'Nak',
  minLength: NAK_MIN_LENGTH,
  Flyweight: NakFlyweight,
  dissect: dissectNak,
};
