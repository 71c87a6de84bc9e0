// SPDX-License-Identifier: Apache-2.0
/** Prints the ledger as Markdown: `npm run script -- tests/sim/wake/print-ledger.ts`. */
import { fileURLToPath } from 'node:url';
import { takeLedgers } from './ledger.ts';
import { type Ledger, MEASURES, type Measure, totalOf } from './ledger-stages.ts';

const measures = Object.keys(MEASURES) as Measure[];
const { alone, mebibyte, errors } = takeLedgers(fileURLToPath(new URL('../../..', import.meta.url)));
print('one typed command', alone, { name: 'bytes touched', length: 1 });
print('one MiB under load', mebibyte, { name: 'MiB touched', length: 1024 ** 2 });
for (const error of errors) {
  console.error(error);
}

function print(title: string, ledger: Ledger, unit: { readonly name: string; readonly length: number }): void {
  const line = (cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);
  const figures = (sumOf: (measure: Measure) => number): string[] =>
    measures
      .map((measure) => sumOf(measure) / (measure === 'bytes' ? unit.length : 1))
      .map((value) => value.toLocaleString('en', { maximumFractionDigits: value < 20 ? 1 : 0 }));
  line([title, ...Object.values({ ...MEASURES, bytes: unit.name })]);
  line(['---', ...measures.map(() => '---:')]);
  for (const [stage, row] of Object.entries(ledger)) {
    line([stage, ...figures((measure) => row[measure])]);
  }
  line(['**all**', ...figures((measure) => totalOf(ledger, measure))]);
  console.log();
}
