// SPDX-License-Identifier: Apache-2.0
/**
 * A list of the log's recent terms, which survives a purge of the log. A backup uses it to detect whether the log has
 * grown or was rolled back. See docs/internals/recovery.md#backups.
 *
 * The summary needs no separate sync. It is stored with each change of the member's record, and a snapshot changes that
 * record. After a crash, the replay finds the later terms again.
 */
import type { StoredNames } from '@aeron/core/internal';

/** Limits the list of terms, so that it fits into one message even with the minimum term buffer length. */
const MAX_TERM_COUNT = 200;

/** After a rollback, a term's id, position and time can repeat, but its random session id differs. */
export interface TermIdentity {
  readonly leadershipTermId: number;
  readonly logSessionId: number;
}

export interface StoredSummary {
  readonly terms: readonly TermIdentity[];
}

export const SUMMARY_FIELD_NAMES: StoredNames<StoredSummary> = {
  terms: ['terms', { leadershipTermId: 'term', logSessionId: 'session' }],
};

export class LogSummary {
  #terms: readonly TermIdentity[];

  constructor(stored: StoredSummary | undefined) {
    this.#terms = stored?.terms ?? [];
  }

  /** Returns an immutable copy. */
  copy(): StoredSummary {
    return { terms: this.#terms };
  }

  /** Must be called when the first entry of a term is appended or read. */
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
