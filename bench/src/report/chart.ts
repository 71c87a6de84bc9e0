// SPDX-License-Identifier: Apache-2.0
/** Draws the charts of README and docs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PlotOptions } from '@observablehq/plot';
import { OURS } from '../contenders/contender.ts';
import type { OverloadPoint } from '../overload.ts';
import { PERCENTILES, SLICE_MS } from '../programs/tail/tail-figures.ts';
import { AXES, type Axis, type Curve } from '../sweep.ts';
import { EVERYDAY_JOBS, EVERYDAY_MEASURES, FLOOR_JOB } from '../workloads/everyday.ts';
import { TOPIC_MEASURES } from '../workloads/topics.ts';
import type { Row } from './rows.ts';
import { median, type Samples } from './samples.ts';
import { measuredRows, type TailResults } from './tail-part.ts';

const MEASURES = EVERYDAY_MEASURES.filter(({ key }) => key !== 'heap');
const BAR_HEIGHT = 22;

interface Bar {
  readonly job: string;
  /** The column, in charts that have several. */
  readonly measure?: string;
  /** Above 1 if this implementation is better. */
  readonly ratio: number;
}

/** The everyday workloads, as ratios to NATS. @returns the path of the picture. @throws Error if a value is missing. */
export function writeEverydayChart(root: string, samples: Samples): Promise<string> {
  return writeBars(join(root, 'docs', 'images', 'everyday.svg'), everydayBars(samples), {
    width: 860,
    height: 220,
    marginLeft: 160,
    x: { type: 'log', domain: [1 / 30, 200], clamp: true, axis: null },
    fx: { domain: MEASURES.map(({ name }) => name), label: null, axis: 'top' },
  });
}

/** The rows of the tail that the README shows, each with its row of NATS. */
const TAIL_PAIRS = [
  ['request over UDP', 'transport.ours', 'transport.nats'],
  ['publish until recorded', 'archive.ours', 'archive.nats'],
  ['cluster request', 'cluster.raw', 'cluster.nats'],
  ['typed command', 'cluster.typed', 'cluster.nats'],
] as const;

/** Topics, and the p99 under a heavy load, as ratios to NATS. @returns the path of the picture. */
export function writeTopicsAndTailChart(root: string, topics: Samples, tail: TailResults): Promise<string> {
  const p99Of = (id: string): number => median(tail[id]?.rounds.map(({ values }) => values['p99'] as number) ?? []);
  const bars = [
    ...TOPIC_MEASURES.map(({ key, name, isMoreBetter }) => {
      const ratio = medianOf(topics, OURS, `topics.${key}`) / medianOf(topics, 'NATS', `topics.${key}`);
      return { job: `topics: ${name}`, ratio: isMoreBetter ? ratio : 1 / ratio };
    }),
    ...TAIL_PAIRS.filter(([, ours, nats]) => ours in tail && nats in tail).map(([name, ours, nats]) => ({
      job: `p99 at 10 MB/s: ${name}`,
      ratio: p99Of(nats) / p99Of(ours),
    })),
  ];
  return writeBars(join(root, 'docs', 'images', 'topics-and-tail.svg'), bars, {
    width: 860,
    height: (bars.length + 1) * BAR_HEIGHT,
    marginLeft: 350,
    x: { type: 'log', domain: [1 / 50, 50], clamp: true, axis: null },
  });
}

/** The headlines, as ratios to Java Aeron. @returns the path of the picture. */
export function writeHeadlinesChart(root: string, rows: readonly Row[]): Promise<string> {
  const bars = rows.flatMap(({ name, ratio }) => (ratio === undefined ? [] : [{ job: name, ratio }]));
  return writeBars(join(root, 'docs', 'images', 'headlines.svg'), bars, {
    width: 680,
    height: (bars.length + 1) * BAR_HEIGHT,
    marginLeft: 250,
    x: { type: 'log', domain: [1 / 10, 30], clamp: true, axis: null },
  });
}

/**
 * One line for each way of sending and reading. A cliff is a line that falls steeply.
 *
 * @returns the path of the picture.
 */
