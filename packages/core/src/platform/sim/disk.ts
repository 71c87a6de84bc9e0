// SPDX-License-Identifier: Apache-2.0
/**
 * The directory tree of a simulated host, shared by all its processes. Synced file content and the entries of synced
 * directories survive a power failure. The rest may be lost.
 */

import type { FileMode } from '../platform.ts';
import { DiskFaults, type DiskOperation } from './disk-faults.ts';
import { Inode, type UnsyncedOutcome } from './inode.ts';
import type { MemoryPool } from './memory.ts';
import type { SeededRandom } from './seeded-random.ts';
import { parentPath } from './sim-path.ts';
import { systemError } from './system-error.ts';
import { Volume, type VolumeOptions } from './volume.ts';

const INITIAL_DIRECTORIES = ['/', '/dev', '/dev/shm', '/home', '/tmp', '/var'];
const GIB = 2 ** 30;
/** A large persistent volume, and an in-memory volume for /dev/shm. */
const DEFAULT_VOLUMES: readonly VolumeOptions[] = [
  { root: '/', capacity: 64 * GIB, isVolatile: false },
  { root: '/dev/shm', capacity: 16 * GIB, isVolatile: true },
];

export type { UnsyncedOutcome };

type Node = Inode | 'directory';
type PathAndNode = readonly [path: string, node: Node | undefined];

/** The disk of a simulated host. All paths that are passed to it must be canonical. */
export class SimulatedDisk {
  readonly faults: DiskFaults;
  readonly volumes: readonly Volume[];
  readonly #nodes = new Map<string, Node>();
  readonly #journal = new DirectoryJournal<Node>();
  readonly #random: SeededRandom;
  readonly #epochMs: () => number;

  constructor(
    random: SeededRandom,
    epochMs: () => number,
    volumes: readonly VolumeOptions[] = DEFAULT_VOLUMES,
    memory?: MemoryPool,
  ) {
    this.#random = random;
    this.#epochMs = epochMs;
    this.faults = new DiskFaults(random);
    // Sort by descending root length, so that the first volume that matches a path is the one that contains it.
    this.volumes = volumes.map((each) => new Volume(each, memory)).sort((a, b) => b.root.length - a.root.length);
    for (const path of [...INITIAL_DIRECTORIES, ...volumes.map(({ root }) => root)]) {
      this.#nodes.set(path, 'directory');
    }
  }

  /** Returns the file or directory at the path, if any. */
  find(path: string): Node | undefined {
    return this.#nodes.get(path);
  }

  volumeOf(path: string): Volume {
    const volume = this.volumes.find(({ root }) => path === root || path.startsWith(root === '/' ? '/' : `${root}/`));
    if (volume === undefined) {
      throw systemError('ENOENT', 'statfs', path);
    }
    return volume;
  }

  file(operation: DiskOperation, path: string): Inode {
    const node = this.#nodes.get(path);
    if (node === undefined) {
      throw systemError(this.#errorCodeForMissingPath(path), operation, path);
    }
    if (node === 'directory') {
      throw systemError('EISDIR', operation, path);
    }
    return node;
  }

  /** Opens or creates a file, after checking permissions and faults. */
  open(path: string, mode: FileMode): Inode {
    const exists = this.#nodes.has(path);
    const operation = mode !== 'read' && mode !== 'read-write' && !exists ? 'create' : 'open';
    this.faults.checkPermission(operation, path, mode !== 'read');
    this.faults.injectFault(operation, path);
    if (mode === 'create' && exists) {
      throw systemError('EEXIST', 'open', path);
    }
    return operation === 'create' ? this.#create(path) : this.file('open', path);
  }

  createDirectories(path: string): void {
    this.faults.injectFault('create', path);
    for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
      const prefix = end < 0 ? path : path.slice(0, end);
      const node = this.#nodes.get(prefix);
      if (node === undefined) {
        this.faults.checkPermission('create', prefix);
        this.#setDirectoryEntries([[prefix, 'directory']]);
      } else if (node !== 'directory') {
        throw systemError(prefix === path ? 'EEXIST' : 'ENOTDIR', 'mkdir', path);
      }
      if (end < 0) {
        return;
      }
    }
  }

