// SPDX-License-Identifier: Apache-2.0
/** Names of the properties of one generated class. */
import type { Element } from './element.ts';

/** What the generated classes have themselves. */
const OWN_MEMBERS = [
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

/** Gives each field a name that nothing else in its class has. */
export class MemberNames {
  readonly #taken = new Set(OWN_MEMBERS);
  readonly #fields = new Set<string>();

  /**
   * The property for a field: its name in the schema with a small first letter, and `_` behind it if the name is taken.
   *
   * @param suffixes of further properties that the field gets.
   */
  add(element: Element, suffixes: readonly string[] = []): string {
    const { identifier } = element;
    if (this.#fields.has(element.name)) {
      throw element.error('is there twice', 'Rename one of the two fields.');
    }
    this.#fields.add(element.name);
    let name = identifier.charAt(0).toLowerCase() + identifier.slice(1);
    while (['', ...suffixes].some((suffix) => this.#taken.has(name + suffix))) {
      name += '_';
    }
    for (const suffix of ['', ...suffixes]) {
      this.#taken.add(name + suffix);
    }
    return name;
  }
}
