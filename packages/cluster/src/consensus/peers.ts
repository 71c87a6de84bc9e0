// SPDX-License-Identifier: Apache-2.0
/** What a member knows about the other members, whether it is the leader, a follower or in an election. */
import { assert } from '@aeron/core/internal';
import type { LogEnd } from './quorum.ts';

export class Peer {
  readonly memberId: number;
  /** End of the peer's log, as reported in this election. */
  log: LogEnd | undefined;
  /** The end of the peer's log, as the peer last reported it in any election since this member started. */
  lastLog: LogEnd | undefined;
  /** Whether the peer is known to run Java Aeron. See consensus/java-peers.ts. */
  isJava = false;
  /** The peer's response to this member's vote request. */
  vote: boolean | undefined;
  lastContactMs = Number.NEGATIVE_INFINITY;

  constructor(memberId: number) {
    this.memberId = memberId;
  }
}

export class Peers {
  all: readonly Peer[] = [];
  voters: readonly Peer[] = [];
  #byId: ReadonlyMap<number, Peer> = new Map();

  /** Replaces the list of peers. Members that stay in the list keep their `Peer` objects. */
  update(memberIds: readonly number[], voterIds: readonly number[]): void {
    this.all = memberIds.map((memberId) => this.#byId.get(memberId) ?? new Peer(memberId));
    this.voters = this.all.filter(({ memberId }) => voterIds.includes(memberId));
    this.#byId = new Map(this.all.map((peer) => [peer.memberId, peer]));
  }

  get hasJava(): boolean {
    return this.all.some(({ isJava }) => isJava);
  }

  get(memberId: number): Peer {
    const peer = this.#byId.get(memberId);
    assert(peer !== undefined, 'unknown sender: the adapter must forward only messages from other members');
    return peer;
  }

  countVotersSeenAfter(timeMs: number): number {
    return this.voters.reduce((count, { lastContactMs }) => count + (lastContactMs > timeMs ? 1 : 0), 0);
  }

  /** Clears each peer's log end and vote before a new canvass, because both may be out of date. */
  resetElection(): void {
    for (const peer of this.all) {
      peer.log = undefined;
      peer.vote = undefined;
    }
  }
}
