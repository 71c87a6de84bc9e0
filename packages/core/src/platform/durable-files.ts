// SPDX-License-Identifier: Apache-2.0
/** Replaces files atomically and durably, so that an update survives a power failure. */
import type { FileMode, FileSync, Files, OpenFile } from './platform.ts';

/** The errors for another user's directory, and those of fsync(2) on a file system such as squashfs or erofs. */
const NOT_SYNCABLE_CODES: ReadonlySet<unknown> = new Set(['EACCES', 'EPERM', 'EINVAL', 'EROFS']);

/** Replaces a file, and returns once that is durable. After a crash, the file has either its old or its new content. */
export function replaceFile(files: Files, path: string, content: Uint8Array): void {
  files.rename(writeReplacement(files, path, content), path);
  files.syncDirectory(parentDirectory(path));
}

/**
 * Writes and syncs the new content under a temporary name. This is the first half of `replaceFile`, for a caller that
 * keeps the file open.
 *
 * @returns the temporary path, which the caller must rename.
 */
export function writeReplacement(files: Files, path: string, content: Uint8Array): string {
  files.write(`${path}.new`, content);
  syncFile(files, `${path}.new`);
  return `${path}.new`;
}

/** Non-blocking `replaceFile`. The caller must wait for each yielded sync before it resumes the generator. */
export function* replaceFileInBackground(files: Files, path: string, content: Uint8Array): Generator<FileSync, void> {
  files.write(`${path}.new`, content);
  yield startFileSync(files, `${path}.new`);
  files.rename(`${path}.new`, path);
  yield files.startDirectorySync(parentDirectory(path));
}

/** Opens a file, passes it to `use`, and closes it even if `use` throws. */
export function withOpenFile<Result>(
  files: Files,
  path: string,
  mode: FileMode,
  use: (file: OpenFile) => Result,
): Result {
  const file = files.open(path, mode);
  try {
    return use(file);
  } finally {
    file.close();
  }
}

/** Opens a file, forces it to disk, and closes it again. */
export function syncFile(files: Files, path: string): void {
  withOpenFile(files, path, 'read-write', (file) => file.sync());
}

/** Like `OpenFile.startSync`, for a file that is not open. */
export function startFileSync(files: Files, path: string, includesMetadata = false): FileSync {
  return withOpenFile(files, path, 'read-write', (file) => file.startSync(includesMetadata));
}

/** Syncs a directory's ancestors. They may be new, and a power failure can lose an unsynced directory and its files. */
export function syncParentDirectories(files: Files, directory: string): void {
  Array.from(syncEachParentDirectory(files, directory));
}

/** Like `syncParentDirectories`, but it yields before each sync. */
export function* syncEachParentDirectory(files: Files, directory: string): Generator<string, void, void> {
  for (let end = directory.lastIndexOf('/'); end >= 0; end = directory.lastIndexOf('/', end - 1)) {
    yield 'SYNC_DIRECTORY';
    try {
      files.syncDirectory(directory.slice(0, end) || '/');
    } catch (error) {
      if (NOT_SYNCABLE_CODES.has((error as { readonly code?: unknown }).code)) {
        return; // This process can't have created the directory, so it is not new and needs no sync.
      }
      throw error;
    }
    if (end === 0) {
      return;
    }
  }
}

/** The directory that contains this file. */
export function parentDirectory(path: string): string {
  const end = path.lastIndexOf('/');
  return end < 0 ? '.' : path.slice(0, end) || '/';
}

/** Whether an open file was deleted, replaced or moved away, alone or together with its directory. */
export function isRemoved(files: Pick<Files, 'kind'>, file: OpenFile): boolean {
  return file.linkCount() === 0 || files.kind(file.path) === 'none';
}
