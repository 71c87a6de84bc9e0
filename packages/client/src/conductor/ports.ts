// SPDX-License-Identifier: Apache-2.0
/**
 * What publications, subscriptions and images may ask of their client, and what they are created with. They see only these
 * interfaces, so tests can create them without a client.
 */

import type { LogBuffers } from '@aeron/codecs/internal';
import type { AtomicBuffer, ErrorHandler } from '@aeron/core';
import type { Clock, Scheduler } from '@aeron/core/internal';
import type { Publication } from '../publication/publication.ts';
import type { Image } from '../subscription/image.ts';
import type { Subscription } from '../subscription/subscription.ts';
import type { Poller } from '../waiting/poller.ts';

/** Options of a call that waits. */
export interface WaitOptions {
  /** Ends the wait. The promise rejects with the signal's reason. */
  readonly signal?: AbortSignal;
  /** Ends the wait with a timeout error. Commands to the driver use `driverTimeoutMs` by default. */
  readonly timeoutMs?: number;
}

/** Called when a subscription has a new image. Client calls inside the handler fail with REENTRANT_CALL. */
export type AvailableImageHandler = (image: Image) => void;

/** Called when an image was closed. Its properties still return their last values. */
export type UnavailableImageHandler = (image: Image) => void;

/** A destination is a channel. REMOVE_DESTINATION also accepts its registration id. */
export type DestinationChange = readonly [
  command: 'ADD_DESTINATION' | 'REMOVE_DESTINATION' | 'ADD_RCV_DESTINATION' | 'REMOVE_RCV_DESTINATION',
  resourceRegistrationId: number,
  destination: string | number | bigint,
];

/** What every resource may ask of its client. */
export interface ClientPort {
  /** Whether the client is closed or closing. Then only `isClosed` and `reportError` may be used. */
  readonly isClosed: boolean;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly poller: Poller;
  /** Whether the application runs the client's duty cycles. */
  readonly isInvoked?: boolean;
  /** Passes an error to the application's error handler. */
  reportError(error: unknown): void;
  /** Status of a channel endpoint, by the id of its status counter. */
  channelStatus(channelStatusId: number): number;
  /** Local addresses of a channel endpoint, as `ip:port`. Empty until bound. */
  localSocketAddresses(channelStatusId: number): string[];
  /** Runs a duty cycle of the client, so that a waiting resource sees the driver's messages. @returns work count. */
  service(): number;
  /** @returns the correlation id, which is also the registration id of an added destination. */
  changeDestination(change: DestinationChange, options?: WaitOptions): Promise<number>;
  /** Without waiting for the driver. @returns the correlation id, for `aeron.isCommandActive`. */
  asyncChangeDestination(change: DestinationChange): number;
}

/** What a subscription needs of its client. */
export interface SubscriptionPort extends ClientPort {
  /**
   * Closes a subscription: calls `closeLocally`, calls the unavailable-image handler for each image, and sends REMOVE_SUBSCRIPTION
   * without waiting for the answer. A no-op when it is closed already.
   *
   * @throws AeronError REENTRANT_CALL inside an image, counter or close callback.
   */
  releaseSubscription(subscription: Subscription): void;
  /** Makes the driver reject an image at `position`. */
  rejectImage(imageCorrelationId: number, position: number, reason: string, options?: WaitOptions): Promise<void>;
}

/** What a publication needs of its client. */
export interface PublicationPort extends ClientPort {
  /**
   * Closes a publication: calls `closeLocally` and sends REMOVE_PUBLICATION without waiting for the answer. A no-op when it is closed
   * already.
   *
   * @throws AeronError REENTRANT_CALL inside an image, counter or close callback.
   */
  releasePublication(publication: Publication): void;
}

/** The parameters of a new publication. */
export interface PublicationParameters {
  readonly conductor: PublicationPort;
  readonly channel: string;
  readonly streamId: number;
  readonly sessionId: number;
  /** The values of all counters. */
  readonly counterValues: AtomicBuffer;
  readonly positionLimitId: number;
  readonly channelStatusId: number;
  readonly logBuffers: LogBuffers;
  readonly originalRegistrationId: number;
  readonly registrationId: number;
}

/** The parameters of a new subscription. */
export interface SubscriptionParameters {
  readonly conductor: SubscriptionPort;
  readonly channel: string;
  readonly streamId: number;
  readonly registrationId: number;
  readonly availableImageHandler: AvailableImageHandler | undefined;
  readonly unavailableImageHandler: UnavailableImageHandler | undefined;
}

/** The parameters of a new image. */
export interface ImageParameters {
  readonly subscription: Subscription;
  readonly conductor: SubscriptionPort;
  readonly sessionId: number;
  /** The values of all counters. */
  readonly counterValues: AtomicBuffer;
  readonly subscriberPositionId: number;
  /** The log, which stays mapped for the linger time after the image has gone. */
  readonly logBuffers: LogBuffers;
  /** Receives the errors that fragment handlers throw. If it throws, the poll throws. */
  readonly subscriberErrorHandler: ErrorHandler;
  readonly sourceIdentity: string;
  readonly correlationId: number;
}
