// SPDX-License-Identifier: Apache-2.0
/** Emits the parts of a schema other than messages: enumerations, sets, composites, and the table of messages. */
import type { Composite, Enumeration, FlagSet, HeaderField, Message, Schema } from '../model/model.ts';
import { upperSnake } from '../model/names.ts';
import { emitHeaderFieldRead, is64Bit } from '../model/numbers.ts';
import { emitPlainObjectMethods, emitSetStatement, emitToObjectProperty, plainInterface } from './blocks.ts';
import { clearGaps, emitToObjectChecks } from './checks.ts';
import { constantAccessor, fieldAccessors, plainField } from './fields.ts';
import { compositeJson } from './json.ts';
import { emitAbsentOrNullTest, emitWriteNull } from './nulls.ts';
import { body, getter, joinMembers, withDocComment } from './source-text.ts';

/** Emits an enumeration as an object of its values, and their union type. */
export function emitEnumeration({ name, doc, values }: Enumeration): string[][] {
  const rows = values.flatMap((row) => withDocComment(row.doc, [`${row.name}: ${row.value},`]));
  const object = withDocComment(doc, [`export const ${name} = {`, ...rows, '} as const;']);
  const union = `export type ${name} = (typeof ${name})[keyof typeof ${name}];`;
  return [[...object, ...withDocComment(`A value of {@link ${name}}.`, [union])]];
}

/** Emits an SBE set as an object with the bit mask of each flag. */
export function emitFlagSet({ name, doc, encoding, bits }: FlagSet): string[][] {
  const suffix = is64Bit(encoding) ? 'n' : '';
  const rows = bits.flatMap((row) => withDocComment(row.doc, [`${row.name}: ${2n ** BigInt(row.bit)}${suffix},`]));
  const docText = `${doc} Combine flags with \`|\` and test them with \`&\`.`.trim();
  return [withDocComment(docText, [`export const ${name} = {`, ...rows, '} as const;'])];
}

/** Emits the flyweight class of a composite. Unlike a message, a composite has no header. */
export function emitComposite(composite: Composite): string[][] {
  const { schema, name, doc, fields, constants } = composite;
  const clearGapStatements = clearGaps(fields, composite.length);
  const owner = 'this.fieldPath';
  const blocks = [
    [
      'buffer: AtomicBuffer = NO_BUFFER;',
      'offset = 0;',
      `actingVersion = ${schema.version};`,
      '/** The name in errors. */',
      'readonly fieldPath: string;',
    ],
    body(`constructor(fieldPath = '${name}')`, ['this.fieldPath = fieldPath;']),
    body(`wrap(buffer: AtomicBuffer, offset: number, actingVersion = ${schema.version}): this`, [
      'this.buffer = buffer;',
      'this.offset = offset;',
      'this.actingVersion = actingVersion;',
      'return this;',
    ]),
    ...fields.flatMap((field) => fieldAccessors(field, schema, owner)),
    ...constants.map(constantAccessor),
    ...emitPlainObjectMethods(name, schema, {
      read: fields.map(emitToObjectProperty),
      checks: fields.flatMap((field) => emitToObjectChecks(field, owner)),
      write: [...clearGapStatements, ...fields.map((field) => emitSetStatement(field, schema, owner))],
    }),
    getter(
      'isNull',
      'boolean',
      fields.map((field) => emitAbsentOrNullTest(field, schema)).join(' && ') || 'true',
      'Whether each member has its null value.',
    ),
    body(
      'setNull(): this',
      [...clearGapStatements, ...fields.map((field) => emitWriteNull(field, schema)), 'return this;'],
      'Writes the null value of each member.',
    ),
    ...compositeJson(composite),
  ];
  const plainFields = fields.map((field) => plainField(field, schema));
  const flyweight = [`export class ${name}Flyweight {`, ...joinMembers(blocks), '}'];
  return [plainInterface(name, plainFields), withDocComment(doc, flyweight)];
}

/** Emits the schema's table of messages, which is used to dispatch a received message by its template id. */
export function emitSchema(schema: Schema, messages: readonly Message[]): string[][] {
  const rows = messages.map(
    ({ name, templateId, sinceVersion }) =>
      `${name}: { templateId: ${templateId}, sinceVersion: ${sinceVersion}, Flyweight: ${name}Flyweight },`,
  );
  const { header } = schema;
  const reader = (name: string, number: HeaderField): string => {
    const parameters = number.constant === undefined ? 'buffer: AtomicBuffer, offset: number' : '';
    return `${name}: (${parameters}) => ${emitHeaderFieldRead(number, schema, 'offset')},`;
  };
  return [
    withDocComment(schema.doc, [
      `export const ${upperSnake(schema.name)}_SCHEMA = {`,
      `id: ${schema.id},`,
      `version: ${schema.version},`,
      'header: {',
      `length: ${header.length},`,
      `${reader('templateId', header.templateId)}`,
      `${reader('schemaId', header.schemaId)}`,
      '},',
      'messages: {',
      ...rows,
      '},',
      '} as const satisfies SbeSchema;',
    ]),
  ];
}
