// SPDX-License-Identifier: Apache-2.0
/** Creates a JSON Web Token signed with a transport security key. Only `aeron-key` loads this module. See ADR 283. */
import { createHash, randomBytes } from 'node:crypto';
import { audienceOf, encodeKey, KEY_TOKEN_TYPE } from '@aeron/codecs/internal';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';

const { BASE, Fn: scalars } = ed25519.Point;
const SCALAR_LENGTH = 32;
/**
 * The prefix of the hash input from which XEdDSA derives the nonce. Its value, 2^256 - 2, is not a valid curve point.
 * The signature's other hash input starts with a valid point, so the two inputs can never be equal.
 */
const NONCE_PREFIX = numberToBytesLE(2n ** 256n - 2n, SCALAR_LENGTH);

const encodeTokenPart = (fields: object): string => Buffer.from(JSON.stringify(fields)).toString('base64url');

function hashToScalar(...parts: Uint8Array[]): bigint {
  return scalars.create(bytesToNumberLE(createHash('sha512').update(Buffer.concat(parts)).digest()));
}

export interface TokenClaims {
  /** The name of the key's cluster. */
  readonly cluster: string;
  /** The time of issue, in ms since the Unix epoch. */
  readonly issuedMs: number;
  readonly expiresMs: number;
  /** The token's `jti` claim, by which this one token can be revoked. */
  readonly id?: string | undefined;
}

export function issueToken(privateKey: Uint8Array, { cluster, issuedMs, expiresMs, id }: TokenClaims): string {
  const kid = encodeKey(ed25519.utils.toMontgomery(signingPairOf(privateKey).point));
  const claims = {
    aud: audienceOf(cluster),
    iat: Math.floor(issuedMs / 1000),
    exp: Math.ceil(expiresMs / 1000),
    jti: id,
  };
  const message = `${encodeTokenPart({ alg: 'EdDSA', typ: KEY_TOKEN_TYPE, kid })}.${encodeTokenPart(claims)}`;
  return `${message}.${signXEdDsa(privateKey, Buffer.from(message), randomBytes(64)).toString('base64url')}`;
}

/**
 * Signs with XEdDSA, which makes an ordinary Ed25519 signature from an X25519 key.
 *
 * @param random 64 secret random bytes.
 */
export function signXEdDsa(privateKey: Uint8Array, message: Uint8Array, random: Uint8Array): Buffer {
  const { secret, point } = signingPairOf(privateKey);
  const nonce = hashToScalar(NONCE_PREFIX, numberToBytesLE(secret, SCALAR_LENGTH), message, random);
  const commitment = BASE.multiply(nonce).toBytes();
  const proof = scalars.add(nonce, scalars.mul(hashToScalar(commitment, point, message), secret));
  return Buffer.concat([commitment, numberToBytesLE(proof, SCALAR_LENGTH)]);
}

function signingPairOf(privateKey: Uint8Array): { readonly secret: bigint; readonly point: Uint8Array } {
  // Clamp the key as X25519 does: clear the three lowest bits and the highest bit, and set the second highest bit.
  const clamped = scalars.create((BigInt.asUintN(254, bytesToNumberLE(privateKey)) & ~7n) | (1n << 254n));
  // An X25519 public key has no sign, so it matches two Ed25519 points. The signer uses the point whose sign bit is 0,
  // and negates the secret if necessary.
  const secret = BASE.multiply(clamped).x % 2n === 0n ? clamped : scalars.neg(clamped);
  return { secret, point: BASE.multiply(secret).toBytes() };
}
