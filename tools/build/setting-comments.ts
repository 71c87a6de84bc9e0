// SPDX-License-Identifier: Apache-2.0
/**
 * Copies the documentation of each setting from its table into the type declarations. The types of options are mapped
 * from the tables, so an editor then shows it for each option.
 */
import type { SettingRows } from '@aeron/core/internal';

const TABLE = /^declare const (\w+): [\w.$]*SettingsTable<\{\n[\s\S]*?^\}>;$/gm;
/** A row that has no comment yet. */
const ROW = /(?<!\*\/\n)^ {4}readonly (\w+):/gm;

/** Names of the settings tables that a declaration file contains. */
export function tableNamesIn(declarations: string): string[] {
  return Array.from(declarations.matchAll(TABLE), ([, name]) => name as string);
}

/** @param tables rows by the name of their table. */
export function withSettingComments(declarations: string, tables: ReadonlyMap<string, SettingRows>): string {
  return declarations.replace(TABLE, (table, name: string) =>
    table.replace(ROW, (line, key: string) => {
      const row = tables.get(name)?.[key];
      return row === undefined ? line : `    /** ${commentOf(row).replaceAll('*/', '*\\/')} */\n${line}`;
    }),
  );
}

function commentOf({ doc, defaultText, bounds, property }: SettingRows[string]): string {
  const details = [
    defaultText && `Default: \`${defaultText}\`.`,
    bounds && `Allowed: ${bounds}.`,
    property && `Property: \`${property}\`.`,
  ];
  return [doc, ...details].filter(Boolean).join(' ');
}
