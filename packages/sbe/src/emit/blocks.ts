// SPDX-License-Identifier: Apache-2.0
/**
 * Emits the code that the classes of messages and of group elements have in common: their properties, and the methods
 * that copy to and from plain objects.
 */
import type { Block, Data, Field, Group, Schema } from '../model/model.ts';
import { clearGaps, emitAbsentMemberCheck, emitToObjectChecks, setterGuard } from './checks.ts';
import { constantAccessor, fieldAccessors, isOmittable, plainField } from './fields.ts';
import { emitWriteNull } from './nulls.ts';
import {
  dataLength,
  emitReturnPartStart,
  emptyTail,
  encodeEmptyParts,
  groupName,
  lengthEncodingArgument,
  partsOf,
  prefixLength,
  type Scope,
} from './parts.ts';
import { body, getter, ifOlderThan, setter, withDocComment } from './source-text.ts';
import { blockLengthIn, byVersion, statementsByVersion } from './versions.ts';

const DATA_GETTER_BY_ENCODING = { ascii: 'getAscii', latin1: 'getAscii', utf8: 'getUtf8', bytes: 'subarray' } as const;

/** Emits the interface that describes a message or group element as a plain object. */
export function fieldsInterface(block: Block, scope: Scope): string[] {
  const fields = [
    ...block.fields.map((field) => plainField(field, scope.schema)),
    ...block.groups.map((group) => `readonly ${group.name}: readonly ${groupName(scope.name, group)}Fields[];`),
    ...block.data.map((data) => `readonly ${data.name}: ${dataType(data)};`),
  ];
  return plainInterface(scope.name, fields);
}

/** Emits the interface `<name>Fields` from the lines of its properties. */
export function plainInterface(name: string, fields: readonly string[]): string[] {
  const doc = `The fields of ${name} as a plain object.`;
  return fields.length === 0
    ? withDocComment(doc, [`export type ${name}Fields = Readonly<Record<string, never>>;`])
    : withDocComment(doc, [`export interface ${name}Fields {`, ...fields, '}']);
}

/** Emits the accessors for a block's fields, constants, groups and variable-length data. Each is one array of lines. */
export function blockAccessors(block: Block, scope: Scope): string[][] {
  return [
    ...block.fields.flatMap((field) => fieldAccessors(field, scope.schema, `'${scope.name}'`)),
    ...block.constants.map(constantAccessor),
    ...block.groups.flatMap((group, index) => groupAccessors(block, scope, group, index)),
    ...block.data.flatMap((data, index) => dataAccessors(block, scope, data, block.groups.length + index)),
  ];
}

function groupAccessors(block: Block, scope: Scope, group: Group, index: number): string[][] {
  const { name, doc, sinceVersion } = group;
  const className = groupName(scope.name, group);
  const returnEmpty = `return cursor.wrapNothing(${scope.schema.isUserSchema ? 'this.actingVersion' : ''});`;
  return [
    body(`get #${name}Start(): number`, emitReturnPartStart(scope, block, index)),
    getter(
      name,
      className,
      `this.${name}With(new ${className}())`,
      `${doc} Each access gives a new cursor, before the first element.`.trim(),
    ),
    body(
      `${name}With(cursor: ${className}): ${className}`,
      [
        ...ifOlderThan(sinceVersion, returnEmpty),
        `return cursor.wrap(this.buffer, this.#${name}Start, this.actingVersion);`,
      ],
      `Moves a cursor that you keep to the start of \`${name}\`, which allocates nothing.`,
    ),
  ];
}

function dataType(data: Data): string {
  return data.encoding === 'bytes' ? 'Uint8Array' : 'string';
}

