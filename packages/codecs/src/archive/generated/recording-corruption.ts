// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingCorruption, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  fieldTooShortError,
  getExactInt64,
  NO_BUFFER,
  putAsciiData,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1113;
const BLOCK_LENGTH = 40;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a RecordingCorruption. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of RecordingCorruption as a plain object. */
export interface RecordingCorruptionFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly recordingId: number;
  readonly intactPosition: number;
  readonly ackedPosition: number;
  readonly reason: string;
}

/**
 * Acknowledged data of a recording that is now corrupt.
 *
 * @source aeron-archive-codecs.xml template 1113
 */
export class RecordingCorruptionFlyweight implements SbeFlyweight {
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
    buffer.putUint8Array(offset + 8 + BLOCK_LENGTH, EMPTY_TAIL);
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

  /** Session id that the archive assigned to the client when it connected. */
  get controlSessionId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set controlSessionId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** Chosen by the client. The response carries it. */
  get correlationId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 8);
  }

  set correlationId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 8, value);
  }

  get recordingId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set recordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** The first frame that is known to be corrupt. */
  get intactPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set intactPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Nothing beyond it was ever acknowledged. -1: unknown. */
  get ackedPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set ackedPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  /** Where the bytes of `reason` start in the buffer. */
  get reasonOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get reasonLength(): number {
    return this.buffer.getInt32(this.reasonOffset - 4);
  }

  get reason(): string {
    return this.buffer.getAscii(this.reasonOffset, this.reasonLength);
  }

  set reason(value: string) {
    putAsciiData(this.buffer, this.reasonOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(reasonLength: number): number {
    return 52 + reasonLength;
  }

  get encodedLength(): number {
    const start = this.reasonOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 40;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('reason', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingCorruptionFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      recordingId: this.recordingId,
      intactPosition: this.intactPosition,
      ackedPosition: this.ackedPosition,
      reason: this.reason,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingCorruptionFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.recordingId = values.recordingId;
    this.intactPosition = values.intactPosition;
    this.ackedPosition = values.ackedPosition;
    this.reason = values.reason;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingCorruption', this);
  }
}
