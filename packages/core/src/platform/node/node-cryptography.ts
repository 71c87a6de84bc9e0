// SPDX-License-Identifier: Apache-2.0
/** The cryptographic primitives for transport security, all from Node's OpenSSL. Each is loaded on first use. */
import * as crypto from 'node:crypto';
import { AEAD_TAG_LENGTH, type Aead, type Cryptography, type KeyPair } from '../platform.ts';
import { loadOpenSsl, type OpenSsl, OpenSslAead } from './openssl-aead.ts';
import { decrypt, encrypt, PortableAead } from './portable-aead.ts';

const X25519 = { kty: 'OKP', crv: 'X25519' } as const;
/** The start of an X25519 private key in PKCS #8 (RFC 8410). */
const PKCS8_PREFIX = '302e020100300506032b656e04220420';

let openSsl: OpenSsl | 'unusable' | undefined;

export class NodeCryptography implements Cryptography {
  readonly encrypt = encrypt;
  readonly decrypt = decrypt;

  get hasFastAead(): boolean {
    return usableOpenSsl() !== undefined;
  }

  randomBytes(length: number): Uint8Array {
    return crypto.randomBytes(length);
  }

  sha256(data: Uint8Array): Uint8Array {
    return crypto.createHash('sha256').update(data).digest();
  }

  hmac(key: Uint8Array, data: Uint8Array): Uint8Array {
    return crypto.createHmac('sha256', key).update(data).digest();
  }

  isEqual(a: Uint8Array, b: Uint8Array): boolean {
    return a.length === b.length && crypto.timingSafeEqual(a, b);
  }

  keyPair(privateKey: Uint8Array): KeyPair {
    const keyObject = importPrivateKey(privateKey);
    return {
      publicKey: Buffer.from(crypto.createPublicKey(keyObject).export({ format: 'jwk' }).x ?? '', 'base64url'),
      agree: (other) => {
        try {
          const publicKey = crypto.createPublicKey({ format: 'jwk', key: { ...X25519, x: base64Url(other) } });
          return crypto.diffieHellman({ privateKey: keyObject, publicKey });
        } catch {
          return undefined; // OpenSSL rejects points of low order
        }
      },
    };
  }

  aead(key: Uint8Array, isPortable: boolean): Aead {
    const ssl = isPortable ? undefined : usableOpenSsl();
    return ssl === undefined ? new PortableAead(key) : new OpenSslAead(ssl, key);
  }
}

function importPrivateKey(key: Uint8Array): crypto.KeyObject {
  try {
    // Importing a JWK is several times faster than importing PKCS #8. If this version of Node requires the public key
    // in the JWK, the code falls back to PKCS #8.
    return crypto.createPrivateKey({ format: 'jwk', key: { ...X25519, d: base64Url(key), x: '' } });
  } catch {
    const encoded = Buffer.concat([Buffer.from(PKCS8_PREFIX, 'hex'), key]);
    return crypto.createPrivateKey({ format: 'der', type: 'pkcs8', key: encoded });
  }
}

function base64Url(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64url');
}

function usableOpenSsl(): OpenSsl | undefined {
  if (openSsl === undefined) {
    const loaded = loadOpenSsl();
    openSsl = loaded instanceof Error || !matchesNodeCipher(loaded) ? 'unusable' : loaded;
  }
  return openSsl === 'unusable' ? undefined : openSsl;
}

/**
 * Checks that the native functions give the same results as Node's cipher. The native functions were found by name, so
 * they could belong to another library.
 */
function matchesNodeCipher(ssl: OpenSsl): boolean {
  const key = crypto.randomBytes(32);
  const plaintext = crypto.randomBytes(100);
  const encrypted = Buffer.alloc(plaintext.length + AEAD_TAG_LENGTH);
  const decrypted = Buffer.alloc(plaintext.length);
  let aead: Aead | undefined;
  try {
    aead = new OpenSslAead(ssl, key);
    aead.encrypt(1, plaintext, 0, plaintext.length, encrypted, 0);
    return (
      encrypted.equals(encrypt(key, 1, new Uint8Array(0), plaintext)) &&
      !aead.decrypt(2, encrypted, 0, encrypted.length, decrypted) &&
      aead.decrypt(1, encrypted, 0, encrypted.length, decrypted) &&
      decrypted.equals(plaintext)
    );
  } catch {
    return false;
  } finally {
    aead?.close();
  }
}
