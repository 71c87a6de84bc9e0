// SPDX-License-Identifier: Apache-2.0
/** OptionHeader, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const OPTION_HEADER_OPTION_LENGTH_OFFSET = 0;
export const OPTION_HEADER_TYPE_OFFSET = 2;

/** Bytes of the fixed block, optional fields included. */
export const OPTION_HEADER_BLOCK_LENGTH = 4;
/** Bytes of the shortest valid message. */
export const OPTION_HEADER_MIN_LENGTH = 4;

/**
 * Header of an option. Reserved for secure transports.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |         optionLength          |             type              |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/aeron_option_header_t
 */
export class OptionHeaderFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Length with this header in bytes, before alignment to 4. */
  get optionLength(): number {
    return this.buffer.getUint16(this.offset);
  }

  set optionLength(value: number) {
    this.buffer.putUint16(this.offset, value);
  }

  /** Type of the option. Bit 0x8000 means that a receiver may ignore it. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 2);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 2, value);
  }

  get encodedLength(): number {
    return 4;
  }

  validate(length: number): string | undefined {
    if (length < 4 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOptionHeader(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OptionHeader', fields);
  }
}

/** The fields of the OptionHeader in `length` bytes, or the problem that keeps them from being read. */
export function dissectOptionHeader(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new OptionHeaderFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    optionLength: message.optionLength,
    type: message.type,
  };
}

export const OPTION_HEADER_LAYOUT: MessageLayout<OptionHeaderFlyweight> = {
  name: 'OptionHeader',
  minLength: OPTION_HEADER_MIN_LENGTH,
  Flyweight: OptionHeaderFlyweight,
  dissect: dissectOptionHeader,
};