export async function writeSweepChart(root: string, axis: Axis, curves: readonly Curve[]): Promise<string> {
  const Plot = await import('@observablehq/plot');
  const chosen = curves.filter((curve) => curve.axis === axis);
  const dots = chosen.flatMap(({ way, points }) => points.map(([x, rate]) => ({ way, x, rate })));
  const line = { x: 'x', y: 'rate', stroke: 'way' };
  const legend = chosen.map(({ way }, index) => ({ way, index }));
  return writePlot(join(root, 'docs', 'images', `sweep-${axis}.svg`), {
    width: 860,
    height: 380,
    marginRight: 200,
    marginBottom: 40,
    x: {
      type: 'log',
      label: AXES[axis].label,
      ticks: chosen[0]?.points.map(([x]) => x) ?? [],
      tickFormat: shortNumber,
    },
    y: { type: 'log', label: AXES[axis].unit, grid: true },
    color: { domain: chosen.map(({ way }) => way), scheme: 'paired' },
    marks: [
      Plot.line(dots, { ...line, marker: 'circle' }),
      ...legend.map(({ way, index }) =>
        Plot.text([way], { frameAnchor: 'top-right', textAnchor: 'start', dx: 15, dy: 20 * index, fill: () => way }),
      ),
    ],
  });
}

const OVERLOAD_CHARTS = {
  answeredPerSecond: { file: 'overload-answered.svg', label: 'answered calls of 20 ms, per second' },
  lightP99Ms: { file: 'overload-light.svg', label: 'p99 of the light caller, ms' },
} as const;

/** One figure against the offered load. @returns the path of the picture. */
export async function writeOverloadChart(
  root: string,
  figure: keyof typeof OVERLOAD_CHARTS,
  points: readonly OverloadPoint[],
): Promise<string> {
  const Plot = await import('@observablehq/plot');
  const { file, label } = OVERLOAD_CHARTS[figure];
  return writePlot(join(root, 'docs', 'images', file), {
    width: 430,
    height: 260,
    marginBottom: 40,
    x: {
      type: 'log',
      label: 'offered load, times the capacity',
      ticks: points.map(({ load }) => load),
      tickFormat: String,
    },
    y: { label, grid: true, zero: true, nice: true },
    marks: [Plot.line(points, { x: 'load', y: figure, stroke: '#1f78b4', marker: 'circle' })],
  });
}

/** Where the longest call stands on the axis of percentiles, which counts nines. */
const LONGEST_NINES = 5;

/**
 * Draws two charts for each group of rows. The chart by percentile shows the median of the rounds, and their range as a
 * band. The chart over time shows the round whose longest call is the median.
 *
 * @returns the paths of the pictures.
 */
export async function writeTailCharts(folder: string, results: TailResults): Promise<string[]> {
  const Plot = await import('@observablehq/plot');
  const paths: string[] = [];
  for (const group of new Set(measuredRows(results).map((row) => row.group))) {
    const rows = measuredRows(results).filter((row) => row.group === group);
    const curves = rows.flatMap(({ id, name }) =>
      PERCENTILES.map((percentile, index) => {
        const all = results[id]?.rounds.map(({ percentilesMs }) => percentilesMs[index] as number) ?? [];
        const x = Math.min(-Math.log10(1 - percentile / 100), LONGEST_NINES);
        return { name, x, y: median(all), low: Math.min(...all), high: Math.max(...all) };
      }),
    );
    const timelines = rows.flatMap(({ id, name }) => {
      const all = (results[id]?.rounds ?? []).map(({ timelineMs }) => timelineMs);
      const middle = all.sort((a, b) => Math.max(...a) - Math.max(...b))[all.length >> 1] ?? [];
      return middle.map((y, slice) => ({ name, x: (slice * SLICE_MS) / 1000, y }));
    });
    const write = (kind: string, label: string, x: NonNullable<PlotOptions['x']>, marks: PlotOptions['marks'] = []) =>
      writePlot(join(folder, `tail-${group}-${kind}.svg`), {
        width: 430,
        height: 300,
        marginTop: 45,
        marginLeft: 50,
        marginBottom: 40,
        marginRight: 25,
        x,
        y: { type: 'log', label: null, grid: true, tickFormat: '~g', nice: true },
        color: { domain: rows.map(({ name }) => name), scheme: 'category10' },
        marks: [
          ...marks,
          Plot.text([`${group}: ${label}, ms`], { frameAnchor: 'top-left', dy: -40 }),
          ...rows.map(({ name }, index) =>
            Plot.text([name], { frameAnchor: 'top-left', dx: (400 / rows.length) * index, dy: -22, fill: () => name }),
          ),
        ],
      });
    const line = { x: 'x', y: 'y', stroke: 'name' };
    const ticks = [Math.log10(2), 1, 2, 3, 4, LONGEST_NINES];
    const tickFormat = (_: number, index: number) => ['50', '90', '99', '99.9', '99.99', 'longest'][index];
    paths.push(
      await write('percentiles', 'latency', { label: 'percentile', ticks, tickFormat }, [
        Plot.areaY(curves, { x: 'x', y1: 'low', y2: 'high', fill: 'name', fillOpacity: 0.15 }),
        Plot.line(curves, line),
      ]),
      await write('time', `longest call in each ${SLICE_MS} ms`, { label: 'seconds' }, [Plot.line(timelines, line)]),
    );
  }
  return paths;
}

