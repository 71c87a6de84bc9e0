// SPDX-License-Identifier: Apache-2.0
/** Makes a JSON Web Token with a key of transport security. Only `aeron-key` loads this. See ADR 283. */
import { createHash, randomBytes } from 'node:crypto';
import { encodeKey, KEY_TOKEN_TYPE } from '@aeron/codecs/internal';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';

const { BASE, Fn: scalars } = ed25519.Point;
const SCALAR_LENGTH = 32;
/** XEdDSA begins the hash for the nonce with 2^256 - 2, which is no valid point. */
const NONCE_PREFIX = numberToBytesLE(2n ** 256n - 2n, SCALAR_LENGTH);

const partOf = (fields: object): string => Buffer.from(JSON.stringify(fields)).toString('base64url');

function hashToScalar(...parts: Uint8Array[]): bigint {
  return scalars.create(bytesToNumberLE(createHash('sha512').update(Buffer.concat(parts)).digest()));
}

/**
 * Signs by XEdDSA, so that an X25519 key gives an ordinary Ed25519 signature.
 *
 * @param expiresMs in ms since 1970.
 * @param id the `jti`, by which this one token can be revoked.
 */
export function issueToken(privateKey: Uint8Array, expiresMs: number, id?: string): string {
  // X25519 ignores the three lowest bits and the highest one, and sets the second highest.
  const clamped = scalars.create((BigInt.asUintN(254, bytesToNumberLE(privateKey)) & ~7n) | (1n << 254n));
  // A public key of X25519 has no sign, so the signer takes the one of the two points whose sign is 0.
  const secret = BASE.multiply(clamped).x % 2n === 0n ? clamped : scalars.neg(clamped);
  const point = BASE.multiply(secret).toBytes();
  const header = { alg: 'EdDSA', typ: KEY_TOKEN_TYPE, kid: encodeKey(ed25519.utils.toMontgomery(point)) };
  const message = Buffer.from(`${partOf(header)}.${partOf({ exp: Math.ceil(expiresMs / 1000), jti: id })}`);
  const nonce = hashToScalar(NONCE_PREFIX, numberToBytesLE(secret, SCALAR_LENGTH), message, randomBytes(64));
  const commitment = BASE.multiply(nonce).toBytes();
  const proof = scalars.add(nonce, scalars.mul(hashToScalar(commitment, point, message), secret));
  return `${message}.${Buffer.concat([commitment, numberToBytesLE(proof, SCALAR_LENGTH)]).toString('base64url')}`;
}
