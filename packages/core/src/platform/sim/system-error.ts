// SPDX-License-Identifier: Apache-2.0
/** Simulated operating system errors, with the real error codes. */

const MESSAGES_BY_CODE: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'address not available',
  EBADF: 'bad file descriptor',
  EEXIST: 'file already exists',
  EINVAL: 'invalid argument',
  EIO: 'i/o error',
  EISDIR: 'illegal operation on a directory',
  EMSGSIZE: 'message too long',
  ENOENT: 'no such file or directory',
  ENOSPC: 'no space left on device',
  ENOTDIR: 'not a directory',
  ENOTEMPTY: 'directory not empty',
  ENOTFOUND: 'name does not resolve',
  EXDEV: 'cross-device link not permitted',
};

/** The properties of a system error that callers of the platform can rely on. */
export interface SystemError extends Error {
  readonly code: string;
  readonly syscall: string;
}

/** Creates an error like those of Node's system calls. */
export function systemError(code: string, syscall: string, pathOrAddress: string): SystemError {
  const error = new Error(`${code}: ${MESSAGES_BY_CODE[code] ?? 'simulated failure'}, ${syscall} '${pathOrAddress}'`);
  return Object.assign(error, { code, syscall });
}
