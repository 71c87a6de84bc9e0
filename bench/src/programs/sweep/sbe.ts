// SPDX-License-Identifier: Apache-2.0
/** Generated SBE codecs, and the command that generates them. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { JobEnvironment } from '../everyday/job-environment.ts';
import { command } from './command.ts';
import { group, nextId, type Row, times } from './row.ts';

const TYPES = `<types>
  <composite name="messageHeader"><type name="blockLength" primitiveType="uint16"/><type name="templateId" primitiveType="uint16"/>
    <type name="schemaId" primitiveType="uint16"/><type name="version" primitiveType="uint16"/></composite>
  <composite name="groupSizeEncoding"><type name="blockLength" primitiveType="uint16"/><type name="numInGroup" primitiveType="uint16"/></composite>
  <composite name="text"><type name="length" primitiveType="uint32"/>
    <type name="varData" primitiveType="uint8" length="0" characterEncoding="UTF-8"/></composite>
</types>`;
const FIELDS = `<field name="orderId" id="1" type="int64"/>
  <group name="parts" id="2"><field name="quantity" id="3" type="uint32"/></group><data name="memo" id="4" type="text"/>`;

interface Codec {
  encode(values: object): Uint8Array;
  decode(bytes: Uint8Array): unknown;
}

interface Fixture {
  readonly codec: Codec;
  readonly directory: string;
  readonly schemaPath: string;
}

function writeSchema(directory: string, messageCount: number): string {
  const path = `${directory}/${nextId()}.xml`;
  const messages = times(messageCount, (id) => `<sbe:message name="Order${id}" id="${id + 1}">${FIELDS}</sbe:message>`);
  const attributes = 'xmlns:sbe="http://fixprotocol.io/2016/sbe" package="orders" id="7"';
  writeFileSync(path, `<sbe:messageSchema ${attributes}>${TYPES}${messages.join('')}</sbe:messageSchema>`);
  return path;
}

async function open({ disk: directory }: JobEnvironment): Promise<Fixture> {
  // The generated code imports @aeron/codecs.
  mkdirSync(`${directory}/node_modules/@aeron`, { recursive: true });
  const codecs = dirname(createRequire(import.meta.url).resolve('@aeron/codecs/package.json'));
  symlinkSync(codecs, `${directory}/node_modules/@aeron/codecs`, 'junction');
  writeFileSync(`${directory}/package.json`, '{"type":"module"}');
  const schemaPath = writeSchema(directory, 1);
  await command('sbe/aeron-sbe', [schemaPath, `${directory}/orders`, '--import-extension', '.ts'])({ cpuMs: 0 });
  const { Order0Flyweight: codec } = await import(pathToFileURL(`${directory}/orders/index.ts`).href);
  return { codec, directory, schemaPath };
}

const order = (partCount: number, memoLength: number): object => ({
  orderId: 42,
  parts: times(partCount, (quantity) => ({ quantity })),
  memo: 'x'.repeat(memoLength),
});

/** Encodes and decodes a message 200 times. */
function roundTrips(size: number, unit: string, valuesOf: (size: number) => object): Row<Fixture> {
  return {
    size,
    unit,
    prepare({ codec }, actualSize) {
      const values = valuesOf(actualSize);
      return () => times(200, () => void codec.decode(codec.encode(values)));
    },
  };
}

export const sbe = group(open, {
  group: roundTrips(500, 'group elements', (count) => order(count, 10)),
  // Both sizes are above 128 KiB, from which V8 and glibc map new pages for each string and buffer.
  text: roundTrips(200_000, 'characters', (length) => order(1, length)),
  'tool-generate': {
    size: 10,
    unit: 'message types',
    prepare: ({ directory }, count) =>
      command('sbe/aeron-sbe', [writeSchema(directory, count), `${directory}/${nextId()}`]),
  },
  'tool-print': {
    size: 3000,
    unit: 'messages',
    prepare({ codec, schemaPath }, count) {
      const input = Buffer.concat(times(count, () => codec.encode(order(2, 10))));
      return command('sbe/aeron-sbe', ['print', schemaPath], { input });
    },
  },
});
