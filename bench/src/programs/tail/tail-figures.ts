// SPDX-License-Identifier: Apache-2.0
/** What is kept of the times of one run. */
import { build } from 'hdr-histogram-js';

export const PERCENTILES = [50, 75, 90, 95, 99, 99.5, 99.9, 99.95, 99.99, 100] as const;
export const SLICE_MS = 250;

export interface TailFigures {
  /** By the names in `report/tail-part.ts`. */
  readonly values: Readonly<Record<string, number>>;
  /** For each of `PERCENTILES`. */
  readonly percentilesMs: readonly number[];
  /** The longest call that was due in each slice of the run. */
  readonly timelineMs: readonly number[];
}

/** A time of the run, counted from when its first call was due. */
export type Span = readonly [fromMs: number, toMs: number];

/** @param timesMs in the order of the schedule. @param snapshots a call counts for one if their times overlap. */
export function figuresOf(timesMs: Float64Array, perSecond: number, snapshots: readonly Span[]): TailFigures {
  const histogram = build({ numberOfSignificantValueDigits: 3 });
  const timelineMs: number[] = [];
  const longest: Record<string, number> = {};
  for (const [index, timeMs] of timesMs.entries()) {
    const dueMs = (1000 * index) / perSecond;
    const slice = Math.floor(dueMs / SLICE_MS);
    const name = snapshots.some(([fromMs, toMs]) => dueMs + timeMs >= fromMs && dueMs <= toMs) ? 'during' : 'without';
    histogram.recordValue(Math.round(1000 * timeMs));
    timelineMs[slice] = Math.max(timelineMs[slice] ?? 0, timeMs);
    longest[name] = Math.max(longest[name] ?? 0, timeMs);
  }
  const at = (percentile: number): number => histogram.getValueAtPercentile(percentile) / 1000;
  return {
    values: { p50: at(50), p99: at(99), p999: at(99.9), longest: at(100), ...(snapshots.length > 0 && longest) },
    percentilesMs: PERCENTILES.map(at),
    timelineMs: timelineMs.map((timeMs) => Number(timeMs.toPrecision(3))),
  };
}
