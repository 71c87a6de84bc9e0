// SPDX-License-Identifier: Apache-2.0
/**
 * Checks whether the application may call the client now: the client must be open, and the call must not come from one
 * of the client's handlers. Also calls these handlers, and passes their errors to the error handler.
 */

import { AeronError, isAeronError } from '@aeron/core';
import { type MessageText, withFields } from '@aeron/core/internal';

export type ClientState = 'active' | 'terminating' | 'closed';

/** The error for a call on a closed object. @param cause the error that closed the client, if any. */
export function closedError(problem: MessageText, cause: Error | undefined): AeronError {
  return cause === undefined
    ? new AeronError('CLOSED', problem)
    : new AeronError('CLOSED', withFields`${problem}, because the client failed: ${cause.message}`, { cause });
}

export class ClientGuard {
  state: ClientState = 'active';
  /** The error that closed the client, if any. */
  closeReason: Error | undefined;
  readonly #reportError: (error: unknown) => void;
  #isInCallback = false;

  constructor(reportError: (error: unknown) => void) {
    this.#reportError = reportError;
  }

  get isActive(): boolean {
    return this.state === 'active';
  }

  /** Throws CLOSED if the client is closed, or REENTRANT_CALL inside a callback. */
  ensureUsable(): void {
    this.ensureActive();
    this.ensureNotReentrant();
  }

  ensureActive(): void {
    if (this.state !== 'active') {
      throw closedError(`Aeron client is ${this.state}`, this.closeReason);
    }
  }

  /** Whether a resource may be released now. False once the client is closing. @throws AeronError REENTRANT_CALL. */
  mayRelease(): boolean {
    if (this.isActive) {
      this.ensureNotReentrant();
    }
    return this.isActive;
  }

  ensureNotReentrant(): void {
    if (this.#isInCallback) {
      throw new AeronError(
        'REENTRANT_CALL',
        'reentrant calls not permitted during callbacks: call the Aeron client after its callback has returned',
      );
    }
  }

  /**
   * Calls an application handler.
   *
   * @throws AeronError TERMINATED if the handler throws that error in order to close the client. All other errors go to
   *   the error handler.
   */
  invokeHandler(handler: () => unknown): void {
    const wasInCallback = this.#isInCallback;
    this.#isInCallback = true;
    try {
      const result = handler();
      if (result instanceof Promise) {
        // An async handler is not awaited, but its rejection must not crash the process as an unhandled rejection.
        result.catch(this.#reportError);
      }
    } catch (error) {
      if (isAeronError(error, 'TERMINATED') && this.isActive) {
        throw error;
      }
      this.#reportError(error);
    } finally {
      this.#isInCallback = wasInCallback;
    }
  }
}
