// SPDX-License-Identifier: Apache-2.0
/**
 * Stores the member record on disk, and writes Java Aeron's files from it. See
 * docs/internals/recovery.md#the-member-record.
 *
 * A change is atomic, and durable when the call returns. It is synced after each of these steps:
 *
 *     first copy ─▶ recording.log and node-state.dat ─▶ second copy
 *
 * An election waits only for the first step, and `poll` does the others in the background.
 */

import { isOutOfSpace } from '@aeron/archive/internal';
import {
  AeronError,
  assert,
  type FileSync,
  type Files,
  type OpenFile,
  type Platform,
  replaceFile,
  replaceIfUnreadable,
  syncEachParentDirectory,
  syncFile,
  type Task,
  toError,
  until,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import type { StoredMembership } from '../consensus/addresses.ts';
import { votersOf } from '../consensus/configuration.ts';
import { FIXES } from '../consensus/start-rejections.ts';
import { LogSummary } from './log-summary.ts';
import {
  COMMIT_POSITION_OFFSET,
  COPY_NAMES,
  classifyChange,
  decodeRecord,
  encodeCommitPosition,
  encodeRecord,
  type MemberRecord,
  randomId,
  readCopies,
  recoverRecord,
  validEntries,
} from './member-record.ts';
import { MemoryFile } from './memory-file.ts';
import {
  decodeNodeState,
  encodeNodeState,
  NO_VOTE,
  NODE_STATE_FILE_LENGTH,
  NODE_STATE_FILE_NAME,
} from './node-state-file.ts';
import { RECORDING_LOG_NAME, RecordingLog } from './recording-log.ts';
import type { RecordingLogEntry } from './recording-log-entry.ts';
import { SyncTimer } from './sync-timer.ts';

const [FIRST_COPY, SECOND_COPY] = COPY_NAMES;
const MEMBER_FILE_NAMES = [...COPY_NAMES, RECORDING_LOG_NAME, NODE_STATE_FILE_NAME] as const;

type FileName = (typeof MEMBER_FILE_NAMES)[number];
type Changes = Partial<Omit<MemberRecord, 'diskId' | 'generation' | 'summary' | 'latestTermId' | 'recordingLog'>>;

interface PendingChange {
  readonly changes: Changes;
  readonly record: MemberRecord;
  /** The files that are not durable yet, in the order in which they are written. */
  readonly names: FileName[];
  /** Whether the record's first copy is on disk. From then on, the change is in effect and can't be abandoned. */
  isCommitted: boolean;
  /** The background sync of `names[0]`, once it has started. */
  sync?: FileSync | undefined;
  /** The reason why `poll` abandoned the change. */
  error?: Error;
}

export interface MemberFilesOptions {
  /** Whether lost data may be copied from other voters, if there are any. */
  readonly canRepair: boolean;
  /** Returns the member's id and configuration, or undefined if not known yet. Backups and tools omit this callback. */
  readonly identify?: (found: MemberRecord) => StoredMembership | undefined;
  /** The candidate term that old Java releases kept in the mark file. It is used if there is no node-state.dat. */
  readonly initialTermId?: number;
  /** Receives a warning for each corrupt file that was repaired. */
  readonly onError: (error: Error) => void;
  /**
   * Receives the task that rewrites the files at startup, so that the caller can run it step by step without blocking.
   * The caller must finish the task before it uses the files.
   */
  readonly deferWrites?: (task: Task<void>) => void;
}

export class MemberFiles {
  readonly recordingLog: RecordingLog;
  readonly summary: LogSummary;
  readonly syncTimer: SyncTimer;
  /** The number of writes that have blocked the thread for a sync. */
  blockingSyncCount = 0;
  readonly #files: Files;
  readonly #directory: string;
  readonly #onError: (error: Error) => void;
  readonly #recordingLogFile: MemoryFile;
  #record: MemberRecord;
  #commitPosition: number;
  /** The open record copy that receives commit position updates until the next sync, or 'failed' after an error. */
  #commitFile: OpenFile | 'failed' | undefined;
  #commitFileName: FileName = FIRST_COPY;
  #copyWriteOrder: readonly [FileName, FileName] = COPY_NAMES;
  #isInEditLogCallback = false;
  #batchedChanges: Changes = {};
  /** Whether the last change failed, and so may have reached only some of the files. */
  #hasIncompleteChange = false;
  /**
   * The change that is being synced in the background. Its generation is guaranteed to be only in the record's first
   * copy. Once the change is committed, `#record` holds it.
   */
  #backgroundChange: PendingChange | undefined;

  /** Verifies, repairs or creates the files. @throws AeronError FILE_ACCESS if repair fails; errors from `identify`. */
  constructor(
    { clock, files, host }: Pick<Platform, 'clock' | 'files' | 'host'>,
    directory: string,
    options: MemberFilesOptions,
  ) {
    this.syncTimer = new SyncTimer(clock);
    this.#files = files;
    this.#directory = directory;
    this.#onError = options.onError;
    for (const text of MEMBER_FILE_NAMES.flatMap((name) => replaceIfUnreadable(files, this.#pathOf(name)) ?? [])) {
      this.#onError(new AeronError('FILE_CORRUPT', text));
    }
    this.#record = this.#recover(options, randomId(host));
    this.#commitPosition = this.#record.commitPosition;
    const path = this.#pathOf(RECORDING_LOG_NAME);
    this.#recordingLogFile = new MemoryFile(
      path,
      this.#record.recordingLog,
      () => this.#isInEditLogCallback || this.change({}),
    );
    this.recordingLog = new RecordingLog(this.#recordingLogFile);
    this.summary = new LogSummary(this.#record.summary);
  }

  /** The record as of the last change. */
  get record(): MemberRecord {
    return this.#record;
  }

  /** Whether a change is being synced in the background. */
  get isStoring(): boolean {
    return this.#backgroundChange !== undefined;
  }

  /** The last term in which the member voted, or -1. */
  get candidateTermId(): number {
    return this.#record.vote.candidateTermId;
  }

  /** Stores a vote if its term exceeds the stored one. In an `editLog` callback, both changes are stored atomically. */
  propose(candidateTermId: number, logPosition: number, nowMs: number): void {
    if (candidateTermId > this.candidateTermId) {
      // Ensure a different timestamp, which `recoverRecord` uses to distinguish a new vote from corruption.
      const timestamp = Math.floor(nowMs) + (Math.floor(nowMs) === this.#record.vote.timestamp ? 1 : 0);
      const changes = { vote: { candidateTermId, logPosition, timestamp } };
      if (this.#isInEditLogCallback) {
        this.#batchedChanges = changes;
      } else {
        this.changeWithOneSync(changes);
      }
    }
  }

  /**
   * Raises the stored commit position. The new value survives a process crash immediately, and survives a power failure
   * after `syncCommit`.
   *
   * @param position the new commit position. This member's log must be durable up to it.
   */
  recordCommit(position: number): void {
    if (position > this.#commitPosition) {
      this.#commitPosition = position;
      this.#writeCommitPosition();
    }
  }

  /** Starts a sync only to measure the disk's latency, unless a measurement is running. */
  measureSync(): void {
    if (!this.syncTimer.isRunning) {
      this.#writeCommitPosition();
      // No power failure needs this sync.
      this.syncCommit();
    }
  }

  #writeCommitPosition(): void {
    try {
      this.#commitFile ??= this.#files.open(this.#pathOf(this.#commitFileName), 'read-write');
      if (this.#commitFile !== 'failed') {
        const bytes = encodeCommitPosition(
          (this.#backgroundChange?.record ?? this.#record).generation,
          this.#commitPosition,
        );
        this.#commitFile.write(COMMIT_POSITION_OFFSET, bytes, 0, bytes.length);
      }
    } catch (error) {
      this.#closeCommitFile();
      // The member can continue without the stored commit position, because the log still has the entries.
      this.#commitFile = 'failed';
      this.#onError(toError(error));
    }
  }

  /**
   * Syncs the commit position in the background. Calls alternate between the record's copies, in case one gets corrupt.
   */
  syncCommit(): void {
    try {
      if (this.#commitFile !== undefined && this.#commitFile !== 'failed') {
        this.syncTimer.time(this.#commitFile.startSync());
      }
    } finally {
      this.#closeCommitFile();
      const [first, second] = this.#copyWriteOrder;
      this.#commitFileName = this.#commitFileName === first && this.#backgroundChange === undefined ? second : first;
    }
  }

  /**
   * Changes the record, atomically and durably. It blocks for one sync of each file, so a running member uses it only
   * for changes that modify neither recording.log nor the vote.
   *
   * @param editLog changes `recordingLog` in the same atomic step.
   */
  change(changes: Changes, editLog?: () => void): void {
    const change = this.#prepareChange(changes, editLog);
    if (change !== undefined) {
      this.#hasIncompleteChange = true;
      this.#writeAndSyncFiles(change.record, change.names);
      this.#onWritten(change.record);
      this.#commitPosition = change.record.commitPosition;
    }
  }

  /** Like `change`, but blocks only until the record's first copy is on disk. `poll` writes the other files. */
  changeWithOneSync(changes: Changes, editLog?: () => void): void {
    const change = this.#prepareChange(changes, editLog);
    if (change === undefined) {
      return;
    }
    this.#hasIncompleteChange = true;
    const { names } = change;
    const firstCopy = names.splice(0, 1);
    if (names.includes(NODE_STATE_FILE_NAME)) {
      // Sync node-state.dat concurrently with the first copy, so that the vote survives the loss of either file. That
      // is safe: the vote fits into one disk sector, so it is written atomically, and it is harmless if only the vote
      // reaches the disk.
      names.unshift(...names.splice(names.indexOf(NODE_STATE_FILE_NAME), 1));
      this.#advanceChange(change, names.length - 1);
    }
    this.#writeAndSyncFiles(change.record, firstCopy);
    this.#commitChange(change);
    this.#commitPosition = change.record.commitPosition;
    this.#beginBackground(change);
  }

  /** Advances the background change. Call it every few ms. @throws an I/O error of an already committed change. */
  poll(): void {
    this.syncTimer.poll();
    const change = this.#backgroundChange;
    if (change === undefined) {
      return;
    }
    try {
      this.#advanceChange(change);
    } catch (error) {
      if (change.isCommitted) {
        throw error;
      }
      change.error = toError(error);
      this.#backgroundChange = undefined;
    }
    if (change.names.length === 0) {
      this.#onWritten(change.record);
    }
  }

  /**
   * Like `change`, but it does not block the thread. Without arguments, it stores the edits of `recordingLog`. If
   * another change is made while the task runs, the task ends when both changes are durable.
   *
   * @throws an I/O error.
   */
  *storeInBackground(changes: Changes = {}, editLog?: () => void): Task<void> {
    yield* until('AWAIT_EARLIER_CHANGE', () => {
      this.poll();
      return this.#backgroundChange === undefined || undefined;
    });
    const change = this.#prepareChange(changes, editLog);
    if (change === undefined) {
      return;
    }
    this.#hasIncompleteChange = true;
    this.#commitPosition = change.record.commitPosition;
    for (this.#beginBackground(change); this.#backgroundChange !== undefined; this.poll()) {
      yield 'SYNC_RECORD';
    }
    if (change.error !== undefined || this.#hasIncompleteChange) {
      const text = withFields`cannot write the member record (the file with this member's identity and vote): path=${this.#directory}`;
      throw change.error ?? new AeronError('FILE_ACCESS', text);
    }
  }

  #commitChange(change: PendingChange): void {
    assert(
      !change.names.includes(this.#copyWriteOrder[0]),
      'a change takes effect only when its first copy is on disk',
    );
    change.isCommitted = true;
    this.#record = change.record;
  }

  #beginBackground(change: PendingChange): void {
    this.#backgroundChange = change;
    this.#closeCommitFile();
    [this.#commitFileName] = this.#copyWriteOrder;
    this.poll();
  }

  /** Writes and syncs all but the last `skipCount` files of the change, one at a time. Never waits for a sync. */
  #advanceChange(change: PendingChange, skipCount = 0): void {
    for (const { names, record } = change; names.length > skipCount; names.shift()) {
      change.sync ??= this.#writeFile(record, names[0] as FileName, (file) => this.syncTimer.time(file.startSync()));
      if (change.sync?.state === 'pending') {
        return;
      }
      if (change.sync?.error !== undefined) {
        throw change.sync.error;
      }
      change.sync = undefined;
    }
  }

  /** Builds the next record and lists the files to write. @returns undefined if nothing changes. */
  #prepareChange(newChanges: Changes, editLog?: () => void): PendingChange | undefined {
    this.#isInEditLogCallback = true;
    try {
      editLog?.();
    } finally {
      this.#isInEditLogCallback = false;
    }
    const changes = { ...this.#interruptBackground(), ...this.#batchedChanges, ...newChanges };
    this.#batchedChanges = {};
    this.#adoptInvalidations();
    const old = this.#record;
    const record = {
      ...old,
      recordingLog: this.#recordingLogFile.content,
      commitPosition: this.#commitPosition,
      ...changes,
    };
    if (Object.entries(record).every(([key, value]) => value === old[key as keyof MemberRecord])) {
      return undefined;
    }
    assert(record.vote.candidateTermId >= old.vote.candidateTermId, 'the term of the stored vote must never decrease');
    record.generation++;
    record.summary = this.summary.copy();
    record.latestTermId = Math.max(old.latestTermId, this.recordingLog.terms.at(-1)?.leadershipTermId ?? -1);
    this.#supersedeBackground();
    const names: FileName[] = [
      this.#copyWriteOrder[0],
      ...(record.recordingLog === old.recordingLog ? [] : ([RECORDING_LOG_NAME] as const)),
      ...(record.vote === old.vote ? [] : ([NODE_STATE_FILE_NAME] as const)),
      this.#copyWriteOrder[1],
    ];
    return { record, names, changes, isCommitted: false };
  }

  /**
   * Interrupts a running `storeInBackground` for a newer change. If the record's first copy is already on disk, the
   * background change is committed. Otherwise it is abandoned, and the newer change overwrites the first copy.
   *
   * @returns the abandoned changes, which the newer change must include.
   */
  #interruptBackground(): Changes {
    const change = this.#backgroundChange;
    if (change === undefined || change.isCommitted) {
      return {};
    }
    if (change.names[0] !== this.#copyWriteOrder[0]) {
      this.#commitChange(change);
      return {};
    }
    this.#backgroundChange = undefined;
    return change.changes;
  }

  /**
   * Finishes a committed background change except for the record's second copy, and swaps the copies. The next change
   * then writes the outdated copy first, so the only current copy is never overwritten.
   */
  #supersedeBackground(): void {
    const change = this.#backgroundChange;
    if (change !== undefined) {
      assert(change.isCommitted, 'only a change whose first copy is on the disk may leave its second copy outdated');
      this.#writeAndSyncFiles(change.record, change.names.slice(change.sync?.state === 'done' ? 1 : 0, -1));
      this.#backgroundChange = undefined;
      this.#copyWriteOrder = [this.#copyWriteOrder[1], this.#copyWriteOrder[0]];
    }
  }

  /**
   * Completes the background change synchronously. The file whose sync is in progress is written and synced again,
   * because the result of the background sync is never checked.
   */
  #completeBackground(): void {
    const change = this.#backgroundChange;
    if (change !== undefined) {
      // Keep a committed change until it is written, so that after a failure the next change knows which copy of the
      // record is outdated.
      this.#backgroundChange = change.isCommitted ? change : undefined;
      const record = { ...change.record, commitPosition: this.#commitPosition };
      this.#writeAndSyncFiles(record, change.names);
      change.names.length = 0;
      this.#onWritten(record);
    }
  }

  #onWritten(record: MemberRecord): void {
    this.#backgroundChange = undefined;
    this.#hasIncompleteChange = false;
    this.#record = record;
  }

  /**
   * Rewrites the first file that differs from the record in memory. The call can block for two syncs.
   *
   * @returns whether it restored a file. If so, call it again in a later duty cycle.
   */
  scrub(): boolean {
    this.#completeBackground();
    for (const name of MEMBER_FILE_NAMES.filter((each) => !this.#matchesRecord(each, this.#record))) {
      this.#writeAndSyncFiles({ ...this.#record, commitPosition: this.#commitPosition }, [name]);
      if (this.#matchesRecord(name, this.#record)) {
        this.#reportRestored([name]);
        return true;
      }
    }
    return false;
  }

  /** Completes any pending change, and stores the commit position in both copies of the record. */
  close(): void {
    try {
      this.#closeCommitFile();
      this.#completeBackground();
      if (!this.#hasIncompleteChange && this.#recordingLogFile.content === this.#record.recordingLog) {
        this.change({});
      }
    } catch (error) {
      this.#onError(toError(error));
    }
  }

  #recover(options: MemberFilesOptions, diskId: number): MemberRecord {
    const { canRepair, deferWrites = Array.from, initialTermId = -1, identify } = options;
    const copies = readCopies(this.#files, this.#directory);
    const [recordingLog, nodeState] = [this.#read(RECORDING_LOG_NAME), this.#read(NODE_STATE_FILE_NAME)];
    const isNew = copies.length + nodeState.length === 0;
    const vote = isNew ? { ...NO_VOTE, candidateTermId: initialTermId } : decodeNodeState(nodeState);
    const found = recoverRecord({ copies, recordingLog, vote }, diskId);
    const hasLostData =
      found.repairCause !== undefined && !copies.some((copy) => copy?.repairCause === found.repairCause);
    const membership = identify?.(found);
    const isOnlyVoter =
      membership !== undefined && votersOf(membership.configuration, membership.memberId).otherIds.length === 0;
    if (hasLostData && (!canRepair || isOnlyVoter)) {
      const paths = COPY_NAMES.map((name) => this.#pathOf(name)).join(' and ');
      const advice = `To continue from the remaining files and accept possible data loss, back up the directories, and then delete ${paths}. ${FIXES.RESTORE}`;
      throw new AeronError('FILE_ACCESS', withFields`${found.repairCause?.reason}: path=${this.#directory}. ${advice}`);
    }
    const record = { ...found, ...membership, generation: found.generation + 1 };
    // Files that differ from the record count as corrupt only if both copies have the same generation. Otherwise a
    // crash interrupted a change.
    const wasConsistent = !hasLostData && copies.length === 2 && copies[0]?.generation === copies[1]?.generation;
    const corruptNames = wasConsistent ? MEMBER_FILE_NAMES.filter((name) => !this.#matchesRecord(name, found)) : [];
    deferWrites(this.#rewrite(record, corruptNames, hasLostData ? recordingLog : undefined));
    return record;
  }

  /**
   * Writes all files again, because a killed process or a failed sync may have left any file or directory entry only in
   * the page cache. Each step blocks for at most two syncs.
   *
   * @param corruptRecordingLog the content of recording.log, if the member has lost data.
   */
  *#rewrite(
    record: MemberRecord,
    corruptNames: readonly FileName[],
    corruptRecordingLog: Uint8Array | undefined,
  ): Task<void> {
    const [first = -1, second = -1] = COPY_NAMES.map(
      (name) => decodeRecord(this.#read(name), this.#pathOf(name))?.generation,
    );
    const [olderCopy, newerCopy] = first > second ? [SECOND_COPY, FIRST_COPY] : COPY_NAMES;
    if (this.#lengthOf(newerCopy) >= 0) {
      syncFile(this.#files, this.#pathOf(newerCopy));
    }
    this.#files.syncDirectory(this.#directory);
    yield* syncEachParentDirectory(this.#files, this.#directory);
    const names: FileName[] = [RECORDING_LOG_NAME, NODE_STATE_FILE_NAME, olderCopy, newerCopy];
    if (corruptRecordingLog !== undefined) {
      yield 'SYNC_RECORD';
      // keeps the corrupt file for manual inspection
      replaceFile(this.#files, `${this.#pathOf(RECORDING_LOG_NAME)}.corrupt`, corruptRecordingLog);
      // Write the record first, so that the data loss is recorded before the corrupt files are replaced. Those files
      // are the only other evidence of the loss.
      names.unshift(olderCopy);
    }
    for (const name of names) {
      yield 'SYNC_RECORD';
      this.#writeAndSyncFiles(record, [name]);
    }
    this.#reportRestored(corruptNames);
  }

  #matchesRecord(name: FileName, record: MemberRecord): boolean {
    if (name === NODE_STATE_FILE_NAME) {
      const hasFullLength = this.#lengthOf(name) === NODE_STATE_FILE_LENGTH;
      return hasFullLength && JSON.stringify(decodeNodeState(this.#read(name, 4096))) === JSON.stringify(record.vote);
    }
    return name === RECORDING_LOG_NAME
      ? ['none', 'edited'].includes(classifyChange(this.#read(name), record))
      : decodeRecord(this.#read(name), this.#pathOf(name))?.generation === record.generation;
  }

  /** Adopts the snapshot invalidations that a tool made in recording.log, so that the next write does not undo them. */
  #adoptInvalidations(): void {
    const content = this.#read(RECORDING_LOG_NAME);
    const found = classifyChange(content, this.#record) === 'edited' ? (validEntries(content) ?? []) : [];
    const keyOf = (entry: RecordingLogEntry): string =>
      [entry.type, entry.recordingId, entry.logPosition, entry.archiveEndpoint].join();
    const invalidKeys = new Set(found.filter(({ isValid }) => !isValid).map(keyOf));
    this.recordingLog.invalidate((entry) => invalidKeys.has(keyOf(entry)));
  }

  /** Writes and syncs the files in order, blocking the thread. */
  #writeAndSyncFiles(record: MemberRecord, names: readonly FileName[]): void {
    for (const name of names) {
      this.blockingSyncCount++;
      this.#writeFile(record, name, (file) => file.syncData());
    }
  }

  /**
   * Writes one file, but tolerates a full disk when recording.log must grow, so that the member can still start and
   * delete data. The record holds that file's content, and `scrub` completes it later.
   */
  #writeFile<Result>(record: MemberRecord, name: FileName, sync: (file: OpenFile) => Result): Result | undefined {
    try {
      return this.#overwriteOrReplaceFile(record, name, sync);
    } catch (error) {
      if (name !== RECORDING_LOG_NAME || !isOutOfSpace(error) || this.#lengthOf(name) >= record.recordingLog.length) {
        throw error;
      }
      this.#onError(toError(error));
      return undefined;
    }
  }

  /**
   * Writes one file in place, and calls `sync` on it. Writing in place needs only one sync and no free space.
   *
   * @returns the result of `sync`, or undefined if the file had to be replaced, which also syncs it.
   */
  #overwriteOrReplaceFile<Result>(
    record: MemberRecord,
    name: FileName,
    sync: (file: OpenFile) => Result,
  ): Result | undefined {
    const length = this.#lengthOf(name);
    const isInPlace = {
      [RECORDING_LOG_NAME]: length >= 0 && length <= record.recordingLog.length,
      [NODE_STATE_FILE_NAME]: length === NODE_STATE_FILE_LENGTH,
      [FIRST_COPY]: length >= 0,
      [SECOND_COPY]: length >= 0,
    }[name];
    let content = name === RECORDING_LOG_NAME ? record.recordingLog : encodeRecord(record);
    if (name === NODE_STATE_FILE_NAME) {
      content = encodeNodeState(record.vote, isInPlace ? undefined : NODE_STATE_FILE_LENGTH);
    }
    if (isInPlace) {
      return this.#withFile(name, 'read-write', (file) => {
        file.write(0, content, 0, content.length);
        return sync(file);
      });
    }
    this.#files.createDirectories(this.#directory);
    replaceFile(this.#files, this.#pathOf(name), content);
    return undefined;
  }

  /** Reads a file. A missing file counts as empty. */
  #read(name: FileName, maxLength = Number.POSITIVE_INFINITY): Uint8Array {
    const content = new Uint8Array(Math.min(Math.max(0, this.#lengthOf(name)), maxLength));
    return content.length === 0
      ? content
      : this.#withFile(name, 'read', (file) => content.subarray(0, file.read(0, content, 0, content.length)));
  }

  /** Opens the file anew for each use, because it may have been replaced since the last use. */
  #withFile<Result>(name: FileName, mode: 'read' | 'read-write', use: (file: OpenFile) => Result): Result {
    return withOpenFile(this.#files, this.#pathOf(name), mode, use);
  }

  #closeCommitFile(): void {
    const file = this.#commitFile;
    this.#commitFile = undefined;
    if (file !== 'failed') {
      file?.close();
    }
  }

  #lengthOf(name: FileName): number {
    return this.#files.kind(this.#pathOf(name)) === 'none' ? -1 : this.#files.length(this.#pathOf(name));
  }

  #pathOf(name: FileName): string {
    return `${this.#directory}/${name}`;
  }

  #reportRestored(names: readonly FileName[]): void {
    for (const name of names) {
      const text = withFields`a corrupt file was repaired: path=${this.#pathOf(name)}`;
      this.#onError(new AeronError('FILE_CORRUPT', text));
    }
  }
}
