// SPDX-License-Identifier: Apache-2.0
/** CatalogHeader, generated from tools/codegen/tables/archive/storage.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

export const CATALOG_HEADER_VERSION_OFFSET = 0;
export const CATALOG_HEADER_LENGTH_OFFSET = 4;
export const CATALOG_HEADER_NEXT_RECORDING_ID_OFFSET = 8;
export const CATALOG_HEADER_ALIGNMENT_OFFSET = 16;
const TEMPLATE_ID = 20;
const BLOCK_LENGTH = 32;
const SCHEMA_ID = 101;
const SCHEMA_VERSION = 14;

/** The fields of CatalogHeader as a plain object. */
export interface CatalogHeaderFields {
  readonly version: number;
  readonly length: number;
  readonly nextRecordingId: number;
  readonly alignment: number;
}

/**
 * Start of the catalog file. It has no message header.
 *
 * @source aeron-archive-codecs.xml template 20
 */
export class CatalogHeaderFlyweight implements SbeFlyweight {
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

  /** Semantic version of the file. */
  get version(): number {
    return this.buffer.getInt32(this.offset);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Bytes of this header. */
  get length(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  set length(value: number) {
    this.buffer.putInt32(this.offset + 4, value);
  }

  get nextRecordingId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set nextRecordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** Each entry starts at a multiple of this from the end of the header, bytes. */
  get alignment(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set alignment(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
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
    const required = 20;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): CatalogHeaderFields {
    return {
      version: this.version,
      length: this.length,
      nextRecordingId: this.nextRecordingId,
      alignment: this.alignment,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: CatalogHeaderFields): this {
    this.version = values.version;
    this.length = values.length;
    this.nextRecordingId = values.nextRecordingId;
    this.alignment = values.alignment;
    return this;
  }

  toString(): string {
    return describeMessage('CatalogHeader', this);
  }
}
