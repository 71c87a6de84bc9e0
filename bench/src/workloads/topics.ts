// SPDX-License-Identifier: Apache-2.0
/** Topics compared with JetStream, each with three members that sync every write. */
import { ours } from '../contenders/contender.ts';
import { Program, type Values } from '../contenders/program.ts';
import type { Scale } from './scale.ts';
import type { Workload } from './workload.ts';

/** The targets are ratios of this implementation to JetStream. */
const TOPIC_MEASURES = [
  { key: 'publish', name: 'publishing, 1,000 in flight', unit: 'k messages/s', isHigherBetter: true, target: 6 },
  { key: 'read', name: 'reading a backlog', unit: 'k messages/s', isHigherBetter: true, target: 5 },
  {
    key: 'work',
    name: 'shared work with acknowledgements, 4 workers',
    unit: 'k messages/s',
    isHigherBetter: true,
    target: 2,
  },
  { key: 'single', name: 'one awaited publish', unit: 'µs', isHigherBetter: false, target: 1.25 },
  {
    key: 'delivery',
    name: 'p99 from publish to consumer at 2,000 a second',
    unit: 'µs',
    isHigherBetter: false,
    target: 1.25,
  },
] as const;

export const topics: Workload = {
  group: 'Topics',
  metrics: TOPIC_MEASURES.map(({ key, target, ...metric }) => ({
    ...metric,
    id: `topics.${key}`,
    targets: { '': { peer: { name: 'NATS', ratio: metric.isHigherBetter ? target : 1 / target } } },
  })),
  isOursOnly: true,
  peers: [
    { peer: 'NATS', run: (scale) => runJobs('nats', scale) },
    { peer: 'floor', run: (scale) => runJobs('floor', scale) },
  ],
  run: ({ scale }) => runJobs('ours', scale),
};

async function runJobs(system: 'ours' | 'nats' | 'floor', { windowMs }: Scale): Promise<Values> {
  const result = await new Program(ours.program('topics', { role: 'main', system, windowMs }, {})).result();
  return Object.fromEntries(Object.entries(result).map(([key, value]) => [`topics.${key}`, value]));
}
