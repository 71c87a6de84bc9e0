// SPDX-License-Identifier: Apache-2.0
/**
 * Sealing and opening one datagram, the fast way and the portable way. Behind ADR 120.
 *
 *     npx tsx bench/micro/sealing.ts
 */
import { NodeCryptography } from '../../packages/core/src/platform/node/crypto/node-cryptography.ts';
import { measure } from './micro.ts';

const crypto = new NodeCryptography();

for (const [way, calls] of [
  ['fast', 100_000],
  ['portable', 10_000],
] as const) {
  for (const length of [64, 1376]) {
    const aead = crypto.aead(crypto.randomBytes(32), way === 'portable');
    const [plain, sealed] = [new Uint8Array(2048), new Uint8Array(2048)];
    let counter = 0;
    measure(`${way}: seal ${length} bytes`, calls, (count) => {
      for (let i = 0; i < count; i++) {
        aead.seal(++counter, plain, 0, length, sealed, 0);
      }
    });
    measure(`${way}: open ${length} bytes`, calls, (count) => {
      for (let i = 0; i < count; i++) {
        aead.open(counter, sealed, 0, length + 16, plain);
      }
    });
  }
}
