// SPDX-License-Identifier: Apache-2.0
/**
 * The list of all recordings, in a file that Java Aeron reads and writes as well. Each change is written to the file
 * before the method returns. If the file system fails, the method throws and nothing has changed. The exception is
 * `stop`, which still takes effect in memory. The start or stop of a recording does not wait for a sync: see
 * `pollDurable`.
 *
 * Used by the archive's conductor, or by a tool while no archive runs.
 *
 * @source aeron-archive/Catalog
 */
import { feedKeysOf, INTERRUPTED } from '@aeron/codecs/internal';
import {
  RECORDING_DESCRIPTOR_HEADER_CHECKSUM_OFFSET,
  RecordingDescriptorFlyweight,
  RecordingState,
} from '@aeron/codecs/internal-archive';
import { AtomicBuffer, type Files, type Task, until } from '@aeron/core/internal';
import type { Checksum } from '../checksum/checksum.ts';
import { ArchiveError } from '../common/archive-error.ts';
import { type CatalogConfig, CatalogFile, type CatalogSyncMode, type OnCatalogResize } from './catalog-file.ts';
import { type CatalogFilter, CatalogIndex, findById, lowerBoundIndex } from './catalog-index.ts';
import {
  CATALOG_HEADER_LENGTH,
  type CatalogEntry,
  type CatalogProblem,
  copyEntry,
  ENTRY_HEADER_LENGTH,
  endOfEntries,
  entryLength,
  entryState,
  readEntry,
  scanCatalog,
  writeEntry,
} from './catalog-layout.ts';
import {
  checkDescriptor,
  chooseSyncMode,
  nextEpochSpans,
  nextRecoveryMark,
  remainingCorruption,
} from './catalog-rules.ts';
import type { CommitRecord } from './commit-file.ts';
import { CommitRecords } from './commit-records.ts';
import {
  descriptorProblem,
  type NewRecording,
  NULL_POSITION,
  NULL_TIMESTAMP,
  type RecordingDescriptor,
} from './recording-descriptor.ts';
import { bootTag, type RecoveryMark, readRecoveryMark, writeRecoveryMark } from './recovery-mark.ts';

const descriptorFlyweight = new RecordingDescriptorFlyweight();

/** The minimum number of DELETED entries before the catalog is compacted. */
const MIN_DELETED_TO_COMPACT = 500;

/** The offset of an entry that is not in the file yet. */
const NO_OFFSET = -1;

/** Defaults for the fields that a new recording may leave out. */
const DEFAULT_FIELDS = {
  controlSessionId: 0,
  correlationId: 0,
  stopTimestamp: NULL_TIMESTAMP,
  stopPosition: NULL_POSITION,
  state: RecordingState.VALID,
} as const;

/** The fields of a recording that may change. */
export type RecordingChanges = Partial<Omit<RecordingDescriptor, 'recordingId'>>;

export interface CatalogDependencies {
  readonly files: Files;
  /** If given, each descriptor is stored with a checksum that this function computes. */
  readonly checksum?: Checksum | undefined;
  /** Changes when the machine restarts, so recovery can tell a process crash from a power failure; see recovery.ts. */
  readonly bootId?: string | undefined;
  /** Whether the directory is known to be in this implementation's format. See `CatalogFile.initialiseHeader`. */
  readonly isOwnVersion?: boolean;
  readonly onResize?: OnCatalogResize;
}

export class Catalog {
  /** Corruption that was found when the file was opened. The other recordings are not affected. */
  readonly problems: readonly CatalogProblem[];
  /** The commit records of the protected recordings. `restoreCatalog` loads them. */
  readonly commitRecords: CommitRecords;
  /** Called after an entry was added or changed. */
  onChange: ((recordingId: number) => void) | undefined;
  readonly #file: CatalogFile;
  readonly #checksum: Checksum | undefined;
  readonly #bootTag: number;
  /** All entries, whatever their recording state, sorted by recording id. */
  #entries: CatalogEntry[];
  readonly #index = new CatalogIndex();
  /** Also has the deleted and the hidden recordings, from which readers learn what they miss. */
  readonly #history = new CatalogIndex();
  /** The number of DELETED entries that the last compaction has kept. */
  #keptDeletedCount = 0;
  /** The stop positions and stop timestamps that could not be written to the file, by recording id. */
  readonly #unwrittenStops = new Map<number, RecordingChanges>();

