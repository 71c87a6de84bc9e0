// SPDX-License-Identifier: Apache-2.0
/** Reads the memory limit of a container, and its usage, from a cgroup of version 1 or 2. */

import * as os from 'node:os';
import type { CgroupMemory } from '../memory-limit.ts';
import { readSystemFile } from './system-file.ts';

/** The file layouts of cgroup v1 and v2. If a machine has both, v1 has the memory controller, so v1 is tried first. */
const CGROUP_LAYOUTS = [
  {
    ownPath: /^\d+:(?:\w+,){0,32}memory(?:,\w+){0,32}:(.*)$/m,
    root: '/sys/fs/cgroup/memory',
    limitFiles: ['memory.limit_in_bytes'],
    shared: /^total_shmem (\d+)$/m,
    process: /^total_rss (\d+)$/m,
  },
  {
    ownPath: /^0::(.*)$/m,
    root: '/sys/fs/cgroup',
    limitFiles: ['memory.max', 'memory.high'],
    shared: /^shmem (\d+)$/m,
    process: /^anon (\d+)$/m,
  },
] as const;

type CgroupReader = () => CgroupMemory | undefined;

let readOwnCgroup: CgroupReader | undefined;

/** Reads the cgroup's memory limit and usage. @returns undefined if there was no limit at the first call. */
export function cgroupMemory(): CgroupMemory | undefined {
  readOwnCgroup ??= cgroupReader((path) => readSystemFile(path) ?? '', os.totalmem());
  return readOwnCgroup();
}

/**
 * Finds the cgroup with the lowest memory limit among the process's cgroup and its ancestors. A container sees its own
 * cgroup at the root.
 *
 * @param readFile returns the content of a file, or an empty string if it can't be read.
 * @returns a function that reads the current values, because a limit can change while the process runs.
 */
export function cgroupReader(readFile: (path: string) => string, totalMemoryBytes: number): CgroupReader {
  const lines = readFile('/proc/self/cgroup');
  const version = CGROUP_LAYOUTS.find(({ ownPath }) => ownPath.test(lines)) ?? CGROUP_LAYOUTS[1];
  const pathSegments = (version.ownPath.exec(lines)?.[1] ?? '').replace(/\/$/, '').split('/');
  const limitOf = (directory: string): number =>
    Math.min(
      totalMemoryBytes,
      ...version.limitFiles.map((name) => Number(readFile(`${directory}/${name}`)) || totalMemoryBytes),
    );
  const directory = pathSegments
    .map((_, index) => version.root + pathSegments.slice(0, index + 1).join('/'))
    .reduce((lowest, each) => (limitOf(each) < limitOf(lowest) ? each : lowest));
  if (limitOf(directory) === totalMemoryBytes) {
    return () => undefined;
  }
  return () => {
    const statistics = readFile(`${directory}/memory.stat`);
    const readStatBytes = (line: RegExp): number => Number(line.exec(statistics)?.[1] ?? 0);
    return {
      limitBytes: limitOf(directory),
      sharedBytes: readStatBytes(version.shared),
      processBytes: readStatBytes(version.process),
    };
  };
}
