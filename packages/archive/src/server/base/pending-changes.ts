// SPDX-License-Identifier: Apache-2.0
/**
 * A journal file of unfinished changes that affect several segment files. If the archive is killed during such a
 * change, it completes the change when it restarts. It first checks the change against the catalog, because another
 * archive may have used the directory in the meantime.
 */
import {
  type ComponentLogger,
  decodeVersionedJson,
  encodeVersionedJson,
  type FileSync,
  FORMATS,
  isAeronError,
  type MessageText,
  replaceFileInBackground,
  storedCodec,
  type Task,
  toError,
  withFields,
} from '@aeron/core/internal';
import { parseSegmentFileName, segmentBasePosition } from '../../common/segment-files.ts';
import type { Catalog } from '../../storage/catalog.ts';
import { NULL_POSITION } from '../../storage/recording-descriptor.ts';
import type { SegmentStore } from '../../storage/segment-store.ts';
import { finishMigration, type PendingMigration, type RecordingRange } from './migration.ts';

/** Segment files to be deleted. */
export interface PendingDeletion {
  readonly type: 'delete';
  /** File names, relative to the archive directory. */
  readonly fileNames: readonly string[];
}

export type PendingChange = PendingDeletion | PendingMigration;

interface BackgroundWrite {
  readonly version: number;
  readonly steps: Generator<FileSync, void>;
  readonly sync: FileSync | undefined;
}

const FILE_NAME = 'archive-pending.dat';
const CHANGE_CODEC = storedCodec<PendingChange>({
  type: 'type',
  fileNames: 'fileNames',
  renames: 'renames',
  recordings: [
    'recordings',
    {
      recordingId: 'recordingId',
      before: ['before', { startPosition: 'startPosition', stopPosition: 'stopPosition' }],
      after: ['after', { startPosition: 'startPosition', stopPosition: 'stopPosition' }],
    },
  ],
});

export class PendingChanges {
  readonly #store: SegmentStore;
  readonly #path: string;
  readonly #changes = new Set<PendingChange>();
  /** `#version` counts the changes of the list. `#storedVersion` is the version that the file holds. */
  #version = 0;
  #storedVersion = 0;
  #backgroundWrite: BackgroundWrite | undefined;

  constructor(store: SegmentStore) {
    this.#store = store;
    this.#path = `${store.directory}/${FILE_NAME}`;
  }

  /** Durably adds a change to the list. If the write fails, the change is discarded and the error is rethrown. */
  *add(change: PendingChange): Task<void> {
    this.#changes.add(change);
    try {
      yield* this.#writeInBackground();
    } catch (error) {
      this.#changes.delete(change);
      throw error;
    }
  }

  *remove(change: PendingChange): Task<void> {
    if (this.#changes.delete(change)) {
      yield* this.#writeInBackground();
    }
  }

  /** Completes the changes that a crash interrupted. If a change fails, that is logged and startup continues. */
  finish(catalog: Catalog, logger: ComponentLogger): void {
    const store = this.#store;
    for (const change of this.#read(logger)) {
      try {
        const text =
          change.type === 'delete'
            ? finishDeletion(change, store, catalog)
            : finishMigration(change, { store, catalog });
        if (text !== undefined) {
          logger.log('RECOVERED', text);
        }
      } catch (error) {
        const details = withFields`type=${change.type} recordingIds=${recordingIdsOf(change)}`;
        logger.log(
          'ARCHIVE',
          withFields`failed to complete an interrupted deletion or move of segment files: ${details}: ${toError(error).message}`,
        );
      }
    }
    this.#deleteFile();
  }

