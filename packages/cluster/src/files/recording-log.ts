// SPDX-License-Identifier: Apache-2.0
/**
 * recording.log: which leadership terms a member's log has, and which snapshots can be loaded. The file is small, so
 * all of it is in memory.
 *
 * Call `sync` before sending a message that relies on an entry being durable. `storeTerm` and `truncate` do so
 * themselves.
 *
 * @source aeron-cluster/RecordingLog
 */
import {
  RECORDING_LOG_ENTRY_BLOCK_LENGTH,
  RECORDING_LOG_ENTRY_ENTRY_TYPE_OFFSET,
  RECORDING_LOG_ENTRY_LOG_POSITION_OFFSET,
} from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  AtomicBuffer,
  assert,
  type Files,
  replaceFile,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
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

const NO_END_POSITION = -1;
const REMOVED_ENTRY_TYPE = -1;

export interface NewTerm {
  /** The id of the archive recording that holds the log. All terms are in the same recording. */
  readonly recordingId: number;
  readonly leadershipTermId: number;
  readonly termBaseLogPosition: number;
  readonly timestamp: number;
}

interface StoredEntry {
  readonly offset: number;
  entry: RecordingLogEntry;
}

export class RecordingLog {
  readonly #file: EntryFile;
  /** Sorted by `compareEntries`. */
  #storedEntries: StoredEntry[];

  /**
   * @param file the file with the entries. A member passes an in-memory file, which `MemberFiles` writes to disk.
   * @throws AeronError FILE_ACCESS if the file is corrupt.
   */
  constructor(file: EntryFile) {
    this.#file = file;
    this.#storedEntries = readStoredEntries(file);
  }

  /** All entries, including the invalid ones, sorted by `compareEntries`. */
  get entries(): readonly RecordingLogEntry[] {
    return this.#storedEntries.map(({ entry }) => entry);
  }

  /** The valid terms, oldest first. */
  get terms(): readonly RecordingLogEntry[] {
    return this.entries.filter(({ type, isValid }) => type === 'TERM' && isValid);
  }

  /** The valid snapshots in the local archive, oldest first. */
  get snapshots(): readonly RecordingLogEntry[] {
    return this.entries.filter(({ type, isValid }) => type === 'SNAPSHOT' && isValid);
  }

  /**
   * Adds a term that has no end position yet, and ends the previous term where the new one begins. Skipped terms, in
   * which no leader was elected, are filled in as empty terms. If the term is already stored, its end position is
   * cleared. Returns once the change is durable.
   */
  storeTerm(term: NewTerm): void {
    const last = this.terms.at(-1);
    const { leadershipTermId, termBaseLogPosition } = term;
    if (last?.leadershipTermId === leadershipTermId) {
      assert(
        last.termBaseLogPosition === termBaseLogPosition,
        `the leadership term is already stored with a different base position: leadershipTermId=${leadershipTermId} termBaseLogPosition=${last.termBaseLogPosition} new=${termBaseLogPosition}`,
      );
      this.#writeLogPosition(last, NO_END_POSITION);
      this.sync();
      return;
    }
    this.#checkNewTerm(term, last);
    if (last !== undefined) {
      this.#writeLogPosition(last, termBaseLogPosition);
    }
    // A log without terms begins with term 0. If the member started from a snapshot without a log, the log begins with
    // that snapshot's term.
    const firstTermId = last === undefined ? (this.snapshots[0]?.leadershipTermId ?? 0) : last.leadershipTermId + 1;
    for (let id = firstTermId; id < leadershipTermId; id++) {
      this.#append({ ...termEntry(term), leadershipTermId: id, logPosition: termBaseLogPosition });
    }
    this.#append(termEntry(term));
    this.sync();
  }

  /** Sets the end position of a term. */
  commitLogPosition(leadershipTermId: number, logPosition: number): void {
    const term = this.terms.find((entry) => entry.leadershipTermId === leadershipTermId);
    assert(term !== undefined, `term not found in the recording log: leadershipTermId=${leadershipTermId}`);
    this.#writeLogPosition(term, logPosition);
  }

