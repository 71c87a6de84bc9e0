// SPDX-License-Identifier: Apache-2.0
/** Implements `Files` on the real file system. All calls block. */

import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { type CgroupMemory, type MemoryLimit, memoryLimitOf, usableBytesOf } from '../memory-limit.ts';
import type { FileMode, FileSync, Files, OpenFile, PathKind } from '../platform.ts';
import { BackgroundSyncs } from './background-syncs.ts';
import { cgroupMemory } from './cgroup.ts';
import { namingPath } from './error-path.ts';
import {
  type FileAccess,
  isOwnedByOtherUser,
  modesFor,
  openForWriting,
  rejectUntrustedSymlinks,
} from './native/file-access.ts';
import { NodeOpenFile } from './open-file.ts';
import { blockingSync } from './thread-watch.ts';

const { O_CREAT, O_EXCL, O_NONBLOCK, O_RDONLY, O_RDWR, O_TRUNC, O_WRONLY } = fs.constants;

/** The `statfs` type of tmpfs, Linux's in-memory file system. */
const TMPFS_TYPE = 0x01021994;

const OPEN_FLAGS = {
  // Without O_NONBLOCK, a FIFO in place of a file would block the thread indefinitely. Regular files ignore the flag.
  read: O_RDONLY | O_NONBLOCK,
  'read-write': O_RDWR,
  create: O_RDWR | O_CREAT | O_EXCL,
  'open-or-create': O_RDWR | O_CREAT,
} as const satisfies Record<FileMode, number>;

export class NodeFiles implements Files {
  readonly #syncs = new BackgroundSyncs();
  readonly #access: FileAccess | undefined;
  readonly #readCgroup: () => CgroupMemory | undefined;

  constructor(access?: FileAccess, readCgroup = cgroupMemory) {
    this.#readCgroup = readCgroup;
    this.#access = access;
  }

  get pendingSyncCount(): number {
    return this.#syncs.pendingCount;
  }

  onSyncEnd(listener: () => void): () => void {
    this.#syncs.listeners.add(listener);
    return () => void this.#syncs.listeners.delete(listener);
  }

  kind(name: string): PathKind {
    const stats = statsOf(name);
    if (stats === undefined) {
      return 'none';
    }
    if (stats.isFile()) {
      return 'file';
    }
    return stats.isDirectory() ? 'directory' : 'other';
  }

  length(name: string): number {
    return fs.statSync(name).size;
  }

  modifiedMs(name: string): number {
    return Number(fs.statSync(name, { bigint: true }).mtimeMs);
  }

  permissions(name: string): number | undefined {
    const { mode } = fs.statSync(name);
    return process.platform === 'win32' ? undefined : mode & 0o777;
  }

  isOwnedByOtherUser(name: string): boolean {
    return isOwnedByOtherUser(fs.statSync(name, { bigint: true }));
  }

