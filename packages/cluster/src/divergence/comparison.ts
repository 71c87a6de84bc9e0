// SPDX-License-Identifier: Apache-2.0
/** The digests that the members have of one service at one position. */
import { confirms, disputeOf, type ServiceDigest } from './service-digest.ts';

export interface MemberDigest extends ServiceDigest {
  readonly memberId: number;
  readonly isRebuilding: boolean;
}

export class Comparison {
  readonly own: MemberDigest;
  others: readonly MemberDigest[] = [];
  /** Members that have not answered. */
  readonly awaited: Set<number>;
  /** Whether a member has answered without a digest that confirms or contradicts this one. */
  hasAbstention = false;
  isDisputed = false;
  /** Whether this member is part of a majority. */
  isConfirmed: boolean;
  /** The time at which to ask the awaited members. */
  dueNs = Number.NEGATIVE_INFINITY;
  readonly #peerIds: readonly number[];
  readonly #quorum: number;

  constructor(own: MemberDigest, peerIds: readonly number[], quorum: number) {
    this.own = own;
    this.awaited = new Set(peerIds);
    this.isConfirmed = quorum === 1;
    this.#peerIds = peerIds;
    this.#quorum = quorum;
  }

  get isDecided(): boolean {
    return this.isConfirmed || this.awaited.size === 0;
  }

  /** Whether all members have a digest here. */
  get isComplete(): boolean {
    return this.others.length === this.#peerIds.length;
  }

  /**
   * A later digest of a member replaces its earlier one: it has applied the log again.
   *
   * @param other undefined if the member has no digest.
   * @returns false for a stranger.
   */
  add(memberId: number, other: MemberDigest | undefined): boolean {
    if (!this.#peerIds.includes(memberId)) {
      return false;
    }
    this.awaited.delete(memberId);
    if (other?.startPosition === this.own.startPosition) {
      this.others = [...this.others.filter((each) => each.memberId !== memberId), other];
    }
    const confirmationCount = this.others.filter((each) => confirms(each, this.own)).length;
    const disputeCount = this.others.filter((each) => disputeOf(each, this.own) !== undefined).length;
    this.isConfirmed = confirmationCount + 1 >= this.#quorum;
    this.isDisputed = disputeCount > 0;
    this.hasAbstention = confirmationCount + disputeCount + this.awaited.size < this.#peerIds.length;
    return true;
  }
}
