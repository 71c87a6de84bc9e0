// SPDX-License-Identifier: Apache-2.0
/**
 * LossReportEntry, generated from tools/codegen/tables/cnc/loss-report.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  align4,
  type DissectedFields,
  type Flyweight,
  fieldTooShortError,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  padTo4,
  tooShortError,
  varDataEnd,
} from '../../base/flyweight.ts';

export const LOSS_REPORT_ENTRY_OBSERVATION_COUNT_OFFSET = 0;
export const LOSS_REPORT_ENTRY_TOTAL_BYTES_LOST_OFFSET = 8;
export const LOSS_REPORT_ENTRY_FIRST_OBSERVATION_TIMESTAMP_MS_OFFSET = 16;
export const LOSS_REPORT_ENTRY_LAST_OBSERVATION_TIMESTAMP_MS_OFFSET = 24;
export const LOSS_REPORT_ENTRY_SESSION_ID_OFFSET = 32;
export const LOSS_REPORT_ENTRY_STREAM_ID_OFFSET = 36;
export const LOSS_REPORT_ENTRY_CHANNEL_LENGTH_OFFSET = 40;

/** Bytes of the fixed block, optional fields included. */
export const LOSS_REPORT_ENTRY_BLOCK_LENGTH = 40;
/** Bytes of the shortest valid message. */
export const LOSS_REPORT_ENTRY_MIN_LENGTH = 48;
/** Each one starts at a multiple of this. */
export const LOSS_REPORT_ENTRY_ALIGNMENT = 64;

/**
 * Entry of loss-report.dat.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                       observationCount                        |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                        totalBytesLost                         |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                  firstObservationTimestampMs                  |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                  lastObservationTimestampMs                   |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                           sessionId                           |
 *       +---------------+---------------+---------------+---------------+
 *    36 |                           streamId                            |
 *       +---------------+---------------+---------------+---------------+
 *    40 |                    channelLength (4 bytes)                    |
 *       +---------------+---------------+---------------+---------------+
 *    44 |                      channel (ASCII) ...                      |
 *       +---------------+---------------+---------------+---------------+
 *       |                    sourceLength (4 bytes)                     |
 *       +---------------+---------------+---------------+---------------+
 *       |                      source (ASCII) ...                       |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-driver/LossReport
 */
export class LossReportEntryFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** 0 ends the report. Stored last. */
  get observationCount(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set observationCount(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get totalBytesLost(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set totalBytesLost(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** Epoch ms. */
  get firstObservationTimestampMs(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set firstObservationTimestampMs(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Epoch ms. */
  get lastObservationTimestampMs(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set lastObservationTimestampMs(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** The field at offset 32. */
  get sessionId(): number {
    return this.buffer.getInt32(this.offset + 32);
  }

  set sessionId(value: number) {
    this.buffer.putInt32(this.offset + 32, value);
  }

  /** The field at offset 36. */
  get streamId(): number {
    return this.buffer.getInt32(this.offset + 36);
  }

  set streamId(value: number) {
    this.buffer.putInt32(this.offset + 36, value);
  }

  /** Where the bytes of `channel` start in the buffer. */
  get channelOffset(): number {
    return this.offset + 44;
  }

  /** Bytes of `channel`. */
  get channelLength(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  /** Channel URI of the subscription. */
  get channel(): string {
    return this.buffer.getAscii(this.channelOffset, this.channelLength);
  }

  set channel(value: string) {
    const lengthOffset = this.offset + 40;
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
    padTo4(this.buffer, lengthOffset + 4, value.length);
  }

  /** Where the bytes of `source` start in the buffer. */
  get sourceOffset(): number {
    return this.channelOffset + align4(this.channelLength) + 4;
  }

  /** Bytes of `source`. */
  get sourceLength(): number {
    return this.buffer.getInt32(this.channelOffset + align4(this.channelLength));
  }

  /** `host:port` of the sender. Set it after the fields before it, whose lengths decide where it is. */
  get source(): string {
    return this.buffer.getAscii(this.sourceOffset, this.sourceLength);
  }

  set source(value: string) {
    const lengthOffset = this.channelOffset + align4(this.channelLength);
    this.buffer.putInt32(lengthOffset, value.length);
    this.buffer.putAscii(lengthOffset + 4, value);
  }

  /** Bytes of a message with variable-length fields of these lengths. */
  static computeLength(channelLength: number, sourceLength: number): number {
    return (48 + align4(channelLength) + sourceLength + 63) & ~63;
  }

  get encodedLength(): number {
    return (this.sourceOffset - this.offset + this.sourceLength + 63) & ~63;
  }

  validate(length: number): string | undefined {
    if (length < 48 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    const channelEnd = varDataEnd(this.buffer, this.offset, 40, 4, length);
    if (channelEnd < 0) {
      return fieldTooShortError('channel', length);
    }
    if (varDataEnd(this.buffer, this.offset, align4(channelEnd), 4, length) < 0) {
      return fieldTooShortError('source', length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectLossReportEntry(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('LossReportEntry', fields);
  }
}

/** The fields of the LossReportEntry in `length` bytes, or the problem that keeps them from being read. */
export function dissectLossReportEntry(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new LossReportEntryFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    observationCount: message.observationCount,
    totalBytesLost: message.totalBytesLost,
    firstObservationTimestampMs: message.firstObservationTimestampMs,
    lastObservationTimestampMs: message.lastObservationTimestampMs,
    sessionId: message.sessionId,
    streamId: message.streamId,
    channel: message.channel,
    source: message.source,
  };
}

export const LOSS_REPORT_ENTRY_LAYOUT: MessageLayout<LossReportEntryFlyweight> = {
  name: 'LossReportEntry',
  minLength: LOSS_REPORT_ENTRY_MIN_LENGTH,
  Flyweight: LossReportEntryFlyweight,
  dissect: dissectLossReportEntry,
};
