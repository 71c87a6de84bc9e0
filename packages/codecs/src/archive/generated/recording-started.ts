// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingStarted, generated from tools/codegen/tables/archive/responses.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  fieldTooShortError,
  NO_BUFFER,
  putAsciiData,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 101;
const BLOCK_LENGTH = 24;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a RecordingStarted. */
const EMPTY_TAIL = new Uint8Array(8);

/** The fields of RecordingStarted as a plain object. */
export interface RecordingStartedFields {
  readonly recordingId: number;
  readonly startPosition: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly channel: string;
  readonly sourceIdentity: string;
}

/**
 * Event: a recording started.
 *
 * @source aeron-archive-codecs.xml template 101
 */
export class RecordingStartedFlyweight implements SbeFlyweight {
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

  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  get streamId(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get channelLength(): number {
    return this.buffer.getInt32(this.channelOffset - 4);
  }

  /** Channel URI. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const end = putAsciiData(this.buffer, this.channelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 4);
  }

  /** Where the bytes of `sourceIdentity` start in the buffer. */
  get sourceIdentityOffset(): number {
    const start = this.channelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get sourceIdentityLength(): number {
    return this.buffer.getInt32(this.sourceIdentityOffset - 4);
  }

  /** Address of the publisher. */
  get sourceIdentity(): string {
    return this.buffer.getAscii(this.sourceIdentityOffset, this.sourceIdentityLength);
  }

  set sourceIdentity(value: string) {
    putAsciiData(this.buffer, this.sourceIdentityOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(channelLength: number, sourceIdentityLength: number): number {
    return 40 + channelLength + sourceIdentityLength;
  }

  get encodedLength(): number {
    const start = this.sourceIdentityOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 24;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('channel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('sourceIdentity', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingStartedFields {
    return {
      recordingId: this.recordingId,
      startPosition: this.startPosition,
      sessionId: this.sessionId,
      streamId: this.streamId,
      channel: this.channel,
      sourceIdentity: this.sourceIdentity,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingStartedFields): this {
    this.recordingId = values.recordingId;
    this.startPosition = values.startPosition;
    this.sessionId = values.sessionId;
    this.streamId = values.streamId;
    this.channel = values.channel;
    this.sourceIdentity = values.sourceIdentity;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingStarted', this);
  }
}
