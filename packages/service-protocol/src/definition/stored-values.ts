// SPDX-License-Identifier: Apache-2.0
/**
 * Decides in which form a value is stored after a schema has checked it. Each reader validates the stored value again,
 * with the schema of its own release. So validating the stored value must give the same result as validating the
 * original value. See docs/internals/typed-services.md#validation.
 */
import { AeronError } from '@aeron/base/internal';
import { BYTES } from '../wire/bytes.ts';
import { MAX_VALUE_LENGTH } from '../wire/envelope.ts';
import { FrozenCopier, isDate } from '../wire/frozen-copier.ts';
import { isSmall, type Schema, validate } from './shape.ts';

type PlainRecord = Record<string, unknown>;

const copier = new FrozenCopier('request');

/**
 * Returns the value to store for a message. It is the schema's output, so stripped fields are gone and defaults are
 * filled in.
 *
 * @throws AeronError INVALID_ARGUMENT if the value is invalid, or if a reader with the same schema would get a
 *   different value.
 */
export function storedValueOf(schema: Schema, value: unknown, maxLength: number): unknown {
  const output = validate(schema, value, 'value');
  const plain = copier.copy(output, 'value', maxLength);
  if (output === value || isSame(plain, value) || isUnchangedBySchema(schema, plain)) {
    return plain;
  }
  const problem =
    'the schema transforms the value, and would reject or change its own output when the stored value is read back';
  const advice = 'Publish with a schema that only validates, and use the transforming schema in the readers';
  throw new AeronError('INVALID_ARGUMENT', `${problem}. ${advice}`);
}

/**
 * Returns the input to store for a command or a timer. If possible, this is the schema's output, as in `storedValueOf`.
 * Otherwise it is the original input without the fields that the schema ignores. The members then apply the schema's
 * transforms and defaults.
 *
 * @param hasIdempotencyKey whether the call has an idempotency key. A retry must then have the same input, so defaults
 *   are not stored: a default such as the current time would differ.
 * @param ignoredFields gets the paths of the ignored fields that the result still has.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function storedInputOf(
  schema: Schema,
  input: unknown,
  valueLabel: string,
  hasIdempotencyKey = false,
  ignoredFields?: string[],
): unknown {
  const output = validate(schema, input, valueLabel);
  try {
    const plain = copier.copy(output, valueLabel, MAX_VALUE_LENGTH);
    if (output === input || isSame(plain, input) || (!hasIdempotencyKey && isUnchangedBySchema(schema, plain))) {
      return plain;
    }
    return withoutIgnoredFields(schema, copier.copy(input, valueLabel, MAX_VALUE_LENGTH), (each) =>
      copier.copy(each, 'input', MAX_VALUE_LENGTH),
    );
  } catch {
    // The output is not plain data, so there is no way to tell which input fields it uses. Store the entire input. If
    // the input is not plain data either, this copy throws too.
    const whole = copier.copy(input, valueLabel, MAX_VALUE_LENGTH);
    ignoredFields?.push(...ignoredFieldsOf(schema, whole, output));
    return whole;
  }
}

/** Returns the paths of the fields that a schema ignores, such as `.to.note`. `output` is its result for `input`. */
export function ignoredFieldsOf(schema: Schema, input: unknown, output: unknown): string[] {
  const missing = missingFieldsOf(input, output);
  try {
    // A missing field may have been renamed or transformed, which only a second, slower run can tell.
    const copy = () => copier.copy(input, 'input', MAX_VALUE_LENGTH);
    return missing.length === 0 ? missing : missingFieldsOf(input, withoutIgnoredFields(schema, copy(), readAllFields));
  } catch {
    return missing; // The schema fails on a proxy, for example because it clones its input.
  }
}

/** Returns the first field that a handler's schema ignores and the caller's keeps, from the paths that each ignores. */
export function lostFieldOf(byHandler: readonly string[], byCaller: readonly string[]): string | undefined {
  if (byHandler.length === 0) {
    return undefined;
  }
  const junk = new Set(byCaller);
  const isJunk = (path: string): boolean =>
    path !== '' && (junk.has(path) || isJunk(path.slice(0, path.lastIndexOf('.'))));
  return byHandler.find((path) => !isJunk(path));
}

