// SPDX-License-Identifier: Apache-2.0
/**
 * From the first word of a leader to following it:
 *
 *     FOLLOWER_LOG_REPLICATION   copies terms that are missing from the leader's archive ─▶ CANVASS, to ask what comes next
 *     FOLLOWER_REPLAY            has the log up to the leader's term; applies it as far as it is committed
 *     FOLLOWER_CATCHUP_…         the leader replays what it has written since then, until the live log takes over
 *     FOLLOWER_LOG_…             or nothing was written, and the live log is enough
 */
import type { Member } from '../member.ts';
import { APPEND_POSITION_CATCHUP, APPEND_POSITION_NOT_JOINED } from '../messages.ts';
import type { StateRules } from '../state-rules.ts';
import { completeElection } from './complete-election.ts';
import { checkLeader, following, reportPosition } from './following.ts';
import { failElection } from './start-election.ts';

export const FOLLOWER_LOG_REPLICATION: StateRules = {
  ...following,
  enter: (member) => {
    const { copyStopPosition: stopPosition, effects, leader } = member;
    if (leader === undefined || member.appendPosition >= stopPosition) {
      member.enter('CANVASS', 'nothing to copy');
      return;
    }
    const { memberId: leaderMemberId, recordingId: leaderRecordingId } = leader;
    effects.push({ type: 'replicateLog', leaderMemberId, leaderRecordingId, stopPosition });
  },
  replicationProgress: (member, { position }) => onRecorded(member, position),
  replicationEnded: (member, { position }) => {
    onRecorded(member, position);
    member.enter('CANVASS', `copied up to ${position}`);
  },
  tick: (member) => {
    if (checkLeader(member)) {
      checkProgress(member, 'the copy of the log makes no progress');
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
    }
  },
};

