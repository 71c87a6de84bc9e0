// SPDX-License-Identifier: Apache-2.0
/**
 * Converts plain data to JSON and back. A type that JSON lacks is written as an object with one tag field, such as `{
 * "$bigint": "12" }`. If a user's object has that shape, its field name is escaped with another `$`, so that every
 * value survives a round trip. See docs/internals/typed-services.md#the-gateway.
 */
import { isDate } from 'node:util/types';
import { isAeronError } from '@aeron/core';
import {
  errorMessageOf,
  MAX_DECODED_DEPTH,
  parseExactJson,
  SLOTS_PER_VALUE,
  slotCountOf,
} from '@aeron/service-protocol/internal';
import { rejection } from '../access/rejection.ts';

/** The maximum number of values in a JSON document. More would not fit into a message. */
const MAX_VALUE_COUNT = 65_536;
/** The maximum heap overhead per parsed value. */
const VALUE_HEAP_BYTES = 128;
const [OPEN_BRACE, OPEN_BRACKET, CLOSE_BRACE, CLOSE_BRACKET, COMMA, COLON, QUOTE, BACKSLASH] = Buffer.from('{[}],:"\\');
const [SPACE, DIGIT_9] = [0x20, 0x39];
const MAX_INDEX_DIGITS = 6;
const TAG_PATTERN = /^\$+(bytes|bigint|date|number)$/;
const decoder = new TextDecoder('utf-8', { fatal: true });

/** The parser for each tag. A parser returns undefined for a malformed string. */
const PARSERS_BY_TAG: Readonly<Record<string, (text: string) => unknown>> = {
  $bytes: (text) => (/^[A-Za-z\d+/]*={0,2}$/.test(text) ? Buffer.from(text, 'base64') : undefined),
  $bigint: (text) => (/^-?\d{1,1000}$/.test(text) ? BigInt(text) : undefined),
  $date: parseTime,
  $number: (text) => (/^(NaN|-?Infinity)$/.test(text) ? Number(text) : undefined),
};

/** Parses an ISO 8601 time. A time zone is required, so that the result does not depend on the gateway's host. */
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
 * Estimates the heap bytes that a JSON text would take once parsed, without parsing it. The text may be malformed.
 *
 * @param maxInputValues the service's limit on the number of values, if the text is the input of one of its calls. This
 *   function allows twice as many, because a tagged value counts as two JSON values. The service checks the exact
 *   number.
 * @throws CallError INVALID_INPUT as soon as the text has too many values, or is nested too deeply.
 */
export function estimateParsedHeapBytes(bytes: Buffer, maxInputValues = MAX_VALUE_COUNT): number {
  /** A stack with one entry per unclosed array or object: its property names that are integers. */
  const names: string[][] = [];
  let [count, slotCount, stringStart] = [1, 0, 0];
  let isAfterOpeningBracket = false;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    if (byte <= SPACE) {
      continue;
    }
    const isClosing = byte === CLOSE_BRACE || byte === CLOSE_BRACKET;
    count += byte === COMMA || (isAfterOpeningBracket && !isClosing) ? 1 : 0;
    isAfterOpeningBracket = byte === OPEN_BRACE || byte === OPEN_BRACKET;
    if (isAfterOpeningBracket) {
      names.push([]);
    } else if (isClosing) {
      slotCount += slotCountOf(names.pop() ?? []);
    } else if (byte === QUOTE) {
      stringStart = at + 1;
      at = stringEndOf(bytes, stringStart);
    } else if (byte === COLON) {
      addIntegerName(names.at(-1), digitsAt(bytes, stringStart), count);
    }
    checkValueLimits(count, slotCount, names.length, maxInputValues);
  }
  return VALUE_HEAP_BYTES * Math.ceil(count + slotCount / SLOTS_PER_VALUE);
}

/** Records an integer property name. Keeps at most `valueCount` names: only malformed JSON can have more. */
function addIntegerName(names: string[] | undefined, digits: string, valueCount: number): void {
  if (digits !== '' && names !== undefined && names.length < valueCount) {
    names.push(digits);
  }
}

function checkValueLimits(count: number, slotCount: number, depth: number, maxInputValues: number): void {
  if (count > 2 * maxInputValues) {
    throw rejection('INVALID_INPUT', `the body has too many values: maxInputValues=${maxInputValues}`);
  }
  if (count + slotCount / SLOTS_PER_VALUE > MAX_VALUE_COUNT) {
    const note =
      slotCount > 0
        ? '. A property with an integer name can count as a hundred values, because it uses more memory'
        : '';
    throw rejection('INVALID_INPUT', `the body has too many values: maxValues=${MAX_VALUE_COUNT}${note}`);
  }
  if (depth > MAX_DECODED_DEPTH) {
    throw rejection('INVALID_INPUT', `the body is nested too deeply: maxDepth=${MAX_DECODED_DEPTH}`);
  }
}

/** @returns the position of the quote that ends a string. */
function stringEndOf(bytes: Buffer, start: number): number {
  let at = start;
  while (at < bytes.length && bytes[at] !== QUOTE) {
    at += bytes[at] === BACKSLASH ? 2 : 1;
  }
  return at;
}

/** Returns the JSON string at `start` if it is a short integer, otherwise ''. Digits may be escaped as `\u003N`. */
function digitsAt(bytes: Buffer, start: number): string {
  let digits = '';
  for (let at = start; bytes[at] !== QUOTE; at++) {
    at += bytes[at] === BACKSLASH ? '\\u003'.length : 0;
    const byte = bytes[at];
    if (byte === undefined || byte > DIGIT_9 || digits.length === MAX_INDEX_DIGITS) {
      return '';
    }
    digits += String.fromCharCode(byte);
  }
  return digits;
}

/** @throws CallError INVALID_INPUT. */
export function parseJson(bytes: Uint8Array, what = 'the body'): unknown {
  try {
    return fromJson(parseExactJson(decoder.decode(bytes)), 0);
  } catch (error) {
    const problem = errorMessageOf(error);
    throw rejection(
      'INVALID_INPUT',
      isAeronError(error)
        ? `${what} is rejected: ${problem}. Send a large integer as {"$bigint": "DIGITS"}, or as a string`
        : `${what} is not valid JSON: ${problem}`,
    );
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
  const parsed = typeof item === 'string' ? PARSERS_BY_TAG[tag]?.(item) : undefined;
  if (parsed === undefined) {
    throw new RangeError(
      `a tagged JSON value is malformed: ${tag}=${typeof item === 'string' ? item.slice(0, 40) : typeof item}`,
    );
  }
  return parsed;
}

function tagOf(value: object): string | undefined {
  const [first = '', second] = Array.isArray(value) ? [] : Object.keys(value);
  return second === undefined && TAG_PATTERN.test(first) ? first : undefined;
}

function mapItems(value: object, depth: number, map: (item: unknown, depth: number) => unknown): unknown {
  checkNestingDepth(depth);
  return Array.isArray(value)
    ? value.map((item) => map(item, depth + 1))
    : Object.fromEntries(Object.entries(value).map(([name, item]) => [name, map(item, depth + 1)]));
}

export function checkNestingDepth(depth: number): void {
  if (depth >= MAX_DECODED_DEPTH) {
    throw new RangeError(`the value is nested too deeply: maxDepth=${MAX_DECODED_DEPTH}`);
  }
}

/** Whether the name is a type tag, such as `$bigint`. */
export function isTag(name: string): boolean {
  return TAG_PATTERN.test(name);
}
