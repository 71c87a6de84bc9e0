// SPDX-License-Identifier: Apache-2.0
/**
 * StorageSpaceEvent, generated from tools/codegen/tables/archive/extensions.layout.ts: change the table, never this
 * file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 1003;
const BLOCK_LENGTH = 32;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of StorageSpaceEvent as a plain object. */
export interface StorageSpaceEventFields {
  readonly controlSessionId: number;
  readonly usableBytes: number;
  readonly thresholdBytes: number;
  readonly isLow: boolean;
  readonly failedRecordingCount: number;
}

/**
 * Notifies every session that the archive's disk is almost full, is full, or has space again.
 *
 * @source aeron-archive-codecs.xml template 1003
 */
export class StorageSpaceEventFlyweight implements SbeFlyweight {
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

  get controlSessionId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set controlSessionId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  get usableBytes(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set usableBytes(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  get thresholdBytes(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set thresholdBytes(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  get isLow(): boolean {
    return this.buffer.getInt32(this.offset + 24) === 1;
  }

  set isLow(value: boolean) {
    this.buffer.putInt32(this.offset + 24, value ? 1 : 0);
  }

  /** Number of recordings stopped by a full disk since the archive started. */
  get failedRecordingCount(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  set failedRecordingCount(value: number) {
    this.buffer.putInt32(this.offset + 28, value);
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
    const required = 32;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): StorageSpaceEventFields {
    return {
      controlSessionId: this.controlSessionId,
      usableBytes: this.usableBytes,
      thresholdBytes: this.thresholdBytes,
      isLow: this.isLow,
      failedRecordingCount: this.failedRecordingCount,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: StorageSpaceEventFields): this {
    this.controlSessionId = values.controlSessionId;
    this.usableBytes = values.usableBytes;
    this.thresholdBytes = values.thresholdBytes;
    this.isLow = values.isLow;
    this.failedRecordingCount = values.failedRecordingCount;
    return this;
  }

  toString(): string {
    return describeMessage('StorageSpaceEvent', this);
  }
}
