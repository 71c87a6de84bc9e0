// SPDX-License-Identifier: Apache-2.0
/** The commit records of all protected recordings, in memory and in their files. The catalog keeps them up to date. */
import { RecordingState } from '@aeron/codecs/archive';
import { type FileSync, type Files, replaceFile, startFileSync, syncFile, withOpenFile } from '@aeron/core/internal';
import {
  COMMIT_RECORDS_OFFSET,
  type CommitRecord,
  commitFilePath,
  encodeCommitRecord,
  putConfirmation,
  readCommitFile,
} from './commit-file.ts';

/** A file of more bytes than this is replaced when its recording stops. */
const MAX_FILE_LENGTH = 256 * 1024;

export class CommitRecords {
  readonly #files: Files;
  readonly #directory: string;
  readonly #records = new Map<number, CommitRecord>();
  /** Records that were appended, and whose sync has not failed. */
  readonly #written = new WeakSet<CommitRecord>();
  readonly #durable = new WeakSet<CommitRecord>();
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

  /** Adds a record that was read from its file. */
  load(record: CommitRecord): void {
    this.#records.set(record.descriptor.recordingId, record);
    this.#durable.add(record);
  }

  /** Follows a change of the catalog, which has happened and does not depend on this copy. */
  put(record: CommitRecord, waitsForDisk: boolean): void {
    const { recordingId, state } = record.descriptor;
    this.#records.set(recordingId, record);
    try {
      if (state === RecordingState.DELETED && waitsForDisk) {
        this.remove(recordingId);
      } else if (state === RecordingState.DELETED) {
        this.#records.delete(recordingId); // the file stays until the catalog is on the disk, or it would look lost
      } else if (waitsForDisk) {
        this.store(record);
      } else {
        this.#append(record);
      }
    } catch {
      // A full disk must not prevent a purge. `pollDurable` and `restoreFile` try again, and report the error.
    }
  }

  /** Returns when the record is on the disk. */
  store(record: CommitRecord): void {
    this.#append(record);
    this.#written.delete(record);
    syncFile(this.#files, commitFilePath(this.#directory, record.descriptor.recordingId));
    this.#files.syncDirectory(this.#directory);
    this.#durable.add(record);
  }

  remove(recordingId: number): void {
    this.#records.delete(recordingId);
    this.#files.deleteTree(commitFilePath(this.#directory, recordingId));
  }

  /** Syncs the record of a recording in the background. @returns whether that is done. @throws Error of the disk. */
  pollDurable(recordingId: number): boolean {
    const record = this.get(recordingId);
    if (record === undefined || this.#durable.has(record)) {
      return true;
    }
    const syncs = this.#syncs.get(record) ?? this.#startSyncs(record);
    const error = syncs.find(({ state }) => state === 'failed')?.error;
    if (error !== undefined) {
      this.#syncs.delete(record);
      this.#written.delete(record);
      throw error;
    }
    return syncs.every(({ state }) => state === 'done');
  }

  /** Writes the record if its file lacks it. @returns whether that is damage, and not a write that had failed. */
  restoreFile(recordingId: number): boolean {
    const record = this.get(recordingId);
    const found = record && readCommitFile(this.#files, this.#directory, recordingId).record;
    if (record === undefined || found?.generation === record.generation) {
      return false;
    }
    const wasWritten = this.#written.has(record) || this.#durable.has(record);
    this.store(record);
    return wasWritten;
  }

  #startSyncs(record: CommitRecord): readonly FileSync[] {
    if (!this.#written.has(record)) {
      this.#append(record);
    }
    const path = commitFilePath(this.#directory, record.descriptor.recordingId);
    const syncs = [startFileSync(this.#files, path), this.#files.startDirectorySync(this.#directory)];
    this.#syncs.set(record, syncs);
    return syncs;
  }

  #append(record: CommitRecord): void {
    const line = encodeCommitRecord(record);
    withOpenFile(
      this.#files,
      commitFilePath(this.#directory, record.descriptor.recordingId),
      'open-or-create',
      (file) => {
        const offset = Math.max(file.length(), COMMIT_RECORDS_OFFSET);
        if (offset > MAX_FILE_LENGTH && record.descriptor.stopPosition >= 0) {
          replaceFile(this.#files, file.path, newFile(line));
        } else if (file.length() === 0) {
          file.write(0, newFile(line), 0, COMMIT_RECORDS_OFFSET + line.length);
        } else {
          file.write(offset, line, 0, line.length);
        }
        this.#written.add(record);
      },
    );
  }
}

/** A file has a confirmation from its beginning, so that a start notices when it is gone. */
function newFile(line: Uint8Array): Uint8Array {
  const head = putConfirmation(new Uint8Array(COMMIT_RECORDS_OFFSET), { position: 0, epoch: 0, boot: 0 });
  return Buffer.concat([head, line]);
}
