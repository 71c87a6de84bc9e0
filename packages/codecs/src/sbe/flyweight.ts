// SPDX-License-Identifier: Apache-2.0
/**
 * Everything that generated SBE messages share. A message object is a view of a range in a buffer, and holds no data
 * itself. To view the next message, call `wrap` again.
 */
import type { AtomicBuffer } from '@aeron/core/internal-portable';
import { toHex } from '../base/flyweight.ts';
import type { SbeLayout } from './layout.ts';

export { fieldTooShortError, NO_BUFFER, tooShortError } from '../base/flyweight.ts';
export * from './data.ts';
export * from './values.ts';

/** A view of one SBE message. */
export interface SbeFlyweight {
  readonly buffer: AtomicBuffer;
  /** Where the message starts, with its header if it has one. */
  readonly messageStart: number;
  /** Where the fixed fields start. */
  readonly offset: number;
  /** The length in bytes of the sender's fixed fields. A newer sender has more fields, an older one fewer. */
  readonly actingBlockLength: number;
  /** Schema version of the sender. */
  readonly actingVersion: number;
  /**
   * Starts a new message at `offset` and writes its header. Then set all fixed fields, and the groups and
   * variable-length fields in the order of the schema. A variable-length field that is not set is empty.
   */
  wrapAndApplyHeader(buffer: AtomicBuffer, offset: number): this;
  /** Points this view at the message whose header is at `offset`. Call `validate` before reading untrusted data. */
  wrap(buffer: AtomicBuffer, offset: number): this;
  /**
   * Points this view at a message without a header, as found in files. `blockLength` and `version` are those of the
   * writer, and default to the values in the schema from which this code was generated.
   */
  wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength?: number, version?: number): this;
  /**
   * Checks that all fields are inside the message.
   *
   * @param length the number of received bytes, counted from the offset at which the message was wrapped.
   * @returns a description of the problem, or undefined.
   */
  validate(length: number): string | undefined;
  /** The length of the message in bytes, from the offset passed to `wrap`. It includes the header, if there is one. */
  readonly encodedLength: number;
  /**
   * A copy of all fields, which stays valid when the buffer is reused.
   *
   * @throws AeronError INVALID_MESSAGE for a value that `encode` would reject, if `aeron-sbe` generated the class.
   */
  toObject(): object;
  /** Name and fields as a string, or the problem if the message is malformed. */
  toString(): string;
}

/**
 * Formats a wrapped message as `Name{field=value …}`. For a malformed message, the problem replaces the fields.
 *
 * @param layout lets the result show invalid values. Required if the message's `toObject` throws for such values.
 */
export function describeMessage(name: string, message: SbeFlyweight, layout?: SbeLayout): string {
  const problem = message.validate(message.buffer.capacity - message.messageStart);
  if (problem !== undefined) {
    return `${name}{problem=${problem}}`;
  }
  return `${name}${formatValue(layout === undefined ? message.toObject() : uncheckedValues(message, layout))}`;
}

function uncheckedValues(flyweight: object, { fields = [], groups = [], data = [] }: SbeLayout): object {
  const read = <Value>(name: string): Value => Reflect.get(flyweight, name);
  return Object.fromEntries([
    ...fields.map(({ name, composite, isOptional }) => {
      const value = read<{ readonly isNull: boolean } | undefined>(name);
      if (composite === undefined || value === undefined) {
        return [name, value];
      }
      return [name, isOptional === true && value.isNull ? undefined : uncheckedValues(value, composite)];
    }),
    ...groups.map(({ name, elements }) => [
      name,
      Array.from(read<Iterable<object>>(name), (element) => uncheckedValues(element, elements)),
    ]),
    ...data.map(({ name }) => [name, read(name)]),
  ]);
}

function formatValue(value: unknown): string {
  if (value instanceof Uint8Array) {
    return toHex(value);
  }
  if (Array.isArray(value)) {
    return `[${value.map(formatValue).join(' ')}]`;
  }
  if (typeof value === 'object' && value !== null) {
    const fields = Object.entries(value).map(([name, field]) => `${name}=${formatValue(field)}`);
    return `{${fields.join(' ')}}`;
  }
  return String(value);
}

/** The argument of `set`: the plain object of a message, in which any bigint field also accepts a number. */
export type SbeInput<Fields> = Fields extends bigint
  ? number | bigint
  : Fields extends Uint8Array
    ? Fields
    : { readonly [Name in keyof Fields]: SbeInput<Fields[Name]> };
