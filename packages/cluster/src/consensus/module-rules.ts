// SPDX-License-Identifier: Apache-2.0
/**
 * Suspend, resume, snapshot and termination. An operator asks the leader; the leader appends an entry, and all members
 * change their state when they reach that entry in the log:
 *
 *     SNAPSHOT: entry ─▶ services copy their state ─▶ the module copies its own ─▶ ACTIVE, while the copies are stored
 *     SHUTDOWN: the same, but ABORT follows once the copies are stored
 *     ABORT:    services stop at a position ─▶ followers acknowledge ─▶ the leader stops last
 */

import type { ClusterActionLogged, ClusterActionName, Control, ControlAction, ServicesAcknowledged } from './inputs.ts';
import type { Member } from './member.ts';
import { NULL_VALUE, type TerminationAck, type TerminationPosition } from './messages.ts';
import type { FollowerProgress } from './roles.ts';
import type { Handlers } from './state-rules.ts';
import type { ModuleState } from './states.ts';

const STANDBY_SNAPSHOT_FLAG = 1;

interface ControlRule {
  readonly during: ModuleState;
  readonly action: ClusterActionName;
  readonly flags: number;
}

const CONTROL_RULES: Readonly<Record<Exclude<ControlAction, 'ABORT'>, ControlRule>> = {
  SUSPEND: { during: 'ACTIVE', action: 'SUSPEND', flags: 0 },
  RESUME: { during: 'SUSPENDED', action: 'RESUME', flags: 0 },
  SNAPSHOT: { during: 'ACTIVE', action: 'SNAPSHOT', flags: 0 },
  SHUTDOWN: { during: 'ACTIVE', action: 'SNAPSHOT', flags: 0 },
  STANDBY_SNAPSHOT: { during: 'ACTIVE', action: 'SNAPSHOT', flags: STANDBY_SNAPSHOT_FLAG },
};

const STATE_AFTER_ACTION: Readonly<Record<ClusterActionName, ModuleState>> = {
  SUSPEND: 'SUSPENDED',
  RESUME: 'ACTIVE',
  SNAPSHOT: 'SNAPSHOT',
};

/** These rules apply in every election state. */
export const moduleRules: Handlers = {
  control,
  clusterActionLogged,
  servicesAcknowledged,
  snapshotEnded: (member) => endSnapshot(member, 'snapshot taken'),
  TerminationPosition: onTerminationPosition,
  TerminationAck: onTerminationAck,
  tick: checkTermination,
  logProgress: checkTermination,
};

function isLeading(member: Member): boolean {
  return member.electionState === 'CLOSED' && member.role.name === 'LEADER';
}

function control(member: Member, { action }: Control): void {
  const { module } = member;
  if (!isLeading(member) || member.asLeader.pendingTransfer !== undefined) {
    return;
  }
  if (action === 'ABORT') {
    if (module.state === 'ACTIVE') {
      module.terminationPosition = member.log.appendPosition;
      announceTermination(member);
      terminate(member, 'abort');
    }
    return;
  }
  const rule = CONTROL_RULES[action];
  if (module.state === rule.during) {
    module.requestedAction = action;
    const { leadershipTermId } = member;
    member.effects.push({ type: 'appendClusterAction', leadershipTermId, action: rule.action, flags: rule.flags });
  }
}

function clusterActionLogged(member: Member, input: ClusterActionLogged): void {
  const { module } = member;
  const { action, logPosition } = input;
  const isLeader = isLeading(member);
  if (!isLeader) {
    member.log.commitTo(logPosition);
  }
  if (input.flags === STANDBY_SNAPSHOT_FLAG) {
    resetControl(member);
    return;
  }
  if (isLeader) {
    module.changeUncommitted(STATE_AFTER_ACTION[action], logPosition, `${action} appended`);
  } else {
    module.change(STATE_AFTER_ACTION[action], `${action} in the log`);
  }
  if (action === 'RESUME') {
    resetControl(member);
  }
  if (action === 'SNAPSHOT') {
    module.snapshotTermId = input.leadershipTermId;
    if (isLeader && module.requestedAction === 'SHUTDOWN') {
      module.terminationPosition = logPosition;
      announceTermination(member);
    }
  }
}

