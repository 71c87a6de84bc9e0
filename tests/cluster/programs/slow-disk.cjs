// SPDX-License-Identifier: Apache-2.0
// Preload it into a member: forcing a vote or a term to the disk takes SYNC_DELAY_MS, as on an overloaded machine.
const fs = require('node:fs');

const word = new Int32Array(new SharedArrayBuffer(4));

for (const name of ['fsyncSync', 'fdatasyncSync']) {
  const sync = fs[name];
  fs[name] = (descriptor) => {
    if (new Error().stack.includes('carryOut')) {
      Atomics.wait(word, 0, 0, Number(process.env.SYNC_DELAY_MS));
    }
    sync(descriptor);
  };
}
require('node:module').syncBuiltinESMExports();
