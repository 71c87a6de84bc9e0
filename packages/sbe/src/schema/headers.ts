// SPDX-License-Identifier: Apache-2.0
/** Reads the composites that define the headers of messages, groups and data. */
import { ENCODING_LENGTH, type Encoding, type HeaderField } from '../model/model.ts';
import type { Element } from './element.ts';
import type { Types } from './types.ts';

/** The largest possible offset in a buffer. */
const MAX_INT32 = 2 ** 31 - 1;

/**
 * Finds the member `name` in the composite type of a header. Returns the member's offset and encoding, and the range of
 * values that the member may have as a count or length.
 */
export function findHeaderField(
  composite: Element,
  name: string,
  types: Types,
): { place: HeaderField; min: number; max: number } {
  const [, resolved, offset = 0] = types.membersOf(composite).members.find(([member]) => member.name === name) ?? [];
  const { type, range, constant } = resolved ?? {};
  if ((type?.kind !== 'number' && type?.kind !== 'bigint') || type.encoding.startsWith('f')) {
    throw composite.error(
      `has no ${name}`,
      `Add <type name="${name}" primitiveType="uint16"/>; other integer types also work.`,
    );
  }
  // Read the header field as unsigned, so that a negative value is rejected as too large.
  const encoding = type.encoding.replace('i', 'u') as Encoding;
  return {
    place: { offset, encoding, ...(constant !== undefined && { constant: Number(constant.json) }) },
    min: Math.max(0, Number(range?.min)),
    // SBE reserves the encoding's largest value for "no value".
    max: Math.min(Number(range?.max), 256 ** ENCODING_LENGTH[encoding] - 2, MAX_INT32),
  };
}

/**
 * Checks that a value of the element, such as its id, fits into a field of the header.
 *
 * @throws SchemaError if the value is too large for that field's encoding.
 */
export function requireFitsHeaderField(
  element: Element,
  valueName: string,
  value: number,
  { encoding, constant }: HeaderField,
): void {
  if (constant === undefined && value >= 256 ** ENCODING_LENGTH[encoding]) {
    throw element.error(
      `has the ${valueName} ${value}, which is too large for its header field`,
      'Use a larger type in the header.',
    );
  }
}
