// SPDX-License-Identifier: Apache-2.0
/** Installs Debian's Chromium, unless the machine has a browser for the tests. */
import { spawnSync } from 'node:child_process';
import { findChromium } from './chromium.cjs';

function aptGet(...args) {
  const options = ['-qq', '-o', 'Acquire::Retries=3', '-o', 'DPkg::Lock::Timeout=120'];
  const [program, ...rest] = [...(process.getuid?.() === 0 ? [] : ['sudo']), 'apt-get', ...options, ...args];
  spawnSync(program, rest, { stdio: 'inherit', env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });
}

if (findChromium() === undefined) {
  aptGet('update'); // can fail for a source that is not needed
  aptGet('install', '--yes', '--no-install-recommends', 'chromium', 'fonts-dejavu-core');
}
const path = findChromium();
console.log(path ?? 'Chromium could not be installed. Install it, or set CHROMIUM to its path.');
process.exitCode = path === undefined ? 1 : 0;
