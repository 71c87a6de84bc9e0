// SPDX-License-Identifier: Apache-2.0

/** The fields of a table's row that are written for people. */
type TextField = 'doc' | 'advice' | 'label';

/**
 * Returns a constant table unchanged, with the type `string` for its texts. Its codes and numbers keep their literal
 * types. So rewording a text does not change the public API. A row is a text, or has texts in its `TextField`s.
 *
 * The return types have no names, because the API reports would show a name with the literal texts as its argument.
 */
export function widenTexts<Table extends Readonly<Record<string, string>>>(
  table: Table,
): { readonly [Key in keyof Table]: string };
export function widenTexts<Table>(table: Table): {
  readonly [Key in keyof Table]: {
    readonly [Field in keyof Table[Key]]: Field extends TextField ? string : Table[Key][Field];
  };
};
export function widenTexts(table: unknown): unknown {
  return table;
}
