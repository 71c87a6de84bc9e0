// SPDX-License-Identifier: Apache-2.0
/** Sizes and durations for people: in tools, in findings and on the page of `aeron-view`. */

type Units = readonly (readonly [name: string, factor: number])[];

const BYTE_UNITS: Units = [
  ['TiB', 1024 ** 4],
  ['GiB', 1024 ** 3],
  ['MiB', 1024 ** 2],
  ['KiB', 1024],
];
const LONG_TIME_UNITS: Units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
];

export function formatBytes(bytes: number): string {
  return formatInLargestUnit(bytes, BYTE_UNITS) ?? `${Math.round(bytes)} B`;
}

export function formatDuration(durationMs: number): string {
  if (durationMs < 1000) {
    return `${Number(durationMs.toPrecision(durationMs < 100 ? 2 : 3))} ms`;
  }
  return formatInLargestUnit(durationMs, LONG_TIME_UNITS) ?? `${Math.floor(durationMs / 1000)} s`;
}

function formatInLargestUnit(amount: number, units: Units): string | undefined {
  const unit = units.find(([, factor]) => amount >= factor);
  if (unit === undefined) {
    return undefined;
  }
  const value = amount / unit[1];
  return `${Number(value.toFixed(value < 100 ? 1 : 0))} ${unit[0]}`;
}
