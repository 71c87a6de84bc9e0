// SPDX-License-Identifier: Apache-2.0
/** All workloads, in the order of the table. */
import { archive } from './archive.ts';
import { attacks } from './attacks.ts';
import { cluster } from './cluster.ts';
import { disturbance } from './disturbance.ts';
import { driverLifecycle } from './driver-lifecycle.ts';
import { eventLog } from './event-log.ts';
import { gateway } from './gateway.ts';
import { groups } from './groups.ts';
import { ipcCosts } from './ipc-costs.ts';
import { ipcRoundTrips } from './ipc-round-trips.ts';
import { ipcThroughput } from './ipc-throughput.ts';
import { load } from './load.ts';
import { loss } from './loss.ts';
import { presets } from './presets.ts';
import { security } from './security.ts';
import { streams } from './streams.ts';
import { threads } from './threads.ts';
import { topics } from './topics.ts';
import { typed } from './typed.ts';
import { udp } from './udp.ts';
import { webServer } from './web-server.ts';
import type { Workload } from './workload.ts';

export const WORKLOADS: readonly Workload[] = [
  ...ipcThroughput,
  ...ipcCosts,
  ...ipcRoundTrips,
  ...udp,
  ...security,
  ...groups,
  ...loss,
  ...streams,
  ...driverLifecycle,
  ...load,
  ...disturbance,
  ...presets,
  ...threads,
  ...eventLog,
  ...archive,
  ...cluster,
  ...typed,
  webServer,
  topics,
  ...gateway,
  ...attacks,
];