function dataAccessors(block: Block, scope: Scope, data: Data, index: number): string[][] {
  const { name, encoding, doc, sinceVersion } = data;
  const { schema } = scope;
  const lengthPrefixBytes = prefixLength(data);
  const length = dataLength(data, schema, `this.${name}Offset`);
  const versionDoc = sinceVersion === 0 ? '' : `Since version ${sinceVersion}; empty from an older sender.`;
  const put = putData(data, scope);
  const guard = schema.isUserSchema ? setterGuard(data, `'${scope.name}'`) : [];
  const setterType = schema.isUserSchema && encoding !== 'bytes' ? 'string | Uint8Array' : dataType(data);
  const parts = partsOf(block);
  const hasFollowingParts = index < parts.length - 1 || scope.outerTail.length > 0;
  const emptyTailOffset = byVersion(
    scope.versions.filter((version) => version >= sinceVersion),
    (version) => `${encodeEmptyParts(parts.slice(0, index + 1), schema, version).length}`,
  );
  const writeEmptyTail = `this.buffer.putUint8Array(end, ${emptyTail(block, scope)}, ${emptyTailOffset});`;
  return [
    body(
      `get ${name}Offset(): number`,
      emitReturnPartStart(scope, block, index, ` + ${lengthPrefixBytes}`),
      `Where the bytes of \`${name}\` start in the buffer.`,
    ),
    body(`get ${name}Length(): number`, [...ifOlderThan(sinceVersion, 'return 0;'), `return ${length};`]),
    body(
      `get ${name}(): ${dataType(data)}`,
      [
        ...ifOlderThan(sinceVersion, encoding === 'bytes' ? 'return new Uint8Array(0);' : "return '';"),
        `return this.buffer.${DATA_GETTER_BY_ENCODING[encoding]}(this.${name}Offset, this.${name}Length);`,
      ],
      `${doc} ${versionDoc}`.trim(),
    ),
    setter(name, setterType, [
      ...guard,
      ...(hasFollowingParts ? [`const end = ${put};`, writeEmptyTail] : [`${put};`]),
    ]),
  ];
}

function putData(data: Data, { name: owner, schema }: Scope): string {
  const { name, encoding, maxLength } = data;
  const call = (put: string, value: string): string =>
    `${put}(this.buffer, this.${name}Offset, ${value}${lengthEncodingArgument(data, schema)})`;
  if (maxLength === undefined) {
    return call(encoding === 'bytes' ? 'putByteData' : 'putAsciiData', 'value');
  }
  return call('putByteData', checkedData(data, `'${owner}'`, 'value'));
}

function checkedData(data: Data, owner: string, value: string, textCheck = 'checkText'): string {
  const { name, encoding, maxLength } = data;
  const checkArguments = `${owner}, '${name}', ${value}, ${maxLength}`;
  return encoding === 'bytes' ? `checkBytes(${checkArguments})` : `${textCheck}(${checkArguments}, '${encoding}')`;
}

/**
 * Emits `toObject` and `set`, which copy all fields to and from a plain object.
 *
 * @param additionalChecks additional validation statements for `toObject`.
 */
export function objectMethods(block: Block, scope: Scope, additionalChecks: readonly string[] = []): string[][] {
  const read = [
    ...block.fields.map(emitToObjectProperty),
    ...block.groups.map(({ name }) => `${name}: readGroup(this.${name}),`),
    ...block.data.map(({ name, encoding }) => `${name}: this.${name}${encoding === 'bytes' ? '.slice()' : ''},`),
  ];
  const writeEmptyTail = `this.buffer.putUint8Array(this.offset + this.actingBlockLength, ${emptyTail(block, scope)});`;
  const owner = `'${scope.name}'`;
  const clearGapStatements = statementsByVersion(scope.versions, (version) =>
    clearGaps(
      block.fields.filter(({ sinceVersion }) => sinceVersion <= version),
      blockLengthIn(block, version),
    ),
  );
  const elements = ({ name, counts }: Group): string =>
    counts === undefined
      ? `values.${name}`
      : `checkElements(${owner}, '${name}', values.${name}, ${counts.join(', ')})`;
  const write = [
    ...(scope.schema.isUserSchema ? clearGapStatements : []),
    ...(block.groups.length > 0 ? [writeEmptyTail] : []),
    ...block.fields.map((field) => emitSetStatement(field, scope.schema, owner)),
    ...block.groups.map((group) => {
      const add = `this.${group.name}.addAll(${elements(group)});`;
      return scope.schema.isUserSchema ? guardIfPresent(group, owner, add) : add;
    }),
    ...block.data.map(({ name }) => `this.${name} = values.${name};`),
  ];
  const checks = [
    ...additionalChecks,
    ...block.fields.flatMap((field) => emitToObjectChecks(field, owner)),
    ...block.groups.map((group) =>
      group.sinceVersion === 0
        ? `${elements(group)};`
        : `if (this.actingVersion >= ${group.sinceVersion}) {\n${elements(group)};\n}`,
    ),
    ...block.data.map((data) => `${checkedData(data, owner, `values.${data.name}`, 'checkDecodedText')};`),
  ];
  return emitPlainObjectMethods(scope.name, scope.schema, { read, checks, write });
}

