// SPDX-License-Identifier: Apache-2.0
/** Emits the accessors of fixed-length fields. Offsets are literals, so each accessor is a small function. */
import { type Constant, ENCODING_LENGTH, type Field, type FieldType, type Schema } from '../model/model.ts';
import { emitOffset, is64Bit, readBigint, readNumberField, writeInt64, writeNumber } from '../model/numbers.ts';
import {
  emitCheckedElement,
  emitCheckedValue,
  newerValueChecks,
  setterGuard,
  versionCheck,
  withoutNewerFlags,
} from './checks.ts';
import { nullIfEmpty } from './nulls.ts';
import { body, getter, ifOlderThan, setter } from './source-text.ts';

/** Whether the field's getter can return undefined, and its setter accepts undefined. */
function canBeUndefined(field: Field): boolean {
  return field.absent === 'undefined';
}

/** Whether `set` accepts an object without the field. */
export function isOmittable({ absent }: Field, { isUserSchema }: Schema): boolean {
  return isUserSchema && absent !== '';
}

/** Returns the TypeScript type of a field in a plain object. */
function plainType(field: Field, schema: Schema): string {
  const { type } = field;
  switch (type.kind) {
    case 'text':
      return 'string';
    case 'bytes':
      return 'Uint8Array';
    case 'array':
      return `readonly ${type.isBigint ? 'bigint' : 'number'}[]`;
    case 'composite':
      return `${type.name}Fields`;
    default: {
      const isExact = type.kind === 'number' && type.withExact;
      return isExact ? 'number | bigint' : scalarExpressions(type, field.nullValue, schema, '').type;
    }
  }
}

/** Emits the field's line in the interface that describes the plain object. */
export function plainField(field: Field, schema: Schema): string {
  const type = plainType(field, schema);
  return isOmittable(field, schema)
    ? `readonly ${field.name}?: ${type} | undefined;`
    : `readonly ${field.name}: ${type};`;
}

/**
 * Emits the properties of one field. `owner` is an expression for the name of the message, group or composite that
 * contains the field. Error messages use that name.
 */
export function fieldAccessors(field: Field, schema: Schema, owner: string): string[][] {
  const { name, type, offset, length } = field;
  const at = emitOffset('this.offset', offset);
  if (isScalar(type)) {
    return scalarAccessors(field, scalarExpressions(type, field.nullValue, schema, at), schema, at, owner);
  }
  const checkArguments = `${owner}, '${name}', value, ${length}`;
  const put = (octets: string): string => `putFixedOctets(this.buffer, ${at}, ${length}, ${octets});`;
  switch (type.kind) {
    case 'text': {
      const doc = `All bytes of \`${name}\`, without a copy.`;
      const bytesField = { ...field, name: `${name}Bytes`, doc, absent: 'new Uint8Array(0)' };
      const write = put(`checkText(${checkArguments}, '${type.encoding}')`);
      return [
        emitVersionedGetter(field, 'string', `getFixedText(this.buffer, ${at}, ${length}, '${type.encoding}')`),
        setter(name, 'string | Uint8Array', [...setterGuard(field, owner), write]),
        emitVersionedGetter(bytesField, 'Uint8Array', `this.buffer.subarray(${at}, ${length})`),
      ];
    }
    case 'bytes':
      return [
        emitVersionedGetter(field, 'Uint8Array', `this.buffer.subarray(${at}, ${length})`),
        setter(name, 'Uint8Array', [
          ...setterGuard(field, owner),
          ...nullIfEmpty(field, schema),
          put(`checkBytes(${checkArguments})`),
        ]),
      ];
    case 'array':
      return arrayAccessors(field, type, schema, at, owner);
    case 'composite': {
      const undefinedTypeSuffix = field.sinceVersion > 0 ? ' | undefined' : '';
      const path = owner.startsWith("'") ? `${owner.slice(0, -1)}.${name}'` : `\`\${${owner}}.${name}\``;
      const versionGuard = ifOlderThan(field.sinceVersion, 'return undefined;');
      // The composite's flyweight is created at its first use, so that creating a cursor for a group stays cheap.
      const create = `this.#${name}Window ??= new ${type.name}Flyweight(${path});`;
      return [
        [`#${name}Window: ${type.name}Flyweight | undefined;`],
        body(
          `get ${name}(): ${type.name}Flyweight${undefinedTypeSuffix}`,
          [...versionGuard, create, `return this.#${name}Window.wrap(this.buffer, ${at}, this.actingVersion);`],
          docOf(field),
        ),
      ];
    }
  }
}

