// SPDX-License-Identifier: Apache-2.0
/** For tests: random values for the fields of SBE messages. */
import fc from 'fast-check';
import type { Block, Data, Definition, Encoding, Field, Group } from '../../packages/sbe/src/model.ts';
import { ENCODING_LENGTH } from '../../packages/sbe/src/model.ts';

/** Plain object with the fields of a message. */
export type Values = Readonly<Record<string, unknown>>;

const SAFE = Number.MAX_SAFE_INTEGER;
const INT64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
const UINT64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n });
const BEYOND_NUMBERS = INT64.filter((value) => !Number.isSafeInteger(Number(value)));
const MAX_DATA_LENGTH = 70;
const MAX_ELEMENTS = 4;

/** Values for all fields, groups and data of a block. `definitions` are the enumerations and composites that its fields use. */
export function valuesOf(block: Block, definitions: readonly Definition[]): fc.Arbitrary<Values> {
  const elements = (group: Group): fc.Arbitrary<unknown> =>
    fc.array(valuesOf(group, definitions), { maxLength: MAX_ELEMENTS });
  return fc.record({
    ...fieldsOf(block.fields, definitions),
    ...Object.fromEntries(block.groups.map((group) => [group.name, elements(group)])),
    ...Object.fromEntries(block.data.map((data) => [data.name, dataOf(data)])),
  });
}

function fieldsOf(fields: readonly Field[], definitions: readonly Definition[]): Record<string, fc.Arbitrary<unknown>> {
  return Object.fromEntries(
    fields.map((field) => {
      const values = fieldValue(field, definitions).filter(
        (value) => field.nullValue === undefined || String(value) !== field.nullValue,
      );
      return [field.name, field.absent === 'undefined' ? fc.option(values, { nil: undefined }) : values];
    }),
  );
}

function fieldValue({ type, length }: Field, definitions: readonly Definition[]): fc.Arbitrary<unknown> {
  switch (type.kind) {
    case 'bigint':
      return type.encoding === 'i64' ? INT64 : UINT64;
    case 'boolean':
      return fc.boolean();
    case 'char':
      return fc.integer({ min: 1, max: 0x7f }).map((code) => String.fromCharCode(code));
    case 'text':
      return text(1, 0x7f, length);
    case 'bytes':
      return fc.uint8Array({ minLength: length, maxLength: length });
    case 'array': {
      const element = type.isBigint ? INT64 : numberOf(type.encoding);
      return fc.array<unknown>(element, { minLength: type.count, maxLength: type.count });
    }
    case 'number':
      return type.withExact || type.isWide
        ? fc.oneof(numberOf(type.encoding), BEYOND_NUMBERS)
        : numberOf(type.encoding);
    case 'enum': {
      const row = definitions.find(({ name }) => name === type.name);
      const values = row?.kind === 'sbe-enum' ? row.values.map(({ value }) => value) : [];
      return fc.constantFrom(...values.map((value) => (value.startsWith("'") ? value.slice(1, -1) : Number(value))));
    }
    case 'composite': {
      const row = definitions.find(({ name }) => name === type.name);
      return fc.record(row?.kind === 'sbe-composite' ? fieldsOf(row.fields, definitions) : {});
    }
  }
}

function numberOf(encoding: Encoding): fc.Arbitrary<number> {
  if (encoding === 'f32') {
    return fc.float({ noNaN: true });
  }
  if (encoding === 'f64') {
    return fc.double({ noNaN: true });
  }
  if (ENCODING_LENGTH[encoding] === 8) {
    const least = encoding === 'i64' ? -SAFE : 0;
    return fc.oneof(fc.integer({ min: least, max: SAFE }), fc.constantFrom(0, SAFE, least, 2 ** 32));
  }
  const count = 256 ** ENCODING_LENGTH[encoding];
  return encoding.startsWith('u')
    ? fc.integer({ min: 0, max: count - 1 })
    : fc.integer({ min: -count / 2, max: count / 2 - 1 });
}

function dataOf({ encoding }: Data): fc.Arbitrary<unknown> {
  switch (encoding) {
    case 'bytes':
      return fc.uint8Array({ maxLength: MAX_DATA_LENGTH });
    case 'ascii':
      return text(0, 0x7f, MAX_DATA_LENGTH);
    case 'latin1':
      return text(0, 0xff, MAX_DATA_LENGTH);
    case 'utf8':
      return fc.string({ unit: 'grapheme', maxLength: MAX_DATA_LENGTH / 10 });
  }
}

function text(min: number, max: number, maxLength: number): fc.Arbitrary<string> {
  return fc.string({ unit: fc.integer({ min, max }).map((code) => String.fromCharCode(code)), maxLength });
}
