// SPDX-License-Identifier: Apache-2.0
/** Draws the chart of the README: the everyday workloads, as ratios to NATS. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OURS } from '../contenders/contender.ts';
import { EVERYDAY_JOBS, EVERYDAY_MEASURES } from '../workloads/everyday.ts';
import { readResults } from './results.ts';
import type { Samples } from './samples.ts';

const MEASURES = EVERYDAY_MEASURES.filter(({ key }) => key !== 'heap');

interface Bar {
  readonly job: string;
  readonly measure: string;
  /** Above 1 if this implementation is better. */
  readonly ratio: number;
}

/** @returns the path of the picture. @throws Error if the file lacks a value. */
export async function writeChart(root: string, resultsPath: string): Promise<string> {
  const [Plot, { parseHTML }] = await Promise.all([import('@observablehq/plot'), import('linkedom')]);
  const bars = barsOf(readResults(resultsPath).samples);
  const place = { y: 'job', fx: 'measure' };
  const chart = Plot.plot({
    document: parseHTML('<html></html>').document,
    width: 860,
    height: 160,
    marginLeft: 160,
    marginBottom: 5,
    style: { background: 'white', color: '#222', fontSize: '12px' },
    x: { type: 'log', domain: [1 / 30, 200], clamp: true, axis: null },
    y: { domain: EVERYDAY_JOBS.map(({ name }) => name), label: null, tickSize: 0 },
    fx: { domain: MEASURES.map(({ name }) => name), label: null, axis: 'top' },
    marks: [
      Plot.barX(bars, { ...place, x1: 1, x2: 'ratio', fill: ({ ratio }: Bar) => (ratio >= 1 ? '#9ecae1' : '#fd8d3c') }),
      Plot.ruleX([1]),
      Plot.text(bars, { ...place, x: 1, text: labelOf, textAnchor: 'start', dx: 4 }),
    ],
  });
  chart.setAttribute('xmlns', 'http://www.w3.org/2000/svg');
  const path = join(root, 'docs', 'images', 'everyday.svg');
  writeFileSync(path, `${chart.outerHTML}\n`);
  return path;
}

function barsOf(samples: Samples): Bar[] {
  const medianOf = (column: string, id: string): number => {
    const summary = samples.summary(column, id);
    if (summary === undefined) {
      throw new Error(`the results lack a value: contender=${column} id=${id}`);
    }
    return summary.median;
  };
  return EVERYDAY_JOBS.flatMap(({ job, name }) =>
    MEASURES.map(({ key, name: measure, isMoreBetter }) => {
      const ratio = medianOf(OURS, `everyday.${job}.${key}`) / medianOf('NATS', `everyday.${job}.${key}`);
      return { job: name, measure, ratio: isMoreBetter ? ratio : 1 / ratio };
    }),
  );
}

function labelOf({ ratio }: Bar): string {
  const factor = Number(Math.max(ratio, 1 / ratio).toPrecision(2));
  return factor === 1 ? 'the same' : `${factor}× ${ratio > 1 ? 'better' : 'worse'}`;
}
