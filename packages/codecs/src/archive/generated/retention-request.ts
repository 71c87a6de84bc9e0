// SPDX-License-Identifier: Apache-2.0
/**
 * RetentionRequest, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this
 * file.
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

const TEMPLATE_ID = 1004;
const BLOCK_LENGTH = 52;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of RetentionRequest as a plain object. */
export interface RetentionRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly maxAgeMs: number;
  readonly maxBytes: number;
  readonly maxCount: number;
  readonly applyStreamId: boolean;
  readonly streamId: number;
  readonly isDryRun: boolean;
}

/**
 * Deletes the oldest data beyond these limits. The response is a RetentionResult for each affected recording, then OK.
 *
 * @source aeron-archive-codecs.xml template 1004
 */
export class RetentionRequestFlyweight implements SbeFlyweight {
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

  /** -1: no limit. */
  get maxAgeMs(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set maxAgeMs(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** -1: no limit. */
  get maxBytes(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set maxBytes(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** -1: no limit. */
  get maxCount(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set maxCount(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  get applyStreamId(): boolean {
    return this.buffer.getInt32(this.offset + 40) === 1;
  }

  set applyStreamId(value: boolean) {
    this.buffer.putInt32(this.offset + 40, value ? 1 : 0);
  }

  get streamId(): number {
    return this.buffer.getInt32(this.offset + 44);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 44, value);
  }

  get isDryRun(): boolean {
    return this.buffer.getInt32(this.offset + 48) === 1;
  }

  set isDryRun(value: boolean) {
    this.buffer.putInt32(this.offset + 48, value ? 1 : 0);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 60;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 52;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): RetentionRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      maxAgeMs: this.maxAgeMs,
      maxBytes: this.maxBytes,
      maxCount: this.maxCount,
      applyStreamId: this.applyStreamId,
      streamId: this.streamId,
      isDryRun: this.isDryRun,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: RetentionRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.maxAgeMs = values.maxAgeMs;
    this.maxBytes = values.maxBytes;
    this.maxCount = values.maxCount;
    this.applyStreamId = values.applyStreamId;
    this.streamId = values.streamId;
    this.isDryRun = values.isDryRun;
    return this;
  }

  toString(): string {
    return describeMessage('RetentionRequest', this);
  }
}
