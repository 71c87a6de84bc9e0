// SPDX-License-Identifier: Apache-2.0
/** The invariants that hold for a member after each step. ADR 54 derives the safety of the cluster from them. */
import { assert } from '@aeron/core/internal';
import type { Member } from './member.ts';
import type { Follower, Leader } from './roles.ts';

/** Runs before the effects of the step are carried out, so a member that breaks a rule ends before it does harm. */
export function checkInvariants(member: Member): void {
  const { electionState, log, role, votes } = member;
  const { appendPosition, quorumPosition, terms } = log;
  check(member, log.commitPosition <= quorumPosition, 'only committed entries are applied');
  check(member, quorumPosition <= appendPosition, 'committed entries stay in the log');
  check(member, terms.lastBasePosition <= appendPosition, 'every term begins within the log');
  check(member, terms.lastTermId <= votes.latestTermId, 'the next candidacy is after all terms of the log');
  check(
    member,
    !log.isClosing || electionState === 'INIT',
    'a member takes no part in an election while its log closes',
  );
  if (role.name === 'LEADER') {
    checkLeader(member, role);
  } else if (role.name === 'FOLLOWER') {
    checkFollower(member, role);
  } else if (electionState === 'CANDIDATE_BALLOT') {
    check(member, votes.memberId === member.memberId, 'a candidate has voted for itself');
    check(member, votes.termId > log.terms.lastTermId, 'a candidate campaigns in a new term');
  } else {
    check(member, electionState !== 'CLOSED', 'an election ends with a leader');
  }
}

function checkLeader(member: Member, { termBaseLogPosition }: Leader): void {
  const { electionState, leadershipTermId, log, memberId, votes } = member;
  check(member, votes.termId === leadershipTermId && votes.memberId === memberId, 'a leader has given no later vote');
  check(member, log.terms.lastTermId === leadershipTermId, 'a leader has stored its term');
  check(
    member,
    electionState !== 'CLOSED' || log.commitPosition >= termBaseLogPosition,
    'a leader serves only after it has applied all earlier terms',
  );
}

function checkFollower(member: Member, { leader }: Follower): void {
  const { electionState, log, votes } = member;
  check(member, leader.leadershipTermId >= votes.promisedTermId, 'a follower keeps the promise of its vote');
  check(
    member,
    electionState === 'FOLLOWER_LOG_REPLICATION'
      ? log.terms.lastTermId < leader.leadershipTermId
      : log.terms.lastTermId === leader.leadershipTermId,
    'a follower stores the term of its leader after all earlier entries, and before it joins',
  );
}

function check(member: Member, holds: boolean, invariant: string): void {
  if (!holds) {
    const { electionState, log, votes } = member;
    assert(
      false,
      `broken invariant "${invariant}": electionState=${electionState} votedTermId=${votes.termId} ` +
        `lastTermId=${log.terms.lastTermId} commitPosition=${log.commitPosition} ` +
        `quorumPosition=${log.quorumPosition} appendPosition=${log.appendPosition}`,
    );
  }
}
