// SPDX-License-Identifier: Apache-2.0
/**
 * ConnectRequest, generated from tools/codegen/tables/archive/requests.layout.ts: change the table, never this file.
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

const TEMPLATE_ID = 2;
const BLOCK_LENGTH = 16;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ConnectRequest. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of ConnectRequest as a plain object. */
export interface ConnectRequestFields {
  readonly correlationId: number | bigint;
  readonly responseStreamId: number;
  readonly version: number;
  readonly responseChannel: string;
}

/**
 * Opens a control session with empty credentials. Older clients send it; see AuthConnectRequest.
 *
 * @source aeron-archive-codecs.xml template 2
 */
export class ConnectRequestFlyweight implements SbeFlyweight {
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

  /** Chosen by the client. The response carries it. */
  get correlationId(): number | bigint {
    return getExactInt64(this.buffer, this.offset);
  }

  set correlationId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset, value);
  }

  get responseStreamId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set responseStreamId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** Semantic version of the client's control protocol. Since version 2; 0 from an older sender. */
  get version(): number {
    return this.actingVersion < 2 ? 0 : this.buffer.getInt32(this.offset + 12);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** Where the bytes of `responseChannel` start in the buffer. */
  get responseChannelOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get responseChannelLength(): number {
    return this.buffer.getInt32(this.responseChannelOffset - 4);
  }

  /** Channel URI. */
  get responseChannel(): string {
    return this.buffer.getAscii(this.responseChannelOffset, this.responseChannelLength);
  }

  set responseChannel(value: string) {
    putAsciiData(this.buffer, this.responseChannelOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(responseChannelLength: number): number {
    return 28 + responseChannelLength;
  }

  get encodedLength(): number {
    const start = this.responseChannelOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = this.actingVersion < 2 ? 12 : 16;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('responseChannel', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ConnectRequestFields {
    return {
      correlationId: this.correlationId,
      responseStreamId: this.responseStreamId,
      version: this.version,
      responseChannel: this.responseChannel,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ConnectRequestFields): this {
    this.correlationId = values.correlationId;
    this.responseStreamId = values.responseStreamId;
    this.version = values.version;
    this.responseChannel = values.responseChannel;
    return this;
  }

  toString(): string {
    return describeMessage('ConnectRequest', this);
  }
}
