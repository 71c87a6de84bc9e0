// SPDX-License-Identifier: Apache-2.0
/**
 * The states between the first message of a leader and following it:
 *
 *     FOLLOWER_LOG_REPLICATION   copies a missing term from the leader's archive ─▶ CANVASS, to request the next
 *     FOLLOWER_REPLAY            has the log up to the leader's term; applies it as far as it is committed
 *     FOLLOWER_CATCHUP_…         the leader replays what it has written since then, until the live log takes over
 *     FOLLOWER_LOG_…             or nothing was written, and the live log is enough
 */

import { checkLeaderHeartbeat, following, onRecorded, reportPosition } from './following.ts';
import type { Member } from './member.ts';
import { APPEND_POSITION_CATCHUP, APPEND_POSITION_NOT_JOINED } from './messages.ts';
import { failElection } from './start-election.ts';
import type { StateRules } from './state-rules.ts';

export const FOLLOWER_LOG_REPLICATION: StateRules = {
  ...following,
  enter: (member) => {
    const { copyStopPosition: stopPosition, leader } = member.asFollower;
    if (member.log.appendPosition >= stopPosition) {
      member.enter('CANVASS', 'nothing to replicate');
      return;
    }
    const { leaderMemberId, leaderRecordingId } = leader;
    member.effects.push({ type: 'replicateLog', leaderMemberId, leaderRecordingId, stopPosition });
  },
  replicationProgress: (member, { position }) => {
    if (member.log.advanceAppendPosition(position)) {
      member.onProgress();
    }
  },
  replicationEnded: (member, { position }) => {
    member.log.advanceAppendPosition(position);
    member.enter('CANVASS', `replicated up to ${position}`);
  },
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      failIfStalled(member, member.settings.logCopyTimeoutMs, 'log replication has not progressed');
    }
  },
};

export const FOLLOWER_REPLAY: StateRules = {
  ...following,
  enter: (member) => {
    reportPosition(member, APPEND_POSITION_NOT_JOINED);
    replay(member);
  },
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      replay(member);
    }
  },
  logProgress: (member, { polledPosition }) => member.log.commitTo(polledPosition),
  replayEnded: (member, { position }) => {
    member.log.commitTo(position);
    member.asFollower.isReplaying = false;
    replay(member);
  },
};

export const FOLLOWER_CATCHUP_INIT: StateRules = {
  ...following,
  enter: (member) => joinLog(member, true),
  catchupEndpointReady: (member, { catchupEndpoint }) => {
    member.asFollower.catchupEndpoint = catchupEndpoint;
    member.enter('FOLLOWER_CATCHUP_AWAIT', `listening on ${catchupEndpoint}`);
  },
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      checkJoinTimeout(member);
    }
  },
};

export const FOLLOWER_CATCHUP_AWAIT: StateRules = {
  ...following,
  enter: requestCatchup,
  logJoined: (member) => member.enter('FOLLOWER_CATCHUP', 'replay started'),
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      requestCatchup(member);
      checkJoinTimeout(member);
    }
  },
};

export const FOLLOWER_CATCHUP: StateRules = {
  ...following,
  logProgress: (member, { recordedPosition, polledPosition }) => {
    member.log.commitTo(polledPosition);
    onRecorded(member, recordedPosition, APPEND_POSITION_CATCHUP);
    addLiveLog(member);
  },
  // The follower must be able to end the catch-up itself. The leader sends StopCatchup only once the follower reports
  // the leader's position, which may never happen under load.
  localStatus: (member, { receivesLiveLog }) => {
    if (receivesLiveLog && isWithinLiveLogWindow(member)) {
      finishCatchup(member);
    }
  },
  StopCatchup: (member, { followerMemberId, leadershipTermId }) => {
    if (followerMemberId === member.memberId && leadershipTermId === member.leadershipTermId) {
      finishCatchup(member);
    }
  },
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      addLiveLog(member);
      reportPosition(member, APPEND_POSITION_CATCHUP);
      failIfStalled(member, member.settings.leaderHeartbeatTimeoutMs, 'no catchup progress');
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
  logJoined: (member) => member.enter('FOLLOWER_READY', 'joined the live log'),
  // The leader waits only for a quorum, so its log grew while this follower was subscribing. Start a catch-up.
  liveLogMissed: (member) =>
    member.enter('FOLLOWER_CATCHUP_INIT', "the live log advanced beyond this member's position"),
  logFailed: (member, { reason }) => {
    member.missedLiveLogTermId = member.leadershipTermId;
    failElection(member, reason);
  },
  tick: (member) => {
    if (checkLeaderHeartbeat(member)) {
      reportPosition(member, APPEND_POSITION_NOT_JOINED);
      checkJoinTimeout(member);
    }
  },
};

