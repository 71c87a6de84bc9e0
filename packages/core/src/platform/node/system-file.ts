// SPDX-License-Identifier: Apache-2.0
/** Reads the files in which the operating system describes itself, such as those in `/proc` and `/sys`. */
import { readFileSync } from 'node:fs';

/** Returns undefined if this system has no such file, or if a sandbox hides it. */
export function readSystemFile(path: string): string | undefined {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    return undefined;
  }
}
