// SPDX-License-Identifier: Apache-2.0
/** ReplayRequest, generated from tools/codegen/tables/archive/requests.layout.ts: change the table, never this file. */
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

const TEMPLATE_ID = 6;
const BLOCK_LENGTH = 56;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ReplayRequest. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of ReplayRequest as a plain object. */
export interface ReplayRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly recordingId: number | bigint;
  readonly position: number;
  readonly length: number;
  readonly replayStreamId: number;
  readonly fileIoMaxLength: number;
  readonly replayToken: bigint;
  readonly replayChannel: string;
}

/**
 * Replays a recording.
 *
 * @source aeron-archive-codecs.xml template 6
 */
export class ReplayRequestFlyweight implements SbeFlyweight {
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

  /** Chosen by the client for a request. Every response to the request carries it. */
  get correlationId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 8);
  }

  set correlationId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 8, value);
  }

  get recordingId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 16);
  }

  set recordingId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 16, value);
  }

  /** Where the replay starts. -1: at the start of the recording. */
  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Bytes to replay. -1: to the end, following a live recording. */
  get length(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set length(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  get replayStreamId(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  set replayStreamId(value: number) {
    this.buffer.putInt32(this.offset + 40, value);
  }

  /** Maximum bytes per read. -1: the archive's setting. Since version 7; -1 from an older sender. */
  get fileIoMaxLength(): number {
    return this.actingVersion < 7 ? -1 : this.buffer.getInt32(this.offset + 44);
  }

  set fileIoMaxLength(value: number) {
    this.buffer.putInt32(this.offset + 44, value);
  }

  /** Token for a replay over a response channel. -1: none. Since version 10; -1n from an older sender. */
  get replayToken(): bigint {
    return this.actingVersion < 10 ? -1n : this.buffer.getBigInt64(this.offset + 48);
  }

  set replayToken(value: bigint) {
    this.buffer.putBigInt64(this.offset + 48, value);
  }

  /** Where the bytes of `replayChannel` start in the buffer. */
  get replayChannelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get replayChannelLength(): number {
    return this.buffer.getInt32(this.replayChannelOffset - 4);
  }

  /** Channel URI. */
  get replayChannel(): string {
    return this.buffer.getAscii(this.replayChannelOffset, this.replayChannelLength);
  }

  set replayChannel(value: string) {
    putAsciiData(this.buffer, this.replayChannelOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(replayChannelLength: number): number {
    return 68 + replayChannelLength;
  }

  get encodedLength(): number {
    const start = this.replayChannelOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = this.actingVersion < 7 ? 44 : this.actingVersion < 10 ? 48 : 56;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('replayChannel', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ReplayRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      recordingId: this.recordingId,
      position: this.position,
      length: this.length,
      replayStreamId: this.replayStreamId,
      fileIoMaxLength: this.fileIoMaxLength,
      replayToken: this.replayToken,
      replayChannel: this.replayChannel,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ReplayRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.recordingId = values.recordingId;
    this.position = values.position;
    this.length = values.length;
    this.replayStreamId = values.replayStreamId;
    this.fileIoMaxLength = values.fileIoMaxLength;
    this.replayToken = values.replayToken;
    this.replayChannel = values.replayChannel;
    return this;
  }

  toString(): string {
    return describeMessage('ReplayRequest', this);
  }
}
