// SPDX-License-Identifier: Apache-2.0
/**
 * recording.log: which leadership terms a member's log has, and which snapshots can be loaded. The file is small, so
 * all of it is in memory.
 *
 * Call `sync` before a promise to others depends on an entry. `storeTerm` and `truncate` do so themselves.
 *
 * @source aeron-cluster/RecordingLog
 */
import {
  RECORDING_LOG_ENTRY_BLOCK_LENGTH,
  RECORDING_LOG_ENTRY_ENTRY_TYPE_OFFSET,
  RECORDING_LOG_ENTRY_LOG_POSITION_OFFSET,
} from '@aeron/codecs/cluster';
import { AeronError, AtomicBuffer, assert, type Files } from '@aeron/core/internal';
import type { EntryFile } from './memory-file.ts';
import {
  CONSENSUS_MODULE_ID,
  compareEntries,
  decodeEntry,
  ENTRY_ALIGNMENT,
  encodeEntry,
  entryLength,
  entryTypeValue,
  type RecordingLogEntry,
} from './recording-log-entry.ts';

export const RECORDING_LOG_NAME = 'recording.log';

const OPEN = -1;
const REMOVED = -1;

/** A term that begins. */
export interface NewTerm {
  /** The recording of the log. All terms are in one recording. */
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly timestamp: number;
}

/** An entry with its offset in the file. */
interface StoredEntry {
  readonly offset: number;
  entry: RecordingLogEntry;
}

export class RecordingLog {
  readonly #file: EntryFile;
  /** Sorted by `compareEntries`. */
  #stored: StoredEntry[] = [];

