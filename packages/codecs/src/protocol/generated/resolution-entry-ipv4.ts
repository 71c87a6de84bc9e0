// SPDX-License-Identifier: Apache-2.0
/**
 * ResolutionEntryIpv4, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  putFixedBytes,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const RESOLUTION_ENTRY_IPV4_RESOLUTION_TYPE_OFFSET = 0;
export const RESOLUTION_ENTRY_IPV4_FLAGS_OFFSET = 1;
export const RESOLUTION_ENTRY_IPV4_SELF_FLAG = 0x80;
export const RESOLUTION_ENTRY_IPV4_UDP_PORT_OFFSET = 2;
export const RESOLUTION_ENTRY_IPV4_AGE_IN_MS_OFFSET = 4;
export const RESOLUTION_ENTRY_IPV4_ADDRESS_OFFSET = 8;
export const RESOLUTION_ENTRY_IPV4_HOST_NAME_LENGTH_OFFSET = 12;

/** Bytes of the fixed block, optional fields included. */
export const RESOLUTION_ENTRY_IPV4_BLOCK_LENGTH = 12;
/** Bytes of the shortest valid message. */
export const RESOLUTION_ENTRY_IPV4_MIN_LENGTH = 14;
/** Each one starts at a multiple of this. */
export const RESOLUTION_ENTRY_IPV4_ALIGNMENT = 8;

/**
 * An entry of a resolution frame, with an IPv4 address. Entries follow the frame header.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |resolutionType |     flags     |            udpPort            |
 *       +---------------+---------------+---------------+---------------+
 *     4 |                            ageInMs                            |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                            address                            |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                   hostNameLength (2 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    14 |                     hostName (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ResolutionEntryFlyweight
 */
export class ResolutionEntryIpv4Flyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** 1 for an IPv4 address, 2 for IPv6. */
  get resolutionType(): number {
    return this.buffer.getInt8(this.offset);
  }

  set resolutionType(value: number) {
    this.buffer.putInt8(this.offset, value);
  }

  /** The field at offset 1. */
  get flags(): number {
    return this.buffer.getUint8(this.offset + 1);
  }

  set flags(value: number) {
    this.buffer.putUint8(this.offset + 1, value);
  }

  /** Bit 0x80 of `flags`. */
  get selfFlag(): boolean {
    return (this.buffer.getUint8(this.offset + 1) & 0x80) !== 0;
  }

  set selfFlag(value: boolean) {
    const others = this.buffer.getUint8(this.offset + 1) & ~0x80;
    this.buffer.putUint8(this.offset + 1, value ? others | 0x80 : others);
  }

  /** The field at offset 2. */
  get udpPort(): number {
    return this.buffer.getUint16(this.offset + 2);
  }

  set udpPort(value: number) {
    this.buffer.putUint16(this.offset + 2, value);
  }

  /** Time since the last message from the driver, in ms. */
  get ageInMs(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  set ageInMs(value: number) {
    this.buffer.putInt32(this.offset + 4, value);
  }

  /** The field at offset 8. */
  get address(): Uint8Array {
    return this.buffer.subarray(this.offset + 8, 4);
  }

  set address(value: Uint8Array) {
    putFixedBytes(this.buffer, this.offset + 8, 4, value);
  }

  /** Where the bytes of `hostName` start in the buffer. */
  get hostNameOffset(): number {
    return this.offset + 14;
  }

  /** Bytes of `hostName`. */
  get hostNameLength(): number {
    return this.buffer.getInt16(this.offset + 12);
  }

  /** 1 to RESOLUTION_MAX_NAME_LENGTH bytes. */
  get hostName(): string {
    return this.buffer.getAscii(this.hostNameOffset, this.hostNameLength);
  }

  set hostName(value: string) {
    const lengthOffset = this.offset + 12;
    this.buffer.putInt16(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 2, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(hostNameLength: number): number {
    return (14 + hostNameLength + 7) & ~7;
  }

  get encodedLength(): number {
    return (this.hostNameOffset - this.offset + this.hostNameLength + 7) & ~7;
  }

  validate(length: number): string | undefined {
    if (length < 14 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 12, 2, length) < 0) {
      return fieldTooShortError('hostName', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectResolutionEntryIpv4(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('ResolutionEntryIpv4', fields);
  }
}

/** The fields of the ResolutionEntryIpv4 in `length` bytes, or the problem that keeps them from being read. */
export function dissectResolutionEntryIpv4(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ResolutionEntryIpv4Flyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    resolutionType: message.resolutionType,
    flags: message.flags,
    selfFlag: message.selfFlag,
    udpPort: message.udpPort,
    ageInMs: message.ageInMs,
    address: message.address,
    hostName: message.hostName,
  };
}

export const RESOLUTION_ENTRY_IPV4_LAYOUT: MessageLayout<ResolutionEntryIpv4Flyweight> = {
  name: 'ResolutionEntryIpv4',
  minLength: RESOLUTION_ENTRY_IPV4_MIN_LENGTH,
  Flyweight: ResolutionEntryIpv4Flyweight,
  dissect: dissectResolutionEntryIpv4,
};