  /**
   * Opens the catalog of the archive directory, or creates one.
   *
   * @throws ArchiveError if an incompatible version wrote it; or what the file system reports.
   */
  constructor(config: CatalogConfig, { files, checksum, bootId, onResize, isOwnVersion = false }: CatalogDependencies) {
    this.commitRecords = new CommitRecords(files, config.archiveDirectoryName);
    this.#checksum = checksum;
    this.#bootTag = bootTag(bootId);
    this.#file = new CatalogFile(files, config, onResize);
    try {
      this.#file.initialiseHeader(isOwnVersion);
      const { entries, problems } = scanCatalog(this.#file.content);
      this.#entries = entries;
      this.problems = problems;
      this.nextRecordingId = (entries.at(-1)?.recordingId ?? -1) + 1;
      if (problems.some(({ recordingId }) => recordingId === undefined)) {
        // Rewrite the file without the gaps that corrupt entries left, because Java Aeron stops reading at the first
        // gap.
        this.#rewrite(entries);
      }
      for (const entry of this.#entries) {
        this.#putInMemory(entry);
      }
    } catch (error) {
      this.#file.close();
      throw error;
    }
  }

  /** All entries, including those that are hidden from clients. */
  get entries(): readonly CatalogEntry[] {
    return this.#entries;
  }

  /** The id that the next recording will get. Lower ids are never reused, even if their recordings were deleted. */
  get nextRecordingId(): number {
    return this.#file.header.nextRecordingId;
  }

  /** Raises the next recording id. A lower value is ignored. */
  set nextRecordingId(recordingId: number) {
    if (recordingId > this.nextRecordingId) {
      const apply = (): void => {
        this.#file.header.nextRecordingId = recordingId;
      };
      this.#file.change(0, CATALOG_HEADER_LENGTH, apply, 'later');
    }
  }

  /** @returns undefined if no VALID recording has this id. */
  find(recordingId: number): RecordingDescriptor | undefined {
    return this.#index.has(recordingId) ? this.describe(recordingId) : undefined;
  }

  /** Like `find`, but also finds recordings whose state is not VALID. */
  describe(recordingId: number): RecordingDescriptor | undefined {
    const entry = this.#entryOf(recordingId);
    return entry && this.#read(entry);
  }

  /** Yields the VALID recordings that match, sorted by id. The catalog may change during the iteration. */
  *matching(filter: CatalogFilter = {}): Generator<RecordingDescriptor, void> {
    const index = filter.includesDeleted ? this.#history : this.#index;
    let recordingId = index.first(filter);
    while (recordingId !== undefined) {
      yield this.describe(recordingId) as RecordingDescriptor;
      recordingId = index.first({ ...filter, fromRecordingId: recordingId + 1 });
    }
  }

  /** The VALID recording with the highest id that matches. */
  findLast(filter: CatalogFilter): RecordingDescriptor | undefined {
    const recordingId = (filter.includesDeleted ? this.#history : this.#index).last(filter);
    return recordingId === undefined ? undefined : this.describe(recordingId);
  }

  /** Adds a recording, which is active unless it has a stop position. @throws ArchiveError if it is invalid. */
  add(recording: NewRecording): RecordingDescriptor {
    const descriptor = { ...DEFAULT_FIELDS, ...recording, recordingId: this.nextRecordingId };
    checkDescriptor(descriptor);
    const length = entryLength(descriptor, this.#file.header.alignment);
    const offset = endOfEntries(this.#entries);
    this.#file.ensureCapacity(offset + length);
    this.nextRecordingId = descriptor.recordingId + 1;
    this.#write({ recordingId: descriptor.recordingId, offset, length, problem: undefined }, descriptor, 'later');
    return descriptor;
  }

  /** Updates a recording in any state. @throws ArchiveError UNKNOWN_RECORDING, or GENERIC if the result is invalid. */
  update(recordingId: number, changes: RecordingChanges, requestedSync?: CatalogSyncMode): RecordingDescriptor {
    const entry = this.#entryOf(recordingId);
    if (entry === undefined) {
      throw new ArchiveError('UNKNOWN_RECORDING', `unknown recording id: ${recordingId}`);
    }
    const before = this.#read(entry);
    const descriptor = { ...before, ...changes };
    if (entry.problem === undefined) {
      checkDescriptor(descriptor);
    }
    const commitRecord = this.commitRecords.get(recordingId);
    const newRecord = commitRecord && {
      ...commitRecord,
      spans: nextEpochSpans(commitRecord, before, descriptor),
      corruption: remainingCorruption(commitRecord.corruption, changes),
    };
    const sync =
      requestedSync ??
      (newRecord?.corruption === commitRecord?.corruption ? chooseSyncMode(before, descriptor) : 'always');
    this.#write(this.#entryWithCapacity(descriptor), descriptor, sync, newRecord);
    return descriptor;
  }

  /** Like `update`, but starts no sync. A power failure may undo the change until `awaitDurable` completes. */
  updateWithoutSync(recordingId: number, changes: RecordingChanges): RecordingDescriptor {
    return this.update(recordingId, changes, 'later');
  }

  /** Waits without blocking until the entry is synced. A failed sync does not roll the entry back. */
  *awaitDurable(recordingId: number): Task<void> {
    yield* until('SYNC_CATALOG', () => this.pollDurable(recordingId) || undefined);
    if ((this.describe(recordingId)?.state ?? RecordingState.DELETED) === RecordingState.DELETED) {
      this.commitRecords.remove(recordingId);
    }
  }

  /** Makes a recording protected by writing its entry and commit record. Replaces a missing or corrupt entry. */
  putProtected(commitRecord: CommitRecord, sync: CatalogSyncMode): void {
    const { descriptor, durablePosition } = commitRecord;
    this.nextRecordingId = descriptor.recordingId + 1;
    const boot = this.recoveryMark(descriptor.recordingId)?.boot ?? 0;
    const mark = { durablePosition, boot, generation: 0 };
    this.#write(this.#entryWithCapacity(descriptor), descriptor, sync, commitRecord, mark);
  }

  /**
   * Stops an active recording.
   *
   * @throws the file system's error. The recording is still stopped in memory. Its stop position is then written by the
   *   next update, or by recovery at the next startup.
   */
  stop(recordingId: number, stopPosition: number, stopTimestamp: number, isInterrupted = false): void {
    const changes = { stopPosition, stopTimestamp, ...(isInterrupted && { correlationId: INTERRUPTED }) };
    try {
      this.update(recordingId, changes);
    } catch (error) {
      this.#unwrittenStops.set(recordingId, changes);
      throw error;
    }
  }

  /** The recovery mark of a recording. Undefined if only the Java archive has written the recording's entry. */
  recoveryMark(recordingId: number): RecoveryMark | undefined {
    const entry = this.#entryOf(recordingId);
    return entry && readRecoveryMark(this.#file.content, entry);
  }

  /**
   * The position before which all data of a recording is durable. A stopped recording that a Java archive has written
   * is assumed to be fully durable.
   */
  durablePosition(recordingId: number): number {
    const entry = this.#entryOf(recordingId);
    if (entry === undefined) {
      return 0;
    }
    const { startPosition, stopPosition } = this.#positionsOf(entry);
    return Math.max(startPosition, this.recoveryMark(recordingId)?.durablePosition ?? stopPosition);
  }

  /**
   * Records that all data before `position` is durable. Recovery starts to scan for the recording's end at that
   * position. Don't report the position to clients until the catalog entry is durable too.
   *
   * @param boot identifies the boot of the machine during which the data after `position` was written.
   */
  setDurablePosition(recordingId: number, position: number, boot: number = this.#bootTag): void {
    const entry = this.#entryOf(recordingId);
    if (entry === undefined) {
      return;
    }
    const { stopPosition } = this.#positionsOf(entry);
    const isActive = stopPosition === NULL_POSITION;
    const durablePosition = isActive ? position : Math.min(position, stopPosition);
    const commitRecord = this.commitRecords.get(recordingId);
    const mark = { durablePosition, boot, generation: commitRecord?.generation ?? 0 };
    if (!isActive && commitRecord !== undefined && durablePosition > commitRecord.durablePosition) {
      // Write the position to the commit file too, because the recorder does not update that file once the recording
      // has stopped. Otherwise a power failure could lose the position. Recovery would then mistake corrupt frames for
      // unsynced ones, and truncate them.
      this.#write(entry, this.#read(entry), 'later', commitRecord, mark);
    } else {
      const apply = (content: AtomicBuffer): void => writeRecoveryMark(content, entry, mark);
      this.#file.change(entry.offset, ENTRY_HEADER_LENGTH, apply, 'never');
    }
  }

  /** Syncs the entry and its commit record in the background. @returns true once done. @throws if a sync failed. */
  pollDurable(recordingId: number): boolean {
    const isCommitRecordDurable = this.commitRecords.pollDurable(recordingId);
    return this.#file.pollDurable(this.#entryOf(recordingId)?.changeCount ?? 1) && isCommitRecordDurable;
  }

  /** Blocks until all entries are durable. They are written again first, since an earlier sync may have failed. */
  makeDurable(): void {
    this.#file.change(0, endOfEntries(this.#entries), () => undefined, 'always');
  }

  /** Rewrites the file if it was corrupted while open. @returns whether it was corrupt. */
  restoreFile(): boolean {
    return this.#file.restore();
  }

  /** Hides an unusable recording from clients until the catalog is opened again. */
  exclude(recordingId: number, problem: string): void {
    const entry = this.#entryOf(recordingId);
    if (entry !== undefined) {
      this.#putInMemory({ ...entry, problem });
    }
  }

  /** Whether the catalog is large, and a compaction would remove at least half of its entries. */
  get needsCompaction(): boolean {
    const half = this.#entries.length / 2 - this.#keptDeletedCount;
    return half >= Math.max(MIN_DELETED_TO_COMPACT, this.#index.count) && this.#remainingEntries(false).length <= half;
  }

  /**
   * Removes DELETED entries, except those from which readers learn of a deletion. Their ids are not reused.
   *
   * @returns the number removed.
   */
  compact(): number {
    const remaining = this.#remainingEntries(true);
    this.#keptDeletedCount = remaining.length - this.#remainingEntries(false).length;
    const removedCount = this.#entries.length - remaining.length;
    if (removedCount > 0) {
      const entries = this.#entries;
      this.#rewrite(remaining);
      // The lists shrink fastest from their end.
      for (const { recordingId } of entries.toReversed()) {
        if (this.#entryOf(recordingId) === undefined) {
          this.#history.remove(recordingId);
        }
      }
    }
    return removedCount;
  }

  /** Syncs the catalog file and closes it. */
  close(): void {
    this.#file.close();
  }

  #remainingEntries(keepsGaps: boolean): CatalogEntry[] {
    const firstRecentIndex = this.#entries.length - MIN_DELETED_TO_COMPACT / 2;
    return this.#entries.filter(
      (entry, index) =>
        entryState(this.#file.content, entry.offset) !== RecordingState.DELETED ||
        (keepsGaps && this.#endsGap(entry, index >= firstRecentIndex)),
    );
  }

  /** Whether a deleted recording is the last one before a stored recording of its feed, or a recent last one. */
  #endsGap(entry: CatalogEntry, isRecent: boolean): boolean {
    const feed = feedKeysOf(this.#read(entry)).at(-1) as string;
    const nextId = this.#history.first({ feed, fromRecordingId: entry.recordingId + 1 });
    return nextId === undefined ? isRecent : this.#index.has(nextId);
  }

  #entryOf(recordingId: number): CatalogEntry | undefined {
    return findById(this.#entries, recordingId);
  }

  #read({ recordingId, offset }: CatalogEntry): RecordingDescriptor {
    return Object.assign(readEntry(this.#file.content, offset), this.#unwrittenStops.get(recordingId));
  }

  /** Reads only the start and stop positions. It avoids decoding strings, because it runs at each checkpoint. */
  #positionsOf({ recordingId, offset }: CatalogEntry): { startPosition: number; stopPosition: number } {
    const fields = descriptorFlyweight.wrapWithoutHeader(this.#file.content, offset + ENTRY_HEADER_LENGTH);
    const stopPosition = this.#unwrittenStops.get(recordingId)?.stopPosition ?? fields.stopPosition;
    return { startPosition: fields.startPosition, stopPosition };
  }

  /** Stores a new or changed entry in the in-memory list and index. */
  #putInMemory(entry: CatalogEntry): void {
    const { content } = this.#file;
    const { recordingId, offset, problem } = entry;
    this.#entries[lowerBoundIndex(this.#entries, recordingId)] = entry;
    this.onChange?.(recordingId);
    this.#index.remove(recordingId);
    this.#history.remove(recordingId);
    if (problem === undefined) {
      const recording = descriptorFlyweight.wrapWithoutHeader(content, offset + ENTRY_HEADER_LENGTH);
      this.#history.add(recording);
      if (entryState(content, offset) === RecordingState.VALID) {
        this.#index.add(recording);
      }
    }
  }

  /** Returns the recording's entry. If it is missing or too small for `descriptor`, rewrites the file first. */
  #entryWithCapacity(descriptor: RecordingDescriptor): CatalogEntry {
    const { recordingId } = descriptor;
    const entry = this.#entryOf(recordingId);
    const length = entryLength(descriptor, this.#file.header.alignment);
    if (entry === undefined || length > entry.length) {
      const otherEntries = this.#entries.filter((each) => each !== entry);
      const resizedEntry = { recordingId, offset: NO_OFFSET, problem: undefined, ...entry, length };
      this.#rewrite(otherEntries.toSpliced(lowerBoundIndex(otherEntries, recordingId), 0, resizedEntry));
    }
    return this.#entryOf(recordingId) as CatalogEntry;
  }

  #write(
    entry: CatalogEntry,
    descriptor: RecordingDescriptor,
    sync: CatalogSyncMode,
    commitRecord?: CommitRecord,
    newMark = nextRecoveryMark(
      readRecoveryMark(this.#file.content, entry),
      this.#read(entry).stopPosition,
      descriptor,
      this.#bootTag,
    ),
  ): void {
    const generation = commitRecord === undefined ? 0 : commitRecord.generation + 1;
    const mark = newMark && { ...newMark, generation };
    const apply = (content: AtomicBuffer): void => {
      writeEntry(content, entry, descriptor);
      if (mark !== undefined) {
        writeRecoveryMark(content, entry, mark);
      }
      this.#putChecksum(content, entry);
    };
    this.#file.change(entry.offset, entry.length, apply, sync);
    this.#putInMemory({ ...entry, problem: descriptorProblem(descriptor), changeCount: this.#file.changeCount });
    this.#unwrittenStops.delete(entry.recordingId);
    if (commitRecord !== undefined) {
      const durablePosition = this.durablePosition(entry.recordingId);
      this.commitRecords.put({ ...commitRecord, generation, descriptor, durablePosition }, sync === 'always');
    }
  }

  /** Replaces the catalog file with a new file that contains these entries without gaps. */
  #rewrite(entries: readonly CatalogEntry[]): void {
    const oldContent = this.#file.content;
    const length = entries.reduce((sum, entry) => sum + entry.length, CATALOG_HEADER_LENGTH);
    const content = AtomicBuffer.allocate(this.#file.capacityFor(length));
    content.putBytes(0, oldContent, 0, CATALOG_HEADER_LENGTH);
    let offset = CATALOG_HEADER_LENGTH;
    const relocatedEntries = entries.map((entry) => {
      const target = { ...entry, offset };
      if (entry.offset !== NO_OFFSET) {
        copyEntry(oldContent, entry.offset, content, target);
      }
      this.#putChecksum(content, target);
      offset += entry.length;
      return target;
    });
    this.#file.replace(content);
    this.#entries = relocatedEntries;
    this.#file.syncDirectory();
  }

  #putChecksum(content: AtomicBuffer, { offset, length }: CatalogEntry): void {
    if (this.#checksum !== undefined) {
      const start = offset + ENTRY_HEADER_LENGTH;
      const checksum = this.#checksum(content, start, length - ENTRY_HEADER_LENGTH);
      content.putInt32(offset + RECORDING_DESCRIPTOR_HEADER_CHECKSUM_OFFSET, checksum);
    }
  }
}
