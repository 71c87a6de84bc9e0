// SPDX-License-Identifier: Apache-2.0
/** Decodes captured messages directly from a schema, without generated code. */
import { AtomicBuffer, type SbeJson, SbeJsonReader } from '@aeron/codecs/sbe';
import { AeronError, withFields } from '@aeron/core/internal';
import { blockLayout, compositeLayout, type LayoutTypes } from '../emit/layouts.ts';
import type { Definition } from '../model/model.ts';
import type { ParsedSchema } from '../schema/schema.ts';
import { parseEnumValue } from '../schema/values.ts';
import { jsonSchemaOf } from './json-schema.ts';

/** One message that was decoded from captured bytes. */
export interface DecodedMessage {
  /** The offset of the message's header in the captured bytes. */
  readonly offset: number;
  readonly message: string;
  /** Schema version of the sender. */
  readonly version: number;
  readonly fields: SbeJson;
  /** The JSON Schema of `fields`. */
  readonly jsonSchema: object;
}

/**
 * Reads consecutive messages.
 *
 * @param start bytes to skip at the start of `bytes`.
 * @param prefixLength bytes to skip in front of each message, such as a framing header.
 * @throws AeronError INVALID_MESSAGE with the offset of the first message that can't be read.
 */
export type MessageDecoder = (bytes: Uint8Array, start?: number, prefixLength?: number) => Generator<DecodedMessage>;

export function createDecoder({ schema, definitions, messages }: ParsedSchema): MessageDecoder {
  const { header, isLittleEndian } = schema;
  const types = layoutTypes(definitions);
  const byTemplateId = new Map(
    messages.map((each) => {
      const layout = blockLayout(each, types);
      return [each.templateId, { name: each.name, layout, jsonSchema: jsonSchemaOf(layout) }];
    }),
  );
  return function* decodeMessages(bytes, start = 0, prefixLength = 0) {
    const buffer = new AtomicBuffer(bytes);
    let end = start;
    while (end !== bytes.length) {
      const offset = end + prefixLength;
      try {
        const headerReader = new SbeJsonReader(buffer, offset, isLittleEndian);
        const schemaId = headerReader.peek(header.schemaId);
        const templateId = headerReader.peek(header.templateId);
        const version = headerReader.peek(header.version);
        const row = byTemplateId.get(templateId);
        if (schemaId !== schema.id || row === undefined) {
          throw new RangeError(
            `the message is not defined in schema ${schema.id}: schemaId=${schemaId} templateId=${templateId}`,
          );
        }
        const reader = new SbeJsonReader(buffer, offset + header.length, isLittleEndian, version);
        const fields = reader.readBlock(row.layout, headerReader.peek(header.blockLength));
        yield { offset, message: row.name, version, fields, jsonSchema: row.jsonSchema };
        end = reader.position;
      } catch (error) {
        if (!(error instanceof RangeError)) {
          throw error;
        }
        const message = withFields`failed to decode the message at offset=${offset}: ${error.message}`;
        throw new AeronError('INVALID_MESSAGE', message);
      }
    }
  };
}

function layoutTypes(definitions: readonly Definition[]): LayoutTypes {
  const findDefinition = <K extends Definition['kind']>(kind: K, name: string) =>
    definitions.find((each) => each.kind === kind && each.name === name) as Extract<Definition, { kind: K }>;
  const types: LayoutTypes = {
    enumeration: (name) =>
      Object.fromEntries(findDefinition('sbe-enum', name).values.map((row) => [row.name, parseEnumValue(row.value)])),
    flags: (name) =>
      Object.fromEntries(findDefinition('sbe-set', name).bits.map((row) => [row.name, 1n << BigInt(row.bit)])),
    composite: (name) => compositeLayout(findDefinition('sbe-composite', name), types),
    elements: (group) => blockLayout(group, types),
  };
  return types;
}
