// SPDX-License-Identifier: Apache-2.0
/** Resolves the types of a schema. A resolved type says how a field is encoded, and which TypeScript type it has. */

import type { Constant, Definition, Encoding, Field, FieldType, Named, NewerValue, Schema } from '../model/model.ts';
import { capitalized, kebab, upperSnake } from '../model/names.ts';
import { is64Bit } from '../model/numbers.ts';
import { type Element, MAX_NESTING_DEPTH, NESTING_ADVICE, NESTING_PROBLEM, type Warn } from './element.ts';
import { accessorSuffixesOf, fieldOf, fieldOffsetOf, type ResolvedType } from './fields.ts';
import { MemberNames } from './member-names.ts';
import { PRIMITIVE_NAMES, type Primitive, primitiveOf } from './primitives.ts';
import {
  type ConstantValue,
  constantOf,
  declaredLimits,
  declaredNullValueOf,
  encodingByteLength,
  enumValueOf,
  flagOf,
  isBoolean,
  lastOfEachName,
  limitsOf,
  textEncodingOf,
} from './values.ts';

/** The TypeScript type of 64-bit integers in the generated code. */
export type Int64Type = 'bigint' | 'number';

/**
 * The tags that define types, in the order in which sbe-tool reads them. If two types have the same name, fields get
 * the type that is read last.
 */
export const TYPE_TAGS = ['type', 'composite', 'enum', 'set'];

/** All types of a schema. Each is resolved when a field first uses it. */
export class Types {
  /** Enumerations, sets and composites that were resolved. */
  readonly definitions: Exclude<Definition, { kind: 'sbe-message' }>[] = [];
  readonly schema: Schema;
  readonly names: TypeNameAllocator;
  readonly warn: Warn;
  readonly #int64Type: Int64Type;
  readonly #elements: readonly Element[];
  readonly #elementsByName = new Map<string, Element>();
  readonly #generatedNames = new Map<Element, Named>();
  readonly #resolvedTypes = new Map<Element, ResolvedType>();
  /** Types that are being resolved, to find composites that contain themselves. */
  readonly #resolutionStack: Element[] = [];

  constructor(schema: Schema, elements: readonly Element[], int64: Int64Type, warn: Warn) {
    this.schema = schema;
    this.names = new TypeNameAllocator(schema.name);
    this.warn = warn;
    this.#int64Type = int64;
    this.#elements = elements;
    for (const element of TYPE_TAGS.flatMap((wanted) => elements.filter(({ tag }) => tag === wanted))) {
      if (this.#elementsByName.has(element.name)) {
        warn(element.error('is defined twice', 'Rename one of the two types.'));
      }
      this.#elementsByName.set(element.name, element);
    }
  }

  /** Reserves top-level type names, so they take precedence over nested ones. Resolves all enumerations and sets. */
  declare(): void {
    for (const element of this.#elementsByName.values()) {
      if (element.tag === 'composite') {
        this.nameOf(element);
      } else if (element.tag !== 'type') {
        this.resolve(element);
      }
    }
  }

  /** Returns the generated name of a type or message. For a nested type, `owner` names the enclosing composite. */
  nameOf(element: Element, owner = ''): Named {
    const kind = element.tag === 'enum' || element.tag === 'set' ? 'values' : 'flyweight';
    const named = this.#generatedNames.get(element) ?? this.names.definition(kind, element.identifier, owner);
    this.#generatedNames.set(element, named);
    return named;
  }

  /** Resolves a type by its name. `referrer` is the referring element, which errors point to. */
  named(name: string, referrer: Element): ResolvedType {
    const element = this.#elementsByName.get(name);
    if (element !== undefined) {
      return this.resolve(element);
    }
    const primitive = primitiveOf(name);
    if (primitive === undefined) {
      const advice = `Define the type "${name}" in <types>, or use one of ${PRIMITIVE_NAMES}.`;
      throw referrer.error(`has the unknown type "${name}"`, advice);
    }
    return this.#scalarType(primitive);
  }

  /** The first schema version that has the type of this name. */
  sinceVersionOf(name: string): number {
    return this.#elementsByName.get(name)?.integer('sinceVersion', 0) ?? 0;
  }

  /** Returns the composite type with this name. Used for the types of headers and variable-length data. */
  composite(name: string, referrer: Element): Element {
    const element = this.#elementsByName.get(name);
    if (element?.tag !== 'composite') {
      throw referrer.error(`requires the composite "${name}"`, `Define <composite name="${name}"> in <types>.`);
    }
    return element;
  }

