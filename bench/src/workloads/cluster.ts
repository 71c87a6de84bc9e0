// SPDX-License-Identifier: Apache-2.0
/** Three members and a client on this machine: round trips, throughput, the outage after the leader is killed, and the cost of an idle member. */
import { mkdirSync, rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { processFootprint } from '../contenders/footprint.ts';
import { freePort, newDirectory } from '../contenders/places.ts';
import { Program, type Values } from '../contenders/program.ts';
import { latencyMetrics, latencyValues, namedValue, type Stage, type Workload } from './workload.ts';

const MEMBER_IDS = [0, 1, 2];
const ENDPOINTS_PER_MEMBER = 5;
/** Messages that may be unanswered while throughput is measured. */
const WINDOW = 1000;
/** Five processes compile their code on the same cores. */
const WARM_UP_FACTOR = 5;
/** At most 1.5 times as long as the reference. */
const ROUND_TRIP_TARGET = { '': { ratio: 0.67 } };

/** For both contenders. Terms are short, so that all their pages have been touched after the warm-up. */
const TERMS = { 'aeron.term.buffer.length': '1m' };
const SETTINGS = {
  ...TERMS,
  'aeron.cluster.log.channel': 'aeron:udp?term-length=4m',
  'aeron.cluster.leader.heartbeat.timeout': '2s',
};

const busyCluster: Workload = {
  group: 'Cluster',
  metrics: [
    ...latencyMetrics('cluster.trip', 'round trip, 32 bytes', [ROUND_TRIP_TARGET, ROUND_TRIP_TARGET]),
    {
      id: 'cluster.rate',
      name: 'answered messages, 32 bytes',
      unit: 'k msg/s',
      isMoreBetter: true,
      targets: { '': { ratio: 0.75 } },
    },
    {
      id: 'cluster.outage',
      name: 'outage after kill -9, heartbeat timeout 2 s',
      unit: 'ms',
      isMoreBetter: false,
      targets: { '': { ratio: 1 } },
    },
  ],
  run: (stage) =>
    withCluster(stage, (members, ingress) =>
      stage.withDriver(TERMS, async (driver) => {
        const { warmUpMs, windowMs } = stage.scale;
        const pids = members.map(({ pid }) => pid).join();
        const args = { ingress, pids, length: 32, window: WINDOW, warmUpMs: warmUpMs * WARM_UP_FACTOR, windowMs };
        const result = await driver.start('cluster-client', args).result();
        return {
          ...latencyValues('cluster.trip', result),
          'cluster.rate': namedValue(result, 'rate') / 1e3,
          'cluster.outage': namedValue(result, 'outageMs'),
        };
      }),
    ),
};

const idleCluster: Workload = {
  group: 'Cluster',
  metrics: [
    {
      id: 'cluster.idle.cpu',
      name: 'idle, processor of the busiest member',
      unit: '% of a core',
      isMoreBetter: false,
      targets: { '': { atMost: 2 } },
    },
  ],
  run: (stage) =>
    withCluster(stage, async (members) => {
      await sleep(WARM_UP_FACTOR * stage.scale.settleMs); // includes the start, the election and most compilation
      const loads = await Promise.all(members.map((member) => loadOf(member, WARM_UP_FACTOR * stage.scale.idleMs)));
      return { 'cluster.idle.cpu': Math.max(...loads) };
    }),
};

export const cluster: readonly Workload[] = [busyCluster, idleCluster];

/** In % of a core. */
export async function loadOf(member: Program, durationMs: number): Promise<number> {
  const before = processFootprint(member.pid);
  await sleep(durationMs);
  if (member.hasEnded) {
    throw new Error(member.complaint());
  }
  return ((processFootprint(member.pid).cpuMs - before.cpuMs) * 100) / durationMs;
}

async function withCluster(
  { contender }: Stage,
  use: (members: readonly Program[], ingressEndpoints: string) => Promise<Values>,
): Promise<Values> {
  const directory = newDirectory('cluster');
  mkdirSync(directory);
  const endpoints = await Promise.all(MEMBER_IDS.map(freeEndpoints));
  const members = endpoints.map(
    (own, id) =>
      new Program(
        contender.clusterNode({
          ...SETTINGS,
          'aeron.dir': `${directory}/driver${id}`,
          'aeron.archive.dir': `${directory}/archive${id}`,
          'aeron.archive.control.channel': `aeron:udp?endpoint=${own.at(-1)}`,
          'aeron.cluster.dir': `${directory}/cluster${id}`,
          'aeron.cluster.members': endpoints.map((each, memberId) => [memberId, ...each].join()).join('|'),
          'aeron.cluster.member.id': id,
        }),
      ),
  );
  try {
    return await use(members, endpoints.map(([ingress], id) => `${id}=${ingress}`).join());
  } finally {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(directory, { recursive: true, force: true });
  }
}

function freeEndpoints(): Promise<string[]> {
  return Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, async () => `localhost:${await freePort()}`));
}
