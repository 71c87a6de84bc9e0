// SPDX-License-Identifier: Apache-2.0
/** Emits the class of one SBE message, with its groups and with its fields as an interface. */
import { ENCODING_LENGTH, type HeaderField, type Message, type Schema } from '../model/model.ts';
import { upperSnake } from '../model/names.ts';
import { emitHeaderFieldRead, emitOffset, writeNumber } from '../model/numbers.ts';
import { blockAccessors, fieldsInterface, inputType, objectMethods } from './blocks.ts';
import { clearGaps } from './checks.ts';
import { emitGroup } from './groups.ts';
import { blockJson, literal } from './json.ts';
import {
  emitReturnPartStart,
  emptyTail,
  emptyTailConstants,
  groupName,
  isGroup,
  lengthEncodingArgument,
  partsOf,
  prefixLength,
  requiredBlockLength,
  type Scope,
} from './parts.ts';
import { body, joinMembers } from './source-text.ts';
import {
  blockLengthIn,
  byVersion,
  emitMessageExistsCheck,
  emitWritableVersionCheck,
  layoutVersions,
} from './versions.ts';

const INSPECT = "[Symbol.for('nodejs.util.inspect.custom')](): string";

/** Emits the top-level declarations of a message. */
export function emitMessage(message: Message): string[][] {
  const { schema, name } = message;
  const scope: Scope = { schema, name, emptyTail: 'EMPTY_TAIL', outerTail: [], versions: layoutVersions(message) };
  return [
    constants(message),
    ...(partsOf(message).length > 0 ? [emptyTailConstants(message, scope, `a ${name}`)] : []),
    ...message.groups.flatMap((group, index) => emitGroup(scope, message, group, index)),
    fieldsInterface(message, scope),
    [...classDoc(message), ...emitClass(message, scope)],
  ];
}

function constants(message: Message): string[] {
  const { name, schema, templateId, blockLength, fields, withOffsets } = message;
  const prefix = upperSnake(name);
  return [
    ...(withOffsets
      ? fields.map((field) => `export const ${prefix}_${upperSnake(field.name)}_OFFSET = ${field.offset};`)
      : []),
    ...(schema.header.templateId.constant === undefined ? [`const TEMPLATE_ID = ${templateId};`] : []),
    `const BLOCK_LENGTH = ${blockLength};`,
    ...(schema.header.schemaId.constant === undefined ? [`const SCHEMA_ID = ${schema.id};`] : []),
    `const SCHEMA_VERSION = ${schema.version};`,
    ...(schema.isUserSchema ? [messageType(message)] : []),
  ];
}

function messageType({ name, schema, templateId, blockLength }: Message): string {
  const { header, isLittleEndian } = schema;
  const id = (headerField: HeaderField, value: number): unknown[] => [headerField, headerField.constant ?? value];
  const ids = { schemaId: id(header.schemaId, schema.id), templateId: id(header.templateId, templateId) };
  const type = { name, headerLength: header.length, blockLength, isLittleEndian, ids };
  return `const MESSAGE_TYPE: SbeMessageType = ${literal(type)};`;
}

function classDoc({ doc, sinceVersion, schema, templateId }: Message): string[] {
  const since = sinceVersion === 0 ? '' : ` Since version ${sinceVersion}.`;
  return ['/**', ` * ${doc}${since}`.trimEnd(), ' *', ` * ${schema.source} template ${templateId}`, ' */'];
}

function emitClass(message: Message, scope: Scope): string[] {
  const { name, schema } = message;
  const { header } = schema;
  const read = (number: HeaderField): string => emitHeaderFieldRead(number, schema, 'offset');
  const blocks = [
    [
      'buffer: AtomicBuffer = NO_BUFFER;',
      'messageStart = 0;',
      'offset = 0;',
      'actingBlockLength = BLOCK_LENGTH;',
      'actingVersion = SCHEMA_VERSION;',
    ],
    applyHeaderMethod(message, scope),
    body('wrap(buffer: AtomicBuffer, offset: number): this', [
      `this.wrapWithoutHeader(buffer, ${emitOffset('offset', header.length)}, ${read(header.blockLength)}, ${read(header.version)});`,
      'this.messageStart = offset;',
      'return this;',
    ]),
    body(
      'wrapWithoutHeader(buffer: AtomicBuffer, offset: number, blockLength = BLOCK_LENGTH, version = SCHEMA_VERSION): this',
      [
        'this.buffer = buffer;',
        'this.messageStart = offset;',
        'this.offset = offset;',
        'this.actingBlockLength = blockLength;',
        'this.actingVersion = version;',
        'return this;',
      ],
    ),
    ...blockAccessors(message, scope),
    ...computeLength(message),
    body(
      'get encodedLength(): number',
      emitReturnPartStart(scope, message, partsOf(message).length, ' - this.messageStart'),
    ),
    validateMethod(message, scope),
    ...objectMethods(message, scope, emitMessageExistsCheck(message)),
    ...(schema.isUserSchema ? encodeDecodeMethods(message) : []),
    ...blockJson(message, scope, `${name}Flyweight`),
    body('toString(): string', [
      `return describeMessage('${name}', this${schema.isUserSchema ? `, ${name}Flyweight.LAYOUT` : ''});`,
    ]),
    ...(schema.isUserSchema ? [body(INSPECT, ['return this.toString();'], 'For `console.log`.')] : []),
  ];
  return [`export class ${name}Flyweight implements SbeFlyweight {`, ...joinMembers(blocks), '}'];
}

