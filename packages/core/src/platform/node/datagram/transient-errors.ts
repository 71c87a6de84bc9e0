// SPDX-License-Identifier: Apache-2.0
/**
 * Temporary errors of a socket, and errors caused by the peer. The datagram counts as not sent. Does not include an
 * unreachable network: sending is tried again then, too, but the error is reported.
 */
import * as os from 'node:os';

export const TRANSIENT_CODES: ReadonlySet<string> = new Set([
  'EAGAIN',
  'EWOULDBLOCK',
  'EINTR',
  'ENOBUFS',
  'ENOMEM',
  'ECONNREFUSED',
  'ECONNRESET',
  'ECANCELED',
]);

const NUMBERS: ReadonlySet<number> = new Set(
  Object.entries(os.constants.errno)
    .filter(([code]) => TRANSIENT_CODES.has(code))
    .map(([, number]) => number),
);

/** The same by error number of the C library. */
export function isTransient(errno: number): boolean {
  return NUMBERS.has(errno);
}
