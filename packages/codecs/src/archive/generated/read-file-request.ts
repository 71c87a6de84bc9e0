// SPDX-License-Identifier: Apache-2.0
/**
 * ReadFileRequest, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this file.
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

const TEMPLATE_ID = 1171;
const BLOCK_LENGTH = 36;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ReadFileRequest. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of ReadFileRequest as a plain object. */
export interface ReadFileRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly position: number;
  readonly length: number;
  readonly clusterId: number;
  readonly serviceId: number;
  readonly fileName: string;
}

/**
 * Reads a range of a shared file. The response is FileChunks, then OK.
 *
 * @source aeron-archive-codecs.xml template 1171
 */
export class ReadFileRequestFlyweight implements SbeFlyweight {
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

  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** At most 512 KiB. 0 reports that the block at the position is corrupt. */
  get length(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set length(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  get clusterId(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  set clusterId(value: number) {
    this.buffer.putInt32(this.offset + 28, value);
  }

  get serviceId(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set serviceId(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  /** Where the bytes of `fileName` start in the buffer. */
  get fileNameOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get fileNameLength(): number {
    return this.buffer.getInt32(this.fileNameOffset - 4);
  }

  /** The file's name in the service's directory. */
  get fileName(): string {
    return this.buffer.getAscii(this.fileNameOffset, this.fileNameLength);
  }

  set fileName(value: string) {
    putAsciiData(this.buffer, this.fileNameOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(fileNameLength: number): number {
    return 48 + fileNameLength;
  }

  get encodedLength(): number {
    const start = this.fileNameOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 36;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('fileName', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ReadFileRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      position: this.position,
      length: this.length,
      clusterId: this.clusterId,
      serviceId: this.serviceId,
      fileName: this.fileName,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ReadFileRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.position = values.position;
    this.length = values.length;
    this.clusterId = values.clusterId;
    this.serviceId = values.serviceId;
    this.fileName = values.fileName;
    return this;
  }

  toString(): string {
    return describeMessage('ReadFileRequest', this);
  }
}
