// SPDX-License-Identifier: Apache-2.0
/**
 * The codes of temporary socket errors, and of errors caused by the peer. After such an error, the datagram counts as
 * not sent. An unreachable network is not in this set: such a send is also retried, but its error is reported.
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

const TRANSIENT_ERRNOS: ReadonlySet<number> = new Set(
  Object.entries(os.constants.errno)
    .filter(([code]) => TRANSIENT_CODES.has(code))
    .map(([, number]) => number),
);

/** Whether an error number of the C library represents one of the `TRANSIENT_CODES`. */
export function isTransient(errno: number): boolean {
  return TRANSIENT_ERRNOS.has(errno);
}
