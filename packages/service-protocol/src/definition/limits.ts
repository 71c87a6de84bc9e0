// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how much memory and disk a service may use. The limits are replicated, so all members reject the same
 * commands. An operator's value overrides the value that the service's code declares. The default is a fraction of the
 * first leader's heap or disk. See docs/internals/typed-services.md#state.
 */
import { type MessageText, withFields } from '@aeron/base/internal';
import { isCount } from '../wire/fields.ts';
import type { Rules } from './rules.ts';
import type { DiskLimits, MemoryLimits } from './shape.ts';

/**
 * The default of each limit is at most this fraction of the heap. The rest is left for the garbage collector, for the
 * old rows that a snapshot is still writing, and for idempotency keys and responses, which may take twice their limits
 * across all callers.
 *
 * Keys and responses are stored outside the heap. Their defaults still depend on the heap size, because that size is an
 * estimate of the memory that the process was given.
 */
const HEAP_FRACTIONS: Readonly<Record<keyof MemoryLimits, number>> = {
  tableMemoryBytes: 1 / 4,
  keyMemoryBytes: 1 / 8,
  responseMemoryBytes: 1 / 32,
};
/** If the memory limits add up to more than this fraction of a member's heap, the member can run out of memory. */
const MAX_SAFE_HEAP_FRACTION = 3 / 4;
const SNAPSHOT_DISK_FRACTION = 1 / 32;
const SNAPSHOT_RESERVE_FRACTION = 1 / 8;
/** The minimum for the limits derived from the disk reserve, so that a few maximum-size responses always fit. */
const MIN_RESERVE_BOUND_BYTES = 2 * 1024 ** 2;
/** The lowest limit that an operator can set. A lower one would leave no capacity even for a single client. */
const MIN_OPERATOR_LIMIT_BYTES = 64 * 1024;

const MEMORY_LIMIT_NAMES = Object.keys(HEAP_FRACTIONS) as readonly (keyof MemoryLimits)[];
const DISK_LIMIT_NAMES = ['eventDiskBytes', 'topicDiskBytes', 'deadLetterDiskBytes'] as const;
const LIMIT_NAMES = [...MEMORY_LIMIT_NAMES, ...DISK_LIMIT_NAMES];

/**
 * The replicated values from which the limits are computed. The heap and disk sizes are those of the member that was
 * leader when the first version was activated.
 */
export interface LimitInfo {
  readonly heapBytes: number;
  readonly diskBytes: number;
  readonly reserveBytes: number;
  readonly operatorLimits: Readonly<Partial<MemoryLimits & DiskLimits>>;
}

export interface EffectiveRules extends Rules {
  /** The `topicDiskBytes` limit that all anonymous callers share. Unlimited unless `topicDiskBytes` was set. */
  readonly anonymousDiskBytes: number;
}

export function withEffectiveLimits(rules: Rules, info: LimitInfo): EffectiveRules {
  const configuredLimitOf = (name: (typeof LIMIT_NAMES)[number]): number | undefined =>
    info.operatorLimits[name] ?? (rules.declaredLimits.has(name) ? rules.limits[name] : undefined);
  const limits = { ...rules.limits };
  const diskBounds = snapshotBounds(info);
  for (const name of MEMORY_LIMIT_NAMES) {
    limits[name] =
      configuredLimitOf(name) ??
      Math.floor(Math.min(limits[name], info.heapBytes * HEAP_FRACTIONS[name], diskBounds[name]));
  }
  for (const name of DISK_LIMIT_NAMES) {
    limits[name] = configuredLimitOf(name) ?? Math.floor({ ...limits, ...defaultDiskLimits(info) }[name]);
  }
  return { ...rules, limits, anonymousDiskBytes: configuredLimitOf('topicDiskBytes') ?? Number.MAX_SAFE_INTEGER };
}

