// SPDX-License-Identifier: Apache-2.0
/** Writes to a file with the C library. For one short frame, that takes a fifth less time than `fs.writeSync`. */
import { bindKoffi } from './bind-koffi.ts';
import { MemoryAddresses } from './datagram/batch/memory-addresses.ts';

/** @returns the number of bytes written. After a failure that is 0, and `fs` can repeat the call to get the error. */
type DirectWrite = (descriptor: number, source: Uint8Array, offset: number, length: number, position: number) => number;

interface Koffi {
  load(path: string | null): { func(definition: string): (...values: unknown[]) => number };
}

/** The address of a view is looked up once. That pays for terms, and not for small buffers that are written once. */
const SOURCE_LENGTH_MIN = 64 * 1024;
const IS_SUPPORTED = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);

let write: DirectWrite | Error | undefined;

/** Writes nothing where the call is not available. @throws RangeError if the range is not inside of `source`. */
export const tryDirectWrite: DirectWrite = (descriptor, source, offset, length, position) => {
  if (!IS_SUPPORTED || source.length < SOURCE_LENGTH_MIN) {
    return 0;
  }
  write ??= bindKoffi(bind);
  return typeof write === 'function' ? write(descriptor, source, offset, length, position) : 0;
};

function bind(koffi: Koffi): DirectWrite {
  const library = koffi.load(null);
  // Linux writes less than 2^31 bytes at a time, and koffi returns an `int` faster.
  const pwrite = library.func('int pwrite(int, uintptr_t, size_t, int64_t)');
  const addresses = new MemoryAddresses({ addressOf: library.func('uintptr_t memset(void *, int, size_t)') });
  const register = new Float64Array(1);
  return (descriptor, source, offset, length, position) => {
    addresses.locate(source, offset, length, register, 0);
    return Math.max(0, pwrite(descriptor, register[0], length, position));
  };
}
