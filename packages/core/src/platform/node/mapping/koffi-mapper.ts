// SPDX-License-Identifier: Apache-2.0
/**
 * Maps files with mmap(2), or its counterpart on Windows, called through koffi. Works for all lengths and in all threads, and needs no compiler. Each thread maps files itself.
 *
 * `unmap` releases the file at once. Where the runtime can detach the views, the memory is unmapped. On Node 20, which can't, empty pages
 * take its place until the garbage collector finds that no view is left.
 */
import { AeronError } from '../../../errors/aeron-error.ts';
import { isInside } from '../../map-range.ts';
import type { FileMapper, MapOptions, MappedFile } from '../../ports.ts';
import { unmapAtThreadEnd } from '../thread-end.ts';
import { detach } from './detach.ts';
import { type FileRange, flushDrive, withExistingFile, withNewFile } from './mapped-path.ts';
import type { NativeMemory } from './memory-calls.ts';
import { nativeMemory } from './native-memory.ts';

interface Region {
  readonly native: NativeMemory;
  readonly address: bigint;
  readonly length: number;
}

// Views refer to their ArrayBuffer. Once that was collected, no view of the pages is left.
const collected = new FinalizationRegistry<() => void>((unmap) => unmap());

/** Not a method, because its closure must not refer to the mapping. */
function unmapperOf({ native, address, length }: Region): () => void {
  return unmapAtThreadEnd(address, length) ?? (() => void native.unmap(address, length));
}

/**
 * Can be created in any thread. Its mappings can be used in that thread only.
 *
 * @source agrona/IoUtil
 */
export class KoffiMapper implements FileMapper {
  readonly name = 'koffi';
  readonly #native: NativeMemory;

  /** @throws AeronError MAPPING if koffi can't be loaded. */
  constructor() {
    const native = nativeMemory();
    if (native instanceof Error) {
      throw new AeronError('MAPPING', `mapping provider can't be used: provider=koffi: ${native.message}`, {
        cause: native,
      });
    }
    this.#native = native;
  }

  map(path: string, options: MapOptions): MappedFile {
    return withExistingFile(path, options, (range) => this.#mapRange(path, range, options.access));
  }

  create(path: string, length: number, options: { readonly sparse: boolean }): MappedFile {
    return withNewFile(path, length, options.sparse, (range) => this.#mapRange(path, range, 'read-write'));
  }

  #mapRange(path: string, range: FileRange, access: MapOptions['access']): MappedFile {
    const native = this.#native;
    const address = native.map(range.length, { isWritable: access === 'read-write' }, range.descriptor, range.offset);
    if (address === undefined) {
      const where = `path=${path} offset=${range.offset} length=${range.length}`;
      throw new AeronError('MAPPING', `mmap failed: ${native.errorCode()} ${where}`);
    }
    try {
      return new KoffiMappedFile(path, { native, address, length: range.length });
    } catch (cause) {
      native.unmap(address, range.length);
      const message = `this version of Node does not support views of mapped memory: path=${path} length=${range.length}`;
      throw new AeronError('MAPPING', message, { cause });
    }
  }
}

class KoffiMappedFile implements MappedFile {
  readonly path: string;
  readonly length: number;
  readonly memoryOffset = 0;
  readonly #unmapMemory: () => void;
  #memory: ArrayBuffer;
  #region: Region | undefined;

  constructor(path: string, region: Region) {
    this.path = path;
    this.length = region.length;
    this.#memory = region.native.view(region.address, region.length);
    this.#region = region;
    this.#unmapMemory = unmapperOf(region);
    collected.register(this.#memory, this.#unmapMemory, this);
  }

  get memory(): ArrayBuffer {
    return this.#memory;
  }

  sync(): void {
    const region = this.#region;
    if (region === undefined) {
      return;
    }
    if (!region.native.sync(region.address, region.length)) {
      throw new AeronError(
        'FILE_ACCESS',
        `can't write mapped pages to the disk: ${region.native.errorCode()} path=${this.path}`,
      );
    }
    flushDrive(this.path);
  }

  discard(offset: number, length: number): boolean {
    const region = this.#region;
    if (region === undefined || !isInside(this, offset, length)) {
      return false;
    }
    return region.native.discard?.(region.address + BigInt(offset), length) ?? false;
  }

  unmap(): void {
    const region = this.#region;
    if (region === undefined) {
      return;
    }
    this.#region = undefined;
    if (detach(this.#memory)) {
      collected.unregister(this);
      this.#unmapMemory();
    } else {
      region.native.release(region.address, region.length); // the empty pages are unmapped when the last view was collected
    }
    this.#memory = new ArrayBuffer(0); // otherwise this object would keep the pages from being collected
  }
}
