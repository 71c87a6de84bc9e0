// SPDX-License-Identifier: Apache-2.0
/** Describes a settings table for `--help`, for the documentation, and for the output at start-up. */
import type { Setting, SettingRows, SettingsConfig, SettingsTable } from './settings.ts';

const HELP_COLUMNS = 100;
const HELP_INDENT = 6;

/**
 * Lists the properties of some tables for `--help`, by group. It lists only the basic properties unless `shouldListAll`
 * is true. A property that occurs in several tables is listed once.
 */
export function helpText(tables: readonly SettingsTable[], shouldListAll: boolean): string {
  const groups = new Map<string, string[]>();
  const listed = new Set<string>();
  for (const { title, rows } of tables.flatMap((table) => table.groups)) {
    for (const { property, isBasic, bounds, defaultText = '', doc } of Object.values(rows)) {
      if (property !== undefined && (shouldListAll || isBasic === true) && !listed.has(property)) {
        listed.add(property);
        const head = `  ${property}=${defaultText}${bounds === '' ? '' : `  [${bounds}]`}`;
        groups.set(title, [...(groups.get(title) ?? []), head, ...wrapWords(doc, HELP_INDENT)]);
      }
    }
  }
  return Array.from(groups, ([title, lines]) => [`${title}:`, ...lines].join('\n')).join('\n\n');
}

/** Formats settings as a table. It shows an environment variable only if that can't be derived from the property. */
export function settingsMarkdown(rows: SettingRows): string {
  return [
    '| option | property | default | bounds | meaning |',
    '| --- | --- | --- | --- | --- |',
    ...Object.entries(rows).map(([key, row]) => markdownRow(key, row)),
  ].join('\n');
}

/** Lists the values of all settings as `property=value`, for the output at start-up. */
export function describeSettings<T extends SettingsTable>(table: T, config: SettingsConfig<T>): string {
  const values = config as Readonly<Record<string, unknown>>;
  return Object.entries(table.rows)
    .map(([key, row]) => `${row.property ?? key}=${row.format(values[key]) ?? ''}`)
    .join('\n');
}

/** Returns a start-up notice for each setting that the user set but that has no effect in this implementation. */
export function ignoredSettingNotices(table: SettingsTable, config: object): string[] {
  const values = config as Readonly<Record<string, unknown>>;
  return Object.entries(table.rows)
    .filter(([key, row]) => row.ignoredBecause !== undefined && values[key] !== undefined)
    .filter(([key, row]) => row.format(values[key])?.toLowerCase() !== row.aeronDefault?.toLowerCase())
    .map(
      ([key, row]) =>
        `${row.property ?? key}=${row.format(values[key])} has no effect here, because ${row.ignoredBecause}`,
    );
}

function markdownRow(key: string, row: Setting<unknown, unknown>): string {
  const uri = row.uriParameter === undefined ? '' : ` Channel parameter \`${row.uriParameter}\`.`;
  const variable = row.environment === undefined ? '' : ` Environment variable \`${row.environment}\`.`;
  const cells = [
    markdownCode(key),
    markdownCode(row.property),
    row.defaultText === undefined ? 'unset' : markdownCode(row.defaultText),
    row.bounds,
    `${row.doc.replaceAll('<', '\\<')}${uri}${variable}`,
  ];
  return `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
}

function markdownCode(text: string | undefined): string {
  return text === undefined || text === '' ? '–' : `\`${text}\``;
}

/** Wraps text into lines for a terminal, and indents each line by `indentLength` spaces. */
export function wrapWords(doc: string, indentLength: number): string[] {
  const indent = ' '.repeat(indentLength);
  const lines: string[] = [];
  let line = indent;
  for (const word of doc.split(' ')) {
    if (line.length + word.length > HELP_COLUMNS && line !== indent) {
      lines.push(line.trimEnd());
      line = indent;
    }
    line += `${word} `;
  }
  lines.push(line.trimEnd());
  return lines;
}
