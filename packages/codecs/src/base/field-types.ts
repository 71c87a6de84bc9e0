// SPDX-License-Identifier: Apache-2.0
/**
 * Checks the fields of a request against its layout. A flyweight does not validate what it writes, so `undefined` or
 * `NaN` would become 0, which is a valid id.
 */
import { type ArgumentKind, checkArgument, Expect } from '@aeron/core/internal';

/**
 * The highest stream position, for the maximum term length. It exceeds 2^53, but a JavaScript number still represents
 * each position exactly, because positions are multiples of 32.
 */
export const MAX_POSITION = 2 ** 61;

const FIELD_VALIDATORS = {
  u8: Expect.integer(0, 0xff),
  i32: Expect.int32,
  i64: Expect.safeInteger,
  position: Expect.integer(Number.MIN_SAFE_INTEGER, MAX_POSITION),
  /** A 64-bit field that accepts a number or a bigint. */
  wide64: Expect.int64,
  boolean: Expect.boolean,
  ascii: Expect.ascii,
  bytes: Expect.bytes,
} as const satisfies Record<string, ArgumentKind>;

export type FieldType = keyof typeof FIELD_VALIDATORS;

/** The type of each field of one request. tools/codegen generates these tables from the message layouts. */
export type FieldTypes = Readonly<Record<string, FieldType>>;

/**
 * Checks each field of a request.
 *
 * @param skippedNames the fields not to check, because the client library sets them.
 * @throws AeronError INVALID_ARGUMENT.
 */
export function checkFields(types: FieldTypes, fields: object, skippedNames: readonly string[] = []): void {
  checkArgument('fields', fields, Expect.record);
  for (const name in types) {
    if (!skippedNames.includes(name)) {
      checkArgument(name, (fields as Record<string, unknown>)[name], FIELD_VALIDATORS[types[name] as FieldType]);
    }
  }
}

/**
 * Replaces each character that is not ASCII with `?`, as Java Aeron does. Use this function only for a string that is
 * meant for humans, or that a peer sent.
 */
export function toAscii(text: string): string {
  return text.replace(/[\u0080-\uffff]/g, '?');
}
