// SPDX-License-Identifier: Apache-2.0
/** A file system of a simulated host. */
import type { MemoryPool } from './memory.ts';

/** One file system. */
export interface VolumeOptions {
  /** Mount point. */
  readonly root: string;
  /** Bytes. */
  readonly capacity: number;
  /** Whether all files are lost in a power failure, as for /dev/shm. */
  readonly isVolatile: boolean;
}

/** Tracks the used space. */
export class Volume {
  readonly root: string;
  readonly isVolatile: boolean;
  /** Bytes. Can be changed at any time, also to less than what is used. */
  capacity: number;
  /** Bytes. */
  used = 0;
  readonly memory: MemoryPool | undefined;

  constructor(options: VolumeOptions, memory?: MemoryPool) {
    this.memory = memory;
    this.root = options.root;
    this.capacity = options.capacity;
    this.isVolatile = options.isVolatile;
  }

  get free(): number {
    return Math.max(0, this.capacity - this.used);
  }
}
