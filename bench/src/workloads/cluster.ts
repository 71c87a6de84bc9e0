// SPDX-License-Identifier: Apache-2.0
/**
 * Three members and a client on this machine: round trips, throughput, the outage after the leader is killed, and the
 * cost of an idle member.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../../tests/support/ports.ts';
import { processFootprint } from '../../../tests/support/proc.ts';
import type { DriverProperties } from '../contenders/contender.ts';
import { newDirectory } from '../contenders/directories.ts';
import { type Command, Program, type Values } from '../contenders/program.ts';
import { latencyMetrics, latencyValues, namedValue, type Workload, type WorkloadFixture } from './workload.ts';

const MEMBER_IDS = [0, 1, 2];
const ENDPOINTS_PER_MEMBER = 5;
/** Messages that may be pending while throughput is measured. */
const WINDOW = 1000;
/** Five processes compile their code on the same cores. */
const WARM_UP_FACTOR = 5;
const ROUND_TRIP_TARGETS = [{ '': { ratio: 1.5 } }, { '': { ratio: 0.67 } }];

/** For both contenders. Terms are short, so that all their pages have been touched after the warm-up. */
const TERMS = { 'aeron.term.buffer.length': '1m' };
const SETTINGS = { ...TERMS, 'aeron.cluster.log.channel': 'aeron:udp?term-length=4m' };
/** On a disk, throughput varies more from second to second. */
const DISK_WINDOW_FACTOR = 3;
const AS_FAST = { '': { ratio: 1 } };

const busyCluster: Workload = {
  group: 'Cluster',
  metrics: [
    ...latencyMetrics('cluster.trip', 'round trip, 32 bytes', ROUND_TRIP_TARGETS),
    {
      id: 'cluster.rate',
      name: 'acknowledged messages, 32 bytes',
      unit: 'k msg/s',
      isHigherBetter: true,
      targets: { '': { ratio: 1.2 } },
    },
    {
      id: 'cluster.outage',
      name: 'outage after kill -9, heartbeat timeout 2 s',
      unit: 'ms',
      isHigherBetter: false,
      targets: { '': { ratio: 1 } },
    },
  ],
  run: async (fixture) => {
    const result = await runClient(fixture, IN_MEMORY, 'rate,trips,outage');
    return {
      ...latencyValues('cluster.trip', result),
      'cluster.rate': namedValue(result, 'rate') / 1e3,
      'cluster.outage': namedValue(result, 'outageMs'),
    };
  },
};

const typedCalls: Workload = {
  group: 'Cluster',
  isOursOnly: true,
  metrics: [
    { id: 'cluster.calls.raw', name: 'awaited raw requests', unit: 'k calls/s', isHigherBetter: true },
    { id: 'cluster.calls.typed', name: 'awaited typed commands', unit: 'k calls/s', isHigherBetter: true },
    {
      id: 'cluster.calls.cost',
      name: 'cost of a typed command',
      unit: 'raw requests',
      isHigherBetter: false,
      targets: { '': { atMost: 2 } },
    },
  ],
  run: async (fixture) => {
    const [raw, typed] = [await callRate(fixture, 'raw'), await callRate(fixture, 'typed')];
    return { 'cluster.calls.raw': raw / 1e3, 'cluster.calls.typed': typed / 1e3, 'cluster.calls.cost': raw / typed };
  },
};

async function callRate(fixture: WorkloadFixture, kind: 'raw' | 'typed'): Promise<number> {
  const { warmUpMs, windowMs } = fixture.scale;
  const args = { kind, window: WINDOW, warmUpMs: warmUpMs * WARM_UP_FACTOR, windowMs: 2 * windowMs };
  const use = (_: unknown, ingress: string): Promise<Values> =>
    fixture.withDriver(TERMS, (driver) => driver.start('cluster-calls', { ...args, ingress }).result());
  return namedValue(
    await withCluster(fixture, kind === 'typed' ? { ...IN_MEMORY, service: 'typed-service' } : IN_MEMORY, use),
    'rate',
  );
}

/** How the members run. Omitted settings have their defaults. */
interface Setup {
  /** Then the files of the members are in the directory for temporary files, which must be on a real disk. */
  readonly isOnDisk: boolean;
  readonly properties: DriverProperties;
  readonly service?: 'typed-service';
  /** Added to each sync, by strace. */
  readonly syncDelayMs?: number;
}

function syncLevel(level: number): DriverProperties {
  return { 'aeron.archive.file.sync.level': level, 'aeron.archive.catalog.file.sync.level': level };
}

const IN_MEMORY: Setup = {
  isOnDisk: false,
  properties: { ...syncLevel(0), 'aeron.cluster.leader.heartbeat.timeout': '2s' },
};

function onDisk(id: string, name: string, setup: Omit<Setup, 'isOnDisk'>, targets = {}): Workload {
  return {
    group: 'Cluster',
    metrics: [
      { id, name: `acknowledged messages, on a disk, ${name}`, unit: 'k msg/s', isHigherBetter: true, targets },
    ],
    run: async (fixture) => {
      const result = await runClient(fixture, { ...setup, isOnDisk: true }, 'rate');
      return { [id]: namedValue(result, 'rate') / 1e3 };
    },
  };
}

const defaultFailover: Workload = {
  group: 'Cluster',
  isOursOnly: true,
  metrics: [
    {
      id: 'cluster.disk.outage',
      name: 'outage after kill -9, on a disk, default timeouts',
      unit: 'ms',
      isHigherBetter: false,
      targets: { '': { atMost: 3000 } },
    },
  ],
  run: async (fixture) => {
    const result = await runClient(fixture, { isOnDisk: true, properties: {} }, 'rate,outage');
    return { 'cluster.disk.outage': namedValue(result, 'outageMs') };
  },
};

