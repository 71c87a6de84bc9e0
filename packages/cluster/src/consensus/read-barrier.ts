// SPDX-License-Identifier: Apache-2.0
/**
 * Raft's ReadIndex, for one term of a leader. A read may be answered when a quorum has acknowledged a heartbeat that
 * was sent after the read arrived. Then no later leader existed at its arrival, so no write is missing. Clocks play no
 * part.
 */
import { quorumPosition } from './quorum.ts';

export class ReadBarrier {
  /** Last round that each follower has acknowledged. */
  readonly #acknowledged: Map<number, number>;
  #sentRound = 0;
  #confirmedRound = 0;

  constructor(followerIds: readonly number[]) {
    this.#acknowledged = new Map(followerIds.map((memberId) => [memberId, 0]));
  }

  /** The round that a read must wait for if it arrives now. */
  get nextRound(): number {
    return this.#sentRound + 1;
  }

  /** Whether the last heartbeat still lacks a quorum. */
  get isInFlight(): boolean {
    return this.#confirmedRound < this.#sentRound;
  }

  isConfirmed(round: number): boolean {
    return round <= this.#confirmedRound;
  }

  /** @returns the number for a new heartbeat. */
  beginRound(): number {
    this.#sentRound++;
    this.#count();
    return this.#sentRound;
  }

  /** Ignores strangers, and rounds that were never sent. */
  onAcknowledged(memberId: number, round: number): void {
    const last = this.#acknowledged.get(memberId);
    if (last !== undefined && round > last && round <= this.#sentRound) {
      this.#acknowledged.set(memberId, round);
      this.#count();
    }
  }

  #count(): void {
    this.#confirmedRound = quorumPosition([this.#sentRound, ...this.#acknowledged.values()]);
  }
}
