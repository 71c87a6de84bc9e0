// SPDX-License-Identifier: Apache-2.0
import { SimulatedWorld } from '../sim/simulated-world.ts';
import { NodeCryptography } from './node-cryptography.ts';

const crypto = new NodeCryptography();
const key = crypto.randomBytes(32);

it('has the fast cipher on Linux', () => {
  expect(crypto.hasFastAead || process.platform !== 'linux').toBe(true);
});

describe.each([true, false])('a cipher with isPortable=%s', (isPortable) => {
  it.each([0, 1, 15, 16, 17, 1408, 65_472])('encrypts %i bytes for the other kind, and rejects changes', (length) => {
    const [encryptor, decryptor] = [crypto.aead(key, isPortable), crypto.aead(key, !isPortable)];
    const source = Uint8Array.from(crypto.randomBytes(length + 3));
    const encrypted = new Uint8Array(length + 16 + 6);
    const decrypted = new Uint8Array(length);
    encryptor.encrypt(2 ** 30 - 1, source, 3, length, encrypted, 5);
    expect([encrypted[4], encrypted.at(-1)]).toEqual([0, 0]);
    expect(decryptor.decrypt(2 ** 30 - 2, encrypted, 5, length + 16, decrypted)).toBe(false);
    expect(decryptor.decrypt(2 ** 30 - 1, encrypted, 5, length + 15, decrypted)).toBe(false);
    expect(decryptor.decrypt(2 ** 30 - 1, encrypted, 5, length + 16, decrypted)).toBe(true);
    expect(Buffer.compare(decrypted, source.subarray(3))).toBe(0);
    encrypted[5] = (encrypted[5] as number) ^ 1;
    expect(decryptor.decrypt(2 ** 30 - 1, encrypted, 5, length + 16, decrypted)).toBe(false);
  });

  it('stays inside of its buffers, and does nothing after close', () => {
    const aead = crypto.aead(key, isPortable);
    const bytes = (length: number) => new Uint8Array(length);
    expect(() => aead.encrypt(0, bytes(100), 1, 100, bytes(200), 0)).toThrow(/out of bounds/);
    expect(() => aead.encrypt(0, bytes(100), 0, 100, bytes(115), 0)).toThrow();
    aead.close();
    aead.close();
    expect(() => aead.encrypt(0, bytes(100), 0, 100, bytes(200), 0)).toThrow(/closed/);
  });
});

it('a simulation finds a nonce that two processes use with one key', () => {
  const world = new SimulatedWorld(1);
  const encrypt = (host: string) =>
    world.platform(host).cryptography.aead(key, true).encrypt(7, key, 0, 32, new Uint8Array(48), 0);
  encrypt('a');
  expect(() => encrypt('b')).toThrow('nonce reused');
  expect(world.nonces.reusedCount).toBe(1);
});
