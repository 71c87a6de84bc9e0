// SPDX-License-Identifier: Apache-2.0
/**
 * Validators for the values that generated code encodes. Each returns the value to encode, or throws a RangeError that
 * names the field and the value. `owner` is the message, group or composite of the field. `nullValue` represents "no
 * value" on the wire, so it is rejected as a value.
 */
import { encodeUtf8, isAscii } from '@aeron/core/internal-portable';
import type { FixedTextEncoding } from './values.ts';

const MAX_VALUE_TEXT_LENGTH = 60;
/** UTF-8 needs at most this many bytes for each UTF-16 code unit. */
export const MAX_BYTES_PER_CHARACTER = 3;
const NOT_LATIN1 = /[\u0100-\uffff]/;
const ENUM_VALUES_CACHE = new WeakMap<object, ReadonlySet<unknown>>();

/** Throws the error for an invalid value. */
export function throwInvalidField(owner: string, field: string, value: unknown, expected: string): never {
  const text = typeof value === 'string' ? JSON.stringify(value) : String(value);
  const valueText = text.length > MAX_VALUE_TEXT_LENGTH ? `${text.slice(0, MAX_VALUE_TEXT_LENGTH)}…` : text;
  throw new RangeError(`invalid ${owner}.${field}: value=${valueText}, expected ${expected}`);
}

function throwNullValue(owner: string, field: string, value: unknown): never {
  return throwInvalidField(
    owner,
    field,
    value,
    "any other value or undefined, because this value is reserved as the field's null value",
  );
}

/** Validates an integer of up to 32 bits. */
export function checkInteger(
  owner: string,
  field: string,
  value: number,
  min: number,
  max: number,
  nullValue?: number,
): number {
  if (!(Number.isInteger(value) && value >= min && value <= max)) {
    throwInvalidField(owner, field, value, `an integer from ${min} to ${max}`);
  }
  return value === nullValue ? throwNullValue(owner, field, value) : value;
}

/** Validates a 64-bit integer. A number must be a safe integer, because a larger one may have been rounded. */
export function checkInt64(
  owner: string,
  field: string,
  value: number | bigint,
  min: bigint,
  max: bigint,
  nullValue?: bigint,
): number | bigint {
  if (typeof value !== 'bigint' && !Number.isSafeInteger(value)) {
    throwInvalidField(owner, field, value, 'a bigint, or an integer below 2^53');
  }
  // V8 compares a number with a bigint much more slowly than it converts the number.
  const exact = typeof value === 'bigint' ? value : BigInt(value);
  if (exact < min || exact > max) {
    throwInvalidField(owner, field, value, `an integer from ${min} to ${max}`);
  }
  return exact === nullValue ? throwNullValue(owner, field, value) : value;
}

/** Validates a double. NaN is allowed if the schema states no range, or if NaN is the field's null value. */
export function checkDouble(
  owner: string,
  field: string,
  value: number,
  min: number,
  max: number,
  nullValue?: number,
): number {
  const allowsNaN = (min === -Infinity && max === Infinity) || Number.isNaN(nullValue);
  if (typeof value !== 'number' || value < min || value > max || (Number.isNaN(value) && !allowsNaN)) {
    throwInvalidField(owner, field, value, `a number from ${min} to ${max}`);
  }
  return value === nullValue ? throwNullValue(owner, field, value) : value;
}

/** Validates a float. The value must stay finite and in range when it is rounded to 32 bits. */
export function checkFloat(
  owner: string,
  field: string,
  value: number,
  min: number,
  max: number,
  nullValue?: number,
): number {
  if (typeof value !== 'number' || Number.isFinite(value) !== Number.isFinite(Math.fround(value))) {
    throwInvalidField(owner, field, value, 'a number within the range of a 32-bit float');
  }
  const rounded = Math.fround(value);
  // Round `min` and `max` too. Otherwise a value equal to one of them could be written, but not read back.
  const isOutOfRange = rounded < Math.fround(min) || rounded > Math.fround(max);
  return isOutOfRange
    ? checkDouble(owner, field, value, min, max, nullValue)
    : checkDouble(owner, field, rounded, Math.fround(min), Math.fround(max), nullValue);
}

/** Validates a single character. @returns its character code. */
export function checkChar(
  owner: string,
  field: string,
  value: string,
  min: number,
  max: number,
  nullValue?: number,
): number {
  const code = typeof value === 'string' && value.length === 1 ? value.charCodeAt(0) : -1;
  if (code < min || code > max) {
    throwInvalidField(owner, field, value, `one character with a code from ${min} to ${max}`);
  }
  return code === nullValue ? throwNullValue(owner, field, value) : code;
}

/** Validates a boolean. @returns 1 or 0. */
export function checkBoolean(owner: string, field: string, value: boolean): number {
  return typeof value === 'boolean' ? Number(value) : throwInvalidField(owner, field, value, 'true or false');
}

