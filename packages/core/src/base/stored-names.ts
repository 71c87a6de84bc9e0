// SPDX-License-Identifier: Apache-2.0
/**
 * Tables that map the names of fields in the code to their names in a file. The compiler requires a row for each field.
 * So renaming a field in the code does not change the file format, and a new field can't enter the format unnoticed.
 */
import { withCurrentKeys } from '@aeron/base/internal';

type Leaf = string | number | bigint | boolean | null | undefined | Uint8Array;
type ItemOf<Value> = Value extends readonly (infer Item)[] ? ItemOf<Item> : Value;
type ObjectsOf<Value> = Exclude<ItemOf<Value>, Leaf>;
type KeyOf<Value> = Value extends unknown ? keyof Value : never;
type FieldOf<Value, Key> = Value extends unknown ? (Key extends keyof Value ? Value[Key] : never) : never;
type RowOf<Inner> = [Inner] extends [never] ? string : readonly [string, StoredNames<Inner> | 'keys are data'];

/** The stored names for `Value`. A field with objects, or lists of them, has a pair: its name and a nested table. */
export type StoredNames<Value> = { readonly [Key in KeyOf<Value>]: RowOf<ObjectsOf<FieldOf<Value, Key>>> };

interface Table {
  readonly [key: string]: string | readonly [string, Table | 'keys are data'];
}

/**
 * Converts a value to and from its stored form. Both conversions return the fields in the order of the table. They
 * leave out fields that are undefined or not in the table.
 */
export interface StoredCodec<Value> {
  encode(value: Value): Record<string, unknown>;
  /** Converts current and earlier stored names to the names in the code. It does not validate the data. */
  decode(stored: unknown): Value;
}

export function storedCodec<Value>(names: StoredNames<Value>): StoredCodec<Value> {
  const table = names as unknown as Table;
  return {
    encode: (value) => renameFields(table, value, true) as Record<string, unknown>,
    decode: (stored) => renameFields(table, stored, false) as Value,
  };
}

function renameFields(table: Table | 'keys are data', value: unknown, isEncoding: boolean): unknown {
  if (typeof table === 'string' || typeof value !== 'object' || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map((item) => renameFields(table, item, isEncoding));
  }
  const fields = (isEncoding ? value : withCurrentKeys(value)) as Record<string, unknown>;
  const result: Record<string, unknown> = {};
  for (const key in table) {
    const row = table[key] as Table[string];
    const name = typeof row === 'string' ? row : row[0];
    const field = fields[isEncoding ? key : name];
    if (field !== undefined) {
      result[isEncoding ? name : key] = typeof row === 'string' ? field : renameFields(row[1], field, isEncoding);
    }
  }
  return result;
}
