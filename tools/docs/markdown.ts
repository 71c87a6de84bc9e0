// SPDX-License-Identifier: Apache-2.0
/** Helpers for generated pages. */

/** Notice that the page is generated. */
export const GENERATED = '`npm run docs` generates this page from source tables.';

/** A table; `|` inside cells is escaped. */
export function markdownTable(columns: readonly string[], rows: readonly (readonly (string | number)[])[]): string {
  const line = (cells: readonly (string | number)[]) =>
    `| ${cells.map((cell) => String(cell).replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(columns), `|${' --- |'.repeat(columns.length)}`, ...rows.map(line)].join('\n');
}

/** Lets a page state once what several items have in common. The groups are in the order of their first items. */
export function groupedBy<Item>(items: readonly Item[], textOf: (item: Item) => string): [string, Item[]][] {
  return Array.from(new Set(items.map(textOf)), (text) => [text, items.filter((item) => textOf(item) === text)]);
}
