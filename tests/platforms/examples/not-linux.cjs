// SPDX-License-Identifier: Apache-2.0
// Makes a process on Linux take the code paths of macOS: dgram, no wake pipes, no /dev/shm, no /proc and syncs of whole
// files. The native modules must choose their binaries first. Android has the constants of Linux, but is not `linux`.
require('koffi');
require('@node-rs/crc32');
Object.defineProperty(process, 'platform', { value: 'android' });
