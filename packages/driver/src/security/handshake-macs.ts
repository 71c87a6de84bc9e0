// SPDX-License-Identifier: Apache-2.0
/** The MACs and cookies of handshake datagrams, for both ends. `FloodGuard` explains their purpose. */
import type { Cryptography } from '@aeron/core/internal';
import type { PeerKey } from './keyring.ts';
import {
  COOKIE_SALT_LENGTH,
  HEADER_LENGTH,
  INITIATION_MAC1_OFFSET,
  INITIATION_MAC2_OFFSET,
  MAC_LENGTH,
} from './wire.ts';

/** Computes the MAC of the bytes before `offset`, and writes it at `offset`. */
export function putMac(crypto: Cryptography, key: Uint8Array, message: Uint8Array, offset: number): void {
  message.set(macOf(crypto, key, message.subarray(0, offset)), offset);
}

export function hasMac(crypto: Cryptography, key: Uint8Array, message: Uint8Array, offset: number): boolean {
  const expected = macOf(crypto, key, message.subarray(0, offset));
  return crypto.isEqual(expected, message.subarray(offset, offset + MAC_LENGTH));
}

/** Decrypts the cookie in a reply. @returns undefined unless the peer created the reply for this initiation. */
export function readCookie(
  crypto: Cryptography,
  peer: PeerKey,
  initiation: Uint8Array,
  reply: Uint8Array,
): Uint8Array | undefined {
  const saltEnd = HEADER_LENGTH + COOKIE_SALT_LENGTH;
  const key = crypto.hmac(peer.cookieKey, reply.subarray(HEADER_LENGTH, saltEnd));
  return crypto.decrypt(key, 0, mac1Of(initiation), reply.subarray(saltEnd));
}

export function macOf(crypto: Cryptography, key: Uint8Array, data: Uint8Array): Uint8Array {
  return crypto.hmac(key, data).subarray(0, MAC_LENGTH);
}

export function mac1Of(initiation: Uint8Array): Uint8Array {
  return initiation.subarray(INITIATION_MAC1_OFFSET, INITIATION_MAC2_OFFSET);
}
