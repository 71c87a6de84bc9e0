// SPDX-License-Identifier: Apache-2.0
/**
 * Property tests of all generated SBE messages, derived from the tables: random values are read back unchanged, and
 * nothing outside of a message is read.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import * as archive from '../../packages/codecs/src/internal-archive.ts';
import * as cluster from '../../packages/codecs/src/internal-cluster.ts';
import type { SbeFlyweight, SbeSchema } from '../../packages/codecs/src/sbe.ts';
import { AtomicBuffer } from '../../packages/core/src/buffer/atomic-buffer.ts';
import type { Definition, Message } from '../../packages/sbe/src/model/model.ts';
import type { SchemaFile } from '../../packages/sbe/src/schema/element.ts';
import { readSchema } from '../../packages/sbe/src/schema/schema.ts';
import { CARS_SCHEMA } from '../../tests/support/sbe/generated/car/index.ts';
import { FLEET_SCHEMA } from '../../tests/support/sbe/generated/fleet/index.ts';
import { type Values, valuesOf } from './sbe-values.ts';
import { TABLES } from './tables.ts';

interface Writable extends SbeFlyweight {
  set(values: Values): this;
}

const PARAMETERS = { numRuns: 25 };
const FILLER = 0x5a;
const CAPACITY = 65536;
const UNTOUCHED = Buffer.alloc(CAPACITY, FILLER);
/** All runs share it, because a new buffer for each would cause many full garbage collections. */
const scratch = AtomicBuffer.allocate(CAPACITY);

const SCHEMAS: readonly SbeSchema[] = [
  archive.ARCHIVE_SCHEMA,
  archive.ARCHIVE_MARK_SCHEMA,
  cluster.CLUSTER_SCHEMA,
  cluster.CLUSTER_MARK_SCHEMA,
  cluster.NODE_STATE_SCHEMA,
  CARS_SCHEMA,
  FLEET_SCHEMA,
];

/** What the generator read from the tables and from the schema files. */
const DEFINITIONS: readonly Definition[] = [
  ...TABLES.flatMap(({ exports }) => Object.values(exports) as Definition[]).filter((row) =>
    row.kind?.startsWith('sbe-'),
  ),
  ...['car', 'fleet'].flatMap((name) => {
    const read = (path: string): SchemaFile => ({ path, text: readFileSync(path, 'utf8') });
    const directory = fileURLToPath(new URL('../../tests/support/sbe', import.meta.url));
    return readSchema(read(join(directory, `${name}.xml`)), (href, from) => read(join(dirname(from), href)), 'bigint')
      .definitions;
  }),
];
const MESSAGES = DEFINITIONS.filter((row) => row.kind === 'sbe-message');

function newMessage({ schema, name }: Message): Writable {
  const row = SCHEMAS.find(({ id }) => id === schema.id)?.messages[name];
  if (row === undefined) {
    throw new Error(`${name} is missing in its schema`);
  }
  return new row.Flyweight() as Writable;
}

function encode(row: Message, values: Values, offset: number) {
  scratch.bytes.fill(FILLER);
  const message = newMessage(row).wrapAndApplyHeader(scratch, offset).set(values);
  return { buffer: scratch, message, length: message.encodedLength };
}

async function check(row: Message, property: (values: Values, offset: number) => void): Promise<void> {
  await fc.assert(fc.property(valuesOf(row, DEFINITIONS), fc.integer({ min: 0, max: 17 }), property), PARAMETERS);
}

