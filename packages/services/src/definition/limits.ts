// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how much memory and disk a service may use. The limits are replicated, so all members refuse the same
 * commands. An operator's value wins, then one that the code declares, then a fraction of the first leader's heap or
 * disk. See ADR 229.
 */
import { isCount } from '../wire/fields.ts';
import type { Rules } from './rules.ts';
import type { DiskLimits, MemoryLimits } from './shape.ts';

/**
 * The default of each limit is at most this fraction of the heap. The rest is for the garbage collector, for the old
 * rows that a snapshot is still writing, and for keys and answers, of which all callers together may hold twice the
 * limit. Those two are outside the heap, but its size stands for the memory that the process was given.
 */
const HEAP_FRACTIONS: Readonly<Record<keyof MemoryLimits, number>> = {
  tableMemoryBytes: 1 / 4,
  keyMemoryBytes: 1 / 8,
  answerMemoryBytes: 1 / 32,
};
/** Limits that add up to more than this fraction of a member's heap can exhaust it. */
const SAFE_HEAP_FRACTION = 3 / 4;
const SNAPSHOT_DISK_FRACTION = 1 / 32;
const SNAPSHOT_RESERVE_FRACTION = 1 / 8;
/** However small the reserve is, a few of the longest answers fit. */
const MIN_RESERVE_BOUND = 2 * 1024 ** 2;
/** Less would leave no room for a single client. */
const MIN_LIMIT_LENGTH = 64 * 1024;

const MEMORY_LIMIT_NAMES = Object.keys(HEAP_FRACTIONS) as readonly (keyof MemoryLimits)[];
const DISK_LIMIT_NAMES = ['eventDiskBytes', 'topicDiskBytes', 'deadLetterDiskBytes'] as const;
const LIMIT_NAMES = [...MEMORY_LIMIT_NAMES, ...DISK_LIMIT_NAMES];

/**
 * The replicated values from which the limits follow. The sizes are those of the leader when the first version began.
 */
export interface LimitInfo {
  readonly heapBytes: number;
  readonly diskBytes: number;
  readonly reserveBytes: number;
  readonly operatorLimits: Readonly<Partial<MemoryLimits & DiskLimits>>;
}

export interface RulesInForce extends Rules {
  /** `topicDiskBytes` in a cluster whose callers have no names. They share with nobody, so it has no default. */
  readonly anonymousDiskBytes: number;
}

export function withLimitsInForce(rules: Rules, info: LimitInfo): RulesInForce {
  const chosen = (name: (typeof LIMIT_NAMES)[number]): number | undefined =>
    info.operatorLimits[name] ?? (rules.declaredLimits.has(name) ? rules.limits[name] : undefined);
  const limits = { ...rules.limits };
  const onDisk = snapshotBounds(info);
  for (const name of MEMORY_LIMIT_NAMES) {
    limits[name] =
      chosen(name) ?? Math.floor(Math.min(limits[name], info.heapBytes * HEAP_FRACTIONS[name], onDisk[name]));
  }
  for (const name of DISK_LIMIT_NAMES) {
    limits[name] = chosen(name) ?? Math.floor({ ...limits, ...defaultDiskLimits(info) }[name]);
  }
  return { ...rules, limits, anonymousDiskBytes: chosen('topicDiskBytes') ?? Number.MAX_SAFE_INTEGER };
}

/**
 * Each snapshot has the keys, the answers and the held messages of all callers, so they must fit a small disk. Answers
 * and held messages still grow at a full disk, so they must also fit the reserve. The service itself bounds its tables.
 */
export function snapshotBounds({ diskBytes, reserveBytes }: Pick<LimitInfo, 'diskBytes' | 'reserveBytes'>) {
  const ofDisk = Math.floor(diskBytes * SNAPSHOT_DISK_FRACTION);
  const ofBoth = Math.min(ofDisk, Math.max(MIN_RESERVE_BOUND, Math.floor(reserveBytes * SNAPSHOT_RESERVE_FRACTION)));
  return {
    tableMemoryBytes: Number.POSITIVE_INFINITY,
    keyMemoryBytes: ofDisk,
    answerMemoryBytes: ofBoth,
    heldMemoryBytes: ofBoth,
  };
}

/**
 * All callers together may hold twice a limit. So topics leave a third of the disk to the log, and dead letters take at
 * most half of the reserve. A reserve that is too large for its disk counts as three quarters of it.
 */
function defaultDiskLimits({ diskBytes, reserveBytes }: LimitInfo): Omit<DiskLimits, 'eventDiskBytes'> {
  const keptLength = Math.min(reserveBytes, (3 / 4) * diskBytes);
  return { topicDiskBytes: (diskBytes - keptLength) / 3, deadLetterDiskBytes: keptLength / 4 };
}

export function diskLimitsOf({ limits: { eventDiskBytes, topicDiskBytes, deadLetterDiskBytes } }: Rules): DiskLimits {
  return { eventDiskBytes, topicDiskBytes, deadLetterDiskBytes };
}

export function memoryLimitsOf({ limits }: Rules): MemoryLimits {
  const { tableMemoryBytes, keyMemoryBytes, answerMemoryBytes } = limits;
  return { tableMemoryBytes, keyMemoryBytes, answerMemoryBytes };
}

/** @returns what is wrong with the request of an operator. A length of null takes back the operator's value. */
export function limitProblem(name: string, length: number | null): string | undefined {
  if (!LIMIT_NAMES.some((each) => each === name)) {
    return `an operator can't set this limit: name=${name} known=${LIMIT_NAMES}`;
  }
  return length === null || (isCount(length) && length >= MIN_LIMIT_LENGTH)
    ? undefined
    : `a limit must be a whole number of at least ${MIN_LIMIT_LENGTH} bytes: ${name}=${length}`;
}

/** The option of Node for the least heap that holds these limits, and that heap in bytes. */
export function neededHeap(limits: MemoryLimits): { readonly length: number; readonly option: string } {
  const length = MEMORY_LIMIT_NAMES.reduce((sum, name) => sum + limits[name], 0) / SAFE_HEAP_FRACTION;
  return { length, option: `--max-old-space-size=${Math.ceil(length / 1024 ** 2)}` };
}

/** @returns the warning for a member whose heap is too small for these limits. */
export function heapProblem(rules: Rules, heapBytes: number): string | undefined {
  const limits = memoryLimitsOf(rules);
  const { length, option } = neededHeap(limits);
  if (length <= heapBytes) {
    return undefined;
  }
  const details = MEMORY_LIMIT_NAMES.map((name) => `${name}=${limits[name]}`).join(' ');
  const advice = `Start it with ${option} and enough memory for that, or lower the limits with aeron-typed CLUSTER_DIR set-limit NAME SIZE`;
  return `this member can run out of heap before the service reaches its limits: heapBytes=${heapBytes} ${details}. ${advice}`;
}