  list(path: string): string[] {
    this.faults.checkPermission('list', path);
    this.faults.injectFault('list', path);
    const node = this.#nodes.get(path);
    if (node !== 'directory') {
      throw systemError(node === undefined ? this.#errorCodeForMissingPath(path) : 'ENOTDIR', 'scandir', path);
    }
    return this.#pathsBelow(path)
      .map((each) => each.slice(withTrailingSlash(path).length))
      .filter((each) => !each.includes('/'))
      .sort();
  }

  deleteFile(path: string): void {
    const inode = this.file('delete', path);
    this.faults.checkPermission('delete', path);
    this.faults.injectFault('delete', path);
    this.#setDirectoryEntries([[path, undefined]]);
    inode.unlink();
  }

  deleteTree(path: string): void {
    if (!this.#nodes.has(path)) {
      return;
    }
    this.faults.injectFault('delete', path);
    const deepestFirst = [...this.#pathsBelow(path), path].sort((a, b) => b.length - a.length);
    for (const each of deepestFirst) {
      this.faults.checkPermission('delete', each);
      const node = this.#nodes.get(each);
      this.#setDirectoryEntries([[each, undefined]]);
      if (node instanceof Inode) {
        node.unlink();
      }
    }
  }

  rename(from: string, to: string): void {
    for (const path of [from, to]) {
      this.faults.checkPermission('rename', path);
    }
    this.faults.injectFault('rename', from);
    const node = this.#nodes.get(from);
    const replaced = this.#nodes.get(to);
    this.#checkRename(from, to, node, replaced);
    if (from === to) {
      return;
    }
    const moved = [from, ...(node === 'directory' ? this.#pathsBelow(from) : [])];
    const targets = moved.map((path): PathAndNode => [to + path.slice(from.length), this.#nodes.get(path)]);
    this.#setDirectoryEntries([...moved.map((path): PathAndNode => [path, undefined]), ...targets]);
    if (replaced instanceof Inode) {
      replaced.unlink();
    }
  }

  syncDirectory(path: string): void {
    this.faults.injectFault('sync', path);
    this.startDirectorySync(path)();
  }

  /** Starts a sync of the directory's current entries. @returns a function that completes the sync. */
  startDirectorySync(path: string): () => void {
    const node = this.#nodes.get(path);
    if (node !== 'directory') {
      throw systemError(node === undefined ? this.#errorCodeForMissingPath(path) : 'ENOTDIR', 'fsync', path);
    }
    return this.#journal.startSync(path);
  }

  /** Returns the sorted paths of all files below a directory. Simulated disk faults do not affect this call. */
  filesBelow(path: string): string[] {
    return this.#pathsBelow(path)
      .filter((each) => this.#nodes.get(each) !== 'directory')
      .sort();
  }

  /** Deletes a file immediately and permanently, as `fsck` might. Injected faults do not affect this call. */
  loseFile(path: string): void {
    this.file('delete', path).unlink();
    this.#nodes.delete(path);
    this.#journal.startSync(parentPath(path))();
  }

  /** Sets a file's content at once and durably, ignoring injected faults. The rest up to `length` is a hole. */
  putDurableFile(path: string, data: Uint8Array, length: number): void {
    const inode = this.#nodes.has(path) ? this.file('open', path) : this.#create(path);
    inode.resize(0, inode.modifiedMs);
    inode.resize(length, inode.modifiedMs);
    inode.allocate(data.length);
    inode.write(0, data, inode.modifiedMs);
    inode.sync();
    this.#journal.startSync(parentPath(path))();
  }

  /**
   * Copies paths of another disk to this empty one, with their unsynced changes. A test can then simulate a power
   * failure on the copy, while the original stays in use.
   *
   * @internal
   */
  copyFrom(source: SimulatedDisk, isWanted: (path: string) => boolean): void {
    const copies = new Map<Node | undefined, Node>([['directory', 'directory']]);
    const cloneNode = (path: string, node: Node | undefined): Node | undefined => {
      if (node instanceof Inode && !copies.has(node)) {
        copies.set(node, node.copyTo(this.volumeOf(path)));
      }
      return copies.get(node);
    };
    for (const [path, node] of [...source.#nodes].filter(([each]) => isWanted(each))) {
      this.#setDirectoryEntry(path, cloneNode(path, node));
    }
    for (const changes of source.#journal.unsyncedChanges.filter((all) => all.every(({ path }) => isWanted(path)))) {
      const copied = changes.map(({ path, before }) => ({ path, before: cloneNode(path, before) }));
      this.#journal.add(copied, this.#epochMs());
    }
  }

  /** The directories with unsynced entries, which a power failure may roll back. @internal */
  get unsyncedDirectories(): string[] {
    return [...new Set(this.#journal.unsyncedChanges.flat().map(({ path }) => parentPath(path)))];
  }

  /** Throws the SystemError that is scheduled for this file sync, if there is one. */
  injectSyncFault(path: string, inode: Inode | undefined): void {
    try {
      this.faults.injectFault('sync', path);
    } catch (error) {
      if (this.faults.failedSyncDropsData && (error as { code?: string }).code === 'EIO') {
        inode?.dropUnsynced();
      }
      throw error;
    }
  }

  /** Applies a power failure to the disk. Call this method after all processes of the host have exited. */
  losePower(outcome: UnsyncedOutcome): void {
    this.#undoDirectoryChanges(this.#journal.takeLostChanges(outcome, this.#random, this.#epochMs()));
    for (const [path, node] of [...this.#nodes]) {
      const volume = this.volumeOf(path);
      if (volume.isVolatile && path !== volume.root) {
        this.#nodes.delete(path);
        if (node instanceof Inode) {
          node.unlink();
        }
      } else if (node instanceof Inode) {
        node.losePower(outcome, this.#random);
      }
    }
    for (const volume of this.volumes) {
      volume.used = volume.isVolatile ? 0 : this.#allocatedOn(volume);
    }
  }

  #allocatedOn(volume: Volume): number {
    const inodes = [...this.#nodes.values()].filter((node): node is Inode => node instanceof Inode);
    return inodes.reduce((sum, inode) => sum + (inode.volume === volume ? inode.allocated : 0), 0);
  }

  #create(path: string): Inode {
    const parent = this.#nodes.get(parentPath(path));
    if (parent !== 'directory') {
      throw systemError(this.#errorCodeForMissingPath(path), 'open', path);
    }
    const inode = new Inode(this.volumeOf(path), this.#epochMs());
    this.#setDirectoryEntries([[path, inode]]);
    return inode;
  }

  /** Atomically binds paths to nodes, or deletes a path whose node is undefined. All must be on the same volume. */
  #setDirectoryEntries(names: readonly PathAndNode[]): void {
    const changes = names.map(([path]) => ({ path, before: this.#nodes.get(path) }));
    for (const [path, node] of names) {
      this.#setDirectoryEntry(path, node);
    }
    if (names.some(([path]) => !this.volumeOf(path).isVolatile)) {
      this.#journal.add(changes, this.#epochMs());
    }
  }

  #setDirectoryEntry(path: string, node: Node | undefined): void {
    if (node === undefined) {
      this.#nodes.delete(path);
    } else {
      this.#nodes.set(path, node);
    }
  }

  #undoDirectoryChanges(changes: readonly DirectoryChange<Node>[]): void {
    const affected = new Set<Node | undefined>();
    for (const { path, before } of changes) {
      affected.add(this.#nodes.get(path)).add(before);
      this.#setDirectoryEntry(path, before);
    }
    for (const path of [...this.#nodes.keys()].sort((a, b) => a.length - b.length)) {
      if (path !== '/' && this.#nodes.get(parentPath(path)) !== 'directory') {
        affected.add(this.#nodes.get(path));
        this.#nodes.delete(path);
      }
    }
    const linked = new Set(this.#nodes.values());
    for (const node of affected) {
      if (node instanceof Inode) {
        node.setLinked(linked.has(node));
      }
    }
  }

  /** The checks run in the same order as in Linux, because the order decides which error code is thrown. */
  #checkRename(from: string, to: string, node: Node | undefined, replaced: Node | undefined): void {
    const fail = (code: string): never => {
      throw systemError(code, 'rename', `${from}' -> '${to}`);
    };
    for (const path of [from, to]) {
      if (this.#nodes.get(parentPath(path)) !== 'directory') {
        fail(this.#errorCodeForMissingPath(path));
      }
    }
    if (this.volumeOf(from) !== this.volumeOf(to)) {
      fail('EXDEV');
    }
    if (node === undefined) {
      fail('ENOENT');
    }
    if (to.startsWith(withTrailingSlash(from))) {
      fail('EINVAL');
    }
    if (from.startsWith(withTrailingSlash(to))) {
      fail('ENOTEMPTY');
    }
    if (node === 'directory' && replaced instanceof Inode) {
      fail('ENOTDIR');
    }
    if (node !== 'directory' && replaced === 'directory') {
      fail('EISDIR');
    }
    if (replaced === 'directory' && from !== to && this.#pathsBelow(to).length > 0) {
      fail('ENOTEMPTY');
    }
  }

  #errorCodeForMissingPath(path: string): 'ENOENT' | 'ENOTDIR' {
    for (let parent = parentPath(path); parent !== '/'; parent = parentPath(parent)) {
      if (this.#nodes.get(parent) instanceof Inode) {
        return 'ENOTDIR';
      }
    }
    return 'ENOENT';
  }

  #pathsBelow(path: string): string[] {
    const prefix = withTrailingSlash(path);
    return [...this.#nodes.keys()].filter((each) => each.startsWith(prefix) && each !== path);
  }
}

function withTrailingSlash(path: string): string {
  return path === '/' ? path : `${path}/`;
}

// Changes to directory entries that have not reached the simulated disk yet. A power failure can undo the creation,
// renaming or deletion of a file. The change is safe once its directory was synced, or once the commit interval of a
// journalling file system has passed.

/** Commit interval of ext4. */
const COMMIT_INTERVAL_MS = 5000;

/** A changed directory entry. `before` is its previous node, or undefined if the entry did not exist. */
export interface DirectoryChange<Node> {
  readonly path: string;
  readonly before: Node | undefined;
}

interface Entry<Node> {
  readonly timeMs: number;
  readonly directories: readonly string[];
  /** The changes of one file system operation. A power failure keeps all of them or none. */
  readonly changes: readonly DirectoryChange<Node>[];
}

class DirectoryJournal<Node> {
  #entries: Entry<Node>[] = [];

  /** The unsynced changes, grouped by file system operation, oldest first. */
  get unsyncedChanges(): (readonly DirectoryChange<Node>[])[] {
    return this.#entries.map(({ changes }) => changes);
  }

  add(changes: readonly DirectoryChange<Node>[], nowMs: number): void {
    this.#commitAgedEntries(nowMs);
    const directories = [...new Set(changes.map(({ path }) => parentPath(path)))];
    this.#entries.push({ timeMs: nowMs, directories, changes });
  }

  /**
   * Starts a sync of a directory.
   *
   * @returns a function that makes the directory's changes so far durable, together with the earlier changes that they
   * depend on.
   */
  startSync(directory: string): () => void {
    const directories = new Set([directory]);
    const synced = new Set<Entry<Node>>();
    for (const entry of [...this.#entries].reverse()) {
      if (entry.directories.some((each) => directories.has(each))) {
        for (const each of entry.directories) {
          directories.add(each);
        }
        synced.add(entry);
      }
    }
    return () => {
      this.#entries = this.#entries.filter((entry) => !synced.has(entry));
    };
  }

  /** Empties the journal. @returns the changes that a power failure undoes, newest first. */
  takeLostChanges(
    outcome: 'random' | 'lost' | 'kept',
    random: SeededRandom,
    nowMs: number,
  ): readonly DirectoryChange<Node>[] {
    this.#commitAgedEntries(nowMs);
    const entries = this.#entries;
    this.#entries = [];
    if (outcome === 'kept') {
      return [];
    }
    const survivorCount = outcome === 'lost' ? 0 : random.nextInt(entries.length + 1);
    return entries
      .slice(survivorCount)
      .flatMap(({ changes }) => changes)
      .reverse();
  }

  #commitAgedEntries(nowMs: number): void {
    const firstRecent = this.#entries.findIndex(({ timeMs }) => nowMs - timeMs < COMMIT_INTERVAL_MS);
    if (firstRecent !== 0) {
      this.#entries = firstRecent < 0 ? [] : this.#entries.slice(firstRecent);
    }
  }
}
