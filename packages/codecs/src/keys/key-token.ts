// SPDX-License-Identifier: Apache-2.0
/** What `aeron-key token` and the gateway agree on. The `kid` of such a token is the public key. See ADR 283. */

/** The `typ` in the header of the token. */
export const KEY_TOKEN_TYPE = 'aeron-key+jwt';

const PRIME = 2n ** 255n - 19n;

/** The Ed25519 key that checks the XEdDSA signatures of an X25519 key: y = (u - 1) / (u + 1), with the sign 0. */
export function verifyingKeyOf(publicKey: Uint8Array): Uint8Array {
  const u = BigInt.asUintN(
    255,
    publicKey.reduceRight((sum, byte) => (sum << 8n) | BigInt(byte), 0n),
  );
  let y = u + PRIME - 1n;
  // In this field, to divide is to multiply with the power PRIME - 2.
  for (let power = u + 1n, exponent = PRIME - 2n; exponent > 0n; exponent >>= 1n, power = (power * power) % PRIME) {
    y = exponent & 1n ? (y * power) % PRIME : y;
  }
  return Uint8Array.from(publicKey, (_, index) => Number((y >> BigInt(8 * index)) & 0xffn));
}
