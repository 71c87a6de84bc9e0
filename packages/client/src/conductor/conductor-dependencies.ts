// SPDX-License-Identifier: Apache-2.0
/** The dependencies that the conductor shares with its helper classes. The conductor implements this interface. */

import type { DriverVersions } from '@aeron/codecs/internal';
import type { CountersReader } from '@aeron/core';
import type { DeliveryConductor, Publication } from '../publication/publication.ts';
import type { WaitSchedule } from '../waiting/wait-schedule.ts';
import type { Callbacks } from './callbacks.ts';
import type { ClientConfig } from './client-options.ts';
import type { DriverCommands } from './driver-commands.ts';
import type { DriverProxy } from './driver-proxy.ts';
import type { LogBuffersRegistry } from './log-buffers-registry.ts';
import type { ResourceMap } from './resource-map.ts';

export interface ConductorDependencies {
  readonly config: ClientConfig;
  readonly proxy: DriverProxy;
  readonly waitSchedule: WaitSchedule;
  readonly counters: CountersReader;
  readonly driverVersions: DriverVersions;
  readonly callbacks: Callbacks;
  readonly commands: DriverCommands;
  readonly resources: ResourceMap;
  readonly logs: LogBuffersRegistry;
  readonly closeReason: Error | undefined;
  readonly deliveries: DeliveryConductor & {
    include(publication: Publication): void;
    onClose(publication: Publication): void;
  };
  /** Runs one duty cycle, unless one is already running. Returns the work count. */
  service(): number;
  /** Closes the client because of an error. */
  terminate(reason: Error): void;
}
