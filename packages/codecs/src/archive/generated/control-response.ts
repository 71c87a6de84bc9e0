// SPDX-License-Identifier: Apache-2.0
/**
 * ControlResponse, generated from tools/codegen/tables/archive/responses.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  exactValue,
  fieldTooShortError,
  getExactInt64,
  NO_BUFFER,
  putAsciiData,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1;
const BLOCK_LENGTH = 32;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The empty groups and data behind the fixed fields of a ControlResponse. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of ControlResponse as a plain object. */
export interface ControlResponseFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly relevantId: number | bigint;
  readonly code: number;
  readonly version: number;
  readonly errorMessage: string;
}

/**
 * Response to a request.
 *
 * @source aeron-archive-codecs.xml template 1
 */
export class ControlResponseFlyweight implements SbeFlyweight {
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

  /** Result of the request. Its meaning depends on the request and on `code`. */
  get relevantId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  /** All 64 bits of `relevantId`. */
  get relevantIdExact(): bigint {
    return this.buffer.getBigInt64(this.offset + 16);
  }

  set relevantId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 16, value);
  }

  /** One of ControlResponseCode. */
  get code(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set code(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** Semantic version of the archive's control protocol. Since version 4; 0 from an older sender. */
  get version(): number {
    return this.actingVersion < 4 ? 0 : this.buffer.getInt32(this.offset + 28);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset + 28, value);
  }

  /** Where the bytes of `errorMessage` start in the buffer. */
  get errorMessageOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get errorMessageLength(): number {
    return this.buffer.getInt32(this.errorMessageOffset - 4);
  }

  get errorMessage(): string {
    return this.buffer.getAscii(this.errorMessageOffset, this.errorMessageLength);
  }

  set errorMessage(value: string) {
    putAsciiData(this.buffer, this.errorMessageOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(errorMessageLength: number): number {
    return 44 + errorMessageLength;
  }

  get encodedLength(): number {
    const start = this.errorMessageOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = this.actingVersion < 4 ? 28 : 32;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return fieldTooShortError('errorMessage', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): ControlResponseFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      relevantId: exactValue(this.relevantIdExact),
      code: this.code,
      version: this.version,
      errorMessage: this.errorMessage,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: ControlResponseFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.relevantId = values.relevantId;
    this.code = values.code;
    this.version = values.version;
    this.errorMessage = values.errorMessage;
    return this;
  }

  toString(): string {
    return describeMessage('ControlResponse', this);
  }
}
