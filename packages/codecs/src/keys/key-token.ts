// SPDX-License-Identifier: Apache-2.0
/** The JWT format that `aeron-key token` and the gateway share. The key id (`kid`) is the public key. See ADR 283. */

/** The value of `typ` in the token's JWT header. */
export const KEY_TOKEN_TYPE = 'aeron-key+jwt';

/** Returns the JWT audience (`aud`) of the tokens for a cluster. */
export function audienceOf(cluster: string): string {
  return cluster === '' ? 'aeron' : `aeron:${cluster}`;
}

const CURVE25519_PRIME = 2n ** 255n - 19n;
/**
 * The public keys that are rejected, because they are curve points of small order. No handshake succeeds with such a
 * key, but an attacker could forge the signature of a token for it.
 */
const SMALL_ORDER_KEYS = [
  0n,
  1n,
  CURVE25519_PRIME - 1n,
  325606250916557431795983626356110631294008115727848805560023387167927233504n,
  39382357235489614581723060781553021112529911719440698176882885853963445705823n,
];

/**
 * Returns the Ed25519 key that checks the XEdDSA signatures of an X25519 key: y = (u - 1) / (u + 1), with the sign 0.
 *
 * @throws RangeError if the public key is one of `SMALL_ORDER_KEYS`, for which no private key exists.
 */
export function verifyingKeyOf(publicKey: Uint8Array): Uint8Array {
  const u = BigInt.asUintN(
    255,
    publicKey.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n),
  );
  if (SMALL_ORDER_KEYS.includes(u % CURVE25519_PRIME)) {
    throw new RangeError(`invalid public key, no matching private key exists: u=${u}`);
  }
  let y = u + CURVE25519_PRIME - 1n;
  // Divide by u + 1. Modulo the prime p, that is the same as multiplying by (u + 1) to the power of p - 2.
  for (
    let power = u + 1n, exponent = CURVE25519_PRIME - 2n;
    exponent > 0n;
    exponent >>= 1n, power = (power * power) % CURVE25519_PRIME
  ) {
    y = exponent & 1n ? (y * power) % CURVE25519_PRIME : y;
  }
  return Uint8Array.from(publicKey, (_, index) => Number((y >> BigInt(8 * index)) & 0xffn));
}
