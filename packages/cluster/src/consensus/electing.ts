// SPDX-License-Identifier: Apache-2.0
/**
 * The states in which there is no leader. Members compare their logs (CANVASS). A member whose log is new enough
 * campaigns after a delay (NOMINATE, CANDIDATE_BALLOT), and the others vote for it (FOLLOWER_BALLOT).
 */
import { joinMessages, withFields } from '@aeron/core/internal';
import { MEMBER_PROTOCOL_VERSION } from '../config/versions.ts';
import { type ConflictingSuffix, compareWithLeader } from './compare-with-leader.ts';
import { replaceSkippedTerm, skipEmptyTerm } from './java-peers.ts';
import { shouldDelayCampaign } from './leader-progress.ts';
import { announceTransfer, defersToTransferee, statusIntervalMs, transfereeId } from './leadership-transfer.ts';
import type { Member } from './member.ts';
import { type CanvassPosition, type NewLeadershipTerm, NULL_VALUE, type RequestVote, type Vote } from './messages.ts';
import type { Peer } from './peers.ts';
import { compareLogs, type LogEnd } from './quorum.ts';
import { Follower } from './roles.ts';
import { startElection } from './start-election.ts';
import type { StateRules } from './state-rules.ts';

const canvassRules: StateRules = {
  CanvassPosition: (member, message) => {
    // Respond immediately to a peer that has just joined the election, because it missed all earlier messages.
    if (member.peers.get(message.followerMemberId).log === undefined) {
      member.requestImmediateSend();
    }
    onCanvassPosition(member, message);
  },
  RequestVote: onRequestVote,
  NewLeadershipTerm: acceptLeader,
};

export const INIT: StateRules = {
  tick: (member) => {
    if (!member.log.isClosing) {
      startCanvassOrLead(member);
    }
  },
  logClosed: (member, { appendPosition }) => {
    member.log.onClosed(appendPosition);
    startCanvassOrLead(member);
  },
};

export const CANVASS: StateRules = {
  ...canvassRules,
  enter: (member) => member.peers.resetElection(),
  tick: (member) => {
    sendCanvassIfDue(member);
    if (!member.isPaused && canCampaign(member)) {
      member.enter('NOMINATE', 'its log is recent enough to become leader');
    }
  },
};

export const NOMINATE: StateRules = {
  ...canvassRules,
  enter: (member) => {
    member.asElector.randomDelayMs = (member.settings.random() * member.backoff.electionTimeoutMs) / 2;
  },
  tick: (member) => {
    if (!hasPreVotes(member)) {
      member.enter('CANVASS', 'no longer has the support of a majority');
    } else if (
      (member.hasBeenInStateFor(nominationDelayMs(member)) && !defersToTransferee(member)) ||
      transfereeId(member) === member.memberId
    ) {
      member.enter('CANDIDATE_BALLOT', 'no other member campaigned');
    } else {
      sendCanvassIfDue(member);
    }
  },
};

export const CANDIDATE_BALLOT: StateRules = {
  ...canvassRules,
  enter: (member) => {
    member.campaign();
    requestVotes(member);
  },
  Vote: onVote,
  tick: (member) => {
    if (member.hasBeenInStateFor(member.backoff.ballotTimeoutMs)) {
      member.backoff.onBallotExpired();
      member.enter('CANVASS', 'not enough votes');
    } else {
      requestVotes(member);
    }
  },
};

export const FOLLOWER_BALLOT: StateRules = {
  ...canvassRules,
  // A member that backs off after failures follows no leader. Voting ends the backoff, because the next leader needs
  // its voters as followers, and because the previous leader may have caused the failures.
  enter: (member) => member.backoff.endPause(),
  tick: (member) => {
    if (member.hasBeenInStateFor(member.backoff.ballotTimeoutMs)) {
      member.backoff.onBallotExpired();
      member.enter('CANVASS', 'the candidate was not elected');
    }
  },
};

/**
 * Returns how long a member waits before it campaigns. Candidates are staggered to avoid split votes: the newest log
 * goes first, and the lowest id breaks a tie. The first candidate waits only for the other members' positions. Each
 * further candidate waits two disk sync times longer than the one before it, because a candidate syncs its own vote
 * before it requests votes. With Java members, or after an expired ballot, the first candidate also waits a random
 * time.
 */
function nominationDelayMs({ asElector, backoff, log, memberId, peers, settings }: Member): number {
  const otherCandidates = peers.voters.filter(
    (peer) => peer.memberId !== asElector.stoppedLeaderId && settings.appointedLeaderId === NULL_VALUE,
  );
  const higherPriorityCount = otherCandidates.filter(
    (peer) => peer.log !== undefined && (compareLogs(log.end, peer.log) || peer.memberId - memberId) < 0,
  ).length;
  const delayMs = asElector.randomDelayMs + 2 * higherPriorityCount * backoff.syncMs;
  if (peers.hasJava || backoff.hasBallotExpired) {
    return delayMs;
  }
  if (higherPriorityCount > 0) {
    return settings.electionTimeoutMs / 2 + delayMs;
  }
  return otherCandidates.every((peer) => peer.log !== undefined) ? 0 : settings.electionStatusIntervalMs;
}

