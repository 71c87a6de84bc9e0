// SPDX-License-Identifier: Apache-2.0
/** The figures that lead the page: the paired workloads, with `await`, default settings and real message sizes. */
import { measurePaired } from '../paired/compare.ts';
import { otherSide, thisBuild } from '../paired/sides.ts';
import { type Measures, PAIRED_WORKLOADS, type PairedWorkload, type Slice, type System } from '../paired/workloads.ts';
import { median } from '../report/samples.ts';
import type { Durations, Job } from './job.ts';

const PEERS = ['tcp', 'java', 'nats'] as const;
const SIZES = ['mixed', 2048, 65_536] as const;
const WORKLOAD_NAMES = ['ipc', 'udp', 'cluster'] as const;

type WorkloadName = (typeof WORKLOAD_NAMES)[number];

export interface OrdinaryFigure {
  readonly name: string;
  readonly unit: string;
  readonly job: string;
  /** The sides that have the figure, each with its name among the values of the job. */
  readonly values: Readonly<Partial<Record<System, string>>>;
}

export const ORDINARY_COLUMNS = { ours: 'ours', tcp: 'TCP socket', java: "Java's driver", nats: 'NATS' } as const;

export const ORDINARY = {
  ipcMixed: figure('awaited IPC stream: mixed sizes', 'MB/s', 'ipc', 'mixed', 'megabytesPerSecond'),
  ipcMedium: figure('awaited IPC stream: 2 KiB', 'MB/s', 'ipc', '2048', 'megabytesPerSecond'),
  ipcLarge: figure('awaited IPC stream: 64 KiB', 'MB/s', 'ipc', '65536', 'megabytesPerSecond'),
  udpMixed: figure('awaited UDP stream: mixed sizes', 'MB/s', 'udp', 'mixed', 'megabytesPerSecond'),
  udpMedium: figure('awaited UDP stream: 2 KiB', 'MB/s', 'udp', '2048', 'megabytesPerSecond'),
  udpLarge: figure('awaited UDP stream: 64 KiB', 'MB/s', 'udp', '65536', 'megabytesPerSecond'),
  clusterRate: figure('200 awaited cluster calls: throughput', 'calls/s', 'cluster', '2048.200', 'callsPerSecond'),
  clusterMemory: figure('200 awaited cluster calls: memory', 'MiB', 'cluster', '2048.200', 'memoryMiB'),
};

export const ORDINARY_JOBS: readonly Job[] = WORKLOAD_NAMES.map((name) => ({
  id: `ordinary.${name}`,
  run: (durations, _java, root) => measure(name, durations, root),
}));

async function measure(name: WorkloadName, durations: Durations, root: string): Promise<Record<string, number>> {
  const sides = [thisBuild(root, []), ...peersOf(name).map((peer) => otherSide(root, peer))];
  const changes =
    name === 'cluster' ? { loads: [{ inFlight: 200 }], warmUpMs: durations.replicatedWarmUpMs / 2 } : { sizes: SIZES };
  const values: Record<string, number> = {};
  await measurePaired(
    { ...PAIRED_WORKLOADS[name], ...changes, name },
    sides,
    durations.pairedRounds,
    (slice, results) => {
      for (const [index, { system }] of sides.entries()) {
        const rounds = results[index] ?? [];
        for (const key of Object.keys(rounds[0] ?? {}) as (keyof Measures)[]) {
          values[`${system}.${nameOf(slice)}.${key}`] = median(rounds.flatMap((round) => round[key] ?? []));
        }
      }
    },
  );
  return values;
}

function peersOf(name: WorkloadName): System[] {
  const workload: PairedWorkload = PAIRED_WORKLOADS[name];
  return PEERS.filter((peer) => workload.peers.includes(peer));
}

function nameOf({ size, load }: Slice): string {
  return [size, ...Object.values(load ?? {})].join('.');
}

function figure(
  name: string,
  unit: string,
  workload: WorkloadName,
  slice: string,
  key: keyof Measures,
): OrdinaryFigure {
  const values = ['ours', ...peersOf(workload)].map((system) => [system, `${system}.${slice}.${key}`]);
  return { name, unit, job: `ordinary.${workload}`, values: Object.fromEntries(values) };
}
