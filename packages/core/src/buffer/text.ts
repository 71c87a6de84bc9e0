// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between strings and bytes. A native call costs as much as a loop over some dozens of characters, so short
 * text uses loops, and long text uses Node's Buffer. Browsers do not have Buffer.
 */

const HAS_BUFFER = typeof Buffer !== 'undefined';
const MAX_ASCII = 0x7f;
const QUESTION_MARK = 0x3f;
const MAX_LOOP_CHARACTERS = 96;
const SAMPLED_CHARACTERS = 16;
/** V8 keeps a longer concatenation as a tree, which the reader would have to flatten. */
const MAX_CONCATENATED_CHARACTERS = 12;

/** Decodes each byte as one character. The caller has checked the range. */
export function decodeLatin1(bytes: Uint8Array, offset: number, length: number): string {
  if (HAS_BUFFER && length > MAX_CONCATENATED_CHARACTERS) {
    return toBuffer(bytes, offset, length).toString('latin1');
  }
  // TextDecoder can't be used here, because its "latin1" is really windows-1252.
  let text = '';
  for (let i = 0; i < length; i++) {
    text += String.fromCharCode(bytes[offset + i] as number);
  }
  return text;
}

/** Decodes UTF-8. The caller has checked the range. */
export function decodeUtf8(bytes: Uint8Array, offset: number, length: number): string {
  if (length <= MAX_CONCATENATED_CHARACTERS) {
    const text = decodeLatin1(bytes, offset, length);
    if (isAscii(text)) {
      return text;
    }
  }
  if (HAS_BUFFER) {
    return toBuffer(bytes, offset, length).toString('utf8');
  }
  // Copy the bytes first, because a browser's TextDecoder rejects shared memory.
  return new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.slice(offset, offset + length));
}

/** Writes the low byte of each character. The caller has checked the range. */
export function writeLatin1(bytes: Uint8Array, offset: number, text: string): void {
  if (HAS_BUFFER && text.length > MAX_LOOP_CHARACTERS) {
    toBuffer(bytes, offset, text.length).write(text, 'latin1');
    return;
  }
  for (let i = 0; i < text.length; i++) {
    bytes[offset + i] = text.charCodeAt(i);
  }
}

/** Like `writeLatin1`, but writes `?` for each character outside ASCII. */
export function writeAscii(bytes: Uint8Array, offset: number, text: string): void {
  if (text.length > MAX_LOOP_CHARACTERS && isAscii(text)) {
    writeLatin1(bytes, offset, text);
    return;
  }
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    bytes[offset + i] = code > MAX_ASCII ? QUESTION_MARK : code;
  }
}

/** Encodes UTF-8. The result may share its memory with other results, so copy it before handing it out. */
export function encodeUtf8(text: string): Uint8Array {
  return HAS_BUFFER ? Buffer.from(text) : new TextEncoder().encode(text);
}

export function isAscii(text: string): boolean {
  // Most other text shows itself in its first characters, which saves the pass over all of it.
  const loopLength = HAS_BUFFER && text.length > MAX_LOOP_CHARACTERS ? SAMPLED_CHARACTERS : text.length;
  for (let i = 0; i < loopLength; i++) {
    if (text.charCodeAt(i) > MAX_ASCII) {
      return false;
    }
  }
  return loopLength === text.length || Buffer.byteLength(text) === text.length;
}

function toBuffer(bytes: Uint8Array, offset: number, length: number): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset + offset, length);
}
