// SPDX-License-Identifier: Apache-2.0
/**
 * The functions of the C library for mapping files, called through koffi. They are loaded on first use, in each thread,
 * so that the mmap-io provider works without koffi.
 */
import { bindKoffi, type Koffi, lazyBinding, type NativeFunction } from './bind-koffi.ts';
import type { NativeMemory } from './memory-calls.ts';
import { win32 } from './win32.ts';

/** Values of mmap(2) that are the same on all platforms. */
const PROTECTION_READ = 1;
const PROTECTION_WRITE = 2;
const MAP_SHARED = 1;
const MAP_PRIVATE = 2;
const MAP_FIXED = 0x10;
/** The `madvise` advice that punches a hole in a file. Linux only. */
const MADV_REMOVE = 9;
/** Linux's MAP_NORESERVE, which reserves no swap space. It is 0 (not used) on architectures with a different value. */
const MAP_NO_RESERVE_LINUX = ['mips', 'mipsel', 'ppc', 'ppc64'].includes(process.arch) ? 0 : 0x4000;

/** MAP_FIXED | MAP_ANONYMOUS by platform. It is 0 (not used) on the few architectures where Linux has other values. */
const FIXED_ANONYMOUS_BY_PLATFORM: Readonly<Record<string, number>> = {
  linux: ['mips', 'mipsel'].includes(process.arch) ? 0 : 0x30,
  darwin: 0x1010,
  freebsd: 0x1010,
};

const MS_SYNC_BY_PLATFORM: Readonly<Record<string, number>> = { linux: 4, android: 4, darwin: 0x10, openbsd: 2 };
// some file systems do not support posix_fallocate
const UNSUPPORTED_CODES = new Set(['EOPNOTSUPP', 'ENOTSUP', 'ENOSYS', 'EINVAL']);
const FALLBACK_PAGE_SIZE = process.platform === 'darwin' && process.arch === 'arm64' ? 16384 : 4096;

/** Returns the native memory functions, or an Error if they can't be used on this machine. */
export const nativeMemory = lazyBinding(load);

/** The length of a memory page in bytes. If the C library can't be called, this is the platform's usual length. */
export function pageSize(): number {
  const native = nativeMemory();
  return native instanceof Error ? FALLBACK_PAGE_SIZE : native.pageSize();
}

export function canFreePages(): boolean {
  const native = nativeMemory();
  return !(native instanceof Error) && native.discard !== undefined;
}

function load(): NativeMemory | Error {
  if (process.platform === 'win32') {
    const calls = win32();
    return calls instanceof Error ? calls : calls.memory;
  }
  return bindKoffi(bind);
}

