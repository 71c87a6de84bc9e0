// SPDX-License-Identifier: Apache-2.0
/** The Windows calls that replace mmap(2) and flock(2), through koffi. */
import { bindKoffi, type Koffi } from './bind-koffi.ts';
import type { NativeMemory } from './memory-calls.ts';

/** The Windows bindings, which are loaded once in each thread. */
export interface Win32 {
  readonly memory: NativeMemory;
  tryLock(descriptor: number): 'locked' | 'busy' | 'unsupported';
}

const MEMORY_PAGE_LENGTH = 4096;
/** The allocation granularity of Windows: the file offset and the address of a view are multiples of this value. */
const VIEW_ALIGNMENT = 64 * 1024;
const PAGE_READONLY = 2;
const PAGE_READWRITE = 4;
const FILE_MAP_WRITE = 2;
const FILE_MAP_READ = 4;
const LOCK_EXCLUSIVE_NO_WAIT = 3;
/**
 * The high 32 bits of the offset of the byte that `tryLock` locks. A Windows lock keeps other processes from reading
 * and writing the locked range, so this byte is far beyond the end of any file.
 */
const LOCKED_OFFSET_HIGH = 2 ** 30;
const ERROR_LOCK_VIOLATION = 33;
const ERROR_NAMES: Readonly<Record<number, string>> = { 5: 'EACCES', 8: 'ENOMEM', 87: 'EINVAL', 112: 'ENOSPC' };
const TWO_POW_32 = 2 ** 32;

let loaded: Win32 | Error | undefined;

/** Returns the Windows bindings, or an Error if koffi can't create them. */
export function win32(): Win32 | Error {
  loaded ??= bindKoffi(bind);
  return loaded;
}

function bind(koffi: Koffi): Win32 {
  const kernel = koffi.load('kernel32.dll');
  const bindKernelFunction = (result: string, name: string, parameters: string) =>
    kernel.func(`${result} __stdcall ${name}(${parameters})`);
  // Node has its own copy of the C library, so only a function of Node can convert a file descriptor to a Windows
  // handle.
  const handleOf = koffi.load(process.execPath).func('intptr_t uv_get_osfhandle(int)');
  const createMapping = bindKernelFunction(
    'intptr_t',
    'CreateFileMappingW',
    'intptr_t, void *, uint32, uint32, uint32, void *',
  );
  const mapView = bindKernelFunction('void *', 'MapViewOfFile', 'intptr_t, uint32, uint32, uint32, size_t');
  const unmapView = bindKernelFunction('int', 'UnmapViewOfFile', 'void *');
  const flushView = bindKernelFunction('int', 'FlushViewOfFile', 'void *, size_t');
  const closeHandle = bindKernelFunction('int', 'CloseHandle', 'intptr_t');
  const lockFile = bindKernelFunction('int', 'LockFileEx', 'intptr_t, uint32, uint32, uint32, uint32, void *');
  const lastError = bindKernelFunction('uint32', 'GetLastError', '');
  // Set the timer resolution to 1 ms. By default, each timer and each sleep takes a multiple of 15.6 ms.
  koffi.load('winmm.dll').func('uint32 __stdcall timeBeginPeriod(uint32)')(1);
  let error = 0;
  const succeeded = (result: unknown): boolean => {
    error = result ? 0 : (lastError() as number);
    return Boolean(result);
  };
  const memory: NativeMemory = {
    map: (length, { isWritable }, descriptor, offset) => {
      const mapping = createMapping(
        handleOf(descriptor),
        null,
        isWritable ? PAGE_READWRITE : PAGE_READONLY,
        0,
        0,
        null,
      );
      if (!succeeded(mapping)) {
        return undefined;
      }
      const alignmentBytes = offset % VIEW_ALIGNMENT;
      const start = offset - alignmentBytes;
      const access = isWritable ? FILE_MAP_WRITE : FILE_MAP_READ;
      const view = mapView(
        mapping,
        access,
        Math.floor(start / TWO_POW_32),
        start % TWO_POW_32,
        alignmentBytes + length,
      );
      const isMapped = succeeded(view);
      closeHandle(mapping); // the view keeps the mapping alive
      return isMapped ? (view as bigint) + BigInt(alignmentBytes) : undefined;
    },
    unmap: (address) => succeeded(unmapView(address - (address % BigInt(VIEW_ALIGNMENT)))),
    release: () => false,
    sync: (address, length) => succeeded(flushView(address, length)),
    reserve: () => 'unsupported',
    view: (address, length) => koffi.view(address, length),
    pageSize: () => MEMORY_PAGE_LENGTH,
    errorCode: () => ERROR_NAMES[error] ?? `error ${error}`,
  };
  const tryLock = (descriptor: number) => {
    const overlapped = new Uint32Array(8);
    // Set the OffsetHigh field of the OVERLAPPED struct. It follows two pointers and the low word of the offset.
    overlapped[process.arch === 'ia32' ? 3 : 5] = LOCKED_OFFSET_HIGH;
    if (succeeded(lockFile(handleOf(descriptor), LOCK_EXCLUSIVE_NO_WAIT, 0, 1, 0, overlapped))) {
      return 'locked';
    }
    return error === ERROR_LOCK_VIOLATION ? 'busy' : 'unsupported';
  };
  return { memory, tryLock };
}
