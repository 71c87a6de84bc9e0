// SPDX-License-Identifier: Apache-2.0
/** Makes a field of a message, group or composite from its type. */
import type { Field, FieldType, Range } from '../model/model.ts';
import type { Element } from './element.ts';
import type { ConstantValue } from './values.ts';

/** A type that fields can have. */
export interface ResolvedType {
  readonly type: FieldType;
  /** Bytes. */
  readonly length: number;
  readonly doc: string;
  readonly isOptional?: boolean;
  /** Missing for a composite. */
  readonly range?: Range;
  /** The null value that a <type> states. As in sbe-tool, it counts only where the field is optional. */
  readonly optionalNull?: string | undefined;
  /** Name of the set. */
  readonly flags?: string;
  readonly constant?: ConstantValue;
  /** The values of an enumeration, by the names that a `valueRef` uses. */
  readonly values?: ReadonlyMap<string, ConstantValue>;
}

/** What the getter returns if the sender does not have the field, where that is not undefined. */
const EMPTY: Partial<Record<FieldType['kind'], string>> = { text: "''", bytes: 'new Uint8Array(0)', array: '[]' };

/** A field of a type at a place. */
export function fieldOf(
  resolved: ResolvedType,
  place: Pick<Field, 'name' | 'offset' | 'doc' | 'sinceVersion'>,
  isOptional = resolved.isOptional === true,
): Field {
  const { type, length, flags, optionalNull } = resolved;
  const range =
    resolved.range !== undefined && isOptional && optionalNull !== undefined
      ? { ...resolved.range, nullValue: optionalNull }
      : resolved.range;
  const noFlags = type.kind === 'bigint' ? '0n' : '0';
  const empty = flags === undefined ? (EMPTY[type.kind] ?? 'undefined') : noFlags;
  const absent = isOptional || place.sinceVersion > 0 ? empty : '';
  return {
    ...place,
    type,
    length,
    range,
    flags,
    absent,
    nullValue: absent === 'undefined' ? range?.nullValue : undefined,
  };
}

/** Ends of the names of further properties that a field of this type gets. */
export function suffixesOf(type: FieldType): string[] {
  if (type.kind === 'array' || type.kind === 'text') {
    return [type.kind === 'array' ? 'At' : 'Bytes'];
  }
  return type.kind === 'bigint' && type.withNumber ? ['Number'] : [];
}

/** The offset of a field: the one that it states, or `end`, where the field before it ends. 0 states none. */
export function placeOf(element: Element, end: number): number {
  const offset = element.integer('offset', 0) || end;
  if (offset < end) {
    throw element.error(`overlaps the field before it: offset=${offset}`, `Use an offset of at least ${end}.`);
  }
  return offset;
}
