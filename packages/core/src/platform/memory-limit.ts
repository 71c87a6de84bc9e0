// SPDX-License-Identifier: Apache-2.0
/** Divides the memory limit of a container. Files in `/dev/shm` count against it, however large that file system is. */

/**
 * The fraction of the memory limit that shared memory may use. The rest is left for the heap, which may take up to half
 * of the limit. The state of a service fills less than half of that heap.
 */
const SHARED_MEMORY_FRACTION = 2 / 5;

/** The memory limit of a container (cgroup). */
export interface MemoryLimit {
  readonly limitBytes: number;
  /** The part of the limit that in-memory files may take. */
  readonly allowedBytes: number;
  /** The bytes that in-memory files may still use. */
  readonly freeBytes: number;
}

/** The kernel's data about a cgroup. */
export interface CgroupMemory {
  readonly limitBytes: number;
  /** The bytes that in-memory files use now. */
  readonly sharedBytes: number;
  /** The bytes that the processes use now, for their heaps and stacks. */
  readonly processBytes: number;
}

/** See `Files.memoryLimit`. */
export function memoryLimitOf(cgroup: CgroupMemory | undefined): MemoryLimit | undefined {
  if (cgroup === undefined) {
    return undefined;
  }
  const { limitBytes, sharedBytes, processBytes } = cgroup;
  const allowedBytes = Math.floor(limitBytes * SHARED_MEMORY_FRACTION);
  const freeBytes = Math.max(Math.min(allowedBytes, limitBytes - processBytes) - sharedBytes, 0);
  return { limitBytes, allowedBytes, freeBytes };
}

/** See `Files.usableSpace`. @param freeBytes the free space of the file system. */
export function usableBytesOf(cgroup: CgroupMemory | undefined, freeBytes: number): number {
  return Math.min(freeBytes, memoryLimitOf(cgroup)?.freeBytes ?? freeBytes);
}
