// SPDX-License-Identifier: Apache-2.0
/**
 * The list of a user's mark files, as empty files whose names are the encoded paths. A mark file tells how its server
 * has stopped, but nothing else leads a tool to it once the server and its driver's directory are gone.
 */
import type { Platform } from '../platform/platform.ts';

const ENTRY_PATTERN = /%(2F|5C)[\w-]*mark[\w-]*\.dat$/;

/** Another user may have created the directory first, to learn the paths or to invent servers. */
function isUsable(files: Platform['files'], directory: string | undefined): directory is string {
  return directory !== undefined && files.isOwnedByOtherUser?.(directory) !== true;
}

/** Returns the paths of the listed mark files. @throws the errors of the file system. */
export function readServerList({ files, host }: Pick<Platform, 'files' | 'host'>): string[] {
  const names = isUsable(files, host.serverListDirectory) ? files.list(host.serverListDirectory) : [];
  return names.filter((name) => ENTRY_PATTERN.test(name)).map(decodeURIComponent);
}

/** Lists a mark file, and removes the entries of deleted ones. It never throws, because no server needs the list. */
export function addToServerList({ files, host }: Pick<Platform, 'files' | 'host'>, markPath: string): void {
  const entryOf = (path: string): string => `${host.serverListDirectory}/${encodeURIComponent(path)}`;
  try {
    if (host.serverListDirectory !== undefined) {
      files.createDirectories(host.serverListDirectory);
    }
    if (isUsable(files, host.serverListDirectory)) {
      files.open(entryOf(files.canonical(markPath)), 'create').close();
    }
    for (const path of readServerList({ files, host }).filter((each) => files.kind(each) === 'none')) {
      files.deleteFile(entryOf(path));
    }
  } catch {
    // Either it is listed already, or tools find this server only while it runs, or if they get its directory.
  }
}
