// SPDX-License-Identifier: Apache-2.0
/** Argument checks that several classes of the client share. See `Expect` for the rule. */
import { toMilliseconds } from '@aeron/core';
import { checkArgument, checkSynchronous, Expect } from '@aeron/core/internal';
import type { WaitOptions } from './resource-conductor.ts';

const POLL_LIMIT = Expect.limit(0);

/** The option `timeoutMs` in ms, if there is one. */
export function timeoutOptionMs(options: WaitOptions): number | undefined {
  return toMilliseconds('timeoutMs', options.timeoutMs);
}

/**
 * An id that the client or the driver assigned. Such ids fit into a number, so a larger one matches nothing.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkedId(value: number | bigint, name: string): number {
  checkArgument(name, value, Expect.int64);
  return Number(value);
}

/**
 * Checks the arguments of a poll. Typical arguments pass a test that is short enough for V8 to inline.
 *
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkPoll(handler: unknown, limitName: 'fragmentLimit' | 'blockLengthLimit', limit: number): void {
  if (typeof handler !== 'function' || typeof limit !== 'number' || limit >>> 0 !== limit) {
    checkPollSlowPath(handler, limitName, limit);
  }
  checkSynchronous('handler', handler);
}

function checkPollSlowPath(handler: unknown, limitName: string, limit: number): void {
  checkArgument('handler', handler, Expect.function);
  checkArgument(limitName, limit, POLL_LIMIT);
}
