// SPDX-License-Identifier: Apache-2.0
/** DataHeader, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const DATA_HEADER_FRAME_LENGTH_OFFSET = 0;
export const DATA_HEADER_VERSION_OFFSET = 4;
export const DATA_HEADER_FLAGS_OFFSET = 5;
export const DATA_HEADER_BEGIN_FLAG = 0x80;
export const DATA_HEADER_END_FLAG = 0x40;
export const DATA_HEADER_END_OF_STREAM_FLAG = 0x20;
export const DATA_HEADER_REVOKED_FLAG = 0x10;
export const DATA_HEADER_TYPE_OFFSET = 6;
export const DATA_HEADER_TERM_OFFSET_OFFSET = 8;
export const DATA_HEADER_SESSION_ID_OFFSET = 12;
export const DATA_HEADER_STREAM_ID_OFFSET = 16;
export const DATA_HEADER_TERM_ID_OFFSET = 20;
export const DATA_HEADER_RESERVED_VALUE_OFFSET = 24;

/** Bytes of the fixed block, optional fields included. */
export const DATA_HEADER_BLOCK_LENGTH = 32;
/** Bytes of the shortest valid message. */
export const DATA_HEADER_MIN_LENGTH = 32;

/**
 * Header of a data or padding frame, in terms and on the wire. The payload follows.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *     4 |    version    |     flags     |             type              |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                          termOffset                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                            termId                             |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                         reservedValue                         |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/DataHeaderFlyweight
 */
export class DataHeaderFlyweight implements Flyweight {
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

  /** Bit 0x80 of `flags`. */
  get beginFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x80) !== 0;
  }

  set beginFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x80;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x80 : others);
  }

  /** Bit 0x40 of `flags`. */
  get endFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x40) !== 0;
  }

  set endFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x40;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x40 : others);
  }

  /** Bit 0x20 of `flags`. */
  get endOfStreamFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x20) !== 0;
  }

  set endOfStreamFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x20;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x20 : others);
  }

  /** Bit 0x10 of `flags`. */
  get revokedFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x10) !== 0;
  }

  set revokedFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x10;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x10 : others);
  }

  /** One of FrameType. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
  }

  /** Offset of the frame in its term, in bytes. */
  get termOffset(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set termOffset(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** The field at offset 16. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** The field at offset 20. */
  get termId(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set termId(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** An application-defined value. 0 by default. */
  get reservedValue(): bigint {
    return this.buffer.getBigInt64(this.offset + 24);
  }

  set reservedValue(value: bigint) {
    this.buffer.putBigInt64(this.offset + 24, value);
  }

  get encodedLength(): number {
    return 32;
  }

  validate(length: number): string | undefined {
    if (length < 32 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectDataHeader(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('DataHeader', fields);
  }
}

/** The fields of the DataHeader in `length` bytes, or the problem that keeps them from being read. */
export function dissectDataHeader(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new DataHeaderFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    beginFlag: message.beginFlag,
    endFlag: message.endFlag,
    endOfStreamFlag: message.endOfStreamFlag,
    revokedFlag: message.revokedFlag,
    type: message.type,
    termOffset: message.termOffset,
    sessionId: message.sessionId,
    streamId: message.streamId,
    termId: message.termId,
    reservedValue: message.reservedValue,
  };
}

export const DATA_HEADER_LAYOUT: MessageLayout<DataHeaderFlyweight> = {
  name: 'DataHeader',
  minLength: DATA_HEADER_MIN_LENGTH,
  Flyweight: DataHeaderFlyweight,
  dissect: dissectDataHeader,
};
