// SPDX-License-Identifier: Apache-2.0
/** The table of the counters of archives and their clients. Type ids, labels and keys match those of Java Aeron. */

import type { AtomicBuffer } from '@aeron/core/internal';
import type { CounterKind, CounterUnit } from './counter-kinds.ts';

/**
 * What the key of a counter holds. For `archive` and `agent` the key holds the archive's id, and the label of an
 * `agent` counter starts with the agent's name. For `recording` and `controlSession`, the key also identifies the
 * recording or the control session. For `none`, the key is empty.
 */
export type ArchiveCounterKeyKind = 'archive' | 'agent' | 'recording' | 'controlSession' | 'none';

export interface ArchiveCounterRow {
  readonly typeId: number;
  /** The start of the label. If `key` is `agent`, this text comes after the name of the agent. */
  readonly label: string;
  readonly key: ArchiveCounterKeyKind;
  readonly kind: CounterKind;
  readonly unit?: CounterUnit;
  /** Whether the counters of this type are the buckets and the sum of a `LatencyHistogram`. */
  readonly isHistogram?: true;
  readonly doc: string;
}

/** @source aeron-client/AeronCounters, aeron-archive/ArchiveCounters */
export const ARCHIVE_COUNTERS = {
  RECORDING_POSITION: {
    typeId: 100,
    label: 'rec-pos',
    key: 'recording',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Position up to which a recording is written. One counter per active recording.',
  },
  ERRORS: {
    typeId: 101,
    label: 'Archive Errors',
    key: 'archive',
    kind: 'count',
    doc: "Errors in the archive's error log.",
  },
  CONTROL_SESSIONS: {
    typeId: 102,
    label: 'Archive Control Sessions',
    key: 'archive',
    kind: 'gauge',
    doc: 'Clients connected to the archive.',
  },
  MAX_CYCLE_TIME: {
    typeId: 103,
    label: 'max cycle time in ns',
    key: 'agent',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Longest duty cycle of an archive agent: conductor, recorder or replayer.',
  },
  CYCLE_TIME_THRESHOLD_EXCEEDED: {
    typeId: 104,
    label: 'work cycle time exceeded count',
    key: 'agent',
    kind: 'count',
    doc: 'Duty cycles of an archive agent that exceeded the threshold in the label.',
  },
  MAX_WRITE_TIME: {
    typeId: 105,
    label: 'archive-recorder max write time in ns',
    key: 'archive',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Maximum duration of a write by the recorder.',
  },
  TOTAL_WRITE_BYTES: {
    typeId: 106,
    label: 'archive-recorder total write bytes',
    key: 'archive',
    kind: 'count',
    unit: 'bytes',
    doc: 'Total bytes written by the recorder.',
  },
  TOTAL_WRITE_TIME: {
    typeId: 107,
    label: 'archive-recorder total write time in ns',
    key: 'archive',
    kind: 'count',
    unit: 'ns',
    doc: 'Total time that the recorder spent writing.',
  },
  MAX_READ_TIME: {
    typeId: 108,
    label: 'archive-replayer max read time in ns',
    key: 'archive',
    kind: 'gauge',
    unit: 'ns',
    doc: 'Maximum duration of a read by the replayer.',
  },
  TOTAL_READ_BYTES: {
    typeId: 109,
    label: 'archive-replayer total read bytes',
    key: 'archive',
    kind: 'count',
    unit: 'bytes',
    doc: 'Total bytes read by the replayer.',
  },
  TOTAL_READ_TIME: {
    typeId: 110,
    label: 'archive-replayer total read time in ns',
    key: 'archive',
    kind: 'count',
    unit: 'ns',
    doc: 'Total time that the replayer spent reading.',
  },
  RECORDING_SESSIONS: {
    typeId: 111,
    label: 'Archive Recording Sessions',
    key: 'archive',
    kind: 'gauge',
    doc: 'Active recordings.',
  },
  REPLAY_SESSIONS: {
    typeId: 112,
    label: 'Archive Replay Sessions',
    key: 'archive',
    kind: 'gauge',
    doc: 'Active replays.',
  },
  CONTROL_SESSION: {
    typeId: 113,
    label: 'control-session',
    key: 'controlSession',
    kind: 'gauge',
    doc: 'Control session id of a client. There is one counter per client. Its reference id names the publication of responses to the client.',
  },
  PERSISTENT_SUBSCRIPTION_STATE: {
    typeId: 114,
    label: 'Persistent Subscription State',
    key: 'none',
    kind: 'gauge',
    doc: 'State of a PersistentSubscription: 12 = reading the recording, 16 = reading the live stream, 17 = failed.',
  },
  PERSISTENT_SUBSCRIPTION_JOIN_DIFFERENCE: {
    typeId: 115,
    label: 'Persistent Subscription Join Difference',
    key: 'none',
    kind: 'gauge',
    unit: 'bytes',
    doc: 'Bytes by which the live stream was ahead of the replay when a PersistentSubscription joined the live stream. Before that, it is the smallest 64-bit integer.',
  },
  PERSISTENT_SUBSCRIPTION_LIVE_LEFT_COUNT: {
    typeId: 116,
    label: 'Persistent Subscription Live Left Count',
    key: 'none',
    kind: 'count',
    doc: 'How often a PersistentSubscription lost the live stream.',
  },
  PERSISTENT_SUBSCRIPTION_LIVE_JOINED_COUNT: {
    typeId: 117,
    label: 'Persistent Subscription Live Joined Count',
    key: 'none',
    kind: 'count',
    doc: 'How often a PersistentSubscription joined the live stream.',
  },
  REPAIRED_RECORDINGS: {
    typeId: 190,
    label: 'Archive Repaired Recordings',
    key: 'archive',
    kind: 'gauge',
    doc: 'Recordings that needed repair when the archive started.',
  },
  HEARTBEAT: {
    typeId: 191,
    label: 'heartbeat in ms',
    kind: 'gauge',
    key: 'agent',
    unit: 'ms',
    doc: "Time of an archive thread's last heartbeat. The value stops advancing while the thread's disk syncs are stalled.",
  },
  REQUESTS: {
    typeId: 192,
    label: 'Archive Requests',
    kind: 'count',
    key: 'archive',
    doc: 'Client requests, excluding keep-alives.',
  },
  STORAGE_LOW: {
    typeId: 193,
    label: 'Archive Storage Low',
    kind: 'gauge',
    key: 'archive',
    doc: '1 while the disk is too full to start a recording.',
  },
  SYNC_LATENCY: {
    typeId: 194,
    label: 'archive-recorder sync latency',
    kind: 'count',
    key: 'archive',
    unit: 'ns',
    isHistogram: true,
    doc: "Time taken to sync recorded data, such as a member's log, to disk.",
  },
  DISK_LIMITS: {
    typeId: 195,
    label: 'Archive Disk Limits',
    kind: 'gauge',
    key: 'archive',
    unit: 'bytes',
    doc: 'Sum of the disk limits that the archive enforces, or 0 if it has none. The label lists each limit with its streams.',
  },
} as const satisfies Readonly<Record<string, ArchiveCounterRow>>;

