// SPDX-License-Identifier: Apache-2.0
/** Latency against the offered rate, from the record, and its chart. */
import { nameAtRate, OFFERED_RATES, type TailValue } from '../programs/tail/offered-rates.ts';
import type { Summary } from '../report/samples.ts';
import { rounded, summaryOf } from './figures.ts';
import { type Measurement, roundsOf, valuesOf } from './record.ts';

const SYSTEMS = {
  'replicated.raw': 'clustered service',
  'replicated.typed': 'typed service',
  'replicated.java': 'Java Aeron',
  'replicated.nats': 'JetStream',
};

export interface Curve {
  readonly name: string;
  readonly sustainedRate: Summary;
  /** For the rates that the system has kept up with in most rounds. Any other round counts as an infinite time. */
  readonly points: readonly { readonly perSecond: number; readonly p50: Summary; readonly p99: Summary }[];
}

export function curvesOf(record: readonly Measurement[]): Curve[] {
  return Object.entries(SYSTEMS).map(([job, name]) => {
    const rates = roundsOf(record, job, 'sustainedRate');
    const at = (value: TailValue, perSecond: number): Summary =>
      summaryOf(
        rates.map(
          (_, index) => valuesOf(record, job, index + 1)?.[nameAtRate(value, perSecond)] ?? Number.POSITIVE_INFINITY,
        ),
      );
    const points = OFFERED_RATES.map((perSecond) => ({
      perSecond,
      p50: at('p50Ms', perSecond),
      p99: at('p99Ms', perSecond),
    }));
    return { name, sustainedRate: summaryOf(rates), points: points.filter(({ p50 }) => Number.isFinite(p50.median)) };
  });
}

/** @returns the text of an SVG file. */
export async function tailChart(curves: readonly Curve[]): Promise<string> {
  const [Plot, { parseHTML }] = await Promise.all([import('@observablehq/plot'), import('linkedom')]);
  const rows = curves.flatMap(({ name, points }) =>
    points.flatMap(({ perSecond, ...times }) =>
      Object.entries(times).map(([percentile, summary]) => ({ name, perSecond, percentile, ...summary })),
    ),
  );
  const rates = [...new Set(rows.map(({ perSecond }) => perSecond))];
  const place = { fx: 'percentile', x: 'perSecond' };
  const caption = { fx: () => 'p50', frameAnchor: 'top-left' } as const;
  const chart = Plot.plot({
    document: parseHTML('<html></html>').document,
    style: { background: 'white', color: '#222', fontSize: '13px' },
    width: 880,
    height: 420,
    marginTop: 90,
    marginLeft: 50,
    marginBottom: 45,
    fx: { label: null },
    x: { type: 'log', label: 'offered calls per second', ticks: rates, tickFormat: ',', inset: 15 },
    y: { type: 'log', label: 'ms', labelAnchor: 'center', grid: true, tickFormat: '~g', nice: true },
    color: { domain: curves.map(({ name }) => name), scheme: 'category10' },
    marks: [
      Plot.text(['Calls of 2 KiB to three synced members, on one machine over loopback. Medians of the rounds.'], {
        ...caption,
        dy: -80,
      }),
      ...curves.map(({ name, sustainedRate }, index) =>
        Plot.text([`${name}\nsustains ${rounded(sustainedRate.median)}/s`], {
          ...caption,
          dx: 200 * index,
          dy: -56,
          fill: () => name,
        }),
      ),
      Plot.line(rows, { ...place, y: 'median', stroke: 'name' }),
      Plot.dot(rows, { ...place, y: 'median', fill: 'name' }),
    ],
  });
  chart.setAttribute('xmlns', 'http://www.w3.org/2000/svg');
  return `${chart.outerHTML}\n`;
}
