// SPDX-License-Identifier: Apache-2.0
/**
 * ReplicateRequest2, generated from tools/codegen/tables/archive/replication.layout.ts: change the table, never this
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
  putByteData,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 66;
const BLOCK_LENGTH = 68;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ReplicateRequest2. */
const EMPTY_TAIL = new Uint8Array(20);

/** The fields of ReplicateRequest2 as a plain object. */
export interface ReplicateRequest2Fields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly srcRecordingId: number | bigint;
  readonly dstRecordingId: number | bigint;
  readonly stopPosition: number;
  readonly channelTagId: bigint;
  readonly subscriptionTagId: bigint;
  readonly srcControlStreamId: number;
  readonly fileIoMaxLength: number;
  readonly replicationSessionId: number;
  readonly srcControlChannel: string;
  readonly liveDestination: string;
  readonly replicationChannel: string;
  readonly encodedCredentials: Uint8Array;
  readonly srcResponseChannel: string;
}

/**
 * Copies a recording from another archive. Since version 6.
 *
 * @source aeron-archive-codecs.xml template 66
 */
export class ReplicateRequest2Flyweight implements SbeFlyweight {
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

  /** Recording in the source archive. */
  get srcRecordingId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 16);
  }

  set srcRecordingId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 16, value);
  }

  /** Recording to extend in this archive. -1: a new one. */
  get dstRecordingId(): number | bigint {
    return getExactInt64(this.buffer, this.offset + 24);
  }

  set dstRecordingId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 24, value);
  }

  /** Where the copy ends. -1: at the end of the source recording. */
  get stopPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set stopPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  /** Tag for the channel of the replication subscription. -1: chosen by the archive. */
  get channelTagId(): bigint {
    return this.buffer.getBigInt64(this.offset + 40);
  }

  set channelTagId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 40, value);
  }

  /** Tag for the replication subscription. -1: chosen by the archive. */
  get subscriptionTagId(): bigint {
    return this.buffer.getBigInt64(this.offset + 48);
  }

  set subscriptionTagId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 48, value);
  }

  get srcControlStreamId(): number {
    return this.buffer.getInt32(this.offset + 56);
  }

  set srcControlStreamId(value: number) {
    this.buffer.putInt32(this.offset + 56, value);
  }

  /** Maximum bytes per read at the source. -1: the source's setting. Since version 7; -1 from an older sender. */
  get fileIoMaxLength(): number {
    return this.actingVersion < 7 ? -1 : this.buffer.getInt32(this.offset + 60);
  }

  set fileIoMaxLength(value: number) {
    this.buffer.putInt32(this.offset + 60, value);
  }

  /** Session id of the replay. -1: that of the recording. Since version 8; -1 from an older sender. */
  get replicationSessionId(): number {
    return this.actingVersion < 8 ? -1 : this.buffer.getInt32(this.offset + 64);
  }

  set replicationSessionId(value: number) {
    this.buffer.putInt32(this.offset + 64, value);
  }

  /** Where the bytes of `srcControlChannel` start in the buffer. */
  get srcControlChannelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get srcControlChannelLength(): number {
    return this.buffer.getInt32(this.srcControlChannelOffset - 4);
  }

  /** Channel URI on which the source archive accepts requests. */
  get srcControlChannel(): string {
    return this.buffer.getAscii(this.srcControlChannelOffset, this.srcControlChannelLength);
  }

  set srcControlChannel(value: string) {
    const end = putAsciiData(this.buffer, this.srcControlChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 4);
  }

  /** Where the bytes of `liveDestination` start in the buffer. */
  get liveDestinationOffset(): number {
    const start = this.srcControlChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get liveDestinationLength(): number {
    return this.buffer.getInt32(this.liveDestinationOffset - 4);
  }

  /** Destination to join once the copy has caught up. Empty: no live stream. */
  get liveDestination(): string {
    return this.buffer.getAscii(this.liveDestinationOffset, this.liveDestinationLength);
  }

  set liveDestination(value: string) {
    const end = putAsciiData(this.buffer, this.liveDestinationOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 8);
  }

  /** Where the bytes of `replicationChannel` start in the buffer. */
  get replicationChannelOffset(): number {
    const start = this.liveDestinationOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get replicationChannelLength(): number {
    return this.buffer.getInt32(this.replicationChannelOffset - 4);
  }

  /** Channel URI for the replay. Empty: the archive's setting. */
  get replicationChannel(): string {
    return this.buffer.getAscii(this.replicationChannelOffset, this.replicationChannelLength);
  }

  set replicationChannel(value: string) {
    const end = putAsciiData(this.buffer, this.replicationChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 12);
  }

  /** Where the bytes of `encodedCredentials` start in the buffer. */
  get encodedCredentialsOffset(): number {
    const start = this.replicationChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get encodedCredentialsLength(): number {
    if (this.actingVersion < 8) {
      return 0;
    }
    return this.buffer.getInt32(this.encodedCredentialsOffset - 4);
  }

  /** Credentials for the source archive. Since version 8; empty from an older sender. */
  get encodedCredentials(): Uint8Array {
    if (this.actingVersion < 8) {
      return new Uint8Array(0);
    }
    return this.buffer.subarray(this.encodedCredentialsOffset, this.encodedCredentialsLength);
  }

  set encodedCredentials(value: Uint8Array) {
    const end = putByteData(this.buffer, this.encodedCredentialsOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 16);
  }

  /** Where the bytes of `srcResponseChannel` start in the buffer. */
  get srcResponseChannelOffset(): number {
    const start = this.encodedCredentialsOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get srcResponseChannelLength(): number {
    if (this.actingVersion < 10) {
      return 0;
    }
    return this.buffer.getInt32(this.srcResponseChannelOffset - 4);
  }

  /**
   * Channel URI on which the source archive responds. Empty: the default. Since version 10; empty from an older sender.
   */
  get srcResponseChannel(): string {
    if (this.actingVersion < 10) {
      return '';
    }
    return this.buffer.getAscii(this.srcResponseChannelOffset, this.srcResponseChannelLength);
  }

  set srcResponseChannel(value: string) {
    putAsciiData(this.buffer, this.srcResponseChannelOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(
    srcControlChannelLength: number,
    liveDestinationLength: number,
    replicationChannelLength: number,
    encodedCredentialsLength: number,
    srcResponseChannelLength: number,
  ): number {
    return 96 + srcControlChannelLength + liveDestinationLength + replicationChannelLength + encodedCredentialsLength
      + srcResponseChannelLength;
  }

  get encodedLength(): number {
    if (this.actingVersion >= 10) {
      const start = this.srcResponseChannelOffset;
      return start + this.buffer.getInt32(start - 4) - this.messageStart;
    }
    if (this.actingVersion >= 8) {
      const start = this.encodedCredentialsOffset;
      return start + this.buffer.getInt32(start - 4) - this.messageStart;
    }
    const start = this.replicationChannelOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = this.actingVersion < 7 ? 60 : this.actingVersion < 8 ? 64 : 68;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('srcControlChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('liveDestination', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('replicationChannel', length);
    }
    if (this.actingVersion >= 8) {
      end = dataEnd(this.buffer, end, limit);
      if (end < 0) {
        return fieldTooShortError('encodedCredentials', length);
      }
    }
    if (this.actingVersion >= 10) {
      end = dataEnd(this.buffer, end, limit);
      if (end < 0) {
        return fieldTooShortError('srcResponseChannel', length);
      }
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ReplicateRequest2Fields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      srcRecordingId: this.srcRecordingId,
      dstRecordingId: this.dstRecordingId,
      stopPosition: this.stopPosition,
      channelTagId: this.channelTagId,
      subscriptionTagId: this.subscriptionTagId,
      srcControlStreamId: this.srcControlStreamId,
      fileIoMaxLength: this.fileIoMaxLength,
      replicationSessionId: this.replicationSessionId,
      srcControlChannel: this.srcControlChannel,
      liveDestination: this.liveDestination,
      replicationChannel: this.replicationChannel,
      encodedCredentials: this.encodedCredentials.slice(),
      srcResponseChannel: this.srcResponseChannel,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ReplicateRequest2Fields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.srcRecordingId = values.srcRecordingId;
    this.dstRecordingId = values.dstRecordingId;
    this.stopPosition = values.stopPosition;
    this.channelTagId = values.channelTagId;
    this.subscriptionTagId = values.subscriptionTagId;
    this.srcControlStreamId = values.srcControlStreamId;
    this.fileIoMaxLength = values.fileIoMaxLength;
    this.replicationSessionId = values.replicationSessionId;
    this.srcControlChannel = values.srcControlChannel;
    this.liveDestination = values.liveDestination;
    this.replicationChannel = values.replicationChannel;
    this.encodedCredentials = values.encodedCredentials;
    this.srcResponseChannel = values.srcResponseChannel;
    return this;
  }

  toString(): string {
    return describeMessage('ReplicateRequest2', this);
  }
}
