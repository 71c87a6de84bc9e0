// SPDX-License-Identifier: Apache-2.0
/** Prints the cost table as Markdown: `npm run script -- tests/sim/wake/print-costs.ts`. */
import { fileURLToPath } from 'node:url';
import { countCosts, totalOf } from './costs.ts';
import type { Costs, Measure } from './meters.ts';

const MEASURES: Record<Measure, string> = {
  visits: 'visits of jobs',
  systemCalls: 'system calls',
  fileCalls: 'of those on files',
  wakeUps: 'wake-ups',
  bytes: 'bytes touched',
};

const measures = Object.keys(MEASURES) as Measure[];
const { alone, mebibyte, shortMessages, errors } = countCosts(fileURLToPath(new URL('../../..', import.meta.url)));
print('one typed command', alone, { name: 'bytes touched', length: 1 });
print('one MiB under load', mebibyte, { name: 'MiB touched', length: 1024 ** 2 });
print('1,000 short messages', shortMessages, { name: 'KiB touched', length: 1024 });
for (const error of errors) {
  console.error(error);
}

function print(title: string, costs: Costs, unit: { readonly name: string; readonly length: number }): void {
  const line = (cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);
  const figures = (sumOf: (measure: Measure) => number): string[] =>
    measures
      .map((measure) => sumOf(measure) / (measure === 'bytes' ? unit.length : 1))
      .map((value) => value.toLocaleString('en', { maximumFractionDigits: value < 20 ? 1 : 0 }));
  line([title, ...Object.values({ ...MEASURES, bytes: unit.name })]);
  line(['---', ...measures.map(() => '---:')]);
  for (const [directory, row] of Object.entries(costs.byDirectory).sort(([a], [b]) => a.localeCompare(b))) {
    line([directory, ...figures((measure) => row[measure])]);
  }
  line(['**all**', ...figures((measure) => totalOf(costs, measure))]);
  console.log();
}
