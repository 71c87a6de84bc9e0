// SPDX-License-Identifier: Apache-2.0
/**
 * The checksums that protect recorded frames and catalog entries. Native code computes the checksums of large ranges
 * (ADR 20). A lookup table is used for small ranges, and on machines for which there is no native build.
 *
 * @source aeron-archive/Checksums
 */
import { crc32 as zlibCrc32 } from 'node:zlib';
import { FRAME_ALIGNMENT } from '@aeron/codecs/internal';
import { AtomicBuffer, ConfigurationError, createConfigured, loadOptionalModule } from '@aeron/core/internal';
import { computeCrc, createCrcTable } from './crc-table.ts';

/**
 * Computes the checksum of a range of bytes, as a 32-bit integer. The result must depend only on those bytes, and the
 * function must not change them.
 *
 * @source aeron-archive/Checksum
 */
export type Checksum = (buffer: AtomicBuffer, offset: number, length: number) => number;

type ChecksumName = 'CRC-32' | 'CRC-32C';

type NativeCrc = (bytes: Uint8Array, start?: number) => number;

/** Below this length in bytes, a lookup table or Node's zlib is at least as fast as the native module. */
const NATIVE_MIN_LENGTH = 384;

const POLYNOMIALS: Readonly<Record<ChecksumName, number>> = { 'CRC-32': 0xedb88320, 'CRC-32C': 0x82f63b78 };
const NATIVE_FUNCTION_NAMES = { 'CRC-32': 'crc32', 'CRC-32C': 'crc32c' } as const satisfies Record<
  ChecksumName,
  string
>;

export function createChecksum(name: ChecksumName): Checksum {
  const table = createCrcTable(POLYNOMIALS[name]);
  let computeNative: Checksum | undefined; // native code is loaded only if it is needed
  return (buffer, offset, length) => {
    if (length < NATIVE_MIN_LENGTH) {
      return computeCrc(table, buffer, offset, length);
    }
    computeNative ??= nativeChecksum(name, table);
    return computeNative(buffer, offset, length);
  };
}

/** CRC-32C, the checksum of the file formats that this implementation adds to those of Java Aeron. */
export const crc32c: Checksum = createChecksum('CRC-32C');

export const crc32: Checksum = createChecksum('CRC-32');

/** The built-in checksums by their names in lower case. The class names of Java Aeron are accepted too. */
const BUILT_IN_CHECKSUMS: ReadonlyMap<string, Checksum> = new Map([
  ['crc-32', crc32],
  ['io.aeron.archive.checksum.crc32', crc32],
  ['org.agrona.checksum.crc32', crc32],
  ['crc-32c', crc32c],
  ['io.aeron.archive.checksum.crc32c', crc32c],
  ['org.agrona.checksum.crc32c', crc32c],
]);

/** Protected recordings allow only built-in checksums, because the tools must be able to verify them. */
export function isBuiltInChecksum(checksum: Checksum | undefined): boolean {
  return checksum === crc32 || checksum === crc32c;
}

/**
 * Resolves the checksum that a setting or an option names.
 *
 * @param property the setting or option, for errors.
 * @param source the name of a built-in checksum, a module that exports `createChecksum`, or the function itself.
 * @throws ConfigurationError if the module can't be loaded, or does not provide a checksum.
 */
export async function loadChecksum(property: string, source: string | Checksum): Promise<Checksum> {
  const compute =
    typeof source === 'string'
      ? (BUILT_IN_CHECKSUMS.get(source.toLowerCase()) ??
        (await createConfigured<Checksum>(property, source, 'createChecksum')))
      : source;
  if (isBuiltInChecksum(compute)) {
    return compute;
  }
  const sample = AtomicBuffer.allocate(FRAME_ALIGNMENT);
  if (typeof compute !== 'function' || !Number.isInteger(compute(sample, 0, sample.capacity))) {
    throw new ConfigurationError(`a checksum must be a function that returns an integer: ${property}=${source}`);
  }
  // Convert to a signed 32-bit integer, as stored in files.
  return (buffer, offset, length) => compute(buffer, offset, length) | 0;
}

let nativeCrc32: NativeCrc | undefined;

/** Updates a running, unsigned CRC-32 with more data. A string is encoded as UTF-8. */
export function updateCrc32(checksum: number, data: Uint8Array | string): number {
  // For a string the native module is no faster than zlib, because encoding the string takes most of the time.
  if (typeof data === 'string' || data.length < NATIVE_MIN_LENGTH) {
    return data.length === 0 ? checksum : zlibCrc32(data, checksum); // for an empty array zlib may return 0
  }
  nativeCrc32 ??= loadNative('CRC-32') ?? zlibCrc32;
  return nativeCrc32(data, checksum);
}

function nativeChecksum(name: ChecksumName, table: Int32Array): Checksum {
  const native = loadNative(name);
  return native === undefined
    ? (buffer, offset, length) => computeCrc(table, buffer, offset, length)
    : (buffer, offset, length) => native(buffer.bytes.subarray(offset, offset + length)) | 0;
}

/** @returns undefined if the native CRC module has no build for this machine. */
function loadNative(name: ChecksumName): NativeCrc | undefined {
  const { module } = loadOptionalModule('@node-rs/crc32', import.meta.url);
  return (module as Partial<Record<string, NativeCrc>> | undefined)?.[NATIVE_FUNCTION_NAMES[name]];
}
