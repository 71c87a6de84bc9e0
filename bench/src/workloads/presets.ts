// SPDX-License-Identifier: Apache-2.0
/**
 * The presets in the driver's package, measured one after the other in one run: throughput and round trips, also
 * relative to the defaults. Java Aeron has the same settings.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { parseProperties } from '@aeron/core/internal';
import { type DriverProperties, OURS } from '../contenders/contender.ts';
import type { Values } from '../contenders/program.ts';
import { udpRate, udpRoundTrips } from './udp-measurements.ts';
import { type Metric, namedValue, type Workload, type WorkloadFixture } from './workload.ts';

const GROUP = 'Presets, over UDP';
const NS_PER_US = 1_000;
const PACED_US = 2_000;

/** Each of its threads and the client need their own core. With fewer cores it measures the scheduler. */
const DEDICATED = availableParallelism() >= 4 ? (['low-latency'] as const) : [];
const LOW_LATENCY = [...DEDICATED, 'low-latency-shared'] as const;
const ALL = [...LOW_LATENCY, 'throughput'] as const;

type Preset = 'default' | 'low-latency' | 'low-latency-shared' | 'throughput';

export const presets: readonly Workload[] = [
  rates(1344, ALL),
  rates(32, ['throughput']),
  roundTrips('ping', 'one after the other', 0, ALL),
  roundTrips('paced', `one each ${PACED_US / 1_000} ms`, PACED_US, LOW_LATENCY),
];

function rates(length: number, names: readonly Preset[]): Workload {
  const id = (name: Preset): string => `preset.rate.${length}.${name}`;
  const rate = (name: Preset): Metric => {
    return { id: id(name), name: `${name}: throughput, ${length} bytes`, unit: 'k msg/s', isHigherBetter: true };
  };
  return {
    group: GROUP,
    metrics: [rate('default'), ...names.flatMap((name) => [rate(name), gain(id(name))])],
    run: (fixture) =>
      eachPreset(names, async (name, properties, before) => {
        const value = await udpRate(fixture, length, properties);
        return { [id(name)]: value, ...gainOf(fixture, id(name), value / (before[id('default')] ?? Number.NaN)) };
      }),
  };
}

function roundTrips(kind: string, pace: string, everyUs: number, names: readonly Preset[]): Workload {
  const id = (name: Preset, percentile: string): string => `preset.${kind}.${name}.${percentile}`;
  const both = (name: Preset): Metric[] => [
    { id: id(name, 'p50'), name: `${name}: round trips, ${pace}, p50`, unit: 'µs', isHigherBetter: false },
    { id: id(name, 'p99'), name: '  p99', unit: 'µs', isHigherBetter: false },
  ];
  return {
    group: GROUP,
    metrics: [...both('default'), ...names.flatMap((name) => [...both(name), gain(id(name, 'p50'))])],
    run: (fixture) =>
      eachPreset(names, async (name, properties, before) => {
        const result = await udpRoundTrips(fixture, everyUs, properties);
        const p50 = namedValue(result, 'p50') / NS_PER_US;
        return {
          [id(name, 'p50')]: p50,
          [id(name, 'p99')]: namedValue(result, 'p99') / NS_PER_US,
          ...gainOf(fixture, id(name, 'p50'), (before[id('default', 'p50')] ?? Number.NaN) / p50),
        };
      }),
  };
}

function gain(id: string): Metric {
  return { id: `${id}.gain`, name: '  times as good as the defaults', unit: 'x', isHigherBetter: true };
}

/** Only for this implementation, because presets are not made for Java Aeron. */
function gainOf({ contender }: WorkloadFixture, id: string, value: number): Values {
  return contender.name === OURS && Number.isFinite(value) && !id.includes('.default') ? { [`${id}.gain`]: value } : {};
}

/** The defaults come first. @param measure gets the previous measurements. */
async function eachPreset(
  names: readonly Preset[],
  measure: (name: Preset, properties: DriverProperties, before: Values) => Promise<Values>,
): Promise<Values> {
  let values = await measure('default', {}, {});
  for (const name of names) {
    values = { ...values, ...(await measure(name, presetProperties(name), values)) };
  }
  return values;
}

function presetProperties(name: Preset): DriverProperties {
  const directory = dirname(createRequire(import.meta.url).resolve('@aeron/driver/package.json'));
  return parseProperties(readFileSync(join(directory, 'presets', `${name}.properties`), 'utf8'), name);
}
