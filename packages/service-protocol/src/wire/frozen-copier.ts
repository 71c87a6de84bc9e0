// SPDX-License-Identifier: Apache-2.0
/**
 * Makes frozen copies of plain data. It accepts only values that stay the same when they are encoded and decoded.
 * Otherwise a member that loads a snapshot would differ from a member that has applied the log.
 */

import { AeronError, fnv1a, type MessageText, mixHashString, mixHashWord, withFields } from '@aeron/base/internal';
import { BYTES } from './bytes.ts';

export const MAX_DEPTH = 64;
/** The maximum length of a value's header in MessagePack. */
const HEADER_LENGTH = 9;
export const MAX_BIGINT_DIGITS = 1000;
/** Matches strings that do not survive encoding: those with a leading byte order mark or a lone surrogate. */
const LOSSY_STRING = /^\ufeff|\p{Cs}/u;
const BEYOND_LATIN_1 = /[\u0100-\uffff]/;
/**
 * Up to this length, hashing in a loop is faster than the native CRC-32. The native call would also make V8 move a
 * short byte array out of the heap.
 */
const MAX_JS_HASH_LENGTH = 64;
const FIRST_SURROGATE = 0xd800;
/** Type tags that are mixed into the hash, so that 0, an empty string and an empty object hash differently. */
const HASH_TYPE_TAGS = {
  text: 1,
  integer: 2,
  float: 3,
  boolean: 4,
  bigint: 5,
  null: 6,
  array: 7,
  bytes: 8,
  record: 9,
  date: 10,
};
const float = new DataView(new ArrayBuffer(8));
/** Interns recent short strings by hash, so that rows share one copy of a name or a status. */
const internedStrings = Array<string>(16_384).fill('');
/** The hash last seen in each slot. Most strings occur only once, and comparing or storing those would be slow. */
const seenHashes = new Int32Array(internedStrings.length);
const MAX_INTERNED_LENGTH = 64;

/** V8's memory overhead per value, in bytes. `heap.slow.test.ts` compares the estimates with the real heap. */
const HEAP_OVERHEAD = {
  text: 24,
  number: 16,
  array: 48,
  item: 8,
  record: 56,
  /** An average. A property costs one slot if other rows use the same name, but a new V8 hidden class if not. */
  property: 40,
  bytes: 256,
  date: 112,
} as const;
/** The minimum length at which V8 stores a substring as a slice, which keeps the whole original string alive. */
const MIN_SLICE_LENGTH = 13;
/** V8 stores integer-named properties in an array, unless that leaves a gap of at least this many elements. */
const MAX_INDEX_GAP = 1024;
const [DIGIT_0, DIGIT_9] = [0x30, 0x39];

/** Avoids `instanceof`, because each VM context of a test runner has its own Date class. */
export function isDate(value: unknown): value is Date {
  return Object.prototype.toString.call(value) === '[object Date]';
}

/** Estimates the capacity of V8's array for an object's integer-named properties, after `name` is added. */
export function indexCapacityAfter(capacity: number, name: string): number {
  const first = name.charCodeAt(0);
  const gap = first >= DIGIT_0 && first <= DIGIT_9 ? Number(name) - capacity : -1;
  return gap >= 0 && gap < MAX_INDEX_GAP ? Math.floor(1.5 * (capacity + gap)) + 18 : capacity;
}

function intern(text: string, hash: number, isDetached: boolean): string {
  const slot = hash & (internedStrings.length - 1);
  const isRepeated = seenHashes[slot] === hash;
  if (isRepeated && internedStrings[slot] === text) {
    return internedStrings[slot] as string;
  }
  const stored = isDetached || text.length < MIN_SLICE_LENGTH ? text : detachString(text);
  seenHashes[slot] = hash;
  if (isRepeated) {
    internedStrings[slot] = stored;
  }
  return stored;
}

/** Returns an equal string that does not keep a larger string alive, as a substring can. */
function detachString(text: string): string {
  return [text.slice(0, 1), text.slice(1)].join('');
}

/**
 * What a copy is for. The copier does only the work that the purpose needs.
 * - `state`: the copy is stored, has a hash, and shares nothing with the original. If it contains bytes or a date, its
 *   outermost object is left unfrozen. The unfrozen object signals that the value must be copied again before a handler
 *   gets it.
 * - `loaded`: like `state`, but without a hash. The value was just decoded, so only its bytes and dates are copied.
 * - `handler`: user code gets the copy, so it is frozen and has its own bytes and dates.
 * - `result`: the copy has a hash. It is encoded or dropped before other code runs, so it shares the original's bytes.
 * - `request`: like `result`, but without a hash.
 */
type CopyPurpose = 'state' | 'loaded' | 'handler' | 'result' | 'request';

/** Updates a CRC-32. It is injected because browsers have no CRC-32 function, and only members compute hashes. */
type ContinueCrc32 = (checksum: number, data: Uint8Array | string) => number;

