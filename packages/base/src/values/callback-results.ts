// SPDX-License-Identifier: Apache-2.0
/**
 * Validates the results of application callbacks (docs/internals/transport.md#callbacks). If a synchronous callback
 * returned a promise, the promise would count as true, the async work would use buffers that are no longer valid, and a
 * rejection would crash the process.
 */
import { AeronError } from './aeron-error.ts';

export function isPromiseLike(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}

/**
 * Checks that a callback is not async. The check is cheap, so a poll can run it once instead of checking each result.
 *
 * @throws AeronError INVALID_ARGUMENT for an async function or a generator function.
 */
export function checkSynchronous(name: string, callback: unknown): void {
  const tag = (callback as { readonly [Symbol.toStringTag]?: string } | undefined)?.[Symbol.toStringTag];
  if (tag !== undefined && typeof callback === 'function') {
    throwAsyncCallback(name, `${name}=[${tag}]`);
  }
}

/**
 * Checks that a callback's result is not asynchronous, and returns it.
 *
 * @param onRejection gets the reason if the returned promise rejects. By default only the thrown error is reported.
 * @throws AeronError INVALID_ARGUMENT for a promise or an async iterator.
 */
export function requireSyncResult<Result>(
  name: string,
  result: Result,
  onRejection?: (error: unknown) => void,
): Result {
  if (typeof result === 'object' && result !== null) {
    if (isPromiseLike(result)) {
      result.then(undefined, (error) => onRejection?.(error));
      throwAsyncCallback(name, 'result=[Promise]');
    }
    if (Symbol.asyncIterator in result) {
      throwAsyncCallback(name, 'result=[AsyncIterator]');
    }
  }
  return result;
}

/** Returns a callback's work count. Any other result means no work. @throws the errors of `requireSyncResult`. */
export function workCountOf(name: string, result: unknown): number {
  if (typeof result === 'number') {
    return result > 0 ? result : 0;
  }
  requireSyncResult(name, result);
  return 0;
}

function throwAsyncCallback(name: string, details: string): never {
  throw new AeronError(
    'INVALID_ARGUMENT',
    `${name} must be synchronous, because its result is not awaited: ${details}`,
  );
}
