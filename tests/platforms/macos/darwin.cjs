// SPDX-License-Identifier: Apache-2.0
// Preloaded on Linux, this module shows our code the platform `darwin`, without /proc, /sys and /dev/shm. Node and
// other packages still see Linux, so that they load the right binaries. darwin.c translates the constants.
const fs = require('node:fs');

const HIDDEN = /^\/(proc|sys|dev\/shm)(\/|$)/;
const CALLS = 'access exists lstat mkdir mkdtemp open opendir readFile readdir readlink stat statfs writeFile';

function platformOfCaller() {
  const { prepareStackTrace, stackTraceLimit } = Error;
  Object.assign(Error, { prepareStackTrace: (_, frames) => frames, stackTraceLimit: 1 });
  const holder = {};
  Error.captureStackTrace(holder, platformOfCaller);
  const file = holder.stack?.[0]?.getFileName?.() ?? '';
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  return file === '' || file.startsWith('node:') || /node_modules\/(?!@aeron\/)/.test(file) ? 'linux' : 'darwin';
}

function hidePaths(owner, name) {
  const real = owner[name];
  if (real !== undefined) {
    const hiding = (path, ...rest) => real(HIDDEN.test(String(path)) ? `/absent${path}` : path, ...rest);
    owner[name] = Object.defineProperties(hiding, Object.getOwnPropertyDescriptors(real));
  }
}

Object.defineProperty(process, 'platform', { get: platformOfCaller, configurable: true, enumerable: true });
for (const name of CALLS.split(' ')) {
  hidePaths(fs, name);
  hidePaths(fs, `${name}Sync`);
  hidePaths(fs.promises, name);
}
require('node:module').syncBuiltinESMExports();