/** Copies values for one purpose. The public fields describe the value that was copied last. */
export class FrozenCopier {
  /** An upper bound for the value's encoded length, in bytes. */
  length = 0;
  /** The estimated heap size of the copy. The estimate is identical on all members. */
  heapBytes = 0;
  /** The value's hash, independent of property order. Only `state` and `result` copies hash long strings and bytes. */
  hash = 0;
  /** Whether the value contains bytes or dates, which cannot be frozen. If so, user code must get a fresh copy. */
  isMutable = false;
  #maxLength = 0;
  #valueDescription = '';
  readonly #isStored: boolean;
  readonly #isInPlace: boolean;
  /** Undefined if the purpose needs no hash. */
  readonly #continueCrc32: ContinueCrc32 | undefined;
  readonly #isTransient: boolean;

  constructor(purpose: 'loaded' | 'handler' | 'request');
  constructor(purpose: 'state' | 'result', continueCrc32: ContinueCrc32);
  constructor(purpose: CopyPurpose, continueCrc32?: ContinueCrc32) {
    this.#isStored = purpose === 'state' || purpose === 'loaded';
    this.#isInPlace = purpose === 'loaded';
    this.#continueCrc32 = continueCrc32;
    this.#isTransient = purpose === 'result' || purpose === 'request';
  }

