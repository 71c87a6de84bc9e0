// SPDX-License-Identifier: Apache-2.0
/**
 * Converts plain data to JSON and back. A value of a type that JSON lacks is written as an object with one field, such
 * as `{ "$bigint": "12" }`. If a user's object looks like that, its field gets an additional `$`, so every value comes
 * back unchanged. See ADR 285.
 */
import { isDate } from 'node:util/types';
import { messageOf } from '@aeron/services/internal';
import { refusal } from '../access/refusal.ts';

/** The limit for nesting. It is deeper than any stored value, and far less than the stack allows. */
const MAX_DEPTH = 80;
/** What an empty object or array takes on the heap. */
const OBJECT_LENGTH = 64;
const [OPEN_BRACE, OPEN_BRACKET] = Buffer.from('{[');
const TAG = /^\$+(bytes|bigint|date|number)$/;
const decoder = new TextDecoder('utf-8', { fatal: true });

/** The parser for each tag. A parser returns undefined for a malformed text. */
const PARSERS: Readonly<Record<string, (text: string) => unknown>> = {
  $bytes: (text) => (/^[A-Za-z\d+/]*={0,2}$/.test(text) ? Buffer.from(text, 'base64') : undefined),
  $bigint: (text) => (/^-?\d{1,1000}$/.test(text) ? BigInt(text) : undefined),
  $date: parseTime,
  $number: (text) => (/^(NaN|-?Infinity)$/.test(text) ? Number(text) : undefined),
};

/** Parses a time in ISO 8601. It must have a time zone, or its meaning would depend on the gateway that receives it. */
export function parseTime(text: string): Date | undefined {
  const isTime = /^([+-]\d\d)?\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d)$/.test(text) && !Number.isNaN(Date.parse(text));
  return isTime ? new Date(text) : undefined;
}

/**
 * Converts a value for JSON.
 *
 * @returns a value that `JSON.stringify` can write without losing anything.
 * @throws if the value is nested too deeply, or has an invalid date.
 */
export function toJson(value: unknown, depth = 0): unknown {
  if (typeof value === 'bigint') {
    return { $bigint: String(value) };
  }
  if (typeof value !== 'object' || value === null) {
    return typeof value === 'number' && !Number.isFinite(value) ? { $number: String(value) } : value;
  }
  if (value instanceof Uint8Array) {
    return { $bytes: Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64') };
  }
  if (isDate(value)) {
    return { $date: value.toISOString() };
  }
  const tag = tagOf(value);
  return mapItems(tag === undefined ? value : { [`$${tag}`]: Reflect.get(value, tag) }, depth, toJson);
}

/**
 * Estimates the memory that the objects and arrays of a JSON text take after parsing. That can be twenty times the
 * length of the text.
 */
export function objectsLengthOf(bytes: Uint8Array): number {
  let length = 0;
  for (const byte of bytes) {
    length += byte === OPEN_BRACE || byte === OPEN_BRACKET ? OBJECT_LENGTH : 0;
  }
  return length;
}

/** @throws CallError INVALID_INPUT. */
export function parseJson(bytes: Uint8Array, what = 'the body'): unknown {
  try {
    return fromJson(JSON.parse(decoder.decode(bytes)), 0);
  } catch (error) {
    throw refusal('INVALID_INPUT', `${what} is not valid JSON: ${messageOf(error)}`);
  }
}

function fromJson(value: unknown, depth: number): unknown {
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  const tag = tagOf(value);
  if (tag === undefined) {
    return mapItems(value, depth, fromJson);
  }
  const item: unknown = Reflect.get(value, tag);
  if (tag.startsWith('$$')) {
    return mapItems({ [tag.slice(1)]: item }, depth, fromJson);
  }
  const parsed = typeof item === 'string' ? PARSERS[tag]?.(item) : undefined;
  if (parsed === undefined) {
    throw new RangeError(
      `a tagged value is malformed: ${tag}=${typeof item === 'string' ? item.slice(0, 40) : typeof item}`,
    );
  }
  return parsed;
}

function tagOf(value: object): string | undefined {
  const [first = '', second] = Array.isArray(value) ? [] : Object.keys(value);
  return second === undefined && TAG.test(first) ? first : undefined;
}

function mapItems(value: object, depth: number, map: (item: unknown, depth: number) => unknown): unknown {
  requireDepth(depth);
  return Array.isArray(value)
    ? value.map((item) => map(item, depth + 1))
    : Object.fromEntries(Object.entries(value).map(([name, item]) => [name, map(item, depth + 1)]));
}

export function requireDepth(depth: number): void {
  if (depth >= MAX_DEPTH) {
    throw new RangeError(`the value is nested too deeply: maxDepth=${MAX_DEPTH}`);
  }
}

/** Whether an object with only this field stands for a type that JSON lacks. */
export function isTag(name: string): boolean {
  return TAG.test(name);
}
