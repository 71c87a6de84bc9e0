// SPDX-License-Identifier: Apache-2.0
/**
 * Creates a JSON Web Token that is signed with a transport security key. Only `aeron-key` loads this module. See ADR
 * 283.
 */
import { createHash, randomBytes } from 'node:crypto';
import { encodeKey, KEY_TOKEN_TYPE } from '@aeron/codecs/internal';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';

const { BASE, Fn: scalars } = ed25519.Point;
const SCALAR_LENGTH = 32;
/**
 * The prefix that XEdDSA puts before the input of the nonce's hash. Its value, 2^256 - 2, is no valid curve point. This
 * keeps the input distinct from that of the signature's other hash, which starts with a point.
 */
const NONCE_PREFIX = numberToBytesLE(2n ** 256n - 2n, SCALAR_LENGTH);

const partOf = (fields: object): string => Buffer.from(JSON.stringify(fields)).toString('base64url');

function hashToScalar(...parts: Uint8Array[]): bigint {
  return scalars.create(bytesToNumberLE(createHash('sha512').update(Buffer.concat(parts)).digest()));
}

/**
 * Creates a token and signs it with XEdDSA, which makes an ordinary Ed25519 signature from an X25519 key.
 *
 * @param expiresMs when the token expires, in ms since 1970.
 * @param id the token's `jti` claim, by which this one token can be revoked.
 */
export function issueToken(privateKey: Uint8Array, expiresMs: number, id?: string): string {
  // Clamp the key as X25519 does: clear the three lowest bits and the highest bit, and set the second highest bit.
  const clamped = scalars.create((BigInt.asUintN(254, bytesToNumberLE(privateKey)) & ~7n) | (1n << 254n));
  // An X25519 public key has no sign, so it matches two Ed25519 points. The signer uses the point whose sign bit is 0,
  // and negates the secret if necessary.
  const secret = BASE.multiply(clamped).x % 2n === 0n ? clamped : scalars.neg(clamped);
  const point = BASE.multiply(secret).toBytes();
  const header = { alg: 'EdDSA', typ: KEY_TOKEN_TYPE, kid: encodeKey(ed25519.utils.toMontgomery(point)) };
  const message = Buffer.from(`${partOf(header)}.${partOf({ exp: Math.ceil(expiresMs / 1000), jti: id })}`);
  const nonce = hashToScalar(NONCE_PREFIX, numberToBytesLE(secret, SCALAR_LENGTH), message, randomBytes(64));
  const commitment = BASE.multiply(nonce).toBytes();
  const proof = scalars.add(nonce, scalars.mul(hashToScalar(commitment, point, message), secret));
  return `${message}.${Buffer.concat([commitment, numberToBytesLE(proof, SCALAR_LENGTH)]).toString('base64url')}`;
}
