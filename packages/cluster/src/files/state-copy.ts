// SPDX-License-Identifier: Apache-2.0
/**
 * member-state-0.dat and member-state-1.dat: two copies of all that a member has promised. See ADR 105.
 *
 *     0         4             8            12
 *     | CRC-32C | JSON length | log length | JSON | content of recording.log | unused |
 */
import { createChecksum } from '@aeron/archive/internal';
import { AtomicBuffer } from '@aeron/core/internal';
import { NO_VOTE, type Vote } from './node-state-file.ts';

export const STATE_COPY_NAMES = ['member-state-0.dat', 'member-state-1.dat'] as const;

/** The reason why a member must replace its log and snapshots by those of the others. */
export interface Damage {
  readonly reason: string;
  /** Whether last term and stop position still cover all that the member has confirmed. */
  readonly isLogEndKnown: boolean;
}

export interface MemberState {
  /** When the directory got its first copy. It tells copies apart that are from before the loss of a directory. */
  readonly createdMs?: number;
  /** Rises with each change. */
  readonly sequence: number;
  readonly recordingLog: Uint8Array;
  /** The latest term that recording.log has ever had. */
  readonly latestTermId: number;
  readonly vote: Vote;
  /** The log was committed and durable up to here, or further. */
  readonly durablePosition: number;
  /** The member has begun a new log, and has not caught up. */
  readonly isRejoining: boolean;
  /** Number of members at the latest start. */
  readonly memberCount?: number;
  readonly damage?: Damage | undefined;
  /** The recordings that a repair has replaced. They are deleted when the member has caught up. */
  readonly retiredRecordingIds: readonly number[];
}

export const EMPTY_STATE: MemberState = {
  sequence: 0,
  recordingLog: new Uint8Array(),
  latestTermId: -1,
  vote: NO_VOTE,
  durablePosition: 0,
  isRejoining: false,
  retiredRecordingIds: [],
};

const JSON_LENGTH_OFFSET = 4;
const LOG_LENGTH_OFFSET = 8;
const HEADER_LENGTH = 12;
/** The file grows in steps, so that a member with a full disk can usually still vote. */
const LENGTH_STEP = 4096;

let checksum: ReturnType<typeof createChecksum> | undefined;

export function encodeStateCopy({ recordingLog, ...fields }: MemberState): Uint8Array {
  const json = Buffer.from(JSON.stringify(fields));
  const end = HEADER_LENGTH + json.length + recordingLog.length;
  const buffer = AtomicBuffer.allocate(Math.ceil(end / LENGTH_STEP) * LENGTH_STEP);
  buffer.putInt32(JSON_LENGTH_OFFSET, json.length);
  buffer.putInt32(LOG_LENGTH_OFFSET, recordingLog.length);
  buffer.bytes.set(json, HEADER_LENGTH);
  buffer.bytes.set(recordingLog, HEADER_LENGTH + json.length);
  buffer.putInt32(0, checksumOf(buffer, end));
  return buffer.bytes;
}

/** @returns undefined if the copy is torn or damaged. */
export function decodeStateCopy(content: Uint8Array): MemberState | undefined {
  const buffer = AtomicBuffer.allocate(HEADER_LENGTH + content.length);
  buffer.bytes.set(content);
  const logOffset = HEADER_LENGTH + (buffer.getInt32(JSON_LENGTH_OFFSET) >>> 0);
  const end = logOffset + (buffer.getInt32(LOG_LENGTH_OFFSET) >>> 0);
  if (end > content.length || buffer.getInt32(0) !== checksumOf(buffer, end)) {
    return undefined;
  }
  const json = Buffer.from(content.subarray(HEADER_LENGTH, logOffset)).toString();
  return { ...JSON.parse(json), recordingLog: buffer.bytes.slice(logOffset, end) };
}

function checksumOf(buffer: AtomicBuffer, end: number): number {
  checksum ??= createChecksum('CRC-32C');
  return checksum(buffer, JSON_LENGTH_OFFSET, end - JSON_LENGTH_OFFSET);
}
