// SPDX-License-Identifier: Apache-2.0
/** The values of the last hour in bounded memory: every sample of the last minutes, and averages of the older ones. */
import { HOUR_MS, MINUTES_MS, type Plots } from '../snapshot/snapshot.ts';

const AVERAGE_OVER_MS = 15_000;
/** A series takes about 2.5 KiB. */
const SERIES_MAX = 12_000;

interface Row {
  readonly timeMs: number;
  /** By column. NaN where a series has no value. */
  readonly values: Float32Array;
}

export class History {
  /** A series keeps its column until it disappears. Values before `sinceMs` belong to an earlier user of the column. */
  readonly #series = new Map<string, { readonly column: number; readonly sinceMs: number; lastMs: number }>();
  readonly #freeColumns: number[] = [];
  readonly #samples: Row[] = [];
  #averages: Row[] = [];

  /** @param values the more important series first. */
  add(timeMs: number, values: ReadonlyMap<string, number>): void {
    this.#forgetSeries(timeMs, values);
    for (const name of values.keys()) {
      if (!this.#series.has(name) && this.#series.size < SERIES_MAX) {
        this.#series.set(name, {
          column: this.#freeColumns.pop() ?? this.#series.size,
          sinceMs: timeMs,
          lastMs: timeMs,
        });
      }
    }
    const row = new Float32Array(this.#series.size + this.#freeColumns.length).fill(Number.NaN);
    for (const [name, { column }] of this.#series) {
      row[column] = values.get(name) ?? Number.NaN;
    }
    this.#samples.push({ timeMs, values: row });
    this.#thinOut(timeMs);
  }

  plots(isWanted: (name: string) => boolean): Plots {
    const rows = [...this.#averages, ...this.#samples];
    const series = [...this.#series]
      .filter(([name]) => isWanted(name))
      .map(([name, { column, sinceMs }]) => ({
        name,
        values: rows.map(({ timeMs, values }) => {
          const value = values[column] ?? Number.NaN;
          return timeMs >= sinceMs && Number.isFinite(value) ? Math.round(value * 10) / 10 : null;
        }),
      }));
    return { timesMs: rows.map(({ timeMs }) => timeMs), series };
  }

  /** A series outlives an outage of its machine, unless its room is needed. */
  #forgetSeries(timeMs: number, values: ReadonlyMap<string, number>): void {
    const isFull = this.#series.size >= SERIES_MAX;
    for (const [name, series] of this.#series) {
      if (values.has(name)) {
        series.lastMs = timeMs;
      } else if (isFull || timeMs - series.lastMs > MINUTES_MS) {
        this.#series.delete(name);
        this.#freeColumns.push(series.column);
      }
    }
  }

  #thinOut(nowMs: number): void {
    for (let first = this.#samples[0]; first !== undefined; first = this.#samples[0]) {
      const endMs = first.timeMs + AVERAGE_OVER_MS;
      if (endMs > nowMs - MINUTES_MS) {
        break;
      }
      const rows = this.#samples.splice(
        0,
        this.#samples.findIndex(({ timeMs }) => timeMs >= endMs),
      );
      const values = first.values.map(
        (_, column) => rows.reduce((sum, row) => sum + (row.values[column] ?? 0), 0) / rows.length,
      );
      this.#averages.push({ timeMs: first.timeMs, values });
    }
    this.#averages = this.#averages.filter(({ timeMs }) => nowMs - timeMs <= HOUR_MS);
  }
}
