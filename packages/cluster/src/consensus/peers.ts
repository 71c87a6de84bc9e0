// SPDX-License-Identifier: Apache-2.0
/** What a member knows of the others. */
import { NULL_VALUE } from './messages.ts';
import type { LogEnd } from './quorum.ts';

export interface Peer {
  readonly memberId: number;
  /** End of its log as it said in this election, or undefined. */
  log: LogEnd | undefined;
  /** End of its log as it said last, in any election since this member started. */
  lastLog: LogEnd | undefined;
  /** Whether it stores a term before it reports positions in it. Members of the reference implementation don't. */
  storesTerms: boolean;
  /** Its answer to this member's candidacy. */
  vote: boolean | undefined;
  /** Position that it confirmed in the term that this member leads, or -1. Only this one counts towards the quorum. */
  confirmedPosition: number;
  /** Whether it reads the live log of this term. */
  hasJoined: boolean;
  /** Where a replay that lets it catch up goes to, or ''. */
  catchupEndpoint: string;
  catchupPosition: number;
  hasTerminated: boolean;
  lastHeardMs: number;
}

export class Peers {
  readonly all: readonly Peer[];
  readonly #byId = new Map<number, Peer>();
  /** Filled anew for each use: a busy leader counts positions all the time. */
  readonly #positions: number[] = [];

  constructor(memberIds: readonly number[]) {
    this.all = memberIds.map((memberId) => ({
      memberId,
      log: undefined,
      lastLog: undefined,
      storesTerms: true,
      vote: undefined,
      confirmedPosition: NULL_VALUE,
      hasJoined: false,
      catchupEndpoint: '',
      catchupPosition: NULL_VALUE,
      hasTerminated: false,
      lastHeardMs: Number.NEGATIVE_INFINITY,
    }));
    for (const peer of this.all) {
      this.#byId.set(peer.memberId, peer);
    }
  }

  get(memberId: number): Peer | undefined {
    return this.#byId.get(memberId);
  }

  /** Of all members, this one included. Valid until the next call. */
  confirmedPositions(ownPosition: number): number[] {
    this.#positions.length = 0;
    this.#positions.push(ownPosition);
    for (const { confirmedPosition } of this.all) {
      this.#positions.push(confirmedPosition);
    }
    return this.#positions;
  }

  /** For a new canvass: logs may have changed. */
  forgetLogs(): void {
    for (const peer of this.all) {
      peer.log = undefined;
    }
  }

  forgetVotes(): void {
    for (const peer of this.all) {
      peer.vote = undefined;
    }
  }

  /** For a new term of this member: nobody has confirmed anything in it. */
  forgetPositions(): void {
    for (const peer of this.all) {
      peer.confirmedPosition = NULL_VALUE;
      peer.hasJoined = false;
      peer.catchupEndpoint = '';
      peer.hasTerminated = false;
    }
  }
}
