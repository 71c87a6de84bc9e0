// SPDX-License-Identifier: Apache-2.0
/**
 * The client operations that publications, subscriptions and images use. These classes depend only on the interfaces
 * here, so tests can create them without a client.
 */

import type { Clock, Duration, Scheduler } from '@aeron/core/internal';
import type { WaitSchedule } from './wait-schedule.ts';

/** Options of a call that waits asynchronously. */
export interface WaitOptions {
  /** Cancels the wait. The promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** The timeout, after which the call rejects. For commands to the driver, the default is `driverTimeoutMs`. */
  readonly timeoutMs?: Duration;
}

/**
 * A request to add or remove a destination. The destination is given as a channel. REMOVE_DESTINATION also accepts the
 * destination's registration id.
 */
export type DestinationChange = readonly [
  command: 'ADD_DESTINATION' | 'REMOVE_DESTINATION' | 'ADD_RCV_DESTINATION' | 'REMOVE_RCV_DESTINATION',
  resourceRegistrationId: number,
  destination: string | number | bigint,
];

/** The client operations that every resource uses. */
export interface ResourceConductor {
  /** Whether the client is closed or closing. Then only `isClosed` and `reportError` may be used. */
  readonly isClosed: boolean;
  /** The error that closed the client. Undefined while it is open, and if the application closed it. */
  readonly closeReason?: Error | undefined;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly waitSchedule: WaitSchedule;
  /** Whether the application runs the client's duty cycles itself (`useConductorAgentInvoker`). */
  readonly usesAgentInvoker?: boolean;
  /** Passes an error to the application's error handler. */
  reportError(error: unknown): void;
  /** Status of a channel endpoint, by the id of its status counter. */
  channelStatus(channelStatusId: number): number;
  /** Local addresses of a channel endpoint, as `ip:port`. Empty until bound. */
  localSocketAddresses(channelStatusId: number): string[];
  /** Runs a duty cycle of the client, so that a waiting resource sees the driver's messages. @returns work count. */
  service(): number;
  /** Adds or removes a destination. Returns the correlation id, which also identifies an added destination. */
  changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number>;
  /** Like `changeDestination`, but without waiting. Returns the correlation id, for `aeron.isCommandActive`. */
  asyncChangeDestination(change: DestinationChange): number;
}

/** The client operations that an image uses. */
export interface ImageConductor extends ResourceConductor {
  /** Makes the driver reject an image at `position`. */
  rejectImage(imageCorrelationId: number, position: number, reason: string, options?: WaitOptions): Promise<void>;
}
