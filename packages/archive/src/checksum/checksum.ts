// SPDX-License-Identifier: Apache-2.0
/**
 * The checksums that protect recorded frames and catalog entries. Native code computes the checksums of long ranges
 * (ADR 20). A lookup table is used for short ranges, and on machines for which there is no native build.
 *
 * @source aeron-archive/Checksums
 */
import { crc32 } from 'node:zlib';
import { type AtomicBuffer, loadOptionalModule } from '@aeron/core/internal';
import { computeCrc, createCrcTable } from './crc-table.ts';

/** Computes the checksum of a range of bytes as a signed 32-bit value. */
export type Checksum = (buffer: AtomicBuffer, offset: number, length: number) => number;

/** The name of a checksum in settings and tools. */
export type ChecksumName = 'CRC-32' | 'CRC-32C';

/** The class names that Java Aeron's settings and tools use. */
export const CHECKSUM_ALIASES = {
  'io.aeron.archive.checksum.Crc32': 'CRC-32',
  'org.agrona.checksum.Crc32': 'CRC-32',
  'io.aeron.archive.checksum.Crc32c': 'CRC-32C',
  'org.agrona.checksum.Crc32c': 'CRC-32C',
} as const satisfies Readonly<Record<string, ChecksumName>>;

type NativeCrc = (bytes: Uint8Array, start?: number) => number;

/** Below this length in bytes, a table is faster than a native call. */
const NATIVE_MIN_LENGTH = 384;

const POLYNOMIALS: Readonly<Record<ChecksumName, number>> = { 'CRC-32': 0xedb88320, 'CRC-32C': 0x82f63b78 };
const NATIVE_NAMES = { 'CRC-32': 'crc32', 'CRC-32C': 'crc32c' } as const satisfies Record<ChecksumName, string>;

export function createChecksum(name: ChecksumName): Checksum {
  const table = createCrcTable(POLYNOMIALS[name]);
  let computeLong: Checksum | undefined; // native code is loaded only if it is needed
  return (buffer, offset, length) => {
    if (length < NATIVE_MIN_LENGTH) {
      return computeCrc(table, buffer, offset, length);
    }
    computeLong ??= forLongRanges(name, table);
    return computeLong(buffer, offset, length);
  };
}

/** The checksum of our own formats. */
export const crc32c: Checksum = createChecksum('CRC-32C');

/** From this length on, the native module is faster than Node's zlib. For long ranges it is three times as fast. */
const NATIVE_CRC32_MIN_LENGTH = 4096;
let longCrc32: NativeCrc | undefined;

/** Continues an unsigned CRC-32 with these bytes. */
export function continueCrc32(checksum: number, bytes: Uint8Array): number {
  if (bytes.length < NATIVE_CRC32_MIN_LENGTH) {
    return bytes.length === 0 ? checksum : crc32(bytes, checksum); // for an empty array zlib may return 0
  }
  longCrc32 ??= loadNative('CRC-32') ?? crc32;
  return longCrc32(bytes, checksum);
}

function forLongRanges(name: ChecksumName, table: Int32Array): Checksum {
  const native = loadNative(name);
  return native === undefined
    ? (buffer, offset, length) => computeCrc(table, buffer, offset, length)
    : (buffer, offset, length) => native(buffer.bytes.subarray(offset, offset + length)) | 0;
}

/** @returns undefined if there is no build for this machine. */
function loadNative(name: ChecksumName): NativeCrc | undefined {
  const { module } = loadOptionalModule('@node-rs/crc32', import.meta.url);
  return (module as Partial<Record<string, NativeCrc>> | undefined)?.[NATIVE_NAMES[name]];
}
