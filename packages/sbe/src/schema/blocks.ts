// SPDX-License-Identifier: Apache-2.0
/** Reads the fields, groups and data of messages and groups. */

import type { Block, Constant, Data, Field, Group, HeaderField } from '../model/model.ts';
import { capitalized } from '../model/names.ts';
import type { Element } from './element.ts';
import { accessorSuffixesOf, fieldOf, fieldOffsetOf } from './fields.ts';
import { findHeaderField, requireFitsHeaderField } from './headers.ts';
import { MemberNames } from './member-names.ts';
import type { Types } from './types.ts';
import { textEncodingOf } from './values.ts';
import { historyOf, type PositionedField, type VariableLengthPart, warnAboutNewParts } from './versions.ts';

/** Fields come first, then groups, then data. */
const CHILD_TAG_ORDER = ['field', 'group', 'data'];

/**
 * Reads the fields, groups and data of a message or group.
 *
 * @param ownerName the name of the message or group in the generated code.
 * @param sinceVersion the first schema version that has the message. Fields from that version are always present.
 * @param blockLengthField the header field that holds the block length.
 */
export function readBlock(
  element: Element,
  types: Types,
  ownerName: string,
  sinceVersion: number,
  blockLengthField: HeaderField,
): Block {
  const names = new MemberNames();
  const fields: Field[] = [];
  const constants: Constant[] = [];
  const groups: Group[] = [];
  const data: Data[] = [];
  const positionedFields: PositionedField[] = [];
  const variableLengthParts: VariableLengthPart[] = [];
  let lastOrder = 0;
  let end = 0;
  for (const child of element.childrenOf(CHILD_TAG_ORDER, types.warn)) {
    const order = CHILD_TAG_ORDER.indexOf(child.tag);
    if (order < lastOrder) {
      const advice = 'Write the fields first, then the groups, then the data.';
      throw child.error(`comes after a <${CHILD_TAG_ORDER[lastOrder]}>`, advice);
    }
    lastOrder = order;
    const since = sinceVersionOf(child, types);
    const addedIn = since > sinceVersion ? since : 0;
    if (child.tag !== 'field') {
      variableLengthParts.push({ element: child, sinceVersion: addedIn });
    }
    if (child.tag === 'group') {
      const name = names.add(child, ['With']);
      const className = types.names.identifier('group', ownerName + capitalized(name));
      const group = readGroup(child, types, className, Math.max(since, sinceVersion));
      groups.push({ name, sinceVersion: addedIn, ...group });
    } else if (child.tag === 'data') {
      data.push(readData(child, types, names, addedIn));
    } else {
      // Apply the `offset` attribute even for a constant. A constant takes no space, but the following fields start at
      // the constant's offset.
      end = fieldOffsetOf(child, end);
      const member = readField(child, types, names, addedIn, end);
      const length = member !== undefined && 'length' in member ? member.length : 0;
      const { extendedInVersion: extended = 0 } = length > 0 ? types.named(child.require('type'), child) : {};
      const extendedInVersion = extended > sinceVersion ? extended : 0;
      positionedFields.push({ element: child, sinceVersion: addedIn, offset: end, length, extendedInVersion });
      if (member === undefined) {
        types.warn(child.error('is constant and has no value, so it is omitted', 'Remove the presence attribute.'));
      } else if ('value' in member) {
        constants.push(member);
      } else {
        fields.push(member);
        end = member.offset + member.length;
      }
    }
  }
  warnAboutNewParts(element, variableLengthParts, types.warn);
  const blockLength = element.integer('blockLength', 0) || end;
  if (blockLength < end) {
    throw element.error(`has a blockLength of ${blockLength}`, `Its fields need at least ${end}.`);
  }
  const history = historyOf(element, positionedFields, blockLengthField, types.warn);
  return { blockLength, fields, constants, groups, data, history };
}

/** Returns the first schema version that has this field, group or data element. */
function sinceVersionOf(child: Element, types: Types): number {
  const typeSinceVersion = child.tag === 'field' ? types.sinceVersionOf(child.require('type')) : 0;
  const version = Math.max(child.integer('sinceVersion', 0), typeSinceVersion);
  if (version > types.schema.version) {
    throw child.error(
      `has the sinceVersion ${version}`,
      `Raise the version of the schema, which is currently ${types.schema.version}.`,
    );
  }
  return version;
}

function readField(
  child: Element,
  types: Types,
  names: MemberNames,
  sinceVersion: number,
  offset: number,
): Field | Constant | undefined {
  const resolved = types.named(child.require('type'), child);
  const nameAndDoc = { name: names.add(child, accessorSuffixesOf(resolved.type)), doc: child.doc || resolved.doc };
  const presence = child.get('presence');
  if (resolved.constant === undefined && (presence !== 'constant' || resolved.length === 0)) {
    const isOptional = presence === undefined ? undefined : presence === 'optional';
    return fieldOf(resolved, { ...nameAndDoc, offset, sinceVersion }, isOptional);
  }
  const reference = child.get('valueRef');
  const constant = reference === undefined ? resolved.constant : types.valueRef(reference, child);
  if (constant === undefined && resolved.type.kind !== 'composite' && resolved.flags === undefined) {
    throw child.error('is constant and has no value', 'Add valueRef="Enum.VALUE", or use a constant type.');
  }
  return constant && { ...nameAndDoc, ...constant };
}

function readGroup(
  child: Element,
  types: Types,
  className: string,
  version: number,
): Omit<Group, 'name' | 'sinceVersion'> {
  const groupHeaderType = types.composite(child.get('dimensionType') ?? 'groupSizeEncoding', child);
  const blockLength = findHeaderField(groupHeaderType, 'blockLength', types).place;
  const { place: count, min, max } = findHeaderField(groupHeaderType, 'numInGroup', types);
  if (count.constant !== undefined) {
    throw groupHeaderType.error('has a constant numInGroup', 'Remove its presence attribute.');
  }
  const block = readBlock(child, types, className, version, blockLength);
  requireFitsHeaderField(child, 'blockLength', block.blockLength, blockLength);
  const header = { length: types.membersOf(groupHeaderType).length, blockLength, count };
  return { className, doc: child.doc, header, counts: [min, max], ...block };
}

/** Reads a `<data>` element. As in sbe-tool, the bytes directly follow their length; other members are ignored. */
function readData(child: Element, types: Types, names: MemberNames, sinceVersion: number): Data {
  const composite = types.composite(child.require('type'), child);
  const { place, max } = findHeaderField(composite, 'length', types);
  const member = composite.children.find((element) => element.get('name') === 'varData');
  if (member === undefined) {
    throw composite.error(
      'is not a valid type for <data>',
      'The type must consist of <type name="length" …/> and <type name="varData" length="0" …/>.',
    );
  }
  const content = types.targetOf(member);
  return {
    name: names.add(child, ['Offset', 'Length']),
    encoding: textEncodingOf(content, types.primitive(content), types.warn),
    lengthEncoding: place.encoding as Data['lengthEncoding'],
    maxLength: max,
    doc: child.doc,
    sinceVersion,
  };
}
