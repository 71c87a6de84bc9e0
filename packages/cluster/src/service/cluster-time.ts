// SPDX-License-Identifier: Apache-2.0
/** Converts between milliseconds and the unit of the cluster's clock. */
import type { Cluster } from './cluster.ts';

const UNITS_PER_MS = { MILLIS: 1, MICROS: 1000, NANOS: 1_000_000 } as const;

/** The time and the position of the log entry that is being applied. */
export interface EntryTime {
  readonly nowMs: number;
  readonly logPosition: number;
}

export function nowMsOf({ time, timeUnit = 'MILLIS' }: Pick<Cluster, 'time' | 'timeUnit'>): number {
  return Math.floor(time / UNITS_PER_MS[timeUnit]);
}

/** Converts milliseconds to the cluster's time unit. */
export function deadlineOf({ timeUnit = 'MILLIS' }: Pick<Cluster, 'timeUnit'>, timeMs: number): bigint {
  return BigInt(timeMs) * BigInt(UNITS_PER_MS[timeUnit]);
}
