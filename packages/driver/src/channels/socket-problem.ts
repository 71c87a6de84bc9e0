// SPDX-License-Identifier: Apache-2.0
/**
 * Explains why a socket can't be opened. Each explanation starts with the operating system's own words, because users
 * and tools search for them. This module has no side effects.
 */

const ADVICE: Readonly<Record<string, string>> = {
  EADDRINUSE: 'Address already in use: choose another port, or stop the program that uses this one',
  EADDRNOTAVAIL: 'Cannot assign requested address: no network interface of this machine has it',
  EACCES: 'Permission denied: ports below 1024 need a privileged user',
};

/** Returns the error message of the operating system, with an explanation if the code is known. */
export function withSocketAdvice(message: string, osCode: unknown): string {
  const advice = typeof osCode === 'string' ? ADVICE[osCode] : undefined;
  return advice === undefined ? message : `${message} (${advice})`;
}
