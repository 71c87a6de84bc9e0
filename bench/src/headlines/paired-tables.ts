// SPDX-License-Identifier: Apache-2.0
/** The published figures of the paired jobs: their tables, and where the record has their values. */
import type { Measures } from '../paired/workloads.ts';
import type { Summary } from '../report/samples.ts';
import { summaryOf } from './figures.ts';
import { CLEAN_LINK, LOSSY_LINK, PAIRED_JOBS, type PairedJobId, type SideName, valueName } from './paired-jobs.ts';
import { type Measurement, roundsOf } from './record.ts';

export interface PairedFigure {
  readonly name: string;
  readonly unit: string;
  readonly job: PairedJobId;
  /** The sides that have the figure, each with its name among the values of the job. */
  readonly values: Readonly<Partial<Record<SideName, string>>>;
}

export interface PairedTable {
  readonly columns: Readonly<Partial<Record<SideName, string>>>;
  readonly figures: readonly PairedFigure[];
}

const ipc = figuresOf('awaited IPC stream', 'ordinary.ipc');
const udp = figuresOf('awaited UDP stream', 'ordinary.udp');
const cluster = figuresOf('200 awaited cluster calls', 'ordinary.cluster');

const ORDINARY = {
  ipcMixed: ipc('mixed sizes', 'MB/s', 'mixed', 'megabytesPerSecond'),
  ipcCpu: ipc('CPU time per mixed message', 'µs', 'mixed', 'cpuUs'),
  ipcMedium: ipc('2 KiB', 'MB/s', '2048', 'megabytesPerSecond'),
  ipcLarge: ipc('64 KiB', 'MB/s', '65536', 'megabytesPerSecond'),
  udpMixed: udp('mixed sizes', 'MB/s', 'mixed', 'megabytesPerSecond'),
  udpCpu: udp('CPU time per mixed message', 'µs', 'mixed', 'cpuUs'),
  udpMedium: udp('2 KiB', 'MB/s', '2048', 'megabytesPerSecond'),
  udpLarge: udp('64 KiB', 'MB/s', '65536', 'megabytesPerSecond'),
  clusterRate: cluster('throughput', 'calls/s', '2048.200', 'callsPerSecond'),
  clusterMemory: cluster('memory', 'MiB', '2048.200', 'memoryMiB'),
};

const CLEAN = ofLink('no loss', CLEAN_LINK);
export const LOSSY = ofLink('1 % loss', LOSSY_LINK);
const BACK_TO_BACK = ofTrips('back to back', '200.1');
export const PACED = ofTrips('one each ms', '200.1000');

const atFullSpeed = figuresOf('full speed', 'subjects.rate');
const atFixedRate = figuresOf('5,000 messages/s', 'subjects.latency');

export const SUBJECTS = {
  rate: atFullSpeed('throughput', 'deliveries/s', 'mixed', 'messagesPerSecond'),
  cpu: atFullSpeed('CPU time per delivery', 'µs', 'mixed', 'cpuUs'),
  memory: atFullSpeed('memory', 'MiB', 'mixed', 'memoryMiB'),
  p50: atFixedRate('p50', 'µs', 'mixed.5000', 'p50Us'),
  p99: atFixedRate('p99', 'µs', 'mixed.5000', 'p99Us'),
  pacedCpu: atFixedRate('CPU time per delivery', 'µs', 'mixed.5000', 'cpuUs'),
};

/** By the names of their parts in docs/performance.md. */
export const PAIRED_TABLES: Readonly<Record<string, PairedTable>> = {
  ordinary: tableOf({ ours: 'ours', tcp: 'TCP socket', java: "Java's driver", nats: 'NATS' }, ORDINARY),
  bottleneck: tableOf({ ours: 'ours', tcp: 'TCP CUBIC', bbr: 'TCP BBR', java: "Java's driver" }, CLEAN, LOSSY),
  echo: tableOf(
    { 'event-loop-echo': 'UDP, event loop', ours: 'UDP, `aeronmd`', 'ipc-echo': 'IPC', tcp: 'TCP socket' },
    BACK_TO_BACK,
    PACED,
  ),
  subjects: tableOf({ ours: 'ours', nats: 'NATS' }, SUBJECTS),
};

/** @throws Error if the side does not have the figure, or a round is missing. */
export function pairedSummary(record: readonly Measurement[], figure: PairedFigure, side: SideName): Summary {
  const name = figure.values[side];
  if (name === undefined) {
    throw new Error(`a side does not have this figure: side=${side} figure=${figure.name}`);
  }
  return summaryOf(roundsOf(record, figure.job, name));
}

function ofLink(title: string, link: string) {
  const figure = figuresOf(title, 'bottleneck');
  const slice = `mixed.${link}`;
  return {
    goodput: figure('goodput', 'Mbit/s', slice, 'megabitsPerSecond'),
    queue: figure('queueing delay, p95', 'ms', slice, 'queueMs'),
    // A socket does not report its retransmissions.
    resent: figure('retransmitted', '%', slice, 'resentPercent', ['ours', 'java']),
    cpu: figure('CPU time', '% of a core', slice, 'cpuPercent'),
  };
}

function ofTrips(title: string, slice: string) {
  const figure = figuresOf(title, 'echo');
  return {
    p50: figure('p50', 'µs', slice, 'p50Us'),
    p999: figure('p99.9', 'µs', slice, 'p999Us'),
    cpu: figure('CPU time per call', 'µs', slice, 'cpuUs'),
  };
}

function figuresOf(title: string, job: PairedJobId) {
  const allSides: readonly SideName[] = PAIRED_JOBS[job].sides;
  return (name: string, unit: string, slice: string, key: keyof Measures, sides = allSides): PairedFigure => ({
    name: `${title}: ${name}`,
    unit,
    job,
    values: Object.fromEntries(sides.map((side) => [side, valueName(side, slice, key)])),
  });
}

function tableOf(columns: PairedTable['columns'], ...groups: Record<string, PairedFigure>[]): PairedTable {
  return { columns, figures: groups.flatMap((group) => Object.values(group)) };
}