function shortNumber(value: number): string {
  return value >= 2 ** 20 ? `${value / 2 ** 20} Mi` : value >= 2 ** 10 ? `${value / 2 ** 10} Ki` : String(value);
}

async function writePlot(path: string, options: PlotOptions): Promise<string> {
  const [Plot, { parseHTML }] = await Promise.all([import('@observablehq/plot'), import('linkedom')]);
  const chart = Plot.plot({
    ...options,
    document: parseHTML('<html></html>').document,
    style: { background: 'white', color: '#222', fontSize: '12px' },
  });
  chart.setAttribute('xmlns', 'http://www.w3.org/2000/svg');
  writeFileSync(path, `${chart.outerHTML}\n`);
  return path;
}

async function writeBars(path: string, bars: readonly Bar[], layout: PlotOptions): Promise<string> {
  const Plot = await import('@observablehq/plot');
  const place = layout.fx === undefined ? { y: 'job' } : { y: 'job', fx: 'measure' };
  return writePlot(path, {
    ...layout,
    marginBottom: 5,
    y: { domain: bars.map(({ job }) => job), label: null, tickSize: 0 },
    marks: [
      Plot.barX(bars, { ...place, x1: 1, x2: 'ratio', fill: ({ ratio }: Bar) => (ratio >= 1 ? '#9ecae1' : '#fd8d3c') }),
      Plot.ruleX([1]),
      Plot.text(bars, { ...place, x: 1, text: labelOf, textAnchor: 'start', dx: 4 }),
    ],
  });
}

function medianOf(samples: Samples, column: string, id: string): number {
  const summary = samples.summary(column, id);
  if (summary === undefined) {
    throw new Error(`the results lack a value: contender=${column} id=${id}`);
  }
  return summary.median;
}

function everydayBars(samples: Samples): Bar[] {
  const rows = [
    ...EVERYDAY_JOBS.map(({ job, name }) => ({ job, name, column: OURS })),
    { job: FLOOR_JOB, name: 'cluster floor, bare Node', column: 'floor' },
  ];
  return rows.flatMap(({ job, name, column }) =>
    MEASURES.map(({ key, name: measure, isMoreBetter }) => {
      const ratio =
        medianOf(samples, column, `everyday.${job}.${key}`) / medianOf(samples, 'NATS', `everyday.${job}.${key}`);
      return { job: name, measure, ratio: isMoreBetter ? ratio : 1 / ratio };
    }),
  );
}

function labelOf({ ratio }: Bar): string {
  const factor = Number(Math.max(ratio, 1 / ratio).toPrecision(2));
  return factor === 1 ? 'the same' : `${factor}× ${ratio > 1 ? 'better' : 'worse'}`;
}