function servicesAcknowledged(member: Member, { logPosition, snapshotRecordingIds }: ServicesAcknowledged): void {
  const { module } = member;
  if (module.state === 'TERMINATING') {
    module.haveServicesTerminated = true;
    checkTermination(member);
  } else if (module.state === 'SNAPSHOT') {
    const isLast = module.terminationPosition !== NULL_VALUE;
    if (snapshotRecordingIds.includes(NULL_VALUE)) {
      member.effects.push({ type: 'snapshotFailed', isLast });
      endSnapshot(member, 'a service failed to take its snapshot');
    } else {
      const leadershipTermId = module.snapshotTermId;
      member.effects.push({ type: 'takeSnapshot', isLast, leadershipTermId, logPosition, snapshotRecordingIds });
    }
  }
}

function endSnapshot(member: Member, reason: string): void {
  const { module } = member;
  if (module.state !== 'SNAPSHOT') {
    return;
  }
  if (isLeading(member) && module.terminationPosition !== NULL_VALUE) {
    terminate(member, 'shutdown');
    return;
  }
  module.change('ACTIVE', reason);
  resetControl(member);
}

function resetControl(member: Member): void {
  if (isLeading(member)) {
    member.effects.push({ type: 'resetControl' });
  }
}

function onTerminationPosition(member: Member, { leadershipTermId, logPosition }: TerminationPosition): void {
  const isFollowing = member.electionState === 'CLOSED' && member.role.name === 'FOLLOWER';
  if (isFollowing && leadershipTermId === member.leadershipTermId && !member.module.isTerminatingOrClosed) {
    member.module.terminationPosition = logPosition;
    checkTermination(member);
  }
}

function onTerminationAck(member: Member, { leadershipTermId, memberId }: TerminationAck): void {
  const peer = isLeading(member) ? member.asLeader.follower(memberId) : undefined;
  if (leadershipTermId === member.leadershipTermId && peer !== undefined) {
    peer.hasTerminated = true;
    checkTermination(member);
  }
}

function terminate(member: Member, reason: string): void {
  const { module } = member;
  module.haveServicesTerminated = false;
  module.terminationDeadlineMs = member.nowMs + member.settings.terminationTimeoutMs;
  module.change('TERMINATING', reason);
  member.effects.push({ type: 'terminateServices', logPosition: module.terminationPosition });
}

/** Sends the termination position to followers that have not acknowledged it, so that they start no election. */
export function announceTermination(member: Member): void {
  const { leadershipTermId, module } = member;
  for (const { memberId, hasTerminated } of member.asLeader.followers) {
    if (!hasTerminated) {
      member.send(memberId, { type: 'TerminationPosition', leadershipTermId, logPosition: module.terminationPosition });
    }
  }
}

function checkTermination(member: Member): void {
  const { module } = member;
  if (module.terminationPosition === NULL_VALUE || module.state === 'CLOSED') {
    return;
  }
  const isLeader = member.role.name === 'LEADER';
  if (module.state !== 'TERMINATING') {
    if (!isLeader && module.isReading && member.log.commitPosition >= module.terminationPosition) {
      terminate(member, 'the leader is shutting down the cluster');
    }
    return;
  }
  const isTimedOut = member.nowMs >= module.terminationDeadlineMs;
  const isAckPending = ({ hasTerminated, isVoter, memberId }: FollowerProgress): boolean =>
    !hasTerminated && (isVoter || member.nowMs - member.peers.get(memberId).lastContactMs < member.detector.timeoutMs);
  const havePeersTerminated = !isLeader || !member.asLeader.followers.some(isAckPending);
  if (isTimedOut || (module.haveServicesTerminated && havePeersTerminated)) {
    completeTermination(member);
  }
}

function completeTermination(member: Member): void {
  const { leadershipTermId, module, role } = member;
  const logPosition = module.terminationPosition;
  if (role.name === 'FOLLOWER') {
    member.send(role.leader.leaderMemberId, {
      type: 'TerminationAck',
      leadershipTermId,
      logPosition,
      memberId: member.memberId,
    });
  }
  module.change('CLOSED', 'terminated');
  member.effects.push({ type: 'terminate', leadershipTermId, logPosition });
}
