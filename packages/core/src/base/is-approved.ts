// SPDX-License-Identifier: Apache-2.0
/** Asks code of the user for a permission, and fails closed. */
import { AeronError, toError } from '@aeron/base/internal';

/**
 * Only `true` approves. A throw, a promise or any other result refuses, and is reported.
 *
 * @param who names the code in the report.
 */
export function isApproved(who: string, ask: () => unknown, onError: (error: Error) => void): boolean {
  try {
    const answer = ask();
    if (typeof answer === 'boolean') {
      return answer;
    }
    // An unhandled rejection would end the process.
    Promise.resolve(answer).catch((error) => onError(toError(error)));
    const type = Object.prototype.toString.call(answer);
    onError(new AeronError('INVALID_ARGUMENT', `request refused: ${who} must return true or false: result=${type}`));
  } catch (error) {
    onError(toError(error));
  }
  return false;
}