interface Times {
  readonly warmUpMs: number;
  readonly windowMs: number;
}

/** @returns thousands of responses a second, and the median round trip, of members that sync to a disk. */
export async function syncedCluster(fixture: WorkloadFixture, times: Times): Promise<Values> {
  const result = await runClient(fixture, { isOnDisk: true, properties: syncLevel(1) }, 'rate,trips', times);
  return { rate: namedValue(result, 'rate') / 1e3, tripMs: namedValue(result, 'p50') / 1e6 };
}

function timesOf({ scale: { warmUpMs, windowMs } }: WorkloadFixture, { isOnDisk }: Setup): Times {
  return { warmUpMs: warmUpMs * WARM_UP_FACTOR, windowMs: isOnDisk ? windowMs * DISK_WINDOW_FACTOR : windowMs };
}

/** @param parts what the client measures, separated by commas. */
function runClient(
  fixture: WorkloadFixture,
  setup: Setup,
  parts: string,
  times = timesOf(fixture, setup),
): Promise<Values> {
  return withCluster(fixture, setup, (members, ingress) =>
    fixture.withDriver(TERMS, (driver) => {
      const pids = members.map(({ pid }) => pid).join();
      return driver.start('cluster-client', { ingress, pids, parts, length: 32, window: WINDOW, ...times }).result();
    }),
  );
}

/** The program keeps its process id, and only its syncs are traced. */
function withSyncDelay(delayMs: number | undefined, program: Command): Command {
  if (delayMs === undefined) {
    return program;
  }
  const calls = 'fsync,fdatasync';
  const options = [
    '-Dfqq',
    '--seccomp-bpf',
    '-o/dev/null',
    `--trace=${calls}`,
    `--inject=${calls}:delay_exit=${delayMs}ms`,
  ];
  return { ...program, command: 'strace', args: [...options, program.command, ...program.args] };
}

const idleCluster: Workload = {
  group: 'Cluster',
  metrics: [
    {
      id: 'cluster.idle.cpu',
      name: 'idle, CPU of the busiest member',
      unit: '% of a core',
      isHigherBetter: false,
      targets: { '': { atMost: 2 } },
    },
  ],
  run: (fixture) =>
    withCluster(fixture, IN_MEMORY, async (members) => {
      await sleep(WARM_UP_FACTOR * fixture.scale.settleMs); // includes the start, the election and most compilation
      const loads = await Promise.all(members.map((member) => loadOf(member, WARM_UP_FACTOR * fixture.scale.idleMs)));
      return { 'cluster.idle.cpu': Math.max(...loads) };
    }),
};

export const cluster: readonly Workload[] = [
  busyCluster,
  idleCluster,
  typedCalls,
  onDisk('cluster.disk.unsynced', 'sync level 0', { properties: syncLevel(0) }),
  onDisk('cluster.disk.synced', 'sync level 1', { properties: syncLevel(1) }, AS_FAST),
  {
    ...onDisk('cluster.disk.unchecked', 'no divergence detection', {
      properties: { 'aeron.cluster.service.divergence.check': 'false' },
    }),
    isOursOnly: true,
  },
  onDisk('cluster.disk.slow', 'syncs 5 ms slower', { properties: syncLevel(1), syncDelayMs: 5 }, AS_FAST),
  defaultFailover,
];

/** In % of a core. */
async function loadOf(member: Program, durationMs: number): Promise<number> {
  const before = processFootprint(member.pid);
  await sleep(durationMs);
  if (member.hasEnded) {
    throw new Error(member.errorOutput());
  }
  return ((processFootprint(member.pid).cpuMs - before.cpuMs) * 100) / durationMs;
}

async function withCluster(
  { contender }: WorkloadFixture,
  setup: Setup,
  use: (members: readonly Program[], ingressEndpoints: string) => Promise<Values>,
): Promise<Values> {
  const directory = newDirectory('cluster');
  mkdirSync(directory);
  const data = setup.isOnDisk ? mkdtempSync(join(tmpdir(), 'aeron-bench-')) : directory;
  const endpoints = await Promise.all(MEMBER_IDS.map(freeEndpoints));
  const members = endpoints.map(
    (own, id) =>
      new Program(
        withSyncDelay(
          setup.syncDelayMs,
          contender.clusterNode(
            {
              ...SETTINGS,
              ...setup.properties,
              'aeron.dir': `${directory}/driver${id}`,
              'aeron.archive.dir': `${data}/archive${id}`,
              'aeron.archive.control.channel': `aeron:udp?endpoint=${own.at(-1)}`,
              'aeron.cluster.dir': `${data}/cluster${id}`,
              'aeron.cluster.members': endpoints.map((each, memberId) => [memberId, ...each].join()).join('|'),
              'aeron.cluster.member.id': id,
            },
            setup.service,
          ),
        ),
      ),
  );
  try {
    return await use(members, endpoints.map(([ingress], id) => `${id}=${ingress}`).join());
  } finally {
    await Promise.all(members.map((member) => member.stop()));
    rmSync(data, { recursive: true, force: true });
    rmSync(directory, { recursive: true, force: true });
  }
}

function freeEndpoints(): Promise<string[]> {
  return Promise.all(Array.from({ length: ENDPOINTS_PER_MEMBER }, async () => `localhost:${await freePort()}`));
}
