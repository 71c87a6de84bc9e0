// SPDX-License-Identifier: Apache-2.0
/**
 * Rejects a directory that has files from a newer release. The check must come before the first write to the directory,
 * because a starting server would otherwise "repair" the files that it can't read.
 */
import { checkFormatHeaders, FORMATS, type Format, MAX_FORMAT_HEADERS_LENGTH } from '../base/formats.ts';
import { withOpenFile } from './durable-files.ts';
import type { Files } from './platform.ts';

/**
 * The check skips a file that fails with one of these errors. The code that later reads the file reports the problem or
 * repairs the file, and also checks the format headers.
 */
const UNREADABLE_CODES: ReadonlySet<unknown> = new Set(['ENOENT', 'ENOTDIR', 'EISDIR', 'EIO', 'EACCES', 'EPERM']);

/**
 * Checks the format headers of this project's files in a directory. The directory need not exist.
 *
 * @throws AeronError FORMAT_TOO_NEW if a file has a newer format than this release can read.
 */
export function checkNoNewerFiles(files: Files, directory: string): void {
  const formats: readonly Format[] = Object.values(FORMATS);
  const headerBytes = new Uint8Array(MAX_FORMAT_HEADERS_LENGTH);
  for (const name of ifReadable(() => files.list(directory)) ?? []) {
    if (formats.some(({ fileName }) => fileName?.test(name))) {
      const path = `${directory}/${name}`;
      const length = ifReadable(() =>
        withOpenFile(files, path, 'read', (file) => file.read(0, headerBytes, 0, headerBytes.length)),
      );
      checkFormatHeaders(headerBytes.subarray(0, length ?? 0), path);
    }
  }
}

function ifReadable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch (error) {
    if (UNREADABLE_CODES.has((error as { readonly code?: unknown }).code)) {
      return undefined;
    }
    throw error;
  }
}
