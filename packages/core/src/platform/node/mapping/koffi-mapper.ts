// SPDX-License-Identifier: Apache-2.0
/**
 * Maps files with mmap(2), or its counterpart on Windows, called through koffi. Works for all lengths and in all
 * threads, and needs no compiler. Each thread maps files itself.
 *
 * `unmap` releases the file immediately: it replaces the file's pages with empty pages, which stay mapped until all
 * views have been garbage collected. Where pages can't be replaced, as on Windows, the views are detached if the
 * runtime can do that.
 */

import { AeronError, withFields } from '@aeron/base/internal';
import { isWithinMapping } from '../../map-range.ts';
import type { FileMapper, MapOptions, MappedFile } from '../../platform.ts';
import type { FileAccess } from '../native/file-access.ts';
import type { NativeMemory } from '../native/memory-calls.ts';
import { nativeMemory } from '../native/native-memory.ts';
import { countStandalone, type Slot, slotLengthOf, takeSlot, unmapWhenCollected } from './arenas.ts';
import { detach, type FileRange, flushDriveCache, withExistingFile, withNewFile } from './mapped-path.ts';

interface Region {
  readonly native: NativeMemory;
  readonly address: bigint;
  readonly length: number;
}

/**
 * Maps files through koffi. A mapper can be created in any thread, but only that thread can use its mappings.
 *
 * @source agrona/IoUtil
 */
export class KoffiMapper implements FileMapper {
  readonly name = 'koffi';
  readonly #native: NativeMemory;
  readonly #access: FileAccess | undefined;

  /** @throws AeronError MAPPING if koffi can't be loaded. */
  constructor(access?: FileAccess) {
    this.#access = access;
    const native = nativeMemory();
    if (native instanceof Error) {
      throw new AeronError('MAPPING', `mapping provider is unavailable: provider=koffi: ${native.message}`, {
        cause: native,
      });
    }
    this.#native = native;
  }

  map(path: string, options: MapOptions): MappedFile {
    return withExistingFile(path, options, (range) => this.#mapRange(path, range, options.access));
  }

  create(path: string, length: number, options: { readonly sparse: boolean }): MappedFile {
    return withNewFile(path, length, { ...options, access: this.#access }, (range) =>
      this.#mapRange(path, range, 'read-write'),
    );
  }

  #mapRange(path: string, range: FileRange, access: MapOptions['access']): MappedFile {
    const native = this.#native;
    const slot = takeSlot(range.length);
    const isWritable = access === 'read-write';
    const address = native.map(range.length, { isWritable }, range.descriptor, range.offset, slot?.address);
    if (address === undefined) {
      const details = withFields`path=${path} offset=${range.offset} length=${range.length}`;
      throw new AeronError('MAPPING', withFields`mmap failed: ${native.errorCode()} ${details}`);
    }
    try {
      return new KoffiMappedFile(path, { native, address, length: range.length }, slot);
    } catch (cause) {
      native.unmap(address, range.length);
      const message = withFields`this version of Node does not support views of mapped memory: path=${path} length=${range.length}`;
      throw new AeronError('MAPPING', message, { cause });
    }
  }
}

class KoffiMappedFile implements MappedFile {
  readonly path: string;
  readonly length: number;
  /** Undefined if the mapping is in an arena (a shared address range), which is unmapped all at once. */
  readonly #unmapMemory: (() => void) | undefined;
  #memoryOffset: number;
  #memory: ArrayBuffer;
  #region: Region | undefined;

  constructor(path: string, region: Region, slot: Slot | undefined) {
    this.path = path;
    this.length = region.length;
    this.#memory = slot?.memory ?? region.native.view(region.address, region.length);
    this.#memoryOffset = slot?.memoryOffset ?? 0;
    this.#region = region;
    if (slot === undefined) {
      countStandalone(region.length);
      this.#unmapMemory = unmapWhenCollected(this.#memory, region.native, region.address, region.length);
    }
  }

  get memoryOffset(): number {
    return this.#memoryOffset;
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
        withFields`failed to sync mapped pages to disk: ${region.native.errorCode()} path=${this.path}`,
      );
    }
    flushDriveCache(this.path);
  }

  discard(offset: number, length: number): boolean {
    const region = this.#region;
    if (region === undefined || !isWithinMapping(this, offset, length)) {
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
    // The kernel merges released slots into one mapping only if no inaccessible rest lies between them.
    const length = this.#unmapMemory === undefined ? slotLengthOf(region.length) : region.length;
    const isReleased = region.native.release(region.address, length);
    if (!isReleased && this.#unmapMemory !== undefined && detach(this.#memory)) {
      this.#unmapMemory();
    }
    this.#memoryOffset = 0;
    this.#memory = new ArrayBuffer(0); // drop the reference, so that the old buffer can be garbage collected
  }
}
