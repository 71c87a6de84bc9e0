// SPDX-License-Identifier: Apache-2.0
/** Reads `f_frsize` of statvfs(3), the unit of a file system's block counts. Older versions of Node omit it. */
import { bindKoffi, lazyBinding } from './bind-koffi.ts';

interface Koffi {
  load(path: null): { func(definition: string): (path: string, result: BigUint64Array) => number };
}

/** On 64-bit Linux, `struct statvfs` has 112 bytes, and `f_frsize` is its second word. */
const STATVFS_WORD_COUNT = 32;
const FRAGMENT_SIZE_INDEX = 1;

const statvfs = lazyBinding(() =>
  process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch)
    ? bindKoffi((koffi: Koffi) => koffi.load(null).func('int statvfs(const char *, void *)'))
    : new Error('the layout of statvfs is unknown on this platform'),
);

/** @returns undefined if the call is not available, or fails. */
export function fragmentSizeOf(path: string): number | undefined {
  const call = statvfs();
  const result = new BigUint64Array(STATVFS_WORD_COUNT);
  return typeof call === 'function' && call(path, result) === 0 ? Number(result[FRAGMENT_SIZE_INDEX]) : undefined;
}
