// SPDX-License-Identifier: Apache-2.0
/** Paths of simulated disks: POSIX, without symbolic links. The working directory is `/`. */

const CANONICAL_PATH_PATTERN = /^(\/[^./][^/]*)+$/;

/** Removes `.`, `..`, and superfluous slashes. */
export function canonicalPath(path: string): string {
  if (CANONICAL_PATH_PATTERN.test(path)) {
    return path;
  }
  const parts: string[] = [];
  for (const part of path.split('/')) {
    if (part === '..') {
      parts.pop();
    } else if (part !== '' && part !== '.') {
      parts.push(part);
    }
  }
  return `/${parts.join('/')}`;
}

/** Returns the parent directory of a canonical path. */
export function parentPath(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}
