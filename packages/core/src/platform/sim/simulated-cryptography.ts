// SPDX-License-Identifier: Apache-2.0
/** Real cryptography with seeded random bytes. It records the nonces of all simulated processes to detect reuse. */

import { NodeCryptography } from '../node/node-cryptography.ts';
import { encrypt } from '../node/portable-aead.ts';
import type { Aead } from '../platform.ts';
import type { SeededRandom } from './seeded-random.ts';

/** Detects a nonce that is used twice with one key, by checking that each key's nonce counter always increases. */
export class UsedNonces {
  usedCount = 0;
  /** The number of reused nonces. `use` also throws on each reuse, but an agent may catch that error. */
  reusedCount = 0;
  readonly #lastCounters = new Map<string, number>();

  use(keyText: string, counter: number): void {
    this.usedCount++;
    if (counter <= (this.#lastCounters.get(keyText) ?? -1)) {
      this.reusedCount++;
      throw new Error(`nonce reused with the same key: counter=${counter}`);
    }
    this.#lastCounters.set(keyText, counter);
  }
}

export class SimulatedCryptography extends NodeCryptography {
  readonly #random: SeededRandom;
  readonly #nonces: UsedNonces;

  constructor(random: SeededRandom, nonces: UsedNonces) {
    super();
    this.#random = random;
    this.#nonces = nonces;
  }

  override readonly encrypt: typeof encrypt = (key, counter, associated, plain) => {
    this.#nonces.use(key.join(), counter);
    return encrypt(key, counter, associated, plain);
  };

  override randomBytes(length: number): Uint8Array {
    return Uint8Array.from({ length }, () => this.#random.nextInt32());
  }

  override aead(key: Uint8Array, isPortable: boolean): Aead {
    const aead = super.aead(key, isPortable);
    const keyText = key.join();
    return {
      encrypt: (counter, source, offset, length, target, at) => {
        this.#nonces.use(keyText, counter);
        aead.encrypt(counter, source, offset, length, target, at);
      },
      decrypt: (counter, source, offset, length, target) => aead.decrypt(counter, source, offset, length, target),
      close: () => aead.close(),
    };
  }
}
