// SPDX-License-Identifier: Apache-2.0
/** Parses a user's SBE schema file into the model from which code is generated. */

import { type Definition, type HeaderField, type Message, type Schema, STANDARD_HEADER } from '../model/model.ts';
import { capitalized } from '../model/names.ts';
import { readBlock } from './blocks.ts';
import { type Element, type ReadInclude, readElements, type SchemaFile, type Warn } from './element.ts';
import { findHeaderField, requireFitsHeaderField } from './headers.ts';
import { type Int64Type, TYPE_TAGS, Types } from './types.ts';

/** A parsed schema, with all definitions for which code is generated. */
export interface ParsedSchema {
  readonly schema: Schema;
  readonly definitions: readonly Definition[];
  readonly messages: readonly Message[];
}

const STANDARD_HEADER_FIELD_COUNT = 4;
const BYTE_ORDERS = ['littleEndian', 'bigEndian'];

/** Reads a schema and the files that it includes. @throws SchemaError */
export function readSchema(
  file: SchemaFile,
  readInclude: ReadInclude,
  int64: Int64Type,
  warn: Warn = () => undefined,
): ParsedSchema {
  const root = readElements(file, readInclude);
  if (root.tag !== 'messageSchema') {
    throw root.error('is not an SBE schema', 'Start the schema with <sbe:messageSchema>.');
  }
  const schemaWithoutHeader = readSchemaWithoutHeader(root, file, warn);
  const children = root.childrenOf(['types', 'message', 'messages'], warn);
  const elements = children
    .filter(({ tag }) => tag === 'types')
    .flatMap((child) => collectElements(child, TYPE_TAGS, warn));
  const messageElements = children
    .filter(({ tag }) => tag !== 'types')
    .flatMap((child) => collectElements(child, ['message'], warn));
  const headerTypes = new Types(schemaWithoutHeader, elements, int64, () => undefined);
  const headerElement = headerTypes.composite(root.get('headerType') ?? 'messageHeader', root);
  const schema = { ...schemaWithoutHeader, header: readMessageHeader(headerElement, headerTypes) };
  requireFitsHeaderField(root, 'id', schema.id, schema.header.schemaId);
  requireFitsHeaderField(root, 'version', schema.version, schema.header.version);
  const types = new Types(schema, elements, int64, warn);
  // Messages are named before types, so that a message keeps its name if the two clash.
  for (const element of messageElements) {
    types.nameOf(element);
  }
  types.declare();
  if (headerElement.children.length > STANDARD_HEADER_FIELD_COUNT) {
    // The header has non-standard fields. The application must fill them in, so generate a class for the header.
    types.resolve(headerElement);
  }
  const messages = readMessages(messageElements, types);
  return { schema, definitions: [...types.definitions, ...messages], messages };
}

/**
 * Collects the elements with these tags. It also searches nested wrappers, such as <types> within <types>, because an
 * included file may bring its own wrapper element.
 */
function collectElements(element: Element, tags: readonly string[], warn: Warn): Element[] {
  return tags.includes(element.tag)
    ? [element]
    : element.childrenOf([...tags, element.tag], warn).flatMap((child) => collectElements(child, tags, warn));
}

function readSchemaWithoutHeader(root: Element, { path }: SchemaFile, warn: Warn): Schema {
  const byteOrder = root.get('byteOrder') ?? 'littleEndian';
  if (!BYTE_ORDERS.includes(byteOrder)) {
    const advice = `Use ${BYTE_ORDERS.join(' or ')}.`;
    warn(root.error(`has the unknown byteOrder "${byteOrder}", so littleEndian is used`, advice));
  }
  const name = (root.get('package') ?? '').split(/[^A-Za-z0-9_]+/).at(-1) ?? '';
  return {
    name: capitalized(/^[A-Za-z]/.test(name) ? name : 'message'),
    id: root.integer('id'),
    version: root.integer('version', 0),
    doc: root.doc,
    source: `Schema: ${path.split(/[\\/]/).at(-1)},`,
    isLittleEndian: byteOrder !== 'bigEndian',
    isUserSchema: true,
    header: STANDARD_HEADER,
  };
}

function readMessageHeader(composite: Element, types: Types): Schema['header'] {
  const headerField = (name: string): HeaderField => findHeaderField(composite, name, types).place;
  return {
    length: types.membersOf(composite).length,
    blockLength: headerField('blockLength'),
    templateId: headerField('templateId'),
    schemaId: headerField('schemaId'),
    version: headerField('version'),
  };
}

function readMessages(elements: readonly Element[], types: Types): Message[] {
  const { schema } = types;
  return elements.map((element) => {
    const templateId = element.integer('id');
    const first = elements.find((other) => other.integer('id') === templateId || other.name === element.name);
    if (first !== element) {
      throw element.error(
        `has the same name or id as the message ${first?.name}`,
        'Give each message a unique name and id.',
      );
    }
    const named = types.nameOf(element);
    const sinceVersion = element.integer('sinceVersion', 0);
    const block = readBlock(element, types, named.name, sinceVersion, schema.header.blockLength);
    requireFitsHeaderField(element, 'id', templateId, schema.header.templateId);
    requireFitsHeaderField(element, 'blockLength', block.blockLength, schema.header.blockLength);
    const { doc } = element;
    return { kind: 'sbe-message', schema, ...named, templateId, sinceVersion, doc, withOffsets: false, ...block };
  });
}
