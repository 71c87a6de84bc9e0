// SPDX-License-Identifier: Apache-2.0
/**
 * Mutated handshakes and encrypted datagrams at both ends of a session that is made repeatedly. Half of the handshakes
 * get a valid mac1, as from an attacker who knows the public keys. A trusted key also sends random payloads.
 */

import type { SeededRandom } from '@aeron/core/internal-testing';
import { HANDSHAKE_TIMEOUT_MS, MAX_SESSIONS_PER_LINK } from '@aeron/driver/security/limits';
import { type CapturedDatagram, type SecureEndpoint, SecureFixture } from '@aeron/driver/testing/security-harness';
import { expectThat } from '../model/expect.ts';

const PER_STEP = 10;
const STEP_MS = 10;
const RESTART_STEPS = 8;

export function fuzzHandshake(seed: number, count: number): void {
  const fixture = new SecureFixture(seed);
  const { random } = fixture.world;
  const [keyA, keyB] = [fixture.key('a'), fixture.key('b')];
  const b = fixture.open('b', [keyB, keyA]);
  let a = fixture.open('a', [keyA, keyB]);
  const real: CapturedDatagram[] = [];
  const attack = (datagram: CapturedDatagram): void => {
    const receiver = datagram.target.address === b.address.address ? b : a;
    const content = mutated(datagram.content, random);
    fixture.tap.inject({ ...datagram, content: random.chance(0.5) ? receiver.withValidMac(content) : content });
  };
  // The forgeries arrive before the real datagram, while its receiver waits for it.
  fixture.tap.onDatagram = (datagram) => {
    if (real.push(datagram) > 50) {
      real.shift();
    }
    attack(datagram);
    return 'pass';
  };
  let sentCount = 0;
  const send = (): void => a.send(`message ${sentCount++}`, b.address);
  for (let step = 0; step * PER_STEP < count; step++) {
    if (step % RESTART_STEPS === RESTART_STEPS - 1) {
      expectNothing(a);
      fixture.kill(a);
      a = fixture.open('a', [keyA, keyB]);
      fixture.tap.inject({ content: a.initiationFor(b, random), source: a.address, target: b.address });
    }
    send();
    for (let i = 0; i < PER_STEP; i++) {
      attack(random.pick(real));
    }
    fixture.elapse(STEP_MS, undefined, STEP_MS / 2);
  }
  fixture.tap.onDatagram = () => 'pass';
  fixture.elapse(4000, send, 100);
  expectNothing(a);
  expectThat(b.received.at(-1) === `message ${sentCount - 1}`, () => `no session at the end: errors=${b.errors}`);
  const isGenuine = b.received.every((text) => /^message \d+$/.test(text));
  expectThat(isGenuine && new Set(b.received).size === b.received.length, () => 'a forged datagram was delivered');
  // A response that was never confirmed has a session too, until it times out.
  fixture.elapse(HANDSHAKE_TIMEOUT_MS, send, 100);
  expectThat(b.sessionCount <= MAX_SESSIONS_PER_LINK, () => `sessions remain: count=${b.sessionCount}`);
  expectThat(b.counts.forged > 0 && fixture.world.nonces.reusedCount === 0, () => JSON.stringify(b.counts));
}

function expectNothing({ received }: SecureEndpoint): void {
  expectThat(received.length === 0, () => `a forged datagram was delivered: ${received}`);
}

function mutated(content: Uint8Array, random: SeededRandom): Uint8Array {
  const length = random.chance(0.8) ? content.length : random.pick([0, 7, 8, 31, 32, 56, 80, 168, random.nextInt(300)]);
  const bytes = new Uint8Array(length);
  bytes.set(content.subarray(0, length));
  const at = random.nextInt(Math.max(1, length));
  switch (random.nextInt(4)) {
    case 0:
      return bytes.fill(random.pick([0, 0xff]), random.pick([8, at]), random.pick([40, at + 8]));
    case 1:
      return bytes.fill(random.nextInt(6), 5, 6); // the kind
    default:
      return bytes.fill((bytes[at] ?? 0) ^ (1 << random.nextInt(8)), at, at + 1);
  }
}
