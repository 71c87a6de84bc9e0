// SPDX-License-Identifier: Apache-2.0
/**
 * The protocol between a worker thread and its owner, for the thread of a server and for those of its agents. The
 * messages are plain data, because they are copied. `threaded-server.ts` is the owner's side, and `server-thread.ts`
 * the worker's side.
 *
 *     start ─┬─ `failed` ─▶ exit
 *            └─ `ready` ─▶ runs until `close`, `fail` or it terminates ─▶ `closed` ─▶ exit
 *
 * Any other exit is a crash.
 */

import type { LogMessage } from '@aeron/base/internal';
import type { ErrorData } from '../base/error-data.ts';

/** A message from the worker thread to its owner. The thread exits after it has sent `failed` or `closed`. */
export type MessageFromWorker =
  | { readonly kind: 'ready'; readonly info?: unknown }
  /** The agents could not be started. */
  | { readonly kind: 'failed'; readonly error: ErrorData }
  /** An error for the error handler; the agents continue. */
  | { readonly kind: 'error'; readonly error: ErrorData }
  /** A log message for the owner's logger. The owner acknowledges it by incrementing the shared `takenCount`. */
  | { readonly kind: 'log'; readonly record: LogMessage; readonly takenCount: BigInt64Array }
  /** Any other message from a thread to its owner. */
  | { readonly kind: 'message'; readonly message: unknown }
  /** Asks the owner to run its `onCall` handler. The server waits for the response `done`. */
  | { readonly kind: 'call' }
  | { readonly kind: 'prepared' }
  /** Restarts the timeout of `close`. */
  | { readonly kind: 'closing' }
  | { readonly kind: 'thread-request'; readonly request: ThreadRequest }
  | { readonly kind: 'closed'; readonly error?: ErrorData };

/** A message from the owner to the worker thread. */
export type MessageToWorker =
  | { readonly kind: 'close' }
  /**
   * Sent before `close`. This message asks the server to hand off its work to other servers, but to keep running. The
   * server responds with `prepared`.
   */
  | { readonly kind: 'prepare-close' }
  /** Closes the server because of an external error. */
  | { readonly kind: 'fail'; readonly error: ErrorData }
  | { readonly kind: 'done' }
  | { readonly kind: 'thread-event'; readonly event: ThreadEvent };

export const CLOSE: MessageToWorker = { kind: 'close' };

export type ThreadRole = 'agent' | 'server';
/** A thread is terminated this long after `close`. A server gets longer, because it first closes its other threads. */
export const CLOSE_TIMEOUT_MS: Readonly<Record<ThreadRole, number>> = { agent: 5000, server: 10_000 };

/**
 * A request with which the server's thread asks its owner to start another thread, post a message to it, or terminate
 * it. `id` identifies that other thread.
 */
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

/** An event of a server's additional thread. The thread that owns the server forwards it to the server's thread. */
export type ThreadEvent =
  | { readonly step: 'message'; readonly id: number; readonly message: unknown }
  | { readonly step: 'error'; readonly id: number; readonly error: ErrorData }
  | { readonly step: 'exited'; readonly id: number; readonly exitCode: number };