/** Reads the fields of an output that may not be plain data. It can't reach private fields. */
function readAllFields(output: unknown): void {
  const values = new Set([output]);
  for (const value of values) {
    if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
      const items = value instanceof Map || value instanceof Set ? [...value] : Object.values(value);
      items.forEach((item) => void values.add(item));
    }
  }
}

function missingFieldsOf(plain: unknown, other: unknown, path = '', missing: string[] = []): string[] {
  const fields: PlainRecord = Object(other);
  for (const name of plain !== other && (isRecord(plain) || Array.isArray(plain)) ? Object.keys(plain) : []) {
    const value = (plain as PlainRecord)[name];
    if (!Object.hasOwn(fields, name)) {
      missing.push(`${path}.${name}`);
    } else if (typeof value === 'object') {
      missingFieldsOf(value, fields[name], `${path}.${name}`, missing);
    }
  }
  return missing;
}

/** Whether validating the schema's output again leaves it unchanged. Uses a copy, as a schema may mutate its input. */
function isUnchangedBySchema(schema: Schema, plain: unknown): boolean {
  try {
    return isSame(plain, validate(schema, copier.copy(plain, 'value', MAX_VALUE_LENGTH), 'value'));
  } catch {
    return false;
  }
}

/** Deep equality. `plain` must come from the copier, so that it has no cycles and no undefined properties. */
export function isSame(plain: unknown, other: unknown): boolean {
  if (plain === other || typeof plain !== 'object' || plain === null) {
    return plain === other || Object.is(plain, other);
  }
  if (Array.isArray(plain)) {
    return Array.isArray(other) && plain.length === other.length && plain.every((item, at) => isSame(item, other[at]));
  }
  if (plain instanceof Uint8Array) {
    return other instanceof Uint8Array && BYTES.compare(plain, other) === 0;
  }
  if (!isRecord(plain) || !isRecord(other)) {
    return isDate(plain) && isDate(other) && plain.getTime() === other.getTime();
  }
  for (const name in other) {
    if (other[name] !== undefined && !Object.hasOwn(plain, name)) {
      return false;
    }
  }
  for (const name in plain) {
    if (!isSame(plain[name], other[name])) {
      return false;
    }
  }
  return true;
}

export function isRecord(value: unknown): value is PlainRecord {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null
  );
}

/**
 * Deletes the fields of the input that the schema never reads, because they can't have affected its output. A proxy
 * tracks the reads, because there is no other way to find these fields: Standard Schema does not list a schema's
 * fields, and a field that is missing from the output may have been renamed.
 *
 * @param input a copy of the input, from which the fields are deleted.
 */
function withoutIgnoredFields(schema: Schema, input: unknown, read: (output: unknown) => void): unknown {
  const unreadFields = new Map<PlainRecord, Set<string | symbol>>();
  const trackReads = (value: unknown): unknown => {
    if (!isRecord(value)) {
      return Array.isArray(value) ? value.map(trackReads) : value;
    }
    const names = new Set<string | symbol>(Object.keys(value));
    const markingAsRead =
      <Result>(track: (target: object, name: string | symbol) => Result) =>
      (target: object, name: string | symbol): Result => {
        names.delete(name);
        return track(target, name);
      };
    unreadFields.set(value, names);
    return new Proxy(Object.fromEntries(Object.entries(value).map(([name, item]) => [name, trackReads(item)])), {
      get: markingAsRead(Reflect.get),
      has: markingAsRead(Reflect.has),
      getOwnPropertyDescriptor: markingAsRead(Reflect.getOwnPropertyDescriptor),
      ownKeys(target) {
        names.clear();
        return Reflect.ownKeys(target);
      },
    });
  };
  // The schema may pass a nested value to its output without reading the value's fields. Reading the output marks those
  // fields, which keeps them from being deleted.
  read(validate(schema, trackReads(input), 'input', isSmall(input)));
  for (const [record, names] of unreadFields) {
    names.forEach((name) => void Reflect.deleteProperty(record, name));
  }
  return input;
}
