// SPDX-License-Identifier: Apache-2.0
/**
 * Coalesces the commit positions for one follower (ADR 133). No answer waits for them, and each wakes the follower and
 * its services. To the consensus rules this is a network that delays or drops a message.
 */
import type { CommitPosition } from '../../consensus/messages.ts';

/** The longest time for which a position is held. */
const INTERVAL_NS = 10_000_000;
/** A longer advance, in bytes, is sent at once: entries that a follower has not applied fill its receiver window. */
const MAX_HELD_LENGTH = 4096;

export class CommitPacer {
  /** The time at which `flush` must be called; Infinity while nothing is held. */
  dueNs = Number.POSITIVE_INFINITY;
  readonly #send: (message: CommitPosition) => void;
  #held: CommitPosition | undefined;
  #sent: CommitPosition | undefined;
  #sentNs = Number.NEGATIVE_INFINITY;

  constructor(send: (message: CommitPosition) => void) {
    this.#send = send;
  }

  /** Sends the message, or holds it in place of an earlier one. */
  offer(message: CommitPosition, nowNs: number): void {
    const sent = this.#sent;
    const length = sent?.leadershipTermId === message.leadershipTermId ? message.logPosition - sent.logPosition : 0;
    this.#held = message;
    this.dueNs = this.#sentNs + INTERVAL_NS;
    if (nowNs >= this.dueNs || length <= 0 || length > MAX_HELD_LENGTH) {
      this.flush(nowNs);
    }
  }

  /** Sends what is held. */
  flush(nowNs: number): void {
    const message = this.#held;
    if (message !== undefined) {
      this.#held = undefined;
      this.dueNs = Number.POSITIVE_INFINITY;
      this.#sent = message;
      this.#sentNs = nowNs;
      this.#send(message);
    }
  }
}
