// SPDX-License-Identifier: Apache-2.0
/**
 * Formats cells and tables: the median, with minimum and maximum in brackets. Text for terminals, Markdown for the
 * docs.
 */
import { JAVA, OURS } from '../contenders/contender.ts';
import { PEERS } from '../contenders/peers.ts';
import type { Target } from '../workloads/workload.ts';
import type { Row } from './rows.ts';
import type { Summary } from './samples.ts';

const NOTHING = '–';
const TEXT_COLUMNS = 2;

function columnsOf(hasJava: boolean): readonly string[] {
  const java = hasJava ? [JAVA, 'times as good'] : [];
  return ['workload', 'unit', OURS, ...java, 'target', ...PEERS];
}

function cellsOf(row: Row, hasJava: boolean): readonly string[] {
  const java = hasJava ? [summaryText(row.java), ratioText(row.ratio)] : [];
  return [
    ...[row.name, row.metric.unit, summaryText(row.ours), ...java, targetText(row)],
    ...PEERS.map((peer) => summaryText(row.peers[peer])),
  ];
}

/** One table for a terminal, with a heading for each group of rows. */
export function textTable(rows: readonly Row[], hasJava: boolean): string {
  const head = columnsOf(hasJava);
  const lines: (readonly string[] | string)[] = [head];
  let group = '';
  for (const row of rows) {
    if (row.group !== group) {
      group = row.group;
      lines.push(`\n${group}`);
    }
    lines.push(cellsOf(row, hasJava));
    lines.push(...row.failures.map((failure) => `  FAILED ${failure}`));
  }
  const cells = lines.filter((line) => typeof line !== 'string');
  const widths = head.map((_, column) => Math.max(...cells.map((line) => (line[column] ?? '').length)));
  return lines.map((line) => (typeof line === 'string' ? line : aligned(line, widths))).join('\n');
}

function aligned(cells: readonly string[], widths: readonly number[]): string {
  return cells
    .map((cell, column) =>
      column < TEXT_COLUMNS ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0),
    )
    .join('  ')
    .trimEnd();
}

export function markdownTable(head: readonly string[], lines: readonly (readonly string[])[]): string {
  const escaped = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.trim().replaceAll('|', '\\|')).join(' | ')} |`;
  const rule = head.map((_, column) => (column < TEXT_COLUMNS ? '---' : '---:'));
  return [escaped(head), `| ${rule.join(' | ')} |`, ...lines.map(escaped)].join('\n');
}

function summaryText(summary: Summary | undefined): string {
  if (summary === undefined) {
    return NOTHING;
  }
  const { median, min, max } = summary;
  return min === max ? numberText(median) : `${numberText(median)} (${numberText(min)}–${numberText(max)})`;
}

function ratioText(ratio: number | undefined): string {
  return ratio === undefined ? NOTHING : ratio.toFixed(2);
}

function targetText({ target, isMet }: Row): string {
  if (target === undefined) {
    return '';
  }
  const end = isMet === undefined ? 'not known' : isMet ? 'met' : 'MISSED';
  return `${wantedText(target)}: ${end}`;
}

function wantedText({ ratio, atMost, atLeast, peer }: Target): string {
  return [
    ...(ratio === undefined ? [] : [`≥ ${Number(ratio.toFixed(2))}x`]),
    ...(atMost === undefined ? [] : [`≤ ${atMost}`]),
    ...(atLeast === undefined ? [] : [`≥ ${atLeast}`]),
    ...(peer === undefined ? [] : [`≥ ${Number(peer.ratio.toFixed(2))}x ${peer.name}`]),
  ].join(', ');
}

function numberText(value: number): string {
  return value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2);
}