/** Returns the name of the parameter type of the generated `set` method. */
export function inputType(name: string, { isUserSchema }: Schema): string {
  return isUserSchema ? `SbeInput<${name}Fields>` : `${name}Fields`;
}

/**
 * Emits the methods `toObject` and `set`, from the lines that read, check and write each field. `toObject` applies the
 * checks of the setters, so that a service can always re-encode a message that it has decoded. This repository's
 * internal schemas have no such checks.
 */
export function emitPlainObjectMethods(
  name: string,
  schema: Schema,
  { read, checks, write }: Readonly<Record<'read' | 'checks' | 'write', readonly string[]>>,
): string[][] {
  const type = `${name}Fields`;
  const wrappedChecks =
    schema.isUserSchema && checks.length > 0
      ? ['try {', ...checks, '} catch (error) {', 'throw invalidMessage(error);', '}']
      : [];
  if (read.length === 0) {
    return [
      body(`toObject(): ${type}`, [...wrappedChecks, 'return {};']),
      body(`set(_values: ${type}): this`, [...write, 'return this;']),
    ];
  }
  const checkedRead = ['const values = {', ...read, '};', ...wrappedChecks, 'return values;'];
  const doc = schema.isUserSchema
    ? 'A copy, which outlives the buffer. @throws AeronError INVALID_MESSAGE for a value that `set` would reject.'
    : 'A copy, which stays valid when the buffer is used again.';
  return [
    body(`toObject(): ${type}`, wrappedChecks.length === 0 ? ['return {', ...read, '};'] : checkedRead, doc),
    body(
      `set(values: ${inputType(name, schema)}): this`,
      [...write, 'return this;'],
      'Sets all fields in the order of the schema.',
    ),
  ];
}

/** Emits the line that copies a field into the result of `toObject`. */
export function emitToObjectProperty({ name, type, absent, sinceVersion }: Field): string {
  if (type.kind === 'number' && type.withExact) {
    return `${name}: exactValue(this.${name}Exact),`;
  }
  if (type.kind === 'composite') {
    const composite = `this.${name}${sinceVersion > 0 ? '?' : ''}`;
    return `${name}: ${absent === '' ? '' : `${composite}.isNull ? undefined : `}${composite}.toObject(),`;
  }
  return `${name}: this.${name}${type.kind === 'bytes' ? '.slice()' : ''},`;
}

/** Emits the statement with which `set` writes a field. */
export function emitSetStatement(field: Field, schema: Schema, owner: string): string {
  const { name, type, absent, sinceVersion } = field;
  const value = `values.${name}`;
  if (type.kind !== 'composite') {
    return `this.${name} = ${value}${isOmittable(field, schema) && absent !== 'undefined' ? ` ?? ${absent}` : ''};`;
  }
  const set = `this.${name}${sinceVersion > 0 ? '?' : ''}.set(checkObject(${owner}, '${name}', ${value}));`;
  const setOrNull = `if (${value} === undefined || ${value} === null) {\n${emitWriteNull(field, schema)}\n} else {\n${set}\n}`;
  return absent === '' ? set : guardIfPresent(field, owner, setOrNull);
}

/** Wraps the statement that writes a composite or group in a version check, as `setterGuard` does for other members. */
function guardIfPresent(member: Field | Group, owner: string, statement: string): string {
  const check = emitAbsentMemberCheck(member, owner, `values.${member.name}`);
  return member.sinceVersion === 0
    ? statement
    : `if (this.actingVersion < ${member.sinceVersion}) {\n${check}\n} else {\n${statement}\n}`;
}
