// SPDX-License-Identifier: Apache-2.0
/** What one round of `--headlines` runs. */
import { type Contender, javaContender, ours } from '../contenders/contender.ts';
import { Program } from '../contenders/program.ts';
import type { Durations, Job } from './job.ts';
import { pairedJobs } from './paired-jobs.ts';
import { ipcRate, ipcRoundTrips, type Measure, recordAndReplay, udpRate, udpRoundTrips } from './polled.ts';
import { syncedCluster } from './synced-cluster.ts';

/** docs/performance.md describes these durations. */
export const PUBLISHED: Durations = {
  warmUpMs: 2000,
  windowMs: 1500,
  // The first write to a page is slow, so the warm-up sends enough messages to touch each page of an IPC log.
  warmUpPings: 3_200_000,
  pings: 300_000,
  recordedBytes: 192 * 1024 ** 2,
  touchedBytes: 2 * 1024 ** 3,
  replicatedWarmUpMs: 20_000,
  replicatedWindowMs: 2000,
  pacedMs: 4000,
  pairedRounds: 5,
};

/** Only shows that each job runs. */
export const BRIEF: Durations = {
  warmUpMs: 200,
  windowMs: 200,
  warmUpPings: 20_000,
  pings: 50_000,
  recordedBytes: 8 * 1024 ** 2,
  touchedBytes: 0,
  replicatedWarmUpMs: 1000,
  replicatedWindowMs: 200,
  pacedMs: 300,
  pairedRounds: 1,
};

/** The jobs of a group are compared with each other, so they run one after the other. */
const GROUPS: readonly (readonly Job[])[] = [
  compareWithJava('ipc-rate', ipcRate('offer')),
  compareWithJava('exclusive-rate', ipcRate('exclusive')),
  compareWithJava('ipc-trip', ipcRoundTrips),
  compareWithJava('udp-rate', udpRate),
  compareWithJava('udp-trip', udpRoundTrips),
  compareWithJava('archive', recordAndReplay),
  compareWithJava('cluster', syncedCluster),
  ['request.ipc', 'request.nats', 'request.udp'].map(awaitedJob),
  ['replicated.java', 'replicated.raw', 'replicated.typed', 'replicated.nats', 'replicated.topics'].map(awaitedJob),
  ['life.nats', 'life.ours', 'life.etcd'].map(awaitedJob),
  pairedJobs(),
];

/** Every other round runs each group backwards, so that no side is always first. */
export function jobsOfRound(round: number): Job[] {
  return GROUPS.flatMap((group) => (round % 2 === 1 ? group : group.toReversed()));
}

function compareWithJava(name: string, measure: Measure): Job[] {
  return [
    { id: `${name}.ours`, run: (durations) => measure(ours, durations) },
    { id: `${name}.java`, run: (durations, java) => measure(javaContender(java) as Contender, durations) },
  ];
}

function awaitedJob(id: string): Job {
  return {
    id,
    run: (durations, java) =>
      new Program(ours.program('awaited', { java: JSON.stringify(java), ...durations, job: id }, {})).result(),
  };
}
