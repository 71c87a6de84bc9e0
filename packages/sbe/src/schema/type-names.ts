// SPDX-License-Identifier: Apache-2.0
/** Names of the generated types and files. All files are exported together, so each name must be unique. */
import { capitalized, kebab, upperSnake } from '../emit/names.ts';
import type { Named } from '../model.ts';

/** What generated code uses itself. */
const RESERVED =
  `Array AtomicBuffer BLOCK_LENGTH EMPTY_TAIL Generator Infinity LAYOUT NaN NO_BUFFER Number Object RangeError Readonly
  Record SbeFlyweight SbeJson SbeJsonReader SbeJsonValue SbeLayout SbeSchema SCHEMA_ID SCHEMA_VERSION String Symbol
  TEMPLATE_ID Uint8Array WeakMap WeakSet _`.split(/\s+/);

/** The identifiers that the code declares for a name. */
const DECLARED = {
  values: (name: string) => [name],
  flyweight: (name: string) => [`${name}Flyweight`, `${name}Fields`],
  group: (name: string) => [name, `${name}Fields`, `${upperSnake(name)}_EMPTY_TAIL`],
};

/** Hands out names. Who asks first gets the plain one. */
export class TypeNames {
  readonly #identifiers: Set<string>;
  readonly #modules: Set<string>;

  constructor(schemaName: string) {
    this.#identifiers = new Set([...RESERVED, `${upperSnake(schemaName)}_SCHEMA`]);
    this.#modules = new Set(['index', kebab(`${schemaName}Schema`)]);
  }

  /** `wanted` with a capital letter. If that is taken, it gets `prefix` in front, and then `_` behind. */
  identifier(kind: keyof typeof DECLARED, wanted: string, prefix = ''): string {
    const isTaken = (name: string): boolean => DECLARED[kind](name).some((one) => this.#identifiers.has(one));
    let name = (isTaken(capitalized(wanted)) ? prefix : '') + capitalized(wanted);
    while (isTaken(name)) {
      name += '_';
    }
    for (const declared of DECLARED[kind](name)) {
      this.#identifiers.add(declared);
    }
    return name;
  }

  /** As {@link identifier}, with the name of a file. */
  definition(kind: keyof typeof DECLARED, wanted: string, prefix = ''): Named {
    const name = this.identifier(kind, wanted, prefix);
    let module = kebab(name);
    while (this.#modules.has(module)) {
      module += '_';
    }
    this.#modules.add(module);
    return { name, module };
  }
}