  /**
   * Opens the file, or creates an empty one.
   *
   * @param file replaces the file on the disk. A member's changes go through `MemberFiles`.
   * @throws AeronError FILE_ACCESS if it is damaged.
   */
  constructor(files: Files, clusterDirectory: string, file?: EntryFile) {
    const path = `${clusterDirectory}/${RECORDING_LOG_NAME}`;
    const isNew = files.kind(path) === 'none';
    this.#file = file ?? files.open(path, 'open-or-create');
    try {
      if (isNew) {
        files.syncDirectory(clusterDirectory);
      }
      this.#stored = readAll(this.#file);
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** All entries, also invalid ones, in the order of use. See `compareEntries`. */
  get entries(): readonly RecordingLogEntry[] {
    return this.#stored.map(({ entry }) => entry);
  }

  /** The valid terms, oldest first. */
  get terms(): readonly RecordingLogEntry[] {
    return this.entries.filter(({ type, isValid }) => type === 'TERM' && isValid);
  }

  /**
   * Adds an open term, and ends the one before it where the new one begins. Missing terms, in which no leader was
   * found, are filled in as empty ones. A term that is there already is opened again. Returns once it is on the disk.
   */
  storeTerm(term: NewTerm): void {
    const last = this.terms.at(-1);
    const { leadershipTermId, termBaseLogPosition } = term;
    if (last?.leadershipTermId === leadershipTermId) {
      assert(
        last.termBaseLogPosition === termBaseLogPosition,
        `the leadership term is already stored with another base position: leadershipTermId=${leadershipTermId} termBaseLogPosition=${last.termBaseLogPosition} new=${termBaseLogPosition}`,
      );
      this.#writeLogPosition(this.#find(last), OPEN);
      this.sync();
      return;
    }
    this.#checkNewTerm(term, last);
    if (last !== undefined) {
      this.#writeLogPosition(this.#find(last), termBaseLogPosition);
    }
    const firstTermId = last === undefined ? this.#firstTermId(leadershipTermId) : last.leadershipTermId + 1;
    for (let id = firstTermId; id < leadershipTermId; id++) {
      this.#append({ ...termEntry(term), leadershipTermId: id, logPosition: termBaseLogPosition });
    }
    this.#append(termEntry(term));
    this.sync();
  }

  /** Sets the end position of a term. */
  commitLogPosition(leadershipTermId: number, logPosition: number): void {
    const term = this.terms.find((entry) => entry.leadershipTermId === leadershipTermId);
    assert(term !== undefined, `the recording log does not have the term: leadershipTermId=${leadershipTermId}`);
    this.#writeLogPosition(this.#find(term), logPosition);
  }

  /** Ends the log with a term and a position, and removes what is after them. Returns once that is on the disk. */
  truncate(leadershipTermId: number, logPosition: number): void {
    const isAfter = ({ entry }: StoredEntry): boolean => entry.leadershipTermId > leadershipTermId;
    for (const stored of this.#stored.filter(isAfter)) {
      this.#remove(stored);
    }
    this.#stored = this.#stored.filter((stored) => !isAfter(stored));
    if (this.terms.some((entry) => entry.leadershipTermId === leadershipTermId)) {
      this.commitLogPosition(leadershipTermId, logPosition);
    }
    this.sync();
  }

  /** Adds a snapshot. If it has an invalid entry already, that entry is replaced. */
  appendSnapshot(snapshot: Omit<RecordingLogEntry, 'type' | 'isValid' | 'archiveEndpoint'>): void {
    this.#appendSnapshot({ ...snapshot, type: 'SNAPSHOT', isValid: true, archiveEndpoint: '' });
  }

  /** Adds a snapshot that another archive has, for a later replication. */
  appendStandbySnapshot(snapshot: Omit<RecordingLogEntry, 'type' | 'isValid'>): void {
    this.#appendSnapshot({ ...snapshot, type: 'STANDBY_SNAPSHOT', isValid: true });
  }

  /** Marks an entry of `entries` as unusable. */
  invalidate(entry: RecordingLogEntry): void {
    const stored = this.#find(entry);
    stored.entry = { ...entry, isValid: false };
    this.#writeType(stored.offset, entryTypeValue(stored.entry));
  }

  /** Removes the snapshots that are in a recording. */
  removeSnapshot(recordingId: number): void {
    const isIn = ({ entry }: StoredEntry): boolean => entry.type === 'SNAPSHOT' && entry.recordingId === recordingId;
    for (const stored of this.#stored.filter(isIn)) {
      this.#remove(stored);
    }
    this.#stored = this.#stored.filter((stored) => !isIn(stored));
  }

  /** Removes the snapshots beyond a log position, and syncs. If they were only invalid, a validation would restore them. */
  removeSnapshotsAfter(position: number): void {
    for (const { type, logPosition, recordingId } of [...this.entries]) {
      if (type === 'SNAPSHOT' && logPosition > position) {
        this.removeSnapshot(recordingId);
      }
    }
    this.sync();
  }

  /**
   * Marks the snapshots at the newest position as unusable, so that the next start uses older ones.
   *
   * @returns false if there are none.
   */
  invalidateLatestSnapshots(): boolean {
    const snapshots = this.entries.filter(({ type, isValid }) => type !== 'TERM' && isValid);
    const newest = snapshots
      .filter(({ serviceId }) => serviceId === CONSENSUS_MODULE_ID)
      .reduce((position, entry) => Math.max(position, entry.logPosition), -1);
    const latest = snapshots.filter(({ logPosition }) => logPosition === newest);
    for (const entry of latest) {
      this.invalidate(entry);
    }
    return latest.length > 0;
  }

  /** Returns once all changes are on the disk. */
  sync(): void {
    this.#file.syncData();
  }

  close(): void {
    this.#file.close();
  }

  #checkNewTerm({ recordingId, leadershipTermId, termBaseLogPosition }: NewTerm, last?: RecordingLogEntry): void {
    assert(recordingId >= 0, `the log has no recording: recordingId=${recordingId}`);
    if (last === undefined) {
      return;
    }
    assert(
      last.recordingId === recordingId,
      `all terms must be in one recording: recordingId=${last.recordingId} new=${recordingId}`,
    );
    assert(
      last.leadershipTermId < leadershipTermId && last.termBaseLogPosition <= termBaseLogPosition,
      `terms must be added in order: leadershipTermId=${last.leadershipTermId} termBaseLogPosition=${last.termBaseLogPosition} ` +
        `newLeadershipTermId=${leadershipTermId} newTermBaseLogPosition=${termBaseLogPosition}`,
    );
  }

  /** The first term of a log without terms: the snapshot's term after a start from a snapshot alone, otherwise 0. */
  #firstTermId(leadershipTermId: number): number {
    const snapshot = this.entries.find(({ type, isValid }) => type === 'SNAPSHOT' && isValid);
    return Math.min(snapshot?.leadershipTermId ?? 0, leadershipTermId);
  }

