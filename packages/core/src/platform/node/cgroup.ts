// SPDX-License-Identifier: Apache-2.0
/**
 * The memory limit of a container. Files in `/dev/shm` count against it, however large that file system claims to be.
 */
import * as fs from 'node:fs';
import * as os from 'node:os';

/**
 * The fraction of the memory limit that shared memory may use. The rest is left for the heap, which may take up to half
 * of the limit. The state of a service fills less than half of that heap.
 */
const SHARED_MEMORY_FRACTION = 2 / 5;
const ROOT = '/sys/fs/cgroup';

/**
 * The memory limit. It is cached because determining it means reading several files, and cluster members check their
 * free space many times a second.
 */
let memoryLength: number | undefined;

/**
 * @returns the memory limit of this process's cgroup in bytes, or Infinity if the process may use all memory of the
 * machine.
 */
export function cgroupMemoryLength(): number {
  if (memoryLength === undefined) {
    const limit = process.constrainedMemory?.() || Number.POSITIVE_INFINITY;
    memoryLength = limit < os.totalmem() ? limit : Number.POSITIVE_INFINITY;
  }
  return memoryLength;
}

/** The bytes that the processes of this cgroup may keep in file systems that lie in memory. */
export function sharedMemoryAllowance(): number {
  return Math.floor(cgroupMemoryLength() * SHARED_MEMORY_FRACTION);
}

/** The bytes that the processes of this cgroup now keep in in-memory file systems. 0 if the kernel does not tell. */
export function sharedMemoryUsed(): number {
  const lines = textOf('/proc/self/cgroup');
  // The statistics are looked for in the cgroup's folder, and then at the root, where a container sees its own cgroup.
  // Cgroup version 1 has a separate folder for each controller.
  const first = /^\d+:memory:(.*)$/m.exec(lines)?.[1];
  const second = /^0::(.*)$/m.exec(lines)?.[1] ?? '';
  const folders = first === undefined ? [ROOT + second, ROOT] : [`${ROOT}/memory${first}`, `${ROOT}/memory`];
  const stat = folders.map((folder) => textOf(`${folder}/memory.stat`)).find((text) => text !== '');
  return Number(/^shmem (\d+)$/m.exec(stat ?? '')?.[1] ?? 0);
}

function textOf(path: string): string {
  try {
    return fs.readFileSync(path, 'latin1');
  } catch {
    return ''; // there is no such cgroup, or this process may not see it
  }
}
