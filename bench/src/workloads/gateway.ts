// SPDX-License-Identifier: Apache-2.0
/**
 * The thin client and the gateway: startup compared with nats.js, the bundle, throughput compared with UDP, and many
 * followers.
 */
import { ours } from '../contenders/contender.ts';
import { Program, type Values } from '../contenders/program.ts';
import type { Scale } from './scale.ts';
import type { Target, Workload } from './workload.ts';

const RATE = 'k messages/s';
const NEAR_NATS: Target = { peer: { name: 'NATS', ratio: 1 / 1.1 } };

type Row = readonly [key: string, name: string, unit: string, target?: Target];

export const gateway: readonly Workload[] = [
  {
    ...workloadOf('start', [
      ['time', 'from the start of a process to a confirmed publish', 'ms', NEAR_NATS],
      ['cpu', '  CPU time', 'ms'],
      ['memory', '  resident memory', 'MiB', NEAR_NATS],
    ]),
    peers: [{ peer: 'NATS', run: (scale) => runJob('start', 'nats', scale) }],
  },
  workloadOf('bundle', [['length', 'the client for browsers, minified and with gzip', 'KiB', { atMost: 50 }]]),
  workloadOf('rates', [
    ['publish', 'publishing through the gateway of a follower, 1,000 in flight', RATE],
    ['publishShare', '  divided by the throughput over UDP', '×', { atLeast: 0.7 }],
    ['read', 'reading a backlog through that gateway', RATE],
    ['readShare', '  divided by the throughput over UDP', '×', { atLeast: 0.7 }],
  ]),
  workloadOf('followers', [
    ['memory', '5,000 connections follow a topic: more memory of the member', 'MiB', { atMost: 200 }],
    ['reads', '  reads from the cluster for each message', 'reads', { atMost: 1 }],
    ['time', '  until the last connection has a message', 'ms'],
  ]),
];

function workloadOf(job: string, rows: readonly Row[]): Workload {
  return {
    group: 'Gateway',
    metrics: rows.map(([key, name, unit, target]) => ({
      id: `gateway.${job}.${key}`,
      name,
      unit,
      isHigherBetter: job === 'rates',
      ...(target && { targets: { '': target } }),
    })),
    isOursOnly: true,
    run: ({ scale }) => runJob(job, 'ours', scale),
  };
}

async function runJob(job: string, system: string, { windowMs }: Scale): Promise<Values> {
  const result = await new Program({
    ...ours.program('gateway', { job, system, windowMs }, {}),
    plannedMs: 120_000,
  }).result();
  return Object.fromEntries(Object.entries(result).map(([key, value]) => [`gateway.${job}.${key}`, value]));
}
