// SPDX-License-Identifier: Apache-2.0
/**
 * Ownership of a driver's directory. The owner locks a file in the directory. The operating system releases that lock
 * no matter how the thread exits, and the lock is visible to all containers. The file's content indicates whether the
 * directory is to be deleted when its driver stops. See docs/internals/transport.md#files-and-processes.
 */
import { defaultAeronDirectory, IMAGES_DIRECTORY, PUBLICATIONS_DIRECTORY } from '@aeron/codecs/internal';
import { type Files, isRemoved, type OpenFile, type Platform } from '@aeron/core/internal';

export const LOCK_FILE = 'driver.lock';
/** This entry belongs to the file system, not to the driver. It exists if the directory is a mount point. */
export const LOST_AND_FOUND = 'lost+found';

/** The possible contents of the lock file. The file is empty until a driver has taken over the directory. */
const PERMANENT_MARKER = Buffer.from('kept\n');
const TEMPORARY_MARKER = Buffer.from('temporary\n');
/** Matches the suffix of names from `randomAeronDirectory`. Such a directory is never reused by another driver. */
const RANDOM_SUFFIX_PATTERN = /^-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
/**
 * Error codes that are ignored when an empty directory is deleted. They mean that it is a mount point, or that this
 * process can't write to its parent.
 */
const UNDELETABLE_DIRECTORY_CODES: ReadonlySet<unknown> = new Set(['EBUSY', 'EROFS', 'EACCES']);

/**
 * The state of the directory's previous driver. `unknown` means that there was no previous driver, that the driver was
 * another Aeron implementation, or that the file system has no locks.
 */
export type PreviousDriver = 'active' | 'ended' | 'unknown';

export class OwnedDirectory {
  readonly previousDriver: PreviousDriver;
  readonly #files: Files;
  readonly #path: string;
  readonly #lock: OpenFile;
  #isTemporary = false;
  #isReleased = false;

  private constructor(files: Files, path: string, lock: OpenFile, previousDriver: PreviousDriver) {
    this.#files = files;
    this.#path = path;
    this.#lock = lock;
    this.previousDriver = previousDriver;
  }

  /** Creates the directory if necessary, and tries to lock it. Then call `takeOver` or `closeWithoutTakeOver`. */
  static lock(files: Files, path: string): OwnedDirectory {
    for (;;) {
      files.createDirectories(path);
      const lock = files.open(`${path}/${LOCK_FILE}`, 'open-or-create');
      const result = lock.tryLock();
      if (result === 'busy') {
        return new OwnedDirectory(files, path, lock, 'active');
      }
      if (!isRemoved(files, lock)) {
        return new OwnedDirectory(files, path, lock, result === 'locked' && lock.length() > 0 ? 'ended' : 'unknown');
      }
      lock.close(); // the previous owner just deleted the file, so retry
    }
  }

  /** Calls `release` for a driver in another thread, which can't run its own cleanup when the process exits. */
  static releaseForThread(files: Files, path: string): void {
    ignoringErrors(() => {
      const lock = files.open(`${path}/${LOCK_FILE}`, 'read');
      const directory = new OwnedDirectory(files, path, lock, 'active');
      directory.#isTemporary = lock.length() === TEMPORARY_MARKER.length;
      directory.release();
    });
  }