function bind(koffi: Koffi): NativeMemory {
  const library = koffi.load(null);
  // Prefers the symbol with the suffix `64`, because the symbol without the suffix has 32-bit offsets on 32-bit
  // machines. On 64-bit machines, both are the same.
  const bindOptionalFunction = (result: string, name: string, parameters: string): NativeFunction | undefined => {
    for (const symbol of [`${name}64`, name]) {
      try {
        return library.func(`${result} ${symbol}(${parameters})`);
      } catch {
        // this C library does not have the symbol: try the next name
      }
    }
    return undefined;
  };
  const mmap = bindOptionalFunction('void *', 'mmap', 'void *, size_t, int, int, int, int64_t');
  const fallocate = bindOptionalFunction('int', 'posix_fallocate', 'int, int64_t, int64_t');
  const munmap = library.func('int munmap(void *, size_t)');
  const msync = library.func('int msync(void *, size_t, int)');
  const madvise = library.func('int madvise(void *, size_t, int)');
  const pageLength = library.func('int getpagesize()')() as number;
  if (mmap === undefined) {
    throw new Error('the C library has no mmap function');
  }
  const errorName = (number: number): string =>
    Object.entries(koffi.os.errno).find(([, value]) => value === number)?.[0] ?? `errno ${number}`;
  const addressBits = 8 * koffi.sizeof('void *');
  const syncFlag = MS_SYNC_BY_PLATFORM[process.platform] ?? 0;
  const fixedAnonymousFlags = FIXED_ANONYMOUS_BY_PLATFORM[process.platform] ?? 0;
  const noReserve = process.platform === 'linux' ? MAP_NO_RESERVE_LINUX : 0;
  const isMapFailed = (address: unknown): boolean =>
    address === null || BigInt.asIntN(addressBits, address as bigint) === -1n;
  const memset = library.func('void *memset(void *, int, size_t)');
  const memchr = library.func('void *memchr(void *, int, size_t)');
  // Try it on a page of shared memory. gVisor rejects the advice, and QEMU's user-mode emulation reports success but
  // keeps the content, which would leave old frames in a log buffer.
  const canDiscardPage = (): boolean => {
    const flags = MAP_SHARED | (fixedAnonymousFlags & ~MAP_FIXED);
    const page = mmap(null, pageLength, PROTECTION_READ | PROTECTION_WRITE, flags, -1, 0);
    if (isMapFailed(page)) {
      return false;
    }
    memset(page, 1, 1);
    const isDiscarded = madvise(page, pageLength, MADV_REMOVE) === 0 && memchr(page, 1, 1) === null;
    munmap(page, pageLength);
    return isDiscarded;
  };
  const canDiscard = process.platform === 'linux' && canDiscardPage();
  return {
    map: (length, { isWritable }, descriptor, offset, fixedAddress) => {
      const { protection, flags } = protectionAndFlags(isWritable);
      const address = mmap(
        fixedAddress ?? null,
        length,
        protection,
        fixedAddress === undefined ? flags : flags | MAP_FIXED,
        descriptor,
        offset,
      );
      return isMapFailed(address) ? undefined : (address as bigint); // MAP_FAILED is -1
    },
    reserveAddresses: (length) => {
      const flags = MAP_PRIVATE | (fixedAnonymousFlags & ~MAP_FIXED) | noReserve;
      const address = fixedAnonymousFlags === 0 || addressBits < 64 ? null : mmap(null, length, 0, flags, -1, 0);
      return isMapFailed(address) ? undefined : (address as bigint);
    },
    unmap: (address, length) => munmap(address, length) === 0,
    release: (memory, length) => {
      const flags = MAP_PRIVATE | fixedAnonymousFlags | noReserve;
      return (
        fixedAnonymousFlags !== 0 &&
        !isMapFailed(mmap(memory, length, PROTECTION_READ | PROTECTION_WRITE, flags, -1, 0))
      );
    },
    ...(canDiscard && { discard: (memory, length) => madvise(memory, length, MADV_REMOVE) === 0 }),
    sync: (address, length) => msync(address, length, syncFlag) === 0,
    reserve: (descriptor, offset, length) => {
      if (fallocate === undefined) {
        return 'unsupported';
      }
      let code = 'EINTR'; // a signal can interrupt a long reservation; retry
      while (code === 'EINTR') {
        const result = fallocate(descriptor, offset, length) as number;
        if (result === 0) {
          return undefined;
        }
        code = errorName(result);
      }
      return UNSUPPORTED_CODES.has(code) ? 'unsupported' : code;
    },
    view: (address, length) => koffi.view(address, length),
    pageSize: () => pageLength,
    errorCode: () => errorName(koffi.errno()),
  };
}

/**
 * On Linux, read-only access is implemented as a private, writable mapping. Such a mapping shows the writes of other
 * processes as a shared mapping does, but an accidental write changes a private copy instead of crashing the process.
 * On other platforms, private mappings may not show those writes.
 */
function protectionAndFlags(isWritable: boolean): { protection: number; flags: number } {
  if (isWritable) {
    return { protection: PROTECTION_READ | PROTECTION_WRITE, flags: MAP_SHARED };
  }
  return process.platform === 'linux'
    ? { protection: PROTECTION_READ | PROTECTION_WRITE, flags: MAP_PRIVATE | MAP_NO_RESERVE_LINUX }
    : { protection: PROTECTION_READ, flags: MAP_SHARED };
}
