// SPDX-License-Identifier: Apache-2.0
/**
 * A backup directory, which holds a set of restore points ("points" for short). One process at a time changes it, and
 * any number read it. See docs/internals/recovery.md#backups.
 *
 *     points/ID.point        the manifests
 *     points/ID.contradicted marks a point with log entries that the cluster is missing
 *     points/unfinished      the files that a run copied for an incomplete point
 *     archive/               parts of log and snapshots
 *     service-files/ID/      parts of the files of a service
 *     locks/                 empty files that the running commands have locked
 */
import {
  AeronError,
  checkNoNewerFiles,
  type Files,
  type OpenFile,
  replaceFile,
  syncParentDirectories,
  type Task,
  withFields,
  withOpenFile,
} from '@aeron/core/internal';
import { DISK_STEP } from '../files/file-block-reader.ts';
import { RECORDING_LOG_NAME } from '../files/recording-log.ts';
import { deleteIfPresent } from '../files/service-file-list.ts';
import { directorySource, type FileRange, type FileSource } from '../recordings/file-sources.ts';
import {
  decodeManifest,
  encodeManifest,
  olderRestorePoint,
  type PointFile,
  type PointFiles,
  partsOf,
  partsWithin,
  type RestorePoint,
} from './manifest.ts';
import { PartStore } from './part-store.ts';

/** Whether the directory contains a member's files, as a `ClusterBackup` mirror does. */
export function isMirror(files: Files, directory: string): boolean {
  return files.kind(`${directory}/${RECORDING_LOG_NAME}`) === 'file';
}

export class BackupDirectory {
  readonly path: string;
  readonly parts: PartStore;
  /** The readable restore points, oldest first. */
  points: readonly RestorePoint[] = [];
  /** The restore points whose manifests can't be read. */
  corruptIds: readonly number[] = [];
  unfinished: PointFiles | undefined;
  readonly #files: Files;
  #lock: OpenFile | undefined;

  constructor(files: Files, path: string) {
    this.#files = files;
    this.path = path;
    this.parts = new PartStore(files, path);
  }

  get nextId(): number {
    return Math.max(this.points.at(-1)?.id ?? 0, ...this.corruptIds) + 1;
  }

  /** Takes the writer lock. @throws AeronError ACTIVE_MARK_FILE if another command holds it. */
  lockToWrite(): this {
    const files = this.#files;
    if (isMirror(files, this.path) || isMirror(files, `${this.path}/cluster`)) {
      const problem = withFields`the directory belongs to a member or to a ClusterBackup: path=${this.path}`;
      throw new AeronError('INVALID_ARGUMENT', withFields`${problem}. Restore points need a dedicated directory`);
    }
    checkNoNewerFiles(files, `${this.path}/points`);
    this.parts.wrapDiskErrors(() => {
      files.createDirectories(`${this.path}/points`);
      files.createDirectories(`${this.path}/locks`);
      syncParentDirectories(files, this.path);
      this.#lock = files.open(`${this.path}/locks/writer`, 'open-or-create');
    });
    if (this.#lock?.tryLock() === 'busy') {
      const advice =
        'Wait for that command, or stop it. If it is a backup with --follow, it deletes old restore points itself, as set by its --keep-last and --keep-within options';
      throw new AeronError(
        'ACTIVE_MARK_FILE',
        withFields`another command is modifying this backup: path=${this.path}. ${advice}`,
      );
    }
    this.unfinished = this.#read(this.#unfinishedPath);
    return this.load();
  }

