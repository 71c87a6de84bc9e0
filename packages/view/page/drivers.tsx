// SPDX-License-Identifier: Apache-2.0
/** The drivers tab: network, paths, loss, memory, duty cycles and errors. */
import { type DriverState, describeDriver, formatBytes, formatDuration } from '@aeron/driver/internal-findings';
import {
  Card,
  formatByteSize,
  formatFrequency,
  formatNumber,
  formatRate,
  formatTime,
  Info,
  Table,
  useTruncatedList,
} from './parts.tsx';
import { Plot } from './plot.tsx';
import type { ViewModel } from './view-model.ts';

/** By the value of the counter `path-limit`. */
const PATH_LIMITS = ['publishers or subscribers', 'a full link', 'packet loss'];

export function Drivers({ model }: { model: ViewModel }) {
  const [drivers, more] = useTruncatedList(model.drivers, 8);
  return (
    <>
      {drivers.map((driver) => (
        <Card key={driver.id} title={describeDriver(driver)} aside={<Status model={model} driver={driver} />}>
          {driver.status === 'unreadable' ? <p>{driver.problem}</p> : <Driver model={model} driver={driver} />}
        </Card>
      ))}
      {more}
    </>
  );
}

function Status({ model, driver: { id, status, hasShutDown } }: { model: ViewModel; driver: DriverState }) {
  const tone = status === 'running' ? 'good' : (model.severityOf(({ driverId }) => driverId === id) ?? 'idle');
  return <span class={`badge ${tone}`}>{hasShutDown ? 'shut down' : status}</span>;
}

function Driver({ model, driver }: { model: ViewModel; driver: DriverState }) {
  const series = (name: string): string => `driver ${driver.id} ${name}`;
  const slowTone = model.severityOf(({ code, driverId }) => code === 'SLOW_CYCLE' && driverId === driver.id) ?? 'idle';
  const total = (name: string) => driver.counters[name]?.value;
  return (
    <>
      <Info
        info={{
          Process: String(driver.pid),
          Started: formatTime(driver.startMs, model.timeMs),
          Version: driver.version || '–',
          Publications: driver.publications.length,
          Images: driver.images.length,
          'Free space': formatByteSize(driver.freeBytes),
          Retransmitted: formatByteSize(total('RETRANSMITTED_BYTES')),
          'Short sends': total('SHORT_SENDS'),
          'Client timeouts': total('CLIENT_TIMEOUTS'),
        }}
      />
      <div class="columns">
        <Plot
          model={model}
          title="Network"
          lines={{ out: series('BYTES_SENT'), in: series('BYTES_RECEIVED') }}
          format={formatRate}
        />
        <Plot
          model={model}
          title="Loss"
          lines={{ NAKs: series('NAK_MESSAGES_SENT'), resent: series('RETRANSMITS_SENT') }}
          format={formatFrequency}
        />
        <Plot
          model={model}
          title="Flow control stops"
          lines={{ stops: series('SENDER_FLOW_CONTROL_LIMITS') }}
          format={formatFrequency}
        />
        <Plot model={model} title="Mapped memory" lines={{ mapped: series('mapped') }} format={formatBytes} />
      </div>
      {driver.paths.length > 0 && (
        <Table
          title="Paths"
          rows={driver.paths}
          columns={{
            Host: ({ host }) => host,
            'Limited by': ({ limit }) => PATH_LIMITS[limit] ?? '–',
            Rate: ({ rate }) => formatRate(rate),
            'Round trip': ({ rttNs }) => formatDuration(rttNs / 1e6),
            Loss: ({ lossPercent }) => `${lossPercent} %`,
          }}
        />
      )}
      <div class="columns one-two">
        <Table
          title="Duty cycles"
          rows={driver.agents}
          columns={{
            Agent: ({ name }) => name,
            Longest: ({ maxCycleNs }) => formatDuration(maxCycleNs / 1e6),
            'Over threshold': ({ slowCycles }) => (
              <span class={slowCycles.recent > 0 ? `badge ${slowTone}` : ''}>{formatNumber(slowCycles.value)}</span>
            ),
          }}
        />
        <Table
          title="Error log"
          rows={driver.errors}
          columns={{
            Error: ({ text, advice }) => (
              <>
                <details>
                  <summary>{text.split('\n')[0]}</summary>
                  <pre>{text}</pre>
                </details>
                <small class="advice">{advice}</small>
              </>
            ),
            From: ({ source }) => source,
            Count: ({ count }) => formatNumber(count),
            Last: ({ ageMs }) => `${formatDuration(ageMs)} ago`,
          }}
        />
      </div>
    </>
  );
}
