// SPDX-License-Identifier: Apache-2.0
/** Runs the schema of a call or a timer on its input, within the limits that apply to it. */
import {
  errorMessageOf,
  FrozenCopier,
  type Handler,
  hasValidationTimeout,
  type Interrupter,
  isSame,
  MAX_VALUE_LENGTH,
  requireBoundedValidation,
  runWithTimeout,
  type Schema,
  validate,
} from '@aeron/service-protocol/internal';
import { reject } from '../machine/budgets.ts';

const inputCopier = new FrozenCopier('handler');

/**
 * Validates an input. `maxInputValues` is undefined for a timer. `host` is given only outside the log, and enables a
 * timeout for the schema. @throws Rejection INVALID_INPUT.
 */
export function validInputOf(
  { schema }: Handler,
  input: unknown,
  maxInputValues?: number,
  host?: Interrupter,
): unknown {
  try {
    return host === undefined
      ? outputOf(schema, input, maxInputValues)
      : runWithTimeout(host, input, () => outputOf(schema, input, maxInputValues));
  } catch (error) {
    return reject('INVALID_INPUT', errorMessageOf(error));
  }
}

/** Checks that the schema of a version that is not active yet finishes in time. @throws Rejection INVALID_INPUT. */
export function requireWithinTimeout(host: Interrupter, schema: Schema, input: unknown, maxInputValues: number): void {
  // The permissions of the inactive version can't be checked yet. So skip its schema for an input that gets no timeout.
  if (!hasValidationTimeout(input)) {
    return;
  }
  const attempt = (): void => {
    try {
      outputOf(schema, input, maxInputValues);
    } catch {
      // Only the time matters, because the current version decides whether the input is valid.
    }
  };
  try {
    runWithTimeout(host, input, attempt);
  } catch (error) {
    reject('INVALID_INPUT', errorMessageOf(error));
  }
}

function outputOf(schema: Schema, input: unknown, maxInputValues: number | undefined): unknown {
  // The copy also ensures that byte arrays in the input no longer point into the log buffer.
  const copy = inputCopier.copy(input, 'input', MAX_VALUE_LENGTH);
  const mayHaveChanged = maxInputValues !== undefined && requireBoundedValidation(schema, copy, maxInputValues);
  const hasChanged = mayHaveChanged && !isSame(copy, input);
  return validate(schema, hasChanged ? inputCopier.copy(input, 'input', MAX_VALUE_LENGTH) : copy, 'input');
}
