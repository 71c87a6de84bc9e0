// SPDX-License-Identifier: Apache-2.0
/**
 * The resources that the agents of a driver get when they are created. These objects never change afterwards.
 *
 * Agents in the same thread share one resources object. Each further thread has its own resources object, with the same
 * mapped files and shared memory. So agents must exchange data only through that memory and the queues, and not through
 * any other object in their resources.
 */

import type {
  BroadcastTransmitter,
  ComponentLogger,
  CountersManager,
  DutyCycleTracker,
  ErrorHandler,
  ManyToOneRingBuffer,
  Platform,
  SocketBufferLimits,
  WakeFile,
} from '@aeron/core/internal';
import type { DriverConfig } from '../config/driver-config.ts';
import type { CounterMemory, ResolverCounterIds } from '../naming/resolver-counters.ts';
import type { SharedSecurity } from '../security/shared-keys.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { LossReport } from '../status/loss-report.ts';
import type { LimitCounterLookup, SystemCounters } from '../status/system-counters.ts';
import type { DriverSuppliers, TerminationValidator } from './driver-suppliers.ts';

/** The resources that every agent gets. */
export interface AgentResources {
  /** The resolved settings. */
  readonly config: DriverConfig;
  readonly platform: Platform;
  /** Application code that replaces parts of the driver, such as flow control. */
  readonly suppliers: DriverSuppliers;
  /** The counters in the mapped CnC file. Only the conductor allocates counters. */
  readonly counters: CounterMemory;
  readonly resolverCounterIds: ResolverCounterIds;
  /** Undefined for a driver without security keys. */
  readonly security?: SharedSecurity | undefined;
  /** The state that the agents share, with one slot for each publication and image. See state-table.ts. */
  readonly stateMemory: SharedArrayBuffer;
  /** The file through which sleeping threads are woken. Undefined if this platform can't wake them. */
  readonly wakeFile?: WakeFile | undefined;
  /** Counts an error (system counter 15), adds it to the error log, and passes it to the application. Never throws. */
  readonly onError: ErrorHandler;
  readonly logger: ComponentLogger;
  /** Event logging of this thread. */
  readonly events: DriverEvents;
}

/** The resources that the conductor gets. */
export interface DriverResources extends AgentResources {
  /** The commands from clients. The conductor is the only consumer, and writes the driver heartbeat to this buffer. */
  readonly toDriver: ManyToOneRingBuffer;
  /** Events to all clients. The conductor is the only transmitter. */
  readonly toClients: BroadcastTransmitter;
  readonly counters: CountersManager;
  readonly systemCounters: SystemCounters;
  readonly limitCounters: LimitCounterLookup;
  readonly lossReport: LossReport;
  /** Limits of the operating system for socket buffers. */
  readonly socketBufferLimits: SocketBufferLimits;
  /** Updates the conductor's cycle time counters (system counters 26 and 27). Called once per duty cycle. */
  readonly conductorDutyCycle: DutyCycleTracker;
  readonly validateTermination: TerminationValidator;
  /** Whether the CnC file was deleted or replaced. If so, its path may now belong to another driver. */
  readonly isDirectoryRemoved?: () => boolean;
  /** Called for each allowed termination request. The callback returns immediately; the driver closes later. */
  readonly onTerminationRequested: () => void;
}
