// SPDX-License-Identifier: Apache-2.0
/**
 * Who may use new files, and which symbolic links are followed. The platform creates and writes all files through this
 * module. See ADR 191.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { AeronError } from '@aeron/base/internal';

/** Who may read and write new files. Where it is undefined, their directory decides: see `modesFor`. */
export type FileAccess = 'owner' | 'group' | 'umask';

interface Modes {
  readonly file: number;
  readonly directory: number;
  /** Whether the modes also get the bits that the umask takes away. */
  readonly ignoresUmask: boolean;
}

const MODES: Readonly<Record<FileAccess, Modes>> = {
  owner: { file: 0o600, directory: 0o700, ignoresUmask: false },
  // With the set-group-id bit, all files get the group of the directory, whoever creates them.
  group: { file: 0o660, directory: 0o2770, ignoresUmask: true },
  umask: { file: 0o666, directory: 0o777, ignoresUmask: false },
};

const SHARED_DIRECTORY_BITS = 0o2070;
const GROUP_WRITES = 0o020;
const ALL_WRITE = 0o002;
/** As in Linux. Beyond that, the operating system refuses the path. */
const LINKS_MAX = 40;
const { O_CREAT, O_EXCL, O_NOFOLLOW = 0 } = fs.constants;

/** Tools have no setting. Their files are private, except in a directory that was made for a group. */
export function modesFor(name: string, access: FileAccess | undefined): Modes {
  if (access !== undefined) {
    return MODES[access];
  }
  const mode = fs.statSync(path.dirname(name), { throwIfNoEntry: false })?.mode ?? 0;
  return (mode & SHARED_DIRECTORY_BITS) === SHARED_DIRECTORY_BITS ? MODES.group : MODES.owner;
}

/**
 * An existing file keeps its mode.
 *
 * @returns the descriptor.
 * @throws AeronError FILE_ACCESS for a link that is not trusted.
 */
export function openForWriting(name: string, flags: number, access?: FileAccess): number {
  // Each commit of a cluster opens a file that exists. The error of a failed attempt would cost more than the rest.
  if ((flags & O_CREAT) !== 0 && ((flags & O_EXCL) !== 0 || !fs.existsSync(name))) {
    try {
      return createFile(name, flags, modesFor(name, access));
    } catch (error) {
      if (codeOf(error) !== 'EEXIST' || (flags & O_EXCL) !== 0) {
        throw error;
      }
    }
  }
  // If the file has gone meanwhile, or a link leads nowhere, these calls create it.
  try {
    return fs.openSync(name, flags | O_NOFOLLOW, MODES.owner.file);
  } catch (error) {
    if (codeOf(error) !== 'ELOOP') {
      throw error;
    }
  }
  const directory = fs.statSync(path.dirname(name));
  if (isOfOtherUser(directory) || (directory.mode & (GROUP_WRITES | ALL_WRITE)) !== 0) {
    const text = `refusing to write through a symbolic link in a directory that other users can change: path=${name}`;
    throw new AeronError('FILE_ACCESS', `${text}. Remove the link, or use the path of its target`);
  }
  refuseForeignLinks(path.resolve(name));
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
 * Below a directory such as /dev/shm, anybody can put a link where a path is going to lead. Linux refuses such links,
 * too, but only if it is set up for that, and not in `realpath`.
 *
 * @throws AeronError FILE_ACCESS if the path leads through a link of another user, below a directory in which all users
 * can write.
 */
export function refuseForeignLinks(absolute: string, linkCount = 0): void {
  let current = path.parse(absolute).root;
  const parts = absolute.slice(current.length).split(path.sep);
  let isPublic = false;
  for (const [index, part] of parts.entries()) {
    const directory = current;
    current = path.join(directory, part);
    const stats = visibleStats(current);
    if (stats === undefined || linkCount > LINKS_MAX) {
      return;
    }
    if (stats.isSymbolicLink()) {
      if (isPublic && isOfOtherUser(stats)) {
        const text = `refusing to follow a symbolic link of another user: path=${current} uid=${stats.uid}`;
        throw new AeronError('FILE_ACCESS', `${text}. Remove the link, or use another path`);
      }
      refuseForeignLinks(path.resolve(directory, fs.readlinkSync(current), ...parts.slice(index + 1)), linkCount + 1);
      return;
    }
    isPublic ||= (stats.mode & ALL_WRITE) !== 0;
  }
}

/** Whether it belongs to neither this user nor root. */
export function isOfOtherUser({ uid }: fs.Stats): boolean {
  return uid !== 0 && uid !== (process.geteuid?.() ?? uid);
}

function visibleStats(name: string): fs.Stats | undefined {
  try {
    return fs.lstatSync(name, { throwIfNoEntry: false });
  } catch {
    return undefined; // the path leads no further, and the call that uses it says why
  }
}

function codeOf(error: unknown): unknown {
  return (error as NodeJS.ErrnoException).code;
}
