// SPDX-License-Identifier: Apache-2.0
/**
 * The terms and positions of a member's log. Only `close` shortens it.
 *
 *     commitPosition ≤ quorumPosition ≤ appendPosition
 */

import { assert } from '@aeron/core/internal';
import type { ConflictingSuffix } from './compare-with-leader.ts';
import type { Configuration } from './configuration.ts';
import type { Effect } from './effects.ts';
import { type LogTerm, LogTerms, type ReadonlyLogTerms } from './log-terms.ts';
import type { RecoveredState } from './member-setup.ts';
import { NULL_VALUE } from './messages.ts';
import type { LogEnd } from './quorum.ts';

/** Its owner holds it as `Readonly`, so only these methods change it. */
export class LogState {
  readonly terms: ReadonlyLogTerms;
  /** The position up to which the log is recorded. */
  appendPosition: number;
  /** The member knows that its log is committed up to here. Never falls. */
  quorumPosition: number;
  /** The module has applied the log up to here, and the services may. Never falls. */
  commitPosition: number;
  /** A `closeLog` is running, so the end of the log is not known. */
  isClosing = false;
  readonly #effects: Effect[];
  readonly #terms: LogTerms;

  constructor({ appendPosition, commitPosition, quorumPosition = 0, terms }: RecoveredState, effects: Effect[]) {
    this.#effects = effects;
    this.terms = this.#terms = new LogTerms(terms);
    this.appendPosition = appendPosition;
    this.quorumPosition = Math.max(commitPosition, quorumPosition);
    this.commitPosition = commitPosition;
  }

  get end(): LogEnd {
    return { logLeadershipTermId: this.#terms.lastTermId, logPosition: this.appendPosition };
  }

  /** @returns whether the log has grown. */
  recordTo(position: number): boolean {
    const hasGrown = position > this.appendPosition;
    this.appendPosition = Math.max(this.appendPosition, position);
    return hasGrown;
  }

  /** A quorum has the leader's log up to `position`. This log must be a prefix of that one. */
  confirmTo(position: number): void {
    this.quorumPosition = Math.max(this.quorumPosition, Math.min(position, this.appendPosition));
  }

  commitTo(position: number): void {
    this.commitPosition = Math.max(this.commitPosition, position);
  }

  /** Stores the term before any later effect. */
  storeTerm(term: LogTerm, configuration?: Configuration): void {
    assert(term.termBaseLogPosition === this.appendPosition, 'a term must begin at the end of the log');
    this.#terms.add(term);
    this.#effects.push({ type: 'storeTerm', ...term, ...(configuration && { configuration }) });
  }

  close(suffix?: ConflictingSuffix): void {
    if (suffix !== undefined) {
      assert(suffix.position >= this.quorumPosition, `committed entries must stay: position=${suffix.position}`);
      this.#terms.removeAfter(suffix.leadershipTermId);
      this.appendPosition = suffix.position;
    }
    this.isClosing = true;
    this.#effects.push({
      type: 'closeLog',
      commitPosition: this.commitPosition,
      truncatePosition: suffix?.position ?? NULL_VALUE,
      truncateTermId: suffix?.leadershipTermId ?? NULL_VALUE,
    });
  }

  onClosed(appendPosition: number): void {
    assert(
      appendPosition >= this.appendPosition,
      `the archive has lost recorded entries: stopPosition=${appendPosition} recorded=${this.appendPosition}`,
    );
    this.isClosing = false;
    this.appendPosition = appendPosition;
  }
}
