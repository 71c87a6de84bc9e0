// SPDX-License-Identifier: Apache-2.0
/** Draws one chart for each measure of a long run, one below the other. */
import * as Plot from '@observablehq/plot';
import { parseHTML } from 'linkedom';
import { MEASURES, type Point, type Restart } from './health-check.ts';

const WIDTH = 860;
const HEIGHT = 190;

/** @param restarts get a vertical line each, which is red for a kill. @returns the text of an SVG file. */
export function plot(points: readonly Point[], restarts: readonly Restart[]): string {
  const namesOf = (some: readonly Point[]): string[] => [...new Set(some.map(({ name }) => name))];
  const charts = Object.entries(MEASURES).map(([measure, { label }], index) => {
    const own = points.filter((point) => point.measure === measure);
    const chart = Plot.plot({
      document: parseHTML('<html></html>').document,
      width: WIDTH,
      height: HEIGHT,
      marginTop: 25,
      marginRight: 100,
      x: { label: 'minutes', zero: true },
      y: measure === 'p99' ? { label, grid: true, type: 'log' } : { label, grid: true, zero: true, nice: true },
      color: { domain: namesOf(points), scheme: 'category10' },
      marks: [
        ...restarts.map(({ minute, isKill }) => Plot.ruleX([minute], { stroke: isKill ? '#f99' : '#ccc' })),
        Plot.line(own, { x: 'minute', y: 'value', stroke: 'name' }),
        ...namesOf(own).map((name, row) =>
          Plot.text([name], { frameAnchor: 'top-right', textAnchor: 'start', dx: 12, dy: 16 * row, fill: () => name }),
        ),
      ],
    });
    return `<g transform="translate(0,${index * HEIGHT})">${chart.outerHTML}</g>`;
  });
  const size = `width="${WIDTH}" height="${charts.length * HEIGHT}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} color="#222"><rect ${size} fill="white"/>${charts.join('')}</svg>\n`;
}
