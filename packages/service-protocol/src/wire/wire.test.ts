// SPDX-License-Identifier: Apache-2.0
import { crc32 } from 'node:zlib';
import { encode as libraryEncode } from '@msgpack/msgpack';
import * as fc from 'fast-check';
import { decode, encode, encodeWithTrailingBytes, PackedWriter } from './encoding.ts';
import { decodeRequest, decodeResponse, requestFields, responseFields } from './envelope.ts';
import { FrozenCopier } from './frozen-copier.ts';

const continueCrc32 = (checksum: number, data: Uint8Array | string) => crc32(data, checksum);
const frozenCopy = (value: unknown, copier = new FrozenCopier('state', continueCrc32)) =>
  copier.copy(value, 'value', 1_000_000);
const roundTrip = (value: unknown) => decode(encode(value).slice());

describe('frozen copies', () => {
  it('come back unchanged from the encoding, within their estimated length', async () => {
    const text = fc.string({
      unit: fc.oneof(fc.constantFrom('\ufeff', '\ud800', 'é'), fc.string({ unit: 'binary' })),
      size: 'large',
    });
    const anything = fc.anything({ withBigInt: true, stringUnit: 'binary', withNullPrototype: true });
    await fc.assert(
      fc.property(fc.oneof(anything, text, fc.uint8Array(), fc.double(), fc.bigInt()), (value) => {
        const copier = new FrozenCopier('state', continueCrc32);
        let frozen: unknown;
        try {
          frozen = frozenCopy(value, copier);
        } catch {
          return fc.pre(false);
        }
        const { hash, length } = copier;
        fc.pre(frozen !== undefined);
        expect(roundTrip(frozen)).toEqual(frozen);
        expect(encode(frozen).length).toBeLessThanOrEqual(length);
        frozenCopy(roundTrip(frozen), copier);
        expect(copier.hash).toBe(hash);
      }),
      { numRuns: 300 },
    );
  });

  it('keep long bigints, and bytes', () => {
    const value = { big: -(2n ** 200n), small: 1n, number: 2 ** 53 - 1, bytes: Uint8Array.of(0, 255) };
    expect(roundTrip(frozenCopy(value))).toEqual(value);
  });

  it('keep the keys that newer releases of the MessagePack library reject', () => {
    const value = { constructor: 'Lotus', prototype: true };
    expect(roundTrip(frozenCopy(value))).toEqual(value);
  });

  it('keep dates, also the earliest and the latest', () => {
    const value = [0, -1, 1, 1e12 + 1, -1e12 - 999, 8.64e15, -8.64e15].map((timeMs) => new Date(timeMs));
    expect(roundTrip(frozenCopy(value))).toEqual(value);
    const copier = new FrozenCopier('state', continueCrc32);
    expect(new Set([...value, 0].map((each) => frozenCopy([each], copier) && copier.hash)).size).toBe(value.length + 1);
  });

  it('of different types have different hashes', () => {
    const copier = new FrozenCopier('state', continueCrc32);
    const values = [0, -1, -2, -3, -4, '', 'a', true, false, null, [], {}, Uint8Array.of(), Uint8Array.of(97), 1n, '1'];
    expect(new Set(values.map((value) => frozenCopy([value], copier) && copier.hash)).size).toBe(values.length);
  });

  const cycle: unknown[] = [];
  cycle.push(cycle);
  it.each([
    [new Date(Number.NaN), 'a Date is invalid'],
    [{ a: new Map() }, 'type=Map'],
    [[undefined], 'type=undefined'],
    [{ f: () => 1 }, 'type=function'],
    [Promise.resolve(), 'must not be async'],
    [cycle, 'is circular'],
    [JSON.parse('{"__proto__":1}'), '__proto__'],
    [`\ufeff${'x'.repeat(300)}`, 'byte order mark'],
    [[new Uint8Array(1_000_000)], 'too large'],
  ])('exclude case %#', (value, problem) => {
    expect(() => frozenCopy(value)).toThrow(problem);
  });
});

