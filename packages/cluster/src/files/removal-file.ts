// SPDX-License-Identifier: Apache-2.0
/**
 * `removed.txt` says that the cluster has committed the removal of the member in this directory. It keeps the member from
 * starting, and tells a supervisor that it may delete the data. An exit status can't, because a shutdown is a clean end too.
 */
import { ConfigurationError, type Files, replaceFile } from '@aeron/core/internal';

const NAME = 'removed.txt';

export function noteRemoval(files: Files, directory: string, reason: string): void {
  replaceFile(files, `${directory}/${NAME}`, Buffer.from(`${reason}\n`));
}

/** Its old state could repair a member that has lost its disk, and the two would be a second cluster. */
export function checkNotRemoved(files: Files, directory: string): void {
  const path = `${directory}/${NAME}`;
  if (files.kind(path) !== 'none') {
    const reason = Buffer.from(files.read(path)).toString().trim();
    throw new ConfigurationError(`the directory belongs to a removed member: path=${path}. It says: ${reason}`);
  }
}

/** Call it before the directory belongs to a cluster again. */
export function forgetRemoval(files: Files, directory: string): void {
  if (files.kind(`${directory}/${NAME}`) !== 'none') {
    files.deleteFile(`${directory}/${NAME}`);
    files.syncDirectory(directory);
  }
}
