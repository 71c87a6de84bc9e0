// SPDX-License-Identifier: Apache-2.0
/**
 * Carries the members' messages: with delay, so that they overtake each other, and with loss and duplicates while there
 * are faults.
 */
import type { MemberMessage } from '@aeron/cluster/consensus/messages';
import type { SeededRandom } from '@aeron/core/internal-testing';

interface MessageInFlight {
  readonly from: number;
  readonly to: number;
  readonly message: MemberMessage;
  readonly arrivalMs: number;
}

export class MessageNetwork {
  lossRate = 0;
  duplicateRate = 0;
  delayMaxMs = 1;
  /** Copies of messages that may turn up much later. */
  staleMaxMs = 0;
  readonly #random: SeededRandom;
  /** By sender and receiver. */
  readonly #cutLinks = new Set<number>();
  #inFlight: MessageInFlight[] = [];

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  /** One direction. */
  cut(from: number, to: number): void {
    this.#cutLinks.add(link(from, to));
  }

  /** Drops what is on its way from or to a member. */
  drain(memberId: number): void {
    this.#inFlight = this.#inFlight.filter(({ from, to }) => from !== memberId && to !== memberId);
  }

  heal(): void {
    this.#cutLinks.clear();
  }

  isConnected(from: number, to: number): boolean {
    return this.#cutLinks.size === 0 || !this.#cutLinks.has(link(from, to));
  }

  send(nowMs: number, from: number, to: number, message: MemberMessage): void {
    const random = this.#random;
    if (!this.isConnected(from, to) || random.chance(this.lossRate)) {
      return;
    }
    const arrivalMs = nowMs + random.nextInt(this.delayMaxMs + 1);
    this.#inFlight.push({ from, to, message, arrivalMs });
    if (random.chance(this.duplicateRate)) {
      this.#inFlight.push({ from, to, message, arrivalMs: arrivalMs + random.nextInt(this.staleMaxMs + 1) });
    }
  }

  deliver(nowMs: number, receive: (to: number, message: MemberMessage) => void): void {
    const inFlight = this.#inFlight;
    if (inFlight.length === 0) {
      return;
    }
    // What is sent meanwhile arrives in a later step.
    this.#inFlight = [];
    for (const flight of inFlight) {
      if (flight.arrivalMs <= nowMs) {
        receive(flight.to, flight.message);
      } else {
        this.#inFlight.push(flight);
      }
    }
  }
}

function link(from: number, to: number): number {
  return 100 * from + to;
}
