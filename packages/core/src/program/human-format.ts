// SPDX-License-Identifier: Apache-2.0
/** Tables, sizes and durations for the human-readable output of tools. */

import { printable } from '@aeron/base/internal';

/** Returns one line for each row, with the cells aligned. */
export function alignColumns(rows: readonly (readonly unknown[])[]): string[] {
  const cells = rows.map((row) => row.map((cell) => printable(String(cell))));
  const widthOf = (column: number): number =>
    cells.reduce((width, row) => Math.max(width, row[column]?.length ?? 0), 0);
  const widths = (cells[0] ?? []).map((_, column) => widthOf(column));
  return cells.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

export const formatHumanSize = (length: number): string =>
  formatInLargestUnit(length, { TiB: 1024 ** 4, GiB: 1024 ** 3, MiB: 1024 ** 2, KiB: 1024, B: 1 });
export const formatHumanDuration = (durationMs: number): string =>
  formatInLargestUnit(durationMs, { d: 864e5, h: 36e5, min: 6e4, s: 1000, ms: 1 });

function formatInLargestUnit(amount: number, units: Readonly<Record<string, number>>): string {
  const [unit, factor] = Object.entries(units).find(([, each]) => amount >= each || each === 1) as [string, number];
  return `${Number((amount / factor).toFixed(1))} ${unit}`;
}