  /** Deletes the previous driver's files. The directory itself stays, with its permissions. */
  takeOver(isTemporary: boolean): void {
    deleteContent(this.#files, this.#path);
    const content = isTemporary ? TEMPORARY_MARKER : PERMANENT_MARKER;
    this.#lock.write(0, content, 0, content.length);
    this.#lock.truncate(content.length);
    this.#isTemporary = isTemporary;
  }

  /** Closes the lock file without taking over the directory, and deletes that file if no driver has used it. */
  closeWithoutTakeOver(): void {
    try {
      if (this.previousDriver === 'unknown' && this.#lock.length() === 0 && !isRemoved(this.#files, this.#lock)) {
        this.#files.deleteFile(this.#lock.path);
      }
    } finally {
      this.#lock.close();
    }
  }

  /**
   * Deletes the directory if the directory is temporary, and otherwise only its log buffer files. If the directory was
   * removed in the meantime, its path may now belong to another driver, so nothing is deleted. Idempotent.
   *
   * @param hasStarted whether the driver has started. If not, even a permanent directory is deleted, because a CnC file
   *   without a version would make other drivers wait.
   */
  release(hasStarted = true): void {
    if (this.#isReleased) {
      return;
    }
    this.#isReleased = true;
    const files = this.#files;
    try {
      if (isRemoved(files, this.#lock)) {
        return;
      }
      if (this.#isTemporary || !hasStarted) {
        deleteDirectory(files, this.#path, this.#lock);
        return;
      }
      for (const directory of [PUBLICATIONS_DIRECTORY, IMAGES_DIRECTORY].map((name) => `${this.#path}/${name}`)) {
        if (files.kind(directory) === 'directory') {
          deleteContent(files, directory);
        }
      }
    } finally {
      this.#lock.close();
    }
  }
}

/**
 * Deletes the content of a directory, and keeps the directory and its permissions. The lock file is deleted last, so
 * that an interrupted deletion can be recognised and completed later.
 */
export function emptyDirectory(files: Files, path: string): void {
  deleteContent(files, path);
  files.deleteTree(`${path}/${LOCK_FILE}`);
}

/** Deletes a directory, or empties it if it can't be deleted. */
export function deleteDirectory(files: Files, path: string, lock?: OpenFile): void {
  emptyDirectory(files, path);
  lock?.close(); // Windows keeps a deleted file's name while the file is open
  try {
    if (files.list(path).length === 0) {
      files.deleteTree(path);
    }
  } catch (error) {
    if (!UNDELETABLE_DIRECTORY_CODES.has((error as { code?: unknown }).code)) {
      throw error;
    }
  }
}

/** Deletes the temporary directories of this user's embedded drivers that exited without closing. */
export function removeAbandonedDirectories({ files, host }: Pick<Platform, 'files' | 'host'>): void {
  ignoringErrors(() => {
    const prefix = files.canonical(defaultAeronDirectory(host));
    const parent = prefix.slice(0, prefix.lastIndexOf('/'));
    for (const path of files.list(parent).map((name) => `${parent}/${name}`)) {
      if (path.startsWith(prefix) && RANDOM_SUFFIX_PATTERN.test(path.slice(prefix.length))) {
        removeIfAbandoned(files, path);
      }
    }
  });
}

/** Deletes a temporary directory of this user, unless a driver is using it. */
export function removeIfAbandoned(files: Files, path: string): void {
  ignoringErrors(() => {
    const lockPath = `${path}/${LOCK_FILE}`;
    // Try the lock only if the lock file's length marks the directory as temporary. A driver that is just starting has
    // an empty lock file, and would fail to start if this check held the lock.
    const belongsToThisUser = files.canonical(lockPath) === lockPath && files.isOwnedByOtherUser?.(path) !== true;
    if (!belongsToThisUser || files.length(lockPath) !== TEMPORARY_MARKER.length) {
      return;
    }
    const lock = files.open(lockPath, 'read-write');
    try {
      if (lock.tryLock() === 'locked' && !isRemoved(files, lock)) {
        deleteDirectory(files, path, lock);
      }
    } finally {
      lock.close();
    }
  });
}

function deleteContent(files: Files, path: string): void {
  for (const name of files.list(path).filter((each) => each !== LOCK_FILE && each !== LOST_AND_FOUND)) {
    files.deleteTree(`${path}/${name}`);
  }
}

function ignoringErrors(work: () => void): void {
  try {
    work();
  } catch {
    // The directory has no lock file, or another process is deleting the directory. Neither is a reason to fail.
  }
}
