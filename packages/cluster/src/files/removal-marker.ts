// SPDX-License-Identifier: Apache-2.0
/**
 * `removed.txt` says that the cluster has committed the removal of the member in this directory. It keeps the member
 * from starting, and tells a supervisor that it may delete the data. An exit status can't, because a shutdown is a
 * clean end too.
 */
import { type Files, replaceFile } from '@aeron/core/internal';

const NAME = 'removed.txt';

export function markRemoved(files: Files, directory: string, reason: string): void {
  replaceFile(files, `${directory}/${NAME}`, Buffer.from(`${reason}\n`));
}

export function isRemoved(files: Files, directory: string): boolean {
  return files.kind(`${directory}/${NAME}`) !== 'none';
}

/** Call it before the directory belongs to a cluster again. */
export function forgetRemoval(files: Files, directory: string): void {
  if (isRemoved(files, directory)) {
    files.deleteFile(`${directory}/${NAME}`);
    files.syncDirectory(directory);
  }
}
