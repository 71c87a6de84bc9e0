// SPDX-License-Identifier: Apache-2.0
/**
 * LocalSocketAddressKey, generated from tools/codegen/tables/status/counter-keys.layout.ts: change the table, never
 * this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const LOCAL_SOCKET_ADDRESS_KEY_CHANNEL_STATUS_ID_OFFSET = 0;
export const LOCAL_SOCKET_ADDRESS_KEY_LOCAL_SOCKET_ADDRESS_LENGTH_OFFSET = 4;

/** Bytes of the fixed block, optional fields included. */
export const LOCAL_SOCKET_ADDRESS_KEY_BLOCK_LENGTH = 4;
/** Bytes of the shortest valid message. */
export const LOCAL_SOCKET_ADDRESS_KEY_MIN_LENGTH = 8;

/**
 * Key of a local socket address counter.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                        channelStatusId                        |
 *       +---------------+---------------+---------------+---------------+
 *     4 |              localSocketAddressLength (4 bytes)               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                localSocketAddress (ASCII) ...                 |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/LocalSocketAddressStatus
 */
export class LocalSocketAddressKeyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Id of the status counter of the channel. */
  get channelStatusId(): number {
    return this.buffer.getInt32(this.offset);
  }

  set channelStatusId(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Where the bytes of `localSocketAddress` start in the buffer. */
  get localSocketAddressOffset(): number {
    return this.offset + 8;
  }

  /** Bytes of `localSocketAddress`. */
  get localSocketAddressLength(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  /** `ip:port` or `[ip6]:port`. Empty until bound. */
  get localSocketAddress(): string {
    return this.buffer.getAscii(this.localSocketAddressOffset, this.localSocketAddressLength);
  }

  set localSocketAddress(value: string) {
    const lengthOffset = this.offset + 4;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(localSocketAddressLength: number): number {
    return 8 + localSocketAddressLength;
  }

  get encodedLength(): number {
    return this.localSocketAddressOffset - this.offset + this.localSocketAddressLength;
  }

  validate(length: number): string | undefined {
    if (length < 8 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 4, 4, length) < 0) {
      return fieldTooShortError('localSocketAddress', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectLocalSocketAddressKey(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('LocalSocketAddressKey', fields);
  }
}

/** The fields of the LocalSocketAddressKey in `length` bytes, or the problem that keeps them from being read. */
export function dissectLocalSocketAddressKey(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new LocalSocketAddressKeyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    channelStatusId: message.channelStatusId,
    localSocketAddress: message.localSocketAddress,
  };
}

export const LOCAL_SOCKET_ADDRESS_KEY_LAYOUT: MessageLayout<LocalSocketAddressKeyFlyweight> = {
  name: 'LocalSocketAddressKey',
  minLength: LOCAL_SOCKET_ADDRESS_KEY_MIN_LENGTH,
  Flyweight: LocalSocketAddressKeyFlyweight,
  dissect: dissectLocalSocketAddressKey,
};
