// SPDX-License-Identifier: Apache-2.0
/**
 * The summary that a member keeps of its log after a purge, so that a backup can tell progress from a rollback. See
 * docs/internals/recovery.md#backups.
 *
 * It needs no separate sync. Each change of the member's record stores it, and a snapshot changes that record. After a
 * crash, the replay finds the later terms again.
 */
import type { StoredNames } from '@aeron/core/internal';

/** The list must fit into one message on a channel with the smallest term buffers. */
const MAX_TERM_COUNT = 200;

/**
 * After a rollback, a term's id and position repeat. So does its time, if the wall clock is behind cluster time. But a
 * driver starts its session ids at a random number.
 */
export interface TermIdentity {
  readonly leadershipTermId: number;
  readonly logSessionId: number;
}

export interface StoredSummary {
  readonly terms: readonly TermIdentity[];
}

export const SUMMARY_NAMES: StoredNames<StoredSummary> = {
  terms: ['terms', { leadershipTermId: 'term', logSessionId: 'session' }],
};

export class LogSummary {
  #terms: readonly TermIdentity[];

  constructor(stored: StoredSummary | undefined) {
    this.#terms = stored?.terms ?? [];
  }

  /** Returns a copy that does not change. */
  copy(): StoredSummary {
    return { terms: this.#terms };
  }

  /** Call it when the first entry of a term is appended or read. */
  onTerm({ leadershipTermId, logSessionId }: TermIdentity): void {
    if (!this.#terms.some((term) => term.leadershipTermId === leadershipTermId && term.logSessionId === logSessionId)) {
      this.removeFrom(leadershipTermId);
      this.#terms = [...this.#terms, { leadershipTermId, logSessionId }].slice(-MAX_TERM_COUNT);
    }
  }

  /** Removes this term and all later ones. */
  removeFrom(leadershipTermId: number): void {
    this.#terms = this.#terms.filter((term) => term.leadershipTermId < leadershipTermId);
  }
}
