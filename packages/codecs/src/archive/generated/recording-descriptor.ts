// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingDescriptor, generated from tools/codegen/tables/archive/storage.layout.ts: change the table, never this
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

export const RECORDING_DESCRIPTOR_CONTROL_SESSION_ID_OFFSET = 0;
export const RECORDING_DESCRIPTOR_CORRELATION_ID_OFFSET = 8;
export const RECORDING_DESCRIPTOR_RECORDING_ID_OFFSET = 16;
export const RECORDING_DESCRIPTOR_START_TIMESTAMP_OFFSET = 24;
export const RECORDING_DESCRIPTOR_STOP_TIMESTAMP_OFFSET = 32;
export const RECORDING_DESCRIPTOR_START_POSITION_OFFSET = 40;
export const RECORDING_DESCRIPTOR_STOP_POSITION_OFFSET = 48;
export const RECORDING_DESCRIPTOR_INITIAL_TERM_ID_OFFSET = 56;
export const RECORDING_DESCRIPTOR_SEGMENT_FILE_LENGTH_OFFSET = 60;
export const RECORDING_DESCRIPTOR_TERM_BUFFER_LENGTH_OFFSET = 64;
export const RECORDING_DESCRIPTOR_MTU_LENGTH_OFFSET = 68;
export const RECORDING_DESCRIPTOR_SESSION_ID_OFFSET = 72;
export const RECORDING_DESCRIPTOR_STREAM_ID_OFFSET = 76;
const TEMPLATE_ID = 22;
const BLOCK_LENGTH = 80;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a RecordingDescriptor. */
const EMPTY_TAIL = new Uint8Array(12);

/** The fields of RecordingDescriptor as a plain object. */
export interface RecordingDescriptorFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly recordingId: number;
  readonly startTimestamp: number;
  readonly stopTimestamp: number;
  readonly startPosition: number;
  readonly stopPosition: number;
  readonly initialTermId: number;
  readonly segmentFileLength: number;
  readonly termBufferLength: number;
  readonly mtuLength: number;
  readonly sessionId: number;
  readonly streamId: number;
  readonly strippedChannel: string;
  readonly originalChannel: string;
  readonly sourceIdentity: string;
}

/**
 * Describes a recording, in the catalog without a message header, and to clients with one. Padding may follow.
 *
 * @source aeron-archive-codecs.xml template 22
 */
export class RecordingDescriptorFlyweight implements SbeFlyweight {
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

  /** Epoch, ms. */
  get startTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set startTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Epoch, ms. -1: the recording is active. */
  get stopTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set stopTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  get startPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 40);
  }

  set startPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 40, value);
  }

  /** -1: the recording is active. */
  get stopPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 48);
  }

  set stopPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 48, value);
  }

  get initialTermId(): number {
    return this.buffer.getInt32(this.offset + 56);
  }

  set initialTermId(value: number) {
    this.buffer.putInt32(this.offset + 56, value);
  }

  /** Bytes. */
  get segmentFileLength(): number {
    return this.buffer.getInt32(this.offset + 60);
  }

  set segmentFileLength(value: number) {
    this.buffer.putInt32(this.offset + 60, value);
  }

  /** Bytes. */
  get termBufferLength(): number {
    return this.buffer.getInt32(this.offset + 64);
  }

  set termBufferLength(value: number) {
    this.buffer.putInt32(this.offset + 64, value);
  }

  /** Bytes. */
  get mtuLength(): number {
    return this.buffer.getInt32(this.offset + 68);
  }

  set mtuLength(value: number) {
    this.buffer.putInt32(this.offset + 68, value);
  }

  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 72);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 72, value);
  }

  get streamId(): number {
    return this.buffer.getInt32(this.offset + 76);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 76, value);
  }

  /** Where the bytes of `strippedChannel` start in the buffer. */
  get strippedChannelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get strippedChannelLength(): number {
    return this.buffer.getInt32(this.strippedChannelOffset - 4);
  }

  /** Channel URI without session-specific parameters. */
  get strippedChannel(): string {
    return this.buffer.getAscii(this.strippedChannelOffset, this.strippedChannelLength);
  }

  set strippedChannel(value: string) {
    const end = putAsciiData(this.buffer, this.strippedChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 4);
  }

  /** Where the bytes of `originalChannel` start in the buffer. */
  get originalChannelOffset(): number {
    const start = this.strippedChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get originalChannelLength(): number {
    return this.buffer.getInt32(this.originalChannelOffset - 4);
  }

  /** Channel URI as the client sent it. */
  get originalChannel(): string {
    return this.buffer.getAscii(this.originalChannelOffset, this.originalChannelLength);
  }

  set originalChannel(value: string) {
    const end = putAsciiData(this.buffer, this.originalChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 8);
  }

  /** Where the bytes of `sourceIdentity` start in the buffer. */
  get sourceIdentityOffset(): number {
    const start = this.originalChannelOffset;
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
  static computeLength(
    strippedChannelLength: number,
    originalChannelLength: number,
    sourceIdentityLength: number,
  ): number {
    return 100 + strippedChannelLength + originalChannelLength + sourceIdentityLength;
  }

  get encodedLength(): number {
    const start = this.sourceIdentityOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 80;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('strippedChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('originalChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('sourceIdentity', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RecordingDescriptorFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      recordingId: this.recordingId,
      startTimestamp: this.startTimestamp,
      stopTimestamp: this.stopTimestamp,
      startPosition: this.startPosition,
      stopPosition: this.stopPosition,
      initialTermId: this.initialTermId,
      segmentFileLength: this.segmentFileLength,
      termBufferLength: this.termBufferLength,
      mtuLength: this.mtuLength,
      sessionId: this.sessionId,
      streamId: this.streamId,
      strippedChannel: this.strippedChannel,
      originalChannel: this.originalChannel,
      sourceIdentity: this.sourceIdentity,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RecordingDescriptorFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.recordingId = values.recordingId;
    this.startTimestamp = values.startTimestamp;
    this.stopTimestamp = values.stopTimestamp;
    this.startPosition = values.startPosition;
    this.stopPosition = values.stopPosition;
    this.initialTermId = values.initialTermId;
    this.segmentFileLength = values.segmentFileLength;
    this.termBufferLength = values.termBufferLength;
    this.mtuLength = values.mtuLength;
    this.sessionId = values.sessionId;
    this.streamId = values.streamId;
    this.strippedChannel = values.strippedChannel;
    this.originalChannel = values.originalChannel;
    this.sourceIdentity = values.sourceIdentity;
    return this;
  }

  toString(): string {
    return describeMessage('RecordingDescriptor', this);
  }
}
