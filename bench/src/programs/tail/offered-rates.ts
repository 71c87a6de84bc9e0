// SPDX-License-Identifier: Apache-2.0
/** The measurement of the tail: latency at rising rates, up to the highest one that a system keeps up with. */
import type { Values } from '../../contenders/program.ts';

/** In calls a second. */
export const OFFERED_RATES = [200, 1000, 2000, 4000, 8000, 16_000] as const;
export const CALL_LENGTH = 2048;
/** A call that completes within this time met no backlog. */
const CAUGHT_UP_MS = 50;
/** The highest p99 of a sustained rate. */
const MAX_P99_MS = 100;

export interface PacedSystem {
  /** Calls at this rate for a while. @returns the latency of each call in ms, in the order of the schedule. */
  timeCalls(perSecond: number): Promise<Float64Array>;
  memoryBytes(): number;
}

export type TailValue = 'p50Ms' | 'p99Ms' | 'memoryMib';

export function nameAtRate(value: TailValue, perSecond: number): string {
  return `${value}.${perSecond}`;
}

/**
 * @returns each `TailValue` for the rates that the system keeps up with. A higher rate has no values, because its
 * latencies would only show how long the backlog has grown.
 */
export async function measureTail(system: PacedSystem): Promise<Values> {
  const values: Record<string, number> = {};
  for (const perSecond of OFFERED_RATES) {
    const timesMs = await system.timeCalls(perSecond);
    if (!keepsUp(timesMs)) {
      break;
    }
    timesMs.sort();
    values[nameAtRate('p50Ms', perSecond)] = timesMs[timesMs.length >> 1] as number;
    values[nameAtRate('p99Ms', perSecond)] = timesMs[Math.floor(0.99 * timesMs.length)] as number;
    values[nameAtRate('memoryMib', perSecond)] = system.memoryBytes() / 2 ** 20;
  }
  return values;
}

/** @returns the highest rate up to which every p99 is bounded, or 0. */
export function sustainedRateOf(values: Values): number {
  const isBounded = (perSecond: number): boolean => Number(values[nameAtRate('p99Ms', perSecond)]) <= MAX_P99_MS;
  return OFFERED_RATES.findLast((_, index) => OFFERED_RATES.slice(0, index + 1).every(isBounded)) ?? 0;
}

/** A system that keeps up may pause, but it catches up at some time in the last third of the run. */
function keepsUp(timesMs: Float64Array): boolean {
  return timesMs.subarray(Math.floor((2 * timesMs.length) / 3)).some((timeMs) => timeMs <= CAUGHT_UP_MS);
}
