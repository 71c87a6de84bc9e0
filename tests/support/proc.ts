// SPDX-License-Identifier: Apache-2.0
/** What Linux reports about processes in /proc. */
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

/** All values are NaN if the process has exited, and on other systems than Linux. */
export function processFootprint(pid: number): Footprint {
  try {
    const status = read(pid, 'status');
    return {
      cpuMs: ifReadable(() => exactCpuMs(pid)) ?? totalCpuMs(pid),
      residentBytes: bytesOf(status, 'VmRSS'),
      privateBytes: bytesOf(status, 'RssAnon'),
      // Read only on demand, because the kernel walks through all pages for it.
      get proportionalBytes() {
        return bytesOf(read(pid, 'smaps_rollup'), 'Pss');
      },
    };
  } catch {
    return { cpuMs: Number.NaN, residentBytes: Number.NaN, privateBytes: Number.NaN, proportionalBytes: Number.NaN };
  }
}

/** Counts only the threads that still run. Not every kernel provides it. */
function exactCpuMs(pid: number): number {
  const times = readdirSync(`/proc/${pid}/task`).map((id) => Number(read(pid, `task/${id}/schedstat`).split(' ')[0]));
  return times.reduce((sum, ns) => sum + ns, 0) / NS_PER_MS;
}

/** Includes the threads that have exited, but has a resolution of 10 ms. */
export function totalCpuMs(pid: number): number {
  const fields = statFields(pid);
  return ((Number(fields[11]) + Number(fields[12])) * 1000) / TICKS_PER_SECOND;
}

/** The most that was ever resident, with shared memory. */
export function peakResidentBytes(pid: number): number {
  return bytesOf(read(pid, 'status'), 'VmHWM');
}

export function descriptorCount(pid: number): number {
  return readdirSync(`/proc/${pid}/fd`).length;
}

export function hasMapped(pid: number, path: string): boolean {
  return read(pid, 'maps').includes(path);
}

export function isStopped(pid: number): boolean {
  return statFields(pid)[0] === 'T';
}

/** A zombie is not alive. It can stay forever in a container whose first process does not reap it. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return ifReadable(() => statFields(pid)[0]) !== 'Z';
  } catch (error) {
    return error instanceof Error && 'code' in error && error.code === 'EPERM';
  }
}

/** The processes with the text in their arguments or variables, each of which ends with NUL. Empty without /proc. */
export function findProcesses(file: 'cmdline' | 'environ', text: string): number[] {
  const pids = (ifReadable(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);
  return pids.filter((pid) => ifReadable(() => read(pid, file).includes(text)));
}

/** The fields after the name of the command, which is in brackets and can contain any character. */
function statFields(pid: number): string[] {
  const stat = read(pid, 'stat');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

function bytesOf(status: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1]) * BYTES_PER_KIB;
}

function read(pid: number, file: string): string {
  return readFileSync(`/proc/${pid}/${file}`, 'utf8');
}

function ifReadable<Value>(readValue: () => Value): Value | undefined {
  try {
    return readValue();
  } catch {
    return undefined; // the process has exited or belongs to another user, or the system lacks the file
  }
}