function startCanvassOrLead(member: Member): void {
  if (member.peers.voters.length > 0) {
    member.enter('CANVASS');
  } else if (!member.isPaused) {
    member.campaign();
    member.lead('the only member');
  }
}

function sendCanvassIfDue(member: Member): void {
  if (member.isSendDue(statusIntervalMs(member))) {
    announceTransfer(member);
    member.sendToAll(member.canvassPosition());
  }
}

function onCanvassPosition(member: Member, message: CanvassPosition): void {
  const { followerMemberId, logLeadershipTermId, logPosition } = message;
  const peer = member.peers.get(followerMemberId);
  peer.log = { logLeadershipTermId, logPosition };
  peer.lastLog = peer.log;
}

/**
 * Whether the member may campaign now. It campaigns immediately if all members would vote for it. Otherwise it waits
 * for the unreachable members, because they may have a leader or a newer log. The wait lasts `firstCanvassMs` in the
 * first election after startup, and one leader heartbeat timeout in later elections.
 */
function canCampaign(member: Member): boolean {
  const { asElector, detector, log, nowMs, peers } = member;
  const { appointedLeaderId, memberId } = member.settings;
  if (!member.voters.includesSelf || (appointedLeaderId !== NULL_VALUE && appointedLeaderId !== memberId)) {
    return false;
  }
  if (!hasPreVotes(member) || defersToTransferee(member) || !canVoteFor(member, log.end)) {
    return false;
  }
  const isUnanimous = peers.voters.every(
    (peer) => peer.memberId === asElector.stoppedLeaderId || wouldVote(member, peer),
  );
  const hasCanvassTimedOut =
    detector.isLeaderTimedOut(nowMs) && (!member.isFirstCanvass || member.hasBeenInStateFor(firstCanvassMs(member)));
  return transfereeId(member) === memberId || ((isUnanimous || hasCanvassTimedOut) && !shouldDelayCampaign(member));
}

function firstCanvassMs({ log, peers, settings }: Member): number {
  const { startupCanvassTimeoutMs, restartCanvassTimeoutMs = startupCanvassTimeoutMs } = settings;
  return log.appendPosition > 0 && !peers.hasJava ? restartCanvassTimeoutMs : startupCanvassTimeoutMs;
}

/** Raft's pre-vote: the member starts a new term only if a quorum has no leader and would vote for its log. */
function hasPreVotes(member: Member): boolean {
  return member.peers.voters.filter((peer) => wouldVote(member, peer)).length + 1 >= member.voters.quorum;
}

/** Whether a peer would vote for this member. Only a recent canvass counts, as peers with a leader don't canvass. */
function wouldVote({ backoff, log, nowMs, settings }: Member, peer: Peer): boolean {
  const hasRecentContact = nowMs - peer.lastContactMs <= backoff.ballotTimeoutMs + settings.electionStatusIntervalMs;
  return hasRecentContact && peer.log !== undefined && compareLogs(peer.log, log.end) <= 0;
}

/**
 * Whether the member may vote for a candidate whose log ends at `end`. A member that has lost data can't rely on its
 * own log, so it requires the candidate's log to be at least as new as the logs of all other voters. A log that ends
 * before a committed position is corrupt, and gets no vote regardless of its term.
 */
function canVoteFor({ isRejoining, log, peers }: Member, end: LogEnd): boolean {
  const isUpToDate = (other: LogEnd | undefined): boolean => other !== undefined && compareLogs(other, end) <= 0;
  return (
    isUpToDate(log.end) &&
    end.logPosition >= log.quorumPosition &&
    (!isRejoining || peers.voters.every(({ lastLog }) => isUpToDate(lastLog)))
  );
}

function requestVotes(member: Member): void {
  if (!member.isSendDue(statusIntervalMs(member))) {
    return;
  }
  for (const { memberId, vote } of member.peers.voters) {
    if (vote === undefined) {
      member.send(memberId, {
        type: 'RequestVote',
        ...member.log.end,
        candidateTermId: member.votes.termId,
        candidateMemberId: member.memberId,
        protocolVersion: MEMBER_PROTOCOL_VERSION,
      });
    }
  }
}

function onVote(member: Member, message: Vote): void {
  const peer = member.peers.get(message.followerMemberId);
  const isForThisElection =
    message.candidateTermId === member.votes.termId && message.candidateMemberId === member.memberId;
  if (!isForThisElection) {
    return;
  }
  // A rejection does not override a granted vote, because Java members reject duplicate requests.
  peer.vote = peer.vote === true || message.vote;
  const { logLeadershipTermId, logPosition } = message;
  peer.log = { logLeadershipTermId, logPosition };
  const votes =
    member.peers.voters.filter(({ vote }) => vote === true).length + (canVoteFor(member, member.log.end) ? 1 : 0);
  if (votes >= member.voters.quorum) {
    member.lead(`${votes} votes`);
  }
}

/**
 * Grants at most one vote per term. A candidate whose log is behind this member's log gets no vote, because it may be
 * missing committed entries.
 */
