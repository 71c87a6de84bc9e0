// SPDX-License-Identifier: Apache-2.0
/** The measurement of the tail: latency at rising rates, up to the highest one that a system sustains. */
import type { Values } from '../../contenders/program.ts';

/** In calls a second. */
export const OFFERED_RATES = [200, 1000, 2000, 4000, 8000, 16_000] as const;
export const CALL_LENGTH = 2048;
/** A call that completes within this time met no backlog. */
const CAUGHT_UP_MS = 50;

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
 * @returns `sustainedRate`, and each `TailValue` for the rates up to it. A higher rate has no values, because its
 * latencies would only show how long the backlog has grown.
 */
export async function measureTail(system: PacedSystem): Promise<Values> {
  const values: Record<string, number> = {};
  for (const perSecond of OFFERED_RATES) {
    const timesMs = await system.timeCalls(perSecond);
    if (!isSustained(timesMs)) {
      break;
    }
    timesMs.sort();
    values[nameAtRate('p50Ms', perSecond)] = timesMs[timesMs.length >> 1] as number;
    values[nameAtRate('p99Ms', perSecond)] = timesMs[Math.floor(0.99 * timesMs.length)] as number;
    values[nameAtRate('memoryMib', perSecond)] = system.memoryBytes() / 2 ** 20;
    values['sustainedRate'] = perSecond;
  }
  return values;
}

/** A system that keeps up may pause, but it catches up at some time in the last third of the run. */
function isSustained(timesMs: Float64Array): boolean {
  return timesMs.subarray(Math.floor((2 * timesMs.length) / 3)).some((timeMs) => timeMs <= CAUGHT_UP_MS);
}
