// SPDX-License-Identifier: Apache-2.0
/** The columns after these have numbers, and are aligned to the right. */
const TEXT_COLUMNS = 2;

export function markdownTable(head: readonly string[], lines: readonly (readonly string[])[]): string {
  const escaped = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.trim().replaceAll('|', '\\|')).join(' | ')} |`;
  const rule = head.map((_, column) => (column < TEXT_COLUMNS ? '---' : '---:'));
  return [escaped(head), `| ${rule.join(' | ')} |`, ...lines.map(escaped)].join('\n');
}
