// SPDX-License-Identifier: Apache-2.0
/**
 * RecordingLogEntry, generated from tools/codegen/tables/cluster/files.layout.ts: change the table, never this file.
 */
import type { AtomicBuffer } from '@aeron/core/internal';
import {
  type DissectedFields,
  type Flyweight,
  formatFields,
  type MessageLayout,
  NO_BUFFER,
  tooShortError,
} from '../../base/flyweight.ts';

export const RECORDING_LOG_ENTRY_RECORDING_ID_OFFSET = 0;
export const RECORDING_LOG_ENTRY_LEADERSHIP_TERM_ID_OFFSET = 8;
export const RECORDING_LOG_ENTRY_TERM_BASE_LOG_POSITION_OFFSET = 16;
export const RECORDING_LOG_ENTRY_LOG_POSITION_OFFSET = 24;
export const RECORDING_LOG_ENTRY_TIMESTAMP_OFFSET = 32;
export const RECORDING_LOG_ENTRY_SERVICE_ID_OFFSET = 40;
export const RECORDING_LOG_ENTRY_ENTRY_TYPE_OFFSET = 44;

/** Bytes of the fixed block, optional fields included. */
export const RECORDING_LOG_ENTRY_BLOCK_LENGTH = 48;
/** Bytes of the shortest valid message. */
export const RECORDING_LOG_ENTRY_MIN_LENGTH = 48;

/**
 * An entry of recording.log, at a multiple of 64. With type 2 the endpoint of an archive follows: length (i32) and
 * text.
 *
 * ```text
 *       +---------------+---------------+---------------+---------------+
 *     0 |                          recordingId                          |
 *     4 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *     8 |                       leadershipTermId                        |
 *    12 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    16 |                      termBaseLogPosition                      |
 *    20 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    24 |                          logPosition                          |
 *    28 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    32 |                           timestamp                           |
 *    36 |                                                               |
 *       +---------------+---------------+---------------+---------------+
 *    40 |                           serviceId                           |
 *       +---------------+---------------+---------------+---------------+
 *    44 |                           entryType                           |
 *       +---------------+---------------+---------------+---------------+
 * ```
 * @source aeron-cluster/RecordingLog
 */
export class RecordingLogEntryFlyweight implements Flyweight {
  buffer: AtomicBuffer = NO_BUFFER;
  offset = 0;

  wrap(buffer: AtomicBuffer, offset: number): this {
    this.buffer = buffer;
    this.offset = offset;
    return this;
  }

  /** Recording of the log or of a snapshot. */
  get recordingId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset);
  }

  set recordingId(value: number) {
    this.buffer.putInt64Unaligned(this.offset, value);
  }

  /** The field at offset 8. */
  get leadershipTermId(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 8);
  }

  set leadershipTermId(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 8, value);
  }

  /** Where the term starts. */
  get termBaseLogPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 16);
  }

  set termBaseLogPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 16, value);
  }

  /** Where the term ends, or where the snapshot was taken. -1: the term has not ended. */
  get logPosition(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 24);
  }

  set logPosition(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 24, value);
  }

  /** Cluster time, in the time unit of the cluster. */
  get timestamp(): number {
    return this.buffer.getRoundedInt64Unaligned(this.offset + 32);
  }

  set timestamp(value: number) {
    this.buffer.putInt64Unaligned(this.offset + 32, value);
  }

  /** -1: the consensus module, or a term. */
  get serviceId(): number {
    return this.buffer.getInt32(this.offset + 40);
  }

  set serviceId(value: number) {
    this.buffer.putInt32(this.offset + 40, value);
  }

  /** 0: term, 1: snapshot, 2: snapshot of a standby, -1: removed. Bit 31 marks an invalid entry. */
  get entryType(): number {
    return this.buffer.getInt32(this.offset + 44);
  }

  set entryType(value: number) {
    this.buffer.putInt32(this.offset + 44, value);
  }

  get encodedLength(): number {
    return 48;
  }

  validate(length: number): string | undefined {
    if (length < 48 || this.offset + length > this.buffer.capacity) {
      return tooShortError(length);
    }
    return undefined;
  }

  toString(): string {
    const fields = dissectRecordingLogEntry(this.buffer, this.offset, this.buffer.capacity - this.offset);
    return formatFields('RecordingLogEntry', fields);
  }
}

/** The fields of the RecordingLogEntry in `length` bytes, or the problem that keeps them from being read. */
export function dissectRecordingLogEntry(buffer: AtomicBuffer, offset: number, length: number): DissectedFields {
  const message = new RecordingLogEntryFlyweight().wrap(buffer, offset);
  const problem = message.validate(length);
  if (problem !== undefined) {
    return { problem };
  }
  return {
    recordingId: message.recordingId,
    leadershipTermId: message.leadershipTermId,
    termBaseLogPosition: message.termBaseLogPosition,
    logPosition: message.logPosition,
    timestamp: message.timestamp,
    serviceId: message.serviceId,
    entryType: message.entryType,
  };
}

export const RECORDING_LOG_ENTRY_LAYOUT: MessageLayout<RecordingLogEntryFlyweight> = {
  name: 'RecordingLogEntry',
  minLength: RECORDING_LOG_ENTRY_MIN_LENGTH,
  Flyweight: RecordingLogEntryFlyweight,
  dissect: dissectRecordingLogEntry,
};