function scalarAccessors(field: Field, value: Value, schema: Schema, at: string, owner: string): string[][] {
  const altGetter = alternateGetter(field, schema, at);
  const acceptsNumberOrBigint = altGetter !== undefined || (schema.isUserSchema && value.type === 'bigint');
  const setterType = acceptsNumberOrBigint ? 'number | bigint' : value.type;
  const blocks = [emitScalarGetter(field, value)];
  if (altGetter !== undefined) {
    const isExact = altGetter.value.type === 'bigint';
    const doc = isExact
      ? `All 64 bits of \`${field.name}\`.`
      : `\`${field.name}\` as a number. Throws instead of rounding.`;
    const absent = isExact && !canBeUndefined(field) ? `${field.absent}n` : field.absent;
    blocks.push(emitScalarGetter({ ...field, name: altGetter.name, doc, absent }, altGetter.value));
  }
  const guard = schema.isUserSchema ? [...setterGuard(field, owner), ...newerValueChecks(field, owner)] : [];
  const encoded = emitCheckedValue(field, owner, 'value') ?? value.encode('value');
  if (!canBeUndefined(field)) {
    return [...blocks, setter(field.name, setterType, [...guard, value.write(encoded)])];
  }
  const wire = `value === undefined || value === null ? ${value.nullLiteral.written} : ${encoded}`;
  return [...blocks, setter(field.name, `${setterType} | undefined`, [...guard, value.write(wire)])];
}

function emitScalarGetter(field: Field, value: Value): string[] {
  const { name, sinceVersion, absent, nullValue } = field;
  const type = canBeUndefined(field) ? `${value.type} | undefined` : value.type;
  if (nullValue === undefined) {
    return emitVersionedGetter(field, type, withoutNewerFlags(field, value.decode(value.wire)));
  }
  const versionGuard = ifOlderThan(sinceVersion, `return ${absent};`);
  const result = `return ${emitIsNull(value, 'value')} ? ${absent} : ${parenthesizeCast(value.decode('value'))};`;
  return body(`get ${name}(): ${type}`, [...versionGuard, `const value = ${value.wire};`, result], docOf(field));
}

/** Emits a getter. If the sender's schema version lacks the field, the getter returns the default in `field.absent`. */
function emitVersionedGetter(field: Field, type: string, expression: string): string[] {
  const { name, sinceVersion, absent } = field;
  const result =
    sinceVersion === 0
      ? expression
      : `this.actingVersion < ${sinceVersion} ? ${absent} : ${parenthesizeCast(expression)}`;
  return getter(name, type, result, docOf(field));
}

/** Puts an expression in parentheses if it ends with a cast, so that it can be part of a larger expression. */
function parenthesizeCast(expression: string): string {
  return / as \w+$/.test(expression) ? `(${expression})` : expression;
}

function docOf({ doc, sinceVersion, absent }: Field): string {
  if (sinceVersion === 0) {
    return doc;
  }
  const [text = '', deprecated = ''] = doc.split(/(?=@deprecated)/);
  return `${text.trim()} Since version ${sinceVersion}; ${absent} from an older sender. ${deprecated}`.trim();
}

/** Emits the getter of a constant. */
export function constantAccessor({ name, value, type, doc }: Constant): string[] {
  return getter(name, type, value, doc);
}

// Emits the properties of a field that is a fixed-length array of numbers.

type ArrayType = Extract<FieldType, { readonly kind: 'array' }>;