  /** Reads the list. If the file is unreadable, that is logged and its changes are lost. */
  #read(logger: ComponentLogger): readonly PendingChange[] {
    const { files } = this.#store;
    if (files.kind(this.#path) !== 'file') {
      return [];
    }
    try {
      const stored = decodeVersionedJson(FORMATS.pendingChanges, files.read(this.#path), this.#path);
      const content = Array.isArray(stored) ? stored.map(CHANGE_CODEC.decode) : undefined;
      if (!content?.every(isPendingChange)) {
        throw new Error('unknown content');
      }
      return content;
    } catch (error) {
      if (isAeronError(error, 'FORMAT_TOO_NEW')) {
        throw error;
      }
      logger.log(
        'FILE_CORRUPT',
        withFields`cannot read the pending segment file changes, so interrupted deletions and moves of segment files will not be completed: path=${this.#path}: ${toError(error).message}`,
      );
      return [];
    }
  }

  /** Stores an empty list by deleting the file, and abandons any background write of an older list. */
  #deleteFile(): void {
    const { files } = this.#store;
    const wasWriting = this.#backgroundWrite !== undefined;
    this.#backgroundWrite = undefined;
    for (const path of wasWriting ? [this.#path, `${this.#path}.new`] : [this.#path]) {
      if (files.kind(path) === 'file') {
        files.deleteFile(path);
      }
    }
    this.#storedVersion = this.#version;
  }

  /** Stores the list, and waits until this or a later version is on disk. Concurrent tasks share one write. */
  *#writeInBackground(): Task<void> {
    const version = ++this.#version;
    while (this.#storedVersion < version) {
      this.#advanceWrite();
      if (this.#storedVersion < version) {
        yield 'SYNC_PENDING_CHANGES';
      }
    }
  }

  #advanceWrite(): void {
    if (this.#changes.size === 0) {
      this.#deleteFile();
      return;
    }
    const currentWrite = this.#backgroundWrite ?? {
      version: this.#version,
      steps: replaceFileInBackground(this.#store.files, this.#path, this.#encodeFile()),
      sync: undefined,
    };
    if (currentWrite.sync?.state === 'pending') {
      return;
    }
    this.#backgroundWrite = undefined; // after an error, the next task starts over
    if (currentWrite.sync?.error !== undefined) {
      throw currentWrite.sync.error;
    }
    const step = currentWrite.steps.next();
    if (step.done === true) {
      this.#storedVersion = currentWrite.version;
    } else {
      this.#backgroundWrite = { ...currentWrite, sync: step.value };
    }
  }

  #encodeFile(): Uint8Array {
    return encodeVersionedJson(FORMATS.pendingChanges, Array.from(this.#changes, CHANGE_CODEC.encode));
  }
}

function recordingIdsOf(change: PendingChange): number[] {
  const parts =
    change.type === 'delete' ? change.fileNames.map((name) => parseSegmentFileName(name)) : change.recordings;
  return [...new Set(parts.flatMap((part) => part?.recordingId ?? []))];
}

/** @returns the log message; undefined if the last run had already deleted all files. */
function finishDeletion(
  { fileNames }: PendingDeletion,
  store: SegmentStore,
  catalog: Catalog,
): MessageText | undefined {
  const { files, directory } = store;
  const unusedNames = fileNames.filter((name) => !isInUse(name, catalog));
  const names = unusedNames.filter((name) => files.kind(`${directory}/${name}`) === 'file');
  for (const name of store.withTimeFiles(names)) {
    files.deleteFile(`${directory}/${name}`);
  }
  return names.length === 0
    ? undefined
    : withFields`completed an interrupted segment file deletion: count=${names.length}`;
}

/** Whether a recording has data in this file. If so, a pending deletion must leave the file alone. */
function isInUse(name: string, catalog: Catalog): boolean {
  const segment = parseSegmentFileName(name);
  const recording = segment && catalog.find(segment.recordingId);
  if (segment === undefined || recording === undefined || recording.stopPosition === recording.startPosition) {
    return false;
  }
  const { startPosition, stopPosition } = recording;
  const isAfterStart = segment.basePosition >= segmentBasePosition(recording, startPosition);
  return isAfterStart && (stopPosition === NULL_POSITION || segment.basePosition < stopPosition);
}

function isPendingChange(value: Partial<PendingDeletion> | Partial<PendingMigration> | null): value is PendingChange {
  if (value?.type === 'delete') {
    return isFileNameList(value.fileNames);
  }
  return (
    value?.type === 'migrate' &&
    Array.isArray(value.renames) &&
    value.renames.every((names) => isFileNameList(names) && names.length === 2) &&
    Array.isArray(value.recordings) &&
    value.recordings.every(
      (each) => Number.isSafeInteger(each.recordingId) && isRange(each.before) && isRange(each.after),
    )
  );
}

/** Matches the file names of segments and time indexes. It rules out path traversal. */
const FILE_NAME_PATTERN = /^\d+(-\d+\.rec(\.del)?|\.time)$/;

function isFileNameList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.every((name) => typeof name === 'string' && FILE_NAME_PATTERN.test(name));
}

function isRange(value: Partial<RecordingRange> | undefined): value is RecordingRange {
  return Number.isSafeInteger(value?.startPosition) && Number.isSafeInteger(value?.stopPosition);
}
