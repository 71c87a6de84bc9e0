// SPDX-License-Identifier: Apache-2.0
/** Names of the properties of one generated class. */
import type { Element } from './element.ts';

/** The names of members that the generated classes already have, and that fields therefore can't use. */
const RESERVED_MEMBERS = [
  ...Object.getOwnPropertyNames(Object.prototype),
  'actingBlockLength',
  'actingVersion',
  'add',
  'addAll',
  'buffer',
  'count',
  'encodedLength',
  'fieldPath',
  'hasNext',
  'isNull',
  'messageStart',
  'next',
  'offset',
  'set',
  'setNull',
  'toJSON',
  'toObject',
  'validate',
  'wrap',
  'wrapAndApplyHeader',
  'wrapNothing',
  'wrapWithoutHeader',
];

/** Gives each field a name that is unique in its class. */
export class MemberNames {
  readonly #takenNames = new Set(RESERVED_MEMBERS);
  readonly #schemaFieldNames = new Set<string>();

  /**
   * Returns the property name for a field. That is the field's name in the schema with a lower-case first letter. If
   * that name is taken, `_` is appended.
   *
   * @param suffixes the suffixes of the field's additional accessors, such as `Length`. Their names must also be
   *   unused.
   */
  add(element: Element, suffixes: readonly string[] = []): string {
    const { identifier } = element;
    if (this.#schemaFieldNames.has(element.name)) {
      throw element.error('is defined twice', 'Rename one of the two fields.');
    }
    this.#schemaFieldNames.add(element.name);
    let name = identifier.charAt(0).toLowerCase() + identifier.slice(1);
    while (['', ...suffixes].some((suffix) => this.#takenNames.has(name + suffix))) {
      name += '_';
    }
    for (const suffix of ['', ...suffixes]) {
      this.#takenNames.add(name + suffix);
    }
    return name;
  }
}
