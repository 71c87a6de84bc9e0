// SPDX-License-Identifier: Apache-2.0
/** Creates a field of a message, group or composite from its type. */
import type { Field, FieldType, NewerValue, Range } from '../model/model.ts';
import type { Element } from './element.ts';
import type { ConstantValue } from './values.ts';

/** A type that fields can have. */
export interface ResolvedType {
  readonly type: FieldType;
  /** Length in bytes. */
  readonly length: number;
  readonly doc: string;
  readonly isOptional?: boolean;
  /** The allowed values. Undefined for a composite. */
  readonly range?: Range;
  /** The null value that a <type> declares. As in sbe-tool, this value applies only to optional fields. */
  readonly declaredNullValue?: string | undefined;
  /** The name of the SBE set, if the type is a bit set of flags. */
  readonly flags?: string;
  readonly constant?: ConstantValue;
  /** The values of an enumeration, by the names that a `valueRef` uses. */
  readonly values?: ReadonlyMap<string, ConstantValue>;
  readonly newerValues?: readonly NewerValue[];
  /** The last version that added a member to the composite, or to a composite inside it. */
  readonly extendedInVersion?: number;
  /** The number of levels of composites. */
  readonly depth?: number;
}

/** The expression that a getter returns for an absent field, by kind. Kinds that are not listed return undefined. */
const EMPTY_VALUE_EXPRESSIONS: Partial<Record<FieldType['kind'], string>> = {
  text: "''",
  bytes: 'new Uint8Array(0)',
  array: '[]',
};

/** Creates a field from its resolved type, and from its name, offset, description and first version. */
export function fieldOf(
  resolved: ResolvedType,
  info: Pick<Field, 'name' | 'offset' | 'doc' | 'sinceVersion'>,
  isOptional = resolved.isOptional === true,
): Field {
  const { type, length, flags, declaredNullValue, newerValues } = resolved;
  const range =
    resolved.range !== undefined && isOptional && declaredNullValue !== undefined
      ? { ...resolved.range, nullValue: declaredNullValue }
      : resolved.range;
  const noFlags = type.kind === 'bigint' ? '0n' : '0';
  const empty = flags === undefined ? (EMPTY_VALUE_EXPRESSIONS[type.kind] ?? 'undefined') : noFlags;
  const absent = isOptional || info.sinceVersion > 0 ? empty : '';
  const nullValue = absent === 'undefined' ? range?.nullValue : undefined;
  return { ...info, type, length, range, flags, newerValues, absent, nullValue };
}

/** Returns the name suffixes of the additional accessors that are generated for a field of this type. */
export function accessorSuffixesOf(type: FieldType): string[] {
  if (type.kind === 'array' || type.kind === 'text') {
    return [type.kind === 'array' ? 'At' : 'Bytes'];
  }
  return type.kind === 'bigint' && type.withNumber ? ['Number'] : [];
}

/** If a field's `offset` attribute is missing or 0, the field starts at `end`, where the previous field ends. */
export function fieldOffsetOf(element: Element, end: number): number {
  const offset = element.integer('offset', 0) || end;
  if (offset < end) {
    throw element.error(`overlaps the field before it: offset=${offset}`, `Use an offset of at least ${end}.`);
  }
  return offset;
}
