// SPDX-License-Identifier: Apache-2.0
/**
 * Child processes to which file permissions apply. They do not apply to root, and containers often run tests as root.
 */
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { ChildOptions } from './child.ts';

const READ_AND_ENTER = 0o005;
const isRoot = process.getuid?.() === 0;

/** Why file permissions can't be tested here; undefined if they can. */
export const whyNoPermissions = whyNot();

/** Options for `Child` that run the process without the privileges of root. */
export const UNPRIVILEGED: ChildOptions = isRoot
  ? { execArgv: ['--require', join(__dirname, 'drop-capabilities.cjs')] }
  : {};

function whyNot(): string | undefined {
  if (process.platform === 'win32' || (isRoot && process.platform !== 'linux')) {
    return `platform=${process.platform} isRoot=${isRoot}`;
  }
  const closed = isRoot ? privateDirectory(__dirname) : undefined;
  return closed === undefined ? undefined : `root can't enter this folder without its capabilities: ${closed}`;
}

/** @returns the directory or its first parent that an unprivileged user can't enter. */
function privateDirectory(directory: string): string | undefined {
  const { uid, mode } = statSync(directory);
  if (uid !== 0 && (mode & READ_AND_ENTER) !== READ_AND_ENTER) {
    return directory;
  }
  return dirname(directory) === directory ? undefined : privateDirectory(dirname(directory));
}
