// SPDX-License-Identifier: Apache-2.0
/** CandidateTerm, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

export const CANDIDATE_TERM_CANDIDATE_TERM_ID_OFFSET = 0;
export const CANDIDATE_TERM_TIMESTAMP_OFFSET = 8;
export const CANDIDATE_TERM_LOG_POSITION_OFFSET = 16;
const TEMPLATE_ID = 301;
const BLOCK_LENGTH = 24;
const SCHEMA_ID = 112;
const SCHEMA_VERSION = 10;

/** The fields of CandidateTerm as a plain object. */
export interface CandidateTermFields {
  readonly candidateTermId: number;
  readonly timestamp: number;
  readonly logPosition: number;
}

/**
 * The member's vote.
 *
 * @source aeron-cluster-node-state-codecs.xml template 301
 */
export class CandidateTermFlyweight implements SbeFlyweight {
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
      offset + 16,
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

  /** Latest leadership term in which the member was a candidate or voted. -1: none. */
  get candidateTermId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set candidateTermId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** Epoch, ms. */
  get timestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set timestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  get logPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set logPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 40;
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
  toObject(): CandidateTermFields {
    return {
      candidateTermId: this.candidateTermId,
      timestamp: this.timestamp,
      logPosition: this.logPosition,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: CandidateTermFields): this {
    this.candidateTermId = values.candidateTermId;
    this.timestamp = values.timestamp;
    this.logPosition = values.logPosition;
    return this;
  }

  toString(): string {
    return describeMessage('CandidateTerm', this);
  }
}