/**
 * Returns upper bounds for the default memory limits, based on the disk size. Each snapshot contains the idempotency
 * keys, responses and in-flight messages of all callers, so these must fit even on a small disk. Responses and
 * in-flight messages still grow while the disk is full, so they must also fit into the disk reserve. Tables get no such
 * bound, because the service's own code controls their size.
 */
export function snapshotBounds({ diskBytes, reserveBytes }: Pick<LimitInfo, 'diskBytes' | 'reserveBytes'>) {
  const diskBound = Math.floor(diskBytes * SNAPSHOT_DISK_FRACTION);
  const reserveBound = Math.min(
    diskBound,
    Math.max(MIN_RESERVE_BOUND_BYTES, Math.floor(reserveBytes * SNAPSHOT_RESERVE_FRACTION)),
  );
  return {
    tableMemoryBytes: Number.POSITIVE_INFINITY,
    keyMemoryBytes: diskBound,
    responseMemoryBytes: reserveBound,
    inFlightMemoryBytes: reserveBound,
  };
}

/**
 * Returns the default disk limits per caller. All callers together may use twice the per-caller limit. So topics take
 * at most two thirds of the unreserved disk, which leaves a third for the log, and dead letters take at most half of
 * the disk reserve. For this calculation, the reserve is capped at three quarters of the disk.
 */
function defaultDiskLimits({ diskBytes, reserveBytes }: LimitInfo): Omit<DiskLimits, 'eventDiskBytes'> {
  const reservedBytes = Math.min(reserveBytes, (3 / 4) * diskBytes);
  return { topicDiskBytes: (diskBytes - reservedBytes) / 3, deadLetterDiskBytes: reservedBytes / 4 };
}

export function diskLimitsOf({ limits: { eventDiskBytes, topicDiskBytes, deadLetterDiskBytes } }: Rules): DiskLimits {
  return { eventDiskBytes, topicDiskBytes, deadLetterDiskBytes };
}

export function memoryLimitsOf({ limits }: Rules): MemoryLimits {
  const { tableMemoryBytes, keyMemoryBytes, responseMemoryBytes } = limits;
  return { tableMemoryBytes, keyMemoryBytes, responseMemoryBytes };
}

/** Validates an operator's limit; null removes the override. @returns the problem, if any. */
export function limitProblem(name: string, length: number | null): string | undefined {
  if (!LIMIT_NAMES.some((each) => each === name)) {
    return `this limit cannot be set by an operator: name=${name} known=${LIMIT_NAMES}`;
  }
  return length === null || (isCount(length) && length >= MIN_OPERATOR_LIMIT_BYTES)
    ? undefined
    : `a limit must be an integer of at least ${MIN_OPERATOR_LIMIT_BYTES} bytes: ${name}=${length}`;
}

/** Returns the smallest heap that is safe for these limits, in bytes and as a command-line option of Node. */
export function requiredHeap(limits: MemoryLimits): { readonly length: number; readonly option: string } {
  const length = MEMORY_LIMIT_NAMES.reduce((sum, name) => sum + limits[name], 0) / MAX_SAFE_HEAP_FRACTION;
  return { length, option: `--max-old-space-size=${Math.ceil(length / 1024 ** 2)}` };
}

/** Returns a warning if the member's heap is too small for these limits. */
export function heapProblem(rules: Rules, heapBytes: number): MessageText | undefined {
  const limits = memoryLimitsOf(rules);
  const { length, option } = requiredHeap(limits);
  if (length <= heapBytes) {
    return undefined;
  }
  const details = MEMORY_LIMIT_NAMES.map((name) => `${name}=${limits[name]}`).join(' ');
  const advice = `Start the member with ${option} and enough memory for that heap, or lower the limits with aeron-typed CLUSTER_DIR set-limit NAME SIZE`;
  return withFields`this member can run out of heap before the service reaches its limits: heapBytes=${heapBytes} ${details}. ${advice}`;
}
