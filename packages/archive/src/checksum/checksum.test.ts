// SPDX-License-Identifier: Apache-2.0

import { crc32 } from 'node:zlib';
import { AtomicBuffer } from '@aeron/core/internal';
import { SeededRandom } from '@aeron/core/internal-testing';
import { seedOf } from '../../../../tests/support/seed.ts';
import { createChecksum, updateCrc32 } from './checksum.ts';
import { computeCrc, createCrcTable } from './crc-table.ts';

const CHECK_INPUT = new AtomicBuffer(Buffer.from('123456789'));
const CRC32_POLYNOMIAL = 0xedb88320;

describe('a checksum', () => {
  it.each([
    ['CRC-32', 0xcbf43926],
    ['CRC-32C', 0xe3069283],
  ] as const)('%s has the published check value', (name, expected) => {
    expect(createChecksum(name)(CHECK_INPUT, 0, 9) >>> 0).toBe(expected);
  });

  it.each(['CRC-32', 'CRC-32C'] as const)('%s is the same by table and by native code', (name) => {
    const random = new SeededRandom(seedOf(3));
    const buffer = new AtomicBuffer(random.fill(new Uint8Array(8192)));
    const checksum = createChecksum(name);
    const table = createCrcTable(name === 'CRC-32' ? CRC32_POLYNOMIAL : 0x82f63b78);
    for (let round = 0; round < 500; round++) {
      const offset = random.nextInt(4096);
      const length = random.nextInt(4096);
      expect(checksum(buffer, offset, length)).toBe(computeCrc(table, buffer, offset, length));
    }
  });

  it.each([1, 383, 384, 5000])('continues a CRC-32 with %i bytes or characters as zlib does', (length) => {
    const bytes = new SeededRandom(seedOf(5)).fill(new Uint8Array(length + 1)).subarray(1);
    const text = 'é'.repeat(length);
    for (const start of [0, 0xfedcba98]) {
      expect([updateCrc32(start, bytes), updateCrc32(start, text)]).toEqual([crc32(bytes, start), crc32(text, start)]);
    }
  });

  it('CRC-32 is that of zlib', () => {
    const bytes = new SeededRandom(seedOf(4)).fill(new Uint8Array(1000));
    const table = createCrcTable(CRC32_POLYNOMIAL);
    expect(computeCrc(table, new AtomicBuffer(bytes), 0, 1000) >>> 0).toBe(crc32(bytes));
  });
});