/** Validates that a value belongs to an enumeration. */
export function checkEnum<T>(owner: string, field: string, value: T, enumeration: object): T {
  let values = ENUM_VALUES_CACHE.get(enumeration);
  if (values === undefined) {
    values = new Set(Object.values(enumeration));
    ENUM_VALUES_CACHE.set(enumeration, values);
  }
  return values.has(value) ? value : throwInvalidField(owner, field, value, `one of ${[...values].join(', ')}`);
}

/** Validates that the value of a composite is an object. */
export function checkObject<T>(owner: string, field: string, value: T): T {
  return typeof value === 'object' && value !== null ? value : throwInvalidField(owner, field, value, 'an object');
}

/** Validates that an array or a group has from `min` to `max` elements. */
export function checkElements<T>(
  owner: string,
  field: string,
  value: readonly T[],
  min: number,
  max: number,
): readonly T[] {
  if (!(typeof checkObject(owner, field, value).length === 'number' && value.length >= min && value.length <= max)) {
    throwInvalidField(owner, `${field}.length`, value.length, min === max ? `${min}` : `${min} to ${max}`);
  }
  return value;
}

/** Validates a byte array of at most `maxLength` bytes. */
export function checkBytes(owner: string, field: string, value: Uint8Array, maxLength: number): Uint8Array {
  if (!ArrayBuffer.isView(value) || value.BYTES_PER_ELEMENT !== 1) {
    throwInvalidField(owner, field, value, 'a Uint8Array');
  }
  return value.length > maxLength
    ? throwInvalidField(owner, `${field}.length`, value.length, `at most ${maxLength}`)
    : value;
}

/**
 * Validates a string that encodes to at most `maxLength` bytes, or bytes that are already encoded.
 *
 * @returns the bytes. A string with one byte per character is returned unchanged, to avoid an allocation.
 */
export function checkText(
  owner: string,
  field: string,
  value: string | Uint8Array,
  maxLength: number,
  encoding: FixedTextEncoding,
): string | Uint8Array {
  if (typeof value !== 'string') {
    return ArrayBuffer.isView(value)
      ? checkBytes(owner, field, value, maxLength)
      : throwInvalidField(owner, field, value, 'a string');
  }
  const isSingleByte = encoding === 'latin1' ? !NOT_LATIN1.test(value) : isAscii(value);
  if (!isSingleByte && (encoding !== 'utf8' || !value.isWellFormed())) {
    throwInvalidField(owner, field, value, `text in ${encoding}`);
  }
  const bytes = isSingleByte ? value : encodeUtf8(value);
  return bytes.length > maxLength ? throwInvalidField(owner, field, value, `at most ${maxLength} bytes`) : bytes;
}

/** Like `checkText`, for text that was just decoded. Such UTF-8 is well-formed, so only its length can be wrong. */
export function checkDecodedText(
  owner: string,
  field: string,
  value: string,
  maxLength: number,
  encoding: FixedTextEncoding,
): void {
  if (encoding !== 'utf8' || value.length * MAX_BYTES_PER_CHARACTER > maxLength) {
    checkText(owner, field, value, maxLength, encoding);
  }
}

/** Throws if a field, an enumeration value or a flag does not exist in the schema version of the wrapped message. */
export function checkVersion(owner: string, field: string, actingVersion: number, sinceVersion: number): void {
  if (actingVersion < sinceVersion) {
    const versions = `version=${actingVersion} sinceVersion=${sinceVersion}`;
    throw new RangeError(
      `this version of the message has no ${owner}.${field}: ${versions}; omit it, or write a message of version ${sinceVersion} or later`,
    );
  }
}

/** Throws unless a field that does not exist in the message's version is empty. Any other value would be lost. */
export function checkAbsent(
  owner: string,
  field: string,
  value: unknown,
  actingVersion: number,
  sinceVersion: number,
): void {
  if (value !== undefined && value !== null && (value as ArrayLike<unknown>).length !== 0) {
    checkVersion(owner, field, actingVersion, sinceVersion);
  }
}

/** Whether an SBE bit set has the flag with this mask. A non-integer has no flags; a separate check rejects it. */
export function hasFlag(flags: number | bigint, mask: bigint): boolean {
  return (typeof flags === 'bigint' || Number.isInteger(flags)) && (BigInt(flags) & mask) !== 0n;
}

/**
 * Validates that a message can be written in this schema version.
 *
 * @param reason why the versions below `oldest` can't be written.
 */
export function checkWritableVersion(message: string, version: number, newest: number, oldest = 0, reason = ''): void {
  if (!(Number.isInteger(version) && version >= oldest && version <= newest)) {
    const valueText = typeof version === 'string' ? JSON.stringify(version) : String(version);
    const reasonSuffix = version >= 0 && version < oldest ? `; before version ${oldest}, ${reason}` : '';
    throw new RangeError(
      `${message} cannot be written in this schema version: version=${valueText}, expected an integer from ${oldest} to ${newest}${reasonSuffix}`,
    );
  }
}
