// SPDX-License-Identifier: Apache-2.0
/** The page layout: tabs, tools, findings, and the selected tab. */
import type { Finding } from '@aeron/driver/internal-findings';
import { useMemo, useState } from 'preact/hooks';
import { FIVE_MINUTES_MS } from '../src/snapshot/snapshot.ts';
import { Archives } from './archives.tsx';
import { Clusters } from './clusters.tsx';
import { Drivers } from './drivers.tsx';
import { Events } from './events.tsx';
import { Findings } from './findings.tsx';
import { Empty, formatClockTime } from './parts.tsx';
import { Streams } from './streams/streams.tsx';
import { RangeButtons, Tools } from './tools.tsx';
import { Topics } from './topics.tsx';
import { useSource } from './use-source.ts';
import { useUrlState } from './use-url-state.ts';
import { createViewModel, type Range, TimeAxis, type ViewModel } from './view-model.ts';

const TABS: Readonly<Record<string, (model: ViewModel) => number>> = {
  Streams: ({ flows }) => flows.length,
  Drivers: ({ drivers }) => drivers.length,
  Archives: ({ drivers }) => drivers.flatMap(({ archives }) => archives).length,
  Clusters: ({ clusters }) => clusters.length,
  Topics: ({ clusters }) => clusters.flatMap(({ referenceMember: reference }) => reference?.member.topics ?? []).length,
};
const TAB_OF_FINDING: Readonly<Record<string, string>> = {
  ARCHIVE_STOPPED: 'Archives',
  DISK_LOW: 'Archives',
  RECORDINGS_HAVE_GAP: 'Archives',
  CONSUMER_STUCK: 'Topics',
  CONSUMER_BEHIND: 'Topics',
  DEAD_LETTERS: 'Topics',
};
const MIN_RANGE_MS = 10_000;

function tabOf({ clusterId, code, streamId }: Finding): string {
  if (streamId !== undefined) {
    return 'Streams';
  }
  return TAB_OF_FINDING[code] ?? (clusterId === undefined ? 'Drivers' : 'Clusters');
}

export function App() {
  const [chosenTab, setTab] = useUrlState('tab', 'pushState');
  const tab = Object.hasOwn(TABS, chosenTab) ? chosenTab : 'Streams';
  const [flowKey, setFlowKey] = useUrlState('stream');
  const [lengthMs, setLengthMs] = useState(FIVE_MINUTES_MS);
  const [zoom, zoomTo] = useState<Range>();
  const source = useSource(flowKey, tab === 'Archives');
  const model = useMemo(() => source.snapshot && createViewModel(source.snapshot), [source.snapshot]);
  if (model === undefined) {
    return <Empty title={source.outage ?? 'Loading'} />;
  }
  const { timeMs, plots } = model;
  const historyMs = Math.max(timeMs - (plots.timesMs[0] ?? timeMs), MIN_RANGE_MS);
  const range: Range = zoom ?? [timeMs - Math.min(lengthMs, historyMs), timeMs];
  const isCurrent = source.mode === 'live' && source.outage === undefined;
  const show = (finding: Finding): void => {
    setTab(tabOf(finding));
    setFlowKey(finding.flowKey ?? '');
  };
  return (
    <TimeAxis.Provider value={{ range, zoomTo }}>
      <header class="top">
        <h1>
          <img src="icon.svg" alt="" /> Aeron View
        </h1>
        <nav aria-label="Sections">
          {Object.entries(TABS).map(([name, countOf]) => (
            <button type="button" key={name} aria-current={name === tab} onClick={() => setTab(name)}>
              {name} <span class="count">{countOf(model)}</span>
            </button>
          ))}
        </nav>
        <Tools source={source} timeMs={timeMs}>
          <RangeButtons lengthMs={zoom === undefined ? lengthMs : undefined} onLength={setLengthMs} />
        </Tools>
      </header>
      <main class={isCurrent ? 'is-live' : source.outage && 'is-stale'}>
        {source.problem !== '' && (
          <p role="alert" class="card banner critical">
            {source.problem}
          </p>
        )}
        {source.outage !== undefined && (
          <p role="alert" class="card banner warning">
            {source.outage}. This page is stale: it shows the state at {formatClockTime(timeMs)}.
          </p>
        )}
        <Findings model={model} isCurrent={isCurrent} onShow={show} />
        <Events model={model} />
        {model.drivers.length === 0 && (
          <Empty title="No driver is running">
            Start one with <code>npx --no-install aeronmd</code>. It appears here automatically.
          </Empty>
        )}
        {tab === 'Streams' && model.drivers.length > 0 && (
          <Streams model={model} selected={flowKey} onSelect={setFlowKey} />
        )}
        {tab === 'Drivers' && <Drivers model={model} />}
        {tab === 'Archives' && <Archives model={model} />}
        {tab === 'Clusters' && <Clusters model={model} />}
        {tab === 'Topics' && <Topics model={model} />}
      </main>
    </TimeAxis.Provider>
  );
}