  /**
   * Returns the element that defines a member of a composite. For a <ref>, that is the first type with the referenced
   * name. Otherwise it is the member itself.
   */
  targetOf(member: Element): Element {
    return (
      (member.tag === 'ref' ? this.#elements.find(({ name }) => name === member.require('type')) : undefined) ?? member
    );
  }

  /** The members of a composite with their offsets, and its length in bytes. */
  membersOf(composite: Element): { members: [Element, ResolvedType, offset: number][]; length: number } {
    let length = 0;
    const members = composite
      .childrenOf([...TYPE_TAGS, 'ref'], this.warn)
      .map((child): [Element, ResolvedType, number] => {
        const target = this.targetOf(child);
        const resolved = this.resolve(target, this.nameOf(composite).name);
        const offset = fieldOffsetOf(child.get('offset') === undefined ? target : child, length);
        length = offset + resolved.length;
        return [child, resolved, offset];
      });
    return { members, length };
  }

  /** Returns the primitive type whose name is the value of `attribute`. */
  primitive(element: Element, attribute = 'primitiveType'): Primitive {
    const name = element.require(attribute);
    const primitive = primitiveOf(name);
    if (primitive === undefined) {
      throw element.error(`has the unknown ${attribute} "${name}"`, `Use one of ${PRIMITIVE_NAMES}.`);
    }
    return primitive;
  }

  /** Resolves a `valueRef` attribute, such as `Side.BUY`, to the enumeration value. */
  valueRef(reference: string, referrer: Element): ConstantValue {
    const [enumName = '', valueName = ''] = reference.split('.');
    const value = this.named(enumName, referrer).values?.get(valueName);
    if (value === undefined) {
      const advice = 'Use the name of an <enum>, a dot, and the name of a value.';
      throw referrer.error(`has the unknown valueRef "${reference}"`, advice);
    }
    return value;
  }

  /** The type that an element defines. */
  resolve(element: Element, owner = ''): ResolvedType {
    if (this.#resolutionStack.includes(element)) {
      const path = [...this.#resolutionStack, element].map(({ name }) => name).join(' → ');
      throw element.error(`makes a composite contain itself: ${path}`, 'Remove the reference.');
    }
    // Each level of a chain of references is a composite and a <ref>.
    if (this.#resolutionStack.push(element) > 2 * MAX_NESTING_DEPTH + 1) {
      throw element.error(NESTING_PROBLEM, NESTING_ADVICE);
    }
    const resolved = this.#resolvedTypes.getOrInsertComputed(element, () => ({
      isOptional: element.get('presence') === 'optional',
      ...this.#resolveByTag(element, owner),
    }));
    this.#resolutionStack.pop();
    return resolved;
  }

  #resolveByTag(element: Element, owner: string): ResolvedType {
    switch (element.tag) {
      case 'enum':
        return this.#enumeration(element, owner);
      case 'set':
        return this.#flagSet(element, this.nameOf(element, owner));
      case 'composite':
        return this.#composite(element, this.nameOf(element, owner));
      case 'ref':
        return this.named(element.require('type'), element);
      default:
        return this.#resolveSimpleType(element);
    }
  }

  #resolveSimpleType(element: Element): ResolvedType {
    const primitive = this.primitive(element);
    const scalarType = this.#scalarType(primitive);
    if (element.get('presence') === 'constant') {
      const reference = element.get('valueRef');
      const constant =
        reference === undefined
          ? constantOf(element, primitive, scalarType.type.kind === 'bigint')
          : this.valueRef(reference, element);
      return { ...scalarType, length: 0, doc: element.doc, constant };
    }
    const range = { ...declaredLimits(element, primitive), nullValue: primitive.nullValue };
    const hasRange = (element.get('minValue') ?? element.get('maxValue')) !== undefined;
    const doc = hasRange ? `${element.doc} Range: ${range.min} to ${range.max}.`.trim() : element.doc;
    const count = element.integer('length', 1);
    const type = count === 1 ? scalarType.type : this.#resolveArray(element, primitive, count);
    const length = count * scalarType.length;
    return type.kind === 'text'
      ? { type, length, doc, range: { ...range, nullValue: '0' } }
      : { type, length, doc, range, declaredNullValue: declaredNullValueOf(element, primitive, this.warn) };
  }

  #isBigint(encoding: Encoding | 'char'): encoding is 'i64' | 'u64' {
    return this.#int64Type === 'bigint' && is64Bit(encoding);
  }

  #scalarType({ encoding, nullValue }: Primitive): ResolvedType {
    const info = { length: encodingByteLength(encoding), doc: '', range: { ...limitsOf(encoding), nullValue } };
    if (this.#isBigint(encoding)) {
      return { ...info, type: { kind: 'bigint', encoding, withNumber: true } };
    }
    return { ...info, type: encoding === 'char' ? { kind: 'char' } : { kind: 'number', encoding, withExact: false } };
  }

  #resolveArray(element: Element, primitive: Primitive, count: number): FieldType {
    const { encoding } = primitive;
    const text = encodingByteLength(encoding) === 1 ? textEncodingOf(element, primitive, this.warn) : 'bytes';
    if (text !== 'bytes') {
      return { kind: 'text', encoding: text };
    }
    return encoding === 'u8' || encoding === 'char'
      ? { kind: 'bytes' }
      : { kind: 'array', encoding, count, isBigint: this.#isBigint(encoding) };
  }

  /**
   * Resolves the `encodingType` of an enumeration or set. Returns the primitive type, and the element from which to
   * read attributes such as `nullValue`. That element is the referenced <type> if there is one, or else `element`.
   */
  #encodingOf(element: Element): [Primitive, Element] {
    const name = element.require('encodingType');
    const referencedType = this.#elements.find((other) => other.tag === 'type' && other.name === name);
    return referencedType === undefined || primitiveOf(name) !== undefined
      ? [this.primitive(element, 'encodingType'), element]
      : [this.primitive(referencedType), referencedType];
  }

  #enumeration(element: Element, owner: string): ResolvedType {
    const [primitive, encodingType] = this.#encodingOf(element);
    const { encoding } = primitive;
    const { doc } = element;
    const nullValue =
      declaredNullValueOf(element, primitive, this.warn) ??
      declaredNullValueOf(encodingType, primitive, this.warn) ??
      primitive.nullValue;
    const isOptional = (element.get('presence') ?? encodingType.get('presence')) === 'optional';
    const info = { length: encodingByteLength(encoding), doc, isOptional, range: { ...limitsOf(encoding), nullValue } };
    const children = element.childrenOf(['validValue'], this.warn);
    const rows = lastOfEachName(children.map((child) => enumValueOf(child, encoding)));
    const newerValuesAs = (textOf: (value: string) => string): NewerValue[] =>
      newerValues(children, (child) => textOf(enumValueOf(child, encoding).value));
    if (encoding !== 'char' && isBoolean(rows)) {
      const values = new Map(
        rows.map(({ name, value }) => [name, { value: `${value === '1'}`, type: 'boolean', json: value === '1' }]),
      );
      return {
        ...info,
        type: { kind: 'boolean', encoding },
        values,
        newerValues: newerValuesAs((value) => `${value === '1'}`),
      };
    }
    const named = this.nameOf(element, owner);
    const values = new Map(
      rows.map(({ name }) => [name, { value: `${named.name}.${name}`, type: named.name, json: name }]),
    );
    this.definitions.push({ kind: 'sbe-enum', ...named, doc, encoding, values: rows });
    const type = { kind: 'enum', encoding, name: named.name, isOpen: false } as const;
    return { ...info, type, values, newerValues: newerValuesAs(String) };
  }

  #flagSet(element: Element, named: Named): ResolvedType {
    const length = encodingByteLength(this.#encodingOf(element)[0].encoding);
    const encoding = `u${length * 8}` as Encoding;
    const children = element.childrenOf(['choice'], this.warn);
    const bits = lastOfEachName(children.map((child) => flagOf(child, length * 8)));
    this.definitions.push({ kind: 'sbe-set', ...named, doc: element.doc, encoding, bits });
    const type: FieldType =
      encoding === 'u64'
        ? { kind: 'bigint', encoding, withNumber: false }
        : { kind: 'number', encoding, withExact: false };
    // A u32 set also accepts negative numbers, because the operator `|` gives a negative number if bit 31 is set.
    const range = { min: encoding === 'u32' ? limitsOf('i32').min : '0', max: limitsOf(encoding).max, nullValue: '0' };
    const maskOf = (child: Element): string => `${2n ** BigInt(flagOf(child, length * 8).bit)}`;
    const doc = `${element.doc} Flags of ${named.name}.`.trim();
    return { type, length, range, flags: named.name, doc, newerValues: newerValues(children, maskOf) };
  }

  #composite(element: Element, named: Named): ResolvedType {
    const names = new MemberNames();
    const fields: Field[] = [];
    const constants: Constant[] = [];
    const { members, length } = this.membersOf(element);
    const depth = 1 + members.reduce((max, [, resolved]) => Math.max(max, resolved.depth ?? 0), 0);
    if (depth > MAX_NESTING_DEPTH) {
      throw element.error(NESTING_PROBLEM, NESTING_ADVICE);
    }
    for (const [child, resolved, offset] of members) {
      const nameAndDoc = { name: names.add(child, accessorSuffixesOf(resolved.type)), doc: child.doc || resolved.doc };
      if (resolved.constant === undefined) {
        const since = Math.min(child.integer('sinceVersion', 0), this.schema.version);
        const sinceVersion = since > element.integer('sinceVersion', 0) ? since : 0;
        fields.push(fieldOf(resolved, { ...nameAndDoc, offset, sinceVersion }));
      } else {
        constants.push({ ...nameAndDoc, ...resolved.constant });
      }
    }
    const { doc } = element;
    this.definitions.push({ kind: 'sbe-composite', schema: this.schema, ...named, doc, length, fields, constants });
    const memberVersions = members
      .filter(([, resolved]) => resolved.length > 0)
      .map(([child, resolved]) => Math.max(child.integer('sinceVersion', 0), resolved.extendedInVersion ?? 0));
    const extendedInVersion = Math.max(0, ...memberVersions);
    return { type: { kind: 'composite', name: named.name }, length, doc, depth, extendedInVersion };
  }
}