export const FOLLOWER_READY: StateRules = {
  ...following,
  enter: (member) => {
    reportPosition(member, 0);
    member.completeElection();
  },
};

/** Replays the local log to the services. Then joins the leader's log at the end of the local log. */
function replay(member: Member): void {
  const { asFollower: follower, effects, log, module } = member;
  if (follower.isReplaying || !module.isReading) {
    return;
  }
  if (log.commitPosition >= log.appendPosition) {
    const isLeaderAhead =
      member.missedLiveLogTermId === member.leadershipTermId || follower.leaderPosition > log.appendPosition;
    member.enter(isLeaderAhead ? 'FOLLOWER_CATCHUP_INIT' : 'FOLLOWER_LOG_INIT', 'log replay done');
  } else if (log.quorumPosition > log.commitPosition) {
    follower.isReplaying = true;
    effects.push({ type: 'replayLog', position: log.commitPosition, stopPosition: log.quorumPosition });
  }
}

function joinLog({ asFollower, effects, log, peers }: Member, isCatchup: boolean): void {
  const { isStartup, leaderMemberId, logSessionId } = asFollower.leader;
  const position = log.appendPosition;
  const awaitsEarlierReplay = isCatchup && peers.get(leaderMemberId).isJava;
  effects.push({
    type: 'joinLogAsFollower',
    leaderMemberId,
    logSessionId,
    position,
    isCatchup,
    awaitsEarlierReplay,
    isStartup,
  });
}

function requestCatchup(member: Member): void {
  const { asFollower: follower, leadershipTermId, log, memberId, settings } = member;
  if (member.isSendDue(settings.leaderHeartbeatIntervalMs)) {
    member.send(follower.leader.leaderMemberId, {
      type: 'CatchupPosition',
      leadershipTermId,
      logPosition: log.appendPosition,
      followerMemberId: memberId,
      catchupEndpoint: follower.catchupEndpoint,
    });
  }
}

/** Whether the member is so close to the leader's position that the live log can retransmit the missing data. */
function isWithinLiveLogWindow({ asFollower, log, settings }: Member): boolean {
  return log.appendPosition >= asFollower.leaderPosition - settings.liveLogWindow;
}

function addLiveLog(member: Member): void {
  const { asFollower: follower, effects } = member;
  if (follower.mergePosition === undefined && isWithinLiveLogWindow(member)) {
    follower.mergePosition = follower.leaderPosition;
    effects.push({ type: 'addLiveLog' });
  }
}

/**
 * Ends the catch-up once the local log reaches `mergePosition`, which was the leader's position when the follower
 * subscribed to the live log. By then, even a member that lost its data has every entry that it once acknowledged.
 */
function finishCatchup(member: Member): void {
  const { mergePosition } = member.asFollower;
  if (mergePosition !== undefined && member.log.appendPosition >= mergePosition) {
    member.effects.push({ type: 'removeCatchup' });
    member.enter('FOLLOWER_READY', 'caught up');
  }
}

function checkJoinTimeout(member: Member): void {
  const { serviceJoinTimeoutMs } = member.settings;
  if (member.hasBeenInStateFor(serviceJoinTimeoutMs)) {
    failElection(member, `the services did not join the log within ${serviceJoinTimeoutMs} ms`);
  }
}

function failIfStalled(member: Member, timeoutMs: number, reason: string): void {
  if (member.module.isReading && member.stalledMs >= timeoutMs + member.termStartGraceMs) {
    failElection(member, reason);
  }
}
