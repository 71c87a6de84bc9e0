// SPDX-License-Identifier: Apache-2.0
/** Validates the input of a call or a timer against its schema, with limits on size and time. */
import {
  errorMessageOf,
  FrozenCopier,
  type Handler,
  hasValidationTimeout,
  type Interrupter,
  ignoredFieldsOf,
  isSame,
  lostFieldOf,
  MAX_VALUE_LENGTH,
  requireBoundedValidation,
  runWithTimeout,
  type Schema,
  validate,
} from '@aeron/service-protocol/internal';
import { reject } from '../machine/budgets.ts';

const inputCopier = new FrozenCopier('handler');

/**
 * Validates an input. `maxInputValues` is undefined for a timer. `host` enables a validation timeout, and is passed
 * only when no log entry is being applied. @throws Rejection INVALID_INPUT.
 */
export function validInputOf(
  { schema }: Handler,
  input: unknown,
  maxInputValues?: number,
  host?: Interrupter,
): unknown {
  try {
    return host === undefined
      ? copyAndValidate(schema, input, maxInputValues)
      : runWithTimeout(host, input, () => copyAndValidate(schema, input, maxInputValues));
  } catch (error) {
    return reject('INVALID_INPUT', errorMessageOf(error));
  }
}

/** @throws Rejection NOT_READY if the schema ignores a field that is not among the caller's `ignoredFields`. */
export function requireKeptFields(
  host: Interrupter | undefined,
  { schema }: Handler,
  { input, validInput, ignoredFields }: { input: unknown; validInput: unknown; ignoredFields: readonly string[] },
): void {
  const find = (): string[] => ignoredFieldsOf(schema, input, validInput);
  const field = lostFieldOf(host === undefined ? find() : runWithTimeout(host, input, find), ignoredFields);
  if (field !== undefined) {
    reject('NOT_READY', `the service has other code for this call, which would ignore a field: field=input${field}`);
  }
}

/** @throws Rejection INVALID_INPUT if validating `input` with an inactive version's schema times out. */
export function requireWithinTimeout(host: Interrupter, schema: Schema, input: unknown, maxInputValues: number): void {
  // The inactive version's permissions can't be checked yet, so run its schema only if a timeout applies.
  if (!hasValidationTimeout(input)) {
    return;
  }
  const attempt = (): void => {
    try {
      copyAndValidate(schema, input, maxInputValues);
    } catch {
      // Ignore the error. Only the duration matters, because the active version decides whether the input is valid.
    }
  };
  try {
    runWithTimeout(host, input, attempt);
  } catch (error) {
    reject('INVALID_INPUT', errorMessageOf(error));
  }
}

function copyAndValidate(schema: Schema, input: unknown, maxInputValues: number | undefined): unknown {
  // The copy also ensures that byte arrays in the input no longer point into the log buffer.
  const copy = inputCopier.copy(input, 'input', MAX_VALUE_LENGTH);
  const mayHaveChanged = maxInputValues !== undefined && requireBoundedValidation(schema, copy, maxInputValues);
  const hasChanged = mayHaveChanged && !isSame(copy, input);
  return validate(schema, hasChanged ? inputCopier.copy(input, 'input', MAX_VALUE_LENGTH) : copy, 'input');
}
