// SPDX-License-Identifier: Apache-2.0
/**
 * One entry of recording.log: a leadership term, or the snapshot of a service or of the consensus module.
 *
 * @source aeron-cluster/RecordingLog.Entry
 */

import { RECORDING_LOG_ENTRY_BLOCK_LENGTH, RecordingLogEntryFlyweight } from '@aeron/codecs/internal-cluster';
import { AtomicBuffer } from '@aeron/core/internal';
import { enumNames } from '../protocol/enum-names.ts';

const RECORDING_LOG_ENTRY_TYPES = { TERM: 0, SNAPSHOT: 1, STANDBY_SNAPSHOT: 2 } as const;

/** The type of a recording log entry. A STANDBY_SNAPSHOT is stored in the archive of a standby node. */
export type RecordingLogEntryType = 'TERM' | 'SNAPSHOT' | 'STANDBY_SNAPSHOT';

/** The service id that represents the consensus module. */
export const CONSENSUS_MODULE_ID = -1;

/** An entry of the recording log: a leadership term, or the snapshot of a service or of the consensus module. */
export interface RecordingLogEntry {
  readonly type: RecordingLogEntryType;
  /** The id of the recording that holds the log or the snapshot. */
  readonly recordingId: number;
  readonly leadershipTermId: number;
  /** The position at which the term begins. */
  readonly termBaseLogPosition: number;
  /** The term's end position, or -1 while the term is open. For a snapshot, the position at which it was taken. */
  readonly logPosition: number;
  /** The entry's timestamp, in cluster time. */
  readonly timestamp: number;
  /** The service that took the snapshot. -1 for the consensus module, and for a term. */
  readonly serviceId: number;
  /** Invalid entries are ignored. */
  readonly isValid: boolean;
  /** Control endpoint of the archive that has the snapshot; set only for a STANDBY_SNAPSHOT. */
  readonly archiveEndpoint: string;
}

export const ENTRY_ALIGNMENT = 64;
const INVALID_FLAG = 1 << 31;
const REMOVED_ENTRY_TYPE = -1;
const ENDPOINT_OFFSET = RECORDING_LOG_ENTRY_BLOCK_LENGTH + 4;
const MAX_ENTRY_LENGTH = 4096;
const typeNameOf = enumNames(RECORDING_LOG_ENTRY_TYPES);

/** The length of an entry in the file, including padding. */
export function entryLength({ type, archiveEndpoint }: Pick<RecordingLogEntry, 'type' | 'archiveEndpoint'>): number {
  const length =
    type === 'STANDBY_SNAPSHOT' ? ENDPOINT_OFFSET + archiveEndpoint.length : RECORDING_LOG_ENTRY_BLOCK_LENGTH;
  return Math.ceil(length / ENTRY_ALIGNMENT) * ENTRY_ALIGNMENT;
}

/** Reads the entry at `offset`. @returns undefined if it was removed. @throws RangeError if it is corrupt. */
export function decodeEntry(buffer: AtomicBuffer, offset: number): RecordingLogEntry | undefined {
  const fields = new RecordingLogEntryFlyweight().wrap(buffer, offset);
  const { entryType } = fields;
  if (entryType === REMOVED_ENTRY_TYPE) {
    return undefined;
  }
  const type = typeNameOf(entryType & ~INVALID_FLAG);
  if (type === undefined) {
    throw new RangeError(`unknown entryType=${entryType}`);
  }
  return {
    type,
    recordingId: fields.recordingId,
    leadershipTermId: fields.leadershipTermId,
    termBaseLogPosition: fields.termBaseLogPosition,
    logPosition: fields.logPosition,
    timestamp: fields.timestamp,
    serviceId: fields.serviceId,
    isValid: (entryType & INVALID_FLAG) === 0,
    archiveEndpoint: type === 'STANDBY_SNAPSHOT' ? decodeEndpoint(buffer, offset) : '',
  };
}

export function encodeEntry(entry: RecordingLogEntry): Uint8Array {
  const length = entryLength(entry);
  if (length > MAX_ENTRY_LENGTH) {
    throw new RangeError(
      `recording log entry is too large: length=${length} maxLength=${MAX_ENTRY_LENGTH} archiveEndpoint=${entry.archiveEndpoint}`,
    );
  }
  const buffer = AtomicBuffer.allocate(length);
  const fields = new RecordingLogEntryFlyweight().wrap(buffer, 0);
  fields.recordingId = entry.recordingId;
  fields.leadershipTermId = entry.leadershipTermId;
  fields.termBaseLogPosition = entry.termBaseLogPosition;
  fields.logPosition = entry.logPosition;
  fields.timestamp = entry.timestamp;
  fields.serviceId = entry.serviceId;
  fields.entryType = entryTypeValue(entry);
  if (entry.type === 'STANDBY_SNAPSHOT') {
    buffer.putInt32(RECORDING_LOG_ENTRY_BLOCK_LENGTH, entry.archiveEndpoint.length);
    buffer.putAscii(ENDPOINT_OFFSET, entry.archiveEndpoint);
  }
  return buffer.bytes;
}

