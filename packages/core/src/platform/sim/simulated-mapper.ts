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
    const sync = (): void => {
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
    return new SimulatedMappedFile(path, length, pinned, { release, sync });
  }
}

interface MappingCalls {
  release(): void;
  sync(): void;
}

class SimulatedMappedFile implements MappedFile {
  readonly path: string;
  readonly length: number;
  #memory: ArrayBuffer;
  #memoryOffset: number;
  #calls: MappingCalls | undefined;

  constructor(
    path: string,
    length: number,
    region: { readonly memory: ArrayBuffer; readonly memoryOffset: number },
    calls: MappingCalls,
  ) {
    this.path = path;
    this.length = length;
    this.#memory = region.memory;
    this.#memoryOffset = region.memoryOffset;
    this.#calls = calls;
  }

  get memory(): ArrayBuffer {
    return this.#memory;
  }

  get memoryOffset(): number {
    return this.#memoryOffset;
  }

  sync(): void {
    this.#calls?.sync();
  }

  discard(offset: number, length: number): boolean {
    const isWholePages = offset % SIMULATED_PAGE_SIZE === 0 && length % SIMULATED_PAGE_SIZE === 0;
    if (this.#calls === undefined || !isWholePages || !isWithinMapping(this, offset, length)) {
      return false;
    }
    new Uint8Array(this.#memory, this.#memoryOffset + offset, length).fill(0);
    return true;
  }

  unmap(): void {
    this.#calls?.release();
    this.#calls = undefined;
    this.#memory = new ArrayBuffer(0);
    this.#memoryOffset = 0;
  }
}
