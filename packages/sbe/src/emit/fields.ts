// SPDX-License-Identifier: Apache-2.0
/** Emits the properties of fixed fields. Offsets are literals, so that each accessor is a small function of its own. */
import type { Constant, Field, Schema } from '../model.ts';
import { arrayAccessors } from './arrays.ts';
import { checkedValue, versionCheck } from './checks.ts';
import { nullIfEmpty } from './nulls.ts';
import { body, getter, setter } from './source-text.ts';
import { isNothing, isSingle, otherValue, singleValue, type Value } from './values.ts';

/** Whether a getter can return undefined, and undefined can be set. */
function canBeUndefined(field: Field): boolean {
  return field.absent === 'undefined';
}

/** Whether `set` takes an object without the field. */
export function canBeLeftOut({ absent }: Field, { isForUsers }: Schema): boolean {
  return isForUsers && absent !== '';
}

/** The type of a field in a plain object. */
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
      return isExact ? 'number | bigint' : singleValue(type, field.nullValue, schema, '').type;
    }
  }
}

/** The row of the field in the interface of plain objects. */
export function plainField(field: Field, schema: Schema): string {
  const type = plainType(field, schema);
  return canBeLeftOut(field, schema)
    ? `readonly ${field.name}?: ${type} | undefined;`
    : `readonly ${field.name}: ${type};`;
}

/** The properties of one field. `owner` is an expression with the name of what has the field, for errors. */
export function fieldAccessors(field: Field, schema: Schema, owner: string): string[][] {
  const { name, type, offset, length } = field;
  const at = offset === 0 ? 'this.offset' : `this.offset + ${offset}`;
  if (isSingle(type)) {
    return singleAccessors(field, singleValue(type, field.nullValue, schema, at), schema, at, owner);
  }
  const subject = `${owner}, '${name}', value, ${length}`;
  const put = (octets: string): string => `putFixedOctets(this.buffer, ${at}, ${length}, ${octets});`;
  switch (type.kind) {
    case 'text':
      return [
        versioned(field, 'string', `getFixedText(this.buffer, ${at}, ${length}, '${type.encoding}')`),
        setter(name, 'string | Uint8Array', [
          ...versionCheck(field, owner),
          put(`checkText(${subject}, '${type.encoding}')`),
        ]),
        versioned(
          {
            ...field,
            name: `${name}Bytes`,
            doc: `All bytes of \`${name}\`, without a copy.`,
            absent: 'new Uint8Array(0)',
          },
          'Uint8Array',
          `this.buffer.subarray(${at}, ${length})`,
        ),
      ];
    case 'bytes':
      return [
        versioned(field, 'Uint8Array', `this.buffer.subarray(${at}, ${length})`),
        setter(name, 'Uint8Array', [
          ...versionCheck(field, owner),
          ...nullIfEmpty(field, schema),
          put(`checkBytes(${subject})`),
        ]),
      ];
    case 'array':
      return arrayAccessors(field, type, schema, at, owner);
    case 'composite': {
      const orNothing = field.sinceVersion > 0 ? ' | undefined' : '';
      const path = owner.startsWith("'") ? `${owner.slice(0, -1)}.${name}'` : `\`\${${owner}}.${name}\``;
      const older =
        field.sinceVersion > 0 ? [`if (this.actingVersion < ${field.sinceVersion}) {`, 'return undefined;', '}'] : [];
      // Created at its first use, so that a new cursor of a group is cheap.
      const create = `this.#${name}Window ??= new ${type.name}Flyweight(${path});`;
      return [
        [`#${name}Window: ${type.name}Flyweight | undefined;`],
        body(
          `get ${name}(): ${type.name}Flyweight${orNothing}`,
          [...older, create, `return this.#${name}Window.wrap(this.buffer, ${at});`],
          docOf(field),
        ),
      ];
    }
  }
}

function singleAccessors(field: Field, value: Value, schema: Schema, at: string, owner: string): string[][] {
  const other = otherValue(field, schema, at);
  const accepted = other === undefined ? value.type : 'number | bigint';
  const blocks = [readValue(field, value)];
  if (other !== undefined) {
    const isExact = other.value.type === 'bigint';
    const doc = isExact ? `All 64 bits of \`${field.name}\`.` : `\`${field.name}\` as a number, exact to 2^53.`;
    const absent = isExact && !canBeUndefined(field) ? `${field.absent}n` : field.absent;
    blocks.push(readValue({ ...field, name: other.name, doc, absent }, other.value));
  }
  const guard = schema.isForUsers ? versionCheck(field, owner) : [];
  const encoded = checkedValue(field, owner, 'value') ?? value.encode('value');
  if (!canBeUndefined(field)) {
    return [...blocks, setter(field.name, accepted, [...guard, value.write(encoded)])];
  }
  const wire = `value === undefined || value === null ? ${value.nothing.written} : ${encoded}`;
  return [...blocks, setter(field.name, `${accepted} | undefined`, [...guard, value.write(wire)])];
}

function readValue(field: Field, value: Value): string[] {
  const { name, sinceVersion, absent, nullValue } = field;
  const type = canBeUndefined(field) ? `${value.type} | undefined` : value.type;
  if (nullValue === undefined) {
    return versioned(field, type, value.decode(value.wire));
  }
  const older = sinceVersion === 0 ? [] : [`if (this.actingVersion < ${sinceVersion}) {`, `return ${absent};`, '}'];
  const result = `return ${isNothing(value, 'value')} ? ${absent} : ${operand(value.decode('value'))};`;
  return body(`get ${name}(): ${type}`, [...older, `const value = ${value.wire};`, result], docOf(field));
}

/** A getter that returns the absent value for an older sender. */
function versioned(field: Field, type: string, expression: string): string[] {
  const { name, sinceVersion, absent } = field;
  const result =
    sinceVersion === 0 ? expression : `this.actingVersion < ${sinceVersion} ? ${absent} : ${operand(expression)}`;
  return getter(name, type, result, docOf(field));
}

/** A cast needs parentheses inside a larger expression. */
function operand(expression: string): string {
  return / as \w+$/.test(expression) ? `(${expression})` : expression;
}

function docOf({ doc, sinceVersion, absent }: Field): string {
  if (sinceVersion === 0) {
    return doc;
  }
  const [text = '', deprecated = ''] = doc.split(/(?=@deprecated)/);
  return `${text.trim()} Since version ${sinceVersion}; ${absent} from an older sender. ${deprecated}`.trim();
}

/** The property of a constant. */
export function constantAccessor({ name, value, type, doc }: Constant): string[] {
  return getter(name, type, value, doc);
}