  /**
   * Returns a deep copy. Undefined properties are omitted, and -0 becomes 0.
   *
   * @param what names the value in errors.
   * @throws AeronError INVALID_ARGUMENT.
   */
  copy<Value>(value: Value, what: string, maxLength: number): Value {
    this.length = 0;
    this.heapBytes = 0;
    this.hash = 0;
    this.isMutable = false;
    this.#maxLength = maxLength;
    this.#valueDescription = what;
    return value === undefined ? value : (this.#copyValue(value, 0) as Value);
  }

  #copyValue(value: unknown, depth: number): unknown {
    this.length += HEADER_LENGTH; // `#addLength`, inlined because this runs for each value
    if (this.length > this.#maxLength) {
      throw this.#tooLargeError();
    }
    switch (typeof value) {
      case 'string':
        this.#measureAndHashString(value);
        if (!this.#isStored) {
          return value;
        }
        if (value.length <= MAX_INTERNED_LENGTH) {
          return intern(value, this.hash, this.#isInPlace);
        }
        return this.#isInPlace ? value : detachString(value);
      case 'number':
        return this.#copyNumber(value);
      case 'boolean':
        this.hash = mixHashWord(this.hash + HASH_TYPE_TAGS.boolean, Number(value));
        return value;
      case 'bigint':
        if (this.#measureAndHashString(value.toString()).length > MAX_BIGINT_DIGITS) {
          throw this.#invalidValueError(withFields`a bigint is too long: maxDigits=${MAX_BIGINT_DIGITS}`);
        }
        this.hash = mixHashWord(this.hash, HASH_TYPE_TAGS.bigint);
        return value;
      case 'object':
        if (depth === MAX_DEPTH) {
          throw this.#invalidValueError(withFields`it is nested too deeply, or is circular: maxDepth=${MAX_DEPTH}`);
        }
        return this.#copyObject(value, depth + 1);
      default:
        throw this.#notPlainDataError(typeof value);
    }
  }

  #copyObject(value: object | null, depth: number): unknown {
    if (value === null) {
      this.hash = mixHashWord(this.hash, HASH_TYPE_TAGS.null);
      return null;
    }
    if (Array.isArray(value)) {
      const copy: unknown[] = this.#isInPlace ? value : [];
      this.heapBytes += HEAP_OVERHEAD.array + HEAP_OVERHEAD.item * value.length;
      this.hash = mixHashWord(this.hash + HASH_TYPE_TAGS.array, value.length);
      for (let i = 0; i < value.length; i++) {
        copy[i] = this.#copyValue(value[i], depth);
      }
      // A growing array has room for 16 more items. `slice` drops it, so that a stored array wastes no memory.
      return this.#freezeIfNeeded(this.#isStored && !this.#isInPlace ? copy.slice() : copy, depth);
    }
    if (value instanceof Uint8Array) {
      this.#addLength(value.length);
      this.isMutable = true;
      this.heapBytes += HEAP_OVERHEAD.bytes + value.length;
      if (this.#continueCrc32 !== undefined) {
        const hashOfBytes = value.length > MAX_JS_HASH_LENGTH ? this.#continueCrc32(0, value) : fnv1a(0, value);
        this.hash = mixHashWord(mixHashWord(this.hash + HASH_TYPE_TAGS.bytes, value.length), hashOfBytes);
      }
      return this.#isTransient ? value : new Uint8Array(value);
    }
    // Comparing with Object.prototype is not enough: each VM context of a test runner has its own Object.prototype.
    const prototype = Object.getPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null && Object.getPrototypeOf(prototype) !== null) {
      if (!isDate(value)) {
        throw this.#notPlainDataError(value.constructor?.name);
      }
      return this.#copyDate(value.getTime());
    }
    return this.#copyPlainObject(value as Record<string, unknown>, depth);
  }

  /** Always creates a new Date, because the encoder recognises only the dates of its own VM context. */
  #copyDate(timeMs: number): Date {
    if (Number.isNaN(timeMs)) {
      throw this.#invalidValueError('a Date is invalid');
    }
    this.#addLength(HEADER_LENGTH);
    this.isMutable = true;
    this.heapBytes += HEAP_OVERHEAD.date;
    this.hash = mixHashWord(this.hash, HASH_TYPE_TAGS.date);
    return new Date(this.#copyNumber(timeMs));
  }

  #copyPlainObject(value: Record<string, unknown>, depth: number): unknown {
    const copy: Record<string, unknown> = this.#isInPlace ? value : {};
    const outerHash = this.hash;
    let propertyHashSum = 0;
    let indexCapacity = 0;
    for (const key of Object.keys(value)) {
      const item = value[key];
      if (key === '__proto__') {
        throw this.#invalidValueError('a property is named __proto__');
      }
      if (item !== undefined) {
        this.hash = 0;
        this.#addLength(HEADER_LENGTH);
        this.#measureAndHashString(key);
        this.heapBytes += HEAP_OVERHEAD.property - HEAP_OVERHEAD.text;
        const first = key.charCodeAt(0);
        if (first <= DIGIT_9) {
          indexCapacity = indexCapacityAfter(indexCapacity, key);
        }
        copy[key] = this.#copyValue(item, depth);
        propertyHashSum = (propertyHashSum + this.hash) | 0;
      }
    }
    this.hash = mixHashWord(outerHash + HASH_TYPE_TAGS.record, propertyHashSum);
    this.heapBytes += HEAP_OVERHEAD.record + HEAP_OVERHEAD.item * indexCapacity;
    return this.#freezeIfNeeded(copy, depth);
  }

  #freezeIfNeeded(copy: object, depth: number): unknown {
    return this.#isTransient || (this.#isStored && this.isMutable && depth === 1) ? copy : Object.freeze(copy);
  }

  #copyNumber(value: number): number {
    if ((value | 0) === value) {
      this.hash = mixHashWord(this.hash + HASH_TYPE_TAGS.integer, value);
      return value | 0;
    }
    this.heapBytes += HEAP_OVERHEAD.number;
    const canonical = Number.isNaN(value) ? Number.NaN : value; // NaN bits differ between CPUs
    float.setFloat64(0, canonical);
    this.hash = mixHashWord(mixHashWord(this.hash + HASH_TYPE_TAGS.float, float.getInt32(0)), float.getInt32(4));
    return canonical;
  }

  #measureAndHashString(text: string): string {
    this.#addLength(text.length);
    let hash = this.hash + HASH_TYPE_TAGS.text;
    let charCodeBits = 0;
    if (text.length > MAX_JS_HASH_LENGTH) {
      // Counting the UTF-8 bytes is a much faster test for ASCII than a regular expression.
      charCodeBits = BYTES.byteLength(text) > text.length ? (BEYOND_LATIN_1.test(text) ? 0xffff : 0xff) : 0;
      hash = mixHashWord(hash, text.length);
      hash = this.#continueCrc32 === undefined ? hash : mixHashWord(hash, this.#continueCrc32(0, text));
    } else {
      hash = mixHashString(hash, text);
      for (let i = 0; i < text.length; i++) {
        charCodeBits |= text.charCodeAt(i);
      }
    }
    this.hash = hash;
    this.heapBytes += HEAP_OVERHEAD.text + (charCodeBits > 0xff ? 2 : 1) * text.length;
    if (charCodeBits > 0x7f) {
      this.#addLength(2 * text.length);
    }
    if (charCodeBits >= FIRST_SURROGATE && LOSSY_STRING.test(text)) {
      throw this.#invalidValueError('a string has a lone surrogate, or starts with a byte order mark');
    }
    return text;
  }

  #addLength(length: number): void {
    this.length += length;
    if (this.length > this.#maxLength) {
      throw this.#tooLargeError();
    }
  }

  #tooLargeError(): AeronError {
    return this.#invalidValueError(withFields`it is too large: maxLength=${this.#maxLength}`);
  }

  #notPlainDataError(type: string | undefined): AeronError {
    const advice =
      type === 'Promise'
        ? 'a handler must not be async'
        : 'use null, boolean, number, string, bigint, Date, Uint8Array, arrays and plain objects';
    return this.#invalidValueError(withFields`it is not plain data: type=${type}; ${advice}`);
  }

  #invalidValueError(problem: MessageText): AeronError {
    return new AeronError('INVALID_ARGUMENT', withFields`invalid ${this.#valueDescription}: ${problem}`);
  }
}
