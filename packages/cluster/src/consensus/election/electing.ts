// SPDX-License-Identifier: Apache-2.0
/**
 * While there is no leader: members compare their logs (CANVASS), a good one stands after a random delay (NOMINATE, CANDIDATE_BALLOT), and others
 * vote for it (FOLLOWER_BALLOT).
 */
import { MEMBER_PROTOCOL_VERSION } from '../../config/protocol-version.ts';
import type { Member } from '../member.ts';
import { type CanvassPosition, NULL_VALUE, type RequestVote, type Vote } from '../messages.ts';
import { compareLogs, type LogEnd } from '../quorum.ts';
import type { StateRules } from '../state-rules.ts';
import { announceHandOver, holdsBack, statusIntervalMs, successorId } from './hand-over.ts';
import { meetLeader } from './meet-leader.ts';

export const MOST_BALLOT_DOUBLINGS = 3;

const comparing: StateRules = {
  CanvassPosition: onCanvassPosition,
  RequestVote: onRequestVote,
  NewLeadershipTerm: meetLeader,
};

export const INIT: StateRules = {
  tick: (member) => {
    if (!member.isClosingLog) {
      begin(member);
    }
  },
  logClosed: (member, { appendPosition }) => {
    member.isClosingLog = false;
    member.appendPosition = appendPosition;
    begin(member);
  },
};

export const CANVASS: StateRules = {
  ...comparing,
  enter: (member) => {
    member.role = 'FOLLOWER';
    member.leader = undefined;
    member.peers.forgetLogs();
  },
  tick: (member) => {
    canvass(member);
    if (!member.isPaused && mayStand(member)) {
      member.enter('NOMINATE', 'has a log that others would vote for');
    }
  },
};

export const NOMINATE: StateRules = {
  ...comparing,
  enter: (member) => {
    member.nominationDelayMs = (member.settings.random() * ballotTimeoutMs(member)) / 2;
  },
  tick: (member) => {
    if (
      (member.hasBeenInStateFor(member.nominationDelayMs) && !holdsBack(member)) ||
      successorId(member) === member.memberId
    ) {
      member.enter('CANDIDATE_BALLOT', 'nobody else stood');
    } else {
      canvass(member);
    }
  },
};

export const CANDIDATE_BALLOT: StateRules = {
  ...comparing,
  enter: (member) => {
    member.role = 'CANDIDATE';
    member.peers.forgetVotes();
    member.storeVote(member.latestTermId + 1, member.memberId);
    requestVotes(member);
  },
  Vote: onVote,
  tick: (member) => {
    if (member.hasBeenInStateFor(ballotTimeoutMs(member))) {
      member.expiredBallotCount++;
      member.enter('CANVASS', 'not enough votes');
    } else {
      requestVotes(member);
    }
  },
};

export const FOLLOWER_BALLOT: StateRules = {
  ...comparing,
  enter: (member) => {
    member.role = 'FOLLOWER';
  },
  tick: (member) => {
    if (member.hasBeenInStateFor(ballotTimeoutMs(member))) {
      member.expiredBallotCount++;
      member.enter('CANVASS', 'the candidate was not elected');
    }
  },
};

/**
 * A ballot takes several writes to disks, one after the other. If those are slower than a fixed timeout, no ballot ever succeeds. So the timeout
 * doubles when ballots keep expiring. The first one does not count, because it is usually a split vote.
 */
function ballotTimeoutMs({ expiredBallotCount, settings }: Member): number {
  return settings.electionTimeoutMs * 2 ** Math.min(Math.max(expiredBallotCount - 1, 0), MOST_BALLOT_DOUBLINGS);
}

function begin(member: Member): void {
  if (member.peers.all.length > 0) {
    member.enter('CANVASS');
  } else if (!member.isPaused) {
    member.storeVote(member.latestTermId + 1, member.memberId);
    member.enter('LEADER_LOG_REPLICATION', 'the only member');
  }
}

function canvass(member: Member): void {
  if (member.isSendDue(statusIntervalMs(member))) {
    announceHandOver(member);
    member.sendCanvassPosition();
  }
}

