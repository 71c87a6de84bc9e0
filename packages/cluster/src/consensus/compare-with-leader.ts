// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how a member must change its log before it can follow a leader.
 *
 * The leader names one term of its log, the term that follows it, and the position at which that next term begins:
 *
 *     leader   1───────────2──────4─────▶      "in my log term 2 is followed by term 4, at position 900"
 *     member   1───────────2────────3──▶       truncate at 900, and then adopt term 4
 *
 * If two logs contain the same term, they are equal up to the first position at which that term ends in either log.
 */
import type { LogTerm, ReadonlyLogTerms } from './log-terms.ts';
import { type NewLeadershipTerm, NULL_VALUE } from './messages.ts';

/** The entries after `position` and the terms after `leadershipTermId` are not in the leader's log. */
export interface ConflictingSuffix {
  readonly type: 'conflictingSuffix';
  readonly position: number;
  readonly leadershipTermId: number;
}

export type LogDifference =
  /** The member's log ends within the leader's current term, so there is nothing to correct. */
  | { readonly type: 'none' }
  | ConflictingSuffix
  /** The member is missing the entries from the end of its log to the end of its last term. */
  | { readonly type: 'missingEntries'; readonly stopPosition: number }
  /**
   * The log is complete up to the start of `term`, which is missing. That term ends at `stopPosition`, which is -1 if
   * it is the leader's current term.
   */
  | { readonly type: 'missingTerm'; readonly term: LogTerm; readonly stopPosition: number }
  /** The logs can't be compared, because the leader's message was meant for a member with a different log. */
  | { readonly type: 'unknown' };

const NO_DIFFERENCE: LogDifference = { type: 'none' };
const UNKNOWN: LogDifference = { type: 'unknown' };

export function compareWithLeader(
  terms: ReadonlyLogTerms,
  appendPosition: number,
  leader: NewLeadershipTerm,
): LogDifference {
  const { logLeadershipTermId, nextLeadershipTermId, nextTermBaseLogPosition } = leader;
  if (terms.lastTermId === leader.leadershipTermId) {
    return NO_DIFFERENCE;
  }
  const nextTerm = terms.next(logLeadershipTermId);
  const localTermEndPosition = nextTerm?.termBaseLogPosition ?? appendPosition;
  // The leader's message names two consecutive terms of its log. It says nothing about the member's terms outside that
  // range.
  if (terms.lastTermId >= nextLeadershipTermId || haveDifferentStarts(terms, leader)) {
    return UNKNOWN;
  }
  if (!terms.has(logLeadershipTermId)) {
    return nextTerm === undefined
      ? UNKNOWN
      : conflictingSuffix(localTermEndPosition, terms.lastUpTo(logLeadershipTermId));
  }
  if (nextTerm === undefined && nextTermBaseLogPosition === appendPosition) {
    const term = { leadershipTermId: nextLeadershipTermId, termBaseLogPosition: nextTermBaseLogPosition };
    return { type: 'missingTerm', term, stopPosition: leader.nextLogPosition };
  }
  if (nextTerm !== undefined || nextTermBaseLogPosition < appendPosition) {
    const position = Math.min(localTermEndPosition, nextTermBaseLogPosition);
    return conflictingSuffix(position, lastTermBefore(terms, logLeadershipTermId, position));
  }
  return { type: 'missingEntries', stopPosition: nextTermBaseLogPosition };
}

/** Whether the logs start at different positions. That is not a conflict, as installing a snapshot drops old terms. */
function haveDifferentStarts(
  terms: ReadonlyLogTerms,
  { logLeadershipTermId, nextTermBaseLogPosition }: NewLeadershipTerm,
): boolean {
  const first = terms.next(NULL_VALUE);
  if (logLeadershipTermId === NULL_VALUE) {
    return nextTermBaseLogPosition !== (first?.termBaseLogPosition ?? 0);
  }
  return (
    first !== undefined &&
    logLeadershipTermId < first.leadershipTermId &&
    nextTermBaseLogPosition < first.termBaseLogPosition
  );
}

function conflictingSuffix(position: number, leadershipTermId: number): LogDifference {
  return { type: 'conflictingSuffix', position, leadershipTermId };
}

/**
 * Returns the last term to keep when truncating at `position`. It steps back over terms that begin after that position,
 * because a Java leader reports terms that it does not have as empty terms.
 */
function lastTermBefore(terms: ReadonlyLogTerms, leadershipTermId: number, position: number): number {
  let last = leadershipTermId;
  while (last !== NULL_VALUE && terms.termBasePositionOf(last) > position) {
    last = terms.lastUpTo(last - 1);
  }
  return last;
}
