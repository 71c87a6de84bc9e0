// SPDX-License-Identifier: Apache-2.0
/** Setup, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const SETUP_FRAME_LENGTH_OFFSET = 0;
export const SETUP_VERSION_OFFSET = 4;
export const SETUP_FLAGS_OFFSET = 5;
export const SETUP_SEND_RESPONSE_FLAG = 0x80;
export const SETUP_GROUP_FLAG = 0x40;
export const SETUP_TYPE_OFFSET = 6;
export const SETUP_TERM_OFFSET_OFFSET = 8;
export const SETUP_SESSION_ID_OFFSET = 12;
export const SETUP_STREAM_ID_OFFSET = 16;
export const SETUP_INITIAL_TERM_ID_OFFSET = 20;
export const SETUP_ACTIVE_TERM_ID_OFFSET = 24;
export const SETUP_TERM_LENGTH_OFFSET = 28;
export const SETUP_MTU_LENGTH_OFFSET = 32;
export const SETUP_TTL_OFFSET = 36;

/** Bytes of the fixed block, optional fields included. */
export const SETUP_BLOCK_LENGTH = 40;
/** Bytes of the shortest valid message. */
export const SETUP_MIN_LENGTH = 40;

/**
 * A sender announces a stream with its parameters.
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
 *    20 |                         initialTermId                         |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                         activeTermId                          |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                          termLength                           |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                           mtuLength                           |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                              ttl                              |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/SetupFlyweight
 */
export class SetupFlyweight implements Flyweight {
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
  get sendResponseFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x80) !== 0;
  }

  set sendResponseFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x80;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x80 : others);
  }

  /** Bit 0x40 of `flags`. */
  get groupFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x40) !== 0;
  }

  set groupFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x40;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x40 : others);
  }

  /** One of FrameType. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
  }

  /** Position of the sender in the active term, as an offset in bytes. */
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
  get initialTermId(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set initialTermId(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** The field at offset 24. */
  get activeTermId(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set activeTermId(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** The field at offset 28. */
  get termLength(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  set termLength(value: number) {
    this.buffer.putInt32(this.offset + 28, value);
  }

  /** The field at offset 32. */
  get mtuLength(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set mtuLength(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  /** Time to live of multicast datagrams. 0 for unicast. */
  get ttl(): number {
    return this.buffer.getInt32(this.offset + 36);
  }

  set ttl(value: number) {
    this.buffer.putInt32(this.offset + 36, value);
  }

  get encodedLength(): number {
    return 40;
  }

  validate(length: number): string | undefined {
    if (length < 40 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectSetup(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('Setup', fields);
  }
}

/** The fields of the Setup in `length` bytes, or the problem that keeps them from being read. */
export function dissectSetup(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new SetupFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    sendResponseFlag: message.sendResponseFlag,
    groupFlag: message.groupFlag,
    type: message.type,
    termOffset: message.termOffset,
    sessionId: message.sessionId,
    streamId: message.streamId,
    initialTermId: message.initialTermId,
    activeTermId: message.activeTermId,
    termLength: message.termLength,
    mtuLength: message.mtuLength,
    ttl: message.ttl,
  };
}

export const SETUP_LAYOUT: MessageLayout<SetupFlyweight> = {
  name: 'Setup',
  minLength: SETUP_MIN_LENGTH,
  Flyweight: SetupFlyweight,
  dissect: dissectSetup,
};
