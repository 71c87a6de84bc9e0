// SPDX-License-Identifier: Apache-2.0
/** FrameHeader, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const FRAME_HEADER_FRAME_LENGTH_OFFSET = 0;
export const FRAME_HEADER_VERSION_OFFSET = 4;
export const FRAME_HEADER_FLAGS_OFFSET = 5;
export const FRAME_HEADER_TYPE_OFFSET = 6;

/** Bytes of the fixed block, optional fields included. */
export const FRAME_HEADER_BLOCK_LENGTH = 8;
/** Bytes of the shortest valid message. */
export const FRAME_HEADER_MIN_LENGTH = 8;

/**
 * Start of every frame.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *     4 |    version    |     flags     |             type              |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/HeaderFlyweight
 */
export class HeaderFlyweight implements Flyweight {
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

  get encodedLength(): number {
    return 8;
  }

  validate(length: number): string | undefined {
    if (length < 8 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectFrameHeader(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('FrameHeader', fields);
  }
}

/** The fields of the FrameHeader in `length` bytes, or the problem that keeps them from being read. */
export function dissectFrameHeader(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new HeaderFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    type: message.type,
  };
}

export const FRAME_HEADER_LAYOUT: MessageLayout<HeaderFlyweight> = {
  name: 'FrameHeader',
  minLength: FRAME_HEADER_MIN_LENGTH,
  Flyweight: HeaderFlyweight,
  dissect: dissectFrameHeader,
};