describe('the envelope', () => {
  it('is as the guide shows it', () => {
    expect(decode(Buffer.from('930207a5636f756e74', 'hex'))).toEqual([2, 7, 'count']);
    expect(Buffer.from(encode([7, null, 3])).toString('hex')).toBe('9307c003');
    expect(Buffer.from(encode(-12n)).toString('hex')).toBe('c703002d3132');
  });

  it('rejects a short message that announces huge arrays, without allocating them', () => {
    expect(decode(Buffer.from('dd01e00000'.repeat(10_000), 'hex'))).toBeUndefined();
  });

  it('decodes a message in the same way, whatever this member has decoded before', () => {
    // The key ends within a character, so the decoder takes the rest from the next byte.
    const keys = ['81a1c301', '81a1c302'].map((hex) => Object.keys(decode(Buffer.from(hex, 'hex')) as object));
    expect(keys).toEqual([['\u00c1'], ['\u00c2']]);
  });

  it('accepts any bytes without throwing', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => ['object', 'undefined'].includes(typeof decodeRequest(decode(bytes)))),
    );
  });

  it.each([
    [[]],
    [[9, 1]],
    [[0, 1, 1]],
    [[1, 1, 1, 1, 1, null]],
    [[1, 1, 1, 1, 1, '', 'a']],
    [[5, 1, -1]],
    [[5, 1, 0.5]],
    [['length']],
    [{ 0: 5, 1: 1 }],
  ])('is not followed by %j', (message) => expect(decodeRequest(message)).toBeUndefined());

  const traceparent = `00-${'a'.repeat(32)}-${'b'.repeat(16)}-01`;
  const announcement = {
    memberId: 1,
    voterIds: [0, 1],
    fromVersion: 2,
    version: 3,
    schemaHash: 'o',
    needsActivation: true,
    featureLevel: 4,
  };
  const command = { type: 1, id: 9, clientId: 2, secret: 3, oldestPendingId: 4, name: 'a' };
  it.each([
    [[0, 9, 1, 5], { type: 0, id: 9, protocolVersion: 1, secret: 5 }],
    [[1, 9, 2, 3, 4, null, 'a'], { ...command, idempotencyKey: null }],
    [
      [1, 9, 2, 3, 4, 'k', ['a', traceparent], 7],
      { ...command, idempotencyKey: 'k', trace: { traceparent }, input: 7 },
    ],
    [[2, 9, ['a', traceparent], null], { type: 2, id: 9, name: 'a', trace: { traceparent }, input: null }],
    [
      [2, 9, ['a', { traceparent, baggage: 'a=b' }]],
      { type: 2, id: 9, name: 'a', trace: { traceparent, baggage: 'a=b' } },
    ],
    [[3, 9], { type: 3, id: 9 }],
    [[4, 1, [0, 1], 2, 3, 'o', true, 4, 's'], { type: 4, announcement, secret: 's' }],
    [[5, 9, 2], { type: 5, id: 9, version: 2 }],
    [[6, 9, 'limit', null], { type: 6, id: 9, name: 'limit', limitBytes: null }],
  ])('names the fields of the request %j, and writes them back', (fields, named) => {
    expect(decodeRequest(fields)).toEqual(named);
    expect(requestFields(named as never)).toStrictEqual(fields);
  });

  it.each([
    [[9, null], { code: null, result: undefined }],
    [[9, null, null], { code: null, result: null }],
    [[9, 'E', 'text'], { code: 'E', message: 'text' }],
    [[9, 'E', 'text', 0], { code: 'E', message: 'text', data: 0 }],
  ])('names the fields of the response %j, and writes them back', (fields, outcome) => {
    expect(decodeResponse(fields)).toEqual({ id: 9, outcome });
    expect(responseFields(9, outcome)).toStrictEqual(fields);
  });
});

it('strings are encoded as the library encodes them, at each length of their header', () => {
  for (const length of [0, 30, 31, 49, 50, 51, 254, 255, 2047, 65_534, 65_535]) {
    for (const other of ['', 'b', '\x7f', '\x80', 'é', '\u0100', '€', '😀', '\ud800']) {
      const value = [{ [other + 'a'.repeat(length)]: 'a'.repeat(length) + other }, 1];
      expect([length, other, Buffer.compare(encode(value), libraryEncode(value))]).toEqual([length, other, 0]);
    }
  }
});

it('the writer makes the bytes that the encoder makes of the same responses', () => {
  const ids = [null, 0, 127, 128, 255, 256, 65_535, 65_536, 2 ** 32 - 1, 2 ** 32, Number.MAX_SAFE_INTEGER];
  const writer = new PackedWriter();
  for (const count of [1, 15, 16, 300]) {
    const responses = Array.from({ length: count }, (_, index) => [
      ids[index % ids.length],
      null,
      'x'.repeat(3 * index),
    ]);
    const start = writer.beginList();
    for (const [id, ...fields] of responses) {
      writer.addWithId(id as number | null, encode(fields));
    }
    expect(Buffer.compare(writer.message(start, writer.length, count), encode(responses))).toBe(0);
  }
});

it('a copy for a result has the hash and the length of one for the state, and shares its bytes', () => {
  const value = { text: '\u00e9'.repeat(100), short: Uint8Array.of(1), long: new Uint8Array(100) };
  const [state, result] = [new FrozenCopier('state', continueCrc32), new FrozenCopier('result', continueCrc32)];
  expect(state.copy(value, 'value', 1000).long).not.toBe(value.long);
  expect(result.copy(value, 'value', 1000).long).toBe(value.long);
  expect([result.hash, result.length]).toEqual([state.hash, state.length]);
  const changes = [
    { text: `${value.text.slice(1)}e` },
    { short: Uint8Array.of(2) },
    { long: new Uint8Array(100).fill(1, 99) },
  ];
  for (const change of changes) {
    result.copy({ ...value, ...change }, 'value', 1000);
    expect(result.hash).not.toBe(state.hash);
  }
});

it.each([0, 1, 255, 256, 65_535, 65_536])(
  'payload parts of %i bytes are encoded like a byte array in its place',
  (length) => {
    const bytes = Uint8Array.from({ length }, (_, index) => index % 251);
    const tail = [bytes.subarray(0, length >> 1), bytes.subarray(length >> 1)];
    const joined = encodeWithTrailingBytes([1, { topic: 'a', records: new Uint8Array(0) }], tail);
    expect(Buffer.compare(joined, encode([1, { topic: 'a', records: bytes }]))).toBe(0);
  },
);
