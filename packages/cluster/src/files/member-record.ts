// SPDX-License-Identifier: Apache-2.0
/**
 * The member record: the member's identity, and all state that it must not lose. See
 * docs/internals/recovery.md#the-member-record. Each of the two copies begins with format headers, which are followed
 * by this layout:
 *
 *     0               20        24            28           32
 *     | commit position | CRC-32C | JSON length | log length | JSON | content of recording.log | unused |
 *
 * The commit position changes with each commit, so it has its own checksum and is written separately.
 */

import { createChecksum } from '@aeron/archive/internal';
import {
  AeronError,
  AtomicBuffer,
  currentNameOf,
  encodeFormatHeaders,
  type Files,
  FORMATS,
  type Platform,
  REPLICATED_FORMATS,
  type StoredNames,
  skipFormatHeaders,
  storedCodec,
  withFields,
} from '@aeron/core/internal';
import type { MemberConfiguration } from '../consensus/addresses.ts';
import { isSeedSnapshot, type RepairCause } from '../consensus/plan-recovery.ts';
import { seededIncarnation } from '../consensus/plan-rejoin.ts';
import type { StartRecord } from '../consensus/plan-start.ts';
import { type StoredSummary, SUMMARY_FIELD_NAMES } from './log-summary.ts';
import { MemoryFile } from './memory-file.ts';
import { NO_VOTE, type Vote } from './node-state-file.ts';
import { RECORDING_LOG_NAME, readStoredEntries } from './recording-log.ts';
import type { RecordingLogEntry } from './recording-log-entry.ts';

export const COPY_NAMES = ['member-state-0.dat', 'member-state-1.dat'] as const;

export interface MemberRecord extends StartRecord {
  /** Increases with each change. */
  readonly generation: number;
  /** A random id, assigned when the directory's first record is created. */
  readonly diskId: number;
  readonly vote: Vote;
  /** The content of recording.log, which lists the terms and snapshots. */
  readonly recordingLog: Uint8Array;
  /** Identifies the log's recording. `origin` distinguishes it from recordings with the same id in other archives. */
  readonly logOrigin?: { readonly recordingId: number; readonly origin: string } | undefined;
  /** The highest term id that recording.log has ever contained, even if that term was removed later. */
  readonly latestTermId: number;
  /** The member's log is committed and durable at least up to this position. */
  readonly commitPosition: number;
  /** The log position of the newest snapshot set that was lost to corruption. */
  readonly lostSnapshotPosition?: number | undefined;
  /** If set, the member is repaired from another member's snapshots at its next start. The value gives the reason. */
  readonly repairCause?: RepairCause | undefined;
  /** Whether the log may lack entries that the member acknowledged. Cleared when the member completes an election. */
  readonly isRejoining: boolean;
  /**
   * Snapshots that the member started to copy, and that recording.log may not list yet. See
   * docs/internals/recovery.md#repairing-a-member.
   */
  readonly pendingCopies: readonly { readonly minRecordingId: number; readonly sessionId: number }[];
  /** The local recordings that another member's snapshots replaced. They are deleted once this member has caught up. */
  readonly retiredRecordingIds: readonly number[];
  /**
   * The last time that the state of this member's services differed from a majority's: the log position, and the number
   * of consecutive divergences. `otherVersion` is set if a member of that majority ran a different application version.
   * See docs/internals/recovery.md#divergence.
   */
  readonly divergence?:
    | { readonly logPosition: number; readonly count: number; readonly otherVersion?: number | undefined }
    | undefined;
  readonly summary?: StoredSummary | undefined;
  /** The last time that cluster time ran ahead of the wall clocks: by how much, and up to which log position. */
  readonly timeAhead?: { readonly aheadMs: number; readonly endPosition?: number | undefined } | undefined;
}

/** The content of a cluster directory. */
export interface FoundFiles {
  /** One element for each copy of the record that exists. An element is undefined if its copy is not intact. */
  readonly copies: readonly (MemberRecord | undefined)[];
  /** The content of recording.log. It is empty if the file is missing. */
  readonly recordingLog: Uint8Array;
  /** The content of node-state.dat; undefined if it is corrupt. */
  readonly vote: Vote | undefined;
}

