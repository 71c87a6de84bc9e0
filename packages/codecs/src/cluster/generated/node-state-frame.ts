// SPDX-License-Identifier: Apache-2.0
/** NodeStateFrame, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const NODE_STATE_FRAME_BLOCK_LENGTH_OFFSET = 0;
export const NODE_STATE_FRAME_TEMPLATE_ID_OFFSET = 2;
export const NODE_STATE_FRAME_SCHEMA_ID_OFFSET = 4;
export const NODE_STATE_FRAME_VERSION_OFFSET = 6;
export const NODE_STATE_FRAME_FRAME_LENGTH_OFFSET = 8;
export const NODE_STATE_FRAME_PADDING_OFFSET = 12;

/** Bytes of the fixed block, optional fields included. */
export const NODE_STATE_FRAME_BLOCK_LENGTH = 16;
/** Bytes of the shortest valid message. */
export const NODE_STATE_FRAME_MIN_LENGTH = 16;
/** Each one starts at a multiple of this. */
export const NODE_STATE_FRAME_ALIGNMENT = 8;

/**
 * Start of an entry in node-state.dat.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |          blockLength          |          templateId           |
 *       +---------------+---------------+---------------+---------------+
 *     4 |           schemaId            |            version            |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                            padding                            |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-cluster-node-state-codecs.xml messageHeader
 */
export class NodeStateFrameFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** The field at offset 0. */
  get blockLength(): number {
    return this.buffer.getUint16(this.offset);
  }

  set blockLength(value: number) {
    this.buffer.putUint16(this.offset, value);
  }

  /** The field at offset 2. */
  get templateId(): number {
    return this.buffer.getUint16(this.offset + 2);
  }

  set templateId(value: number) {
    this.buffer.putUint16(this.offset + 2, value);
  }

  /** The field at offset 4. */
  get schemaId(): number {
    return this.buffer.getUint16(this.offset + 4);
  }

  set schemaId(value: number) {
    this.buffer.putUint16(this.offset + 4, value);
  }

  /** Schema version. */
  get version(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set version(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
  }

  /** Bytes of the entry with this header. The next entry starts at the next multiple of 8. */
  get frameLength(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set frameLength(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get padding(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set padding(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  get encodedLength(): number {
    return 16;
  }

  validate(length: number): string | undefined {
    if (length < 16 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectNodeStateFrame(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('NodeStateFrame', fields);
  }
}

/** The fields of the NodeStateFrame in `length` bytes, or the problem that keeps them from being read. */
export function dissectNodeStateFrame(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new NodeStateFrameFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    blockLength: message.blockLength,
    templateId: message.templateId,
    schemaId: message.schemaId,
    version: message.version,
    frameLength: message.frameLength,
    padding: message.padding,
  };
}

export const NODE_STATE_FRAME_LAYOUT: MessageLayout<NodeStateFrameFlyweight> = {
  name: 'NodeStateFrame',
  minLength: NODE_STATE_FRAME_MIN_LENGTH,
  Flyweight: NodeStateFrameFlyweight,
  dissect: dissectNodeStateFrame,
};
