// SPDX-License-Identifier: Apache-2.0
/** Draws a chart of the README: a bar for each ratio to a peer, with both medians beside it. */
import { type Comparison, rounded } from './figures.ts';

const WIDTH = 880;
const ROW_HEIGHT = 26;
const TOP = 84;
const FOOTER_HEIGHT = 74;
/** Horizontal positions. */
const X = { margin: 16, barsStart: 256, barsEnd: 506, conclusion: 520, ours: 690, peer: 786, unit: 798 };
const COLORS = { better: '#6baed6', worse: '#fd8d3c', unclear: '#c4c4c4' };

/** @returns the text of an SVG file. */
export function ratioChart(peer: string, subtitle: string, rows: readonly Comparison[]): string {
  const title = `Aeron in TypeScript compared with ${peer}`;
  const bottom = TOP + rows.length * ROW_HEIGHT;
  const height = bottom + FOOTER_HEIGHT;
  const { ticks, xOf } = scaleOf(rows);
  const legend = 'Grey: the ranges of both sides overlap. Black line: range of the ratio over the rounds.';
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}"`,
    ' font-family="Helvetica, Arial, sans-serif" font-size="13" fill="#222">',
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="white"/>',
    `<g font-size="18" font-weight="bold">${text(X.margin, 28, title)}</g>`,
    text(X.margin, 49, subtitle),
    `<g font-weight="bold">${text(X.ours, TOP - 6, 'ours', 'end')}${text(X.peer, TOP - 6, peer, 'end')}</g>`,
    ...ticks.flatMap((tick) => [
      `<path d="M${xOf(tick)} ${TOP}V${bottom}" stroke="${tick === 1 ? '#222' : '#e2e2e2'}"/>`,
      text(xOf(tick), bottom + 16, tick === 1 ? 'equal' : factorOf(tick), 'middle'),
    ]),
    ...rows.flatMap((row, index) => rowOf(row, TOP + (index + 0.5) * ROW_HEIGHT, xOf)),
    text(xOf(1) - 10, bottom + 36, '← worse', 'end'),
    text(xOf(1) + 10, bottom + 36, `better than ${peer} → (logarithmic scale)`),
    text(X.margin, bottom + 62, legend),
    '</svg>\n',
  ].join('\n');
}

/** The scale covers all ranges, and has at least one tick on each side of 1. */
function scaleOf(rows: readonly Comparison[]): { ticks: number[]; xOf: (ratio: number) => number } {
  const exponents = rows.flatMap(({ ratio }) => [Math.log2(ratio.min), Math.log2(ratio.max)]);
  const step = Math.max(1, Math.ceil((Math.max(...exponents) - Math.min(...exponents)) / 6));
  const first = Math.floor(Math.min(-1, ...exponents) / step);
  const count = Math.ceil(Math.max(1, ...exponents) / step) - first;
  return {
    ticks: Array.from({ length: count + 1 }, (_, index) => 2 ** (step * (first + index))),
    xOf: (ratio) => Math.round(X.barsStart + ((X.barsEnd - X.barsStart) * (Math.log2(ratio) / step - first)) / count),
  };
}

function rowOf({ name, unit, ours, peer, ratio }: Comparison, y: number, xOf: (ratio: number) => number): string[] {
  const isClear = ours.min > peer.max || ours.max < peer.min;
  const conclusion = ratio.median > 1 ? 'better' : 'worse';
  const color = COLORS[isClear ? conclusion : 'unclear'];
  return [
    text(X.margin, y + 4, name),
    `<path d="M${xOf(1)} ${y}H${xOf(ratio.median)}" stroke="${color}" stroke-width="18"/>`,
    `<path d="M${xOf(ratio.min)} ${y - 4}v8m0 -4H${xOf(ratio.max)}m0 -4v8" stroke="#222"/>`,
    text(X.conclusion, y + 4, isClear ? `${factorOf(ratio.median)} ${conclusion}` : 'no clear difference'),
    text(X.ours, y + 4, rounded(ours.median), 'end'),
    text(X.peer, y + 4, rounded(peer.median), 'end'),
    text(X.unit, y + 4, unit),
  ];
}

function factorOf(ratio: number): string {
  const factor = Math.max(ratio, 1 / ratio);
  return `${factor < 10 ? rounded(factor, 2) : Math.round(factor)}×`;
}

function text(x: number, y: number, content: string, anchor = 'start'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
}
