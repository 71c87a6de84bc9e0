// SPDX-License-Identifier: Apache-2.0
/**
 * Bounds the cost of validating a caller's input. For a log entry, the bounds are deterministic counts, so all members
 * reject the same inputs, even during a replay. Before an input is written to the log, only one member validates it, so
 * a timeout can apply too.
 */
import { AeronError, withFields } from '@aeron/base/internal';
import { MAX_DEPTH } from '../wire/frozen-copier.ts';
import { valueCountOf } from '../wire/value-counts.ts';
import { isSmall, type Schema, validate } from './shape.ts';
import { isRecord } from './stored-values.ts';

/** The limit on a schema's property reads is the lower of 1000 per value in the input and 20 × `maxInputValues`. */
const READS_PER_VALUE = 1000;
const READS_PER_ALLOWED_VALUE = 20;

/** The validation timeout is a base time, plus extra time for each value and each byte of the input. */
const BASE_TIMEOUT_MS = 100;
const VALUES_PER_MS = 32;
const BYTES_PER_MS = 1024;

/**
 * V8 keeps a byte array of up to this length in the heap, until its ArrayBuffer is accessed. So copying such an array
 * is cheaper than sharing its memory.
 */
const MAX_INLINE_LENGTH = 64;

/** The platform function that interrupts a schema validation after a timeout. */
export interface Interrupter {
  runWithTimeout<Result>(limitMs: number, run: () => Result): { readonly result: Result } | undefined;
}

/** A placeholder for an input that has too many values to be decoded. */
export const UNDECODED_INPUT = Symbol('an input with too many values');

/** Checks an input's size before any permission or schema runs. @returns the problem, if any. */
export function inputSizeProblem(input: unknown, maxInputValues: number): string | undefined {
  return input === UNDECODED_INPUT || valueCountOf(input, maxInputValues, MAX_DEPTH) > maxInputValues
    ? `invalid input: too many values, or nested too deeply: maxInputValues=${maxInputValues} maxDepth=${MAX_DEPTH}`
    : undefined;
}

/** Whether `runWithTimeout` limits the time for this input. */
export function hasValidationTimeout(input: unknown): boolean {
  return !isSmall(input, MAX_DEPTH);
}

/**
 * Runs the schema for an input. If the input is large, the schema gets a timeout that grows with the input's size.
 * Never call it for an entry of the log, because the members would diverge.
 *
 * @param input a value without an `inputSizeProblem`.
 * @param run may be interrupted, and may run more than once.
 * @throws AeronError INVALID_ARGUMENT on timeout.
 */
export function runWithTimeout<Result>(host: Interrupter, input: unknown, run: () => Result): Result {
  if (!hasValidationTimeout(input)) {
    return run();
  }
  const size = valueCountOf(input, Number.POSITIVE_INFINITY, MAX_DEPTH, VALUES_PER_MS / BYTES_PER_MS);
  const limitMs = Math.ceil(BASE_TIMEOUT_MS + size / VALUES_PER_MS);
  const completion = host.runWithTimeout(limitMs, run);
  if (completion === undefined) {
    throw new AeronError(
      'INVALID_ARGUMENT',
      withFields`invalid input: schema validation took too long: limitMs=${limitMs}`,
    );
  }
  return completion.result;
}

/**
 * Does a trial run of a schema on a copy of the input. The copy counts the schema's reads, and throws when they exceed
 * the limit. Limiting the number of values is not enough: a schema may report hundreds of missing fields for each
 * object, and a recursive union may double its work at each level.
 *
 * @param input a value without an `inputSizeProblem`.
 * @returns whether the schema may have changed the input. That is possible because the copy shares the memory of large
 *   byte arrays. Copying those would cost far more than comparing them with the original afterwards.
 * @throws AeronError INVALID_ARGUMENT if the schema reads too much, or finds an issue.
 */
