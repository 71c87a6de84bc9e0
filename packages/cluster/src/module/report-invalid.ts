// SPDX-License-Identifier: Apache-2.0
import { type ErrorHandler, isAeronError } from '@aeron/core/internal';

/**
 * Handles a message from outside. An invalid one is reported and skipped: it must not end the duty cycle, or whoever
 * sends many of them could keep a leader from sending its heartbeats.
 *
 * @returns what `handle` returns; undefined after an invalid message.
 */
export function reportInvalid<Result>(onError: ErrorHandler, handle: () => Result): Result | undefined {
  try {
    return handle();
  } catch (error) {
    if (!isAeronError(error, 'INVALID_MESSAGE')) {
      throw error;
    }
    onError(error);
    return undefined;
  }
}
