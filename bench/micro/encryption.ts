// SPDX-License-Identifier: Apache-2.0
/**
 * Encrypting and decrypting one datagram, the fast way and the portable way. Basis for ADR 120.
 *
 *     npx --no-install tsx bench/micro/encryption.ts
 */
import { NodeCryptography } from '../../packages/core/src/platform/node/node-cryptography.ts';
import { measure } from './micro.ts';

const crypto = new NodeCryptography();

for (const [way, calls] of [
  ['fast', 100_000],
  ['portable', 10_000],
] as const) {
  for (const length of [64, 1376]) {
    const aead = crypto.aead(crypto.randomBytes(32), way === 'portable');
    const [plain, encrypted] = [new Uint8Array(2048), new Uint8Array(2048)];
    let counter = 0;
    measure(`${way}: encrypt ${length} bytes`, calls, (count) => {
      for (let i = 0; i < count; i++) {
        aead.encrypt(++counter, plain, 0, length, encrypted, 0);
      }
    });
    measure(`${way}: decrypt ${length} bytes`, calls, (count) => {
      for (let i = 0; i < count; i++) {
        aead.decrypt(counter, encrypted, 0, length + 16, plain);
      }
    });
  }
}
