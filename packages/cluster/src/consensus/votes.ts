// SPDX-License-Identifier: Apache-2.0
/** The terms in which a member has voted, and what those votes promise. None of the terms ever falls. */
import { assert } from '@aeron/core/internal';
import type { Effect } from './effects.ts';
import { NULL_VALUE } from './messages.ts';

export class Votes {
  readonly #effects: Effect[];
  #termId: number;
  #memberId = NULL_VALUE;
  #promisedTermId: number;
  #latestTermId: number;

  /** The disk does not say who got the last vote, so after a start it counts as a promise. */
  constructor(termId: number, effects: Effect[]) {
    this.#effects = effects;
    this.#termId = termId;
    this.#promisedTermId = termId;
    this.#latestTermId = termId;
  }

  /** Last term in which this member voted or campaigned. It is on disk. */
  get termId(): number {
    return this.#termId;
  }

  /** The member that got that vote; -1 after a restart. */
  get memberId(): number {
    return this.#memberId;
  }

  /** The member follows no leader of an earlier term. */
  get promisedTermId(): number {
    return this.#promisedTermId;
  }

  /** Latest term that anybody has mentioned. */
  get latestTermId(): number {
    return this.#latestTermId;
  }

  observe(termId: number): void {
    this.#latestTermId = Math.max(this.#latestTermId, termId);
  }

  /** Stores the vote before any later effect. A vote that is not on disk could be given twice. */
  cast(candidateTermId: number, candidateMemberId: number, logPosition: number): void {
    assert(candidateTermId > this.#termId, `second vote in a term: candidateTermId=${candidateTermId}`);
    this.#termId = candidateTermId;
    this.#memberId = candidateMemberId;
    this.observe(candidateTermId);
    this.#effects.push({ type: 'storeCandidateTerm', candidateTermId, logPosition });
  }

  /**
   * Makes the last vote binding, because it may have elected a leader. Only a vote for its own lost candidacy is not
   * binding.
   */
  promise(): void {
    this.#promisedTermId = this.#termId;
  }
}