function onRequestVote(member: Member, request: RequestVote): void {
  const { candidateMemberId, candidateTermId } = request;
  const isDuplicate = candidateTermId === member.votes.termId && candidateMemberId === member.votes.memberId;
  const isNewTerm = candidateTermId > member.votes.termId && candidateTermId > member.log.terms.lastTermId;
  const vote = isDuplicate || (isNewTerm && member.voters.includesSelf && canVoteFor(member, request));
  if (vote && !isDuplicate) {
    member.votes.cast(candidateTermId, candidateMemberId, member.log.appendPosition);
    member.votes.makeBinding();
  }
  member.send(candidateMemberId, {
    type: 'Vote',
    candidateTermId,
    ...member.log.end,
    candidateMemberId,
    followerMemberId: member.memberId,
    vote,
  });
  if (vote && !isDuplicate) {
    member.enter('FOLLOWER_BALLOT', `voted for member ${candidateMemberId}`);
  }
}

// Handles NewLeadershipTerm during an election. Decides whether to follow the sender, and whether the local log must
// first be truncated or extended.

function acceptLeader(member: Member, message: NewLeadershipTerm): void {
  const { leadershipTermId, leaderMemberId } = message;
  const { log } = member;
  if (member.isPaused) {
    return;
  }
  if (leadershipTermId < minAcceptableLeaderTerm(member)) {
    if (member.electionState === 'CANVASS') {
      rejectLeader(member, leaderMemberId);
    }
    return;
  }
  const logDifference = compareWithLeader(log.terms, log.appendPosition, replaceSkippedTerm(member, message));
  switch (logDifference.type) {
    case 'unknown':
      if (member.electionState !== 'CANVASS') {
        member.enter(
          'CANVASS',
          `member ${leaderMemberId} is leader, but its message does not refer to the last term of this member`,
        );
      }
      break;
    case 'conflictingSuffix':
      truncateConflictingSuffix(member, message, logDifference);
      break;
    case 'missingEntries':
      member.follow(new Follower(message, logDifference.stopPosition));
      break;
    case 'missingTerm':
      if (logDifference.term.leadershipTermId === leadershipTermId) {
        member.storeCurrentTerm(logDifference.term);
        member.follow(new Follower(message));
      } else if (logDifference.stopPosition !== NULL_VALUE && !skipEmptyTerm(member, message)) {
        log.storeTerm(logDifference.term);
        member.follow(new Follower(message, logDifference.stopPosition));
      }
      break;
    case 'none':
      if (member.configuration.termId < leadershipTermId) {
        // The term was added to the log when a snapshot was installed, so the stored configuration has an older term
        // id.
        member.storeConfiguration({ ...member.configuration, termId: leadershipTermId });
      }
      member.follow(new Follower(message));
      break;
  }
}

/**
 * The earliest term in which the member may follow a leader. A vote for another member raises this term permanently. A
 * vote for itself raises it only until the ballot ends.
 */
function minAcceptableLeaderTerm({ electionState, log, votes }: Member): number {
  return Math.max(log.terms.lastTermId, electionState === 'CANDIDATE_BALLOT' ? votes.termId : votes.bindingTermId);
}

/**
 * Rejects a leader whose term is older than a term in which this member has voted, and forces a new election. The
 * member sends a negative vote with the later term, which makes the leader step down. A Java leader steps down only for
 * a candidate, so in that case the member campaigns.
 */
function rejectLeader(member: Member, leaderMemberId: number): void {
  const { log, memberId, peers, settings } = member;
  if (!peers.get(leaderMemberId).isJava) {
    const ids = { candidateMemberId: memberId, followerMemberId: memberId };
    member.sendToAll({
      type: 'Vote',
      candidateTermId: minAcceptableLeaderTerm(member),
      ...log.end,
      ...ids,
      vote: false,
    });
  } else if (member.hasBeenInStateFor(settings.electionTimeoutMs / 2)) {
    member.enter(
      'CANDIDATE_BALLOT',
      `member ${leaderMemberId} is leader of a term older than the one in which this member last voted`,
    );
  }
}

/**
 * Truncates the entries that the leader does not have, unless they are committed. A leader is missing committed entries
 * only if disks silently lost data. This member may then have the last copy, so it keeps the entries and raises an
 * alarm.
 */
function truncateConflictingSuffix(member: Member, message: NewLeadershipTerm, suffix: ConflictingSuffix): void {
  const { leaderMemberId, leadershipTermId } = message;
  const { asElector: elector, effects, log } = member;
  if (suffix.position >= log.quorumPosition) {
    elector.skippedTerms = undefined;
    startElection(member, `has entries that member ${leaderMemberId} does not have`, suffix);
  } else if (elector.rejection?.leadershipTermId !== leadershipTermId) {
    const reason = joinMessages([
      withFields`the leader is missing committed entries, which this member has and will not discard: leaderMemberId=${leaderMemberId}`,
      withFields`leadershipTermId=${leadershipTermId} commonPosition=${suffix.position} commitPosition=${log.quorumPosition}`,
    ]);
    elector.rejection = { leadershipTermId, reason };
    effects.push({ type: 'truncationRefused', commonPosition: suffix.position, reason });
  }
}
