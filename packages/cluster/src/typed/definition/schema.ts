// SPDX-License-Identifier: Apache-2.0
/** The interface that Valibot, Zod, ArkType and others share: version 1 of Standard Schema. */
import { AeronError } from '@aeron/core';

const SHOWN_ISSUES = 3;

/** The reason why a schema rejects a value. */
export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** The result of a validation. */
export type SchemaResult<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/** A schema of any library that implements Standard Schema. It must validate synchronously. */
export interface Schema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly version: 1;
    /** Checks a value. */
    readonly validate: (value: unknown) => SchemaResult<Output> | Promise<SchemaResult<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

/** The input type of a schema. */
export type InputOf<S> = S extends Schema ? NonNullable<S['~standard']['types']>['input'] : never;
/** The output type of a schema. */
export type OutputOf<S> = S extends Schema ? NonNullable<S['~standard']['types']>['output'] : never;

export function isSchema(value: unknown): value is Schema {
  return typeof (value as Schema | undefined)?.['~standard']?.validate === 'function';
}

/** @returns the output. @throws AeronError INVALID_ARGUMENT that names `what`, and has the issues as its `cause`. */
export function validate(schema: Schema, value: unknown, what: string): unknown {
  const result = schema['~standard'].validate(value);
  if ('then' in result) {
    result.catch(() => undefined); // the error below says more
    throw new AeronError('INVALID_ARGUMENT', `the schema of the ${what} is asynchronous, so members could differ`);
  }
  if (result.issues === undefined) {
    return result.value;
  }
  const issues = result.issues.slice(0, SHOWN_ISSUES).map(({ message, path = [] }) => {
    const keys = Array.from(path, (step) => String(typeof step === 'object' ? step.key : step));
    return keys.length === 0 ? message : `${keys.join('.')}: ${message}`;
  });
  throw new AeronError('INVALID_ARGUMENT', `invalid ${what}: ${issues.join('; ')}`, { cause: result.issues });
}
