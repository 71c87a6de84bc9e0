// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingDescriptorHeader, generated from tools/codegen/tables/archive/storage.layout.ts: change the table, never
 * this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

export const RECORDING_DESCRIPTOR_HEADER_LENGTH_OFFSET = 0;
export const RECORDING_DESCRIPTOR_HEADER_STATE_OFFSET = 4;
export const RECORDING_DESCRIPTOR_HEADER_CHECKSUM_OFFSET = 8;
const TEMPLATE_ID = 21;
const BLOCK_LENGTH = 32;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of RecordingDescriptorHeader as a plain object. */
export interface RecordingDescriptorHeaderFields {
  readonly length: number;
  readonly state: number;
  readonly checksum: number;
}

/**
 * Start of an entry in the catalog, in front of its RecordingDescriptor. It has no message header.
 *
 * @source aeron-archive-codecs.xml template 21
 */
export class RecordingDescriptorHeaderFlyweight implements SbeFlyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  messageStart = 0;
  offset = 0;
  actingBlockLength = BLOCK_LENGTH;
  actingVersion = SCHEMA_VERSION;

  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this {
    buffer.putUint16(offset, BLOCK_LENGTH);
    buffer.putUint16(offset + 2, TEMPLATE_ID);
    buffer.putUint16(offset + 4, SCHEMA_ID);
    buffer.putUint16(offset + 6, SCHEMA_VERSION);
    return this.wrap(buffer, offset);
  }

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.wrapWithoutHeader(
      buffer,
      offset + 8,
      buffer.view.getUint16(offset, true),
      buffer.view.getUint16(offset + 6, true),
    );
    this.messageStart = offset;
    return this;
  }

  wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength = BLOCK_LENGTH, version = SCHEMA_VERSION): this {
    this.buffer = buffer;
    this.messageStart = offset;
    this.offset = offset;
    this.actingBlockLength = blockLength;
    this.actingVersion = version;
    return this;
  }

  /** Bytes of the descriptor after this header, with its padding. */
  get length(): number {
    return this.buffer.getInt32(this.offset);
  }

  set length(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** One of RecordingState. */
  get state(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  set state(value: number) {
    this.buffer.putInt32(this.offset + 4, value);
  }

  /** Checksum of the descriptor. 0: none. */
  get checksum(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set checksum(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 40;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 12;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingDescriptorHeaderFields {
    return {
      length: this.length,
      state: this.state,
      checksum: this.checksum,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingDescriptorHeaderFields): this {
    this.length = values.length;
    this.state = values.state;
    this.checksum = values.checksum;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingDescriptorHeader', this);
  }
}
