// SPDX-License-Identifier: Apache-2.0
/** NodeStateHeader, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

export const NODE_STATE_HEADER_VERSION_OFFSET = 0;
export const NODE_STATE_HEADER_PADDING_OFFSET = 4;
const TEMPLATE_ID = 300;
const BLOCK_LENGTH = 8;
const SCHEMA_ID = 112;
const SCHEMA_VERSION = 10;

/** The fields of NodeStateHeader as a plain object. */
export interface NodeStateHeaderFields {
  readonly version: number;
  readonly padding: number;
}

/**
 * Start of node-state.dat. It has no message header.
 *
 * @source aeron-cluster-node-state-codecs.xml template 300
 */
export class NodeStateHeaderFlyweight implements SbeFlyweight {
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

  /** Semantic version of the file. */
  get version(): number {
    return this.buffer.getInt32(this.offset);
  }

  set version(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  get padding(): number {
    return this.buffer.getInt32(this.offset + 4);
  }

  set padding(value: number) {
    this.buffer.putInt32(this.offset + 4, value);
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
    const required = 8;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  /** A copy, which stays valid when the buffer is used again. */
  toObject(): NodeStateHeaderFields {
    return {
      version: this.version,
      padding: this.padding,
    };
  }

  /** Sets all fields in the order of the schema. */
  set(values: NodeStateHeaderFields): this {
    this.version = values.version;
    this.padding = values.padding;
    return this;
  }

  toString(): string {
    return describeMessage('NodeStateHeader', this);
  }
}
