// SPDX-License-Identifier: Apache-2.0
/** Memory and processor time of another process, from /proc. Undefined on other systems than Linux. */
import { readdirSync, readFileSync } from 'node:fs';

/** Clock ticks per second. Constant in Linux' user interface. */
const TICKS_PER_SECOND = 100;
const NS_PER_MS = 1e6;
const BYTES_PER_KIB = 1024;

export interface Footprint {
  readonly cpuMs: number;
  readonly residentBytes: number;
  /** Memory without mapped files: heap, stacks and compiled code. */
  readonly privateBytes: number;
  /** The resident memory, with each shared page divided by the number of processes that map it. */
  readonly proportionalBytes: number;
}

export function processFootprint(pid: number): Footprint {
  try {
    const status = readFileSync(`/proc/${pid}/status`, 'utf8');
    return {
      cpuMs: exactCpuMs(pid) ?? cpuMsByTicks(pid),
      residentBytes: bytesOf(status, 'VmRSS'),
      privateBytes: bytesOf(status, 'RssAnon'),
      // Read only on demand, because the kernel walks through all pages for it.
      get proportionalBytes() {
        return bytesOf(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'), 'Pss');
      },
    };
  } catch {
    return { cpuMs: Number.NaN, residentBytes: Number.NaN, privateBytes: Number.NaN, proportionalBytes: Number.NaN };
  }
}

/** Of the running threads, in ns. Undefined if the kernel does not provide it. */
function exactCpuMs(pid: number): number | undefined {
  try {
    const threads = readdirSync(`/proc/${pid}/task`);
    const times = threads.map((id) => Number(readFileSync(`/proc/${pid}/task/${id}/schedstat`, 'utf8').split(' ')[0]));
    return times.reduce((sum, ns) => sum + ns, 0) / NS_PER_MS;
  } catch {
    return undefined;
  }
}

/** With a resolution of 10 ms. */
function cpuMsByTicks(pid: number): number {
  // The name of the command is in brackets before the numbers, and can contain any character.
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = Number(fields[11]) + Number(fields[12]);
  return (ticks * 1000) / TICKS_PER_SECOND;
}

function bytesOf(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) * BYTES_PER_KIB;
}