type Entries = readonly RecordingLogEntry[];

export const CONFIGURATION_FIELD_NAMES: StoredNames<MemberConfiguration> = {
  termId: 'termId',
  changeTermId: 'changeTermId',
  nextMemberId: 'nextMemberId',
  members: ['members', { id: 'id', role: 'role', endpoints: 'endpoints', moveCount: 'moveCount' }],
};

const RECORD_CODEC = storedCodec<Omit<MemberRecord, 'recordingLog'>>({
  generation: 'generation',
  diskId: 'diskId',
  vote: ['vote', { candidateTermId: 'candidateTermId', logPosition: 'logPosition', timestamp: 'timestamp' }],
  logOrigin: ['logOrigin', { recordingId: 'recordingId', origin: 'origin' }],
  latestTermId: 'latestTermId',
  commitPosition: 'commitPosition',
  lostSnapshotPosition: 'lostSnapshotPosition',
  repairCause: ['repairCause', { reason: 'reason', kind: 'kind', isForeign: 'isForeign' }],
  isRejoining: 'isRejoining',
  pendingCopies: ['pendingCopies', { minRecordingId: 'minRecordingId', sessionId: 'sessionId' }],
  retiredRecordingIds: 'retiredRecordingIds',
  divergence: ['divergence', { logPosition: 'logPosition', count: 'count', otherVersion: 'otherVersion' }],
  summary: ['summary', SUMMARY_FIELD_NAMES],
  timeAhead: ['timeAhead', { aheadMs: 'aheadMs', endPosition: 'endPosition' }],
  incarnationId: 'incarnationId',
  origin: ['origin', { sourceId: 'sourceId', initialDiskIds: 'initialDiskIds', copiedPosition: 'copiedPosition' }],
  memberId: 'memberId',
  configuration: ['configuration', CONFIGURATION_FIELD_NAMES],
  backedUpConfiguration: ['backedUpConfiguration', CONFIGURATION_FIELD_NAMES],
  foreignMemberAddress: 'foreignMemberAddress',
});

const FORMAT_HEADERS = encodeFormatHeaders(FORMATS.memberRecord, ...REPLICATED_FORMATS);
export const COMMIT_POSITION_OFFSET: number = FORMAT_HEADERS.length;
const CHECKSUM_OFFSET = 20;
const JSON_LENGTH_OFFSET = 24;
const LOG_LENGTH_OFFSET = 28;
const HEADER_LENGTH = 32;
/** The file grows in steps of this length, so that a member with a full disk can usually still store a vote. */
const FILE_GROWTH_STEP_BYTES = 4096;

let checksum: ReturnType<typeof createChecksum> | undefined;
const commitPositionBuffer = AtomicBuffer.allocate(CHECKSUM_OFFSET);

/**
 * Reconstructs the member's record from the files that were found. It uses the newest intact copy. The files in Java
 * Aeron's format override it only where Java Aeron or a tool has changed them.
 *
 * @param diskId the id to use if the directory has no record.
 * @returns the record. It has a `repairCause` if the record may be missing votes or acknowledgements that the member
 *   has sent.
 */
