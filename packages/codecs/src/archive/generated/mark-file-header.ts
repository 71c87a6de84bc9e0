// SPDX-License-Identifier: Apache-2.0
/** MarkFileHeader, generated from tools/codegen/tables/archive/storage.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  exactValue,
  fieldTooShortError,
  NO_BUFFER,
  putAsciiData,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

export const MARK_FILE_HEADER_VERSION_OFFSET = 0;
export const MARK_FILE_HEADER_ACTIVITY_TIMESTAMP_OFFSET = 8;
export const MARK_FILE_HEADER_START_TIMESTAMP_OFFSET = 16;
export const MARK_FILE_HEADER_PID_OFFSET = 24;
export const MARK_FILE_HEADER_CONTROL_STREAM_ID_OFFSET = 32;
export const MARK_FILE_HEADER_LOCAL_CONTROL_STREAM_ID_OFFSET = 36;
export const MARK_FILE_HEADER_EVENTS_STREAM_ID_OFFSET = 40;
export const MARK_FILE_HEADER_HEADER_LENGTH_OFFSET = 44;
export const MARK_FILE_HEADER_ERROR_BUFFER_LENGTH_OFFSET = 48;
export const MARK_FILE_HEADER_ARCHIVE_ID_OFFSET = 56;
const TEMPLATE_ID = 200;
const BLOCK_LENGTH = 128;
const SCHEMA_ID = 100;
const SCHEMA_VERSION = 2;

/** The empty groups and data behind the fixed fields of a MarkFileHeader. */
const EMPTY_TAIL = new Uint8Array(16);

/** The fields of MarkFileHeader as a plain object. */
export interface MarkFileHeaderFields {
  readonly version: number;
  readonly activityTimestamp: number;
  readonly startTimestamp: number;
  readonly pid: number;
  readonly controlStreamId: number;
  readonly localControlStreamId: number;
  readonly eventsStreamId: number;
  readonly headerLength: number;
  readonly errorBufferLength: number;
  readonly archiveId: number | bigint;
  readonly controlChannel: string;
  readonly localControlChannel: string;
  readonly eventsChannel: string;
  readonly aeronDirectory: string;
}

/**
 * Start of the mark file of an archive, after a message header.
 *
 * @source aeron-archive-mark-codecs.xml template 200
 */
export class MarkFileHeaderFlyweight implements SbeFlyweight {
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

