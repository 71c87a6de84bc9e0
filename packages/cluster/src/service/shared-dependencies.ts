// SPDX-License-Identifier: Apache-2.0

import type { Clock, ComponentLogger, ErrorHandler } from '@aeron/core/internal';
import type { ServiceLogState } from '../state/service-log-state.ts';
import type { ClientSessions } from './client-sessions.ts';
import type { ClusteredService } from './clustered-service.ts';
import type { ContainerConfig } from './container-settings.ts';
import type { CostMeter } from './cost-meter.ts';
import type { ModuleLink } from './module-link.ts';
import type { ServiceCallbacks } from './service-callbacks.ts';
import type { ServiceIoObserver } from './service-io-observer.ts';

/** The dependencies that the parts of a service container share. */
export interface SharedDependencies {
  readonly clock: Clock;
  readonly config: ContainerConfig;
  readonly service: ClusteredService;
  readonly state: ServiceLogState;
  readonly link: ModuleLink;
  readonly meter: CostMeter;
  readonly ioObserver: ServiceIoObserver;
  readonly callbacks: ServiceCallbacks;
  readonly sessions: ClientSessions;
  readonly logger: ComponentLogger;
  readonly onError: ErrorHandler;
}
