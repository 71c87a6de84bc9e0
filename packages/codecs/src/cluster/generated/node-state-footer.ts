// SPDX-License-Identifier: Apache-2.0
/** NodeStateFooter, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import { describeMessage, NO_BUFFER, type SbeFlyweight, tooShortError } from '../../sbe/flyweight.ts';

const TEMPLATE_ID = 304;
const BLOCK_LENGTH = 0;
const SCHEMA_ID = 112;
const SCHEMA_VERSION = 10;

/** The fields of NodeStateFooter as a plain object. */
export type NodeStateFooterFields = Readonly<Record<string, never>>;

/**
 * End of the entries.
 *
 * @source aeron-cluster-node-state-codecs.xml template 304
 */
export class NodeStateFooterFlyweight implements SbeFlyweight {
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

  /** Bytes of a message with its header. */
  static computeLength(): number {
    return 16;
  }

  get encodedLength(): number {
    return this.offset + this.actingBlockLength - this.messageStart;
  }

  validate(length: number): string | undefined {
    const limit = this.messageStart + length;
    const required = 0;
    const end = this.offset + this.actingBlockLength;
    if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toObject(): NodeStateFooterFields {
    return {};
  }

  set(_values: NodeStateFooterFields): this {
    return this;
  }

  toString(): string {
    return describeMessage('NodeStateFooter', this);
  }
}
