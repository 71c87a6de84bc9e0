// SPDX-License-Identifier: Apache-2.0
/** Simulated operating system errors, with the real error codes. */
import { getSystemErrorMap } from 'node:util';

const MESSAGES_BY_CODE = new Map(getSystemErrorMap().values()).set('ENOTFOUND', 'name does not resolve');

/** The properties of a system error that callers of the platform can rely on. */
export interface SystemError extends Error {
  readonly code: string;
  readonly syscall: string;
}

/** Creates an error like those of Node's system calls. */
export function systemError(code: string, syscall: string, pathOrAddress: string): SystemError {
  const error = new Error(
    `${code}: ${MESSAGES_BY_CODE.get(code) ?? 'simulated failure'}, ${syscall} '${pathOrAddress}'`,
  );
  return Object.assign(error, { code, syscall });
}