  /** Ends the term `leadershipTermId` at `logPosition`, and removes all later terms. Returns once this is durable. */
  truncate(leadershipTermId: number, logPosition: number): void {
    this.#remove((entry) => entry.leadershipTermId > leadershipTermId);
    if (this.terms.some((entry) => entry.leadershipTermId === leadershipTermId)) {
      this.commitLogPosition(leadershipTermId, logPosition);
    }
    this.sync();
  }

  /** Adds a snapshot entry. If the same snapshot already has an invalidated entry, that entry is replaced. */
  appendSnapshot(snapshot: Omit<RecordingLogEntry, 'type' | 'isValid' | 'archiveEndpoint'>): void {
    this.#appendSnapshot({ ...snapshot, type: 'SNAPSHOT', isValid: true, archiveEndpoint: '' });
  }

  /** Adds an entry for a snapshot in a standby's archive, so that it can be replicated later. */
  appendStandbySnapshot(snapshot: Omit<RecordingLogEntry, 'type' | 'isValid'>): void {
    this.#appendSnapshot({ ...snapshot, type: 'STANDBY_SNAPSHOT', isValid: true });
  }

  /** Marks entries as unusable. @returns the entries that were valid until now. */
  invalidate(isUnusable: (entry: RecordingLogEntry) => boolean): readonly RecordingLogEntry[] {
    const found = this.#storedEntries.filter(({ entry }) => entry.isValid && isUnusable(entry));
    for (const stored of found) {
      stored.entry = { ...stored.entry, isValid: false };
      this.#writeType(stored.offset, entryTypeValue(stored.entry));
    }
    return found.map(({ entry }) => entry);
  }

  /** Removes the snapshot entries that refer to a recording. */
  removeSnapshot(recordingId: number): void {
    this.#remove((entry) => entry.type === 'SNAPSHOT' && entry.recordingId === recordingId);
  }

  /** Removes the snapshots after a log position. Invalidating them is not enough, as they could be made valid again. */
  removeSnapshotsAfter(position: number): void {
    for (const { type, logPosition, recordingId } of this.entries) {
      if (type === 'SNAPSHOT' && logPosition > position) {
        this.removeSnapshot(recordingId);
      }
    }
  }

  /** Invalidates the newest snapshots, so that the next start uses older ones. @returns false if there are none. */
  invalidateLatestSnapshots(): boolean {
    const newest = this.entries
      .filter(({ type, isValid, serviceId }) => type !== 'TERM' && isValid && serviceId === CONSENSUS_MODULE_ID)
      .reduce((position, entry) => Math.max(position, entry.logPosition), -1);
    return this.invalidate(({ type, logPosition }) => type !== 'TERM' && logPosition === newest).length > 0;
  }

  /** Returns once all changes are durable. */
  sync(): void {
    this.#file.syncData();
  }

