// SPDX-License-Identifier: Apache-2.0
/**
 * Sets the permissions of new files, and decides which symbolic links are safe to follow. The platform creates and
 * writes all files through this module. See docs/internals/transport.md#files-and-processes.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { AeronError, withFields } from '@aeron/base/internal';

/** Who may read and write new files. If no FileAccess is given, the parent directory decides: see `modesFor`. */
export type FileAccess = 'owner' | 'group' | 'umask';

interface Modes {
  readonly file: number;
  readonly directory: number;
  /** Whether the modes are applied in full, including the bits that the umask would remove. */
  readonly ignoresUmask: boolean;
}

const MODES: Readonly<Record<FileAccess, Modes>> = {
  owner: { file: 0o600, directory: 0o700, ignoresUmask: false },
  // With the set-group-id bit, all files get the group of the directory, regardless of who creates them.
  group: { file: 0o660, directory: 0o2770, ignoresUmask: true },
  umask: { file: 0o666, directory: 0o777, ignoresUmask: false },
};

const SHARED_DIRECTORY_BITS = 0o2070;
const GROUP_WRITE_BIT = 0o020;
const WORLD_WRITE_BIT = 0o002;
/** The maximum number of symbolic links in a path, as in Linux. The operating system rejects a path with more. */
const MAX_SYMLINKS_PER_PATH = 40;
const { O_CREAT, O_EXCL, O_NOFOLLOW = 0 } = fs.constants;

/**
 * Returns the modes for a new file or directory. Command-line tools have no access setting, and pass undefined. Their
 * files are private to the user, unless the parent directory was created with `group` access.
 */
export function modesFor(name: string, access: FileAccess | undefined): Modes {
  if (access !== undefined) {
    return MODES[access];
  }
  const mode = Number(fs.statSync(path.dirname(name), { bigint: true, throwIfNoEntry: false })?.mode ?? 0);
  return (mode & SHARED_DIRECTORY_BITS) === SHARED_DIRECTORY_BITS ? MODES.group : MODES.owner;
}

/**
 * Opens a file for writing, and creates it if the flags require it. An existing file keeps its mode.
 *
 * @returns the descriptor.
 * @throws AeronError FILE_ACCESS if the path is an untrusted symbolic link.
 */
export function openForWriting(name: string, flags: number, access?: FileAccess): number {
  // Check whether the file exists before trying to create it. Each cluster commit opens an existing file, and creating
  // the EEXIST error would cost more than the rest of this function.
  if ((flags & O_CREAT) !== 0 && ((flags & O_EXCL) !== 0 || !fs.existsSync(name))) {
    try {
      return createFile(name, flags, modesFor(name, access));
    } catch (error) {
      if (errorCodeOf(error) !== 'EEXIST' || (flags & O_EXCL) !== 0) {
        throw error;
      }
    }
  }
  // With O_CREAT, the calls below create the file if it was deleted since the check above, or if `name` is a dangling
  // symbolic link.
  try {
    return fs.openSync(name, flags | O_NOFOLLOW, MODES.owner.file);
  } catch (error) {
    if (errorCodeOf(error) !== 'ELOOP') {
      throw error;
    }
  }
  const directory = fs.statSync(path.dirname(name), { bigint: true });
  if (isOwnedByOtherUser(directory) || (Number(directory.mode) & (GROUP_WRITE_BIT | WORLD_WRITE_BIT)) !== 0) {
    const text = withFields`refusing to write through a symbolic link in a directory that other users can modify: path=${name}`;
    throw new AeronError('FILE_ACCESS', withFields`${text}. Remove the link, or use the path of its target`);
  }
  rejectUntrustedSymlinks(path.resolve(name));
  return fs.openSync(name, flags, MODES.owner.file);
}

function createFile(name: string, flags: number, { file, ignoresUmask }: Modes): number {
  const descriptor = fs.openSync(name, flags | O_EXCL, file);
  try {
    if (ignoresUmask) {
      fs.fchmodSync(descriptor, file);
    }
    return descriptor;
  } catch (error) {
    fs.closeSync(descriptor);
    throw error;
  }
}

/**
 * Rejects a path that leads through a symbolic link that an attacker may have placed. Below a directory such as
 * /dev/shm, any user can put a link at a path that this process will use. Linux rejects such links too, but only if
 * configured to do so, and not in `realpath`.
 *
 * @throws AeronError FILE_ACCESS if the path contains a link that another user owns, below a world-writable directory.
 */
export function rejectUntrustedSymlinks(absolutePath: string, linkCount = 0): void {
  let current = path.parse(absolutePath).root;
  const parts = absolutePath.slice(current.length).split(path.sep);
  let isWorldWritable = false;
  for (const [index, part] of parts.entries()) {
    const directory = current;
    current = path.join(directory, part);
    const stats = tryLstat(current);
    if (stats === undefined || linkCount > MAX_SYMLINKS_PER_PATH) {
      return;
    }
    if (stats.isSymbolicLink()) {
      if (isWorldWritable && isOwnedByOtherUser(stats)) {
        const text = withFields`refusing to follow a symbolic link owned by another user: path=${current} uid=${stats.uid}`;
        throw new AeronError('FILE_ACCESS', withFields`${text}. Remove the link, or use a different path`);
      }
      rejectUntrustedSymlinks(
        path.resolve(directory, fs.readlinkSync(current), ...parts.slice(index + 1)),
        linkCount + 1,
      );
      return;
    }
    isWorldWritable ||= (Number(stats.mode) & WORLD_WRITE_BIT) !== 0;
  }
}

export interface FoundFile {
  readonly path: string;
  readonly text: string;
}

/**
 * Finds the nearest file of this name in the parent directories of a module, such as its tsconfig.
 *
 * @returns undefined if there is none.
 * @throws AeronError FILE_ACCESS if the file belongs to another user, and is in a world-writable directory.
 */
export function findOwnedFileInParents(moduleUrl: string, name: string): FoundFile | undefined {
  const url = new URL(moduleUrl);
  // For a missing module the search is skipped, so that importing the module reports the real problem.
  let directory = fs.existsSync(url) ? fs.realpathSync(url) : path.sep;
  while (directory !== path.dirname(directory)) {
    directory = path.dirname(directory);
    const filePath = path.join(directory, name);
    const stats = tryLstat(filePath);
    if (stats === undefined) {
      continue;
    }
    if (isOwnedByOtherUser(stats) && (Number(tryLstat(directory)?.mode) & WORLD_WRITE_BIT) !== 0) {
      const text = withFields`refusing to use a ${name} owned by another user, in a world-writable directory: path=${filePath} uid=${stats.uid}`;
      throw new AeronError(
        'FILE_ACCESS',
        withFields`${text}. Remove the file, or move the module into a project that has its own ${name}`,
      );
    }
    return { path: filePath, text: fs.readFileSync(filePath, 'utf8') };
  }
  return undefined;
}

/** Whether a file belongs to neither this user nor root. */
export function isOwnedByOtherUser({ uid }: fs.BigIntStats): boolean {
  return uid !== 0n && uid !== BigInt(process.geteuid?.() ?? uid);
}

function tryLstat(name: string): fs.BigIntStats | undefined {
  try {
    return fs.lstatSync(name, { bigint: true, throwIfNoEntry: false });
  } catch {
    return undefined; // Ignore the error here. The later call that uses the path reports it.
  }
}

function errorCodeOf(error: unknown): unknown {
  return (error as NodeJS.ErrnoException).code;
}
