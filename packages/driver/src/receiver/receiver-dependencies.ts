// SPDX-License-Identifier: Apache-2.0
/** Services shared by the parts of the receiver. */

import type { Ledger } from '@aeron/codecs/internal';
import type { CachedClock, Clock, Datagrams, Schedule } from '@aeron/core/internal';
import type { ConductorOutbox } from '../agents/conductor-outbox.ts';
import type { ReceiverConfig } from '../config/agent-configs.ts';
import type { DriverEvents } from '../events/driver-events.ts';
import type { WildcardPortManager } from '../media/wildcard-port-manager.ts';
import type { TransportSecurity } from '../security/transport-security.ts';
import type { ReceiverCounters } from './receiver-counters.ts';

export interface ReceiverDependencies {
  /** Time of the current pass. */
  readonly time: CachedClock;
  readonly schedule: Schedule;
  /** The real clock, for exact timestamps. */
  readonly clock: Clock;
  readonly datagrams: Datagrams;
  readonly security?: TransportSecurity | undefined;
  readonly ports: WildcardPortManager;
  readonly config: ReceiverConfig;
  readonly counters: ReceiverCounters;
  readonly newStreams: Ledger;
  readonly outbox: ConductorOutbox;
  readonly events: DriverEvents;
}

/** The stages of the receiver's schedule. */
export const ReceiverStage = { COMMANDS: 0, SOCKETS: 1, IMAGES: 2 } as const;
