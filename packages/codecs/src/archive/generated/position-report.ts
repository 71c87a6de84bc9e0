// SPDX-License-Identifier: Apache-2.0
/**
 * PositionReport, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  describeMessage,
  getExactInt64,
  NO_BUFFER,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1007;
const BLOCK_LENGTH = 40;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of PositionReport as a plain object. */
export interface PositionReportFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly position: number;
  readonly stopPosition: number;
  readonly truncationCount: number;
  readonly sessionId: number;
}

/**
 * The only response to an AwaitPositionRequest. All fields are read at the same moment.
 *
 * @source aeron-archive-codecs.xml template 1007
 */
export class PositionReportFlyweight implements SbeFlyweight {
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

  /** The recorded or the durable position, as requested. */
  get position(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set position(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** -1: the recording is active. */
  get stopPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set stopPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Number of times the recording was truncated since the archive started. */
  get truncationCount(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set truncationCount(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  /** The publication that was recorded last. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 36);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 36, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 48;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 40;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): PositionReportFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      position: this.position,
      stopPosition: this.stopPosition,
      truncationCount: this.truncationCount,
      sessionId: this.sessionId,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: PositionReportFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.position = values.position;
    this.stopPosition = values.stopPosition;
    this.truncationCount = values.truncationCount;
    this.sessionId = values.sessionId;
    return this;
  }

  toString(): string {
    return describeMessage('PositionReport', this);
  }
}