export function entryTypeValue({ type, isValid }: Pick<RecordingLogEntry, 'type' | 'isValid'>): number {
  return RECORDING_LOG_ENTRY_TYPES[type] | (isValid ? 0 : INVALID_FLAG);
}

/**
 * The order in which entries are used: by term id, then by term base position. A term precedes its snapshots, which are
 * ordered by position. At one position, a standby's set comes first. In a set, services come from the highest id to the
 * lowest, and the consensus module last.
 */
export function compareEntries(a: RecordingLogEntry, b: RecordingLogEntry): number {
  const typeOrder = TYPE_ORDER.indexOf(a.type) - TYPE_ORDER.indexOf(b.type);
  return (
    a.leadershipTermId - b.leadershipTermId ||
    a.termBaseLogPosition - b.termBaseLogPosition ||
    (a.type === 'TERM' || b.type === 'TERM'
      ? typeOrder
      : a.logPosition - b.logPosition || typeOrder || b.serviceId - a.serviceId)
  );
}

const TYPE_ORDER: readonly RecordingLogEntryType[] = ['TERM', 'STANDBY_SNAPSHOT', 'SNAPSHOT'];

function decodeEndpoint(buffer: AtomicBuffer, offset: number): string {
  const length = buffer.getInt32(offset + RECORDING_LOG_ENTRY_BLOCK_LENGTH);
  if (length < 0 || length > Math.min(MAX_ENTRY_LENGTH, buffer.capacity - offset) - ENDPOINT_OFFSET) {
    throw new RangeError(`invalid endpoint length in a recording log entry: length=${length}`);
  }
  return buffer.getAscii(offset + ENDPOINT_OFFSET, length);
}

/** The snapshots of one position: first that of the consensus module, then those of the services by id. */
export type SnapshotEntries = readonly [RecordingLogEntry, ...RecordingLogEntry[]];

/** Returns the complete and valid snapshot sets, oldest first. */
export function snapshotSets(
  entries: readonly RecordingLogEntry[],
  serviceCount: number,
  type: 'SNAPSHOT' | 'STANDBY_SNAPSHOT' = 'SNAPSHOT',
): SnapshotEntries[] {
  const snapshots = entries.filter((entry) => entry.isValid && entry.type === type);
  return snapshots
    .filter(({ serviceId }) => serviceId === CONSENSUS_MODULE_ID)
    .map((moduleSnapshot): SnapshotEntries => {
      const entriesOfSet = snapshots.filter((entry) => isInSameSnapshotSet(entry, moduleSnapshot));
      const services = Array.from({ length: serviceCount }, (_, id) =>
        entriesOfSet.findLast(({ serviceId }) => serviceId === id),
      );
      return [moduleSnapshot, ...services.filter((entry) => entry !== undefined)];
    })
    .filter(({ length }) => length === serviceCount + 1)
    .sort(([a], [b]) => a.logPosition - b.logPosition);
}

/**
 * The newest valid snapshot set, for tools that don't know the number of services. The consensus module's entry is
 * written last, so a set that has this entry is complete.
 */
export function latestSnapshots(entries: readonly RecordingLogEntry[]): SnapshotEntries | undefined {
  const snapshots = entries.filter(({ type }) => type === 'SNAPSHOT');
  const moduleSnapshot = snapshots.findLast(({ isValid, serviceId }) => isValid && serviceId === CONSENSUS_MODULE_ID);
  const ids = snapshots
    .filter((entry) => moduleSnapshot !== undefined && isInSameSnapshotSet(entry, moduleSnapshot))
    .map(({ serviceId }) => serviceId);
  return snapshotSets(snapshots, Math.max(CONSENSUS_MODULE_ID, ...ids) + 1).at(-1);
}

/** Selects the snapshot set for a backup query: the newest at or before `logPosition`, or else the oldest. */
export function snapshotsForQuery(
  entries: readonly RecordingLogEntry[],
  serviceCount: number,
  logPosition: number,
): readonly RecordingLogEntry[] {
  const sets = snapshotSets(entries, serviceCount);
  return sets.findLast(([moduleSnapshot]) => moduleSnapshot.logPosition <= logPosition) ?? sets[0] ?? [];
}

/** Returns each standby's newest snapshot set, if it is newer than the local snapshots. The newest set comes first. */
export function standbyCandidates(entries: readonly RecordingLogEntry[], serviceCount: number): SnapshotEntries[] {
  const localPosition = snapshotSets(entries, serviceCount).at(-1)?.[0].logPosition ?? -1;
  const newest = new Map(
    snapshotSets(entries, serviceCount, 'STANDBY_SNAPSHOT').map((set) => [set[0].archiveEndpoint, set]),
  );
  return [...newest.values()]
    .filter(([moduleSnapshot]) => moduleSnapshot.logPosition > localPosition)
    .sort(([a], [b]) => b.logPosition - a.logPosition || (a.archiveEndpoint < b.archiveEndpoint ? -1 : 1));
}

function isInSameSnapshotSet(a: RecordingLogEntry, b: RecordingLogEntry): boolean {
  return (
    a.logPosition === b.logPosition &&
    a.leadershipTermId === b.leadershipTermId &&
    a.archiveEndpoint === b.archiveEndpoint
  );
}
