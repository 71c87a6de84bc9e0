// SPDX-License-Identifier: Apache-2.0
/**
 * What a member remembers about its log after a purge, so that a backup can tell progress from a rollback. See
 * docs/internals/recovery.md#backups.
 *
 * It needs no sync of its own. Each change of the member's record stores it, and a snapshot changes that record. After
 * a crash, the replay finds the later terms again.
 */
import type { StoredNames } from '@aeron/core/internal';

/** Both lists must fit into one message on a channel with the shortest term buffers. */
const MAX_TERM_COUNT = 200;
const MAX_RANGE_COUNT = 16;

/**
 * After a rollback, a term's id and position repeat. So does its time, if the wall clock is behind cluster time. But
 * a driver begins its session ids at a random number.
 */
export interface TermIdentity {
  readonly leadershipTermId: number;
  readonly logSessionId: number;
}

/** Commit positions between which a leader has answered no backup. */
interface UnqueriedRange {
  readonly leadershipTermId: number;
  readonly startPosition: number;
  endPosition: number;
}

export interface StoredSummary {
  readonly terms: readonly TermIdentity[];
  readonly unqueriedRanges: readonly UnqueriedRange[];
}

export const SUMMARY_NAMES: StoredNames<StoredSummary> = {
  terms: ['terms', { leadershipTermId: 'term', logSessionId: 'session' }],
  unqueriedRanges: ['unqueriedRanges', { leadershipTermId: 'term', startPosition: 'start', endPosition: 'end' }],
};

export class LogSummary {
  #terms: readonly TermIdentity[];
  #ranges: readonly UnqueriedRange[];
  /** The last of `#ranges`, while it grows. */
  #openRange: UnqueriedRange | undefined;

  constructor(stored: StoredSummary | undefined) {
    this.#terms = stored?.terms ?? [];
    this.#ranges = stored?.unqueriedRanges ?? [];
  }

  /** Returns a copy that does not change. */
  copy(): StoredSummary {
    return { terms: this.#terms, unqueriedRanges: this.#ranges.map((range) => ({ ...range })) };
  }

  /** Call it when the first entry of a term is appended or read. */
  onTerm({ leadershipTermId, logSessionId }: TermIdentity): void {
    if (!this.#terms.some((term) => term.leadershipTermId === leadershipTermId && term.logSessionId === logSessionId)) {
      this.forgetFrom(leadershipTermId);
      this.#terms = [...this.#terms, { leadershipTermId, logSessionId }].slice(-MAX_TERM_COUNT);
    }
  }

  /** Call it regularly while the member leads. */
  onLeading(leadershipTermId: number, commitPosition: number): void {
    if (this.#openRange?.leadershipTermId !== leadershipTermId) {
      this.#openRange = { leadershipTermId, startPosition: commitPosition, endPosition: commitPosition };
      const earlier = this.#ranges.filter(({ startPosition, endPosition }) => startPosition < endPosition);
      this.#ranges = [...earlier, this.#openRange].slice(-MAX_RANGE_COUNT);
    }
    this.#openRange.endPosition = commitPosition;
  }

  /** Call it before the member tells a backup its commit position. */
  onBackupQuery(): void {
    this.#openRange = undefined;
  }

  /** Forgets this term and all later ones. */
  forgetFrom(leadershipTermId: number): void {
    this.#terms = this.#terms.filter((term) => term.leadershipTermId < leadershipTermId);
    this.#ranges = this.#ranges.filter((range) => range.leadershipTermId < leadershipTermId);
    this.#openRange = undefined;
  }
}
