// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds what the input of a caller can make a schema spend. No timer can interrupt a schema, and no member survives a
 * full heap. The bounds are counts, so all members refuse the same inputs, also at a replay.
 */
import { AeronError } from '@aeron/base/internal';
import { MAX_DEPTH } from '../wire/frozen-copier.ts';
import { valueCountOf } from '../wire/value-counts.ts';
import { isSmall, type Schema, validate } from './shape.ts';
import { isRecord } from './stored-values.ts';

/** How often a schema may read an input: for each value that it has, and for each value that the limit allows. */
const READS_PER_VALUE = 1000;
const READS_PER_ALLOWED_VALUE = 20;

/** Takes the place of an input that has too many values to be decoded. */
export const UNDECODED_INPUT = Symbol('an input with too many values');

/** @returns why an input is refused before any permission or schema runs. */
export function inputSizeProblem(input: unknown, maxInputValues: number): string | undefined {
  return input === UNDECODED_INPUT || valueCountOf(input, maxInputValues, MAX_DEPTH) > maxInputValues
    ? `invalid input: it has too many values, or is nested too deeply: maxInputValues=${maxInputValues} maxDepth=${MAX_DEPTH}`
    : undefined;
}

/**
 * Tries a schema on a copy of the input that counts its reads, and that throws when they exceed the limit. The number
 * of values alone is no bound: a schema may report hundreds of missing fields for each object, and a recursive union
 * may double its work at each level.
 *
 * @param input a value without an `inputSizeProblem`.
 * @throws AeronError INVALID_ARGUMENT if the schema reads too much, or finds an issue.
 */
export function requireBoundedValidation(schema: Schema, input: unknown, maxInputValues: number): void {
  if (isSmall(input)) {
    return;
  }
  const valueCount = valueCountOf(input, maxInputValues, MAX_DEPTH);
  const maxReads = Math.min(READS_PER_VALUE * valueCount, READS_PER_ALLOWED_VALUE * Math.max(maxInputValues, 1000));
  let readCount = 0;
  const counted = <Result>(result: Result, count = 1): Result => {
    readCount += count;
    if (readCount > maxReads) {
      const details = `values=${valueCount} maxReads=${maxReads} maxInputValues=${maxInputValues}`;
      throw new AeronError('INVALID_ARGUMENT', `invalid input: its schema needs too many reads for it: ${details}`);
    }
    return result;
  };
  const traps: ProxyHandler<object> = {
    get: (target, name) => counted(Reflect.get(target, name)),
    has: (target, name) => counted(name in target),
    getOwnPropertyDescriptor: (target, name) => counted(Reflect.getOwnPropertyDescriptor(target, name)),
  };
  try {
    validate(schema, proxyOf(input, traps), 'input', false);
  } catch (error) {
    counted(undefined, 0);
    // The proxies may have caused any other error, for example in `structuredClone`. The real validation decides then.
    if (error instanceof AeronError) {
      throw error;
    }
  }
  counted(undefined, 0); // the schema may have caught the error
}

function proxyOf(value: unknown, traps: ProxyHandler<object>): unknown {
  if (Array.isArray(value)) {
    return new Proxy(
      value.map((item) => proxyOf(item, traps)),
      traps,
    );
  }
  if (!isRecord(value)) {
    // Bytes and dates are copied, because the schema may change them.
    return value instanceof Uint8Array ? new Uint8Array(value) : value instanceof Date ? new Date(value) : value;
  }
  const copy = { ...value };
  for (const name of Object.keys(copy)) {
    copy[name] = proxyOf(copy[name], traps);
  }
  return new Proxy(copy, traps);
}
