// SPDX-License-Identifier: Apache-2.0
/** The state shared by the parts of the sender. Sender only. */
import type { CachedClock, Schedule } from '@aeron/core/internal';
import type { ConductorOutbox } from '../shared/driver-queues.ts';
import type { DriverEvents } from '../status/driver-events.ts';
import type { SenderCounters } from './sender-counters.ts';

export interface SenderShared {
  /** The cached time of the current pass. */
  readonly clock: CachedClock;
  readonly schedule: Schedule;
  readonly counters: SenderCounters;
  readonly outbox: ConductorOutbox;
  readonly events: DriverEvents;
}

/** The stages of the sender's schedule. */
export const SenderStage = { COMMANDS: 0, PUBLICATIONS: 1, CONTROL: 2 } as const;