function applyHeaderMethod(message: Message, scope: Scope): string[] {
  const { schema } = message;
  const { header, isUserSchema } = schema;
  const write = ({ encoding, offset, constant }: HeaderField, value: string): string[] =>
    constant === undefined
      ? [writeNumber(encoding, schema.isLittleEndian, emitOffset('offset', offset), value, 'buffer')]
      : [];
  const blockLengthExprFor = (version: number): string =>
    blockLengthIn(message, version) === message.blockLength ? 'BLOCK_LENGTH' : `${blockLengthIn(message, version)}`;
  const lengthByVersion = byVersion(scope.versions, blockLengthExprFor, 'version');
  const hasGroupsOrData = partsOf(message).length > 0;
  const variesByVersion =
    lengthByVersion !== 'BLOCK_LENGTH' && (hasGroupsOrData || header.blockLength.constant === undefined);
  const blockLength = variesByVersion ? 'blockLength' : 'BLOCK_LENGTH';
  const tail = emptyTail(message, scope, 'version');
  return body(
    `wrapAndApplyHeader(buffer: AtomicBuffer, offset: number${isUserSchema ? ', version = SCHEMA_VERSION' : ''}): this`,
    [
      ...(isUserSchema ? ['if (version !== SCHEMA_VERSION) {', emitWritableVersionCheck(message), '}'] : []),
      ...(variesByVersion ? [`const blockLength = ${lengthByVersion};`] : []),
      ...clearHeader(schema),
      ...write(header.blockLength, blockLength),
      ...write(header.templateId, 'TEMPLATE_ID'),
      ...write(header.schemaId, 'SCHEMA_ID'),
      ...write(header.version, isUserSchema ? 'version' : 'SCHEMA_VERSION'),
      ...(hasGroupsOrData ? [`buffer.putUint8Array(offset + ${header.length} + ${blockLength}, ${tail});`] : []),
      'return this.wrap(buffer, offset);',
    ],
    isUserSchema
      ? 'Starts a message. With an earlier `version`, it gets the bytes that the code of that version wrote.'
      : '',
  );
}

/** Emits the static methods `encode` and `decode`, which convert between plain objects and bytes. */
function encodeDecodeMethods({ name, schema }: Message): string[][] {
  const className = `${name}Flyweight`;
  return [
    body(
      `static encode(values: ${inputType(name, schema)}, options?: SbeEncodeOptions): Uint8Array`,
      [`return encodeMessage(new ${className}(), MESSAGE_TYPE, ${className}.LAYOUT, values, options);`],
      'The message as new bytes. @throws RangeError for a field that is unknown, missing, invalid or too new.',
    ),
    body(
      `static decode(bytes: Uint8Array): ${name}Fields`,
      [`return decodeMessage(new ${className}(), MESSAGE_TYPE, bytes).toObject();`],
      'A copy of the fields. @throws AeronError INVALID_MESSAGE for another message, or an incomplete or invalid one.',
    ),
  ];
}

/** Emits statements that zero all bytes of a message header except its four standard fields. */
function clearHeader({ header, isUserSchema }: Schema): string[] {
  const used = [header.blockLength, header.templateId, header.schemaId, header.version]
    .filter(({ constant }) => constant === undefined)
    .map(({ offset, encoding }) => ({ offset, length: ENCODING_LENGTH[encoding] }));
  return isUserSchema ? clearGaps(used, header.length, '') : [];
}

function computeLength(message: Message): string[][] {
  if (message.groups.length > 0) {
    return [];
  }
  const lengthPrefixBytes = message.data.reduce((sum, data) => sum + prefixLength(data), 0);
  const fixedLength = message.schema.header.length + message.blockLength + lengthPrefixBytes;
  const lengths = message.data.map(({ name }) => `${name}Length`);
  const signature = `static computeLength(${lengths.map((name) => `${name}: number`).join(', ')}): number`;
  const doc = `Bytes of a message ${message.schema.isUserSchema ? 'of the current version ' : ''}with its header${lengths.length > 0 ? ', for variable-length fields of these lengths' : ''}.`;
  return [body(signature, [`return ${[fixedLength, ...lengths].join(' + ')};`], doc)];
}

function validateMethod(message: Message, scope: Scope): string[] {
  const lines = [
    'const limit = this.messageStart + length;',
    `const required = ${requiredBlockLength(message)};`,
    `${partsOf(message).length > 0 ? 'let' : 'const'} end = this.offset + this.actingBlockLength;`,
    'if (this.actingBlockLength < required || end > limit || limit > this.buffer.capacity) {',
    'return tooShortError(length);',
    '}',
  ];
  for (const part of partsOf(message)) {
    const end = isGroup(part)
      ? `${groupName(message.name, part)}.end(this.buffer, end, this.actingVersion, limit)`
      : `dataEnd(this.buffer, end, limit${lengthEncodingArgument(part, scope.schema)})`;
    const check = [`end = ${end};`, 'if (end < 0) {', `return fieldTooShortError('${part.name}', length);`, '}'];
    lines.push(
      ...(part.sinceVersion === 0 ? check : [`if (this.actingVersion >= ${part.sinceVersion}) {`, ...check, '}']),
    );
  }
  return body('validate(length: number): string | undefined', [...lines, 'return undefined;']);
}
