// SPDX-License-Identifier: Apache-2.0
/** The threading modes, over UDP with the default transport. */
import { idle } from './driver-lifecycle.ts';
import { udpRate, udpRoundTrips } from './udp-measurements.ts';
import { type Metric, namedValue, type Workload } from './workload.ts';

const GROUP = 'Threads: a driver in each threading mode, over UDP';
const LENGTH = 1344;
const NS_PER_US = 1_000;
const MODES = ['SHARED', 'SHARED_NETWORK', 'DEDICATED'] as const;

type Mode = (typeof MODES)[number];

export const threads: readonly Workload[] = [...MODES.map(rate), ...MODES.map(roundTrips), idleDedicated()];

function propertiesOf(mode: Mode) {
  return { 'aeron.threading.mode': mode };
}

function rate(mode: Mode): Workload {
  const id = `threads.rate.${mode}`;
  return {
    group: GROUP,
    metrics: [{ id, name: `${mode}: throughput, ${LENGTH} bytes`, unit: 'k msg/s', isHigherBetter: true }],
    run: async (fixture) => ({ [id]: await udpRate(fixture, LENGTH, propertiesOf(mode)) }),
  };
}

function roundTrips(mode: Mode): Workload {
  const id = `threads.ping.${mode}`;
  const metric = (percentile: string, name: string): Metric => {
    return { id: `${id}.${percentile}`, name, unit: 'µs', isHigherBetter: false };
  };
  return {
    group: GROUP,
    metrics: [metric('p50', `${mode}: round trips, 32 bytes, p50`), metric('p99', '  p99')],
    run: async (fixture) => {
      const result = await udpRoundTrips(fixture, 0, propertiesOf(mode));
      return {
        [`${id}.p50`]: namedValue(result, 'p50') / NS_PER_US,
        [`${id}.p99`]: namedValue(result, 'p99') / NS_PER_US,
      };
    },
  };
}

function idleDedicated(): Workload {
  const id = 'threads.dedicated';
  return {
    group: GROUP,
    metrics: [
      { id: `${id}.cpu`, name: 'DEDICATED: idle driver, CPU', unit: '% of a core', isHigherBetter: false },
      { id: `${id}.memory`, name: 'DEDICATED: idle driver, resident', unit: 'MB', isHigherBetter: false },
    ],
    run: (fixture) => fixture.withDriver(propertiesOf('DEDICATED'), (driver) => idle(id, fixture, driver)),
  };
}
