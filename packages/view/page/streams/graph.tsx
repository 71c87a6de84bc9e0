// SPDX-License-Identifier: Apache-2.0
/** Publishers, streams and subscribers. Lines are wider for higher rates, and move while data flows. */
import type { Flow } from '@aeron/driver/internal-findings';
import { formatChannel, formatRate } from '../parts.tsx';
import type { ViewModel } from '../view-model.ts';
import { stateOf, titleOf } from './flow-info.ts';
import { layOut, type ProcessNode, problemOf } from './graph-layout.ts';

const ROW_HEIGHT = 58;

export function Graph({
  model,
  flows,
  selected,
  onSelect,
}: {
  model: ViewModel;
  flows: readonly Flow[];
  selected: string;
  onSelect: (key: string) => void;
}) {
  const { rowCount, firstFlowRow, publishers, subscribers } = layOut(model, flows);
  return (
    <div class="graph" style={{ gridTemplateRows: `auto ${rowCount * ROW_HEIGHT}px` }}>
      <h3>Publishers</h3>
      <Processes processes={publishers} />
      <Links processes={publishers} rowCount={rowCount} firstFlowRow={firstFlowRow} side="left" />
      <h3 class="middle">Streams</h3>
      <div class="middle">
        {flows.map((flow, row) => {
          const { tone, word } = stateOf(model, flow);
          return (
            <button
              type="button"
              key={flow.key}
              class={`node stream ${tone}`}
              style={{ top: `${(firstFlowRow + row) * ROW_HEIGHT}px` }}
              aria-expanded={flow.key === selected}
              onClick={() => onSelect(flow.key === selected ? '' : flow.key)}
            >
              <b>{titleOf(flow)}</b>
              <b>{formatRate(flow.source.position.rate)}</b>
              <small>{formatChannel(flow.source.channel)}</small>
              <small class="toned">{word}</small>
            </button>
          );
        })}
      </div>
      <Links processes={subscribers} rowCount={rowCount} firstFlowRow={firstFlowRow} side="right" />
      <h3>Subscribers</h3>
      <Processes processes={subscribers} />
    </div>
  );
}

function Processes({ processes }: { processes: readonly ProcessNode[] }) {
  return (
    <div>
      {processes.map((node) => {
        const { key, name, detail, rate, row } = node;
        const problem = problemOf(node);
        return (
          <div key={key} class={`node ${problem?.tone ?? ''}`} style={{ top: `${row * ROW_HEIGHT}px` }} title={name}>
            <b>{name}</b>
            <span>{formatRate(rate)}</span>
            <small>{detail}</small>
            <small class="toned">{problem?.word}</small>
          </div>
        );
      })}
    </div>
  );
}

function Links({
  processes,
  rowCount,
  firstFlowRow,
  side,
}: {
  processes: readonly ProcessNode[];
  rowCount: number;
  firstFlowRow: number;
  side: 'left' | 'right';
}) {
  return (
    <>
      <span />
      <svg viewBox={`0 -0.5 2 ${rowCount}`} preserveAspectRatio="none" aria-hidden="true">
        {processes.flatMap(({ key, row, links }) =>
          links.map(({ flowRow, rate, problem }, index) => {
            const [from, to] = side === 'left' ? [row, firstFlowRow + flowRow] : [firstFlowRow + flowRow, row];
            const curve = `M0 ${from}C1 ${from} 1 ${to} 2 ${to}`;
            const width = Math.min(Math.max(3 * Math.log10(Math.max(rate, 1)) - 7, 2.5), 22);
            return (
              <g key={`${key} ${index}`} class={problem?.tone ?? (rate > 0 ? 'accent' : 'idle')}>
                <path d={curve} stroke-width={width} opacity={problem && rate === 0 ? 1 : 0.22} />
                {rate > 0 && <path d={curve} class="packets" />}
              </g>
            );
          }),
        )}
      </svg>
    </>
  );
}
