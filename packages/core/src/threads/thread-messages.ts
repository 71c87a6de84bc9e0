// SPDX-License-Identifier: Apache-2.0
/** Messages between a thread that runs agents and the thread that started it. Plain data, because they are copied. */
import type { ErrorData } from '../errors/error-data.ts';

/** From the thread that runs agents. It ends after `failed` and `closed`. */
export type FromThread =
  | { readonly kind: 'ready'; readonly info?: unknown }
  /** A text for the operator. */
  | { readonly kind: 'notice'; readonly text: string }
  /** The agents could not be started. */
  | { readonly kind: 'failed'; readonly error: ErrorData }
  /** An error for the error handler; the agents go on. */
  | { readonly kind: 'error'; readonly error: ErrorData }
  /** Anything else that a server tells its owner. */
  | { readonly kind: 'message'; readonly message: unknown }
  /** The server waits for `done`. */
  | { readonly kind: 'call' }
  | { readonly kind: 'thread-request'; readonly request: ThreadRequest }
  | { readonly kind: 'closed'; readonly error?: ErrorData };

/** To the thread that runs agents. */
export type ToThread =
  | { readonly kind: 'close' }
  /** Closes the server because of an error outside of it. */
  | { readonly kind: 'fail'; readonly error: ErrorData }
  | { readonly kind: 'done' }
  | { readonly kind: 'thread-event'; readonly event: ThreadEvent };

export const CLOSE: ToThread = { kind: 'close' };
/** A thread of agents that has not ended this long after `close` is terminated. */
export const AGENT_CLOSE_TIMEOUT_MS = 5000;
/** The same for the thread of a server, which first closes its other threads. */
export const SERVER_CLOSE_TIMEOUT_MS = 10_000;

/** From the server's thread. `id` identifies the requested thread. */
export type ThreadRequest =
  | {
      readonly step: 'spawn';
      readonly id: number;
      readonly name: string;
      readonly module: string;
      readonly data: unknown;
    }
  | { readonly step: 'post'; readonly id: number; readonly message: unknown }
  | { readonly step: 'terminate'; readonly id: number };

/** To the server's thread. */
export type ThreadEvent =
  | { readonly step: 'message'; readonly id: number; readonly message: unknown }
  | { readonly step: 'error'; readonly id: number; readonly error: ErrorData }
  | { readonly step: 'exited'; readonly id: number; readonly exitCode: number };