  #checkNewTerm({ recordingId, leadershipTermId, termBaseLogPosition }: NewTerm, last?: RecordingLogEntry): void {
    assert(recordingId >= 0, `the log has no recording: recordingId=${recordingId}`);
    if (last === undefined) {
      return;
    }
    assert(
      last.recordingId === recordingId,
      `all leadership terms must be in one recording: recordingId=${last.recordingId} new=${recordingId}`,
    );
    assert(
      last.leadershipTermId < leadershipTermId && last.termBaseLogPosition <= termBaseLogPosition,
      `leadership terms must be added in order: leadershipTermId=${last.leadershipTermId} termBaseLogPosition=${last.termBaseLogPosition} ` +
        `newLeadershipTermId=${leadershipTermId} newTermBaseLogPosition=${termBaseLogPosition}`,
    );
  }

  #appendSnapshot(snapshot: RecordingLogEntry): void {
    const invalidatedEntry = this.#storedEntries.find(({ entry }) => !entry.isValid && isSameSnapshot(entry, snapshot));
    if (invalidatedEntry === undefined) {
      this.#append(snapshot);
      return;
    }
    this.#write(invalidatedEntry.offset, encodeEntry(snapshot));
    invalidatedEntry.entry = snapshot;
  }

  #append(entry: RecordingLogEntry): void {
    // Overwrite any partial entry that a full disk left at the end of the file. Appending after it would zero-fill the
    // gap, and the partial entry would then be read as a term.
    const offset = this.#storedEntries.reduce(
      (end, stored) => Math.max(end, stored.offset + entryLength(stored.entry)),
      Math.max(0, alignEntry(this.#file.length() - (RECORDING_LOG_ENTRY_BLOCK_LENGTH - 1))),
    );
    this.#write(offset, encodeEntry(entry));
    this.#storedEntries.push({ offset, entry });
    this.#storedEntries.sort(compareStored);
  }

  #writeLogPosition(term: RecordingLogEntry, logPosition: number): void {
    const stored = this.#storedEntries.find(({ entry }) => entry === term);
    assert(stored !== undefined, 'the entry is not in the recording log, or changed after it was read');
    if (term.logPosition !== logPosition) {
      const value = AtomicBuffer.allocate(8);
      value.putInt64(0, logPosition);
      this.#write(stored.offset + RECORDING_LOG_ENTRY_LOG_POSITION_OFFSET, value.bytes);
      stored.entry = { ...stored.entry, logPosition };
    }
  }

  /** Marks entries as removed. A large entry is marked in each of its slots, as readers skip one slot at a time. */
  #remove(isRemoved: (entry: RecordingLogEntry) => boolean): void {
    for (const { offset, entry } of this.#storedEntries.filter((stored) => isRemoved(stored.entry))) {
      for (let slotOffset = 0; slotOffset < entryLength(entry); slotOffset += ENTRY_ALIGNMENT) {
        this.#writeType(offset + slotOffset, REMOVED_ENTRY_TYPE);
      }
    }
    this.#storedEntries = this.#storedEntries.filter(({ entry }) => !isRemoved(entry));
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
    logPosition: NO_END_POSITION,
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

export function readStoredEntries(file: EntryFile): StoredEntry[] {
  // The length is read only once, because a running member may append while a tool reads.
  const fileLength = file.length();
  const content = AtomicBuffer.allocate(alignEntry(fileLength));
  const length = file.read(0, content.bytes, 0, fileLength);
  const found: StoredEntry[] = [];
  let offset = 0;
  // The last entry may have no padding, because other implementations write none there. Like them, this loop ignores a
  // remainder that is shorter than an entry.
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
    const advice = 'the member repairs the file when it next starts';
    const text = withFields`corrupt recording log entry: path=${path} offset=${offset}; ${advice}`;
    throw new AeronError('FILE_ACCESS', text, { cause: error });
  }
}

function compareStored(a: StoredEntry, b: StoredEntry): number {
  return compareEntries(a.entry, b.entry) || a.offset - b.offset;
}

function alignEntry(length: number): number {
  return Math.ceil(length / ENTRY_ALIGNMENT) * ENTRY_ALIGNMENT;
}

/** An entry as tools print it. */
export interface IndexedEntry extends RecordingLogEntry {
  /** The entry's index in the file, counting removed entries too. */
  readonly entryIndex: number;
}

/**
 * Reads the entries of recording.log, sorted by `compareEntries`. It does not change the file.
 *
 * @throws AeronError FILE_ACCESS if the file is missing or corrupt.
 */
export function readRecordingLog(files: Files, directory: string): IndexedEntry[] {
  const stored = withOpenFile(files, `${directory}/${RECORDING_LOG_NAME}`, 'read', readStoredEntries);
  const multiSlotEntries = stored.filter(({ entry }) => entryLength(entry) > ENTRY_ALIGNMENT);
  return stored.map(({ entry, offset }) => {
    const extraLength = multiSlotEntries
      .filter((multiSlotEntry) => multiSlotEntry.offset < offset)
      .reduce((sum, multiSlotEntry) => sum + entryLength(multiSlotEntry.entry) - ENTRY_ALIGNMENT, 0);
    return { ...entry, entryIndex: (offset - extraLength) / ENTRY_ALIGNMENT };
  });
}

/** Replaces recording.log atomically: after a crash, the directory has either the old file or the new one. */
export function replaceRecordingLog(files: Files, directory: string, entries: readonly RecordingLogEntry[]): void {
  const path = `${directory}/${RECORDING_LOG_NAME}`;
  replaceFile(files, path, Uint8Array.from(entries.flatMap((entry) => [...encodeEntry(entry)])));
}