  // mkdir's `recursive` option would not give each new directory its own mode.
  createDirectories(name: string): void {
    const absolute = path.resolve(name);
    rejectUntrustedSymlinks(absolute);
    const existing = nearestExistingAncestor(absolute);
    let directory = existing;
    for (const part of path.relative(existing, absolute).split(path.sep)) {
      directory = path.join(directory, part);
      createDirectory(directory, this.#access);
    }
  }

  list(name: string): string[] {
    return fs.readdirSync(name).sort();
  }

  deleteFile(name: string): void {
    fs.unlinkSync(name);
  }

  startDelete(name: string): FileSync {
    return this.#syncs.startDelete(name);
  }

  deleteTree(name: string): void {
    try {
      fs.rmSync(name, { recursive: true, force: true });
    } catch (error) {
      if (!isNotDirectoryError(error)) {
        throw error;
      }
    }
  }

  rename(from: string, to: string): void {
    fs.renameSync(from, to);
  }

  startDirectorySync(name: string): FileSync {
    const descriptor = openDirectory(name);
    try {
      return this.#syncs.start(name, descriptor, true);
    } finally {
      this.#syncs.close(descriptor);
    }
  }

  syncDirectory(name: string): void {
    const descriptor = openDirectory(name);
    try {
      namingPath(name, () => blockingSync(fs.fsyncSync, descriptor));
    } finally {
      fs.closeSync(descriptor);
    }
  }

  read(name: string): Uint8Array {
    const content = namingPath(name, () => fs.readFileSync(name));
    return new Uint8Array(content.buffer, content.byteOffset, content.byteLength);
  }

  write(name: string, content: Uint8Array): void {
    const descriptor = openForWriting(name, O_WRONLY | O_CREAT | O_TRUNC, this.#access);
    try {
      namingPath(name, () => fs.writeFileSync(descriptor, content));
    } finally {
      namingPath(name, () => fs.closeSync(descriptor));
    }
  }

  open(name: string, mode: FileMode): OpenFile {
    const flags = OPEN_FLAGS[mode];
    const descriptor = mode === 'read' ? fs.openSync(name, flags) : openForWriting(name, flags, this.#access);
    return new NodeOpenFile(name, descriptor, this.#syncs);
  }

  usableSpace(name: string): number {
    const { isInMemory, freeBytes } = fileSystemOf(name);
    return isInMemory ? usableBytesOf(this.#readCgroup(), freeBytes) : freeBytes;
  }

  totalSpace(name: string): number {
    return fileSystemOf(name).totalBytes;
  }

  memoryLimit(name: string): MemoryLimit | undefined {
    return fileSystemOf(name).isInMemory ? memoryLimitOf(this.#readCgroup()) : undefined;
  }

  canonical(name: string): string {
    const absolute = path.resolve(name);
    rejectUntrustedSymlinks(absolute);
    const existing = nearestExistingAncestor(absolute);
    return path.join(fs.realpathSync.native(existing), path.relative(existing, absolute)).replaceAll(path.sep, '/');
  }
}

function fileSystemOf(name: string) {
  const existing = nearestExistingAncestor(path.resolve(name));
  const { type, blocks, bavail, bsize, frsize }: fs.StatsFs & { frsize?: number } = fs.statfsSync(existing);
  const isInMemory = type === TMPFS_TYPE;
  if (blocks === 0) {
    // The file system reports no size, as a tmpfs without a limit does. It then reports no free blocks either.
    return {
      isInMemory,
      totalBytes: Number.POSITIVE_INFINITY,
      freeBytes: isInMemory ? os.freemem() : Number.MAX_SAFE_INTEGER,
    };
  }
  // On Linux, `bsize` is only the preferred size of a transfer. On virtiofs, that is 256 blocks.
  const blockBytes = frsize || bsize;
  return { isInMemory, totalBytes: blocks * blockBytes, freeBytes: bavail * blockBytes };
}

/** Opens a directory, and returns a descriptor that can be synced. */
function openDirectory(name: string): number {
  if (process.platform !== 'win32') {
    return fs.openSync(name, fs.constants.O_RDONLY | fs.constants.O_DIRECTORY);
  }
  fs.opendirSync(name).closeSync(); // fails unless this is a directory, as O_DIRECTORY would
  return fs.openSync(name, 'r+'); // Windows can sync a directory only if it is open for writing
}

function statsOf(name: string): fs.Stats | undefined {
  try {
    return fs.statSync(name, { throwIfNoEntry: false });
  } catch (error) {
    if (isNotDirectoryError(error)) {
      return undefined;
    }
    throw error;
  }
}

/**
 * Whether the error indicates that a parent in the path is a file instead of a directory, so the path does not exist.
 * Only some versions of Node throw an error for such a path.
 */
function isNotDirectoryError(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOTDIR';
}

function createDirectory(directory: string, access: FileAccess | undefined): void {
  const modes = modesFor(directory, access);
  try {
    fs.mkdirSync(directory, modes.directory);
  } catch (error) {
    rejectUntrustedSymlinks(directory); // another user may have just put a link at this path
    const exists = fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() ?? false;
    if (!exists) {
      throw error;
    }
    return;
  }
  if (modes.ignoresUmask) {
    fs.chmodSync(directory, modes.directory);
  }
}

function nearestExistingAncestor(absolute: string): string {
  let existing = absolute;
  while (!fs.existsSync(existing) && path.dirname(existing) !== existing) {
    existing = path.dirname(existing);
  }
  return existing;
}
