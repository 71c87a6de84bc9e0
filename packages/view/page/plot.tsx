// SPDX-License-Identifier: Apache-2.0
/** A plot over time. It also shows the latest values, or the values under the mouse pointer. */
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatClockTime } from './parts.tsx';
import { type Range, TimeAxis, type ViewModel } from './view-model.ts';

/**
 * The colours of the lines. They are readable on both light and dark backgrounds, so a change of theme needs no redraw.
 */
const COLORS = ['#3b82f6', '#14a99a', '#a26bf0', '#d98a12', '#e2609b'];
const AXIS = {
  stroke: '#7d8798',
  font: '10px Inter, system-ui',
  ticks: { show: false },
  grid: { stroke: '#7d879826', width: 1 },
};
const HEIGHT = 104;
const POWERS_OF_TWO = Array.from({ length: 90 }, (_, power) => 2 ** power);

interface PlotProps {
  model: ViewModel;
  title: string;
  /** Maps the label of each line to the name of its time series. */
  lines: Readonly<Record<string, string>>;
  format: (value: number) => string;
}

export function Plot({ model: { plots }, title, lines, format }: PlotProps) {
  const { range, zoomTo } = useContext(TimeAxis);
  const container = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [hovered, setHovered] = useState<number>();
  const labels = Object.keys(lines);
  const data = Object.values(lines).map((name) => {
    const values = plots.series.find((series) => series.name === name)?.values;
    return plots.timesMs.map((_, index) => values?.[index] ?? null);
  });

  useLayoutEffect(() => {
    const element = container.current as HTMLDivElement;
    const created = new uPlot(
      { ...optionsOf(labels.length, format, zoomTo, setHovered), width: element.clientWidth, height: HEIGHT },
      undefined,
      element,
    );
    const resizing = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizing.observe(element);
    plot.current = created;
    return () => {
      resizing.disconnect();
      created.destroy();
    };
  }, [labels.length, format, zoomTo]);

  useLayoutEffect(() => {
    plot.current?.setData([[...plots.timesMs], ...data]);
    plot.current?.setScale('x', { min: range[0], max: range[1] });
  });

  const highest = data.flat().reduce<number>((most, value) => Math.max(most, value ?? 0), 0);
  return (
    <figure class="plot">
      <figcaption>
        <span class="muted">
          {title} {hovered !== undefined && `at ${formatClockTime(plots.timesMs[hovered] ?? 0)}`}
        </span>
        <div>
          {labels.map((label, line) => {
            const value = data[line]?.at(hovered ?? -1) ?? null;
            return (
              <span key={label}>
                {labels.length > 1 && (
                  <small class="key" style={{ '--tone': COLORS[line % COLORS.length] }}>
                    {label}
                  </small>
                )}{' '}
                <b>{value === null ? '–' : format(value)}</b>
              </span>
            );
          })}
        </div>
      </figcaption>
      <div ref={container} role="img" aria-label={`${title} over time, at most ${format(highest)}`} />
    </figure>
  );
}

function optionsOf(
  lineCount: number,
  format: PlotProps['format'],
  zoomTo: (range: Range) => void,
  onPoint: (index?: number) => void,
): Omit<uPlot.Options, 'width' | 'height'> {
  const lines = Array.from({ length: lineCount }, (_, line) => {
    const stroke = COLORS[line % COLORS.length] as string;
    return { stroke, fill: `${stroke}1c`, width: 1.75, points: { show: false } };
  });
  const onSelect = (plot: uPlot): void => {
    const fromMs = plot.posToVal(plot.select.left, 'x');
    if (plot.select.width > 4) {
      zoomTo([fromMs, Math.max(plot.posToVal(plot.select.left + plot.select.width, 'x'), fromMs + 2000)]);
    }
    plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  };
  return {
    ms: 1,
    padding: [8, 24, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { setScale: false } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(1.15 * max, 2)] } },
    axes: [
      { ...AXIS, size: 20, space: 70, grid: { show: false }, values: (_plot, ticks) => ticks.map(formatClockTime) },
      { ...AXIS, size: 64, space: 22, incrs: POWERS_OF_TWO, values: (_plot, ticks) => ticks.map(format) },
    ],
    series: [{}, ...lines],
    hooks: { setSelect: [onSelect], setCursor: [({ cursor }) => onPoint(cursor.idx ?? undefined)] },
  };
}
