// SPDX-License-Identifier: Apache-2.0
/** The rules for all follower states: the member reports its log position, and monitors the leader's heartbeats. */

import { joinBallotIfJavaMembers, termToReport } from './java-peers.ts';
import { isFinishingTerm } from './leadership-transfer.ts';
import type { Member } from './member.ts';
import {
  APPEND_POSITION_BUSY,
  APPEND_POSITION_CLIENT_CONTACT,
  APPEND_POSITION_DEGRADED,
  APPEND_POSITION_DISK_SHIFT,
  APPEND_POSITION_NOT_JOINED,
  type CommitPosition,
  type LeadershipTransfer,
  type NewLeadershipTerm,
} from './messages.ts';
import { failElection, startElection, startElectionIfTermIsLater } from './start-election.ts';
import type { StateRules } from './state-rules.ts';

export const following: StateRules = {
  NewLeadershipTerm: (member, message) => onLeaderPosition(member, message, message.commitPosition),
  CommitPosition: (member, message) => onLeaderPosition(member, message, message.logPosition),
  LeadershipTransfer: (member, message) => onLeaderPosition(member, message, message.logPosition),
  RequestVote: joinBallotIfJavaMembers,
  CanvassPosition: (member, { followerMemberId, logLeadershipTermId }) => {
    const { leaderMemberId, leadershipTermId } = member.asFollower.leader;
    if (followerMemberId === leaderMemberId && logLeadershipTermId >= leadershipTermId && !isFinishingTerm(member)) {
      startElection(member, `member ${leaderMemberId} stepped down`);
      onLeaderStopped(member, leaderMemberId);
    }
  },
  logFailed: (member, { isEndOfStream, reason }) => {
    const { leaderMemberId } = member.asFollower.leader;
    failElection(member, reason);
    if (isEndOfStream) {
      onLeaderStopped(member, leaderMemberId);
    }
  },
};

/** Follows a leader and reads its live log. */
export const FOLLOWING: StateRules = {
  ...following,
  tick: (member) => {
    if (member.log.appendPosition >= member.asFollower.leaderPosition || !member.module.isReading) {
      member.onProgress();
    }
    if (checkLeaderHeartbeat(member)) {
      reportPosition(member, 0);
    }
  },
  localStatus: ({ asFollower }, { hasClientContact }) => {
    asFollower.hasClientContact ||= hasClientContact;
  },
  logProgress: (member, { polledPosition, recordedPosition }) => {
    member.log.commitTo(polledPosition);
    onRecorded(member, recordedPosition, 0);
  },
};

/** Starts an election if the leader's heartbeat timed out. @returns whether there still is a leader. */
export function checkLeaderHeartbeat(member: Member): boolean {
  const { detector, nowMs, termStartGraceMs } = member;
  if (!detector.isLeaderTimedOut(nowMs - termStartGraceMs)) {
    return true;
  }
  startElection(member, `leader heartbeat timeout after ${Math.round(detector.timeoutMs + termStartGraceMs)} ms`);
  return false;
}

/** Updates the recorded position. Reports an advance to the leader at once, because a commit may wait for it. */
export function onRecorded(member: Member, position: number, flags: number): void {
  if (member.log.advanceAppendPosition(position)) {
    member.log.advanceQuorumPosition(member.asFollower.leaderCommitPosition);
    member.onProgress();
    reportPosition(member, flags, 0);
  }
}

/**
 * Reports the recorded position to the leader. The report names the last term that the member has stored, because a
 * position counts for the quorum only if the member has stored the leader's term.
 */
export function reportPosition(
  member: Member,
  flags: number,
  intervalMs = member.settings.leaderHeartbeatIntervalMs,
): void {
  if (!member.isSendDue(intervalMs)) {
    return;
  }
  const { hasClientContact, isReplaying, leader } = member.asFollower;
  const isBusy = isReplaying || !member.module.isReading;
  member.asFollower.hasClientContact = false;
  member.send(leader.leaderMemberId, {
    type: 'AppendPosition',
    leadershipTermId: termToReport(member, flags !== APPEND_POSITION_NOT_JOINED),
    logPosition: member.log.appendPosition,
    followerMemberId: member.memberId,
    flags:
      flags |
      (isBusy ? APPEND_POSITION_BUSY : 0) |
      (member.isDegraded ? APPEND_POSITION_DEGRADED | (member.diskLevel << APPEND_POSITION_DISK_SHIFT) : 0) |
      (hasClientContact ? APPEND_POSITION_CLIENT_CONTACT : 0),
  });
}

function onLeaderPosition(
  member: Member,
  message: CommitPosition | LeadershipTransfer | NewLeadershipTerm,
  commitPosition: number,
): void {
  const { leaderMemberId, leadershipTermId, logPosition } = message;
  const { asFollower: follower, log } = member;
  if (leadershipTermId !== follower.leader.leadershipTermId || leaderMemberId !== follower.leader.leaderMemberId) {
    startElectionIfTermIsLater(member, leadershipTermId, `member ${leaderMemberId} leads`);
    return;
  }
  follower.leaderCommitPosition = Math.max(follower.leaderCommitPosition, commitPosition);
  follower.leaderPosition = Math.max(follower.leaderPosition, logPosition, commitPosition);
  if (log.terms.lastTermId === leadershipTermId) {
    log.advanceQuorumPosition(commitPosition);
  }
}

function onLeaderStopped({ role }: Member, leaderMemberId: number): void {
  if (role.name === 'ELECTOR') {
    role.stoppedLeaderId = leaderMemberId;
  }
}
