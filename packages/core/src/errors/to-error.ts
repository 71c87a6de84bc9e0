// SPDX-License-Identifier: Apache-2.0
import { AeronError } from './aeron-error.ts';

/** Returns a thrown value as an Error: itself if it is one, else an AeronError that has it as its cause. */
export function toError(thrown: unknown): Error {
  return thrown instanceof Error
    ? thrown
    : new AeronError('AERON', `thrown value is not an Error: ${describeThrown(thrown)}`, { cause: thrown });
}

/** `String` throws for an object without a usable `toString`, and error handling must not fail. */
export function describeThrown(thrown: unknown): string {
  try {
    return String(thrown);
  } catch {
    return typeof thrown;
  }
}
