// SPDX-License-Identifier: Apache-2.0
/** The invariants that hold for a member after each step. ADR 54 derives the safety of the cluster from them. */
import { fail } from '@aeron/core/internal';
import type { Member } from './member.ts';
import type { Follower, Leader } from './roles.ts';

/** Runs before the effects of the step are carried out, so a member that breaks a rule ends before it does harm. */
export function checkInvariants(member: Member): void {
  const invariant = brokenInvariant(member);
  if (invariant !== undefined) {
    const { electionState, log, votes } = member;
    fail(
      `broken invariant "${invariant}": electionState=${electionState} votedTermId=${votes.termId} ` +
        `lastTermId=${log.terms.lastTermId} commitPosition=${log.commitPosition} ` +
        `quorumPosition=${log.quorumPosition} appendPosition=${log.appendPosition}`,
    );
  }
}

function brokenInvariant(member: Member): string | undefined {
  const { electionState, log, role, votes } = member;
  if (!(log.commitPosition <= log.quorumPosition)) {
    return 'only committed entries are applied';
  }
  if (!(log.quorumPosition <= log.appendPosition)) {
    return 'committed entries stay in the log';
  }
  if (!(log.terms.lastBasePosition <= log.appendPosition)) {
    return 'every term begins within the log';
  }
  if (!(log.terms.lastTermId <= votes.latestTermId)) {
    return 'the next candidacy is after all terms of the log';
  }
  if (log.isClosing && electionState !== 'INIT') {
    return 'a member takes no part in an election while its log closes';
  }
  if (role.name === 'ELECTOR') {
    return brokenByElector(member);
  }
  return role.name === 'LEADER' ? brokenByLeader(member, role) : brokenByFollower(member, role);
}

function brokenByElector({ electionState, log, memberId, votes }: Member): string | undefined {
  if (electionState !== 'CANDIDATE_BALLOT') {
    return electionState === 'CLOSED' ? 'an election ends with a leader' : undefined;
  }
  if (votes.memberId !== memberId) {
    return 'a candidate has voted for itself';
  }
  return votes.termId > log.terms.lastTermId ? undefined : 'a candidate campaigns in a new term';
}

function brokenByLeader(member: Member, { termBaseLogPosition }: Leader): string | undefined {
  const { electionState, leadershipTermId, log, memberId, votes } = member;
  if (votes.termId !== leadershipTermId || votes.memberId !== memberId) {
    return 'a leader has given no later vote';
  }
  if (log.terms.lastTermId !== leadershipTermId) {
    return 'a leader has stored its term';
  }
  const mayServe = electionState !== 'CLOSED' || log.commitPosition >= termBaseLogPosition;
  return mayServe ? undefined : 'a leader serves only after it has applied all earlier terms';
}

function brokenByFollower({ electionState, log, votes }: Member, { leader }: Follower): string | undefined {
  if (!(leader.leadershipTermId >= votes.promisedTermId)) {
    return 'a follower keeps the promise of its vote';
  }
  const isInOrder =
    electionState === 'FOLLOWER_LOG_REPLICATION'
      ? log.terms.lastTermId < leader.leadershipTermId
      : log.terms.lastTermId === leader.leadershipTermId;
  return isInOrder
    ? undefined
    : 'a follower stores the term of its leader after all earlier entries, and before it joins';
}
