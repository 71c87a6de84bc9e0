// SPDX-License-Identifier: Apache-2.0
/** SnapshotProgress, generated from tools/codegen/tables/cluster/own.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShort } from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1009;
const BLOCK_LENGTH = 16;
const SCHEMA_ID = 111;
const SCHEMA_VERSION = 17;

/** The fields of SnapshotProgress as a plain object. */
export interface SnapshotProgressFields {
  readonly recordingId: number;
  readonly hasEnded: boolean;
  readonly hasFailed: boolean;
}

/**
 * A service goes on writing a snapshot after it has acknowledged it. Sent before that, and at the end.
 *
 * @source aeron-cluster-codecs.xml template 1009
 */
export class SnapshotProgressFlyweight implements SbeFlyweight {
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

  get recordingId(): number {
    return this.buffer.getInt64Unaligned(this.offset);
  }

  set recordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  get hasEnded(): boolean {
    return this.buffer.getInt32(this.offset + 8) === 1;
  }

  set hasEnded(value: boolean) {
    this.buffer.putInt32(this.offset + 8, value ? 1 : 0);
  }

  get hasFailed(): boolean {
    return this.buffer.getInt32(this.offset + 12) === 1;
  }

  set hasFailed(value: boolean) {
    this.buffer.putInt32(this.offset + 12, value ? 1 : 0);
  }

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 24;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 16;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShort(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): SnapshotProgressFields {
    return {
      recordingId: this.recordingId,
      hasEnded: this.hasEnded,
      hasFailed: this.hasFailed,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: SnapshotProgressFields): this {
    this.recordingId = values.recordingId;
    this.hasEnded = values.hasEnded;
    this.hasFailed = values.hasFailed;
    return this;
  }

  toString(): string {
    return describeMessage('SnapshotProgress', this);
  }
}