  /** Semantic version of the archive files. Written last, so 0 means that the file is not ready. */
  get version(): number {
    return this.buffer.getInt32(this.offset);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Epoch, ms. -1 after a clean exit. */
  get activityTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set activityTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** Epoch, ms. */
  get startTimestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set startTimestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  get pid(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set pid(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  get controlStreamId(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set controlStreamId(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  get localControlStreamId(): number {
    return this.buffer.getInt32(this.offset + 36);
  }

  set localControlStreamId(value: number) {
    this.buffer.putInt32(this.offset + 36, value);
  }

  get eventsStreamId(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  set eventsStreamId(value: number) {
    this.buffer.putInt32(this.offset + 40, value);
  }

  /** Bytes in front of the error log. Since version 1; 0 from an older sender. */
  get headerLength(): number {
    return this.actingVersion < 1 ? 0 : this.buffer.getInt32(this.offset + 44);
  }

  set headerLength(value: number) {
    this.buffer.putInt32(this.offset + 44, value);
  }

  /** Bytes of the error log. Since version 1; 0 from an older sender. */
  get errorBufferLength(): number {
    return this.actingVersion < 1 ? 0 : this.buffer.getInt32(this.offset + 48);
  }

  set errorBufferLength(value: number) {
    this.buffer.putInt32(this.offset + 48, value);
  }

  /** Since version 2; -1 from an older sender. */
  get archiveId(): number {
    return this.actingVersion < 2 ? -1 : this.buffer.getRoundedInt64Unaligned(this.offset + 56);
  }

  /** All 64 bits of `archiveId`. Since version 2; -1n from an older sender. */
  get archiveIdExact(): bigint {
    return this.actingVersion < 2 ? -1n : this.buffer.getBigInt64(this.offset + 56);
  }

  set archiveId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 56, value);
  }

  /** Where the bytes of `controlChannel` start in the buffer. */
  get controlChannelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get controlChannelLength(): number {
    return this.buffer.getInt32(this.controlChannelOffset - 4);
  }

  /** Channel URI. */
  get controlChannel(): string {
    return this.buffer.getAscii(this.controlChannelOffset, this.controlChannelLength);
  }

  set controlChannel(value: string) {
    const end = putAsciiData(this.buffer, this.controlChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 4);
  }

  /** Where the bytes of `localControlChannel` start in the buffer. */
  get localControlChannelOffset(): number {
    const start = this.controlChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get localControlChannelLength(): number {
    return this.buffer.getInt32(this.localControlChannelOffset - 4);
  }

  /** Channel URI. */
  get localControlChannel(): string {
    return this.buffer.getAscii(this.localControlChannelOffset, this.localControlChannelLength);
  }

  set localControlChannel(value: string) {
    const end = putAsciiData(this.buffer, this.localControlChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 8);
  }

  /** Where the bytes of `eventsChannel` start in the buffer. */
  get eventsChannelOffset(): number {
    const start = this.localControlChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get eventsChannelLength(): number {
    return this.buffer.getInt32(this.eventsChannelOffset - 4);
  }

  /** Channel URI. */
  get eventsChannel(): string {
    return this.buffer.getAscii(this.eventsChannelOffset, this.eventsChannelLength);
  }

  set eventsChannel(value: string) {
    const end = putAsciiData(this.buffer, this.eventsChannelOffset, value);
    this.buffer.putUint8Array(end, EMPTY_TAIL, 12);
  }

  /** Where the bytes of `aeronDirectory` start in the buffer. */
  get aeronDirectoryOffset(): number {
    const start = this.eventsChannelOffset;
    return start + this.buffer.getInt32(start - 4) + 4;
  }

  get aeronDirectoryLength(): number {
    return this.buffer.getInt32(this.aeronDirectoryOffset - 4);
  }

  get aeronDirectory(): string {
    return this.buffer.getAscii(this.aeronDirectoryOffset, this.aeronDirectoryLength);
  }

  set aeronDirectory(value: string) {
    putAsciiData(this.buffer, this.aeronDirectoryOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(
    controlChannelLength: number,
    localControlChannelLength: number,
    eventsChannelLength: number,
    aeronDirectoryLength: number,
  ): number {
    return 152 + controlChannelLength + localControlChannelLength + eventsChannelLength + aeronDirectoryLength;
  }

  get encodedLength(): number {
    const start = this.aeronDirectoryOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = this.actingVersion < 1 ? 44 : this.actingVersion < 2 ? 52 : 64;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('controlChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('localControlChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('eventsChannel', length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('aeronDirectory', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): MarkFileHeaderFields {
    return {
      version: this.version,
      activityTimestamp: this.activityTimestamp,
      startTimestamp: this.startTimestamp,
      pid: this.pid,
      controlStreamId: this.controlStreamId,
      localControlStreamId: this.localControlStreamId,
      eventsStreamId: this.eventsStreamId,
      headerLength: this.headerLength,
      errorBufferLength: this.errorBufferLength,
      archiveId: exactValue(this.archiveIdExact),
      controlChannel: this.controlChannel,
      localControlChannel: this.localControlChannel,
      eventsChannel: this.eventsChannel,
      aeronDirectory: this.aeronDirectory,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: MarkFileHeaderFields): this {
    this.version = values.version;
    this.activityTimestamp = values.activityTimestamp;
    this.startTimestamp = values.startTimestamp;
    this.pid = values.pid;
    this.controlStreamId = values.controlStreamId;
    this.localControlStreamId = values.localControlStreamId;
    this.eventsStreamId = values.eventsStreamId;
    this.headerLength = values.headerLength;
    this.errorBufferLength = values.errorBufferLength;
    this.archiveId = values.archiveId;
    this.controlChannel = values.controlChannel;
    this.localControlChannel = values.localControlChannel;
    this.eventsChannel = values.eventsChannel;
    this.aeronDirectory = values.aeronDirectory;
    return this;
  }

  toString(): string {
    return describeMessage('MarkFileHeader', this);
  }
}
