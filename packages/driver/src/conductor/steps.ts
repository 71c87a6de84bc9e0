// SPDX-License-Identifier: Apache-2.0
/**
 * Conductor work that waits for other agents, written as a generator function. `yield` ends the duty cycle; the
 * function continues in the next one. `finally` blocks release the function's resources, even when the work is
 * abandoned.
 *
 *     function* addSomething(channel: string, dependencies: ConductorDependencies): Steps {
 *       const udpChannel = yield* awaitAddresses(channel, dependencies.nativeProxy.resolveChannel(channel, false));
 *       …
 *     }
 */

import type { ErrorHandler } from '@aeron/core/internal';
import type { NativeRequest } from '../resources/native-resource-proxy.ts';
import { closeEach } from './with-cleanup-on-error.ts';

/** Yielded while a command waits for a name lookup. It has changed nothing yet, so later commands may run first. */
export const AWAITS_LOOKUP = 'awaits-name';

// biome-ignore lint/suspicious/noConfusingVoidType: a bare `yield` needs it
export type Steps<Result = void> = Generator<void | typeof AWAITS_LOOKUP, Result, void>;

/** Matches a URI parameter whose host is a name rather than an IP address. */
const HOST_NAME_PATTERN = /[?|](endpoint|control|interface)=(?!\[[\da-f:.]+[%\]]|\d+\.\d+\.\d+\.\d+([:/|]|$))/i;

export function hasHostName(channel: string): boolean {
  return HOST_NAME_PATTERN.test(channel);
}

/** Waits for a channel's addresses. A command must call this before it changes state. @throws ControlProtocolError. */
export function awaitAddresses<Result>(channel: string, request: NativeRequest<Result>): Steps<Result> {
  return awaitNativeResult(request, hasHostName(channel) ? AWAITS_LOOKUP : undefined);
}

/** Waits for the native-resource agent. @throws ControlProtocolError if the request fails. */
export function* awaitNativeResult<Result>(
  request: NativeRequest<Result>,
  waitMarker?: typeof AWAITS_LOOKUP,
): Steps<Result> {
  try {
    if (waitMarker !== undefined) {
      // Yield at least once, even if the response is ready, so that the command runner can defer the command here.
      yield waitMarker;
    }
    for (;;) {
      const result = request.poll();
      if (result !== undefined) {
        return result;
      }
      yield waitMarker;
    }
  } finally {
    request.cancel();
  }
}

/** Waits until the sockets of an endpoint are open. @throws AeronError CHANNEL_ENDPOINT if they can't be opened. */
export function* awaitOpen(endpoint: { poll(): boolean }): Steps {
  while (!endpoint.poll()) {
    yield;
  }
}

/** Ends unfinished work, which runs its `finally` blocks. */
export function abandon(steps: Steps, onError: ErrorHandler): void {
  closeEach([{ close: () => steps.return() }], onError);
}

/** The fields of those client commands that take several duty cycles, copied out of the ring buffer. */

export interface AddPublicationRequest extends AddSubscriptionRequest {
  readonly isExclusive: boolean;
}

export interface AddSubscriptionRequest {
  readonly clientId: number;
  readonly correlationId: number;
  readonly streamId: number;
  readonly channel: string;
}

/** A request to add or remove a destination of an existing publication or subscription. */
export interface DestinationRequest {
  readonly correlationId: number;
  /** The registration id of the publication or subscription. */
  readonly registrationId: number;
  readonly channel: string;
}
