// SPDX-License-Identifier: Apache-2.0
/** Argument checks that several client classes share. */
import { toMilliseconds } from '@aeron/core';
import { checkArgument, checkSynchronous, Expect } from '@aeron/core/internal';
import type { WaitOptions } from './resource-conductor.ts';

const POLL_LIMIT_RANGE = Expect.limit(0);

/** Returns the `timeoutMs` option in milliseconds, or undefined. */
export function timeoutOptionMs(options: WaitOptions): number | undefined {
  return toMilliseconds('timeoutMs', options.timeoutMs);
}

/** Validates an id and converts it to a number. Lost precision is harmless, because no real id exceeds 2^53. */
export function checkedId(value: number | bigint, name: string): number {
  checkArgument(name, value, Expect.int64);
  return Number(value);
}

/** Validates a poll's arguments, with a fast path that V8 can inline. @throws AeronError INVALID_ARGUMENT. */
export function checkPollArguments(
  handler: unknown,
  limitName: 'fragmentLimit' | 'blockLengthLimit',
  limit: number,
): void {
  if (typeof handler !== 'function' || typeof limit !== 'number' || limit >>> 0 !== limit) {
    checkPollSlowPath(handler, limitName, limit);
  }
  checkSynchronous('handler', handler);
}

function checkPollSlowPath(handler: unknown, limitName: string, limit: number): void {
  checkArgument('handler', handler, Expect.function);
  checkArgument(limitName, limit, POLL_LIMIT_RANGE);
}
