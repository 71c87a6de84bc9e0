// SPDX-License-Identifier: Apache-2.0
/** If one of these vectors fails, restore the function. Stored data and running members depend on its results. */
import * as hashes from './replicated-hashes.ts';

const rising = (length: number): Uint8Array => Uint8Array.from({ length }, (_, index) => index);

const VECTORS: readonly (readonly [name: string, found: number, expected: number])[] = [
  // These two are from the specification of FNV.
  ['fnv1a', hashes.fnv1a(hashes.FNV_OFFSET_BASIS, Buffer.from('a')), 0xe40c292c | 0],
  ['fnv1a', hashes.fnv1a(hashes.FNV_OFFSET_BASIS, Buffer.from('<foobar>'), 1, 7), 0xbf9cf968 | 0],
  ['mixHashWord', hashes.mixHashWord(0, 0), 2135587861],
  ['mixHashWord', hashes.mixHashWord(-1, 2 ** 31 - 1), -11830251],
  ['mixHashString', hashes.mixHashString(0, ''), 2135587861],
  ['mixHashString', hashes.mixHashString(7, 'Grüße 世'), 827558666],
  ['hashOfKey', hashes.hashOfKey(Buffer.from('<taxi-1>'), 1, 7), 1830827599414453],
  ['digestWord', hashes.digestWord(1, 2), 2027755391],
  ['digestLong', hashes.digestLong(1, 2 ** 40 + 3), 2003518903],
  ['digestLong', hashes.digestLong(1, -2n), 0],
  ['digestBytes', hashes.digestBytes(1, rising(12), 1, 11), 1298664515],
  ['digestView', hashes.digestView(1, new DataView(rising(12).buffer), 1, 11), 1298664515],
];

it.each(VECTORS)('%s gives the value of vector %#', (_, found, expected) => {
  expect(found).toBe(expected);
});

it('each replicated hash has a vector', () => {
  const functions = Object.entries(hashes).filter(([, value]) => typeof value === 'function');
  expect(new Set(VECTORS.map(([name]) => name))).toEqual(new Set(functions.map(([name]) => name)));
});

it('a digest is the same for a number and for its bigint', () => {
  expect(hashes.digestLong(5, 2 ** 40 + 3)).toBe(hashes.digestLong(5, 2n ** 40n + 3n));
});