  #appendSnapshot(snapshot: RecordingLogEntry): void {
    const old = this.#stored.find(({ entry }) => !entry.isValid && isSameSnapshot(entry, snapshot));
    if (old === undefined) {
      this.#append(snapshot);
      return;
    }
    this.#write(old.offset, encodeEntry(snapshot));
    old.entry = snapshot;
  }

  #append(entry: RecordingLogEntry): void {
    // A full disk can leave the start of an entry. With padding after it, that would be read as a term.
    const offset = this.#stored.reduce(
      (end, stored) => Math.max(end, stored.offset + entryLength(stored.entry)),
      Math.max(0, alignEntry(this.#file.length() - (RECORDING_LOG_ENTRY_BLOCK_LENGTH - 1))),
    );
    this.#write(offset, encodeEntry(entry));
    this.#stored.push({ offset, entry });
    this.#stored.sort(compareStored);
  }

  #find(entry: RecordingLogEntry): StoredEntry {
    const stored = this.#stored.find((each) => each.entry === entry);
    assert(stored !== undefined, 'the entry is not in the recording log, or was changed since');
    return stored;
  }

  #writeLogPosition(stored: StoredEntry, logPosition: number): void {
    if (stored.entry.logPosition !== logPosition) {
      const value = AtomicBuffer.allocate(8);
      value.putInt64(0, logPosition);
      this.#write(stored.offset + RECORDING_LOG_ENTRY_LOG_POSITION_OFFSET, value.bytes);
      stored.entry = { ...stored.entry, logPosition };
    }
  }

  /** Marks each aligned part of a long entry. Without the entry's length, readers would take the parts for entries. */
  #remove({ offset, entry }: StoredEntry): void {
    for (let part = 0; part < entryLength(entry); part += ENTRY_ALIGNMENT) {
      this.#writeType(offset + part, REMOVED);
    }
  }

  #writeType(offset: number, value: number): void {
    const type = AtomicBuffer.allocate(4);
    type.putInt32(0, value);
    this.#write(offset + RECORDING_LOG_ENTRY_ENTRY_TYPE_OFFSET, type.bytes);
  }

  #write(position: number, bytes: Uint8Array): void {
    this.#file.write(position, bytes, 0, bytes.length);
  }
}

function termEntry(term: NewTerm): RecordingLogEntry {
  return {
    ...term,
    type: 'TERM',
    logPosition: OPEN,
    serviceId: CONSENSUS_MODULE_ID,
    isValid: true,
    archiveEndpoint: '',
  };
}

function isSameSnapshot(a: RecordingLogEntry, b: RecordingLogEntry): boolean {
  return (
    a.type === b.type &&
    a.leadershipTermId === b.leadershipTermId &&
    a.termBaseLogPosition === b.termBaseLogPosition &&
    a.logPosition === b.logPosition &&
    a.serviceId === b.serviceId &&
    a.archiveEndpoint === b.archiveEndpoint
  );
}

export function readAll(file: EntryFile): StoredEntry[] {
  const fileLength = file.length(); // once, because a running member may append while a tool reads
  const content = AtomicBuffer.allocate(alignEntry(fileLength));
  const length = file.read(0, content.bytes, 0, fileLength);
  const found: StoredEntry[] = [];
  let offset = 0;
  // Other implementations write no padding after the last entry, and treat a shorter remainder as an incomplete entry.
  while (length - offset >= RECORDING_LOG_ENTRY_BLOCK_LENGTH) {
    const entry = readEntry(content, offset, file.path);
    if (entry === undefined) {
      offset += ENTRY_ALIGNMENT;
    } else {
      found.push({ offset, entry });
      offset += entryLength(entry);
    }
  }
  return found.sort(compareStored);
}

function readEntry(content: AtomicBuffer, offset: number, path: string): RecordingLogEntry | undefined {
  try {
    return decodeEntry(content, offset);
  } catch (error) {
    const advice = 'a member repairs the file when it starts';
    throw new AeronError(
      'FILE_ACCESS',
      `damaged entry in the recording log: path=${path} offset=${offset}; ${advice}`,
      {
        cause: error,
      },
    );
  }
}

function compareStored(a: StoredEntry, b: StoredEntry): number {
  return compareEntries(a.entry, b.entry) || a.offset - b.offset;
}

function alignEntry(length: number): number {
  return Math.ceil(length / ENTRY_ALIGNMENT) * ENTRY_ALIGNMENT;
}
