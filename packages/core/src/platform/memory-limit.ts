// SPDX-License-Identifier: Apache-2.0
/** Divides the memory limit of a container. Files in `/dev/shm` count against it, however large that file system is. */

/**
 * The fraction of the memory limit that shared memory may use. The rest is left for the heap, which may take up to half
 * of the limit. The state of a service fills less than half of that heap.
 */
const SHARED_MEMORY_FRACTION = 2 / 5;
const OVERDRAFT_FRACTION = 30 / 32;

/** The memory limit of a container (cgroup), and its present use. */
export interface MemoryLimit {
  readonly limitBytes: number;
  /** The part of the limit that in-memory files may take. */
  readonly allowedBytes: number;
  /** What in-memory files take now. */
  readonly sharedBytes: number;
  /** What the processes take now, for their heaps and stacks. */
  readonly processBytes: number;
  /** The free space of the file system, regardless of the limit. */
  readonly fileSystemFreeBytes: number;
}

/** What the kernel tells about a cgroup. */
export type CgroupMemory = Pick<MemoryLimit, 'limitBytes' | 'sharedBytes' | 'processBytes'>;

/** See `Files.memoryLimit`. The last two parameters describe the file system, in bytes. */
export function memoryLimitOf(
  cgroup: CgroupMemory | undefined,
  totalBytes: number,
  freeBytes: number,
): MemoryLimit | undefined {
  return cgroup === undefined || allowedBytesOf(cgroup) > totalBytes
    ? undefined
    : { ...cgroup, allowedBytes: allowedBytesOf(cgroup), fileSystemFreeBytes: freeBytes };
}

/** See `Files.usableSpace`. */
export function usableBytesOf(cgroup: CgroupMemory | undefined, freeBytes: number): number {
  return cgroup === undefined
    ? freeBytes
    : Math.max(0, Math.min(freeBytes, allowedBytesOf(cgroup) - cgroup.sharedBytes));
}

/**
 * The use of shared memory above which long messages must wait. That is nearly all that is allowed, unless a crash is
 * still far away.
 */
export function overdraftBytesOf(limit: MemoryLimit, usedBytes = limit.sharedBytes): number {
  const fatalBytes = Math.min(limit.limitBytes - limit.processBytes, usedBytes + limit.fileSystemFreeBytes);
  return Math.max(Math.min(limit.allowedBytes, fatalBytes) * OVERDRAFT_FRACTION, fatalBytes / 2);
}

function allowedBytesOf({ limitBytes }: CgroupMemory): number {
  return Math.floor(limitBytes * SHARED_MEMORY_FRACTION);
}
