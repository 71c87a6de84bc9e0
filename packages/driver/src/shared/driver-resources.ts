// SPDX-License-Identifier: Apache-2.0
/**
 * The resources that the agents of a driver get when they are created. A record never changes afterwards.
 *
 * Agents in the same thread share a record. Each further thread has its own, with the same mapped files and shared
 * memory. So agents must exchange data only through that memory and the queues, not through other objects in these
 * records.
 */

import type {
  BroadcastTransmitter,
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
import type { LimitCounters, SystemCounters } from '../status/system-counters.ts';
import type { DriverSuppliers, TerminationValidator } from './driver-suppliers.ts';

/** For every agent. */
export interface AgentResources {
  /** The resolved settings. */
  readonly config: DriverConfig;
  readonly platform: Platform;
  /** Code that replaces parts of the driver. */
  readonly suppliers: DriverSuppliers;
  /** The counters in the mapped CnC file. Only the conductor allocates counters. */
  readonly counters: CounterMemory;
  readonly resolverCounterIds: ResolverCounterIds;
  /** Undefined for a driver without keys. */
  readonly security?: SharedSecurity | undefined;
  /** One slot for each publication and image; see shared-state/. */
  readonly stateMemory: SharedArrayBuffer;
  /** Undefined if nobody can be woken on this platform. */
  readonly wakeFile?: WakeFile | undefined;
  /**
   * Counts an error (system counter 15), records it in the error log, and passes it to the application. Never throws.
   */
  readonly onError: ErrorHandler;
  /** Prints a text for the operator that is no error. */
  readonly notice: (text: string) => void;
  /** Event logging of this thread. */
  readonly events: DriverEvents;
}

/** For the conductor. */
export interface DriverResources extends AgentResources {
  /** Commands from clients. The conductor is the only consumer, and writes the heartbeat. */
  readonly toDriver: ManyToOneRingBuffer;
  /** Events to all clients. The conductor is the only transmitter. */
  readonly toClients: BroadcastTransmitter;
  readonly counters: CountersManager;
  readonly systemCounters: SystemCounters;
  readonly limitCounters: LimitCounters;
  readonly lossReport: LossReport;
  /** Limits of the operating system for socket buffers. */
  readonly socketBufferLimits: SocketBufferLimits;
  /** Updates system counters 26 and 27. Called once per duty cycle of the conductor. */
  readonly conductorDutyCycle: DutyCycleTracker;
  readonly validateTermination: TerminationValidator;
  /** Called for each allowed termination request. Returns at once; the driver closes later. */
  /** Whether the CnC file is no longer where clients look for it. The path may belong to another driver then. */
  readonly isDirectoryRemoved?: () => boolean;
  readonly onTerminationRequested: () => void;
}
