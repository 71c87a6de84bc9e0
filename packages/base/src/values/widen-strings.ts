// SPDX-License-Identifier: Apache-2.0

/** The fields of a table's row that are human-readable. */
type TextField = 'doc' | 'advice' | 'label';

/**
 * Returns a constant table unchanged, but widens the type of its strings to `string`, so that rewording a string does
 * not change the public API. Codes and numbers keep their literal types. A row is either a string, or an object with
 * strings in its `TextField`s.
 *
 * The return types are written inline. With a named generic type, the API reports would show the string literals as its
 * type argument.
 */
export function widenStrings<Table extends Readonly<Record<string, string>>>(
  table: Table,
): { readonly [Key in keyof Table]: string };
export function widenStrings<Table>(table: Table): {
  readonly [Key in keyof Table]: {
    readonly [Field in keyof Table[Key]]: Field extends TextField ? string : Table[Key][Field];
  };
};
export function widenStrings(table: unknown): unknown {
  return table;
}
