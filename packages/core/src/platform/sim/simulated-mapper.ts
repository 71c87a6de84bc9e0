// SPDX-License-Identifier: Apache-2.0
/** The mapping API of a simulated process. All mappings of a file on a host share its memory. */
import { AeronError, withFields } from '@aeron/base/internal';

import { asFileError, checkedMapRange, checkNewFileLength, isWithinMapping } from '../map-range.ts';
import type { FileMapper, MapOptions, MappedFile } from '../platform.ts';
import type { Inode } from './inode.ts';
import { canonicalPath } from './sim-path.ts';
import type { SimulatedProcess } from './simulated-host.ts';
import { recordBlockingSync } from './sync-limit.ts';
import { systemError } from './system-error.ts';

/** Length of a memory page in bytes. */
export const SIMULATED_PAGE_SIZE = 4096;

/** Maps simulated files into memory. A mapping exists until it is unmapped or its process exits. */
export class SimulatedMapper implements FileMapper {
  readonly name = 'sim';
  readonly #process: SimulatedProcess;

  constructor(owner: SimulatedProcess) {
    this.#process = owner;
  }

  map(path: string, options: MapOptions): MappedFile {
    this.#process.assertAlive();
    const { disk } = this.#process.host;
    const canonical = canonicalPath(path);
    try {
      const inode = disk.open(canonical, options.access === 'read-write' ? 'read-write' : 'read');
      const { offset, length } = checkedMapRange(path, options, inode.length, SIMULATED_PAGE_SIZE);
      if (!inode.isReadable(offset, length)) {
        throw systemError('EIO', 'mmap', path); // a real process would get SIGBUS a little later
      }
      return this.#createMapping(path, inode, { ...options, offset, length });
    } catch (error) {
      throw asFileError(error, 'map', path);
    }
  }

  create(path: string, length: number, options: { readonly sparse: boolean }): MappedFile {
    this.#process.assertAlive();
    checkNewFileLength(path, length);
    const { disk } = this.#process.host;
    const canonical = canonicalPath(path);
    try {
      const inode = disk.open(canonical, 'create');
      const nowMs = this.#process.host.epochMs();
      if (options.sparse) {
        inode.resize(length, nowMs);
      } else if (!inode.reserve(length, nowMs)) {
        disk.deleteFile(canonical);
        throw systemError('ENOSPC', 'fallocate', path);
      }
      return this.#createMapping(path, inode, { access: 'read-write', offset: 0, length });
    } catch (error) {
      throw asFileError(error, 'create', path, length);
    }
  }

  #createMapping(path: string, inode: Inode, range: Required<MapOptions>): MappedFile {
    const { offset, length } = range;
    const pinned = inode.pin(offset, length, range.access === 'read-write');
    if (pinned === undefined) {
      const where = withFields`path=${path} offset=${offset} length=${length}`;
      throw new AeronError(
        'MAPPING',
        withFields`the simulation cannot map a range that partly overlaps another mapping: ${where}`,
      );
    }
    const release = this.#process.own(pinned.release);
    let isMapped = true;
    const sync = (): void => {
      if (!isMapped) {
        return;
      }
      this.#process.assertAlive();
      try {
        this.#process.host.disk.faults.injectFault('sync', canonicalPath(path));
      } catch (error) {
        throw asFileError(error, 'sync', path);
      }
      recordBlockingSync(path);
      this.#process.onBlockingSync?.();
      inode.sync();
    };
    const mapped = {
      path,
      length,
      memory: pinned.memory,
      memoryOffset: pinned.memoryOffset,
      sync,
      discard: (start: number, count: number): boolean => {
        const isWholePages = start % SIMULATED_PAGE_SIZE === 0 && count % SIMULATED_PAGE_SIZE === 0;
        if (!isMapped || !isWholePages || !isWithinMapping(mapped, start, count)) {
          return false;
        }
        new Uint8Array(pinned.memory, pinned.memoryOffset + start, count).fill(0);
        return true;
      },
      unmap: (): void => {
        release();
        isMapped = false;
        mapped.memory = new ArrayBuffer(0);
        mapped.memoryOffset = 0;
      },
    };
    return mapped;
  }
}
