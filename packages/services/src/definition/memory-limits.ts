// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how much memory a service may use. The limits are replicated, so all members refuse the same commands. An
 * operator's value wins, then one that the code declares, then a share of the first leader's heap. See ADR 229.
 */
import { isCount } from '../wire/envelope.ts';
import type { Rules } from './rules.ts';
import type { MemoryLimits } from './shape.ts';

/**
 * The default of each limit is at most this share of the heap. The rest is for the garbage collector, for the old rows
 * that a snapshot is still writing, and for keys and answers, of which all callers together may hold twice the limit.
 * Those two are outside the heap, but its size stands for the memory that the process was given.
 */
const HEAP_SHARES: Readonly<Record<keyof MemoryLimits, number>> = {
  tableMemoryLength: 1 / 4,
  keyMemoryLength: 1 / 8,
  answerMemoryLength: 1 / 32,
};
/** Limits that add up to more than this share of a member's heap can exhaust it. */
const SAFE_HEAP_SHARE = 3 / 4;
/** Less would leave no room for a single client. */
const MIN_LIMIT_LENGTH = 64 * 1024;

const MEMORY_LIMIT_NAMES = Object.keys(HEAP_SHARES) as readonly (keyof MemoryLimits)[];

/** The replicated facts from which the limits follow. */
export interface MemoryFacts {
  /** The heap of the member that led when the first version began. */
  readonly heapLength: number;
  readonly operatorLimits: Readonly<Partial<MemoryLimits>>;
}

/** The rules with the limits that are in force. */
export function withMemoryLimits(rules: Rules, { heapLength, operatorLimits }: MemoryFacts): Rules {
  const limits = { ...rules.limits };
  for (const name of MEMORY_LIMIT_NAMES) {
    const fitted = Math.min(limits[name], Math.floor(heapLength * HEAP_SHARES[name]));
    limits[name] = operatorLimits[name] ?? (rules.declaredLimits.has(name) ? limits[name] : fitted);
  }
  return { ...rules, limits };
}

export function memoryLimitsOf({ limits }: Rules): MemoryLimits {
  const { tableMemoryLength, keyMemoryLength, answerMemoryLength } = limits;
  return { tableMemoryLength, keyMemoryLength, answerMemoryLength };
}

/** @returns what is wrong with the request of an operator. A length of null takes back the operator's value. */
export function limitProblem(name: string, length: number | null): string | undefined {
  if (!Object.hasOwn(HEAP_SHARES, name)) {
    return `an operator can't set this limit: name=${name} known=${MEMORY_LIMIT_NAMES}`;
  }
  return length === null || (isCount(length) && length >= MIN_LIMIT_LENGTH)
    ? undefined
    : `a limit must be a whole number of at least ${MIN_LIMIT_LENGTH} bytes: ${name}=${length}`;
}

/** The option of Node for the least heap that holds these limits, and that heap in bytes. */
export function neededHeap(limits: MemoryLimits): { readonly length: number; readonly option: string } {
  const length = MEMORY_LIMIT_NAMES.reduce((sum, name) => sum + limits[name], 0) / SAFE_HEAP_SHARE;
  return { length, option: `--max-old-space-size=${Math.ceil(length / 1024 ** 2)}` };
}

/** @returns the warning for a member whose heap is too small for these limits. */
export function heapProblem(rules: Rules, heapLength: number): string | undefined {
  const limits = memoryLimitsOf(rules);
  const { length, option } = neededHeap(limits);
  if (length <= heapLength) {
    return undefined;
  }
  const facts = MEMORY_LIMIT_NAMES.map((name) => `${name}=${limits[name]}`).join(' ');
  const advice = `Start it with ${option} and enough memory for that, or lower the limits with cluster-tool set-limit`;
  return `this member can run out of heap before the service reaches its limits: heapLength=${heapLength} ${facts}. ${advice}`;
}