export function requireBoundedValidation(schema: Schema, input: unknown, maxInputValues: number): boolean {
  if (typeof input !== 'object' || isSmall(input)) {
    return false;
  }
  const valueCount = valueCountOf(input, maxInputValues, MAX_DEPTH);
  const maxReads = Math.min(READS_PER_VALUE * valueCount, READS_PER_ALLOWED_VALUE * Math.max(maxInputValues, 1000));
  // Also limit the reads per field, because a union keeps an issue for each failed option, which costs memory.
  const maxFieldReads = READS_PER_VALUE + valueCount;
  let readCount = 0;
  const onReads: OnReads = (count, fieldReadCount = 0) => {
    readCount += fieldReadCount > maxFieldReads ? Number.POSITIVE_INFINITY : count;
    if (readCount > maxReads) {
      const details = withFields`values=${valueCount} maxReads=${maxReads} maxFieldReads=${maxFieldReads} maxInputValues=${maxInputValues}`;
      throw new AeronError(
        'INVALID_ARGUMENT',
        withFields`invalid input: schema validation needed too many property reads: ${details}`,
      );
    }
  };
  usedByteCounterCount = 0;
  try {
    validate(schema, readCountingCopyOf(input, onReads), 'input', false);
  } catch (error) {
    onReads(0);
    // Ignore other errors, because the proxies may have caused them: `structuredClone`, for example, rejects a proxy.
    // The real validation runs later and decides.
    if (error instanceof AeronError) {
      throw error;
    }
  }
  onReads(0); // check the limit again, because the schema may have caught the limit error
  return usedByteCounterCount > 0;
}

/** @param fieldReadCount how often the field that is being read has been read in total. */
type OnReads = (count: number, fieldReadCount?: number) => void;

/** Counts the reads of one array or object. */
class ReadCounter implements ProxyHandler<object> {
  readonly #onReads: OnReads;
  readonly #counts = new Map<string | symbol, number>();

  constructor(onReads: OnReads) {
    this.#onReads = onReads;
  }

  get(target: object, name: string | symbol): unknown {
    // Exempt an array's `length` from the per-field limit, because a loop reads it for each item.
    const count = name === 'length' && Array.isArray(target) ? 0 : (this.#counts.get(name) ?? 0) + 1;
    this.#counts.set(name, count);
    this.#onReads(1, count);
    return Reflect.get(target, name);
  }

  has(target: object, name: string | symbol): boolean {
    this.#onReads(1);
    return name in target;
  }

  getOwnPropertyDescriptor(target: object, name: string | symbol): PropertyDescriptor | undefined {
    this.#onReads(1);
    return Reflect.getOwnPropertyDescriptor(target, name);
  }
}

/** Returns a deep copy of the value that counts reads. Dates are copied too, because the schema may change them. */
function readCountingCopyOf(value: unknown, onReads: OnReads): unknown {
  if (Array.isArray(value)) {
    return new Proxy(
      value.map((item) => readCountingCopyOf(item, onReads)),
      new ReadCounter(onReads),
    );
  }
  if (value instanceof Uint8Array) {
    return nextByteCounter().proxyFor(value, onReads);
  }
  if (!isRecord(value)) {
    return value instanceof Date ? new Date(value) : value;
  }
  const copy = { ...value };
  for (const name of Object.keys(copy)) {
    copy[name] = readCountingCopyOf(copy[name], onReads);
  }
  return new Proxy(copy, new ReadCounter(onReads));
}

/**
 * Counts the reads of one byte array, because a schema for objects treats each byte as a field. Node's functions would
 * not accept a proxy as a byte array, so the schema gets a real byte array whose prototype is a proxy. A `for … in`
 * loop requests that prototype's keys before the first iteration, and all bytes are counted at that point.
 */
class ByteCounter implements ProxyHandler<object> {
  readonly #Bytes = class extends Uint8Array {};
  #length = 0;
  #onReads: OnReads | undefined;

  constructor() {
    const { prototype } = this.#Bytes;
    Reflect.deleteProperty(prototype, 'constructor'); // so that `subarray` and the like return plain arrays
    Object.setPrototypeOf(prototype, new Proxy(Object.create(Uint8Array.prototype), this));
  }

  proxyFor(bytes: Uint8Array, onReads: OnReads): Uint8Array {
    this.#length = bytes.length;
    this.#onReads = onReads;
    const { length } = bytes;
    return length <= MAX_INLINE_LENGTH
      ? new this.#Bytes(bytes)
      : new this.#Bytes(bytes.buffer as ArrayBuffer, bytes.byteOffset, length);
  }

  ownKeys(): string[] {
    this.#onReads?.(this.#length);
    return [];
  }
}

/**
 * A pool of `ByteCounter` objects. Creating one per call is costly: each has its own prototype, which V8's hidden
 * classes keep alive in the old generation.
 */
const byteCounters: ByteCounter[] = [];
const MAX_POOLED_BYTE_COUNTERS = 256;
let usedByteCounterCount = 0;

function nextByteCounter(): ByteCounter {
  const counter = byteCounters[usedByteCounterCount] ?? new ByteCounter();
  if (usedByteCounterCount < MAX_POOLED_BYTE_COUNTERS) {
    byteCounters[usedByteCounterCount++] = counter;
  }
  return counter;
}
