// SPDX-License-Identifier: Apache-2.0

import type { ArchiveClientConfig } from '@aeron/archive';
import type { Aeron } from '@aeron/client';
import type { DutyCycleTracker } from '@aeron/core/internal';
import type { PauseMonitor } from '../status/pause-monitor.ts';
import type { Readiness } from '../status/readiness.ts';
import type { Cluster } from './cluster.ts';
import type { FileMaintenance } from './file-maintenance.ts';
import type { LogEntries, LogReader } from './log-entries.ts';
import type { ModuleRequests } from './module-requests.ts';
import type { ReplayCost } from './replay-cost.ts';
import type { RollbackGuard } from './rollback-guard.ts';
import type { SharedDependencies } from './shared-dependencies.ts';
import type { StandbyReaders } from './standby-readers.ts';

export interface ServiceDependencies extends SharedDependencies {
  readonly aeron: Aeron;
  readonly archiveConfig: ArchiveClientConfig;
  readonly cluster: Cluster;
  readonly readers: StandbyReaders;
  readonly files: FileMaintenance;
  readonly requests: ModuleRequests;
  readonly entries: LogEntries;
  readonly reader: LogReader;
  readonly replayCost: ReplayCost;
  readonly rollbackGuard: RollbackGuard;
  readonly readiness: Readiness;
  /** `cycleTracker` and `snapshotTracker` publish the durations of duty cycles and snapshots in counters. */
  readonly cycleTracker: DutyCycleTracker;
  readonly pauses: PauseMonitor;
  readonly snapshotTracker: DutyCycleTracker;
  /** Writes the member id to the mark file, so that tools can tell which member the service belongs to. */
  readonly onMember: (memberId: number) => void;
}
