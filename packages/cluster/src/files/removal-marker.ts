// SPDX-License-Identifier: Apache-2.0
/**
 * `removed.txt` records that the cluster has committed the removal of the member in this directory. The file keeps the
 * member from starting, and tells a supervisor that it may delete the data. The exit code can't indicate that, because
 * a removal and a shutdown are both clean exits.
 */
import { type Files, replaceFile } from '@aeron/core/internal';

const FILE_NAME = 'removed.txt';

export function markRemoved(files: Files, directory: string, reason: string): void {
  replaceFile(files, `${directory}/${FILE_NAME}`, Buffer.from(`${reason}\n`));
}

export function isRemoved(files: Files, directory: string): boolean {
  return files.kind(`${directory}/${FILE_NAME}`) !== 'none';
}

/** Deletes the marker. Call it before the directory is reused for a cluster. */
export function clearRemovalMarker(files: Files, directory: string): void {
  if (isRemoved(files, directory)) {
    files.deleteFile(`${directory}/${FILE_NAME}`);
    files.syncDirectory(directory);
  }
}
