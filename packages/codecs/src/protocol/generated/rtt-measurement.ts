// SPDX-License-Identifier: Apache-2.0
/** RttMeasurement, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const RTT_MEASUREMENT_FRAME_LENGTH_OFFSET = 0;
export const RTT_MEASUREMENT_VERSION_OFFSET = 4;
export const RTT_MEASUREMENT_FLAGS_OFFSET = 5;
export const RTT_MEASUREMENT_REPLY_FLAG = 0x80;
export const RTT_MEASUREMENT_TYPE_OFFSET = 6;
export const RTT_MEASUREMENT_SESSION_ID_OFFSET = 8;
export const RTT_MEASUREMENT_STREAM_ID_OFFSET = 12;
export const RTT_MEASUREMENT_ECHO_TIMESTAMP_NS_OFFSET = 16;
export const RTT_MEASUREMENT_RECEPTION_DELTA_NS_OFFSET = 24;
export const RTT_MEASUREMENT_RECEIVER_ID_OFFSET = 32;

/** Bytes of the fixed block, optional fields included. */
export const RTT_MEASUREMENT_BLOCK_LENGTH = 40;
/** Bytes of the shortest valid message. */
export const RTT_MEASUREMENT_MIN_LENGTH = 40;

/**
 * A request or reply for measuring the round-trip time.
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
 *    16 |                        echoTimestampNs                        |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                       receptionDeltaNs                        |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                          receiverId                           |
 *    36 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/RttMeasurementFlyweight
 */
export class RttMeasurementFlyweight implements Flyweight {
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
  get replyFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 5) & 0x80) !== 0;
  }

  set replyFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 5) & ~0x80;
    this.buffer.putUint8(this.offset + 5, value ? others | 0x80 : others);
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

  /** Time of the request in ns, by the clock of the requester. Returned unchanged. */
  get echoTimestampNs(): bigint {
    return this.buffer.getBigInt64(this.offset + 16);
  }

  set echoTimestampNs(value: bigint) {
    this.buffer.putBigInt64(this.offset + 16, value);
  }

  /** Time between reception and reply in ns. */
  get receptionDeltaNs(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set receptionDeltaNs(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** The field at offset 32. */
  get receiverId(): bigint {
    return this.buffer.getBigInt64(this.offset + 32);
  }

  set receiverId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 32, value);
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
    const fields = dissectRttMeasurement(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RttMeasurement', fields);
  }
}

/** The fields of the RttMeasurement in `length` bytes, or the problem that keeps them from being read. */
export function dissectRttMeasurement(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RttMeasurementFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    replyFlag: message.replyFlag,
    type: message.type,
    sessionId: message.sessionId,
    streamId: message.streamId,
    echoTimestampNs: message.echoTimestampNs,
    receptionDeltaNs: message.receptionDeltaNs,
    receiverId: message.receiverId,
  };
}

export const RTT_MEASUREMENT_LAYOUT: MessageLayout<RttMeasurementFlyweight> = {
  name: 'RttMeasurement',
  minLength: RTT_MEASUREMENT_MIN_LENGTH,
  Flyweight: RttMeasurementFlyweight,
  dissect: dissectRttMeasurement,
};