/** Emits a getter and a setter for the whole array, and a method that reads one element by its index. */
function arrayAccessors(field: Field, type: ArrayType, schema: Schema, at: string, owner: string): string[][] {
  const { name, doc, sinceVersion } = field;
  const { encoding, count, isBigint } = type;
  const { isLittleEndian } = schema;
  const element = isBigint ? 'bigint' : 'number';
  const elementAt = `${at} + arrayIndex(index, ${count}) * ${ENCODING_LENGTH[encoding]}`;
  const read =
    isBigint && is64Bit(encoding)
      ? readBigint(encoding, isLittleEndian, elementAt)
      : readNumberField(encoding, schema, elementAt, field.nullValue);
  const wire = emitCheckedElement(field, owner);
  const writeOffsetExpr = `${at} + index * ${ENCODING_LENGTH[encoding]}`;
  const write = is64Bit(encoding)
    ? writeInt64(isLittleEndian, writeOffsetExpr, wire)
    : writeNumber(encoding, isLittleEndian, writeOffsetExpr, wire);
  const versionGuard = sinceVersion === 0 ? '' : `this.actingVersion < ${sinceVersion} ? [] : `;
  return [
    getter(
      name,
      `${element}[]`,
      `${versionGuard}readArray(${count}, (index) => this.${name}At(index))`,
      `${doc} All ${count} as a new array.`.trim(),
    ),
    setter(name, `readonly ${isBigint ? '(number | bigint)' : element}[]`, [
      ...setterGuard(field, owner),
      ...nullIfEmpty(field, schema),
      `for (const [index, element] of checkElements(${owner}, '${name}', value, ${count}, ${count}).entries()) {`,
      write,
      '}',
    ]),
    body(
      `${name}At(index: number): ${element}`,
      [...versionCheck(field, owner), `return ${read};`],
      `The one at \`index\` of \`${name}\`.`,
    ),
  ];
}

// Builds the expressions that read and write a single value. The expressions convert between the encoded value and the
// type in the API. They also include the null value, which is the encoded value that represents "no value".

/** The source expressions that read, write and convert one value. */
export interface Value {
  /** The TypeScript type that the generated accessors use. */
  readonly type: string;
  /** The expression that reads the encoded value. */
  readonly wire: string;
  /** Given an expression for the encoded value, returns an expression of the type that the accessors use. */
  readonly decode: (wire: string) => string;
  /** Given an expression of the type that the accessors use, returns an expression for the encoded value. */
  readonly encode: (value: string) => string;
  /** Builds the statement that writes the encoded value. */
  readonly write: (wire: string) => string;
  /** The null value as source text: `read` for comparing with a value that was read, and `written` for writing. */
  readonly nullLiteral: { readonly read: string; readonly written: string };
}

type ScalarType = Exclude<FieldType, { readonly kind: 'text' | 'bytes' | 'array' | 'composite' }>;

const identity = (value: string): string => value;

/** Whether a field is a scalar: it is not text, bytes, an array or a composite. */
function isScalar(type: FieldType): type is ScalarType {
  return !['text', 'bytes', 'array', 'composite'].includes(type.kind);
}

/**
 * Builds the expressions for a scalar of this type.
 *
 * @param at an expression for the value's offset in the buffer.
 * @param bigintName the property that has the value as a bigint, if there is one.
 */
