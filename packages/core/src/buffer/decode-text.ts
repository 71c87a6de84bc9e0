// SPDX-License-Identifier: Apache-2.0
/** Decodes bytes to strings. Node's Buffer is the fastest way; browsers do not have it. */

const HAS_BUFFER = typeof Buffer !== 'undefined';

/** Decodes each byte as one character. The caller has checked the range. */
export function decodeLatin1(bytes: Uint8Array, offset: number, length: number): string {
  if (HAS_BUFFER) {
    return Buffer.from(bytes.buffer, bytes.byteOffset + offset, length).toString('latin1');
  }
  // TextDecoder can't be used here, because its "latin1" is really windows-1252.
  return Array.from(bytes.subarray(offset, offset + length), (byte) => String.fromCharCode(byte)).join('');
}

/** Decodes UTF-8. The caller has checked the range. */
export function decodeUtf8(bytes: Uint8Array, offset: number, length: number): string {
  if (HAS_BUFFER) {
    return Buffer.from(bytes.buffer, bytes.byteOffset + offset, length).toString('utf8');
  }
  // Copy the bytes first, because a browser's TextDecoder rejects shared memory.
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.slice(offset, offset + length));
}
