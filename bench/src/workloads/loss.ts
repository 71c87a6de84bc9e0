// SPDX-License-Identifier: Apache-2.0
/**
 * The driver's sending endpoints drop datagrams on purpose, in the same way on both sides. Measures the remaining
 * throughput, and its share of the throughput without loss.
 */

import { freePort } from '../../../tests/support/ports.ts';
import type { DriverProperties } from '../contenders/contender.ts';
import type { Values } from '../contenders/program.ts';
import { TRANSPORTS } from './transports.ts';
import { kiloRate, type Metric, type Workload, type WorkloadFixture } from './workload.ts';

const STREAM_ID = 1001;
const LENGTH = 1344;
const SEED = 20_261;
const RATES = [0.001, 0.01, 0.1] as const;
const SUPPLIER = 'io.aeron.driver.ext.DebugSendChannelEndpointSupplier';

export const loss: readonly Workload[] = [
  {
    group: `UDP with loss, ${LENGTH} bytes`,
    variants: TRANSPORTS,
    metrics: [rateMetric(0), ...RATES.flatMap((rate) => [rateMetric(rate), retainedMetric(rate)])],
    run: async (fixture) => {
      const values: Record<string, number> = { [rateMetric(0).id]: await throughput(fixture, {}) };
      for (const rate of RATES) {
        Object.assign(values, await underLoss(fixture, rate, values[rateMetric(0).id] ?? Number.NaN));
      }
      return values;
    },
  },
];

function rateMetric(rate: number): Metric {
  const id = `udp.loss.${rate}`;
  return { id, name: `${percent(rate)} lost`, unit: 'k msg/s', isHigherBetter: true };
}

function retainedMetric(rate: number): Metric {
  const id = `udp.loss.${rate}.retained`;
  return { id, name: '  of what there is without', unit: '%', isHigherBetter: true };
}

function percent(rate: number): string {
  return `${Number((rate * 100).toFixed(1))} %`;
}

async function underLoss(fixture: WorkloadFixture, rate: number, withoutLoss: number): Promise<Values> {
  const value = await throughput(fixture, {
    'aeron.SendChannelEndpoint.supplier': SUPPLIER,
    'aeron.debug.send.data.loss.rate': rate,
    'aeron.debug.send.data.loss.seed': SEED,
  });
  return { [rateMetric(rate).id]: value, [retainedMetric(rate).id]: (value * 100) / withoutLoss };
}

function throughput(fixture: WorkloadFixture, properties: DriverProperties): Promise<number> {
  return fixture.withDriver(properties, async (driver) => {
    const channel = `aeron:udp?endpoint=127.0.0.1:${await freePort()}`;
    const { warmUpMs, windowMs } = fixture.scale;
    const place = { publish: channel, subscribe: channel, stream: STREAM_ID };
    const duplex = driver.start('duplex', { ...place, kind: 'offer', length: LENGTH, warmUpMs, windowMs });
    return kiloRate(await duplex.result());
  });
}
