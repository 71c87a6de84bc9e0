// SPDX-License-Identifier: Apache-2.0
/**
 * OnPublicationReady, generated from tools/codegen/tables/command/events.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const ON_PUBLICATION_READY_CORRELATION_ID_OFFSET = 0;
export const ON_PUBLICATION_READY_REGISTRATION_ID_OFFSET = 8;
export const ON_PUBLICATION_READY_SESSION_ID_OFFSET = 16;
export const ON_PUBLICATION_READY_STREAM_ID_OFFSET = 20;
export const ON_PUBLICATION_READY_PUBLICATION_LIMIT_COUNTER_ID_OFFSET = 24;
export const ON_PUBLICATION_READY_CHANNEL_STATUS_COUNTER_ID_OFFSET = 28;
export const ON_PUBLICATION_READY_LOG_FILE_NAME_LENGTH_OFFSET = 32;

/** Bytes of the fixed block, optional fields included. */
export const ON_PUBLICATION_READY_BLOCK_LENGTH = 32;
/** Bytes of the shortest valid message. */
export const ON_PUBLICATION_READY_MIN_LENGTH = 36;

/**
 * A publication was added.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                         correlationId                         |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                        registrationId                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    20 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                   publicationLimitCounterId                   |
 *       +---------------+---------------+---------------+---------------+
 *    28 |                    channelStatusCounterId                     |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                  logFileNameLength (4 bytes)                  |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                    logFileName (ASCII) ...                    |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-client/PublicationBuffersReadyFlyweight
 */
export class PublicationBuffersReadyFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Correlation id of the command. */
  get correlationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set correlationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** Registration id of the publication that created the log. */
  get registrationId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set registrationId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** The field at offset 16. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 16);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 16, value);
  }

  /** The field at offset 20. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 20);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 20, value);
  }

  /** The field at offset 24. */
  get publicationLimitCounterId(): number {
    return this.buffer.getInt32(this.offset + 24);
  }

  set publicationLimitCounterId(value: number) {
    this.buffer.putInt32(this.offset + 24, value);
  }

  /** -1 on IPC. */
  get channelStatusCounterId(): number {
    return this.buffer.getInt32(this.offset + 28);
  }

  set channelStatusCounterId(value: number) {
    this.buffer.putInt32(this.offset + 28, value);
  }

  /** Where the bytes of `logFileName` start in the buffer. */
  get logFileNameOffset(): number {
    return this.offset + 36;
  }

  /** Bytes of `logFileName`. */
  get logFileNameLength(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  /** Path of the log buffer file. */
  get logFileName(): string {
    return this.buffer.getAscii(this.logFileNameOffset, this.logFileNameLength);
  }

  set logFileName(value: string) {
    const lengthOffset = this.offset + 32;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(logFileNameLength: number): number {
    return 36 + logFileNameLength;
  }

  get encodedLength(): number {
    return this.logFileNameOffset - this.offset + this.logFileNameLength;
  }

  validate(length: number): string | undefined {
    if (length < 36 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    if (varDataEnd(this.buffer, this.offset, 32, 4, length) < 0) {
      return fieldTooShortError('logFileName', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectOnPublicationReady(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('OnPublicationReady', fields);
  }
}

/** The fields of the OnPublicationReady in `length` bytes, or the problem that keeps them from being read. */
export function dissectOnPublicationReady(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new PublicationBuffersReadyFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    correlationId: message.correlationId,
    registrationId: message.registrationId,
    sessionId: message.sessionId,
    streamId: message.streamId,
    publicationLimitCounterId: message.publicationLimitCounterId,
    channelStatusCounterId: message.channelStatusCounterId,
    logFileName: message.logFileName,
  };
}

export const ON_PUBLICATION_READY_LAYOUT: MessageLayout<PublicationBuffersReadyFlyweight> = {
  name: 'OnPublicationReady',
  minLength: ON_PUBLICATION_READY_MIN_LENGTH,
  Flyweight: PublicationBuffersReadyFlyweight,
  dissect: dissectOnPublicationReady,
};