export function recoverRecord({ copies, recordingLog, vote }: FoundFiles, diskId: number): MemberRecord {
  const intact = copies.filter((copy) => copy !== undefined).sort((a, b) => b.generation - a.generation);
  const [stored] = intact;
  const markDataLost = (record: MemberRecord, reason: string): MemberRecord => ({
    ...record,
    repairCause: { reason, kind: 'LOST' },
  });
  if (stored === undefined) {
    const isWellFormed = validEntries(recordingLog) !== undefined;
    const emptyRecord = {
      generation: 0,
      diskId,
      vote: NO_VOTE,
      isRejoining: false,
      pendingCopies: [],
      retiredRecordingIds: [],
    };
    const record = { ...emptyRecord, ...importLog(isWellFormed ? recordingLog : new Uint8Array()) };
    return copies.length === 0 && isWellFormed && vote !== undefined
      ? { ...record, vote }
      : markDataLost(record, 'files in the cluster directory are corrupt, and no copy of the member record is intact');
  }
  // Copies from different disks can't be ordered, because each disk counts its generations from 0.
  if (intact.some((copy) => copy.diskId !== stored.diskId)) {
    return markDataLost(
      { ...stored, incarnationId: undefined, origin: undefined },
      'the copies of the member record do not belong together, because they come from different disks',
    );
  }
  const change = classifyChange(recordingLog, stored);
  // A real new vote changes both the term and the timestamp, whereas a bit flip changes only one of them.
  const hasNewerVote =
    vote !== undefined &&
    vote.candidateTermId > stored.vote.candidateTermId &&
    vote.timestamp !== stored.vote.timestamp;
  const record = {
    ...stored,
    commitPosition: Math.max(
      ...intact.filter(({ generation }) => generation === stored.generation).map((copy) => copy.commitPosition),
    ),
    ...(hasNewerVote && { vote }),
    ...(change === 'edited' && { recordingLog }),
    ...(change === 'continued' && importLog(recordingLog)),
    ...(change === 'seeded' && importSeed(stored, recordingLog)),
  };
  if (change === 'corrupt' && recordingLog.length > stored.recordingLog.length) {
    return markDataLost(
      record,
      `${RECORDING_LOG_NAME} is corrupt, and may have had entries that are missing from the member record`,
    );
  }
  // A crash leaves at most one file partly written. So if one copy is corrupt, and another file also contradicts the
  // intact copy, a crash is not the only cause. The intact copy may then be outdated.
  const isConsistent = change !== 'corrupt' && vote?.candidateTermId === record.vote.candidateTermId;
  return isConsistent || intact.length > 1
    ? record
    : markDataLost(record, 'only one copy of the member record is intact, and it may be stale');
}

/**
 * Classifies how recording.log differs from the record. This distinguishes corruption from changes by Java Aeron and
 * its tools, which don't update the record. The file is `edited` if a tool sorted it or invalidated whole sets of
 * snapshots. It is `continued` if a Java member appended to it.
 */
export function classifyChange(
  content: Uint8Array,
  { latestTermId, recordingLog }: MemberRecord,
): 'none' | 'edited' | 'continued' | 'seeded' | 'corrupt' {
  if (Buffer.compare(content, recordingLog) === 0) {
    return 'none';
  }
  const [stored, onDisk] = [validEntries(recordingLog) ?? [], validEntries(content)];
  // A power failure can leave zeros instead of the first entry, and they would read as term 0.
  if (onDisk === undefined || (content.length > 0 && content.every((byte) => byte === 0))) {
    return 'corrupt';
  }
  if (isSeeded(stored, onDisk)) {
    return 'seeded';
  }
  // A member never shortens recording.log, so a file that is longer than the stored content can't be outdated.
  if (
    (content.length > recordingLog.length || lastTermId(onDisk) > latestTermId) &&
    containsAllStoredTerms(stored, onDisk)
  ) {
    return 'continued';
  }
  return isEdited(stored, onDisk) ? 'edited' : 'corrupt';
}

/** Decodes recording.log. @returns undefined if an entry is corrupt or the terms are inconsistent. */
export function validEntries(content: Uint8Array): Entries | undefined {
  let entries: Entries;
  try {
    entries = readStoredEntries(new MemoryFile(RECORDING_LOG_NAME, content)).map(({ entry }) => entry);
  } catch {
    return undefined;
  }
  const isOrdered = termsOf(entries).every((term, index, terms) => {
    const previousTerm = terms[index - 1] ?? {
      recordingId: term.recordingId,
      leadershipTermId: -1,
      termBaseLogPosition: -1,
    };
    return (
      term.recordingId === previousTerm.recordingId &&
      term.leadershipTermId > previousTerm.leadershipTermId &&
      term.termBaseLogPosition >= previousTerm.termBaseLogPosition
    );
  });
  return isOrdered ? entries : undefined;
}

