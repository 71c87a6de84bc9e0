// SPDX-License-Identifier: Apache-2.0
/**
 * The value types of channel parameters, such as size or duration. Each `ParameterKind` parses URI text, validates
 * values from an application, and formats values.
 */
import {
  AeronError,
  formatDurationNs,
  formatSize,
  INT32_MAX,
  type MessageText,
  parseDurationNs,
  parseSize,
  withFields,
} from '@aeron/core/internal';

/** Describes why a value is invalid, such as `must be at least 1`. An error message puts this text after the value. */
export class ParameterProblem {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A kind of parameter value. `V` is the type of the parsed value, and `G` is the type that an application may pass. */
export interface ParameterKind<V, G = V> {
  /** The name of the kind in the documentation. */
  readonly name: string;
  /** The allowed range, for numeric kinds only. */
  readonly bounds?: Bounds;
  /** Parses the text from a URI. */
  parse(text: string): V | ParameterProblem;
  /** Checks a value from an application. */
  accept(input: G): V | ParameterProblem;
  format(value: V): string;
}

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const INTEGER_PATTERN = /^[+-]?\d+$/;

/** Limits of a number. `min` and `max` are inclusive. */
export interface Bounds {
  readonly min?: number;
  readonly max?: number;
  readonly multipleOf?: number;
  readonly powerOfTwo?: boolean;
}

function boundsProblem(value: number, bounds: Bounds, format: (value: number) => string): ParameterProblem | undefined {
  const { min, max, multipleOf, powerOfTwo } = bounds;
  if (min !== undefined && value < min) {
    return new ParameterProblem(`must be at least ${format(min)}`);
  }
  if (max !== undefined && value > max) {
    return new ParameterProblem(`must be at most ${format(max)}`);
  }
  if (multipleOf !== undefined && value % multipleOf !== 0) {
    return new ParameterProblem(`must be a multiple of ${multipleOf}`);
  }
  if (powerOfTwo === true && !Number.isInteger(Math.log2(value))) {
    return new ParameterProblem('must be a power of two');
  }
  return undefined;
}

/** Any string without `|`, which separates parameters. */
export function text(): ParameterKind<string> {
  const accept = (input: string) =>
    typeof input === 'string' && !input.includes('|') ? input : new ParameterProblem("must be a string without '|'");
  return { name: 'text', parse: accept, accept, format: (value) => value };
}

/** A parameter whose value is one of `words`. */
export function choice<const W extends string>(...words: W[]): ParameterKind<W> {
  const accept = (input: string) =>
    words.find((word) => word === input) ?? new ParameterProblem(`must be one of ${words.join(', ')}`);
  return { name: words.join(' | '), parse: accept, accept, format: (value) => value };
}

/** `true` or `false`. As in Java Aeron, `true` in upper or lower case is true and any other string is false. */
export function boolean(): ParameterKind<boolean> {
  return {
    name: 'boolean',
    parse: (input) => input.toLowerCase() === 'true',
    accept: (input) => (typeof input === 'boolean' ? input : new ParameterProblem('must be a boolean')),
    format: String,
  };
}

/** `true`, `false`, or `infer` to let the driver decide. */
export function inferableBoolean(): ParameterKind<boolean | 'infer'> {
  return {
    name: 'boolean | infer',
    parse: (input) => (input === 'infer' ? input : input.toLowerCase() === 'true'),
    accept: (input) =>
      typeof input === 'boolean' || input === 'infer' ? input : new ParameterProblem("must be a boolean or 'infer'"),
    format: String,
  };
}

/** A signed 32-bit number. */
export function int32(bounds: Bounds = {}): ParameterKind<number> {
  const accept = (input: number) =>
    (input | 0) === input
      ? (boundsProblem(input, bounds, String) ?? input)
      : new ParameterProblem('must be a 32-bit number');
  return { name: 'int32', bounds, parse: (input) => accept(parseInteger(input)), accept, format: String };
}

/** A signed 64-bit number. */
export function int64(): ParameterKind<bigint, bigint | number> {
  const accept = (input: bigint | number) => {
    if (typeof input !== 'bigint' && !Number.isSafeInteger(input)) {
      return new ParameterProblem('must be an integer; for values above 2^53, pass a bigint');
    }
    const value = BigInt(input);
    return value >= INT64_MIN && value <= INT64_MAX ? value : new ParameterProblem('must be a 64-bit number');
  };
  return {
    name: 'int64',
    parse: (input) =>
      INTEGER_PATTERN.test(input)
        ? accept(BigInt(input.replace('+', '')))
        : new ParameterProblem('must be a 64-bit number'),
    accept,
    format: String,
  };
}

/** Bytes, as a number or as a string with `k`, `m` or `g`. */
export function size(limits: Bounds = {}): ParameterKind<number, number | string> {
  const bounds = { min: 0, max: INT32_MAX, ...limits };
  const check = (value: number) => boundsProblem(value, bounds, formatSize) ?? value;
  const parse = (input: string) => {
    const value = parseSize(input);
    return value === undefined ? new ParameterProblem('must be a size such as 64k') : check(value);
  };
  return {
    name: 'size',
    bounds,
    parse,
    accept: (input) => {
      if (typeof input === 'string') {
        return parse(input);
      }
      return Number.isInteger(input) ? check(input) : new ParameterProblem('must be a whole number of bytes');
    },
    format: formatSize,
  };
}

/** Nanoseconds, as a number or as a string with a unit, from `ns` to `d`. */
export function duration(): ParameterKind<number, number | string> {
  const parse = (input: string) => parseDurationNs(input) ?? new ParameterProblem('must be a duration such as 5s');
  return {
    name: 'duration',
    parse,
    accept: (input) => {
      if (typeof input === 'string') {
        return parse(input);
      }
      return Number.isSafeInteger(input) && input >= 0
        ? input
        : new ParameterProblem('must be a whole number of nanoseconds');
    },
    format: formatDurationNs,
  };
}

/** A parameter whose value is a 32-bit integer, or the literal `word`. */
export function int32Or<const W extends string>(word: W): ParameterKind<number | W> {
  const number = int32();
  return {
    name: `int32 | ${word}`,
    parse: (input) => (input === word ? word : number.parse(input)),
    accept: (input) => (input === word ? word : number.accept(input as number)),
    format: String,
  };
}

/** The kind of a parameter that is either the literal `word`, or a driver-assigned id of at least `min`. */
export function idOr<const W extends string>(word: W, min: number): ParameterKind<number | W> {
  const accept = (input: number | W) => {
    if (input === word) {
      return word;
    }
    return Number.isSafeInteger(input) && (input as number) >= min
      ? input
      : new ParameterProblem(`must be a number of at least ${min} or '${word}'`);
  };
  return {
    name: `id | ${word}`,
    parse: (input) => accept(input === word ? word : (parseInteger(input) as never)),
    accept,
    format: String,
  };
}

/** A session id, or `tag:N` for the session id of the publication with tag N. */
export type SessionIdValue = number | `tag:${bigint}`;

export function sessionId(): ParameterKind<SessionIdValue, SessionIdValue | string> {
  const number = int32();
  const tag = int64();
  const parse = (input: string): SessionIdValue | ParameterProblem => {
    if (!input.startsWith('tag:')) {
      return number.parse(input);
    }
    const value = tag.parse(input.slice(4));
    return value instanceof ParameterProblem ? value : `tag:${value}`;
  };
  return {
    name: 'int32 | tag:<int64>',
    parse,
    accept: (input) => (typeof input === 'string' ? parse(input) : number.accept(input)),
    format: String,
  };
}

/**
 * Parses an integer. A number that is too large to be exact is rounded, and the caller's bounds check then rejects it.
 *
 * @returns NaN unless the text is an integer.
 */
function parseInteger(input: string): number {
  const value = INTEGER_PATTERN.test(input) ? Number(input) : Number.NaN;
  return value === 0 ? 0 : value; // turns -0 into 0
}

// The error for a channel URI that can't be used.

const MAX_URI_LENGTH_IN_ERROR = 256;

/** An INVALID_URI error: the problem, then the URI. Long URIs are truncated. */
export function invalidUri(uri: string, problem: MessageText, cause?: unknown): AeronError {
  const quoted = uri.length > MAX_URI_LENGTH_IN_ERROR ? `${uri.slice(0, MAX_URI_LENGTH_IN_ERROR)}…` : uri;
  return new AeronError('INVALID_URI', withFields`${problem}: channel=${quoted}`, cause === undefined ? {} : { cause });
}
