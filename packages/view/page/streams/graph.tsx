// SPDX-License-Identifier: Apache-2.0
/** Publishers, streams and subscribers. Lines are wider for higher rates, and move while data flows. */
import type { Flow } from '@aeron/driver/internal-findings';
import { channelText, rateText } from '../parts.tsx';
import type { Scene } from '../scene.ts';
import { stateOf, titleOf } from './flow-info.ts';
import { layOut, type Program, troubleOf } from './graph-layout.ts';

const ROW_HEIGHT = 58;

export function Graph({
  scene,
  flows,
  selected,
  onSelect,
}: {
  scene: Scene;
  flows: readonly Flow[];
  selected: string;
  onSelect: (key: string) => void;
}) {
  const { rowCount, firstFlowRow, publishers, subscribers } = layOut(scene, flows);
  return (
    <div class="graph" style={{ gridTemplateRows: `auto ${rowCount * ROW_HEIGHT}px` }}>
      <h3>Publishers</h3>
      <Programs programs={publishers} />
      <Links programs={publishers} rowCount={rowCount} firstFlowRow={firstFlowRow} side="left" />
      <h3>Streams</h3>
      <div>
        {flows.map((flow, row) => {
          const { tone, word } = stateOf(scene, flow);
          return (
            <button
              type="button"
              key={flow.key}
              class={`node stream ${tone}`}
              style={{ top: (firstFlowRow + row) * ROW_HEIGHT }}
              aria-expanded={flow.key === selected}
              onClick={() => onSelect(flow.key === selected ? '' : flow.key)}
            >
              <b>{titleOf(flow)}</b>
              <b>{rateText(flow.source.position.rate)}</b>
              <small>{channelText(flow.source.channel)}</small>
              <small class="toned">{word}</small>
            </button>
          );
        })}
      </div>
      <Links programs={subscribers} rowCount={rowCount} firstFlowRow={firstFlowRow} side="right" />
      <h3>Subscribers</h3>
      <Programs programs={subscribers} />
    </div>
  );
}

function Programs({ programs }: { programs: readonly Program[] }) {
  return (
    <div>
      {programs.map((program) => {
        const { key, name, detail, links, row } = program;
        const trouble = troubleOf(program);
        return (
          <div key={key} class={`node ${trouble?.tone ?? ''}`} style={{ top: row * ROW_HEIGHT }} title={name}>
            <b>{name}</b>
            <span>{rateText(links.reduce((sum, { rate }) => sum + rate, 0))}</span>
            <small>{detail}</small>
            <small class="toned">{trouble?.word}</small>
          </div>
        );
      })}
    </div>
  );
}

function Links({
  programs,
  rowCount,
  firstFlowRow,
  side,
}: {
  programs: readonly Program[];
  rowCount: number;
  firstFlowRow: number;
  side: 'left' | 'right';
}) {
  return (
    <>
      <span />
      <svg viewBox={`0 -0.5 2 ${rowCount}`} preserveAspectRatio="none" aria-hidden="true">
        {programs.flatMap(({ key, row, links }) =>
          links.map(({ flowRow, rate, trouble }, index) => {
            const [from, to] = side === 'left' ? [row, firstFlowRow + flowRow] : [firstFlowRow + flowRow, row];
            const curve = `M0 ${from}C1 ${from} 1 ${to} 2 ${to}`;
            const width = Math.min(Math.max(3 * Math.log10(Math.max(rate, 1)) - 7, 2.5), 22);
            return (
              <g key={`${key} ${index}`} class={trouble?.tone ?? (rate > 0 ? 'accent' : 'idle')}>
                <path d={curve} stroke-width={width} opacity={trouble && rate === 0 ? 1 : 0.22} />
                {rate > 0 && <path d={curve} class="packets" />}
              </g>
            );
          }),
        )}
      </svg>
    </>
  );
}
