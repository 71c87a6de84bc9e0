// SPDX-License-Identifier: Apache-2.0
/**
 * A member without a leader hears from one. These rules decide whether it may follow, and how its log must change
 * first.
 */
import { type ConflictingSuffix, compareWithLeader } from '../compare-with-leader.ts';
import type { Member } from '../member.ts';
import { type NewLeadershipTerm, NULL_VALUE } from '../messages.ts';
import { Follower } from '../roles.ts';
import { skipFiller, withoutSkipped } from './reference-peers.ts';
import { startElection } from './start-election.ts';

export function meetLeader(member: Member, message: NewLeadershipTerm): void {
  const { leadershipTermId, leaderMemberId } = message;
  const { log } = member;
  if (member.isPaused) {
    return;
  }
  if (leadershipTermId < earliestTerm(member)) {
    if (member.electionState === 'CANVASS') {
      rejectLeader(member, leaderMemberId);
    }
    return;
  }
  const difference = compareWithLeader(log.terms, log.appendPosition, withoutSkipped(member, message));
  switch (difference.type) {
    case 'unknown':
      if (member.electionState !== 'CANVASS') {
        member.enter('CANVASS', `member ${leaderMemberId} leads, but its message is for another log`);
      }
      break;
    case 'conflictingSuffix':
      truncate(member, message, difference);
      break;
    case 'missingEntries':
      member.follow(new Follower(message, difference.stopPosition));
      break;
    case 'missingTerm':
      if (difference.term.leadershipTermId === leadershipTermId) {
        member.storeCurrentTerm(difference.term);
        member.follow(new Follower(message));
      } else if (difference.stopPosition !== NULL_VALUE && !skipFiller(member, message)) {
        log.storeTerm(difference.term);
        member.follow(new Follower(message, difference.stopPosition));
      }
      break;
    case 'none':
      if (member.configuration.termId < leadershipTermId) {
        member.storeConfiguration({ ...member.configuration, termId: leadershipTermId }); // the term came with a snapshot
      }
      member.follow(new Follower(message));
      break;
  }
}

/** The earliest term that the member may take part in. Its vote for itself binds it as long as it may win. */
function earliestTerm({ electionState, log, votes }: Member): number {
  return Math.max(log.terms.lastTermId, electionState === 'CANDIDATE_BALLOT' ? votes.termId : votes.promisedTermId);
}

/**
 * The member has promised not to follow this leader, so it can return only in a later term. A refused vote tells our
 * members that term. The reference reacts only to a candidate.
 */
function rejectLeader(member: Member, leaderMemberId: number): void {
  const { log, memberId, peers, settings } = member;
  if (!peers.get(leaderMemberId).isReference) {
    const ids = { candidateMemberId: memberId, followerMemberId: memberId };
    member.sendToAll({ type: 'Vote', candidateTermId: earliestTerm(member), ...log.end, ...ids, vote: false });
  } else if (member.hasBeenInStateFor(settings.electionTimeoutMs / 2)) {
    member.enter('CANDIDATE_BALLOT', `member ${leaderMemberId} leads a term before the last vote`);
  }
}

/** A leader lacks committed entries only if disks have lost data unnoticed. This member may have the last copy. */
function truncate(member: Member, message: NewLeadershipTerm, suffix: ConflictingSuffix): void {
  const { leaderMemberId, leadershipTermId } = message;
  const { asElector: elector, effects, log } = member;
  if (suffix.position >= log.quorumPosition) {
    elector.skipped = undefined;
    startElection(member, `has entries that member ${leaderMemberId} does not have`, suffix);
  } else if (elector.refusal?.leadershipTermId !== leadershipTermId) {
    const reason =
      `the leader lacks committed entries, which this member keeps: leaderMemberId=${leaderMemberId} ` +
      `leadershipTermId=${leadershipTermId} commonPosition=${suffix.position} commitPosition=${log.quorumPosition}`;
    elector.refusal = { leadershipTermId, reason };
    effects.push({ type: 'truncationRefused', commonPosition: suffix.position, reason });
  }
}
