// SPDX-License-Identifier: Apache-2.0
/**
 * The special rules for peers that run Java Aeron. A Java member stores a term only after it has joined that term's
 * log. It also can't tell an empty term from a placeholder term, which fills the id of a term that the member never
 * had. These differences weaken some guarantees; see docs/interop.md.
 */
import { MEMBER_PROTOCOL_VERSION } from '../config/versions.ts';
import type { Input } from './inputs.ts';
import type { LogTerm, ReadonlyLogTerms } from './log-terms.ts';
import type { Member } from './member.ts';
import type { NewLeadershipTerm, RequestVote } from './messages.ts';
import type { Peer } from './peers.ts';
import type { LogEnd } from './quorum.ts';
import { startElectionIfTermIsLater } from './start-election.ts';

export function detectJavaPeer({ peers }: Member, input: Input): void {
  const { type } = input;
  if (type === 'CanvassPosition' || type === 'RequestVote') {
    const memberId = type === 'RequestVote' ? input.candidateMemberId : input.followerMemberId;
    peers.get(memberId).isJava = input.protocolVersion < MEMBER_PROTOCOL_VERSION;
  } else if ((type === 'NewLeadershipTerm' || type === 'CommitPosition') && input.isFromJava === true) {
    peers.get(input.leaderMemberId).isJava = true;
  }
}

/**
 * Stops following the leader when a candidate requests votes in a later term, as Java Aeron does. This applies only if
 * the cluster has Java members. In other clusters, a member keeps following a live leader.
 */
export function joinBallotIfJavaMembers(member: Member, { candidateMemberId, candidateTermId }: RequestVote): void {
  if (member.peers.hasJava) {
    startElectionIfTermIsLater(member, candidateTermId, `member ${candidateMemberId} is a candidate in`);
  }
}

/**
 * Makes a stale Java leader step down. Such a leader waits indefinitely for a quorum and ignores later leaders. It
 * steps down only on a CanvassPosition message that reports a newer log.
 */
export function deposeJavaLeader(member: Member, { leaderMemberId, leadershipTermId }: NewLeadershipTerm): void {
  if (leadershipTermId < member.leadershipTermId && member.peers.get(leaderMemberId).isJava) {
    member.send(leaderMemberId, member.canvassPosition());
  }
}

/**
 * Whether a peer's log position counts for the quorum. A member of this implementation counts once it has stored the
 * leader's term. A Java member stores the term later, so it counts whenever its log is a prefix of the leader's log.
 */
export function countsForQuorum({ leadershipTermId, log }: Member, peer: Peer, end: LogEnd): boolean {
  const { logLeadershipTermId, logPosition } = end;
  if (!peer.isJava) {
    return logLeadershipTermId === leadershipTermId;
  }
  const termEnd = log.terms.next(logLeadershipTermId)?.termBaseLogPosition ?? log.appendPosition;
  return log.terms.has(logLeadershipTermId) && logPosition <= termEnd;
}

/**
 * Chooses the two terms for a leader's NewLeadershipTerm message to a peer: the term that the peer compares with its
 * log, and the term after it. For a Java peer, the first must be the peer's last term, and the second must not be
 * empty.
 */
export function termsToAnnounce(
  terms: ReadonlyLogTerms,
  peer: Peer,
  peerTermId: number,
): [number, LogTerm | undefined] {
  let next = terms.next(peerTermId);
  if (!peer.isJava) {
    return [terms.lastUpTo(peerTermId), next];
  }
  while (next !== undefined && terms.next(next.leadershipTermId)?.termBaseLogPosition === next.termBaseLogPosition) {
    next = terms.next(next.leadershipTermId);
  }
  return [peerTermId, next];
}

/**
 * Returns the term id that a follower sends with its position. With a Java leader, a follower that has not joined the
 * log yet reports the previous term. Otherwise the leader would append its first entry before this follower can receive
 * it.
 */
export function termToReport({ asFollower, log, peers }: Member, hasJoined: boolean): number {
  const shouldReportPreviousTerm = !hasJoined && peers.get(asFollower.leader.leaderMemberId).isJava;
  return log.terms.lastTermId - (shouldReportPreviousTerm ? 1 : 0);
}

/**
 * Skips an empty term that a Java leader announced. The term may be a placeholder for a term that the leader never had.
 * A stored placeholder could be mistaken for the real term with that id. So the member does not store the term, and
 * only asks which term follows it.
 *
 * @returns whether the term that the message names as `nextLeadershipTermId` was skipped.
 */
export function skipEmptyTerm(member: Member, message: NewLeadershipTerm): boolean {
  const { leaderMemberId, leadershipTermId, nextLeadershipTermId: termId } = message;
  if (!member.peers.get(leaderMemberId).isJava || message.nextLogPosition !== message.nextTermBaseLogPosition) {
    return false;
  }
  const { skippedTerms: skipped } = member.asElector;
  if (skipped?.leadershipTermId !== leadershipTermId || skipped.termId < termId) {
    member.asElector.skippedTerms = { leadershipTermId, termId };
  }
  member.send(leaderMemberId, member.canvassPosition(member.asElector.skippedTerms?.termId));
  return true;
}

/** If the leader's message refers to a term that `skipEmptyTerm` skipped, substitutes this member's last term. */
export function replaceSkippedTerm(
  { asElector: { skippedTerms: skipped }, log }: Member,
  message: NewLeadershipTerm,
): NewLeadershipTerm {
  return skipped?.leadershipTermId === message.leadershipTermId && skipped.termId === message.logLeadershipTermId
    ? { ...message, logLeadershipTermId: log.terms.lastTermId }
    : message;
}
