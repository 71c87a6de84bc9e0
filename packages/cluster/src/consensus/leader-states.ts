// SPDX-License-Identifier: Apache-2.0
/**
 * The states between a won ballot and the first entry of the term:
 *
 *     LEADER_LOG_REPLICATION   a quorum copies the log and stores the term, which commits all earlier entries
 *     LEADER_REPLAY            the services apply what they have not applied yet
 *     LEADER_INIT              they join the new log
 *     LEADER_READY             followers join it too; then the term's first entry is appended
 */

import { checkReplayStall, stepDownIfStalled } from './leader-progress.ts';
import { ackedByQuorum, announceTerm, checkQuorum, leading, recordFollowerLog } from './leading.ts';
import type { Member } from './member.ts';
import { failElection } from './start-election.ts';
import type { StateRules } from './state-rules.ts';

export const LEADER_LOG_REPLICATION: StateRules = {
  ...leading,
  enter: (member) => {
    for (const follower of member.asLeader.followers) {
      recordFollowerLog(member, follower);
    }
    member.effects.push({ type: 'openLogPublication', position: member.log.appendPosition });
  },
  logPublicationOpened: (member, { logSessionId }) => {
    member.asLeader.logSessionId = logSessionId;
    announceTerm(member);
  },
  tick: (member) => {
    if (!maintainLeadership(member) || member.asLeader.logSessionId === undefined) {
      return;
    }
    if (ackedByQuorum(member) >= member.asLeader.termBaseLogPosition) {
      member.log.advanceQuorumPosition(member.asLeader.termBaseLogPosition);
      member.enter('LEADER_REPLAY', 'a quorum has the log');
    } else {
      stepDownIfStalled(member);
    }
  },
};

export const LEADER_REPLAY: StateRules = {
  ...leading,
  enter: (member) => {
    announceTerm(member);
    replay(member);
  },
  tick: (member) => {
    if (maintainLeadership(member)) {
      replay(member);
      checkReplayStall(member);
    }
  },
  logProgress: (member, { polledPosition }) => {
    member.log.commitTo(polledPosition);
  },
  replayEnded: (member, { position }) => {
    member.log.commitTo(position);
    member.asLeader.isReplaying = false;
    replay(member);
  },
};

export const LEADER_INIT: StateRules = {
  ...leading,
  enter: ({ asLeader: { isStartup, termBaseLogPosition }, effects, leadershipTermId }) => {
    effects.push({ type: 'joinLogAsLeader', leadershipTermId, position: termBaseLogPosition, isStartup });
  },
  tick: (member) => {
    if (maintainLeadership(member) && member.hasBeenInStateFor(member.settings.serviceJoinTimeoutMs)) {
      failElection(member, `the services did not join the log within ${member.settings.serviceJoinTimeoutMs} ms`);
    }
  },
  logJoined: (member) => member.enter('LEADER_READY', 'the services joined'),
};

export const LEADER_READY: StateRules = {
  ...leading,
  enter: appendTermEvent,
  tick: (member) => {
    if (maintainLeadership(member)) {
      appendTermEvent(member);
      stepDownIfStalled(member);
    }
  },
  termEventAppended: (member) => member.completeElection(),
};

/** Checks the quorum and sends heartbeats while the leader starts its term. @returns whether it still leads. */
function maintainLeadership(member: Member): boolean {
  if (!checkQuorum(member, member.settings.leaderHeartbeatTimeoutMs)) {
    return false;
  }
  if (member.isSendDue(member.settings.leaderHeartbeatIntervalMs)) {
    announceTerm(member);
  }
  return true;
}

function replay(member: Member): void {
  const { effects, module } = member;
  const { commitPosition } = member.log;
  const { termBaseLogPosition } = member.asLeader;
  if (member.asLeader.isReplaying || !module.isReading) {
    return;
  }
  if (commitPosition >= termBaseLogPosition) {
    member.enter('LEADER_INIT', 'all entries of earlier terms are applied');
    return;
  }
  member.asLeader.isReplaying = true;
  effects.push({ type: 'replayLog', position: commitPosition, stopPosition: termBaseLogPosition });
}

/** Appends the term's first entry after a brief wait for followers to join. One that joins later must catch up. */
function appendTermEvent(member: Member): void {
  const { electionStatusIntervalMs, electionTimeoutMs } = member.settings;
  const { termBaseLogPosition, voters } = member.asLeader;
  if (member.asLeader.isAppendingTerm) {
    return;
  }
  const upToDateVoters = voters.filter(({ ackedPosition }) => ackedPosition >= termBaseLogPosition);
  const joinedCount = upToDateVoters.filter(({ hasJoined }) => hasJoined).length;
  const hasQuorum = joinedCount + 1 >= member.voters.quorum && member.hasBeenInStateFor(electionStatusIntervalMs);
  if (joinedCount === upToDateVoters.length || hasQuorum || member.hasBeenInStateFor(electionTimeoutMs)) {
    const { leadershipTermId } = member;
    member.asLeader.isAppendingTerm = true;
    member.effects.push({ type: 'appendTermEvent', leadershipTermId, termBaseLogPosition });
  }
}
