// SPDX-License-Identifier: Apache-2.0
/** A file system of a simulated host. */
import type { CgroupMemory } from '../memory-limit.ts';
import type { MemoryPool } from './memory.ts';

/** The options of one simulated file system. */
export interface VolumeOptions {
  /** Mount point. */
  readonly root: string;
  /** The size of the file system in bytes. */
  readonly capacity: number;
  /** Whether all files are lost in a power failure, as for /dev/shm. */
  readonly isVolatile: boolean;
}

/** A simulated file system, which tracks its used space. */
export class Volume {
  readonly root: string;
  readonly isVolatile: boolean;
  /** The size in bytes. It can be changed at any time, even to less than the used space. */
  capacity: number;
  /** The used space in bytes. */
  used = 0;
  /** The container's memory limit, if this volume's files count against it, as those in /dev/shm do. */
  memoryLimitBytes: number | undefined;
  readonly memory: MemoryPool | undefined;

  constructor(options: VolumeOptions, memory?: MemoryPool) {
    this.memory = memory;
    this.root = options.root;
    this.capacity = options.capacity;
    this.isVolatile = options.isVolatile;
  }

  /** The simulated cgroup memory usage. It omits sparse log buffers, as mapped writes aren't tracked. @internal */
  get cgroup(): CgroupMemory | undefined {
    const limitBytes = this.memoryLimitBytes;
    return limitBytes === undefined ? undefined : { limitBytes, sharedBytes: this.used, processBytes: 0 };
  }

  get free(): number {
    return Math.max(0, this.capacity - this.used);
  }
}
