// SPDX-License-Identifier: Apache-2.0
/** Thrown for programming errors and impossible states. Assertions are always active. */
class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) {
    throw new AssertionError(message);
  }
}

/** For an impossible case in an expression. Unlike `assert`, it costs no call while all is well. */
export function fail(message: string): never {
  throw new AssertionError(message);
}
