// SPDX-License-Identifier: Apache-2.0
/** Emits the method `toJSON`, and the layout that tells `toJSON` how to read the fields. */

import type { Block, Composite } from '../model/model.ts';
import { blockLayout, compositeLayout, type LayoutTypes } from './layouts.ts';
import { groupName, type Scope } from './parts.ts';
import { body, withDocComment } from './source-text.ts';

const TO_JSON_DOC = 'For `JSON.stringify`: enumerations by name, 64-bit integers and decimals as exact strings.';
/** Maps each placeholder object in a layout to the identifier that replaces it in the generated code. */
const IDENTIFIER_BY_PLACEHOLDER = new WeakMap<object, string>();

function placeholderFor(source: string): Record<string, never> {
  const placeholder = {};
  IDENTIFIER_BY_PLACEHOLDER.set(placeholder, source);
  return placeholder;
}

function placeholderLayoutTypes(owner: string): LayoutTypes {
  return {
    enumeration: placeholderFor,
    flags: placeholderFor,
    composite: (name) => placeholderFor(`${name}Flyweight.LAYOUT`),
    elements: (group) => placeholderFor(`${groupName(owner, group)}.LAYOUT`),
  };
}

/** Emits `LAYOUT` and `toJSON` for the class `className` of a message or group. */
export function blockJson(block: Block, { schema, name }: Scope, className: string): string[][] {
  if (!schema.isUserSchema) {
    return [];
  }
  const reader = `const reader = new SbeJsonReader(this.buffer, this.offset, ${schema.isLittleEndian}, this.actingVersion);`;
  const read = [reader, `return reader.readBlock(${className}.LAYOUT, this.actingBlockLength);`];
  const returnAllElements = [
    'if (this.#passed === 0) {',
    'return Array.from(this, (element) => element.toJSON());',
    '}',
  ];
  return [
    layoutMember(blockLayout(block, placeholderLayoutTypes(name))),
    'header' in block
      ? body(
          'toJSON(): SbeJsonValue',
          [...returnAllElements, ...read],
          'The current element in JSON; all of them before the first.',
        )
      : body('toJSON(): SbeJson', read, TO_JSON_DOC),
  ];
}

/** Emits `LAYOUT` and `toJSON` for the class of a composite. */
export function compositeJson(composite: Composite): string[][] {
  const { name, schema, length } = composite;
  const reader = `new SbeJsonReader(this.buffer, this.offset, ${schema.isLittleEndian}, this.actingVersion)`;
  return [
    layoutMember(compositeLayout(composite, placeholderLayoutTypes(name))),
    body(
      'toJSON(): SbeJson | string | null',
      [`return ${reader}.readComposite(${name}Flyweight.LAYOUT, ${length});`],
      TO_JSON_DOC,
    ),
  ];
}

function layoutMember(layout: object): string[] {
  return withDocComment('The fields as data.', [`static readonly LAYOUT: SbeLayout = ${literal(layout)};`]);
}

/** Emits a value as a TypeScript literal. */
export function literal(value: unknown): string {
  if (Array.isArray(value)) {
    return `[\n${value.map(literal).join(',\n')}]`;
  }
  if (typeof value === 'object' && value !== null) {
    const members = Object.entries(value).map(([name, member]) => `${name}: ${literal(member)}`);
    return IDENTIFIER_BY_PLACEHOLDER.get(value) ?? `{ ${members.join(', ')} }`;
  }
  return typeof value === 'string' ? JSON.stringify(value) : `${value}${typeof value === 'bigint' ? 'n' : ''}`;
}
