// SPDX-License-Identifier: Apache-2.0
/** The digests that the members have of one service at one position. */
import { confirms, disputeOf, type ServiceDigest } from './service-digest.ts';

export interface MemberDigest extends ServiceDigest {
  readonly memberId: number;
  readonly isRebuilding: boolean;
}

export class Comparison {
  readonly own: MemberDigest;
  readonly others: MemberDigest[] = [];
  /** Members that have not answered. */
  readonly awaited: Set<number>;
  /** Whether a member has answered with nothing that speaks for or against this one. */
  hasAbstention = false;
  isDisputed = false;
  /** When to ask the awaited members. */
  dueNs = Number.NEGATIVE_INFINITY;
  #missingConfirmations: number;

  constructor(own: MemberDigest, peerIds: readonly number[], quorum: number) {
    this.own = own;
    this.awaited = new Set(peerIds);
    this.#missingConfirmations = quorum - 1;
  }

  /** Whether this member is part of a majority. */
  get isConfirmed(): boolean {
    return this.#missingConfirmations <= 0;
  }

  get isDecided(): boolean {
    return this.isConfirmed || this.awaited.size === 0;
  }

  /** @param other undefined if the member has no digest. @returns false for a repetition, and for a stranger. */
  add(memberId: number, other: MemberDigest | undefined): boolean {
    if (!this.awaited.delete(memberId)) {
      return false;
    }
    if (other?.startPosition !== this.own.startPosition) {
      this.hasAbstention = true;
      return true;
    }
    this.others.push(other);
    if (confirms(other, this.own)) {
      this.#missingConfirmations--;
    } else if (disputeOf(other, this.own) === undefined) {
      this.hasAbstention = true;
    } else {
      this.isDisputed = true;
    }
    return true;
  }
}
