// SPDX-License-Identifier: Apache-2.0
/** Implements `Files` for a simulated process, on the simulated disk of its host. */

import { toError } from '@aeron/base/internal';
import { withOpenFile } from '../durable-files.ts';
import { type MemoryLimit, memoryLimitOf, usableBytesOf } from '../memory-limit.ts';
import type { FileMode, FileSync, Files, OpenFile, PathKind, Scheduler } from '../platform.ts';
import type { SimulatedDisk } from './disk.ts';
import type { Inode } from './inode.ts';
import { canonicalPath } from './sim-path.ts';
import type { SimulatedProcess } from './simulated-host.ts';
import { recordBlockingSync } from './sync-limit.ts';
import { systemError } from './system-error.ts';

/** The interval at which a pending sync re-reads `syncMs`, which a test may have lowered. */
const SYNC_CHECK_INTERVAL_MS = 20;

/** The files of one simulated process. Calls throw once the process has exited. */
export class SimulatedFiles implements Files {
  /** Number of syncs that run in the background. */
  pendingSyncCount = 0;
  readonly #process: SimulatedProcess;
  readonly #scheduler: Scheduler;
  readonly #syncListeners = new Set<() => void>();

  constructor(owner: SimulatedProcess, scheduler: Scheduler) {
    this.#process = owner;
    this.#scheduler = scheduler;
  }

  onSyncEnd(listener: () => void): () => void {
    this.#syncListeners.add(listener);
    return () => void this.#syncListeners.delete(listener);
  }

  get #disk(): SimulatedDisk {
    this.#process.assertAlive();
    return this.#process.host.disk;
  }

  kind(path: string): PathKind {
    const node = this.#stat(path);
    if (node === undefined) {
      return 'none';
    }
    return node === 'directory' ? 'directory' : 'file';
  }

  length(path: string): number {
    return this.#stat(path) === 'directory' ? 4096 : this.#disk.file('stat', canonicalPath(path)).length;
  }

  modifiedMs(path: string): number {
    return this.#stat(path) === 'directory' ? 0 : this.#disk.file('stat', canonicalPath(path)).modifiedMs;
  }

  /** Always returns the mode for a private file, because a simulated host has only one user. */
  permissions(path: string): number {
    this.length(path); // throws if there is no such file
    return 0o600;
  }

  createDirectories(path: string): void {
    this.#disk.createDirectories(canonicalPath(path));
  }

  list(path: string): string[] {
    return this.#disk.list(canonicalPath(path));
  }

  deleteFile(path: string): void {
    this.#disk.deleteFile(canonicalPath(path));
  }

  startDelete(path: string): FileSync {
    try {
      this.deleteFile(path);
      return { state: 'done', error: undefined };
    } catch (error) {
      return { state: 'failed', error: toError(error) };
    }
  }

  deleteTree(path: string): void {
    this.#disk.deleteTree(canonicalPath(path));
  }

  rename(from: string, to: string): void {
    this.#disk.rename(canonicalPath(from), canonicalPath(to));
  }

  syncDirectory(path: string): void {
    recordBlockingSync(path);
    this.#disk.syncDirectory(canonicalPath(path));
    this.#process.onBlockingSync?.();
  }

  startDirectorySync(path: string): FileSync {
    return this.#startSync(this.#disk.startDirectorySync(canonicalPath(path)), canonicalPath(path));
  }

  read(path: string): Uint8Array {
    return withOpenFile(this, path, 'read', (file) => {
      const content = new Uint8Array(file.length());
      file.read(0, content, 0, content.length);
      return content;
    });
  }

  write(path: string, content: Uint8Array): void {
    withOpenFile(this, path, 'open-or-create', (file) => {
      file.truncate(0);
      file.write(0, content, 0, content.length);
    });
  }

  open(path: string, mode: FileMode): OpenFile {
    return this.#open(path, mode);
  }

  usableSpace(path: string): number {
    this.#stat(path);
    const { cgroup, free } = this.#disk.volumeOf(canonicalPath(path));
    return usableBytesOf(cgroup, free);
  }

  memoryLimit(path: string): MemoryLimit | undefined {
    return memoryLimitOf(this.#disk.volumeOf(canonicalPath(path)).cgroup);
  }

  totalSpace(path: string): number {
    return this.#disk.volumeOf(canonicalPath(path)).capacity;
  }

  canonical(path: string): string {
    return canonicalPath(path);
  }

  #stat(path: string): ReturnType<SimulatedDisk['find']> {
    this.#disk.faults.injectFault('stat', canonicalPath(path));
    return this.#disk.find(canonicalPath(path));
  }

  #open(path: string, mode: FileMode): SimulatedOpenFile {
    const inode = this.#disk.open(canonicalPath(path), mode);
    return new SimulatedOpenFile(this.#process, canonicalPath(path), {
      inode,
      isReadOnly: mode === 'read',
      startSync: () => this.#startSync(inode.startSync(), canonicalPath(path), inode),
    });
  }

  #startSync(complete: () => void, path: string, inode?: Inode): FileSync {
    const sync: { state: FileSync['state']; error: Error | undefined } = { state: 'pending', error: undefined };
    this.pendingSyncCount++;
    this.#afterSyncTime(-this.#disk.faults.extraSyncMs(path), () => {
      this.pendingSyncCount--;
      try {
        this.#disk.injectSyncFault(path, inode);
        complete();
        sync.state = 'done';
      } catch (error) {
        sync.state = 'failed';
        sync.error = toError(error);
      }
      for (const listener of this.#syncListeners) {
        listener();
      }
    });
    return sync;
  }

  #afterSyncTime(waitedMs: number, finish: () => void): void {
    const { faults } = this.#disk;
    const delayMs = Math.min(faults.syncMs - waitedMs, SYNC_CHECK_INTERVAL_MS);
    const totalMs = waitedMs + delayMs;
    const check = (): void => (totalMs >= faults.syncMs ? finish() : this.#afterSyncTime(totalMs, finish));
    this.#scheduler.after(delayMs, check, true);
  }
}

