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

import {
  AeronError,
  assert,
  type FileSync,
  type OpenFile,
  type Platform,
  type Task,
  toError,
  until,
  withFields,
} from '@aeron/core/internal';
import { LogSummary } from './log-summary.ts';
import { FIRST_COPY, type FileName, MEMBER_FILE_NAMES, MemberDirectory } from './member-directory.ts';
import {
  COMMIT_POSITION_OFFSET,
  COPY_NAMES,
  classifyChange,
  encodeCommitPosition,
  type MemberRecord,
  randomId,
  validEntries,
} from './member-record.ts';
import { MemoryFile } from './memory-file.ts';
import { NODE_STATE_FILE_NAME } from './node-state-file.ts';
import { RECORDING_LOG_NAME, RecordingLog } from './recording-log.ts';
import type { RecordingLogEntry } from './recording-log-entry.ts';
import { type MemberFilesOptions, recoverMemberFiles } from './recover-member-files.ts';
import { SyncTimer } from './sync-timer.ts';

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

export class MemberFiles {
  readonly recordingLog: RecordingLog;
  readonly summary: LogSummary;
  readonly syncTimer: SyncTimer;
  readonly #directory: MemberDirectory;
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
    this.#directory = new MemberDirectory(files, directory, options.onError);
    this.#onError = options.onError;
    this.#record = recoverMemberFiles(this.#directory, options, randomId(host));
    this.#commitPosition = this.#record.commitPosition;
    const path = this.#directory.pathOf(RECORDING_LOG_NAME);
    const onChange = () => this.#isInEditLogCallback || this.change({});
    this.#recordingLogFile = new MemoryFile(path, this.#record.recordingLog, onChange);
    this.recordingLog = new RecordingLog(this.#recordingLogFile);
    this.summary = new LogSummary(this.#record.summary);
  }

  /** The record as of the last change. */
  get record(): MemberRecord {
    return this.#record;
  }

  /** The number of writes that have blocked the thread for a sync. */
  get blockingSyncCount(): number {
    return this.#directory.blockingSyncCount;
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
      this.#commitFile ??= this.#directory.files.open(this.#directory.pathOf(this.#commitFileName), 'read-write');
      if (this.#commitFile !== 'failed') {
        const { generation } = this.#backgroundChange?.record ?? this.#record;
        const bytes = encodeCommitPosition(generation, this.#commitPosition);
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
      this.#directory.writeAndSyncFiles(change.record, change.names);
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
    this.#directory.writeAndSyncFiles(change.record, firstCopy);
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
      const text = withFields`cannot write the member record (the file with this member's identity and vote): path=${this.#directory.path}`;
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
      change.sync ??= this.#directory.writeFile(record, names[0] as FileName, (file) =>
        this.syncTimer.time(file.startSync()),
      );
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
    const recordingLog = this.#recordingLogFile.content;
    const record = { ...old, recordingLog, commitPosition: this.#commitPosition, ...changes };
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
      this.#directory.writeAndSyncFiles(change.record, change.names.slice(change.sync?.state === 'done' ? 1 : 0, -1));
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
      this.#directory.writeAndSyncFiles(record, change.names);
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
    for (const name of MEMBER_FILE_NAMES.filter((each) => !this.#directory.matchesRecord(each, this.#record))) {
      this.#directory.writeAndSyncFiles({ ...this.#record, commitPosition: this.#commitPosition }, [name]);
      if (this.#directory.matchesRecord(name, this.#record)) {
        this.#directory.reportRestored([name]);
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

  /** Adopts the snapshot invalidations that a tool made in recording.log, so that the next write does not undo them. */
  #adoptInvalidations(): void {
    const content = this.#directory.read(RECORDING_LOG_NAME);
    const found = classifyChange(content, this.#record) === 'edited' ? (validEntries(content) ?? []) : [];
    const keyOf = (entry: RecordingLogEntry): string =>
      [entry.type, entry.recordingId, entry.logPosition, entry.archiveEndpoint].join();
    const invalidKeys = new Set(found.filter(({ isValid }) => !isValid).map(keyOf));
    this.recordingLog.invalidate((entry) => invalidKeys.has(keyOf(entry)));
  }

  #closeCommitFile(): void {
    const file = this.#commitFile;
    this.#commitFile = undefined;
    if (file !== 'failed') {
      file?.close();
    }
  }
}
