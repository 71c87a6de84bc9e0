// SPDX-License-Identifier: Apache-2.0
/**
 * Tables from the names of fields in the code to their names in a file. The compiler demands a row for each field. So
 * a rename changes only the left side, and no field enters a format unnoticed.
 */

type Leaf = string | number | bigint | boolean | null | undefined | Uint8Array;
type ItemOf<Value> = Value extends readonly (infer Item)[] ? ItemOf<Item> : Value;
type ObjectsOf<Value> = Exclude<ItemOf<Value>, Leaf>;
type KeyOf<Value> = Value extends unknown ? keyof Value : never;
type FieldOf<Value, Key> = Value extends unknown ? (Key extends keyof Value ? Value[Key] : never) : never;
type RowOf<Inner> = [Inner] extends [never] ? string : readonly [string, StoredNames<Inner> | 'keys are data'];

/** A field with objects, or with lists of them, has a table of its own beside its name. */
export type StoredNames<Value> = { readonly [Key in KeyOf<Value>]: RowOf<ObjectsOf<FieldOf<Value, Key>>> };

interface Table {
  readonly [key: string]: string | readonly [string, Table | 'keys are data'];
}

/** Both directions give the fields in the order of the table, and leave out all others and the undefined ones. */
export interface StoredForm<Value> {
  encode(value: Value): Record<string, unknown>;
  /** It checks nothing. */
  decode(stored: unknown): Value;
}

export function storedForm<Value>(names: StoredNames<Value>): StoredForm<Value> {
  const table = names as unknown as Table;
  return {
    encode: (value) => renamed(table, value, true) as Record<string, unknown>,
    decode: (stored) => renamed(table, stored, false) as Value,
  };
}

function renamed(table: Table | 'keys are data', value: unknown, isEncoding: boolean): unknown {
  if (typeof table === 'string' || typeof value !== 'object' || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map((item) => renamed(table, item, isEncoding));
  }
  const result: Record<string, unknown> = {};
  for (const key in table) {
    const row = table[key] as Table[string];
    const name = typeof row === 'string' ? row : row[0];
    const field = (value as Record<string, unknown>)[isEncoding ? key : name];
    if (field !== undefined) {
      result[isEncoding ? name : key] = typeof row === 'string' ? field : renamed(row[1], field, isEncoding);
    }
  }
  return result;
}
