// SPDX-License-Identifier: Apache-2.0
/** The commit records of all protected recordings, in memory and in their files. The catalog keeps them up to date. */
import { RecordingState } from '@aeron/codecs/internal-archive';
import { type FileSync, type Files, replaceFile, startFileSync, syncFile, withOpenFile } from '@aeron/core/internal';
import {
  COMMIT_RECORDS_OFFSET,
  type CommitRecord,
  commitFilePath,
  encodeCommitRecord,
  putSyncMarker,
  readCommitFile,
} from './commit-file.ts';

/** A commit file larger than this is compacted to its latest record when its recording stops. */
const COMPACTION_THRESHOLD_BYTES = 256 * 1024;

export class CommitRecords {
  readonly #files: Files;
  readonly #directory: string;
  readonly #records = new Map<number, CommitRecord>();
  /** The records that were appended to their commit file. A record is removed from this set if its sync fails. */
  readonly #writtenRecords = new WeakSet<CommitRecord>();
  readonly #durableRecords = new WeakSet<CommitRecord>();
  readonly #syncs = new WeakMap<CommitRecord, readonly FileSync[]>();

  constructor(files: Files, directory: string) {
    this.#files = files;
    this.#directory = directory;
  }

  get all(): readonly CommitRecord[] {
    return [...this.#records.values()];
  }

  get(recordingId: number): CommitRecord | undefined {
    return this.#records.get(recordingId);
  }

  /** Adds a record to the in-memory map, and treats it as durable. Does not write the commit file. */
  load(record: CommitRecord): void {
    this.#records.set(record.descriptor.recordingId, record);
    this.#durableRecords.add(record);
  }

  /** Updates a record after a catalog change. Ignores write errors, because that change has already taken effect. */
  put(record: CommitRecord, shouldSync: boolean): void {
    const { recordingId, state } = record.descriptor;
    this.#records.set(recordingId, record);
    try {
      if (state === RecordingState.DELETED && shouldSync) {
        this.remove(recordingId);
      } else if (state === RecordingState.DELETED) {
        // The commit file stays until the catalog's change is durable. Otherwise, after a crash, the recording would
        // seem to have lost its commit file.
        this.#records.delete(recordingId);
      } else if (shouldSync) {
        // An existing commit file needs no directory sync, because the catalog has just synced the directory.
        this.store(record, this.#files.kind(this.#pathOf(record)) === 'file');
      } else {
        this.#append(record);
      }
    } catch {
      // Ignore the error, so that a full disk does not prevent a purge. `pollDurable` and `restoreFile` retry the
      // write, and report the error.
    }
  }

  /** Appends the record to its commit file, and blocks until it is durable. */
  store(record: CommitRecord, isDirectorySynced = false): void {
    this.#append(record);
    this.#writtenRecords.delete(record);
    syncFile(this.#files, this.#pathOf(record));
    if (!isDirectorySynced) {
      this.#files.syncDirectory(this.#directory);
    }
    this.#durableRecords.add(record);
  }

  remove(recordingId: number): void {
    this.#records.delete(recordingId);
    this.#files.deleteTree(commitFilePath(this.#directory, recordingId));
  }

  /**
   * Syncs the record of a recording in the background.
   *
   * @returns whether the record is durable.
   * @throws Error of the file system if the sync has failed.
   */
  pollDurable(recordingId: number): boolean {
    const record = this.get(recordingId);
    if (record === undefined || this.#durableRecords.has(record)) {
      return true;
    }
    const syncs = this.#syncs.get(record) ?? this.#startSyncs(record);
    const error = syncs.find(({ state }) => state === 'failed')?.error;
    if (error !== undefined) {
      this.#syncs.delete(record);
      this.#writtenRecords.delete(record);
      throw error;
    }
    return syncs.every(({ state }) => state === 'done');
  }

  /** Appends the current record if the commit file lacks it. @returns true only if it had been written before. */
  restoreFile(recordingId: number): boolean {
    const record = this.get(recordingId);
    const storedRecord = record && readCommitFile(this.#files, this.#directory, recordingId).record;
    if (record === undefined || storedRecord?.generation === record.generation) {
      return false;
    }
    const wasWritten = this.#writtenRecords.has(record) || this.#durableRecords.has(record);
    this.store(record);
    return wasWritten;
  }

  #startSyncs(record: CommitRecord): readonly FileSync[] {
    if (!this.#writtenRecords.has(record)) {
      this.#append(record);
    }
    const syncs = [startFileSync(this.#files, this.#pathOf(record)), this.#files.startDirectorySync(this.#directory)];
    this.#syncs.set(record, syncs);
    return syncs;
  }

  #pathOf({ descriptor }: CommitRecord): string {
    return commitFilePath(this.#directory, descriptor.recordingId);
  }

  #append(record: CommitRecord): void {
    const line = encodeCommitRecord(record);
    withOpenFile(this.#files, this.#pathOf(record), 'open-or-create', (file) => {
      const offset = Math.max(file.length(), COMMIT_RECORDS_OFFSET);
      if (offset > COMPACTION_THRESHOLD_BYTES && record.descriptor.stopPosition >= 0) {
        replaceFile(this.#files, file.path, newFileContent(line, record));
      } else if (file.length() === 0) {
        file.write(0, newFileContent(line, record), 0, COMMIT_RECORDS_OFFSET + line.length);
      } else {
        file.write(offset, line, 0, line.length);
      }
      this.#writtenRecords.add(record);
    });
  }
}

/** A new commit file always has a sync marker, so recovery can treat a missing marker as data loss. */
function newFileContent(line: Uint8Array, { version = 1 }: CommitRecord): Uint8Array {
  const head = putSyncMarker(new Uint8Array(COMMIT_RECORDS_OFFSET), { position: 0, epoch: 0, boot: 0 }, version);
  return Buffer.concat([head, line]);
}
