// SPDX-License-Identifier: Apache-2.0
/** Small file systems for tests of a full disk: a tmpfs, where the test may mount one. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const MIB = 1024 * 1024;

/** Mounts a small disk while `use` runs. @returns why that is not possible; undefined if it was. */
export async function onDisk(length: number, use: (directory: string) => Promise<void>): Promise<string | undefined> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-disk-'));
  const disk = join(directory, 'disk');
  mkdirSync(disk);
  const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${length}`, 'tmpfs', disk], { encoding: 'utf8' });
  if (mounted.status !== 0) {
    rmSync(directory, { recursive: true });
    return mounted.error?.message ?? mounted.stderr.trim();
  }
  try {
    await use(disk);
  } finally {
    spawnSync('umount', ['-l', disk]);
    rmSync(directory, { recursive: true, force: true });
  }
  return undefined;
}

/** Why no disk can be mounted here, or undefined. */
export function whyNoDisk(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return 'only root on Linux may mount a disk';
  }
  const directory = mkdtempSync(join(tmpdir(), 'aeron-disk-'));
  const { status, stderr } = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', directory], {
    encoding: 'utf8',
  });
  spawnSync('umount', [directory]);
  rmSync(directory, { recursive: true, force: true });
  return status === 0 ? undefined : `can't mount a disk: ${stderr.trim()}`;
}
