// SPDX-License-Identifier: Apache-2.0
/**
 * Maintains the files of a service outside the service's own calls. It truncates the files at startup, lists them for a
 * snapshot, writes and syncs them in the background, removes deleted files, and runs the scrub. See
 * docs/internals/recovery.md#service-files.
 */
import { DeletedFilesFlyweight } from '@aeron/codecs/internal-cluster';
import {
  AeronError,
  type FileSync,
  type Platform,
  parentDirectory,
  type Task,
  toError,
  until,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import { withoutSuffix } from '../files/file-blocks.ts';
import {
  deleteIfPresent,
  filePath,
  findIncompleteFiles,
  formatFileList,
  inspectFile,
  type ListedFile,
  markFile,
  namesOnDisk,
  takeCorruptionReports,
} from '../files/service-file-list.ts';
import { awaitSync } from '../recordings/repair-blocks.ts';
import type { SnapshotEntry } from '../recordings/snapshot-format.ts';
import type { Readiness } from '../status/readiness.ts';
import { type FileStore, LostWritesError, type StoredFile } from './file-store.ts';
import type { OnlineFileRepair } from './online-file-repair.ts';
import type { SharedDependencies } from './shared-dependencies.ts';

const READINESS_SUBJECT = 'files';
const CHECK_INTERVAL_NS = 50e6;
/** Interval at which buffers are written and freed, so that an idle file holds no memory. */
const FLUSH_INTERVAL_NS = 2e9;
const RETRY_INTERVAL_NS = 250e6;
/** These two constants limit the work of one duty cycle, so that log entries are not delayed. */
const FLUSHES_PER_STEP = 8;
const FILES_PER_STEP = 200;
/** Maximum concurrent syncs. The libuv thread pool has four threads, and the archive needs some for the log. */
const MAX_SYNC_COUNT = 2;
/** Unsynced bytes, per file and in total, that trigger a background sync. One long sync would delay log syncs. */
const MAX_UNSYNCED_FILE_BYTES = 4 * 1024 * 1024;
const MAX_UNSYNCED_TOTAL_BYTES = 64 * 1024 * 1024;
/** The time between two steps of the scrub. A step reads 512 KiB, so the scrub reads 1 MiB per second. */
const SCRUB_STEP_NS = 500e6;
const SCRUB_PAUSE_NS = 60e9;
const REPORT_POLL_INTERVAL_NS = 1e9;
/** Limits the verification of files that peers report as corrupt to 8 MiB/s, because reports may be false. */
const VERIFY_DELAY_NS_PER_BYTE = 1e9 / (8 * 1024 * 1024);

interface FileMaintenanceDependencies extends SharedDependencies {
  readonly platform: Pick<Platform, 'clock' | 'files' | 'host'>;
  readonly serviceId: number;
  /** False for a typed service, whose topics give each file a new name. */
  readonly mayReuseNames: boolean;
  readonly store: FileStore;
  readonly fileRepair: OnlineFileRepair;
  readonly readiness: Readiness;
}

export class FileMaintenance {
  readonly store: FileStore;
  readonly fileRepair: OnlineFileRepair;
  /** Files deleted up to this log position may be removed from the disk. The consensus module sets it. */
  releasedPosition = -1;
  /** Whether the next duty cycle has work. */
  isBusy = false;
  readonly #dependencies: FileMaintenanceDependencies;
  readonly #syncs = new Set<{ readonly file: StoredFile; readonly length: number; readonly sync: FileSync }>();
  /** The files that were not yet durable when the current snapshot started, with their lengths at that time. */
  #unsyncedFiles: (readonly [StoredFile, number])[] = [];
  #isSyncingForSnapshot = false;
  #filesToFlush: StoredFile[] = [];
  #namesToRemove: string[] = [];
  #postedDeletionPosition = -1;
  #checkAtNs = Number.NEGATIVE_INFINITY;
  #flushAtNs = Number.NEGATIVE_INFINITY;
  #retryAtNs: number | undefined;
  #scrubAtNs: number;
  #scrub: Task<void> | undefined;
  #nextReportPollNs = Number.NEGATIVE_INFINITY;
  readonly #reportedMessages = new Set<string>();

  constructor(dependencies: FileMaintenanceDependencies) {
    this.#dependencies = dependencies;
    this.store = dependencies.store;
    this.fileRepair = dependencies.fileRepair;
    this.#scrubAtNs = dependencies.platform.clock.nanoTime() + SCRUB_PAUSE_NS;
  }

  /** Truncates the files to the lengths that a snapshot lists. The replay of the log writes the rest again. */
  *load(listed: readonly ListedFile[]): Task<void> {
    const { platform, state } = this.#dependencies;
    const { files } = platform;
    const { store } = this;
    const { directory } = store;
    const incomplete = yield* findIncompleteFiles(files, directory, listed);
    const names = namesOnDisk(files, directory);
    for (const [index, file] of listed.entries()) {
      const path = filePath(directory, file.name);
      if (names.dat.delete(file.name) && files.length(path) > file.length) {
        withOpenFile(files, path, 'read-write', (open) => open.truncate(file.length));
      }
      store.add(file);
      if ((index + 1) % FILES_PER_STEP === 0) {
        yield 'CUT_FILES';
      }
    }
    const incompleteNames = new Set(incomplete.map(({ file }) => file.name));
    for (const kind of ['unverified', 'needed', 'deleted'] as const) {
      for (const name of names[kind]) {
        // Keeps the markers of an unlisted file that is still on disk, because an older snapshot may list that file.
        if (kind === 'needed' || !(names.dat.has(name) || (kind === 'unverified' && incompleteNames.has(name)))) {
          deleteIfPresent(files, filePath(directory, name, kind));
        }
      }
    }
    for (const each of incomplete) {
      this.fileRepair.onLoaded(each);
    }
    // Treat files that the snapshot does not list as deleted. They are older, or the replay recreates them.
    for (const name of names.dat) {
      store.deleted.set(name, { logPosition: Math.max(0, state.logPosition), isMarked: names.deleted.has(name) });
      store.isUsed = true;
    }
  }

  /** Returns the snapshot entries that list the files. Call it before the next log entry, then call `makeDurable`. */
  list(): SnapshotEntry[] {
    const listed: ListedFile[] = [];
    this.#unsyncedFiles = [];
    for (const file of this.store.live.values()) {
      const { name, length, checksum, abandoned } = file;
      file.isListed = true;
      listed.push({ name, length, checksum, abandoned });
      if (file.syncedLength < length) {
        this.#unsyncedFiles.push([file, length]);
      }
    }
    // The digest has its own list, because the suffixes also decide where one entry ends.
    for (const lines of formatFileList(listed.map((file) => ({ ...file, name: withoutSuffix(file.name) })))) {
      this.#dependencies.ioObserver.onSnapshotMessage(lines);
    }
    return formatFileList(listed).map((lines) => ['ServiceFileList', { lines }]);
  }

  /** Whether `makeDurable` has to wait for the disk. */
  get needsSync(): boolean {
    return this.#unsyncedFiles.length > 0 || this.store.hasNewFiles || !this.#unmarkedDeletions().next().done;
  }

  /**
   * Syncs all data that the last `list` call included, and completes when that data is durable. The service may apply
   * more log entries in the meantime.
   * @throws Error if the disk fails.
   */
  *makeDurable(): Task<void> {
    const { store } = this;
    this.#isSyncingForSnapshot = true;
    try {
      for (const [file, length] of this.#unsyncedFiles.splice(0)) {
        yield* until('SYNC_FILES', () => this.#pollSyncs() < MAX_SYNC_COUNT || undefined);
        if (file.writtenLength < length && !store.flush(file)) {
          throw store.failure?.error;
        }
        if (file.syncedLength < length && !file.isDiscarded) {
          this.#startSync(file);
        }
      }
      yield* until('SYNC_FILES', () => this.#pollSyncs() === 0 || undefined);
      // A start from this snapshot must tell these files from those that its replay creates again, and overwrites.
      for (const [name, deletion] of this.#unmarkedDeletions()) {
        markFile(this.#dependencies.platform.files, store.directory, name, 'deleted');
        deletion.isMarked = true;
        store.hasNewFiles = true;
        yield 'SYNC_FILES';
      }
      if (store.hasNewFiles) {
        yield* this.#syncDirectories();
      }
    } finally {
      this.#isSyncingForSnapshot = false;
    }
  }

  /** Call it in each duty cycle while the service has files. @returns the work count. @throws a `restartRequest`. */
  poll(nowNs: number): number {
    if (!this.isBusy && nowNs < this.#checkAtNs && nowNs < this.fileRepair.dueNs && this.store.failure === undefined) {
      return 0;
    }
    this.#checkAtNs = nowNs + CHECK_INTERVAL_NS;
    this.#pollSyncs();
    const workCount = this.#flush(nowNs) + this.#removeReleased() + this.fileRepair.poll(nowNs);
    this.#syncIfOverLimit();
    this.#pollScrub(nowNs);
    this.#pollCorruptionReports(nowNs);
    this.isBusy = workCount > 0 || this.fileRepair.isBusy;
    return workCount;
  }

  close(): void {
    this.#scrub?.return();
    this.fileRepair.close();
    this.store.close();
  }

  #unmarkedDeletions() {
    const { mayReuseNames } = this.#dependencies;
    return this.store.deleted
      .entries()
      .filter(([, { file, isMarked }]) => mayReuseNames && file?.isListed && !isMarked);
  }

  #flush(nowNs: number): number {
    const { store } = this;
    if (store.failure !== undefined && !this.#retryFailedWrite(nowNs, store.failure)) {
      return 0;
    }
    if (this.#filesToFlush.length === 0 && nowNs >= this.#flushAtNs) {
      this.#flushAtNs = nowNs + FLUSH_INTERVAL_NS;
      this.#filesToFlush = [...store.buffered].reverse();
    }
    let count = 0;
    while (
      count < FLUSHES_PER_STEP &&
      this.#filesToFlush.length > 0 &&
      store.flush(this.#filesToFlush.pop() as StoredFile)
    ) {
      count++;
    }
    return count;
  }

  /**
   * Retries a failed write, and returns whether it succeeded. Until then appends are buffered, and the service stops
   * reading the log when the buffers are full.
   */
  #retryFailedWrite(nowNs: number, { file, error }: NonNullable<FileStore['failure']>): boolean {
    const { onError, readiness } = this.#dependencies;
    const { store } = this;
    if (error instanceof LostWritesError && !file.isDiscarded) {
      this.fileRepair.onLostWrites(file.name, error.message);
    }
    if (this.#retryAtNs === undefined) {
      const text = withFields`failed to write a service file, retrying: path=${filePath(store.directory, file.name)}`;
      onError(new AeronError('FILE_ACCESS', withFields`${text}: ${error.message}`, { cause: error }));
      readiness.report(READINESS_SUBJECT, 'FILE_ACCESS', "writes to the service's files are failing");
    } else if (nowNs < this.#retryAtNs) {
      return false;
    }
    this.#retryAtNs = nowNs + RETRY_INTERVAL_NS;
    store.failure = undefined;
    if (!store.flush(file)) {
      return false;
    }
    this.#retryAtNs = undefined;
    this.#flushAtNs = nowNs;
    readiness.clear(READINESS_SUBJECT);
    return true;
  }

  /** Removes one deleted file that the consensus module has released. Only one, because unlinking can be slow. */
  #removeReleased(): number {
    const { link, platform, serviceId } = this.#dependencies;
    const { deleted, directory } = this.store;
    if (this.#namesToRemove.length === 0) {
      let logPosition = -1;
      for (const [name, deletion] of deleted) {
        if (deletion.logPosition <= this.releasedPosition) {
          this.#namesToRemove.push(name);
        } else if (logPosition === -1) {
          logPosition = deletion.logPosition;
        }
      }
      if (logPosition !== this.#postedDeletionPosition && link.hasExtendedProtocol) {
        this.#postedDeletionPosition = logPosition;
        link.post(new DeletedFilesFlyweight(), { logPosition, serviceId });
      }
    }
    const name = this.#namesToRemove.pop();
    if (name === undefined || (deleted.get(name)?.logPosition ?? Number.POSITIVE_INFINITY) > this.releasedPosition) {
      return name === undefined ? 0 : 1;
    }
    try {
      this.store.remove(name);
      deleteIfPresent(platform.files, filePath(directory, name, 'unverified'));
      if (this.#dependencies.mayReuseNames) {
        deleteIfPresent(platform.files, filePath(directory, name, 'deleted'));
      }
      return 1;
    } catch (error) {
      this.#reportOnce(`failed to remove a deleted file from disk, retrying: ${toError(error).message}`);
      return 0;
    }
  }

  /** Starts a background sync of the file with the most unsynced bytes, if a limit is reached and none is running. */
  #syncIfOverLimit(): void {
    if (this.#syncs.size > 0 || this.#isSyncingForSnapshot || this.store.failure !== undefined) {
      return;
    }
    let [totalLength, largestLength] = [0, 0];
    let largest: StoredFile | undefined;
    for (const file of this.store.unsynced) {
      const length = file.writtenLength - file.syncedLength;
      totalLength += length;
      if (length > largestLength) {
        largest = file;
        largestLength = length;
      }
    }
    if (
      largest !== undefined &&
      (largestLength >= MAX_UNSYNCED_FILE_BYTES || totalLength >= MAX_UNSYNCED_TOTAL_BYTES)
    ) {
      this.#startSync(largest);
    }
  }

  #startSync(file: StoredFile): void {
    const { store } = this;
    try {
      const open = store.openForWriting(file);
      this.#syncs.add({ file, length: file.writtenLength, sync: open.startSync() });
      store.unsynced.delete(file);
    } catch (error) {
      this.fileRepair.onLostWrites(file.name, toError(error).message);
    }
  }

  /** Processes completed syncs. @returns the number still running. */
  #pollSyncs(): number {
    for (const running of this.#syncs) {
      const { file, length, sync } = running;
      if (sync.state === 'failed' && !file.isDiscarded) {
        // Restarts the service, because a retried sync could succeed without storing these bytes. The next start
        // truncates the file, and the replay of the log rewrites the lost bytes.
        this.fileRepair.onLostWrites(file.name, `disk sync failed: ${sync.error?.message}`);
      }
      if (sync.state !== 'pending') {
        file.syncedLength = Math.max(file.syncedLength, length);
        this.#syncs.delete(running);
      }
    }
    return this.#syncs.size;
  }

  *#syncDirectories(): Task<void> {
    const { store } = this;
    const root = parentDirectory(store.directory);
    store.hasNewFiles = false;
    try {
      for (const path of store.hasNewDirectory ? [store.directory, root, parentDirectory(root)] : [store.directory]) {
        yield* awaitSync(this.#dependencies.platform.files.startDirectorySync(path));
      }
    } catch (error) {
      store.hasNewFiles = true;
      throw error;
    }
    store.hasNewDirectory = false;
  }

  /** Schedules the verification of files in which another member or a backup reported corruption. */
  #pollCorruptionReports(nowNs: number): void {
    if (nowNs < this.#nextReportPollNs) {
      return;
    }
    const { directory, live } = this.store;
    const scheduled = new Set<StoredFile>();
    this.#nextReportPollNs = nowNs + REPORT_POLL_INTERVAL_NS;
    try {
      for (const { name, position } of takeCorruptionReports(this.#dependencies.platform.files, directory)) {
        const file = live.get(name);
        const isNewCorruption =
          file !== undefined && !scheduled.has(file) && this.fileRepair.corruptionAt(name, position) === undefined;
        if (isNewCorruption && position < file.writtenLength) {
          scheduled.add(file);
          this.fileRepair.onReported(name);
          this.#nextReportPollNs += VERIFY_DELAY_NS_PER_BYTE * file.writtenLength;
        }
      }
    } catch (error) {
      this.#reportOnce(`cannot read the corruption reports for the service's files: ${toError(error).message}`);
    }
  }

  #pollScrub(nowNs: number): void {
    if (nowNs >= this.#scrubAtNs) {
      this.#scrub ??= this.#scrubAll();
      const { done } = this.#scrub.next();
      this.#scrub = done ? undefined : this.#scrub;
      this.#scrubAtNs = nowNs + (done ? SCRUB_PAUSE_NS : SCRUB_STEP_NS);
    }
  }

  /** Verifies all files once, starting at a random one so that frequent restarts still cover all files. */
  *#scrubAll(): Task<void> {
    const { platform } = this.#dependencies;
    const { directory, live } = this.store;
    const all = [...live.values()];
    const first = (platform.host.randomInt32() >>> 0) % Math.max(1, all.length);
    for (const file of [...all.slice(first), ...all.slice(0, first)]) {
      const isLive = (): boolean => live.get(file.name) === file;
      const inspection = isLive() && (yield* inspectFile(platform.files, directory, file.written));
      if (inspection && isLive()) {
        this.fileRepair.onFound(file.name, inspection.corrupt);
      }
    }
  }

  #reportOnce(text: string): void {
    if (!this.#reportedMessages.has(text)) {
      this.#reportedMessages.add(text);
      this.#dependencies.onError(new AeronError('FILE_ACCESS', text));
    }
  }
}
