// SPDX-License-Identifier: Apache-2.0
/**
 * The handshake Noise_IK_25519_AESGCM_SHA256, as in revision 34 of the Noise Protocol Framework. The names are those of
 * the specification.
 *
 *     <- s
 *     ...
 *     -> e, es, s, ss
 *     <- e, ee, se
 *
 * A function returns undefined if a message is not authentic, or a key is a point of low order.
 */
import { AEAD_TAG_LENGTH, type Cryptography, type KeyPair } from '@aeron/core/internal';
import { concatBytes, encodeString } from './wire.ts';

const PROTOCOL_NAME = 'Noise_IK_25519_AESGCM_SHA256';
export const KEY_LENGTH = 32;
const ENCRYPTED_KEY_END = 2 * KEY_LENGTH + AEAD_TAG_LENGTH;

/** The keys of one end of a session. */
export interface TransportKeys {
  readonly send: Uint8Array;
  readonly receive: Uint8Array;
}

export interface Initiation {
  readonly message: Uint8Array;
  /** Reads the handshake response. If the response was forged, this function can be called again with the next one. */
  readResponse(message: Uint8Array): { readonly payload: Uint8Array; readonly keys: TransportKeys } | undefined;
}

export interface ReceivedInitiation {
  readonly remoteKey: Uint8Array;
  readonly payload: Uint8Array;
  respond(payload: Uint8Array): { readonly message: Uint8Array; readonly keys: TransportKeys } | undefined;
}

export function initiate(
  crypto: Cryptography,
  localKeyPair: KeyPair,
  remoteKey: Uint8Array,
  prologue: Uint8Array,
  payload: Uint8Array,
): Initiation | undefined {
  const state = SymmetricState.start(crypto, prologue, remoteKey);
  const ephemeral = newKeyPair(crypto);
  state.mixHash(ephemeral.publicKey);
  const encryptedKey = state.mixKey(ephemeral.agree(remoteKey))?.encryptAndHash(localKeyPair.publicKey);
  const encryptedPayload = encryptedKey && state.mixKey(localKeyPair.agree(remoteKey))?.encryptAndHash(payload);
  if (encryptedKey === undefined || encryptedPayload === undefined) {
    return undefined;
  }
  return {
    message: concatBytes(ephemeral.publicKey, encryptedKey, encryptedPayload),
    readResponse: (message) => {
      const remoteEphemeral = message.subarray(0, KEY_LENGTH);
      const next = state.copy().mixHash(remoteEphemeral);
      const response = next
        .mixKey(ephemeral.agree(remoteEphemeral))
        ?.mixKey(localKeyPair.agree(remoteEphemeral))
        ?.decryptAndHash(message.subarray(KEY_LENGTH));
      const [send, receive] = next.split();
      return response && { payload: response, keys: { send, receive } };
    },
  };
}

export function readInitiation(
  crypto: Cryptography,
  localKeyPair: KeyPair,
  prologue: Uint8Array,
  message: Uint8Array,
): ReceivedInitiation | undefined {
  const remoteEphemeral = concatBytes(message.subarray(0, KEY_LENGTH));
  const state = SymmetricState.start(crypto, prologue, localKeyPair.publicKey).mixHash(remoteEphemeral);
  const encryptedKey = message.subarray(KEY_LENGTH, ENCRYPTED_KEY_END);
  const remoteKey = state.mixKey(localKeyPair.agree(remoteEphemeral))?.decryptAndHash(encryptedKey);
  const payload =
    remoteKey && state.mixKey(localKeyPair.agree(remoteKey))?.decryptAndHash(message.subarray(ENCRYPTED_KEY_END));
  if (remoteKey === undefined || payload === undefined) {
    return undefined;
  }
  return {
    remoteKey,
    payload,
    respond: (response) => {
      const ephemeral = newKeyPair(crypto);
      const next = state.copy().mixHash(ephemeral.publicKey);
      const encrypted = next
        .mixKey(ephemeral.agree(remoteEphemeral))
        ?.mixKey(ephemeral.agree(remoteKey))
        ?.encryptAndHash(response);
      const [receive, send] = next.split();
      return encrypted && { message: concatBytes(ephemeral.publicKey, encrypted), keys: { send, receive } };
    },
  };
}

function newKeyPair(crypto: Cryptography): KeyPair {
  const privateKey = crypto.randomBytes(KEY_LENGTH);
  const pair = crypto.keyPair(privateKey);
  privateKey.fill(0);
  return pair;
}

/** Noise's SymmetricState. In the IK pattern, each cipher key encrypts only one message, so the nonce is always 0. */
class SymmetricState {
  readonly #crypto: Cryptography;
  #chainingKey: Uint8Array;
  #hash: Uint8Array;
  #key: Uint8Array = new Uint8Array(0);

  constructor(crypto: Cryptography, chainingKey: Uint8Array, hash: Uint8Array) {
    this.#crypto = crypto;
    this.#chainingKey = chainingKey;
    this.#hash = hash;
  }

  static start(crypto: Cryptography, prologue: Uint8Array, responderKey: Uint8Array): SymmetricState {
    const name = encodeString(PROTOCOL_NAME.padEnd(KEY_LENGTH, '\0'));
    return new SymmetricState(crypto, name, name).mixHash(prologue).mixHash(responderKey);
  }

  /** Copies the state without the cipher key, which the next `mixKey` sets. */
  copy(): SymmetricState {
    return new SymmetricState(this.#crypto, this.#chainingKey, this.#hash);
  }

  mixHash(data: Uint8Array): this {
    this.#hash = this.#crypto.sha256(concatBytes(this.#hash, data));
    return this;
  }

  mixKey(secret: Uint8Array | undefined): this | undefined {
    if (secret === undefined) {
      return undefined;
    }
    [this.#chainingKey, this.#key] = this.#hkdf(secret);
    secret.fill(0);
    return this;
  }

  encryptAndHash(plain: Uint8Array): Uint8Array {
    const encrypted = this.#crypto.encrypt(this.#key, 0, this.#hash, plain);
    this.mixHash(encrypted);
    return encrypted;
  }

  decryptAndHash(encrypted: Uint8Array): Uint8Array | undefined {
    const plain = this.#crypto.decrypt(this.#key, 0, this.#hash, encrypted);
    this.mixHash(encrypted);
    return plain;
  }

  split(): [Uint8Array, Uint8Array] {
    return this.#hkdf(new Uint8Array(0));
  }

  #hkdf(input: Uint8Array): [Uint8Array, Uint8Array] {
    const crypto = this.#crypto;
    const key = crypto.hmac(this.#chainingKey, input);
    const first = crypto.hmac(key, Uint8Array.of(1));
    const second = crypto.hmac(key, concatBytes(first, Uint8Array.of(2)));
    key.fill(0);
    return [first, second];
  }
}
