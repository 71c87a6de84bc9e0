// SPDX-License-Identifier: Apache-2.0
/** MemberResponse, generated from tools/codegen/tables/cluster/members.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  dataEnd,
  describeMessage,
  getExactInt64,
  NO_BUFFER,
  putAsciiData,
  putInt64Data,
  type SbeFlyweight,
  tooShort,
  tooShortFor,
} from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1012;
const BLOCK_LENGTH = 16;
const SCHEMA_ID = 111;
const SCHEMA_VERSION = 17;

/** What follows the fixed fields of a MemberResponse until something is set: empty groups and data. */
const EMPTY_TAIL = new Uint8Array(4);

/** The fields of MemberResponse as a plain object. */
export interface MemberResponseFields {
  readonly correlationId: number | bigint;
  readonly memberId: number;
  readonly code: number;
  readonly text: string;
}

/**
 * Answers the MemberRequest of a member, or refuses a MemberJoinRequest.
 *
 * @source aeron-cluster-codecs.xml template 1012
 */
export class MemberResponseFlyweight implements SbeFlyweight {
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

  get correlationId(): number | bigint {
    return getExactInt64(this.buffer, this.offset);
  }

  set correlationId(value: number | bigint) {
    putInt64Data(this.buffer, this.offset, value);
  }

  /** The sender. */
  get memberId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set memberId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** 0: done, 1: ask again, 2: refused. */
  get code(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set code(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** Where the bytes of `text` start in the buffer. */
  get textOffset(): number {
    return this.offset + this.actingBlockLength + 4;
  }

  get textLength(): number {
    return this.buffer.getInt32(this.textOffset - 4);
  }

  get text(): string {
    return this.buffer.getAscii(this.textOffset, this.textLength);
  }

  set text(value: string) {
    putAsciiData(this.buffer, this.textOffset, value);
  }

  /** Bytes of a message with its header, for variable-length fields of these lengths. */
  static computeLength(textLength: number): number {
    return 28 + textLength;
  }

  get encodedLength(): number {
    const start = this.textOffset;
    return start + this.buffer.getInt32(start - 4) - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 16;
    let end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShort(length);
    }
    end = dataEnd(this.buffer, end, limit);
    if (end < 0) {
      return tooShortFor('text', length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): MemberResponseFields {
    return {
      correlationId: this.correlationId,
      memberId: this.memberId,
      code: this.code,
      text: this.text,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: MemberResponseFields): this {
    this.correlationId = values.correlationId;
    this.memberId = values.memberId;
    this.code = values.code;
    this.text = values.text;
    return this;
  }

  toString(): string {
    return describeMessage('MemberResponse', this);
  }
}
