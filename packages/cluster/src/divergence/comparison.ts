// SPDX-License-Identifier: Apache-2.0
/** The digests that the voters have of one service at one position. */
import type { Voters } from '../consensus/configuration.ts';
import { confirms, disputeOf, type ServiceDigest } from './service-digest.ts';

export interface MemberDigest extends ServiceDigest {
  readonly memberId: number;
  readonly isRebuilding: boolean;
}

export class Comparison {
  readonly own: MemberDigest;
  others: readonly MemberDigest[] = [];
  /** Members that have not answered. */
  readonly awaited = new Set<number>();
  /** Whether a member has answered without a digest that confirms or contradicts this one. */
  hasAbstention = false;
  isDisputed = false;
  /** Whether a majority of the voters has the same digest. */
  isConfirmed = false;
  /** The time at which to ask the awaited members. */
  dueNs = Number.NEGATIVE_INFINITY;
  readonly #answeredIds = new Set<number>();
  #voters!: Voters;

  constructor(own: MemberDigest, voters: Voters) {
    this.own = own;
    this.setVoters(voters);
  }

  /** A comparison must not wait for a member that was removed. */
  setVoters(voters: Voters): void {
    this.#voters = voters;
    this.others = this.others.filter(({ memberId }) => voters.otherIds.includes(memberId));
    this.awaited.clear();
    for (const memberId of voters.otherIds.filter((id) => !this.#answeredIds.has(id))) {
      this.awaited.add(memberId);
    }
    this.#count();
  }

  get isDecided(): boolean {
    return this.isConfirmed || this.awaited.size === 0;
  }

  /** Whether all members have a digest here. */
  get isComplete(): boolean {
    return this.others.length === this.#voters.otherIds.length;
  }

  /**
   * A later digest of a member replaces its earlier one: it has applied the log again.
   *
   * @param other undefined if the member has no digest.
   * @returns false unless the member is a voter.
   */
  add(memberId: number, other: MemberDigest | undefined): boolean {
    if (!this.#voters.otherIds.includes(memberId)) {
      return false;
    }
    this.awaited.delete(memberId);
    this.#answeredIds.add(memberId);
    if (other?.startPosition === this.own.startPosition) {
      this.others = [...this.others.filter((each) => each.memberId !== memberId), other];
    }
    this.#count();
    return true;
  }

  #count(): void {
    const confirmationCount = this.others.filter((each) => confirms(each, this.own)).length;
    const disputeCount = this.others.filter((each) => disputeOf(each, this.own) !== undefined).length;
    this.isConfirmed = confirmationCount + (this.#voters.includesSelf ? 1 : 0) >= this.#voters.quorum;
    this.isDisputed = disputeCount > 0;
    this.hasAbstention = confirmationCount + disputeCount + this.awaited.size < this.#voters.otherIds.length;
  }
}
