// SPDX-License-Identifier: Apache-2.0
/** Installs the named programs that are missing on the machine, from Debian's packages. Fails if one stays missing. */
import { spawnSync } from 'node:child_process';
import { findChromium } from './chromium.cjs';

/** Any other program is in the package of its own name. */
const PACKAGES = {
  chromium: ['chromium', 'fonts-dejavu-core'],
  ip: ['iproute2'],
  'mkfs.ext4': ['e2fsprogs'],
  mmdebstrap: ['mmdebstrap', 'debian-archive-keyring'],
  nft: ['nftables'],
  nginx: ['nginx-light'],
  'qemu-system-x86_64': ['qemu-system-x86'],
};

function missingPrograms() {
  const isMissing = (name) =>
    name === 'chromium' ? findChromium() === undefined : spawnSync('which', [name]).status !== 0;
  return process.argv.slice(2).filter(isMissing);
}

function aptGet(...args) {
  const options = ['-qq', '-o', 'Acquire::Retries=3', '-o', 'DPkg::Lock::Timeout=120'];
  const [program, ...rest] = [...(process.getuid?.() === 0 ? [] : ['sudo']), 'apt-get', ...options, ...args];
  spawnSync(program, rest, { stdio: 'inherit', env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' } });
}

const packages = missingPrograms().flatMap((name) => PACKAGES[name] ?? [name]);
if (packages.length > 0) {
  aptGet('update'); // can fail for a source that is not needed
  aptGet('install', '--yes', '--no-install-recommends', ...packages);
}
for (const name of missingPrograms()) {
  console.error(
    `${name} could not be installed. Install it${name === 'chromium' ? ', or set CHROMIUM to its path' : ''}.`,
  );
  process.exitCode = 1;
}
