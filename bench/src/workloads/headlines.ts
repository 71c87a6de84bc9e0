// SPDX-License-Identifier: Apache-2.0
/** The few metrics that docs/performance.md compares with Java Aeron. `--headlines` measures only these. */
import { WORKLOADS } from './all.ts';
import type { Workload } from './workload.ts';

/** Names by metric id, in the order of the page. */
export const HEADLINES: Readonly<Record<string, string>> = {
  'ipc.rate.offer.32.1x1.poll': 'IPC rate, 32 bytes',
  'ipc.rate.offer.1344.1x1.poll': 'IPC rate, 1,344 bytes',
  'ipc.ping.32.p50': 'IPC round trip',
  'udp.rate.32.1408': 'UDP rate, 32 bytes',
  'udp.rate.1344.1408': 'UDP rate, 1,344 bytes',
  'udp.ping.32.1408.p50': 'UDP round trip',
  'secure.rate.1344': 'UDP rate, 1,344 bytes, ours encrypted',
  'idle.cpu': 'idle driver, CPU',
  'archive.288.record': 'recording, 288 bytes',
  'archive.288.replay': 'replay, 288 bytes',
  'cluster.trip.p50': 'cluster round trip, not synced',
  'cluster.rate': 'cluster rate, not synced',
  'cluster.disk.synced': 'cluster rate, synced to disk',
  'cluster.outage': 'cluster outage after kill -9',
};

/** What a user gets on Linux without settings. '' stands for workloads without variants. */
export const USUAL_VARIANTS: readonly string[] = ['', 'offload', 'with our driver and client'];

/** The workloads of the headlines, without other variants and without peers. */
export function headlineWorkloads(): Workload[] {
  return WORKLOADS.filter(({ metrics }) => metrics.some(({ id }) => id in HEADLINES)).map((workload) => ({
    ...workload,
    variants: workload.variants?.filter(({ name }) => USUAL_VARIANTS.includes(name)) ?? [],
    peers: [],
  }));
}
