// SPDX-License-Identifier: Apache-2.0
/**
 * The checks of what the callbacks of an application return (docs/internals/transport.md#callbacks). Where nobody
 * awaits a promise, it would count as true, its work would run on buffers that are gone, and its rejection would end
 * the process.
 */
import { AeronError } from './aeron-error.ts';

export function isPromiseLike(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}

/**
 * Refuses a callback before it runs. It costs one load, so a poll can call it once instead of checking each result.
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
 * Returns the result of a callback that nobody awaits.
 *
 * @param onRejection gets the reason if a refused promise rejects. By default the refusal is the only report.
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

/**
 * Returns the work count that a callback has returned. Any other result means no work. @throws as `requireSyncResult`.
 */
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
