// SPDX-License-Identifier: Apache-2.0
/**
 * The special rules for peers that run Java Aeron. Those store a term only after they have joined its
 * log, and can't tell an empty term from a filler. docs/interop.md says which guarantees that weakens.
 */
import { MEMBER_PROTOCOL_VERSION } from '../config/versions.ts';
import type { Input } from './inputs.ts';
import type { LogTerm, ReadonlyLogTerms } from './log-terms.ts';
import type { Member } from './member.ts';
import type { NewLeadershipTerm, RequestVote } from './messages.ts';
import type { Peer } from './peers.ts';
import type { LogEnd } from './quorum.ts';
import { leaveForLaterTerm } from './start-election.ts';

export function identifyPeer({ peers }: Member, input: Input): void {
  if (input.type === 'CanvassPosition' || input.type === 'RequestVote') {
    const memberId = input.type === 'RequestVote' ? input.candidateMemberId : input.followerMemberId;
    peers.get(memberId).isJava = input.protocolVersion < MEMBER_PROTOCOL_VERSION;
  } else if ((input.type === 'NewLeadershipTerm' || input.type === 'CommitPosition') && input.isFromJava === true) {
    peers.get(input.leaderMemberId).isJava = true;
  }
}

/** Our members stay with a live leader whoever campaigns. Java members leave it, so all of a mixed cluster do. */
export function joinMixedBallot(member: Member, { candidateMemberId, candidateTermId }: RequestVote): void {
  if (member.peers.hasJava) {
    leaveForLaterTerm(member, candidateTermId, `member ${candidateMemberId} campaigns in`);
  }
}

/**
 * Our members count once they have stored the leader's term. For a Java member, any prefix of the log must count.
 */
export function countsForQuorum({ leadershipTermId, log }: Member, peer: Peer, end: LogEnd): boolean {
  const { logLeadershipTermId, logPosition } = end;
  if (!peer.isJava) {
    return logLeadershipTermId === leadershipTermId;
  }
  const termEnd = log.terms.next(logLeadershipTermId)?.termBaseLogPosition ?? log.appendPosition;
  return log.terms.has(logLeadershipTermId) && logPosition <= termEnd;
}

/** The two terms that a leader names. Java Aeron needs an answer about its own last term, and no empty terms. */
export function termsToName(terms: ReadonlyLogTerms, peer: Peer, peerTermId: number): [number, LogTerm | undefined] {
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
 * A Java leader appends its first entry when a quorum has reported a position in its term. A member that
 * has not joined the log by then misses it. Until it has joined, a member therefore reports in an earlier term.
 */
export function termToReport({ asFollower, log, peers }: Member, hasJoined: boolean): number {
  const isTooEarly = !hasJoined && peers.get(asFollower.leader.leaderMemberId).isJava;
  return log.terms.lastTermId - (isTooEarly ? 1 : 0);
}

/**
 * An empty term of Java Aeron may be a filler. If it were stored, it could be taken for the real term of that id.
 * So the member only asks what follows it.
 *
 * @returns whether the next term of the message was skipped.
 */
export function skipFiller(member: Member, message: NewLeadershipTerm): boolean {
  const { leaderMemberId, leadershipTermId, nextLeadershipTermId: termId } = message;
  if (!member.peers.get(leaderMemberId).isJava || message.nextLogPosition !== message.nextTermBaseLogPosition) {
    return false;
  }
  const { skipped } = member.asElector;
  if (skipped?.leadershipTermId !== leadershipTermId || skipped.termId < termId) {
    member.asElector.skipped = { leadershipTermId, termId };
  }
  member.send(leaderMemberId, member.canvassPosition(member.asElector.skipped?.termId));
  return true;
}

/** Treats an answer about a skipped term as an answer about the member's last term. */
export function withoutSkipped({ asElector: { skipped }, log }: Member, message: NewLeadershipTerm): NewLeadershipTerm {
  return skipped?.leadershipTermId === message.leadershipTermId && skipped.termId === message.logLeadershipTermId
    ? { ...message, logLeadershipTermId: log.terms.lastTermId }
    : message;
}
