// SPDX-License-Identifier: Apache-2.0
/** AES-256-GCM through `node:crypto`. It works everywhere, but creates a cipher object for each message. */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { AEAD_TAG_LENGTH, type Aead } from '../platform.ts';

const ALGORITHM = 'aes-256-gcm';
const OPTIONS = { authTagLength: AEAD_TAG_LENGTH } as const;
const EMPTY = new Uint8Array(0);

export function encrypt(
  key: Uint8Array,
  counter: number,
  associatedData: Uint8Array,
  plaintext: Uint8Array,
): Uint8Array {
  const cipher = createCipheriv(ALGORITHM, key, nonceOf(counter), OPTIONS).setAAD(associatedData);
  return Buffer.concat([cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]);
}

export function decrypt(
  key: Uint8Array,
  counter: number,
  associatedData: Uint8Array,
  encrypted: Uint8Array,
): Uint8Array | undefined {
  const length = encrypted.length - AEAD_TAG_LENGTH;
  if (length < 0) {
    return undefined;
  }
  const decipher = createDecipheriv(ALGORITHM, key, nonceOf(counter), OPTIONS);
  const plaintext = decipher
    .setAAD(associatedData)
    .setAuthTag(encrypted.subarray(length))
    .update(encrypted.subarray(0, length));
  try {
    decipher.final();
    return plaintext;
  } catch {
    return undefined; // authentication failed; Node reports that only by throwing
  }
}

export class PortableAead implements Aead {
  #key: Uint8Array | undefined;

  constructor(key: Uint8Array) {
    this.#key = Uint8Array.from(key);
  }

  encrypt(
    counter: number,
    source: Uint8Array,
    offset: number,
    length: number,
    target: Uint8Array,
    targetOffset: number,
  ): void {
    target.set(encrypt(this.#requireKey(), counter, EMPTY, checkedSubarray(source, offset, length)), targetOffset);
  }

  decrypt(counter: number, source: Uint8Array, offset: number, length: number, target: Uint8Array): boolean {
    const plaintext = decrypt(this.#requireKey(), counter, EMPTY, checkedSubarray(source, offset, length));
    target.set(plaintext ?? EMPTY);
    return plaintext !== undefined;
  }

  close(): void {
    this.#key?.fill(0);
    this.#key = undefined;
  }

  #requireKey(): Uint8Array {
    if (this.#key === undefined) {
      throw new Error('the cipher is closed');
    }
    return this.#key;
  }
}

function checkedSubarray(source: Uint8Array, offset: number, length: number): Uint8Array {
  if (!(offset >= 0 && length >= 0 && offset + length <= source.length)) {
    throw new RangeError(`memory range out of bounds: offset=${offset} length=${length} available=${source.length}`);
  }
  return source.subarray(offset, offset + length);
}

function nonceOf(counter: number): Uint8Array {
  const nonce = Buffer.alloc(12);
  nonce.writeUInt32BE(counter, 8);
  return nonce;
}
