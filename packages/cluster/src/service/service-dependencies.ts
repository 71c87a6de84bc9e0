// SPDX-License-Identifier: Apache-2.0

import type { ArchiveClientConfig } from '@aeron/archive';
import type { Aeron } from '@aeron/client';
import type { Clock, ComponentLogger, DutyCycleTracker, ErrorHandler } from '@aeron/core/internal';
import type { ServiceLogState } from '../state/service-log-state.ts';
import type { PauseMonitor } from '../status/pause-monitor.ts';
import type { Readiness } from '../status/readiness.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { Cluster } from './cluster.ts';
import type { ClusteredService } from './clustered-service.ts';
import type { ContainerConfig } from './container-settings.ts';
import type { CostMeter } from './cost-meter.ts';
import type { FileMaintenance } from './file-maintenance.ts';
import type { LogEntries, LogReader } from './log-entries.ts';
import type { ModuleLink } from './module-link.ts';
import type { ModuleRequests } from './module-requests.ts';
import type { ReplayCost } from './replay-cost.ts';
import type { RollbackGuard } from './rollback-guard.ts';
import type { ServiceCallbacks } from './service-callbacks.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';
import type { StandbyReaders } from './standby-readers.ts';

export interface ServiceDependencies {
  readonly aeron: Aeron;
  readonly clock: Clock;
  readonly config: ContainerConfig;
  readonly archiveConfig: ArchiveClientConfig;
  readonly service: ClusteredService;
  readonly cluster: Cluster;
  readonly callbacks: ServiceCallbacks;
  readonly ioObserver: ServiceIoObserver;
  readonly state: ServiceLogState;
  readonly sessions: ClientSessions;
  readonly readers: StandbyReaders;
  readonly link: ModuleLink;
  readonly meter: CostMeter;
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
  readonly logger: ComponentLogger;
  readonly onError: ErrorHandler;
  /** Writes the member id to the mark file, so that tools can tell which member the service belongs to. */
  readonly onMember: (memberId: number) => void;
}
