// SPDX-License-Identifier: Apache-2.0
/**
 * Preloaded by `node --require` into a process that runs as root on Linux: drops all capabilities, so that file
 * permissions apply to it as to any other user. It stays root in name, so it can still read the clone and Node itself,
 * wherever they are.
 */
const koffi = require('koffi');

const VERSION_3 = 0x20080522; // _LINUX_CAPABILITY_VERSION_3
const HEADER_LENGTH = 8;
const SETS_LENGTH = 24; // effective, permitted and inheritable, 64 bits each; all zero

// The process id 0 stands for the calling thread, and threads started later inherit from it.
const header = Buffer.alloc(HEADER_LENGTH);
header.writeUInt32LE(VERSION_3, 0);
const capset = koffi.load(null).func('int capset(void *header, const void *sets)');
if (capset(header, Buffer.alloc(SETS_LENGTH)) !== 0) {
  throw new Error(`capset failed: errno=${koffi.errno()}`);
}
