// SPDX-License-Identifier: Apache-2.0
/** How a member leaves its term: by losing its leader, its followers or its log. */
import { assert } from '@aeron/core/internal';
import type { Member } from '../member.ts';
import { NULL_VALUE } from '../messages.ts';

const LONGEST_DOUBLING = 16;

/** Entries that the leader doesn't have. */
export interface Surplus {
  readonly position: number;
  readonly leadershipTermId: number;
}

const NO_SURPLUS: Surplus = { position: NULL_VALUE, leadershipTermId: NULL_VALUE };

/** Closes the log, whatever is being done with it, and looks for a leader. A member that ends takes part in no election. */
export function startElection(member: Member, reason: string, surplus = NO_SURPLUS): void {
  if (member.module.isEnding || member.electionState === 'INIT') {
    return;
  }
  const { commitPosition, effects } = member;
  if (surplus !== NO_SURPLUS) {
    assert(
      surplus.position >= commitPosition,
      `the log has entries up to position ${commitPosition} that were committed, and the leader has them only up to position ` +
        `${surplus.position}. Compare the logs of all members, and give this one a new directory.`,
    );
    member.terms.removeAfter(surplus.leadershipTermId);
  }
  member.isClosingLog = true;
  member.progress = undefined;
  member.role = 'FOLLOWER';
  member.leader = undefined;
  member.resignation = undefined;
  member.logSessionId = undefined;
  effects.push({
    type: 'electionStarted',
    reason,
    isPlanned: member.succession?.handOver.leadershipTermId === member.leadershipTermId,
  });
  effects.push({
    type: 'closeLog',
    commitPosition,
    truncatePosition: surplus.position,
    truncateTermId: surplus.leadershipTermId,
  });
  member.module.onElection(commitPosition);
  member.enter('INIT', reason);
}

/**
 * As `startElection`, after an error. The first attempt follows at once; from then on each one waits twice as long, because the cause may last. Until
 * then the member still compares its log and votes, so another one can lead. A leader that fails always leaves the others time to stand first.
 */
export function failElection(member: Member, reason: string): void {
  const { electionStatusIntervalMs, electionTimeoutMs, leaderHeartbeatTimeoutMs } = member.settings;
  if (member.electionState === 'CLOSED' && member.hasBeenInStateFor(electionTimeoutMs)) {
    member.failureCount = 0;
  }
  const doublings = Math.min(member.failureCount, LONGEST_DOUBLING);
  const pauseMs = doublings === 0 ? 0 : electionStatusIntervalMs * 2 ** (doublings - 1);
  const yieldMs = member.role === 'LEADER' && member.peers.all.length > 0 ? electionTimeoutMs : 0;
  member.failureCount++;
  member.pausedUntilMs = member.nowMs + Math.max(yieldMs, Math.min(pauseMs, leaderHeartbeatTimeoutMs));
  startElection(member, reason);
}
