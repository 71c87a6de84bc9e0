// SPDX-License-Identifier: Apache-2.0
/** An open file of the operating system. */

import * as fs from 'node:fs';
import type { FileSync, OpenFile } from '../platform.ts';
import type { BackgroundSyncs } from './background-syncs.ts';
import { namingPath, withPath } from './error-path.ts';
import { tryLock } from './file-lock.ts';
import { reserveSpace } from './mapping/reserve-space.ts';
import { bindKoffi, type Koffi, lazyBinding } from './native/bind-koffi.ts';
import { MemoryAddresses } from './native/memory-addresses.ts';
import { blockingSync } from './thread-watch.ts';

/** Implements `OpenFile`. It owns the descriptor, and closes it in `close`. */
export class NodeOpenFile implements OpenFile {
  readonly path: string;
  readonly #syncs: BackgroundSyncs;
  #descriptor: number;
  #isLocked = false;

  constructor(path: string, descriptor: number, syncs: BackgroundSyncs) {
    this.path = path;
    this.#descriptor = descriptor;
    this.#syncs = syncs;
  }

  length(): number {
    return Number(this.#stats().size);
  }

  linkCount(): number {
    return Number(this.#stats().nlink);
  }

  #stats(): fs.BigIntStats {
    return namingPath(this.path, () => fs.fstatSync(this.#descriptor, { bigint: true }));
  }

  nextHole(position: number): number | undefined {
    return seekInFile(this.#descriptor, position, 'hole');
  }

  nextData(position: number): number | undefined {
    return seekInFile(this.#descriptor, position, 'data');
  }

  read(position: number, target: Uint8Array, targetOffset: number, length: number): number {
    let total = 0;
    try {
      while (total < length) {
        const count = fs.readSync(this.#descriptor, target, targetOffset + total, length - total, position + total);
        if (count === 0) {
          break;
        }
        total += count;
      }
    } catch (error) {
      throw withPath(error, this.path);
    }
    return total;
  }

  write(position: number, source: Uint8Array, sourceOffset: number, length: number): void {
    let total = tryDirectWrite(this.#descriptor, source, sourceOffset, length, position);
    try {
      while (total < length) {
        total += fs.writeSync(this.#descriptor, source, sourceOffset + total, length - total, position + total);
      }
    } catch (error) {
      throw withPath(error, this.path);
    }
  }

  truncate(length: number): void {
    namingPath(this.path, () => fs.ftruncateSync(this.#descriptor, length));
  }

  allocate(length: number, reservedLength = 0): void {
    namingPath(this.path, () => reserveSpace(this.path, this.#descriptor, length, reservedLength));
  }

  syncData(): void {
    namingPath(this.path, () => blockingSync(fs.fdatasyncSync, this.#descriptor));
  }

  sync(): void {
    namingPath(this.path, () => blockingSync(fs.fsyncSync, this.#descriptor));
  }

  startSync(includesMetadata = false): FileSync {
    return this.#syncs.start(this.path, this.#descriptor, includesMetadata);
  }

  tryLock(): 'locked' | 'busy' | 'unsupported' {
    const result = this.#isLocked ? 'locked' : tryLock(this.#descriptor); // on Windows, locking twice fails
    this.#isLocked = result === 'locked';
    return result;
  }

  startClose(): void {
    if (this.#descriptor >= 0) {
      fs.close(this.#descriptor, () => undefined);
      this.#descriptor = -1;
    }
  }

  close(): void {
    if (this.#descriptor >= 0) {
      const descriptor = this.#descriptor;
      this.#descriptor = -1; // a second close could hit another file that reuses the descriptor
      this.#isLocked = false;
      namingPath(this.path, () => this.#syncs.close(descriptor));
    }
  }
}

// Writes to a file with the C library. For one small frame, this takes 20 % less time than `fs.writeSync`.

/** Writes to a file. Returns the bytes written, or 0 on failure: retry with `fs` to get the error. */
type DirectWrite = (descriptor: number, source: Uint8Array, offset: number, length: number, position: number) => number;

/**
 * The minimum buffer size for writing through the C library. Such a write requires a one-time lookup of the buffer's
 * address, which is worthwhile for term buffers, but not for small buffers that are written only once.
 */
const MIN_DIRECT_WRITE_BUFFER = 64 * 1024;
const IS_64_BIT_LINUX = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);

const directWrite = lazyBinding(() =>
  IS_64_BIT_LINUX ? bindKoffi(bind) : new Error('this platform has no direct write'),
);

/**
 * Writes through the C library. Writes nothing and returns 0 if that call is not available, or if `source` is small.
 *
 * @throws RangeError if the range is not inside of `source`.
 */
const tryDirectWrite: DirectWrite = (descriptor, source, offset, length, position) => {
  if (!IS_64_BIT_LINUX || source.length < MIN_DIRECT_WRITE_BUFFER) {
    return 0;
  }
  const write = directWrite();
  return typeof write === 'function' ? write(descriptor, source, offset, length, position) : 0;
};

function bind(koffi: Koffi<number>): DirectWrite {
  const library = koffi.load(null);
  // The result is declared as `int`, which koffi returns faster. That is safe, because Linux writes less than 2^31
  // bytes at a time.
  const pwrite = library.func('int pwrite(int, uintptr_t, size_t, int64_t)');
  const addresses = new MemoryAddresses({ addressOf: library.func('uintptr_t memset(void *, int, size_t)') });
  const addressSlot = new Float64Array(1);
  return (descriptor, source, offset, length, position) => {
    addresses.storeAddressOf(source, offset, length, addressSlot, 0);
    return Math.max(0, pwrite(descriptor, addressSlot[0], length, position));
  };
}

// Finds holes and data in sparse files. Node has no such function, so this calls the C library.

type Seek = (descriptor: number, offset: number, whence: number) => number | bigint;

/** Values of `whence` in lseek(2), on platforms that support holes. */
const WHENCE_BY_PLATFORM: Readonly<Record<string, { readonly data: number; readonly hole: number }>> = {
  linux: { data: 3, hole: 4 },
  android: { data: 3, hole: 4 },
  freebsd: { data: 3, hole: 4 },
  darwin: { data: 4, hole: 3 },
};
/** The size in bytes of the blocks that `fs.Stats.blocks` counts. */
const STAT_BLOCK_BYTES = 512;

const getLseek = lazyBinding((): Seek | Error =>
  bindKoffi((koffi: Koffi) => koffi.load(null).func<Seek>('int64_t lseek(int, int64_t, int)')),
);

/**
 * Finds the next data or the next hole in a file, starting at `position`. See `OpenFile.nextHole`.
 *
 * @returns undefined if the platform or the file system does not report holes.
 */
function seekInFile(descriptor: number, position: number, seekTarget: 'data' | 'hole'): number | undefined {
  const whence = WHENCE_BY_PLATFORM[process.platform];
  const seek = getLseek();
  if (whence === undefined || seek instanceof Error) {
    return undefined;
  }
  const stats = fs.fstatSync(descriptor, { bigint: true });
  const size = Number(stats.size);
  // Detect a file system that does not report holes: the seek finds no hole, although the allocated blocks cover less
  // than the file's length.
  if (Number(stats.blocks) * STAT_BLOCK_BYTES < size && Number(seek(descriptor, 0, whence.hole)) >= size) {
    return undefined;
  }
  const offset = position >= size ? -1 : Number(seek(descriptor, position, whence[seekTarget]));
  return offset < 0 ? size : offset;
}
