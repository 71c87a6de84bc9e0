// SPDX-License-Identifier: Apache-2.0
import type { Files } from '@aeron/core/internal';

/** Replaces a file, and returns when that is on the disk. After a crash the file has either its old or its new content. */
export function replaceFile(files: Files, path: string, content: Uint8Array): void {
  const newPath = `${path}.new`;
  files.write(newPath, content);
  syncFile(files, newPath);
  files.rename(newPath, path);
  files.syncDirectory(path.slice(0, path.lastIndexOf('/')));
}

/** Forces a file to disk that is not open. */
export function syncFile(files: Files, path: string): void {
  const file = files.open(path, 'read-write');
  try {
    file.sync();
  } finally {
    file.close();
  }
}
