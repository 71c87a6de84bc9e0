// SPDX-License-Identifier: Apache-2.0
/** The tab of drivers: network, loss, memory, duty cycles and errors. */
import { bytesText, type DriverState, driverText, durationText } from '@aeron/driver/internal-findings';
import { Card, frequencyText, Info, numberText, rateText, sizeText, Table, useFirst } from './parts.tsx';
import { Plot } from './plot.tsx';
import type { Scene } from './scene.ts';

export function Drivers({ scene }: { scene: Scene }) {
  const [drivers, more] = useFirst(scene.drivers, 8);
  return (
    <>
      {drivers.map((driver) => (
        <Card
          key={driver.id}
          title={driverText(driver)}
          aside={<span class={`badge ${driver.status === 'running' ? 'good' : 'critical'}`}>{driver.status}</span>}
        >
          {driver.status === 'unreadable' ? <p>{driver.problem}</p> : <Driver scene={scene} driver={driver} />}
        </Card>
      ))}
      {more}
    </>
  );
}

function Driver({ scene, driver }: { scene: Scene; driver: DriverState }) {
  const series = (name: string): string => `driver ${driver.id} ${name}`;
  const total = (name: string) => driver.counters[name]?.value;
  return (
    <>
      <Info
        info={{
          Process: String(driver.pid),
          Version: driver.version,
          Publications: driver.publications.length,
          Images: driver.images.length,
          'Free space': sizeText(driver.freeBytes),
          Retransmitted: sizeText(total('RETRANSMITTED_BYTES')),
          'Short sends': total('SHORT_SENDS'),
          'Client timeouts': total('CLIENT_TIMEOUTS'),
        }}
      />
      <div class="columns">
        <Plot
          scene={scene}
          title="Network"
          lines={{ out: series('BYTES_SENT'), in: series('BYTES_RECEIVED') }}
          format={rateText}
        />
        <Plot
          scene={scene}
          title="Loss"
          lines={{ NAKs: series('NAK_MESSAGES_SENT'), resent: series('RETRANSMITS_SENT') }}
          format={frequencyText}
        />
        <Plot
          scene={scene}
          title="Flow control stops"
          lines={{ stops: series('SENDER_FLOW_CONTROL_LIMITS') }}
          format={frequencyText}
        />
        <Plot scene={scene} title="Mapped memory" lines={{ mapped: series('mapped') }} format={bytesText} />
      </div>
      <div class="columns one-two">
        <Table
          title="Duty cycles"
          rows={driver.agents}
          columns={{
            Agent: ({ name }) => name,
            Longest: ({ maxCycleNs }) => durationText(maxCycleNs / 1e6),
            'Over threshold': ({ slowCycles }) => (
              <span class={slowCycles.recent > 0 ? 'badge warning' : ''}>{numberText(slowCycles.value)}</span>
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
            Count: ({ count }) => numberText(count),
            Last: ({ ageMs }) => `${durationText(ageMs)} ago`,
          }}
        />
      </div>
    </>
  );
}