/** Reads the existing copies of the record, with undefined for a corrupt copy. Changes no file. */
export function readCopies(files: Files, directory: string): (MemberRecord | undefined)[] {
  return COPY_NAMES.map((name) => `${directory}/${name}`)
    .filter((path) => files.kind(path) !== 'none')
    .map((path) => decodeRecord(files.read(path), path));
}

/** Reads the newest intact copy of the record, without changing any file. */
export function readNewestCopy(files: Files, directory: string): MemberRecord | undefined {
  return readCopies(files, directory)
    .filter((copy) => copy !== undefined)
    .sort((a, b) => b.generation - a.generation || b.commitPosition - a.commitPosition)[0];
}

/** Returns a random id for a disk or an incarnation. It has 48 bits, and is never 0. */
export function randomId(host: Platform['host']): number {
  return (host.randomInt32() >>> 0) * 2 ** 16 + (host.randomInt32() >>> 16) || 1;
}

/** Whether the directory contains a member record. Java Aeron never writes one. */
export function hasMemberRecord(files: Files, directory: string): boolean {
  return COPY_NAMES.some((name) => files.kind(`${directory}/${name}`) !== 'none');
}

export function encodeRecord({ recordingLog, ...fields }: MemberRecord): Uint8Array {
  const json = Buffer.from(JSON.stringify(RECORD_CODEC.encode(fields)));
  const end = HEADER_LENGTH + json.length + recordingLog.length;
  const buffer = AtomicBuffer.allocate(end);
  buffer.putInt32(JSON_LENGTH_OFFSET, json.length);
  buffer.putInt32(LOG_LENGTH_OFFSET, recordingLog.length);
  buffer.bytes.set(json, HEADER_LENGTH);
  buffer.bytes.set(recordingLog, HEADER_LENGTH + json.length);
  buffer.putInt32(CHECKSUM_OFFSET, recordChecksum(buffer, JSON_LENGTH_OFFSET, end));
  const copy = new Uint8Array(
    Math.ceil((FORMAT_HEADERS.length + end) / FILE_GROWTH_STEP_BYTES) * FILE_GROWTH_STEP_BYTES,
  );
  copy.set(FORMAT_HEADERS);
  copy.set(buffer.bytes, FORMAT_HEADERS.length);
  return copy;
}

/**
 * Encodes the commit position for a record of the given generation. The encoded position is ignored if it is found in a
 * record of any other generation.
 *
 * @returns the bytes to write directly after the format headers. They are valid until the next call.
 */
export function encodeCommitPosition(generation: number, commitPosition: number): Uint8Array {
  commitPositionBuffer.putInt64(0, generation);
  commitPositionBuffer.putInt64(8, commitPosition);
  commitPositionBuffer.putInt32(16, recordChecksum(commitPositionBuffer, 0, 16));
  return commitPositionBuffer.bytes;
}

/** Decodes a copy of the record. @returns undefined if it is torn or corrupt. @throws AeronError FORMAT_TOO_NEW. */
export function decodeRecord(copy: Uint8Array, path: string): MemberRecord | undefined {
  const content = skipFormatHeaders(FORMAT_HEADERS, copy, path);
  if (content === undefined) {
    return undefined;
  }
  const buffer = AtomicBuffer.allocate(HEADER_LENGTH + content.length);
  buffer.bytes.set(content);
  const logOffset = HEADER_LENGTH + (buffer.getInt32(JSON_LENGTH_OFFSET) >>> 0);
  const end = logOffset + (buffer.getInt32(LOG_LENGTH_OFFSET) >>> 0);
  if (end > content.length || buffer.getInt32(CHECKSUM_OFFSET) !== recordChecksum(buffer, JSON_LENGTH_OFFSET, end)) {
    return undefined;
  }
  const fields = RECORD_CODEC.decode(JSON.parse(Buffer.from(content.subarray(HEADER_LENGTH, logOffset)).toString()));
  const hasValidCommitPosition =
    buffer.getInt32(16) === recordChecksum(buffer, 0, 16) && buffer.getRoundedInt64(0) === fields.generation;
  const commitPosition = hasValidCommitPosition ? buffer.getRoundedInt64(8) : fields.commitPosition;
  const { repairCause } = fields;
  const cause = repairCause && { repairCause: { ...repairCause, kind: currentNameOf(repairCause.kind) } };
  return { ...fields, ...cause, commitPosition, recordingLog: buffer.bytes.slice(logOffset, end) };
}

