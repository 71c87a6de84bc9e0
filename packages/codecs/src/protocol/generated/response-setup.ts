// SPDX-License-Identifier: Apache-2.0
/** ResponseSetup, generated from tools/codegen/tables/protocol/frames.layout.ts: change the table, never this file. */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const RESPONSE_SETUP_FRAME_LENGTH_OFFSET = 0;
export const RESPONSE_SETUP_VERSION_OFFSET = 4;
export const RESPONSE_SETUP_FLAGS_OFFSET = 5;
export const RESPONSE_SETUP_TYPE_OFFSET = 6;
export const RESPONSE_SETUP_SESSION_ID_OFFSET = 8;
export const RESPONSE_SETUP_STREAM_ID_OFFSET = 12;
export const RESPONSE_SETUP_RESPONSE_SESSION_ID_OFFSET = 16;

/** Bytes of the fixed block, optional fields included. */
export const RESPONSE_SETUP_BLOCK_LENGTH = 20;
/** Bytes of the shortest valid message. */
export const RESPONSE_SETUP_MIN_LENGTH = 20;

/**
 * Notifies a requester of the session id of its responses.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          frameLength                          |
 *       +---------------+---------------+---------------+---------------+
 *     4 |    version    |     flags     |             type              |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    12 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                       responseSessionId                       |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/ResponseSetupFlyweight
 */
export class ResponseSetupFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /**
   * Length with this header, in bytes. In a term: 0 before the frame is written, negative while it is being written.
   */
  get frameLength(): number {
    return this.buffer.getInt32(this.offset);
  }

  set frameLength(value: number) {
    this.buffer.putInt32(this.offset, value);
  }

  /** Protocol version, 0. */
  get version(): number {
    return this.buffer.getUint8(this.offset + 4);
  }

  set version(value: number) {
    this.buffer.putUint8(this.offset + 4, value);
  }

  /** The field at offset 5. */
  get flags(): number {
    return this.buffer.getUint8(this.offset + 5);
  }

  set flags(value: number) {
    this.buffer.putUint8(this.offset + 5, value);
  }

  /** One of FrameType. */
  get type(): number {
    return this.buffer.getUint16(this.offset + 6);
  }

  set type(value: number) {
    this.buffer.putUint16(this.offset + 6, value);
  }

  /** The field at offset 8. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 8);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 8, value);
  }

  /** The field at offset 12. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 12);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 12, value);
  }

  /** Session id of the publication that sends the responses. */
  get responseSessionId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set responseSessionId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  get encodedLength(): number {
    return 20;
  }

  validate(length: number): string | undefined {
    if (length < 20 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectResponseSetup(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('ResponseSetup', fields);
  }
}

/** The fields of the ResponseSetup in `length` bytes, or the problem that keeps them from being read. */
export function dissectResponseSetup(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new ResponseSetupFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    frameLength: message.frameLength,
    version: message.version,
    flags: message.flags,
    type: message.type,
    sessionId: message.sessionId,
    streamId: message.streamId,
    responseSessionId: message.responseSessionId,
  };
}

export const RESPONSE_SETUP_LAYOUT: MessageLayout<ResponseSetupFlyweight> = {
  name: 'ResponseSetup',
  minLength: RESPONSE_SETUP_MIN_LENGTH,
  Flyweight: ResponseSetupFlyweight,
  dissect: dissectResponseSetup,
};
