// SPDX-License-Identifier: Apache-2.0
/**
 * StopReplayRequest, generated from tools/codegen/tables/archive/requests.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  describeMessage,
  exactValue,
  getExactInt64,
  NO_BUFFER,
  putInt64Data,
  type SbeFlyweight,
  tooShortError,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 7;
const BLOCK_LENGTH = 24;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of StopReplayRequest as a plain object. */
export interface StopReplayRequestFields {
  readonly controlSessionId: number;
  readonly correlationId: number | bigint;
  readonly replaySessionId: number | bigint;
}

/**
 * Stops a replay.
 *
 * @source aeron-archive-codecs.xml template 7
 */
export class StopReplayRequestFlyweight implements SbeFlyweight {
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

  /** From the response that started the replay. */
  get replaySessionId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  /** All 64 bits of `replaySessionId`. */
  get replaySessionIdExact(): bigint {
    return this.buffer.getBigInt64(this.offset + 16);
  }

  set replaySessionId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset + 16, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 32;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 24;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): StopReplayRequestFields {
    return {
      controlSessionId: this.controlSessionId,
      correlationId: this.correlationId,
      replaySessionId: exactValue(this.replaySessionIdExact),
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: StopReplayRequestFields): this {
    this.controlSessionId = values.controlSessionId;
    this.correlationId = values.correlationId;
    this.replaySessionId = values.replaySessionId;
    return this;
  }

  toString(): string {
    return describeMessage('StopReplayRequest', this);
  }
}
