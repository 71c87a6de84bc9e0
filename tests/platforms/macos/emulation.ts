// SPDX-License-Identifier: Apache-2.0
/** Emulates macOS on Linux. docs/platforms.md#macos lists what the emulation covers. */
import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** The owner of the files that the emulated Mac's user may change. */
export const MAC_USER = '501:20';

/**
 * Compiles the emulation into a directory. It needs gcc.
 *
 * @param sources the directory of this file, which jest and tsx find in different ways.
 * @returns the variables with which a process and its children run as on macOS. as-mac.sh sets them too, and adds the
 * network, the directories and the user.
 */
export function prepareMacEmulation(sources: string, directory: string): Record<string, string> {
  const [library, module] = [join(directory, 'darwin.so'), join(directory, 'darwin.cjs')];
  mkdirSync(directory, { recursive: true });
  execFileSync('gcc', ['-O2', '-shared', '-fPIC', '-o', library, join(sources, 'darwin.c'), '-ldl']);
  copyFileSync(join(sources, 'darwin.cjs'), module);
  return { LD_PRELOAD: library, NODE_OPTIONS: `--require ${module}` };
}