function scalarExpressions(
  type: ScalarType,
  nullValue: string | undefined,
  schema: Schema,
  at: string,
  bigintName?: string,
): Value {
  const { isLittleEndian } = schema;
  const nullLiteral = nullLiteralsOf(type, nullValue ?? '');
  if (type.kind === 'bigint') {
    return {
      type: 'bigint',
      wire: readBigint(type.encoding, isLittleEndian, at),
      decode: identity,
      encode: identity,
      write: (wire) =>
        schema.isUserSchema ? writeInt64(isLittleEndian, at, wire) : `this.buffer.putBigInt64(${at}, ${wire});`,
      nullLiteral,
    };
  }
  if (type.kind === 'number' && type.isWide === true) {
    const wire = `getExactInt64(this.buffer, ${at})`;
    const write = (value: string): string => writeInt64(true, at, value);
    return { type: 'number | bigint', wire, decode: identity, encode: identity, write, nullLiteral };
  }
  const isChar = type.kind === 'char' || type.encoding === 'char';
  const encoding = type.kind === 'char' || type.encoding === 'char' ? 'u8' : type.encoding;
  const takesBigint =
    is64Bit(encoding) && (schema.isUserSchema || nullValue !== undefined || (type.kind === 'number' && type.withExact));
  const cast = type.kind === 'enum' && !type.isOpen ? ` as ${type.name}` : '';
  const decode = isChar
    ? (wire: string): string => `String.fromCharCode(${wire})${cast}`
    : (wire: string): string => (type.kind === 'boolean' ? `${wire} === 1` : `${wire}${cast}`);
  const encode = isChar
    ? (value: string): string => `${value}.charCodeAt(0)`
    : (value: string): string => (type.kind === 'boolean' ? `${value} ? 1 : 0` : value);
  return {
    type: typeName(type),
    wire:
      type.kind === 'enum' && is64Bit(encoding)
        ? readBigint(encoding, isLittleEndian, at)
        : readNumberField(encoding, schema, at, nullValue, bigintName),
    decode,
    encode,
    write: (wire) =>
      takesBigint ? writeInt64(isLittleEndian, at, wire) : writeNumber(encoding, isLittleEndian, at, wire),
    nullLiteral,
  };
}

function typeName(type: Exclude<ScalarType, { readonly kind: 'bigint' }>): string {
  if (type.kind === 'enum') {
    return type.isOpen ? 'number' : type.name;
  }
  return type.kind === 'char' ? 'string' : type.kind;
}

/**
 * Returns the source text of the null value, for reading and for writing. A 64-bit null value is always written as a
 * bigint. For comparison, it is a number if the getter returns a number.
 */
function nullLiteralsOf(type: ScalarType, nullValue: string): Value['nullLiteral'] {
  const is64 = type.kind !== 'char' && is64Bit(type.encoding);
  const written = is64 ? `${nullValue}n` : nullValue;
  return { read: type.kind !== 'number' || !is64 ? written : numberLiteral(nullValue), written };
}

/**
 * Formats a number as source text that people can verify and that linters accept. A number beyond the safe integers is
 * written as a power of two if possible, and otherwise converted from a bigint.
 */
function numberLiteral(value: string): string {
  const number = Number(value);
  if (Number.isSafeInteger(number) || Number.isNaN(number)) {
    return value;
  }
  const exponent = Math.log2(Math.abs(number));
  const power =
    2 ** Math.round(exponent) === Math.abs(number)
      ? `2 ** ${Math.round(exponent)}`
      : `Number(${value.replace('-', '')}n)`;
  return number < 0 ? `-(${power})` : power;
}

/** Emits the condition that is true if the variable `name` holds the null value. */
function emitIsNull(value: Value, name: string): string {
  return value.nullLiteral.read === 'NaN' ? `Number.isNaN(${name})` : `${name} === ${value.nullLiteral.read}`;
}

/**
 * A 64-bit field can have a second getter: a bigint for a number field, or a number for a bigint field. Returns the
 * name and the expressions of that getter, or undefined if the field has none.
 */
function alternateGetter(field: Field, schema: Schema, at: string): { name: string; value: Value } | undefined {
  const { name, type, nullValue } = field;
  if (type.kind === 'number' && type.withExact && is64Bit(type.encoding)) {
    const exact = { kind: 'bigint', encoding: type.encoding, withNumber: false } as const;
    return { name: `${name}Exact`, value: scalarExpressions(exact, nullValue, schema, at) };
  }
  if (type.kind === 'bigint' && type.withNumber) {
    const number = { kind: 'number', encoding: type.encoding, withExact: false } as const;
    return { name: `${name}Number`, value: scalarExpressions(number, nullValue, schema, at, name) };
  }
  return undefined;
}