class SimulatedOpenFile implements OpenFile {
  readonly path: string;
  readonly #process: SimulatedProcess;
  readonly #inode: Inode;
  readonly #isReadOnly: boolean;
  readonly #startSync: () => FileSync;
  #release: (() => void) | undefined;

  constructor(
    owner: SimulatedProcess,
    path: string,
    opened: { readonly inode: Inode; readonly isReadOnly: boolean; readonly startSync: () => FileSync },
  ) {
    const { inode } = opened;
    this.path = path;
    this.#process = owner;
    this.#inode = inode;
    this.#isReadOnly = opened.isReadOnly;
    this.#startSync = opened.startSync;
    inode.retain();
    this.#release = owner.own(() => {
      inode.unlock(this);
      inode.release();
    });
  }

  length(): number {
    return this.#stat().length;
  }

  linkCount(): number {
    return this.#stat().isLinked ? 1 : 0;
  }

  nextHole(position: number): number {
    return this.#stat().nextHole(position);
  }

  nextData(position: number): number {
    return this.#stat().nextData(position);
  }

  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    const inode = this.#inodeFor('read');
    this.#process.host.disk.faults.injectFault('read', this.path);
    if (!inode.isReadable(position, length)) {
      throw systemError('EIO', 'read', this.path);
    }
    return inode.read(position, target, targetOffset, length);
  }

  write(position: number, source: Uint8Array, sourceOffset: number, length: number): void {
    const inode = this.#inodeFor('write');
    const bytes = source.subarray(sourceOffset, sourceOffset + length);
    const nowMs = this.#process.host.epochMs();
    this.#process.host.disk.faults.injectFault('write', this.path, (keptLength) => {
      inode.write(position, bytes.subarray(0, keptLength), nowMs);
    });
    if (!inode.isWritable(position, length)) {
      throw systemError('EIO', 'write', this.path);
    }
    if (inode.write(position, bytes, nowMs) < length) {
      throw systemError('ENOSPC', 'write', this.path);
    }
  }

  truncate(length: number): void {
    const inode = this.#inodeFor('write');
    this.#process.host.disk.faults.injectFault('truncate', this.path);
    inode.resize(length, this.#process.host.epochMs());
  }

  allocate(length: number): void {
    const inode = this.#inodeFor('write');
    this.#process.host.disk.faults.injectFault('allocate', this.path);
    if (!inode.reserve(length, this.#process.host.epochMs())) {
      throw systemError('ENOSPC', 'fallocate', this.path);
    }
  }

  syncData(): void {
    this.sync(); // the same as a full sync, because the simulated disk stores no metadata except the length
  }

  sync(): void {
    const inode = this.#inodeFor('read');
    recordBlockingSync(this.path);
    this.#process.host.disk.injectSyncFault(this.path, inode);
    this.#process.onBlockingSync?.();
    inode.sync();
  }

  startSync(): FileSync {
    this.#inodeFor('read');
    return this.#startSync();
  }

  tryLock(): 'locked' | 'busy' {
    return this.#inodeFor('read').tryLock(this) ? 'locked' : 'busy';
  }

  startClose(): void {
    this.close();
  }

  close(): void {
    this.#release?.();
    this.#release = undefined;
  }

  #stat(): Inode {
    const inode = this.#inodeFor('read');
    this.#process.host.disk.faults.injectFault('stat', this.path);
    return inode;
  }

  #inodeFor(access: 'read' | 'write'): Inode {
    this.#process.assertAlive();
    if (this.#release === undefined || (access === 'write' && this.#isReadOnly)) {
      throw systemError('EBADF', access, this.path);
    }
    return this.#inode;
  }
}
