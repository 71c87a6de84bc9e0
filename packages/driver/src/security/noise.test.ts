// SPDX-License-Identifier: Apache-2.0
import { type Cryptography, nodePlatform } from '@aeron/core/internal';
import { initiate, readInitiation } from './noise.ts';
import { encodeString } from './wire.ts';

/** The results that github.com/flynn/noise v1.1.0 publishes for Noise_IK_25519_AESGCM_SHA256 with the inputs below. */
const VECTOR = [
  '358072d6365880d1aeea329adf9121383851ed21a28e3b75e965d0d2cd16625419d6fab175300a577115c701c41ed681373f0432f81d3bf8676bd05216cd1919e61b75ccef0c0cf0b216fcdf371d0859e6d8177aa9777fe9b8435bb6f8202c3acd9051a9aee0a63e76f6',
  '64b101b1d0be5a8704bd078f9895001fc03e8e9f9522f188dd128d9846d4846658a7bb8caac5097833909e90778571d34ce0e5b6ea4c3a76f102',
  '80a75e75c8e8d2e9c2a6c7bc6e550c4997d6d2b45429a530821c4aa5d36f27',
  'b8475410da62a98493d33a1e669f8f56dd8f61d449b53bd375299c3435424a',
];
const PROLOGUE = encodeString('notsecret');

const { cryptography } = nodePlatform();
const counting = (first: number): Uint8Array => Uint8Array.from({ length: 32 }, (_, i) => first + i);
const withEphemeral = (first: number): Cryptography =>
  Object.assign(Object.create(cryptography), { randomBytes: () => counting(first) });
const initiatorKey = cryptography.keyPair(counting(0));
const responderKey = cryptography.keyPair(counting(1));

function handshake() {
  const first = initiate(
    withEphemeral(0x20),
    initiatorKey,
    responderKey.publicKey,
    PROLOGUE,
    encodeString('test_msg_0'),
  );
  const read = first && readInitiation(withEphemeral(0x41), responderKey, PROLOGUE, first.message);
  const second = read?.respond(encodeString('test_msg_1'));
  if (first === undefined || read === undefined || second === undefined) {
    throw new Error('the handshake has failed');
  }
  return { first, read, second };
}

function flipped(message: Uint8Array, index: number): Uint8Array {
  return message.map((byte, i) => (i === index ? byte ^ 1 : byte));
}

it.each([true, false])('gives the published bytes: isPortable=%s', (isPortable) => {
  const { first, read, second } = handshake();
  const result = first.readResponse(second.message);
  const encrypt = (key: Uint8Array, text: string): Uint8Array => {
    const encrypted = new Uint8Array(text.length + 16);
    cryptography.aead(key, isPortable).encrypt(0, encodeString(text), 0, text.length, encrypted, 0);
    return encrypted;
  };
  const data = [encrypt(second.keys.receive, 'yellowsubmarine'), encrypt(second.keys.send, 'submarineyellow')];
  expect([first.message, second.message, ...data].map((bytes) => bytes.toHex())).toEqual(VECTOR);
  expect([read.remoteKey, read.payload].map((bytes) => bytes.toHex())).toEqual(
    [initiatorKey.publicKey, encodeString('test_msg_0')].map((bytes) => bytes.toHex()),
  );
  expect(result?.keys).toEqual({ send: second.keys.receive, receive: second.keys.send });
});

it('rejects a change of any byte, and then still accepts the real response', () => {
  const { first, second } = handshake();
  for (let i = 0; i < first.message.length; i++) {
    expect(readInitiation(cryptography, responderKey, PROLOGUE, flipped(first.message, i))).toBeUndefined();
  }
  for (let i = 0; i < second.message.length; i++) {
    expect(first.readResponse(flipped(second.message, i))).toBeUndefined();
  }
  expect(readInitiation(cryptography, responderKey, encodeString('another'), first.message)).toBeUndefined();
  expect(first.readResponse(second.message)).toBeDefined();
});

it('rejects points of low order', () => {
  for (const point of [new Uint8Array(32), Uint8Array.from({ length: 32 }, (_, i) => Number(i === 0))]) {
    expect(initiate(cryptography, initiatorKey, point, PROLOGUE, new Uint8Array(0))).toBeUndefined();
  }
});