describe.each(MESSAGES.map((row) => [`${row.schema.name} ${row.name}`, row] as const))('%s', (_name, row) => {
  it('reads back what was written, at any alignment, and touches nothing else', async () => {
    await check(row, (values, offset) => {
      const { buffer, length } = encode(row, values, offset);
      const received = newMessage(row).wrap(buffer, offset);
      expect(received.validate(length)).toBeUndefined();
      expect(received.toObject()).toEqual(values);
      expect(received.encodedLength).toBe(length);
      expect(buffer.bytes.subarray(0, offset).every((byte) => byte === FILLER)).toBe(true);
      expect(UNTOUCHED.subarray(offset + length).equals(buffer.bytes.subarray(offset + length))).toBe(true);
    });
  });

  it('is rejected with any byte missing at its end', async () => {
    await check(row, (values, offset) => {
      const { message, length } = encode(row, values, offset);
      const lengths = Array.from({ length }, (_, i) => i);
      expect(lengths.filter((truncated) => message.validate(truncated) === undefined)).toEqual([]);
    });
  });

  it('is rejected where it goes beyond the buffer', async () => {
    await check(row, (values, offset) => {
      const { buffer, message } = encode(row, values, offset);
      expect(message.validate(buffer.capacity - offset + 1)).toMatch(/^too short/);
    });
  });

  it('never reads outside the message, whatever its bytes say', async () => {
    const mutations = fc.array(fc.tuple(fc.nat(), fc.integer({ min: 0, max: 0xff })), { minLength: 1, maxLength: 4 });
    await fc.assert(
      fc.property(valuesOf(row, DEFINITIONS), mutations, (values, changes) => {
        const { buffer, length } = encode(row, values, 0);
        for (const [at, byte] of changes) {
          buffer.putUint8(at % length, byte);
        }
        // The copy ends with the message, so that a read outside it throws.
        const message = newMessage(row).wrap(new AtomicBuffer(buffer.bytes.slice(0, length)), 0);
        if (message.validate(length) === undefined) {
          try {
            message.toObject();
          } catch (error) {
            expect([row.schema.isUserSchema, error]).toMatchObject([true, { code: 'INVALID_MESSAGE' }]);
          }
          expect(message.encodedLength).toBeLessThanOrEqual(length);
        }
        expect(message.toString()).toContain(row.name);
      }),
      { ...PARAMETERS, numRuns: 100 },
    );
  });

  it('reads a newer message, whose fixed fields are longer', async () => {
    await check(row, (values) => {
      const { buffer, length } = encode(row, values, 0);
      const { header, version } = row.schema;
      const newFields = 12;
      const blockEnd = header.length + row.blockLength;
      const newer = Buffer.alloc(length + newFields, FILLER);
      newer.set(buffer.bytes.subarray(0, blockEnd));
      newer.set(buffer.bytes.subarray(blockEnd, length), blockEnd + newFields);
      const message = newMessage(row).wrapWithoutHeader(
        new AtomicBuffer(newer),
        header.length,
        row.blockLength + newFields,
        version + 1,
      );
      expect(message.validate(newer.length - header.length)).toBeUndefined();
      expect(message.toObject()).toEqual(values);
    });
  });
});

describe('64-bit values that a peer chooses', () => {
  const EXTREMES = [
    0n,
    -1n,
    2n ** 53n - 1n,
    2n ** 53n,
    2n ** 53n + 1n,
    -(2n ** 53n) - 1n,
    2n ** 63n - 1n,
    -(2n ** 63n),
  ];
  /** Only our own programs send these, with ids that they count from small numbers. */
  const FIRST_OWN_TEMPLATE_ID = 1000;
  const fields = MESSAGES.filter(({ schema }) => schema.source.includes('aeron-')).flatMap((row) =>
    row.fields.map(({ name, type, offset }) => {
      const isMarked = type.kind === 'bigint' || (type.kind === 'number' && (type.withExact || type.isWide === true));
      return { row, name, offset, isMarked, path: `${row.name}.${name}` };
    }),
  );

  it('include every correlation id, tag and token', () => {
    const chosen = fields.filter(
      ({ row, name }) => row.templateId < FIRST_OWN_TEMPLATE_ID && /correlationId|TagId|Token/.test(name),
    );
    expect(chosen.length).toBeGreaterThan(60);
    expect(chosen.filter(({ isMarked }) => !isMarked).map(({ path }) => path)).toEqual([]);
  });

  it('keep all bits from a received message to one that is sent', () => {
    for (const { row, name, offset, path } of fields.filter(({ isMarked }) => isMarked)) {
      const received = newMessage(row).wrapAndApplyHeader(AtomicBuffer.allocate(1024), 0);
      const sent = newMessage(row).wrapAndApplyHeader(AtomicBuffer.allocate(1024), 0);
      for (const value of EXTREMES) {
        received.buffer.view.setBigInt64(received.offset + offset, value, true);
        Object.assign(sent, { [name]: (received.toObject() as Values)[name] });
        expect(`${path} ${sent.buffer.view.getBigInt64(sent.offset + offset, true)}`).toBe(`${path} ${value}`);
      }
    }
  });
});