function newerValues(children: readonly Element[], sourceOf: (child: Element) => string): NewerValue[] {
  return children
    .map((child) => ({
      name: child.identifier,
      value: sourceOf(child),
      sinceVersion: child.integer('sinceVersion', 0),
    }))
    .filter(({ sinceVersion }) => sinceVersion > 0);
}

// Names of the generated types and files. All files are exported together, so each name must be unique.

/** Identifiers that the generated code already uses, so the types of a schema can't have them. */
const RESERVED_NAMES =
  `Array AtomicBuffer BLOCK_LENGTH EMPTY_TAIL Generator Infinity LAYOUT NaN NO_BUFFER Number Object RangeError Readonly
  MESSAGE_TYPE Record SbeEncodeOptions SbeFlyweight SbeInput SbeMessageType
  SbeJson SbeJsonReader SbeJsonValue SbeLayout SbeSchema SCHEMA_ID SCHEMA_VERSION String Symbol
  TEMPLATE_ID Uint8Array WeakMap WeakSet _`.split(/\s+/);

/** The identifiers that the generated code declares for a definition, by kind of definition. */
const DECLARED_NAMES = {
  values: (name: string) => [name],
  flyweight: (name: string) => [`${name}Flyweight`, `${name}Fields`],
  group: (name: string) => [name, `${name}Fields`, `${upperSnake(name)}_EMPTY_TAIL`],
};

