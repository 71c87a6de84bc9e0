// SPDX-License-Identifier: Apache-2.0
/**
 * Cyclic redundancy checks with lookup tables, eight bytes per step. For small ranges this takes a tenth of the time of
 * a call into native code.
 *
 * @hot
 */
import type { AtomicBuffer } from '@aeron/core/internal';

const TABLE_COUNT = 8;
const ENTRIES_PER_TABLE = 256;

/**
 * Builds the lookup tables for a polynomial. Entry `k * 256 + b` is what byte `b` contributes to the checksum when `k`
 * more bytes follow it.
 *
 * @param polynomial the generator polynomial, with its bits reversed.
 * @cold
 */
export function createCrcTable(polynomial: number): Int32Array {
  const table = new Int32Array(TABLE_COUNT * ENTRIES_PER_TABLE);
  for (let byte = 0; byte < ENTRIES_PER_TABLE; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) {
      crc = (crc & 1) === 0 ? crc >>> 1 : (crc >>> 1) ^ polynomial;
    }
    table[byte] = crc;
  }
  for (let index = ENTRIES_PER_TABLE; index < table.length; index++) {
    const previousTableEntry = table[index - ENTRIES_PER_TABLE] as number;
    table[index] = (previousTableEntry >>> 8) ^ (table[previousTableEntry & 0xff] as number);
  }
  return table;
}

/** Computes the CRC of a range of bytes as a signed 32-bit value. */
export function computeCrc(table: Int32Array, buffer: AtomicBuffer, offset: number, length: number): number {
  const { bytes, int32 } = buffer;
  const end = offset + length;
  let at = offset;
  let crc = -1;
  if ((offset & 3) === 0 && int32.length > 0) {
    for (; at + 8 <= end; at += 8) {
      const low = (int32[at >> 2] as number) ^ crc;
      const high = int32[(at >> 2) + 1] as number;
      crc =
        (table[1792 + (low & 0xff)] as number) ^
        (table[1536 + ((low >>> 8) & 0xff)] as number) ^
        (table[1280 + ((low >>> 16) & 0xff)] as number) ^
        (table[1024 + (low >>> 24)] as number) ^
        (table[768 + (high & 0xff)] as number) ^
        (table[512 + ((high >>> 8) & 0xff)] as number) ^
        (table[256 + ((high >>> 16) & 0xff)] as number) ^
        (table[high >>> 24] as number);
    }
  }
  for (; at < end; at++) {
    crc = (table[(crc ^ (bytes[at] as number)) & 0xff] as number) ^ (crc >>> 8);
  }
  return ~crc;
}
