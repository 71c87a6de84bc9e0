// SPDX-License-Identifier: Apache-2.0
/**
 * An attacker without a key on a simulated network. For some of the datagrams that it sees, it sends one of its own.
 */
import type { SeededRandom, SimulatedWorld } from '@aeron/core/internal-testing';
import { type CapturedDatagram, Wiretap } from '@aeron/driver/testing/security-harness';
import { expectThat } from './model/expect.ts';

const ATTACK_RATE = 0.05;
const KEPT = 2000;
/** Byte 4 of each datagram of transport security. */
const MARK = 0xae;

type Attack = (datagram: CapturedDatagram, earlier: CapturedDatagram, random: SeededRandom) => CapturedDatagram;

const ATTACKS: readonly Attack[] = [
  (_, earlier) => earlier,
  (datagram, earlier) => ({ ...datagram, content: earlier.content }),
  (datagram, earlier) => ({ ...datagram, target: earlier.target }),
  ({ content, source, target }) => ({ content, source: target, target: source }),
  (datagram, _, random) => ({
    ...datagram,
    content: datagram.content.slice(0, random.nextInt(datagram.content.length)),
  }),
  (datagram, _, random) => {
    const at = random.nextInt(datagram.content.length);
    return { ...datagram, content: datagram.content.map((byte, i) => (i === at ? byte ^ 0x10 : byte)) };
  },
  (datagram) => ({ ...datagram, content: new Uint8Array(32) }),
];

/** What drivers may log because of the attacker, and because peers are down. */
export const ATTACK_REPORTS =
  /a peer is sending unencrypted datagrams|sent to a different address|is not responding to handshakes|handshakes of a peer are older|a peer is not allowed to use the channel|are all for other keys/;

export class Attacker {
  attackCount = 0;
  readonly #world: SimulatedWorld;
  #plainCount = 0;

  constructor(world: SimulatedWorld) {
    const random = world.random.fork();
    const tap = new Wiretap(world);
    this.#world = world;
    tap.onDatagram = (datagram) => {
      this.#plainCount += Number(datagram.content[4] !== MARK);
      if (tap.seen.length > KEPT) {
        tap.seen[random.nextInt(KEPT)] = tap.seen.pop() as CapturedDatagram;
      }
      if (random.chance(ATTACK_RATE)) {
        this.attackCount++;
        tap.inject(random.pick(ATTACKS)(datagram, random.pick(tap.seen), random));
      }
      return 'pass';
    };
  }

  /** Call it at the end of a run. */
  check(): void {
    const { usedCount, reusedCount } = this.#world.nonces;
    expectThat(reusedCount === 0, () => `nonces were used twice: count=${reusedCount} of ${usedCount}`);
    expectThat(this.#plainCount === 0, () => `datagrams were sent without security: count=${this.#plainCount}`);
  }
}