function recordChecksum(buffer: AtomicBuffer, start: number, end: number): number {
  checksum ??= createChecksum('CRC-32C');
  return checksum(buffer, start, end - start);
}

function importLog(recordingLog: Uint8Array) {
  const latestTermId = lastTermId(validEntries(recordingLog) ?? []);
  return { recordingLog, latestTermId, commitPosition: 0, logOrigin: undefined };
}

/**
 * Imports a recording.log that was seeded from a snapshot. Log positions begin at 0 again, so this is a new
 * incarnation. The member id is cleared, so that a member may use a copy of another member's directory. That is safe,
 * because all members have the same data after seeding.
 */
function importSeed(stored: MemberRecord, recordingLog: Uint8Array): Partial<MemberRecord> {
  const seedIds = (validEntries(recordingLog) ?? []).filter(isSeedSnapshot).map(({ recordingId }) => recordingId);
  const source = validEntries(stored.recordingLog)?.find(({ recordingId }) => recordingId === Math.max(...seedIds));
  const incarnationId = seededIncarnation(stored.incarnationId, source?.logPosition ?? 0);
  return { ...importLog(recordingLog), incarnationId, memberId: undefined, lostSnapshotPosition: undefined };
}

function termsOf(entries: Entries): Entries {
  return entries.filter(({ type, isValid }) => type === 'TERM' && isValid);
}

function lastTermId(entries: Entries): number {
  return termsOf(entries).at(-1)?.leadershipTermId ?? -1;
}

function containsAllStoredTerms(stored: Entries, onDisk: Entries): boolean {
  const keyOf = (term: RecordingLogEntry): string =>
    [term.recordingId, term.leadershipTermId, term.termBaseLogPosition].join();
  const keys = new Set(termsOf(onDisk).map(keyOf));
  return termsOf(stored).every((term) => keys.has(keyOf(term)));
}

/** Whether `onDisk` results from seeding, which drops all terms and moves the newest snapshots to position 0. */
function isSeeded(stored: Entries, onDisk: Entries): boolean {
  const newestSeedRecordingId = (entries: Entries): number =>
    Math.max(-1, ...entries.filter(isSeedSnapshot).map(({ recordingId }) => recordingId));
  const [oldTerm] = termsOf(stored);
  return (
    oldTerm !== undefined &&
    newestSeedRecordingId(onDisk) > newestSeedRecordingId(stored) &&
    termsOf(onDisk).every(({ recordingId }) => recordingId > oldTerm.recordingId)
  );
}

function isEdited(stored: Entries, onDisk: Entries): boolean {
  const validPositions = new Set(
    onDisk.filter(({ type, isValid }) => type !== 'TERM' && isValid).map(({ logPosition }) => logPosition),
  );
  const expected = stored.map((entry) =>
    entry.type === 'TERM' || validPositions.has(entry.logPosition) ? entry : { ...entry, isValid: false },
  );
  return JSON.stringify(expected) === JSON.stringify(onDisk);
}

/** Reads the membership from the record. It is safe while the member runs, as only one copy is written at a time. */
export function storedMembers(files: Files, directory: string) {
  const { memberId, configuration } = readNewestCopy(files, directory) ?? {};
  if (memberId === undefined || configuration === undefined) {
    throw new AeronError(
      'FILE_ACCESS',
      withFields`the directory has no intact member record (the file that identifies a member): path=${directory}`,
    );
  }
  const self = configuration.members.find(({ id }) => id === memberId)?.endpoints ?? '';
  return { memberId, self, members: configuration.members.map(({ endpoints }) => endpoints) };
}
