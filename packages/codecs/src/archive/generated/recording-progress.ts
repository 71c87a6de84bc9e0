// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingProgress, generated from tools/codegen/tables/archive/responses.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 102;
const BLOCK_LENGTH = 24;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of RecordingProgress as a plain object. */
export interface RecordingProgressFields {
  readonly recordingId: number;
  readonly startPosition: number;
  readonly position: number;
}

/**
 * Event: the archive has written up to a position.
 *
 * @source aeron-archive-codecs.xml template 102
 */
export class RecordingProgressFlyweight implements SbeFlyweight {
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

  get recordingId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set recordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  get startPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set startPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 32;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 24;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingProgressFields {
    return {
      recordingId: this.recordingId,
      startPosition: this.startPosition,
      position: this.position,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingProgressFields): this {
    this.recordingId = values.recordingId;
    this.startPosition = values.startPosition;
    this.position = values.position;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingProgress', this);
  }
}
