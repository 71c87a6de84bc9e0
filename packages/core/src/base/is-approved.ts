// SPDX-License-Identifier: Apache-2.0
/** Calls a user-supplied permission check, and denies the permission if the check fails. */
import { AeronError, toError, withFields } from '@aeron/base/internal';

/**
 * Returns true only if `check` returns `true`. If `check` throws, or returns a promise or anything else that is not a
 * boolean, the permission is denied and the problem is reported to `onError`.
 *
 * @param callbackName the name of the user's callback, for the error message.
 */
export function isApproved(callbackName: string, check: () => unknown, onError: (error: Error) => void): boolean {
  try {
    const result = check();
    if (typeof result === 'boolean') {
      return result;
    }
    // The result may be a promise. Handle its rejection, which would otherwise crash the process.
    Promise.resolve(result).catch((error) => onError(toError(error)));
    const type = Object.prototype.toString.call(result);
    const message = withFields`request rejected: ${callbackName} must return true or false: result=${type}`;
    onError(new AeronError('INVALID_ARGUMENT', message));
  } catch (error) {
    onError(toError(error));
  }
  return false;
}
