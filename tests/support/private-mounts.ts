// SPDX-License-Identifier: Apache-2.0
/** Runs a program with mounts that only it sees, as in a container. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './ports.ts';
import { itUnless } from './skips.ts';
import { PROGRAMS, type SystemFixture } from './system-fixture.ts';

const canMount = spawnSync('unshare', ['-rmpf', 'mount', '-t', 'tmpfs', 'none', '/dev/shm']).status === 0;
export const itWithMounts = itUnless(canMount ? undefined : 'the test needs user namespaces');

/** The `command` of a child that has a new tmpfs at each of these paths. */
export function withMounts(size: string, ...paths: string[]): string[] {
  const mounts = paths.map((path) => `mkdir -p ${path} && mount -t tmpfs -o size=${size} none ${path} && `);
  return ['unshare', '-rm', 'sh', '-c', `${mounts.join('')}exec "$@"`, 'sh'];
}

export async function expectToSurviveRestarts(fixture: SystemFixture, count: number): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-restarts-'));
  try {
    const args = [directory, String(await freePort()), String(count)];
    const program = fixture.start(join(PROGRAMS, 'restarts.mjs'), args, { command: withMounts('64m', '/dev/shm') });
    expect(await program.ended).toMatchObject({ code: 0, stdout: `starts=${count + 1} directories=1\n` });
  } finally {
    rmSync(directory, { recursive: true });
  }
}