function onCanvassPosition(member: Member, message: CanvassPosition): void {
  const peer = member.peers.get(message.followerMemberId);
  if (peer !== undefined) {
    const { logLeadershipTermId, logPosition } = message;
    peer.log = { logLeadershipTermId, logPosition };
    peer.lastLog = peer.log;
    peer.storesTerms = message.protocolVersion >= MEMBER_PROTOCOL_VERSION;
  }
}

/**
 * At once if all members would vote for it. If some are silent they get some time, because one of them may have a leader or a newer log: when a
 * cluster starts, `startupCanvassTimeoutMs`, later as long as a leader may be silent.
 */
function mayStand(member: Member): boolean {
  const { appointedLeaderId, leaderHeartbeatTimeoutMs, memberId, startupCanvassTimeoutMs } = member.settings;
  if (appointedLeaderId !== NULL_VALUE && appointedLeaderId !== memberId) {
    return false;
  }
  const { all } = member.peers;
  const own = member.logEnd;
  const supporters = all.filter(({ log }) => log !== undefined && compareLogs(log, own) <= 0);
  if (supporters.length + 1 < member.quorum || holdsBack(member) || !mayVoteFor(member, own)) {
    return false;
  }
  const awaited = all.filter((peer) => peer.memberId !== member.departedLeaderId || peer.log !== undefined);
  const isUnanimous = awaited.every((peer) => supporters.includes(peer));
  const hasWaited = member.isFirstCanvass
    ? member.hasBeenInStateFor(startupCanvassTimeoutMs)
    : member.nowMs - member.lastLeaderMs >= leaderHeartbeatTimeoutMs;
  return isUnanimous || hasWaited || successorId(member) === memberId;
}

/** A member that has lost its disk can't judge by its own log. It votes only for a log that is as new as those of all other members. */
function mayVoteFor({ isRejoining, logEnd, peers }: Member, log: LogEnd): boolean {
  const isCovered = (other: LogEnd | undefined): boolean => other !== undefined && compareLogs(other, log) <= 0;
  return isCovered(logEnd) && (!isRejoining || peers.all.every(({ lastLog }) => isCovered(lastLog)));
}

function requestVotes(member: Member): void {
  if (!member.isSendDue(statusIntervalMs(member))) {
    return;
  }
  for (const { memberId, vote } of member.peers.all) {
    if (vote === undefined) {
      member.send(memberId, {
        type: 'RequestVote',
        ...member.logEnd,
        candidateTermId: member.votedTermId,
        candidateMemberId: member.memberId,
        protocolVersion: MEMBER_PROTOCOL_VERSION,
      });
    }
  }
}

function onVote(member: Member, message: Vote): void {
  const peer = member.peers.get(message.followerMemberId);
  const isForThis = message.candidateTermId === member.votedTermId && message.candidateMemberId === member.memberId;
  if (peer === undefined || !isForThis) {
    return;
  }
  // Members of the reference implementation refuse a repeated request, also if they have agreed to the first.
  peer.vote = peer.vote === true || message.vote;
  const { logLeadershipTermId, logPosition } = message;
  peer.log = { logLeadershipTermId, logPosition };
  const votes =
    member.peers.all.filter(({ vote }) => vote === true).length + (mayVoteFor(member, member.logEnd) ? 1 : 0);
  if (votes >= member.quorum) {
    member.enter('LEADER_LOG_REPLICATION', `${votes} votes`);
  }
}

/** One vote per term, and none for a log that lacks something of this one: a quorum may have committed it. */
function onRequestVote(member: Member, request: RequestVote): void {
  const { candidateMemberId, candidateTermId } = request;
  const isRepeated = candidateTermId === member.votedTermId && candidateMemberId === member.votedMemberId;
  const isFree = candidateTermId > member.votedTermId && candidateTermId > member.terms.lastTermId;
  const vote = isRepeated || (isFree && mayVoteFor(member, request));
  member.latestTermId = Math.max(member.latestTermId, candidateTermId);
  if (vote && !isRepeated) {
    member.storeVote(candidateTermId, candidateMemberId);
    member.promisedTermId = candidateTermId;
  }
  member.send(candidateMemberId, {
    type: 'Vote',
    candidateTermId,
    ...member.logEnd,
    candidateMemberId,
    followerMemberId: member.memberId,
    vote,
  });
  if (vote && !isRepeated) {
    member.enter('FOLLOWER_BALLOT', `voted for member ${candidateMemberId}`);
  }
}
