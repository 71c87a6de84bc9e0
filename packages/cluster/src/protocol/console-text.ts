// SPDX-License-Identifier: Apache-2.0
import { isAeronError, WARNING_CODES } from '@aeron/core/internal';
import { isRestartRequest } from './restart-request.ts';

/** The most causes that are followed, because a chain of causes can be circular. */
const CAUSE_DEPTH_LIMIT = 8;
const REFUSAL_CODES = ['CONFIGURATION', 'FORMAT_TOO_NEW', 'TERMINATED'] as const;

/**
 * Returns the message of an error. The stack of its root cause is added if the error is unexpected, ends the node, or
 * comes from a service. A deliberate refusal of the settings or of the data gets no stack. A warning begins with its
 * code, under which ERRORS.md explains it.
 */
export function consoleText(error: Error): string {
  let origin = error;
  for (let depth = 0; depth < CAUSE_DEPTH_LIMIT && origin.cause instanceof Error; depth++) {
    origin = origin.cause;
  }
  const isRefusal = REFUSAL_CODES.some((code) => isAeronError(origin, code));
  const showsStack =
    origin !== error &&
    !isRestartRequest(error) &&
    !(isRefusal && !isAeronError(error, 'CLUSTER_SERVICE')) &&
    (!('code' in origin) || isAeronError(error, 'TERMINATED') || isAeronError(error, 'CLUSTER_SERVICE'));
  const isWarning = isAeronError(error) && (error.category === 'WARN' || error.code in WARNING_CODES);
  const text = isWarning ? `[${error.code}] ${error.message}` : error.message;
  return showsStack ? `${text}\ncaused by ${origin.stack}` : text;
}