/** Assigns unique names. If two definitions have the same name, the first one keeps it and the second is renamed. */
class TypeNameAllocator {
  readonly #identifiers: Set<string>;
  readonly #modules: Set<string>;

  constructor(schemaName: string) {
    this.#identifiers = new Set([...RESERVED_NAMES, `${upperSnake(schemaName)}_SCHEMA`]);
    this.#modules = new Set(['index', kebab(`${schemaName}Schema`)]);
  }

  /**
   * Reserves and returns `wanted` with a capital first letter. If that name is taken, `prefix` is put in front. If the
   * result is taken too, `_` is appended.
   */
  identifier(kind: keyof typeof DECLARED_NAMES, wanted: string, prefix = ''): string {
    const isTaken = (name: string): boolean => DECLARED_NAMES[kind](name).some((one) => this.#identifiers.has(one));
    let name = (isTaken(capitalized(wanted)) ? prefix : '') + capitalized(wanted);
    while (isTaken(name)) {
      name += '_';
    }
    for (const declared of DECLARED_NAMES[kind](name)) {
      this.#identifiers.add(declared);
    }
    return name;
  }

  /** Like {@link identifier}, but also assigns a unique file name. */
  definition(kind: keyof typeof DECLARED_NAMES, wanted: string, prefix = ''): Named {
    const name = this.identifier(kind, wanted, prefix);
    let module = kebab(name);
    while (this.#modules.has(module)) {
      module += '_';
    }
    this.#modules.add(module);
    return { name, module };
  }
}