  /** Takes a reader's lock, which keeps other commands from deleting parts until `close`. */
  lockToRead(): this {
    checkNoNewerFiles(this.#files, `${this.path}/points`);
    try {
      for (let slot = 0; this.#lock === undefined || this.#lock.tryLock() === 'busy'; slot++) {
        this.close();
        this.#lock = this.#files.open(`${this.path}/locks/reader-${slot}`, 'open-or-create');
      }
    } catch {
      // This process can't write to the backup, so it reads without a lock. If another command deletes the restore
      // point in the meantime, the read fails with an error.
    }
    return this.load();
  }

  load(): this {
    const pointsById = new Map<number, RestorePoint | undefined>();
    // List the ids again after reading, because a backup with --follow may replace a restore point meanwhile.
    let ids = this.#listIds();
    for (; ids.some((id) => !pointsById.has(id)); ids = this.#listIds()) {
      for (const id of ids.filter((each) => !pointsById.has(each))) {
        const point = this.#read<RestorePoint>(this.manifestPath(id));
        pointsById.set(id, point?.id === id && point.log !== undefined ? point : undefined);
      }
    }
    this.points = ids.flatMap((id) => pointsById.get(id) ?? []);
    this.corruptIds = ids.filter((id) => pointsById.get(id) === undefined);
    return this;
  }

  /** Stores the manifest of a new restore point. The point's parts must have been flushed. */
  add(point: RestorePoint): void {
    this.parts.wrapDiskErrors(() => {
      this.parts.syncDirectories();
      replaceFile(this.#files, this.manifestPath(point.id), encodeManifest(point));
    });
    this.points = [...this.points, point];
    this.storeUnfinished(undefined);
  }

  /** Saves the list of files copied for the unfinished restore point. The next run verifies them before reuse. */
  storeUnfinished(copied: PointFiles | undefined): void {
    this.unfinished = copied;
    // No power failure needs this sync, because a lost list only makes the next run copy those files again.
    this.parts.wrapDiskErrors(() =>
      copied === undefined
        ? deleteIfPresent(this.#files, this.#unfinishedPath)
        : replaceFile(this.#files, this.#unfinishedPath, encodeManifest(copied)),
    );
  }

  markContradicted(id: number): void {
    this.parts.wrapDiskErrors(() => this.#files.write(this.#contradictionPath(id), new Uint8Array()));
  }

  isContradicted(id: number): boolean {
    return this.#files.kind(this.#contradictionPath(id)) === 'file';
  }

  /** Deletes the manifests of these restore points. Their parts remain until `sweep` deletes them. */
  remove(ids: readonly number[]): void {
    for (const id of ids) {
      for (const path of [this.manifestPath(id), this.#contradictionPath(id)]) {
        this.parts.wrapDiskErrors(() => deleteIfPresent(this.#files, path));
      }
    }
    this.points = this.points.filter(({ id }) => !ids.includes(id));
    this.corruptIds = this.corruptIds.filter((id) => !ids.includes(id));
  }

  /**
   * Deletes the parts that no restore point references.
   *
   * @param isInUse returns true for parts that the next point needs, which are kept too.
   * @returns the number of bytes deleted, or the reason why the parts must stay.
   */
  *sweep(isInUse = (_name: string): boolean => false): Task<number | string> {
    const [corruptId] = this.corruptIds;
    if (corruptId !== undefined) {
      return `a corrupt manifest may reference these files: path=${this.manifestPath(corruptId)}. Replace that file with an intact copy of the manifest, or delete it`;
    }
    if (this.#hasReader()) {
      return 'another command is reading the backup. The next run deletes the unused files';
    }
    // Syncs the manifest deletions first, so that a power failure cannot restore a manifest without its parts.
    this.parts.wrapDiskErrors(() => this.#files.syncDirectory(`${this.path}/points`));
    const ranges = this.points.flatMap((point) => [this.withExtendedLog(point), ...olderRestorePoint(point)]);
    const unfinishedParts = this.unfinished?.files.flatMap(({ parts }) => parts) ?? [];
    const neededNames = new Set([...ranges.flatMap(partsOf), ...unfinishedParts].map(({ name }) => name));
    return yield* this.parts.deleteAllExcept((name) => neededNames.has(name) || isInUse(name));
  }

  /** Returns the restore point with its log extended to the next point's snapshot, if the backup has that range. */
  withExtendedLog(point: RestorePoint): RestorePoint {
    const next = this.points.find(({ bridge }) => bridge?.afterId === point.id);
    if (next?.bridge === undefined || next.log.startPosition <= point.log.stopPosition) {
      return point;
    }
    const parts = [...point.log.parts, ...next.bridge.parts];
    const log = { ...point.log, stopPosition: next.log.startPosition, parts };
    return { ...point, log, timeMs: next.startTimeMs, configuration: next.configuration };
  }

  manifestPath(id: number): string {
    return `${this.path}/points/${String(id).padStart(8, '0')}.point`;
  }

  close(): void {
    this.#lock?.close();
    this.#lock = undefined;
  }

  get #unfinishedPath(): string {
    return `${this.path}/points/unfinished`;
  }

  #contradictionPath(id: number): string {
    return this.manifestPath(id).replace(/point$/, 'contradicted');
  }

  #listIds(): number[] {
    const directory = `${this.path}/points`;
    return (this.#files.kind(directory) === 'directory' ? this.#files.list(directory) : [])
      .filter((name) => /^\d{8,15}\.point$/.test(name))
      .map((name) => Number.parseInt(name, 10))
      .sort((a, b) => a - b);
  }

  #read<Content extends PointFiles>(path: string): Content | undefined {
    try {
      return decodeManifest<Content>(this.#files.read(path), path);
    } catch (error) {
      if (['ENOENT', 'EIO'].includes((error as { readonly code?: string }).code ?? '')) {
        return undefined;
      }
      throw error;
    }
  }

  #hasReader(): boolean {
    const isLocked = (name: string): boolean => {
      try {
        return withOpenFile(this.#files, `${this.path}/locks/${name}`, 'read', (file) => file.tryLock() === 'busy');
      } catch {
        return false; // Another user's leftover lock file can't be opened. It must not block pruning forever.
      }
    };
    return this.#files.list(`${this.path}/locks`).some((name) => name.startsWith('reader-') && isLocked(name));
  }
}

export type ReadFile = (range: FileRange) => Uint8Array;

export function fileReader(store: PartStore, files: readonly PointFile[]): ReadFile {
  const byName = new Map(files.map((file) => [`${file.serviceId}/${file.name}`, file]));
  return ({ serviceId, name, position, length }) => {
    const file = byName.get(`${serviceId}/${name}`);
    if (file === undefined) {
      throw new AeronError('FILE_ACCESS', 'file not found in the restore point');
    }
    const bytes = new Uint8Array(Math.max(0, Math.min(length, file.length - position)));
    for (const part of partsWithin(file.parts, position, position + length)) {
      const from = Math.max(position, part.position);
      store.readUnverified(part, from - part.position, bytes.subarray(from - position, part.endPosition - position));
    }
    return bytes;
  };
}

/**
 * Returns one source of service files for each restore point of a backup, newest point first. A point is omitted if
 * newer points have all of its parts. Another incarnation may have different bytes under the same file name, so the
 * caller must verify what it reads.
 */
export function backupFileSources(files: Files, backupDirectory: string): FileSource[] {
  if (isMirror(files, backupDirectory)) {
    return [directorySource(files, backupDirectory)];
  }
  const backup = new BackupDirectory(files, backupDirectory).load();
  const seenParts = new Set<string>();
  return backup.points.toReversed().flatMap((point): FileSource[] => {
    const { size } = seenParts;
    for (const file of point.files) {
      file.parts.forEach((part) => void seenParts.add(`${file.name} ${part.name}`));
    }
    const readRange = fileReader(backup.parts, point.files);
    const source: FileSource = {
      label: `backup=${backupDirectory} point=${point.id}`,
      incarnation: point.incarnation,
      poll: () => true,
      *read(range) {
        yield DISK_STEP;
        return readRange(range);
      },
      close: () => undefined,
    };
    return seenParts.size > size ? [source] : [];
  });
}
