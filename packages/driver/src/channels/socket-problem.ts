// SPDX-License-Identifier: Apache-2.0
/**
 * Explains why a socket can't be opened, or can't send. Each explanation starts with the operating system's own
 * message, because users and tools search for that message. This module has no side effects.
 */
import { toError } from '@aeron/core/internal';

const ADVICE_BY_ERROR_CODE: Readonly<Record<string, string>> = {
  EADDRINUSE: 'Address already in use: choose another port, or stop the process that uses this one',
  EADDRNOTAVAIL: 'Cannot assign requested address: no network interface on this machine has this address',
  EINVAL:
    "Invalid argument: usually the socket is bound to a loopback address, from which no packet can reach another machine. Check the local address in the channel URI, and whether /etc/hosts maps this machine's name to 127.0.1.1",
  EACCES: 'Permission denied: ports below 1024 require a privileged user',
};

/** Returns the error message of the operating system, with an explanation if the code is known. */
export function withSocketAdvice(message: string, osCode: unknown): string {
  const advice = typeof osCode === 'string' ? ADVICE_BY_ERROR_CODE[osCode] : undefined;
  return advice === undefined ? message : `${message} (${advice})`;
}

/** Describes a send or connect error. It adds advice only for EINVAL, because the other advice is about binding. */
export function describeSendFailure(error: unknown): string {
  const { message, code } = toError(error) as NodeJS.ErrnoException;
  return code === 'EINVAL' ? withSocketAdvice(message, code) : message;
}
