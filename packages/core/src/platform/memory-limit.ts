// SPDX-License-Identifier: Apache-2.0
/**
 * Divides a container's memory limit between shared memory and the heap. Files in `/dev/shm` count against that limit,
 * regardless of the size of that file system.
 */

/**
 * The fraction of the memory limit that shared memory may use. The rest is left for the JavaScript heap, whose maximum
 * size is half of the limit.
 */
const MAX_SHARED_MEMORY_FRACTION = 2 / 5;

/** The memory limit of a container (cgroup). */
export interface MemoryLimit {
  readonly limitBytes: number;
  /** The part of the limit that in-memory files, such as those in `/dev/shm`, may use. */
  readonly allowedBytes: number;
  /** The bytes that in-memory files may still use. */
  readonly freeBytes: number;
}

/** A cgroup's memory limit and usage, as the kernel reports them. */
export interface CgroupMemory {
  readonly limitBytes: number;
  /** The bytes that in-memory files use now. */
  readonly sharedBytes: number;
  /** The bytes that the processes use now, for their heaps and stacks. */
  readonly processBytes: number;
}

/** Computes how much of a cgroup's memory in-memory files may use. See `Files.memoryLimit`. */
export function memoryLimitOf(cgroup: CgroupMemory | undefined): MemoryLimit | undefined {
  if (cgroup === undefined) {
    return undefined;
  }
  const { limitBytes, sharedBytes, processBytes } = cgroup;
  const allowedBytes = Math.floor(limitBytes * MAX_SHARED_MEMORY_FRACTION);
  const freeBytes = Math.max(Math.min(allowedBytes, limitBytes - processBytes) - sharedBytes, 0);
  return { limitBytes, allowedBytes, freeBytes };
}

/** Caps a file system's `freeBytes` at the memory that the cgroup still allows for in-memory files. */
export function usableBytesOf(cgroup: CgroupMemory | undefined, freeBytes: number): number {
  return Math.min(freeBytes, memoryLimitOf(cgroup)?.freeBytes ?? freeBytes);
}
