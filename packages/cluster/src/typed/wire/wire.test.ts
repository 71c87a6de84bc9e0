// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { decode, encode } from './encoding.ts';
import { isRequest } from './envelope.ts';
import { FrozenCopier } from './frozen-copier.ts';

const frozenCopy = (value: unknown, copier = new FrozenCopier()) => copier.copy(value, 'value', 1_000_000);
const roundTrip = (value: unknown) => decode(encode(value).slice());

describe('frozen copies', () => {
  it('come back unchanged from the encoding, within their estimated length', () => {
    const text = fc.string({
      unit: fc.oneof(fc.constantFrom('\ufeff', '\ud800', 'é'), fc.string({ unit: 'binary' })),
      size: 'large',
    });
    const anything = fc.anything({ withBigInt: true, withUnicodeString: true, withNullPrototype: true });
    fc.assert(
      fc.property(fc.oneof(anything, text, fc.uint8Array(), fc.double(), fc.bigInt()), (value) => {
        const copier = new FrozenCopier();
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

  it('of different types have different hashes', () => {
    const copier = new FrozenCopier();
    const values = [0, -1, -2, -3, -4, '', 'a', true, false, null, [], {}, Uint8Array.of(), Uint8Array.of(97), 1n, '1'];
    expect(new Set(values.map((value) => frozenCopy([value], copier) && copier.hash)).size).toBe(values.length);
  });

  const cycle: unknown[] = [];
  cycle.push(cycle);
  it.each([
    [new Date(0), 'type=Date'],
    [{ a: new Map() }, 'type=Map'],
    [[undefined], 'type=undefined'],
    [{ f: () => 1 }, 'type=function'],
    [Promise.resolve(), 'must not be async'],
    [cycle, 'contains itself'],
    [JSON.parse('{"__proto__":1}'), '__proto__'],
    [`\ufeff${'x'.repeat(300)}`, 'byte order mark'],
    [[new Uint8Array(1_000_000)], 'too long'],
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

  it('refuses a short message that announces huge arrays, without allocating them', () => {
    expect(decode(Buffer.from('dd01e00000'.repeat(10_000), 'hex'))).toBeUndefined();
  });

  it('decodes a message in the same way, whatever this member has decoded before', () => {
    // The key ends within a character, so the decoder takes the rest from the next byte.
    const keys = ['81a1c301', '81a1c302'].map((hex) => Object.keys(decode(Buffer.from(hex, 'hex')) as object));
    expect(keys).toEqual([['\u00c1'], ['\u00c2']]);
  });

  it('takes any bytes without throwing', () => {
    fc.assert(fc.property(fc.uint8Array(), (bytes) => typeof isRequest(decode(bytes)) === 'boolean'));
  });

  it.each([
    [[]],
    [[9, 1]],
    [[0, 1, 1]],
    [[1, 1, 1, 1, 1, null]],
    [[1, 1, 1, 1, 1, '', 'a']],
    [[3, 1, -1, 1]],
    [[3, 1, 0.5, 1]],
    [['length']],
    [{ 0: 5, 1: 1 }],
  ])('is not followed by %j', (message) => expect(isRequest(message)).toBe(false));
});
