// SPDX-License-Identifier: Apache-2.0

/** Adds the path to a system error, in Node's format. Node omits it if the failed call took a descriptor. */
export function withPath<Thrown>(error: Thrown, path: string): Thrown {
  const systemError = error as NodeJS.ErrnoException;
  if (systemError.syscall !== undefined && systemError.path === undefined) {
    systemError.path = path;
    systemError.message += ` '${path}'`;
  }
  return error;
}

/** Runs file system calls, and adds the path to their error. */
export function namingPath<Result>(path: string, run: () => Result): Result {
  try {
    return run();
  } catch (error) {
    throw withPath(error, path);
  }
}
