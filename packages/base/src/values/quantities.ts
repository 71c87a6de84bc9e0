// SPDX-License-Identifier: Apache-2.0
/**
 * The only parsers of sizes and durations (ADR 249). Options, settings, command lines and channel URIs all take a whole
 * number with a unit, such as `64k` or `7d`. Parsing returns undefined for a malformed string, so that the caller can
 * name it in an error.
 */
import { AeronError } from './aeron-error.ts';

/**
 * A length of time. It is either a string with a unit (`'500ms'`, `'30s'`, `'15m'`, `'12h'`, `'7d'`) or a number. For a
 * number, the option's name gives the unit, as in `timeoutNs`. If the name has no unit, the number is in ms.
 */
export type Duration = number | string;

/** A number of bytes, or a string such as `'64k'`, `'8m'` or `'10g'`. */
export type Size = number | string;

/** Describes a valid duration. Error messages put it after the word "expected". */
export const DURATION_FORMS: string = 'a duration such as 500ms or 7d (ns, us, ms, s, m, h, d)';
/** Describes a valid size. Error messages put it after the word "expected". */
export const SIZE_FORMS: string = 'a size such as 4096, 64k, 8m or 1g';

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

/** Units that are parsed but never used in output, because Java Aeron cannot parse them. */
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
 * Parses a size in the format of the settings: digits with an optional `k`, `m` or `g`, such as `64k`. The units are
 * powers of 1024.
 *
 * @returns the size in bytes; undefined if `text` has another format, or if the size is above 2^53.
 * @source agrona/SystemUtil
 */
export function parseSize(text: string): number | undefined {
  const match = /^(\d+)([kmg]?)$/i.exec(text);
  const value = match === null ? undefined : parseWithUnit(match, SIZE_UNITS);
  return value !== undefined && value <= Number.MAX_SAFE_INTEGER ? value : undefined;
}

/**
 * Parses a duration in the format of the settings, such as `500ms` or `7d`.
 *
 * @returns the duration in ns, or undefined if `text` is malformed or the value exceeds an int64. The format is digits
 *   with an optional `ns`, `us`, `ms`, `s`, `m`, `h` or `d`. The default unit is ns. Above 2^53 ns (104 days) the value
 *   is rounded.
 * @source agrona/SystemUtil
 */
export function parseDurationNs(text: string): number | undefined {
  const match = /^(\d+)(ns|us|ms|s|m|h|d)?$/i.exec(text);
  const value = match === null ? undefined : parseWithUnit(match, [...LONG_DURATION_UNITS, ...DURATION_UNITS]);
  return value !== undefined && value <= INT64_LIMIT ? value : undefined;
}

/**
 * Like `parseDurationNs`, but returns ms, and treats a number without a unit as ms. The result is rounded up, so that a
 * short limit does not become 0.
 */
export function parseDurationMs(text: string): number | undefined {
  const durationNs = parseDurationNs(/^\d+$/.test(text) ? `${text}ms` : text);
  return durationNs === undefined ? undefined : Math.ceil(durationNs / 1e6);
}

/**
 * Converts a duration option to ms. A number is returned as it is, so the caller must check its range.
 *
 * @throws AeronError INVALID_ARGUMENT for a malformed string.
 */
export function toMilliseconds(name: string, value: Duration): number;
/** Converts an optional duration option to ms. Returns undefined if the option is absent. */
export function toMilliseconds(name: string, value: Duration | undefined): number | undefined;
export function toMilliseconds(name: string, value: Duration | undefined): number | undefined {
  return typeof value === 'string'
    ? (parseDurationMs(value) ?? throwInvalidQuantity(name, value, DURATION_FORMS))
    : value;
}

/**
 * Converts a size option to bytes. A number is returned as it is, so the caller must check its range.
 *
 * @throws AeronError INVALID_ARGUMENT for a malformed string.
 */
export function toByteCount(name: string, value: Size): number;
/** Converts an optional size option to bytes. Returns undefined if the option is absent. */
export function toByteCount(name: string, value: Size | undefined): number | undefined;
export function toByteCount(name: string, value: Size | undefined): number | undefined {
  return typeof value === 'string' ? (parseSize(value) ?? throwInvalidQuantity(name, value, SIZE_FORMS)) : value;
}

function throwInvalidQuantity(name: string, value: string, expectedFormat: string): never {
  throw new AeronError('INVALID_ARGUMENT', `expected ${expectedFormat}: ${name}=${value}`);
}

/** Formats a number of bytes as the shortest exact string: `64k`, not `65536`. */
export function formatSize(length: number): string {
  return formatWithUnit(length, SIZE_UNITS) ?? String(length);
}

/** Formats a duration as the shortest exact string: `1s`, `1500ms`, `0ns`. */
export function formatDurationNs(durationNs: number): string {
  return formatWithUnit(durationNs, DURATION_UNITS) ?? `${durationNs}ns`;
}

export function isPowerOfTwo(value: number): boolean {
  return Number.isInteger(value) && Number.isInteger(Math.log2(value));
}

type Units = readonly (readonly [name: string, factor: number])[];

function parseWithUnit(match: RegExpExecArray, units: Units): number {
  const unit = (match[2] ?? '').toLowerCase();
  const factor = units.find(([name]) => name === unit)?.[1] ?? 1;
  return Number(match[1]) * factor;
}

function formatWithUnit(value: number, units: Units): string | undefined {
  const unit = units.find(([, factor]) => value >= factor && value % factor === 0);
  return unit === undefined ? undefined : `${value / unit[1]}${unit[0]}`;
}
