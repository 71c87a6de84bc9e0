// SPDX-License-Identifier: Apache-2.0
/** A member without a leader hears of one: whether it may follow, and what its log needs first. */
import { compareWithLeader } from '../compare-with-leader.ts';
import type { Member } from '../member.ts';
import { type NewLeadershipTerm, NULL_VALUE } from '../messages.ts';
import { startElection } from './start-election.ts';

export function meetLeader(member: Member, message: NewLeadershipTerm): void {
  const { leadershipTermId, leaderMemberId } = message;
  if (leaderMemberId === member.memberId || member.isPaused) {
    return;
  }
  if (leadershipTermId < earliestTerm(member)) {
    // A vote is also a promise to support no earlier leader. This one has to be elected again, in a later term.
    if (member.electionState === 'CANVASS') {
      member.enter('NOMINATE', `member ${leaderMemberId} leads a term before the last vote`);
    }
    return;
  }
  member.latestTermId = Math.max(member.latestTermId, leadershipTermId);
  const difference = compareWithLeader(member.terms, member.appendPosition, message);
  switch (difference.type) {
    case 'unknown':
      if (member.electionState !== 'CANVASS') {
        member.enter('CANVASS', `member ${leaderMemberId} leads, but knows another log`);
      }
      break;
    case 'surplus':
      startElection(member, `has entries that member ${leaderMemberId} does not have`, difference);
      break;
    case 'missingEntries':
      copyLog(member, message, difference.stopPosition);
      break;
    case 'missingTerm':
      if (difference.term.leadershipTermId === leadershipTermId) {
        member.storeTerm(difference.term);
        follow(member, message);
      } else if (difference.stopPosition !== NULL_VALUE) {
        member.storeTerm(difference.term);
        copyLog(member, message, difference.stopPosition);
      }
      break;
    case 'none':
      follow(member, message);
      break;
  }
}

/** The earliest term that the member may take part in. Its vote for itself binds it only as long as it may win. A vote for another binds it for good. */
function earliestTerm(member: Member): number {
  const hasGivenUp = member.votedMemberId === member.memberId && member.electionState !== 'CANDIDATE_BALLOT';
  return Math.max(member.terms.lastTermId, hasGivenUp ? member.promisedTermId : member.votedTermId);
}

function follow(member: Member, message: NewLeadershipTerm): void {
  member.hasMissedLiveLog &&= member.leadershipTermId === message.leadershipTermId;
  member.leadershipTermId = message.leadershipTermId;
  member.setLeader(message);
  member.enter('FOLLOWER_REPLAY', `follows member ${message.leaderMemberId}`);
}

function copyLog(member: Member, message: NewLeadershipTerm, stopPosition: number): void {
  member.setLeader(message);
  member.copyStopPosition = stopPosition;
  member.enter('FOLLOWER_LOG_REPLICATION', `copies the log of member ${message.leaderMemberId}`);
}
