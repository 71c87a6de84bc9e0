// SPDX-License-Identifier: Apache-2.0
/**
 * AES-256-GCM through the OpenSSL inside of Node, called with koffi. Each key reuses one cipher context, and messages
 * are read and written in place. That is several times faster than a cipher object for each message. See ADR 120.
 *
 * @hot
 */
import { AEAD_TAG_LENGTH, type Aead } from '../platform.ts';
import { bindKoffi, type Koffi } from './native/bind-koffi.ts';
import { MemoryAddresses } from './native/memory-addresses.ts';

const GET_TAG = 0x10;
const SET_TAG = 0x11;
const KEY_LENGTH = 32;
const INPUT_ADDRESS_SLOT = 0;
const OUTPUT_ADDRESS_SLOT = 1;

/** The functions of OpenSSL, and the memory that all ciphers of a thread share. Pointers are numbers. */
export type OpenSsl = ReturnType<typeof bind>;

/** Loads the OpenSSL functions. @returns an Error if this build of Node does not export them. @cold */
export function loadOpenSsl(): OpenSsl | Error {
  return bindKoffi(bind);
}

/** @cold */
function bind(koffi: Koffi) {
  const library = koffi.load(null);
  const bindFunction = (definition: string) =>
    library.func(definition) as (...values: (number | Uint8Array)[]) => number;
  const addressOf = bindFunction('uintptr_t memset(void *, int, size_t)');
  const scratch = new Uint8Array(new ArrayBuffer(128));
  const address = addressOf(scratch, 0, 0);
  return {
    cipher: bindFunction('uintptr_t EVP_aes_256_gcm()')(),
    create: bindFunction('uintptr_t EVP_CIPHER_CTX_new()'),
    free: bindFunction('void EVP_CIPHER_CTX_free(uintptr_t)'),
    setKey: bindFunction('int EVP_CipherInit_ex(uintptr_t, uintptr_t, uintptr_t, void *, uintptr_t, int)'),
    start: bindFunction('int EVP_CipherInit_ex(uintptr_t, uintptr_t, uintptr_t, uintptr_t, uintptr_t, int)'),
    update: bindFunction('int EVP_CipherUpdate(uintptr_t, uintptr_t, uintptr_t, uintptr_t, int)'),
    finish: bindFunction('int EVP_CipherFinal_ex(uintptr_t, uintptr_t, uintptr_t)'),
    control: bindFunction('int EVP_CIPHER_CTX_ctrl(uintptr_t, int, int, uintptr_t)'),
    addresses: new MemoryAddresses({ addressOf }),
    registers: new Float64Array(2),
    nonce: new DataView(scratch.buffer, 0, 12),
    nonceAddress: address,
    /** The address to which OpenSSL writes its output lengths. */
    lengthAddress: address + 16,
  };
}

export class OpenSslAead implements Aead {
  readonly #ssl: OpenSsl;
  /** The address of the OpenSSL cipher context, or 0 after `close`. */
  #context: number;

  constructor(ssl: OpenSsl, key: Uint8Array) {
    this.#ssl = ssl;
    this.#context = ssl.create();
    if (key.length !== KEY_LENGTH || this.#context === 0 || ssl.setKey(this.#context, ssl.cipher, 0, key, 0, 1) !== 1) {
      this.close();
      throwFailed('set a key');
    }
  }

  encrypt(
    counter: number,
    source: Uint8Array,
    offset: number,
    length: number,
    target: Uint8Array,
    targetOffset: number,
  ): void {
    const ssl = this.#ssl;
    const context = this.#context;
    const { addresses, registers, lengthAddress } = ssl;
    addresses.storeAddressOf(source, offset, length, registers, INPUT_ADDRESS_SLOT);
    addresses.storeAddressOf(target, targetOffset, length + AEAD_TAG_LENGTH, registers, OUTPUT_ADDRESS_SLOT);
    const output = registers[OUTPUT_ADDRESS_SLOT] as number;
    ssl.nonce.setUint32(8, counter);
    const isEncrypted =
      context !== 0 &&
      ssl.start(context, 0, 0, 0, ssl.nonceAddress, 1) === 1 &&
      ssl.update(context, output, lengthAddress, registers[INPUT_ADDRESS_SLOT] as number, length) === 1 &&
      ssl.finish(context, output, lengthAddress) === 1 &&
      ssl.control(context, GET_TAG, AEAD_TAG_LENGTH, output + length) === 1;
    if (!isEncrypted) {
      throwFailed('encrypt');
    }
  }

  decrypt(counter: number, source: Uint8Array, offset: number, length: number, target: Uint8Array): boolean {
    const ssl = this.#ssl;
    const context = this.#context;
    const { addresses, registers, lengthAddress } = ssl;
    const plainLength = length - AEAD_TAG_LENGTH;
    if (plainLength < 0) {
      return false;
    }
    addresses.storeAddressOf(source, offset, length, registers, INPUT_ADDRESS_SLOT);
    addresses.storeAddressOf(target, 0, plainLength, registers, OUTPUT_ADDRESS_SLOT);
    const input = registers[INPUT_ADDRESS_SLOT] as number;
    const output = registers[OUTPUT_ADDRESS_SLOT] as number;
    ssl.nonce.setUint32(8, counter);
    const isInputAccepted =
      context !== 0 &&
      ssl.start(context, 0, 0, 0, ssl.nonceAddress, 0) === 1 &&
      ssl.update(context, output, lengthAddress, input, plainLength) === 1 &&
      ssl.control(context, SET_TAG, AEAD_TAG_LENGTH, input + plainLength) === 1;
    if (!isInputAccepted) {
      throwFailed('decrypt');
    }
    return ssl.finish(context, output, lengthAddress) === 1;
  }

  close(): void {
    // `free` erases the key. `free` also accepts a null context (0), so closing twice is safe.
    this.#ssl.free(this.#context);
    this.#context = 0;
  }
}

function throwFailed(action: string): never {
  throw new Error(`failed to ${action}: the cipher is closed, or OpenSSL reported an error`);
}
