// SPDX-License-Identifier: Apache-2.0
/** Converts the parsed schema into layouts, which the runtime uses to decode messages to JSON. */
import type { SbeFieldLayout, SbeLayout } from '@aeron/codecs/sbe';
import type { Block, Composite, Field } from '../model/model.ts';
import { is64Bit } from '../model/numbers.ts';

/** Finds the types that a layout refers to, by their names. */
export interface LayoutTypes {
  enumeration(name: string): NonNullable<SbeFieldLayout['names']>;
  flags(name: string): NonNullable<SbeFieldLayout['flags']>;
  composite(name: string): SbeLayout;
  /** The layout of the elements of a group. */
  elements(group: Block['groups'][number]): SbeLayout;
}

/** The layout of a message, or of an element of a group. */
export function blockLayout(block: Block, types: LayoutTypes): SbeLayout {
  const groups = block.groups.map((group) => ({
    name: group.name,
    headerLength: group.header.length,
    blockLength: group.header.blockLength,
    count: group.header.count,
    elementBytes: group.blockLength,
    elements: types.elements(group),
    ...sinceVersionProperty(group),
  }));
  const data = block.data.map((one) => ({
    name: one.name,
    lengthEncoding: one.lengthEncoding,
    as: one.encoding,
    ...sinceVersionProperty(one),
  }));
  return { ...fixedLayout(block, types), ...(groups.length > 0 && { groups }), ...(data.length > 0 && { data }) };
}

/** The layout of a composite. */
export function compositeLayout(composite: Composite, types: LayoutTypes): SbeLayout {
  return { ...fixedLayout(composite, types), ...(isDecimal(composite) && { isDecimal: true }) };
}

function isDecimal({ fields, constants }: Composite): boolean {
  const names = [...fields, ...constants].map(({ name }) => name).sort();
  const isInteger = ({ type, flags }: Field): boolean =>
    flags === undefined && (type.kind === 'bigint' || (type.kind === 'number' && !type.encoding.startsWith('f')));
  return (
    names.join() === 'exponent,mantissa' &&
    fields.every(isInteger) &&
    constants.every(({ json }) => /^-?\d+$/.test(`${json}`))
  );
}

function fixedLayout(owner: Block | Composite, types: LayoutTypes): SbeLayout {
  const fields = owner.fields.map((field): SbeFieldLayout => {
    const { name, offset, range } = field;
    const shape = encodingLayoutOf(field, types);
    const isOptional = field.absent === 'undefined';
    const needsNullValue = range !== undefined && (isOptional || !('groups' in owner));
    const parse = is64Bit(shape.encoding ?? 'char') ? BigInt : Number;
    return {
      name,
      offset,
      ...shape,
      ...newerFlagsOf(field),
      ...(needsNullValue && { nullValue: parse(range.nullValue) }),
      ...(isOptional && { isOptional }),
      ...sinceVersionProperty(field),
    };
  });
  const constants = Object.fromEntries(owner.constants.map(({ name, json }) => [name, json]));
  return { fields, ...(owner.constants.length > 0 && { constants }) };
}

function encodingLayoutOf({ type, length, flags }: Field, types: LayoutTypes): Partial<SbeFieldLayout> {
  switch (type.kind) {
    case 'composite':
      return { composite: types.composite(type.name) };
    case 'char':
      return { encoding: 'char' };
    case 'text':
      return { encoding: 'char', count: length, as: type.encoding };
    case 'bytes':
      return { encoding: 'u8', count: length, as: 'bytes' };
    case 'array':
      return { encoding: type.encoding, count: type.count };
    case 'boolean':
      return { encoding: type.encoding, as: 'boolean' };
    case 'enum':
      return { encoding: type.encoding, names: types.enumeration(type.name) };
    default:
      return { encoding: type.encoding, ...(flags !== undefined && { flags: types.flags(flags) }) };
  }
}

function newerFlagsOf({ flags, newerValues = [] }: Field): Pick<SbeFieldLayout, 'newerFlags'> {
  return flags === undefined || newerValues.length === 0
    ? {}
    : { newerFlags: newerValues.map(({ value, sinceVersion }) => ({ mask: BigInt(value), sinceVersion })) };
}

function sinceVersionProperty({ sinceVersion }: { readonly sinceVersion: number }): { sinceVersion?: number } {
  return sinceVersion === 0 ? {} : { sinceVersion };
}