export type ArchiveCounterName = keyof typeof ARCHIVE_COUNTERS;

// The keys of the counters of archives. Each key starts with the id of the archive. The exception is the key of a
// recording's counter:
//
//     recordingId int64, sessionId int32, length of the source identity int32, source identity,
//     archiveId int64 (not aligned)
//
// @source aeron-archive/ArchiveCounters, aeron-archive/RecordingPos

const INT64_LENGTH = 8;
/** The offsets of the fields in the key of a recording's counter. The id of the archive follows the source identity. */
export const RECORDING_KEY = {
  recordingId: 0,
  sessionId: 8,
  sourceIdentityLength: 12,
  sourceIdentity: 16,
} as const;

export interface RecordingCounterKey {
  readonly recordingId: number;
  readonly sessionId: number;
  /** The address of the publisher, or `aeron:ipc`. */
  readonly sourceIdentity: string;
  readonly archiveId: bigint;
}

/** Parses the key of a recording's counter. @returns undefined if the key is invalid. */
export function readRecordingCounterKey(key: AtomicBuffer): RecordingCounterKey | undefined {
  const sourceIdentityLength = key.getInt32(RECORDING_KEY.sourceIdentityLength);
  const archiveIdOffset = RECORDING_KEY.sourceIdentity + sourceIdentityLength;
  if (sourceIdentityLength < 0 || archiveIdOffset + INT64_LENGTH > key.capacity) {
    return undefined;
  }
  return {
    recordingId: key.getRoundedInt64Unaligned(RECORDING_KEY.recordingId),
    sessionId: key.getInt32(RECORDING_KEY.sessionId),
    sourceIdentity: key.getAscii(RECORDING_KEY.sourceIdentity, sourceIdentityLength),
    archiveId: key.getBigInt64(archiveIdOffset),
  };
}

/** Reads the archive id from the key of any archive counter, except the counter of a recording. */
export function readArchiveId(key: AtomicBuffer): bigint {
  return key.getBigInt64(0);
}

/**
 * The text that precedes the error message in the `STORAGE_LOW` counter's label. The label has the error from when a
 * recording fails until the next recording starts.
 */
export const RECORDING_FAILURE_PREFIX = ' recording failed: ';

/** A disk limit, as the label of the `DISK_LIMITS` counter lists it. A stream has the first limit that matches it. */
export interface ListedDiskLimit {
  readonly maxBytes: number;
  /** Undefined matches every stream. */
  readonly streamIds: readonly number[] | undefined;
}

export function diskLimitsLabel(limits: readonly ListedDiskLimit[]): string {
  const entries = limits.map(({ streamIds, maxBytes }) => ` ${streamIds ?? '*'}:${maxBytes};`);
  return ARCHIVE_COUNTERS.DISK_LIMITS.label + entries.join('');
}

/** A long label is truncated. It then lacks its last limits, and the semicolon tells whether an entry is complete. */
export function diskLimitsInLabel(label: string): ListedDiskLimit[] {
  return Array.from(label.matchAll(/ (\*|[-\d,]+):(\d+);/g), ([, ids = '', maxBytes]) => ({
    maxBytes: Number(maxBytes),
    streamIds: ids === '*' ? undefined : ids.split(',').map(Number),
  }));
}
