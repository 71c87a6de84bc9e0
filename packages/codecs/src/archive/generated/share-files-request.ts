// SPDX-License-Identifier: Apache-2.0
/**
 * ShareFilesRequest, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  fieldTooShortError,
  getExactInt64,
  NO_BUFFER,
  putByteData,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1170;
const BLOCK_LENGTH = 20;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ShareFilesRequest. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of ShareFilesRequest as a plain object. */
export interface ShareFilesRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly clusterId: number;
  readonly directory: Uint8Array;
}

/**
 * A member shares its services' files for reading. The response contains the ms since the last such read, or -1.
 *
 * @source aeron-archive-codecs.xml template 1170
 */
export class ShareFilesRequestFlyweight implements SbeFlyweight {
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

  get clusterId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set clusterId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** Where the bytes of `directory` start in the buffer. */
  get directoryOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get directoryLength(): number {
    return this.buffer.getInt32(this.directoryOffset - 4);
  }

  /** UTF-8. The last path segment must be service-files. */
  get directory(): Uint8Array {
    return this.buffer.subarray(this.directoryOffset, this.directoryLength);
  }

  set directory(value: Uint8Array) {
    putByteData(this.buffer, this.directoryOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(directoryLength: number): number {
    return 32 + directoryLength;
  }

  get encodedLength(): number {
    const start = this.directoryOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 20;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('directory', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ShareFilesRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      clusterId: this.clusterId,
      directory: this.directory.slice(),
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ShareFilesRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.clusterId = values.clusterId;
    this.directory = values.directory;
    return this;
  }

  toString(): string {
    return describeMessage('ShareFilesRequest', this);
  }
}
