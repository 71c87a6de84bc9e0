// SPDX-License-Identifier: Apache-2.0
/**
 * Sizes and durations as text, in the format of settings and channel URIs: a whole number with an optional unit, such as `64k` or `500ms`. Parsing
 * returns undefined for a malformed text, so that the caller can name it in an error.
 */

const SIZE_UNITS = [
  ['g', 1024 ** 3],
  ['m', 1024 ** 2],
  ['k', 1024],
] as const;

const DURATION_UNITS = [
  ['s', 1e9],
  ['ms', 1e6],
  ['us', 1e3],
  ['ns', 1],
] as const;

/** The reference lacks these, so no text that we format has them. */
const LONG_DURATION_UNITS = [
  ['d', 86_400e9],
  ['h', 3600e9],
  ['m', 60e9],
] as const;

/** The largest int32. */
export const INT32_MAX = 2 ** 31 - 1;

/** The largest int64 as a number. Larger values do not fit into the fields of messages and files. */
const INT64_LIMIT = 2 ** 63;

/**
 * Reads a size as the settings have it, such as `64k`.
 *
 * @returns bytes; undefined unless `text` is digits with an optional `k`, `m` or `g` (of 1024), or if the value is above 2^53.
 * @source agrona/SystemUtil
 */
export function parseSize(text: string): number | undefined {
  const match = /^(\d+)([kmg]?)$/i.exec(text);
  const value = match === null ? undefined : scaled(match, SIZE_UNITS);
  return value !== undefined && value <= Number.MAX_SAFE_INTEGER ? value : undefined;
}

/**
 * Reads a duration as the settings have it, such as `500ms` or `7d`.
 *
 * @returns ns; undefined unless `text` is digits with an optional `ns`, `us`, `ms`, `s`, `m`, `h` or `d`, or if the value does not fit into an int64. The default
 * unit is ns. Above 2^53 ns (104 days) the value is rounded.
 * @source agrona/SystemUtil
 */
export function parseDurationNs(text: string): number | undefined {
  const match = /^(\d+)(ns|us|ms|s|m|h|d)?$/i.exec(text);
  const value = match === null ? undefined : scaled(match, [...LONG_DURATION_UNITS, ...DURATION_UNITS]);
  return value !== undefined && value <= INT64_LIMIT ? value : undefined;
}

/** Formats a number of bytes as the shortest exact text: `64k`, not `65536`. */
export function formatSize(length: number): string {
  return withUnit(length, SIZE_UNITS) ?? String(length);
}

/** Formats a duration as the shortest exact text: `1s`, `1500ms`, `0ns`. */
export function formatDurationNs(durationNs: number): string {
  return withUnit(durationNs, DURATION_UNITS) ?? `${durationNs}ns`;
}

export function isPowerOfTwo(value: number): boolean {
  return Number.isInteger(value) && Number.isInteger(Math.log2(value));
}

type Units = readonly (readonly [name: string, factor: number])[];

function scaled(match: RegExpExecArray, units: Units): number {
  const unit = (match[2] ?? '').toLowerCase();
  const factor = units.find(([name]) => name === unit)?.[1] ?? 1;
  return Number(match[1]) * factor;
}

function withUnit(value: number, units: Units): string | undefined {
  const fitting = units.find(([, factor]) => value >= factor && value % factor === 0);
  return fitting === undefined ? undefined : `${value / fitting[1]}${fitting[0]}`;
}
