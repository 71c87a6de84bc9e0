// SPDX-License-Identifier: Apache-2.0
/**
 * What is stored of a value that a schema has checked. Whoever reads it validates it again, with the schema of its own
 * release. So the stored form must give the checked value once more. See ADR 272.
 */
import { AeronError } from '@aeron/base/internal';
import { BYTES } from '../wire/bytes.ts';
import { MAX_VALUE_LENGTH } from '../wire/envelope.ts';
import { FrozenCopier, isDate } from '../wire/frozen-copier.ts';
import { type Schema, validate } from './shape.ts';

type PlainRecord = Record<string, unknown>;

const copier = new FrozenCopier('request');

/**
 * The value of a message is the output of the schema: without the fields that it strips, and with its defaults.
 *
 * @throws AeronError INVALID_ARGUMENT, also if a reader with the same schema would get another value.
 */
export function storedValueOf(schema: Schema, value: unknown, maxLength: number): unknown {
  const output = validate(schema, value, 'value');
  const plain = copier.copy(output, 'value', maxLength);
  if (output === value || isSame(plain, value) || isStable(schema, plain)) {
    return plain;
  }
  const problem = 'the schema transforms the value, and would refuse or change its own output when that is read';
  const advice = 'Publish with a schema that only checks, and give the one that transforms to the readers';
  throw new AeronError('INVALID_ARGUMENT', `${problem}. ${advice}`);
}

/**
 * The input of a command or a timer is stored as the value of a message is. If that is not possible, it is what was
 * given, less the fields that the schema ignores. Then the members transform it, and add the defaults.
 *
 * @param hasKey a repeated call must have the same input, which a default such as the time would change.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function storedInputOf(schema: Schema, input: unknown, what: string, hasKey = false): unknown {
  const output = validate(schema, input, what);
  try {
    const plain = copier.copy(output, what, MAX_VALUE_LENGTH);
    if (output === input || isSame(plain, input) || (!hasKey && isStable(schema, plain))) {
      return plain;
    }
    return withoutIgnoredFields(schema, copier.copy(input, what, MAX_VALUE_LENGTH));
  } catch {
    // An output that is not plain data can hide any part of the input. If the input is at fault, this throws too.
    return copier.copy(input, what, MAX_VALUE_LENGTH);
  }
}

/** Whether the schema leaves its own output as it is. It gets a copy, because it may change what it gets. */
function isStable(schema: Schema, plain: unknown): boolean {
  try {
    return isSame(plain, validate(schema, copier.copy(plain, 'value', MAX_VALUE_LENGTH), 'value'));
  } catch {
    return false;
  }
}

/** @param plain from the copier, so it has no cycle and no property that is undefined. */
function isSame(plain: unknown, other: unknown): boolean {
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

function isRecord(value: unknown): value is PlainRecord {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null
  );
}

/**
 * Standard Schema does not tell which fields a schema knows, and one that is missing in the output may have been
 * renamed. But a field that the schema has never looked at can't have changed its output.
 *
 * @param input a copy, which loses those fields.
 */
function withoutIgnoredFields(schema: Schema, input: unknown): unknown {
  const ignored = new Map<PlainRecord, Set<string | symbol>>();
  const watched = (value: unknown): unknown => {
    if (!isRecord(value)) {
      return Array.isArray(value) ? value.map(watched) : value;
    }
    const names = new Set<string | symbol>(Object.keys(value));
    const noting =
      <Result>(look: (target: object, name: string | symbol) => Result) =>
      (target: object, name: string | symbol): Result => {
        names.delete(name);
        return look(target, name);
      };
    ignored.set(value, names);
    return new Proxy(Object.fromEntries(Object.entries(value).map(([name, item]) => [name, watched(item)])), {
      get: noting(Reflect.get),
      has: noting(Reflect.has),
      getOwnPropertyDescriptor: noting(Reflect.getOwnPropertyDescriptor),
      ownKeys(target) {
        names.clear();
        return Reflect.ownKeys(target);
      },
    });
  };
  // The copy looks at all that the schema has passed on unseen.
  copier.copy(validate(schema, watched(input), 'input'), 'input', MAX_VALUE_LENGTH);
  for (const [record, names] of ignored) {
    names.forEach((name) => void Reflect.deleteProperty(record, name));
  }
  return input;
}
