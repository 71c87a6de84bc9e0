// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how a member must change its log before it can follow a leader.
 *
 * The leader names a term of its log, and which one follows it where:
 *
 *     leader   1───────────2──────4─────▶      "in my log term 2 is followed by term 4, at position 900"
 *     member   1───────────2────────3──▶       cut at 900, and then take over term 4
 *
 * Two logs that have a term in common are equal up to where it ends in one of them.
 */
import type { LogTerm, ReadonlyLogTerms } from './log-terms.ts';
import { type NewLeadershipTerm, NULL_VALUE } from './messages.ts';

/** Entries after `position` are not in the leader's log, nor are the terms after `leadershipTermId`. */
export interface ConflictingSuffix {
  readonly type: 'conflictingSuffix';
  readonly position: number;
  readonly leadershipTermId: number;
}

export type LogDifference =
  /** The log ends within the leader's own term: there is nothing to correct. */
  | { readonly type: 'none' }
  | ConflictingSuffix
  /** The rest of the last term is missing. */
  | { readonly type: 'missingEntries'; readonly stopPosition: number }
  /** The log is complete up to the next term, which ends at `stopPosition`, or at -1 if it is the leader's own. */
  | { readonly type: 'missingTerm'; readonly term: LogTerm; readonly stopPosition: number }
  /** The message doesn't say: it was meant for a member with another log. */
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
  const later = terms.next(logLeadershipTermId);
  const commonEnd = later?.termBaseLogPosition ?? appendPosition;
  // The message shows only that the leader lacks the terms between the two that it names.
  if (terms.lastTermId >= nextLeadershipTermId || beginAtDifferentPoints(terms, leader)) {
    return UNKNOWN;
  }
  if (!terms.has(logLeadershipTermId)) {
    return later === undefined ? UNKNOWN : conflictingSuffix(commonEnd, terms.lastUpTo(logLeadershipTermId));
  }
  if (later === undefined && nextTermBaseLogPosition === appendPosition) {
    const term = { leadershipTermId: nextLeadershipTermId, termBaseLogPosition: nextTermBaseLogPosition };
    return { type: 'missingTerm', term, stopPosition: leader.nextLogPosition };
  }
  if (later !== undefined || nextTermBaseLogPosition < appendPosition) {
    const position = Math.min(commonEnd, nextTermBaseLogPosition);
    return conflictingSuffix(position, lastTermBefore(terms, logLeadershipTermId, position));
  }
  return { type: 'missingEntries', stopPosition: nextTermBaseLogPosition };
}

/**
 * A member that began with another one's snapshot does not know the terms before it. That does not mean that the logs
 * differ.
 */
function beginAtDifferentPoints(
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
 * A Java leader also names terms that it does not have, as empty ones. If such a term would
 * begin after the cut, it goes too.
 */
function lastTermBefore(terms: ReadonlyLogTerms, leadershipTermId: number, position: number): number {
  let last = leadershipTermId;
  while (last !== NULL_VALUE && terms.baseOf(last) > position) {
    last = terms.lastUpTo(last - 1);
  }
  return last;
}
