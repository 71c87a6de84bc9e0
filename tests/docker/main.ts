// SPDX-License-Identifier: Apache-2.0
/**
 * Tests the compose files, the container guide and the systemd unit against real Docker and systemd:
 * `npm run script -- tests/docker/main.ts [scenario …]`. Needs Linux on x64, and root.
 *
 * They run in a QEMU guest. With AERON_TEST_USE_HOST_DAEMONS=true they run on this machine, which must be disposable:
 * the test then restarts Docker, deletes all containers and volumes, and writes to /etc, /opt and /usr/local.
 */
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildImages, guestRoot, pruneImages } from './build.ts';
import { Guest } from './guest.ts';
import { Host } from './host.ts';
import { type Machine, ROOT } from './machine.ts';
import { SCENARIOS } from './scenarios.ts';
import { Shell } from './shell.ts';

const names = process.argv.slice(2);
const unknown = names.filter((name) => !Object.hasOwn(SCENARIOS, name));
if (unknown.length > 0) {
  throw new Error(`unknown scenarios: ${unknown}; there are: ${Object.keys(SCENARIOS)}`);
}
const usesHost = process.env['AERON_TEST_USE_HOST_DAEMONS'] ?? 'false';
if (usesHost !== 'true' && usesHost !== 'false') {
  throw new Error(`expected true or false: AERON_TEST_USE_HOST_DAEMONS=${usesHost}`);
}
if (process.getuid?.() !== 0) {
  throw new Error('this test needs root');
}
// Only an exit kills the guest.
process.once('SIGINT', () => process.exit(130)).once('SIGTERM', () => process.exit(143));

const directory = mkdtempSync(join(tmpdir(), 'aeron-docker-'));
const share = join(directory, 'share');
mkdirSync(share);
cpSync(join(ROOT, 'container'), join(share, 'container'), {
  recursive: true,
  filter: (path) => !path.endsWith('/peers'),
});
const machine = usesHost === 'true' ? new Host(share) : await startGuest();
let failedCount = 0;
try {
  const shell = new Shell(machine, share);
  console.log(await shell.install());
  for (const [name, scenario] of Object.entries(SCENARIOS).filter(
    ([name]) => names.length === 0 || names.includes(name),
  )) {
    const startMs = Date.now();
    try {
      await scenario(shell);
      console.log(`ok     ${name} (${Math.round((Date.now() - startMs) / 1000)} s)`);
    } catch (error) {
      failedCount++;
      console.log(`FAILED ${name}: ${(error as Error).message}\n${await shell.describe()}`);
    }
    await shell.reset();
  }
} finally {
  await machine.close();
}
if (failedCount === 0) {
  rmSync(directory, { recursive: true });
} else {
  console.log(`${failedCount} failed; the files are in ${directory}`);
  process.exitCode = 1;
}

async function startGuest(): Promise<Machine> {
  const programs = ['qemu-system-x86_64', 'mmdebstrap', 'buildah', 'mkfs.ext4'];
  execFileSync(process.execPath, [join(ROOT, 'tools/ci/install-programs.mjs'), ...programs], { stdio: 'inherit' });
  console.log('building the images and the guest');
  buildImages(join(share, 'images.tar'));
  pruneImages();
  const guest = new Guest(guestRoot(), directory);
  console.log(`booting the guest ${guest.usesKvm ? 'with KVM' : 'under emulation'}`);
  await guest.boot();
  // Docker itself would read the shared directory page by page, which takes minutes.
  await new Shell(guest, share).run('dd if=images.tar bs=1M | docker load; sync');
  return guest;
}
