// SPDX-License-Identifier: Apache-2.0
/**
 * TaggedReplicateRequest, generated from tools/codegen/tables/archive/replication.layout.ts: change the table, never
 * this file.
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

const TEMPLATE_ID = 62;
const BLOCK_LENGTH = 52;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a TaggedReplicateRequest. */
const EMPTY_TAIL = new Uint8Array(8);

/** The fields of TaggedReplicateRequest as a plain object. */
export interface TaggedReplicateRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly srcRecordingId: number | bigint;
  readonly dstRecordingId: number | bigint;
  readonly channelTagId: bigint;
  readonly subscriptionTagId: bigint;
  readonly srcControlStreamId: number;
  readonly srcControlChannel: string;
  readonly liveDestination: string;
}

/**
 * Copies a recording from another archive, with tags. Older clients send it; see ReplicateRequest2.
 *
 * @source aeron-archive-codecs.xml template 62
 */
export class TaggedReplicateRequestFlyweight implements SbeFlyweight {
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

  /** Tag for the channel of the replication subscription. -1: chosen by the archive. */
  get channelTagId(): bigint {
    return this.buffer.getBigInt64(this.offset + 32);
  }

  set channelTagId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 32, value);
  }

  /** Tag for the replication subscription. -1: chosen by the archive. */
  get subscriptionTagId(): bigint {
    return this.buffer.getBigInt64(this.offset + 40);
  }

  set subscriptionTagId(value: bigint) {
    this.buffer.putBigInt64(this.offset + 40, value);
  }

  get srcControlStreamId(): number {
    return this.buffer.getInt32(this.offset + 48);
  }

  set srcControlStreamId(value: number) {
    this.buffer.putInt32(this.offset + 48, value);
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
    putAsciiData(this.buffer, this.liveDestinationOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(srcControlChannelLength: number, liveDestinationLength: number): number {
    return 68 + srcControlChannelLength + liveDestinationLength;
  }

  get encodedLength(): number {
    const start = this.liveDestinationOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 52;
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
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): TaggedReplicateRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      srcRecordingId: this.srcRecordingId,
      dstRecordingId: this.dstRecordingId,
      channelTagId: this.channelTagId,
      subscriptionTagId: this.subscriptionTagId,
      srcControlStreamId: this.srcControlStreamId,
      srcControlChannel: this.srcControlChannel,
      liveDestination: this.liveDestination,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: TaggedReplicateRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.srcRecordingId = values.srcRecordingId;
    this.dstRecordingId = values.dstRecordingId;
    this.channelTagId = values.channelTagId;
    this.subscriptionTagId = values.subscriptionTagId;
    this.srcControlStreamId = values.srcControlStreamId;
    this.srcControlChannel = values.srcControlChannel;
    this.liveDestination = values.liveDestination;
    return this;
  }

  toString(): string {
    return describeMessage('TaggedReplicateRequest', this);
  }
}
