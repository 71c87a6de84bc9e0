// SPDX-License-Identifier: Apache-2.0
/** Starts an election when a member loses contact with its leader or followers, or can no longer use its log. */
import type { MessageText } from '@aeron/core/internal';
import type { ConflictingSuffix } from './compare-with-leader.ts';
import type { Member } from './member.ts';

/** Closes the log, ends all work on it, and starts an election. No-op for a member that is terminating. */
export function startElection(member: Member, reason: MessageText, suffix?: ConflictingSuffix): void {
  const { effects, leadershipTermId, log, module, announcedTransfer } = member;
  if (module.isTerminatingOrClosed || member.electionState === 'INIT') {
    return;
  }
  const isLeadershipTransfer = announcedTransfer?.message.leadershipTermId === leadershipTermId;
  effects.push({ type: 'electionStarted', reason, isLeadershipTransfer });
  log.close(suffix);
  module.onElection(log.commitPosition);
  member.enter('INIT', reason);
}

/** Like `startElection`, but after an error: the member backs off, and a leader lets the others campaign first. */
export function failElection(member: Member, reason: string): void {
  const { backoff, nowMs, settings } = member;
  if (member.electionState === 'CLOSED' && member.hasBeenInStateFor(settings.electionTimeoutMs)) {
    backoff.resetFailures();
  }
  backoff.onFailure(nowMs);
  if (member.role.name === 'LEADER') {
    backoff.onFailureAsLeader(nowMs);
  }
  startElection(member, reason);
}

/**
 * Starts an election if `termId` is later than the current term. @param reasonPrefix the prefix of the reason message.
 */
export function startElectionIfTermIsLater(member: Member, termId: number, reasonPrefix: string): void {
  const { leadershipTermId, role, votes } = member;
  votes.observe(termId);
  if (termId > (role.name === 'FOLLOWER' ? role.leader.leadershipTermId : leadershipTermId)) {
    startElection(member, `${reasonPrefix} later term ${termId}`);
  }
}
