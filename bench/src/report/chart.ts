// SPDX-License-Identifier: Apache-2.0
/** Draws the charts of `--tail`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PlotOptions } from '@observablehq/plot';
import { PERCENTILES, SLICE_MS } from '../programs/tail/tail-figures.ts';
import { median } from './samples.ts';
import { measuredRows, type TailResults } from './tail-part.ts';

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
