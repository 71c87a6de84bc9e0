// SPDX-License-Identifier: Apache-2.0
import type { Member } from '../member.ts';
import { NULL_VALUE } from '../messages.ts';

/** @param logPosition up to which the member has applied the log. */
export function completeElection(member: Member, leaderMemberId: number, logPosition: number): void {
  const { effects, leadershipTermId, role } = member;
  effects.push({
    type: 'electionCompleted',
    role,
    leaderMemberId,
    leadershipTermId,
    logPosition,
    isStartup: member.isStartup,
  });
  member.isStartup = false;
  member.expiredBallotCount = 0;
  member.isRejoining = false;
  member.succession = undefined;
  member.departedLeaderId = NULL_VALUE;
  member.enter('CLOSED', role === 'LEADER' ? 'leads' : `follows member ${leaderMemberId}`);
}