export const FOLLOWER_REPLAY: StateRules = {
  ...following,
  enter: (member) => {
    member.isReplaying = false;
    reportPosition(member, APPEND_POSITION_NOT_JOINED);
    replay(member);
  },
  tick: (member) => {
    if (checkLeader(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      replay(member);
    }
  },
  logProgress: (member, { polledPosition }) => onApplied(member, polledPosition),
  replayEnded: (member, { position }) => {
    onApplied(member, position);
    member.isReplaying = false;
    replay(member);
  },
};

export const FOLLOWER_CATCHUP_INIT: StateRules = {
  ...following,
  enter: (member) => joinLog(member, true),
  catchupEndpointReady: (member, { catchupEndpoint }) => {
    member.catchupEndpoint = catchupEndpoint;
    member.enter('FOLLOWER_CATCHUP_AWAIT', `listens at ${catchupEndpoint}`);
  },
  tick: (member) => {
    if (checkLeader(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      checkJoining(member);
    }
  },
};

export const FOLLOWER_CATCHUP_AWAIT: StateRules = {
  ...following,
  enter: requestCatchup,
  logJoined: (member) => member.enter('FOLLOWER_CATCHUP', 'the replay has begun'),
  tick: (member) => {
    if (checkLeader(member)) {
      requestCatchup(member);
      checkJoining(member);
    }
  },
};

export const FOLLOWER_CATCHUP: StateRules = {
  ...following,
  enter: (member) => {
    member.hasLiveLog = false;
    member.isStartup = false; // the cluster runs: if this member leads next, the sessions stay
  },
  logProgress: (member, { recordedPosition, polledPosition }) => {
    onRecorded(member, recordedPosition);
    onApplied(member, polledPosition);
    addLiveLog(member);
    reportPosition(member, APPEND_POSITION_CATCHUP);
  },
  StopCatchup: (member, { followerMemberId, leadershipTermId }) => {
    if (followerMemberId === member.memberId && leadershipTermId === member.leadershipTermId && member.hasLiveLog) {
      member.effects.push({ type: 'removeCatchup' });
      member.enter('FOLLOWER_READY', 'has caught up');
    }
  },
  tick: (member) => {
    if (checkLeader(member)) {
      addLiveLog(member);
      reportPosition(member, APPEND_POSITION_CATCHUP);
      checkProgress(member, 'catching up makes no progress');
    }
  },
};

export const FOLLOWER_LOG_INIT: StateRules = {
  ...following,
  enter: (member) => {
    joinLog(member, false);
    member.enter('FOLLOWER_LOG_AWAIT');
  },
};

export const FOLLOWER_LOG_AWAIT: StateRules = {
  ...following,
  logJoined: (member) => member.enter('FOLLOWER_READY', 'reads the live log'),
  logFailed: (member, { reason }) => {
    member.hasMissedLiveLog = true;
    failElection(member, reason);
  },
  tick: (member) => {
    if (checkLeader(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      checkJoining(member);
    }
  },
};

export const FOLLOWER_READY: StateRules = {
  ...following,
  enter: (member) => {
    reportPosition(member, 0);
    completeElection(member, member.leader?.memberId ?? -1, member.commitPosition);
  },
};

function onRecorded(member: Member, position: number): void {
  if (position > member.appendPosition) {
    member.appendPosition = position;
    member.lastProgressMs = member.nowMs;
  }
}

function onApplied(member: Member, position: number): void {
  member.commitPosition = Math.max(member.commitPosition, position);
}

/** The services must have applied all of the local log before they join the leader's: it begins where the local one ends. */
function replay(member: Member): void {
  const { appendPosition, commitPosition, effects, leader, module } = member;
  if (leader === undefined || member.isReplaying || !module.isReading) {
    return;
  }
  if (commitPosition >= appendPosition) {
    const hasGoneOn = member.hasMissedLiveLog || Math.max(leader.logPosition, leader.commitPosition) > appendPosition;
    member.enter(hasGoneOn ? 'FOLLOWER_CATCHUP_INIT' : 'FOLLOWER_LOG_INIT', 'has applied its log');
    return;
  }
  const stopPosition = Math.min(appendPosition, leader.commitPosition);
  if (stopPosition > commitPosition) {
    member.isReplaying = true;
    effects.push({ type: 'replayLog', position: commitPosition, stopPosition });
  }
}

function joinLog({ appendPosition, effects, leader }: Member, isCatchup: boolean): void {
  if (leader !== undefined) {
    effects.push({
      type: 'joinLogAsFollower',
      leaderMemberId: leader.memberId,
      logSessionId: leader.logSessionId,
      position: appendPosition,
      isCatchup,
      isStartup: leader.isStartup,
    });
  }
}

function requestCatchup(member: Member): void {
  const { appendPosition, catchupEndpoint, leader, leadershipTermId, memberId, settings } = member;
  if (leader !== undefined && member.isSendDue(settings.leaderHeartbeatIntervalMs)) {
    member.send(leader.memberId, {
      type: 'CatchupPosition',
      leadershipTermId,
      logPosition: appendPosition,
      followerMemberId: memberId,
      catchupEndpoint,
    });
  }
}

function addLiveLog(member: Member): void {
  const { appendPosition, effects, leader, settings } = member;
  const target = Math.max(leader?.logPosition ?? 0, leader?.commitPosition ?? 0);
  if (!member.hasLiveLog && appendPosition >= target - settings.liveLogWindow) {
    member.hasLiveLog = true;
    effects.push({ type: 'addLiveLog' });
  }
}

function checkJoining(member: Member): void {
  const { serviceJoinTimeoutMs } = member.settings;
  if (member.hasBeenInStateFor(serviceJoinTimeoutMs)) {
    failElection(member, `the services did not join the log in ${serviceJoinTimeoutMs} ms`);
  }
}

function checkProgress(member: Member, reason: string): void {
  const { leaderHeartbeatTimeoutMs } = member.settings;
  if (member.module.isReading && member.nowMs - member.lastProgressMs >= leaderHeartbeatTimeoutMs) {
    failElection(member, reason);
  }
}
